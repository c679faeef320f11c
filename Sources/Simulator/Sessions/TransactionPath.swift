/// How a transaction has committed, or what it went through before. Runs count these to show what they cover.
package enum TransactionPath: CaseIterable, Sendable {
  case nothingWritten
  case withOnlyRequest
  case preparedWithRequests
  /// The commit with the requests was refused, and the statement took the usual way.
  case refusedEarlyCommit
  case onePhase
  case twoPhases
  /// A participant had locks and no writes.
  case lockingParticipant
  /// A participant had only reads that SERIALIZABLE checks.
  case readingParticipant
  /// A participant with writes and other locks was asked twice.
  case keptLocks
  /// A shard returned to a savepoint.
  case undo
  /// ROLLBACK TO left all shards.
  case restart
  /// ROLLBACK TO followed an error.
  case failedStatement
  /// ROLLBACK TO failed, and a later one succeeded.
  case failedUndo
}
