import CSQLite
import SQLTypes
import StorageEngine

/// The write-ahead log of a tablet's file, for a connection that commits to it.
///
/// Confined like its connection, which must be open.
final class WriteAheadLog {
  /// A worker's commit checkpoints the log from this length on (`SQLiteDatabase.Options.checkpointPages`).
  private static let checkpointFrames: UInt32 = 1000
  /// SQLite truncates a longer file when the log restarts (`journal_size_limit`).
  private static let keptFrames: UInt32 = 1018
  /// While a reader holds the checkpoint up, one in so many commits tries it again.
  private static let commitsPerTry = 64

  let database: WatchedFiles.File
  let file: WatchedFiles.File
  var index: WALIndex
  private var overdueCommits = 0

  /// The connection must have read. Blocks.
  init?(_ connection: TabletConnection) {
    var (database, file): (WatchedFiles.File?, WatchedFiles.File?) = (nil, nil)
    sqlite3_file_control(connection.handle, "main", SQLITE_FCNTL_FILE_POINTER, &database)
    sqlite3_file_control(connection.handle, "main", SQLITE_FCNTL_JOURNAL_POINTER, &file)
    guard let database, let file, file.pointee.pMethods != nil, let index = WALIndex(database) else { return nil }
    (self.database, self.file, self.index) = (database, file, index)
  }

  /// False if the next commit should checkpoint the log, or would truncate it. After a large transaction, truncating
  /// can take longer than an election timeout.
  fileprivate func mayCommitBriefly() -> Bool {
    let position = index.position
    guard position.last >= Self.checkpointFrames, position.checkpointed < position.last else {
      overdueCommits = 0
      return position.last <= Self.keptFrames
    }
    defer { overdueCommits += 1 }
    return overdueCommits % Self.commitsPerTry != 0
  }
}

extension TabletConnection {
  /// Whether the loop may make the next commit to the file. A worker makes the first one, which reads the schema.
  func mayCommitBriefly() -> Bool { log?.mayCommitBriefly() == true }

  /// Commits the open transaction on the tablet's file, which then contains the shard's entries up to the index.
  func commit(through index: UInt64) throws(EngineFailure) {
    try setAppliedIndex(index)
    if log == nil { log = WriteAheadLog(self) }
    guard let log else { return try run("COMMIT") }
    var failure: EngineFailure?
    WatchedFiles.batchingFrames(of: log.file) {
      do throws(EngineFailure) { try run("COMMIT") } catch { failure = error }
    }
    // The progress handler is also called after the last step.
    if let failure, failure.error.sqlState != .queryCanceled || isInTransaction { throw failure }
  }
}
