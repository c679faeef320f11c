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

  package init(_ error: any Error) {
    self = error as? AttemptFailure ?? .failed(error as? SQLError ?? SQLError(.internalError, "\(error)"))
  }

  /// Whether an expression has failed for a row's values, which another plan may never read. Checks of domains are constraints.
  package var isAboutValue: Bool {
    if case .failed(let error) = self { [.data, .constraint].contains(error.errorClass) } else { false }
  }

  /// For a caller that makes no further attempt.
  package var sqlError: SQLError { if case .failed(let error) = self { error } else { .movedMidway } }
}

extension SQLError {
  package static let movedMidway = SQLError(
    .serializationFailure, "a table moved while the statement ran", hint: "Repeat the transaction."
  ).caused(by: .tableMoved)
}

/// Converts errors of the body to `AttemptFailure.failed`.
@LoopActor
package func failing<Result>(_ body: () throws(SQLError) -> Result) throws(AttemptFailure) -> Result {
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

extension SQLError {
  package static let movedSinceSnapshot = SQLError(
    .serializationFailure, "could not serialize access: a table has moved to another shard since it was read",
    hint: "Retry the transaction.")

  /// Whether a statement that read a snapshot may succeed with a new one.
  package var losesSnapshot: Bool { sqlState == .serializationFailure || sqlState == .snapshotTooOld }
}
