/// Deliberate bugs in the state machines of transactions, to prove that the simulator finds them (docs/testing/simulator.md). None
/// in production.
package struct CoordinationMutants: OptionSet, Sendable {
  package let rawValue: UInt32
  package init(rawValue: UInt32) { self.rawValue = rawValue }

  /// A shard that waited too long aborts on its own, without the log, and races a live coordinator (citus #1030).
  package static let abortsAlone = CoordinationMutants(rawValue: 1 << 0)
  /// The coordinator follows its own wish, not the final decision (Klustron: abort and commit under different names).
  package static let believesItself = CoordinationMutants(rawValue: 1 << 1)
  /// Shards are told to commit before the log has answered.
  package static let finishesBeforeDecision = CoordinationMutants(rawValue: 1 << 2)
  /// The client is told that its transaction is committed once all shards have prepared.
  package static let answersBeforeDecision = CoordinationMutants(rawValue: 1 << 3)
  /// A restarted coordinator reuses the ids of its earlier run.
  package static let reusesNames = CoordinationMutants(rawValue: 1 << 4)
  /// Nobody tells the log what it may forget (citus #1614).
  package static let neverResolves = CoordinationMutants(rawValue: 1 << 5)
  /// A decision is forgotten although a shard did not answer.
  package static let resolvesUnheard = CoordinationMutants(rawValue: 1 << 6)
  /// Requests waiting for a transaction's end continue although its decision could not be written to the shard's log.
  package static let forgetsFailedFinish = CoordinationMutants(rawValue: 1 << 7)
  /// Readers do not wait for prepared transactions.
  package static let readsPastPrepared = CoordinationMutants(rawValue: 1 << 8)
  /// A hold does not delay commits, and nobody checks for them.
  package static let holdsNothing = CoordinationMutants(rawValue: 1 << 9)
  /// A shard takes its part of a snapshot without applying what the other shards have applied.
  package static let reachesNothing = CoordinationMutants(rawValue: 1 << 10)
  /// A shard that has served a snapshot gives later commits timestamps within it.
  package static let stampsWithinSnapshot = CoordinationMutants(rawValue: 1 << 11)
  /// A snapshot does not wait for commits that it covers and that are still being logged.
  package static let readsPastStamped = CoordinationMutants(rawValue: 1 << 12)
  /// A new leader serves all snapshots from before its time, also those into which it has put commits.
  package static let servesOlderSnapshots = CoordinationMutants(rawValue: 1 << 13)
  /// Timestamps follow the wall clock when it goes back.
  package static let followsClockBack = CoordinationMutants(rawValue: 1 << 14)
  /// A session takes its snapshot from questions that were sent before it arrived.
  package static let joinsRunningRound = CoordinationMutants(rawValue: 1 << 24)
}
