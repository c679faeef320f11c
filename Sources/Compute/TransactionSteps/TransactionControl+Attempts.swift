import EventLoop
import SQLTypes
import SessionCore
import ShardClient

/// What `TransactionControl.attempt` has done.
package enum AttemptResult<Value> {
  case kept(Value)
  /// With the error that was the reason, if any.
  case undone(SQLError?)

  package var value: Value? { if case .kept(let value) = self { value } else { nil } }
}

/// What becomes of the sequence values that an undone attempt has drawn.
package enum DrawnValues {
  case stayUsed
  /// The next attempt draws them again, if that is possible.
  case givenBack
  /// The same, and the client is warned of what the next attempt will repeat.
  case givenBackOrReported
}

extension TransactionControl {
  /// Runs a part of a statement that may have to be done again, or in another way. If the body returns nil or throws an expected
  /// error, its writes and locks are undone and the session is as before. Any other error leaves the undoing to the caller.
  package func attempt<Value>(
    _ values: DrawnValues = .stayUsed, expecting isExpected: (SQLError) -> Bool = { _ in false },
    _ body: () async throws -> Value?
  ) async throws(AttemptFailure) -> AttemptResult<Value> {
    let (transaction, start) = (session.transaction, AttemptStart(session))
    let savepoint = transaction.map { setSavepoint(in: $0) }
    let effects = values == .stayUsed ? nil : LastingEffects(session)
    defer {
      effects?.end()
      if let savepoint { transaction?.machine.release(savepoint) }
    }
    var reason: SQLError?
    do {
      if let value = try await body() { return .kept(value) }
    } catch {
      let failure = AttemptFailure(error)
      guard case .failed(let cause) = failure, isExpected(cause) else { throw failure }
      reason = cause
    }
    try await failingAsync { () throws(SQLError) in
      if let transaction, let savepoint { try await rollBack(transaction, to: savepoint) }
      try await start.restore()
    }
    if values == .givenBackOrReported {
      effects?.prepareRerun(givesBackValues: true)
    } else {
      effects?.giveBackValues()
    }
    return .undone(reason)
  }

  /// Runs a part of a statement only for its waits and errors, and undoes it.
  package func rehearse(
    _ values: DrawnValues = .stayUsed, expecting isExpected: (SQLError) -> Bool = { _ in false },
    _ body: () async throws -> Void
  ) async throws(AttemptFailure) {
    _ = try await attempt(values, expecting: isExpected) { () -> Bool? in
      try await body()
      return nil
    }
  }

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
