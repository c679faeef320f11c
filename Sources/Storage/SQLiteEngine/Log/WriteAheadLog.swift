import CSQLite
import EventLoop
import SQLTypes
import SQLite
import StorageEngine

/// The write-ahead log of a tablet's file, for a connection that commits to it.
///
/// Confined like its connection, which must be open.
final class WriteAheadLog {
  /// A worker's commit checkpoints the log from this length on (`SQLiteDatabase.Options.checkpointPages`).
  private static let checkpointFrames: UInt32 = 1000
  /// SQLite truncates a longer file when the log restarts (`journal_size_limit`).
  private static let keptFrames: UInt32 = 1018
  /// While a reader holds the checkpoint up, it is tried again after so many frames.
  private static let retryFrames: UInt32 = 256

  let database: WatchedFiles.File
  let file: WatchedFiles.File
  /// See `DescriptionPage`.
  let descriptionPage: UInt32?
  private var index: WALIndex
  /// The log's length after the last commit on a worker; 0 once the log is short again.
  private var triedFrames: UInt32 = 0

  /// Blocks.
  init?(_ connection: TabletConnection) {
    // The query also opens the log.
    descriptionPage = DescriptionPage.find(on: connection)
    var (database, file): (WatchedFiles.File?, WatchedFiles.File?) = (nil, nil)
    sqlite3_file_control(connection.handle, "main", SQLITE_FCNTL_FILE_POINTER, &database)
    sqlite3_file_control(connection.handle, "main", SQLITE_FCNTL_JOURNAL_POINTER, &file)
    guard let database, let file, file.pointee.pMethods != nil, let index = WALIndex(database) else { return nil }
    (self.database, self.file, self.index) = (database, file, index)
  }

  /// Call it after a commit on a worker. Returns whether a checkpoint is due.
  @discardableResult
  func noteCommitOnWorker() -> Bool {
    triedFrames = index.position.last
    return triedFrames >= Self.checkpointFrames
  }

  /// Whether it is empty, or all in the database file.
  var mayRestart: Bool {
    let position = index.position
    return position.checkpointed == position.last
  }

  /// Commits pages as SQLite does. The connection must be outside of a transaction. False: no reader will see them.
  ///
  /// - Parameters:
  ///   - commitCount: it fails unless this is still that of the last commit.
  ///   - fill: writes a page's bytes, or returns false.
  func append(
    _ pages: [UInt32], pageCount: UInt32, after commitCount: UInt32, fill: (UInt32, UnsafeMutableRawPointer) -> Bool
  ) -> Bool {
    guard changeWriteLock(SQLITE_SHM_LOCK) else { return false }
    defer { _ = changeWriteLock(SQLITE_SHM_UNLOCK) }
    let position = index.position
    guard position.commitCount == commitCount, position.last > 0,
      let start = index.prepare(forFramesThrough: position.last + UInt32(pages.count))
    else { return false }
    var checksum = start.checksum
    let isWritten = FrameBatch.with(file) { batch in
      for (place, page) in pages.enumerated() {
        let frame = batch.extend(
          by: WALFormat.frameBytes, at: WALFormat.offset(ofFrame: Int(position.last) + place + 1))
        guard fill(page, frame + WALFormat.frameHeaderBytes) else { return false }
        frame.storeBytes(of: page.bigEndian, as: UInt32.self)
        frame.storeBytes(of: place == pages.count - 1 ? pageCount.bigEndian : 0, toByteOffset: 4, as: UInt32.self)
        frame.storeBytes(of: start.salt, toByteOffset: 8, as: UInt64.self)
        checksum.add(frame, count: 8)
        checksum.add(page: frame + WALFormat.frameHeaderBytes)
        frame.storeBytes(of: checksum.first.bigEndian, toByteOffset: 16, as: UInt32.self)
        frame.storeBytes(of: checksum.second.bigEndian, toByteOffset: 20, as: UInt32.self)
        guard batch.endFrame() == SQLITE_OK else { return false }
      }
      return true
    }
    if isWritten { index.commit(pages, after: position, pageCount: pageCount, checksum) }
    return isWritten
  }

  private func changeWriteLock(_ action: Int32) -> Bool {
    database.pointee.pMethods.pointee.xShmLock(database, 0, 1, action | SQLITE_SHM_EXCLUSIVE) == SQLITE_OK
  }

  /// False if the next commit should checkpoint the log, or would truncate it. After a large transaction, truncating
  /// can take longer than an election timeout.
  fileprivate func mayCommitBriefly() -> Bool {
    let position = index.position
    guard position.last >= Self.checkpointFrames, position.checkpointed < position.last else {
      triedFrames = 0
      return position.last <= Self.keptFrames
    }
    return triedFrames <= position.last && position.last < triedFrames + Self.retryFrames
  }
}

extension TabletConnection {
  /// Whether the loop may make the next commit to the file. A worker makes the first one, which reads the schema.
  func mayCommitBriefly() -> Bool { log?.mayCommitBriefly() == true }

  /// Commits the open transaction on the tablet's file, which then contains the shard's entries up to the index.
  func commit(through index: UInt64) throws(EngineFailure) {
    try setAppliedIndex(index)
    try commitToFile()
  }

  /// Moves the write-ahead log into the file, without waiting; false if a reader holds a part back. Nobody may write meanwhile.
  func checkpointWhole() throws(EngineFailure) -> Bool {
    let database = try database()
    defer { dropLogTail { $0.range != nil } }
    return try checked { () throws(SQLiteError) in try database.checkpointWhole() }
  }

  /// Frees the `LogTail` unless somebody reads the log. Then its next restart does.
  private func dropLogTail(if isDue: (LogTail) -> Bool) {
    var file: WatchedFiles.File?
    sqlite3_file_control(handle, "main", SQLITE_FCNTL_FILE_POINTER, &file)
    guard let file, isDue(WatchedFiles.pages(of: file).logTail) else { return }
    sqlite3_busy_timeout(handle, 0)
    sqlite3_wal_checkpoint_v2(handle, "main", SQLITE_CHECKPOINT_TRUNCATE, nil, nil)
    sqlite3_busy_timeout(handle, Int32(Self.busyMilliseconds))
  }

  func commitToFile() throws(EngineFailure) {
    if log == nil { log = WriteAheadLog(self) }
    guard let log else { return try run("COMMIT") }
    var failure: EngineFailure?
    WatchedFiles.batchingFrames(of: log.file) {
      do throws(EngineFailure) { try run("COMMIT") } catch { failure = error }
    }
    if !LoopActor.isCurrent {
      log.noteCommitOnWorker()
      dropLogTail(if: \.isLong)
    }
    // The progress handler is also called after the last step.
    if let failure, failure.error.sqlState != .queryCanceled || isInTransaction { throw failure }
  }
}
