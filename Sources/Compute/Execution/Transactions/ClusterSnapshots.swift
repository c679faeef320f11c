import EventLoop
import Metadata
import SQLTypes

/// Takes snapshots of several shards that include each distributed transaction entirely or not at all (`kunlog.snapshot
/// = 'cluster'`).
///
/// It briefly delays the end of distributed transactions on each shard, in a fixed order of shards. The snapshot is at
/// the highest decision that any of them has applied. Each shard applies decisions up to there, takes its snapshot, and
/// lets transactions end again. Shards first finish prepared transactions, so the snapshot includes every transaction
/// whose client was already told of its commit.
@LoopActor
final class ClusterSnapshots {
  private let shards: any ShardAccess
  private let names: TransactionNames
  /// One snapshot at a time; two would delay each other.
  private let gate = SerialGate()
  private let counter: HoldingCounter

  init(shards: any ShardAccess, names: TransactionNames, counter: HoldingCounter) {
    self.shards = shards
    self.names = names
    self.counter = counter
  }

  /// Delays transactions on the shards, then calls the body, which must take all snapshots before it returns.
  func take<Result>(
    _ shardIDs: [ShardID], _ scope: StatementScope, _ body: (SnapshotPoint) async throws(AttemptFailure) -> Result
  ) async throws(AttemptFailure) -> Result {
    try await enter(scope)
    counter.took(.clusterSnapshot)
    defer {
      counter.gaveBack(.clusterSnapshot)
      gate.leave()
    }
    let name = names.next()
    var index: UInt64 = 0
    for shard in Set(shardIDs).sorted() {
      do throws(ShardFailure) {
        index = max(index, try await hold(name, on: shard, scope))
      } catch {
        switch error {
        case .statement(let error, _): throw .failed(error)
        case .unavailable(let reason), .interrupted(let reason):
          throw .failed(
            SQLError(
              .connectionFailure, "shard \(shard) cannot be reached", detail: reason, hint: "Repeat the statement."))
        case .transactionLost, .staleRoute: throw .snapshotLost
        case .cancelled: throw .failed(SQLError(.queryCanceled, "canceling statement due to user request"))
        }
      }
    }
    return try await body(SnapshotPoint(hold: name, decisionIndex: index))
  }

  /// Waits for its turn, unless the statement is stopped first.
  private func enter(_ scope: StatementScope) async throws(AttemptFailure) {
    let gate = self.gate
    let entering = LoopActor.start { await gate.enter() }
    if await scope.answer({ await entering.value }) != nil { return }
    LoopActor.start {
      await entering.value
      gate.leave()
    }
    throw .failed(scope.reason(for: SQLError(.queryCanceled, "canceling statement")))
  }

  private func hold(_ name: [UInt8], on shard: ShardID, _ scope: StatementScope) async throws(ShardFailure) -> UInt64 {
    let shards = self.shards
    let answer = await scope.answer { () async -> Swift.Result<UInt64, ShardFailure> in
      do throws(ShardFailure) { return .success(try await shards.hold(name, on: shard)) } catch {
        return .failure(error)
      }
    }
    guard let answer else { throw .cancelled }
    return try answer.get()
  }
}
