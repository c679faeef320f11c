import EventLoop
import SQLTypes

/// Why an attempt to run a statement gave no result.
package enum AttemptFailure: Error {
  case failed(SQLError)
  /// A tablet has moved. Plan again once the image has reached the index. Nothing was done.
  case replan(atLeast: UInt64)
  /// The same after other requests of the statement have had their effect. Only a new transaction can try again.
  case movedMidway(atLeast: UInt64)
  /// A shard no longer has the snapshot to read. Nothing was done.
  case snapshotLost

  init(_ error: any Error) {
    self = error as? AttemptFailure ?? .failed(error as? SQLError ?? SQLError(.internalError, "\(error)"))
  }
}

extension SQLError {
  static let movedMidway = SQLError(
    .serializationFailure, "a table moved while the statement ran", hint: "Repeat the transaction."
  ).caused(by: .tableMoved)
}

/// Converts errors of the body to `AttemptFailure.failed`.
@LoopActor
func failing<Result>(_ body: () throws(SQLError) -> Result) throws(AttemptFailure) -> Result {
  do {
    return try body()
  } catch {
    throw .failed(error)
  }
}

/// The same for an asynchronous body.
@LoopActor
package func failingAsync<Result>(_ body: () async throws(SQLError) -> Result) async throws(AttemptFailure) -> Result {
  do {
    return try await body()
  } catch {
    throw .failed(error)
  }
}

extension ComputeSession {
  /// Maximum number of attempts while tablets keep moving.
  private static let maximumAttempts = 20

  /// Waits for what the next attempt needs. Throws if there is to be none.
  ///
  /// - Parameter known: the metadata index of the attempt that has failed.
  func prepareAttempt(after failure: AttemptFailure, number: Int, known: UInt64) async throws(SQLError) {
    switch failure {
    case .failed(let error) where number > 3 || !transactions.dropsReplicaSnapshot(after: error): throw error
    // The shard knows no newer route, but has not yet made its tablet ready.
    case .replan(let index) where index <= known && number > 1: try? await loopSleep(milliseconds: number * number)
    case .replan(let index): try await waitForMetadata(index)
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
      let (start, effects, known) = (AttemptStart(self), routines.effects, image.index)
      do {
        return try await attempt()
      } catch {
        var failure = error
        if restartsTransaction, case .movedMidway(let index) = error, let transaction {
          transactions.rollback(transaction)
          transaction.restart(id: transactionName())
          failure = .replan(atLeast: index)
        }
        try await prepareAttempt(after: failure, number: number, known: known)
        // A second attempt would repeat what routines or a rowwise write have done.
        guard routines.effects == effects else { throw .heldMovingTable }
        try await start.restore()
      }
    }
    throw SQLError(
      .serializationFailure, "the tables of the statement keep moving", hint: "Repeat the statement.")
  }
}
