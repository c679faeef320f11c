/// A point in the order of all commits of a cluster.
///
/// A transaction over several shards commits at the index of its decision in the metadata log, with no microseconds. That
/// is later than every timestamp given out before, on any node. A commit on one shard gets its leader's `CommitClock`.
package struct Timestamp: Sendable, Hashable, Comparable {
  /// A committed record of the metadata log.
  package var metadataIndex: UInt64
  /// Orders what lies between two records.
  package var microseconds: UInt64

  package init(metadataIndex: UInt64, microseconds: UInt64 = 0) {
    self.metadataIndex = metadataIndex
    self.microseconds = microseconds
  }

  package static let zero = Timestamp(metadataIndex: 0)
  package static let never = Timestamp(metadataIndex: .max, microseconds: .max)

  package static func < (left: Self, right: Self) -> Bool {
    (left.metadataIndex, left.microseconds) < (right.metadataIndex, right.microseconds)
  }
}
