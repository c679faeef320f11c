/// Deliberate bugs in outcomes, epochs and locks, to prove that the simulator finds them. None in production.
package struct FencingMutants: OptionSet, Sendable {
  package let rawValue: UInt32
  package init(rawValue: UInt32) { self.rawValue = rawValue }

  /// A commit whose answer was lost is sent again without asking for its outcome.
  package static let resendsBlindly = FencingMutants(rawValue: 1 << 0)
  /// A shard says "not committed" of an outcome that it has forgotten.
  package static let takesForgottenForAborted = FencingMutants(rawValue: 1 << 1)
  /// A shard that has said "not committed" still accepts the delayed commit.
  package static let commitsAfterCancellation = FencingMutants(rawValue: 1 << 2)
  /// Shards check the epoch when a request arrives, but not when it commits.
  package static let commitsWhenFenced = FencingMutants(rawValue: 1 << 3)
  /// An epoch is retired once any shard has logged its fence.
  package static let retiresWithoutAllShards = FencingMutants(rawValue: 1 << 4)
  /// An epoch is retired while it may still read at followers.
  package static let retiresWithinLease = FencingMutants(rawValue: 1 << 5)
  /// Advisory locks are handed on when their epoch is fenced, before all shards know that.
  package static let freesAdvisoryLocksWhenFenced = FencingMutants(rawValue: 1 << 6)
  /// The same for table locks.
  package static let freesTableLocksWhenFenced = FencingMutants(rawValue: 1 << 7)
  /// A new leader grants advisory locks before it knows their holders.
  package static let grantsUnrestored = FencingMutants(rawValue: 1 << 8)
  /// A session believes a former leader's grant that arrives after it has reported its locks.
  package static let believesLateGrant = FencingMutants(rawValue: 1 << 9)
  /// A delayed message releases a lock that was taken after it.
  package static let obeysOvertakenRelease = FencingMutants(rawValue: 1 << 10)
  /// A joining loop serves without regard to the table locks of fenced epochs.
  package static let joinsWithoutFencedLocks = FencingMutants(rawValue: 1 << 11)
}
