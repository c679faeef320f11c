import EventLoop
import SQLTypes
import SessionCore
import ShardClient

extension TransactionControl {
  /// Maximum number of attempts while tablets keep moving.
  private static let maximumAttempts = 20

  /// Waits for what the next attempt needs. Throws if there is to be none.
  ///
  /// - Parameter known: the metadata index of the attempt that has failed.
  package func prepareAttempt(after failure: AttemptFailure, number: Int, known: UInt64) async throws(SQLError) {
    switch failure {
    case .failed(let error) where number > 3 || !dropsReplicaSnapshot(after: error): throw error
    // The shard knows no newer route, but has not yet made its tablet ready.
    case .replan(let index) where index <= known && number > 1: try? await loopSleep(milliseconds: number * number)
    case .replan(let index): try await session.waitForMetadata(index)
    case .movedMidway: throw .movedMidway
    case .failed, .snapshotLost: break
    }
  }

  /// Repeats an attempt as long as it fails because tablets have moved.
  ///
  /// - Parameter restartsTransaction: the attempt is all that the transaction has done, so that may be rolled back.
  package func withReplanning<Result>(
    _ scope: StatementScope, restartsTransaction: Bool = false, _ attempt: () async throws(AttemptFailure) -> Result
  ) async throws(SQLError) -> Result {
    for number in 1...Self.maximumAttempts {
      try scope.check()
      let (start, effects, known) = (AttemptStart(session), session.routines.effects, session.image.index)
      do {
        return try await attempt()
      } catch {
        var failure = error
        if restartsTransaction, case .movedMidway(let index) = error, let transaction = session.transaction {
          rollback(transaction)
          transaction.restart(id: session.transactionName())
          failure = .replan(atLeast: index)
        }
        try await prepareAttempt(after: failure, number: number, known: known)
        // A second attempt would repeat what routines or a rowwise write have done.
        guard session.routines.effects == effects else { throw .heldMovingTable }
        try await start.restore()
      }
    }
    throw SQLError(
      .serializationFailure, "the tables of the statement keep moving", hint: "Repeat the statement.")
  }
}
