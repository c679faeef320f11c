import SQLTypes

/// What functions such as now() and current_user return on a shard.
package struct ShardSession: Sendable, Equatable {
  /// What stays from one statement to the next. A class, because each request is copied and compared several times.
  package final class Settings: Sendable, Equatable {
    package let timeZone: String
    package let user: String
    /// Empty unless SET ROLE has made `user` another one.
    package let sessionUser: String
    package let database: String
    package let formats: ValueFormats
    /// The session's `work_mem`; 0: the default.
    package let workMemoryBytes: Int
    /// The `LoopEpoch` in which the session acts; 0: none.
    package let epoch: UInt64
    package let scanWatch: ScanWatch

    package init(
      timeZone: String, user: String, sessionUser: String = "", database: String,
      formats: ValueFormats = ValueFormats(),
      workMemoryBytes: Int = 0, epoch: UInt64 = 0, scanWatch: ScanWatch = .counted
    ) {
      self.scanWatch = scanWatch
      (self.timeZone, self.user, self.sessionUser, self.database) = (timeZone, user, sessionUser, database)
      (self.formats, self.workMemoryBytes, self.epoch) = (formats, workMemoryBytes, epoch)
    }

    package static func == (left: Settings, right: Settings) -> Bool {
      left === right
        || left.timeZone == right.timeZone && left.user == right.user && left.sessionUser == right.sessionUser
          && left.database == right.database && left.workMemoryBytes == right.workMemoryBytes
          && left.formats == right.formats && left.epoch == right.epoch && left.scanWatch == right.scanWatch
    }
  }

  /// Microseconds since 2000-01-01 UTC.
  package var transactionTimeMicroseconds: Int64
  /// Microseconds since 2000-01-01 UTC.
  package var statementTimeMicroseconds: Int64
  package let settings: Settings
  /// Set by the shard: updates are logged with all old values, for change streams.
  package var logsWholeRows = false
  /// Takes the warnings of `mysql_note`, on any thread. It is neither sent nor compared.
  package var noteError: (@Sendable (SQLError) -> Void)?

  package static func == (left: Self, right: Self) -> Bool {
    left.transactionTimeMicroseconds == right.transactionTimeMicroseconds
      && left.statementTimeMicroseconds == right.statementTimeMicroseconds && left.settings == right.settings
      && left.logsWholeRows == right.logsWholeRows
  }

  package init(transactionTimeMicroseconds: Int64, statementTimeMicroseconds: Int64, _ settings: Settings) {
    (self.transactionTimeMicroseconds, self.statementTimeMicroseconds) = (
      transactionTimeMicroseconds, statementTimeMicroseconds
    )
    self.settings = settings
  }
}
