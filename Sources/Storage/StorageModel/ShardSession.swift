import SQLTypes

/// What functions such as now() and current_user return on a shard.
package struct ShardSession: Sendable, Hashable {
  /// Microseconds since 2000-01-01 UTC.
  package var transactionTimeMicroseconds: Int64
  /// Microseconds since 2000-01-01 UTC.
  package var statementTimeMicroseconds: Int64
  package var timeZone: String
  package var user: String
  /// Empty unless SET ROLE has made `user` another one.
  package var sessionUser = ""
  package var database: String
  package var formats = ValueFormats()
  /// The session's `work_mem`; 0: the default.
  package var workMemoryBytes = 0
  /// Set by the shard: updates are logged with all old values, for change streams.
  package var logsWholeRows = false
  package init(
    transactionTimeMicroseconds: Int64, statementTimeMicroseconds: Int64, timeZone: String, user: String,
    database: String
  ) {
    self.transactionTimeMicroseconds = transactionTimeMicroseconds
    self.statementTimeMicroseconds = statementTimeMicroseconds
    self.timeZone = timeZone
    self.user = user
    self.database = database
  }
}
