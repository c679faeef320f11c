/// Deliberate bugs in `TransactionMachine` that the simulator must find. All are off in production.
package struct TransactionMutants: OptionSet, Sendable {
  package let rawValue: UInt8
  package init(rawValue: UInt8) { self.rawValue = rawValue }

  /// Commits after a ROLLBACK TO that has not reached all shards.
  package static let commitsHalfUndone = Self(rawValue: 1 << 0)
  /// ROLLBACK TO leaves all shards although they have writes from before the savepoint.
  package static let restartsDespiteWrites = Self(rawValue: 1 << 1)
  /// SERIALIZABLE does not check a shard that was first read after the savepoint of a ROLLBACK TO.
  package static let forgetsUndoneReads = Self(rawValue: 1 << 2)
}
