/// Deliberate bugs of the log, to prove that the simulator finds them (docs/testing/simulator.md). None in production.
package struct LogMutants: OptionSet, Sendable {
  package let rawValue: UInt32
  package init(rawValue: UInt32) { self.rawValue = rawValue }

  /// Reports a batch as durable before it was synchronized (etcd #14370).
  package static let skipsSynchronization = LogMutants(rawValue: 1 << 0)
  /// Treats any unreadable data at the end of the log as a torn write.
  package static let takesDamageForTorn = LogMutants(rawValue: 1 << 1)
  /// Drops segments before the record that makes them obsolete is durable.
  package static let dropsSegmentsEarly = LogMutants(rawValue: 1 << 2)
  /// Never resumes after a full disk, even when there is space again (dqlite #283).
  package static let neverForgivesFullDisk = LogMutants(rawValue: 1 << 3)
  /// Accepts a directory of another owner.
  package static let takesForeignDisk = LogMutants(rawValue: 1 << 4)
  /// Includes the zero fill when it retries a batch whose synchronization found no space.
  package static let keepsFillForRetry = LogMutants(rawValue: 1 << 5)
  /// Assumes that what an earlier process wrote is durable because it can be read.
  package static let trustsUnsynchronized = LogMutants(rawValue: 1 << 6)
}
