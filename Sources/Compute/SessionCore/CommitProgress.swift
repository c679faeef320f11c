import Coordination
import SQLTypes

/// How far the running statement has come with a commit. Any error but 08007 and 40003 tells the client that there was none.
package enum CommitProgress: Sendable {
  case notSent
  /// The commit may take effect, or has.
  case sent
  /// The statement's implicit transaction is committed. Only its result is left to send.
  case confirmed

  /// The client's error if the statement's rows cannot be sent.
  package func resultError(_ cause: SQLError) -> SQLError {
    guard self == .confirmed else { return cause }
    return SQLError(
      .statementCompletionUnknown, "the statement is committed, but its rows could not be sent", detail: cause.message)
  }

  /// The client's last error if its session is ended before the statement's answer.
  package func terminationError(_ cause: SQLError) -> SQLError { self == .notSent ? cause : cause.asUnknownCommit }
}

extension SQLError {

  /// The client's error if DROP ROLE has committed earlier statements of the failed query.
  package var afterEarlyCommit: SQLError {
    guard sqlState != .transactionResolutionUnknown else { return self }
    return SQLError(
      .transactionResolutionUnknown, "the statements before DROP ROLE are committed, but the query failed: \(message)",
      detail: detail, hint: "Look at what is there before you repeat it.")
  }

  /// The client's error if earlier steps of the failed statement have taken effect. It must not invite a blind retry.
  package var afterCommittedSteps: SQLError {
    guard isCausedByOthers || errorClass == .resources else { return self }
    return SQLError(
      .transactionResolutionUnknown, "the statement was interrupted, and a part of it remains: \(message)",
      hint: "Look at what is there before you repeat it.")
  }
}
