import SQLTypes
import SessionModel

/// What `SessionBackend.runShort` has come to.
package enum ShortAnswer: Sendable {
  /// With all rows, if the statement returns any.
  case done(StatementOutcome, (columns: [ResultColumn], rows: RowBatch)?)
  case failed(SQLError)
  /// The next call must be `execute` with the same statement, which begins it or goes on with it.
  case unfinished
}
