import Coordination
import Metadata
import Testing

struct LostDecisionTests {
  @Test(
    arguments: [
      ([1, 2], nil, TransactionOutcome.commit, false), ([1], nil, .abort, false), ([], nil, .abort, true),
      ([1], TransactionOutcome.commit, .commit, true), ([2], .abort, .abort, true),
    ] as [([UInt32], TransactionOutcome?, TransactionOutcome, Bool)])
  func `A transaction of two shards follows the one that has finished, and else commits only as a whole`(
    prepared: [UInt32], finished: TransactionOutcome?, outcome: TransactionOutcome, isCertain: Bool
  ) {
    var lost = LostDecision(GlobalTransactionID(coordinator: NodeID(rawValue: 1), incarnation: 1, sequence: 1))
    lost.participants = [ShardID(rawValue: 1), ShardID(rawValue: 2)]
    (lost.prepared, lost.finished) = (Set(prepared.map { ShardID(rawValue: $0) }), finished)
    #expect(lost.outcome == outcome && lost.isCertain == isCertain)
  }
}
