import EventLoop
import Metadata
import SQLTypes
import SessionCore
import ShardClient

// An INSERT that is a transaction of its own is its last statement. So its requests to several shards are also the first phase of
// its commit.
//
// A shard that has prepared holds up readers, and cannot undo the statement. So no other shard may wait or take long: the rows are few,
// and they are only added. Whatever goes wrong aborts the transaction, and the statement takes the usual way.
extension ShardWrites {
  static let maximumRows = 1000

  /// False: nothing was written.
  func commitWithRequests(_ queues: [WriteChunks], _ transaction: SessionTransaction, _ outcome: inout WriteOutcome)
    async throws(AttemptFailure) -> Bool
  {
    let fragments = queues.flatMap(\.fragments)
    guard fragments.rowCount <= Self.maximumRows,
      fragments.allSatisfy({ $0.kind == .insert && !$0.fragment.isCopy }),
      session.image.featureLevel >= FeatureLevel.coordination
    else { return false }
    let attempt = Attempt(writer, scope)
    var chunks: [WriteChunk] = []
    for var queue in queues {
      guard let chunk = queue.next(), queue.isAtEnd else { return false }
      chunks.append(chunk)
      attempt.requests[chunk.shardID] = try impatientRequest(chunk, transaction)
    }
    let isCommitted = try await failingAsync { () throws(SQLError) in try await attempt.commit() }
    if isCommitted { session.settle(scope) }
    for chunk in chunks {
      // Nor would a second try reach a shard that has been looked for in vain.
      guard let reader = attempt.readers[chunk.shardID], isCommitted || attempt.unavailable == chunk.shardID else {
        continue
      }
      try await finish(reader, chunk, isFirst: false, &outcome)
      transaction.used(chunk.fragments)
    }
    guard isCommitted else {
      try failing { () throws(SQLError) in try scope.check() }
      return false
    }
    return true
  }

  @LoopActor
  private final class Attempt {
    var requests: [ShardID: ShardRequest] = [:]
    private(set) var readers: [ShardID: ShardReader] = [:]
    private(set) var unavailable: ShardID?
    /// Whether the log has decided to commit. Waiting for followers can still fail.
    private var isDecided = false
    private let writer: ShardWriter
    private var session: SessionState { writer.session }
    private let scope: StatementScope
    private let name: [UInt8]

    init(_ writer: ShardWriter, _ scope: StatementScope) {
      (self.writer, self.scope, name) = (writer, scope, writer.session.transactionName())
    }

    /// False: it is aborted.
    func commit() async throws(SQLError) -> Bool {
      let (shards, epoch) = (Set(requests.keys), session.epoch.number)
      session.commitProgress = .sent
      do throws(SQLError) {
        try await writer.transactions.awaitCommit(on: shards, scope) { [self] () throws(SQLError) in
          try await session.services.coordinator.commit(
            name, on: shards, epoch: epoch, firstPhase: { await self.write($0, $1) }
          ) {
            _, _ in
            SQLError(.serializationFailure, "a shard has not prepared")
          }
          isDecided = true
        }
        scope.cancellation.count(requests: 0, twoPhaseCommits: 1)
        return true
      } catch {
        guard error.sqlState == .serializationFailure, !isDecided else { throw error }
        return false
      }
    }

    private func write(_ shard: ShardID, _ preparation: ShardRequest.Preparation) async -> Result<Bool, ShardFailure> {
      guard let request = requests[shard], !scope.cancellation.isOver, scope.cancellation.failure == nil else {
        return .failure(.cancelled)
      }
      (request.transactionID, request.preparation) = (name, preparation)
      let reader = ShardReader(
        request, shards: session.services.shards, scope: scope.cancellation,
        errors: session.catalogFacts.errors)
      readers[shard] = reader
      guard let failure = await reader.readAhead() else { return .success(reader.isPrepared) }
      if case .unavailable = failure { unavailable = shard }
      return .failure(failure)
    }
  }
}
