import SQLTypes

/// Where a snapshot lies in a shard's log. With it, any replica can read the snapshot without asking the leader.
package struct ReplicaPoint: Sendable, Hashable {
  /// The snapshot has all commits up to the first entry, and none after the last.
  package var firstIndex: UInt64
  package var lastIndex: UInt64
  /// It leaves out commits after this time, in microseconds since 1970.
  package var timeMicroseconds: UInt64?

  package init(firstIndex: UInt64, lastIndex: UInt64, timeMicroseconds: UInt64? = nil) {
    (self.firstIndex, self.lastIndex, self.timeMicroseconds) = (firstIndex, lastIndex, timeMicroseconds)
  }
}

extension SQLError {
  /// The error for a past moment that clocks do not determine.
  package static func ambiguousMoment(_ reason: String) -> SQLError {
    SQLError(
      .snapshotTooOld, "kunlog.as_of is ambiguous: \(reason)",
      hint: "Read a later moment. To check the clocks: kunlog cluster status")
  }
}
