import CSQLite
import EventLoop
import Metadata
import SQLTypes
import StorageEngine
import Synchronization

/// A tablet's file as it was after one commit. Unlike a read transaction, it does not keep the write-ahead log from being
/// checkpointed and reused: it gets a copy of each of its pages that is about to be overwritten.
///
/// Unchecked: its source's mutex guards the variables.
final class TabletVersion: @unchecked Sendable {
  let source: PageSource
  let pageCount: Int
  let stamp: UInt64
  /// See `WALIndex.Position`.
  let commitCount: UInt32
  fileprivate var position: WALIndex.Position
  fileprivate var saved: [UInt32: PageStore.Page] = [:]
  /// A page could not be saved.
  fileprivate var isLost = false

  fileprivate init(_ source: PageSource, _ position: WALIndex.Position, pageCount: Int, stamp: UInt64) {
    (self.stamp, commitCount) = (stamp, position.commitCount)
    self.source = source
    self.position = position
    self.pageCount = pageCount
  }

  deinit { source.store.release(&saved) }

  var isReadable: Bool { source.isReadable(self) }
}

/// Reads the pages of a tablet's versions from its database file and its write-ahead log, on any thread.
///
/// Unchecked: only `appliedIndex` uses the connection, on one thread at a time. Reading through its files is `pread`.
final class PageSource: @unchecked Sendable {
  /// What all sources of an engine share.
  struct Maker: Sendable {
    let directory: EngineDirectory
    let store: PageStore
    /// Closes the files in the end, which blocks.
    let closer: WorkerThread
    let damage: DamageReports

    /// Blocks.
    func open(_ tablet: TabletID) throws(EngineFailure) -> PageSource {
      let path = directory.tabletPath(tablet)
      do throws(EngineFailure) { return try PageSource(path: path, tablet: tablet, self) } catch {
        if error.error.sqlState == .dataCorrupted { damage.report(tablet, path, page: nil) }
        throw error
      }
    }
  }

  /// Takes the news of damaged pages to the loop.
  @LoopActor
  final class DamageReports {
    var handler: (@LoopActor (TabletID, _ path: String, _ page: UInt32?) -> Void)?

    nonisolated func report(_ tablet: TabletID, _ path: String, page: UInt32?) {
      LoopActor.post { self.handler?(tablet, path, page) }
    }
  }

  private struct Weak { weak var version: TabletVersion? }

  /// Unchecked: it is only used under the mutex.
  private struct State: @unchecked Sendable {
    var index: WALIndex
    var versions: [Weak] = []
    /// Rises before anything is overwritten that a read may have just chosen.
    var overwrites = 0
    var committedFork: (stamp: UInt64, commitCount: UInt32)?
  }

  let store: PageStore
  /// Keeps the files and the log's index open.
  private let connection: TabletConnection
  private let database: UnsafeMutablePointer<sqlite3_file>
  private let log: UnsafeMutablePointer<sqlite3_file>
  private let path: String
  private let maker: Maker
  private let state: Mutex<State>

  private init(path: String, tablet: TabletID, _ maker: Maker) throws(EngineFailure) {
    connection = try TabletConnection(path: path, tablet: tablet, purpose: .reader, functions: .never)
    let pageBytes = try connection.integer("SELECT page_size FROM pragma_page_size, _kunlog_tablet")
    var (database, log): (UnsafeMutablePointer<sqlite3_file>?, UnsafeMutablePointer<sqlite3_file>?) = (nil, nil)
    sqlite3_file_control(connection.handle, "main", SQLITE_FCNTL_FILE_POINTER, &database)
    sqlite3_file_control(connection.handle, "main", SQLITE_FCNTL_JOURNAL_POINTER, &log)
    guard pageBytes == Int64(PageStore.pageBytes), let database, let log, log.pointee.pMethods != nil,
      let index = WALIndex(database)
    else {
      throw EngineFailure(
        error: SQLError(.ioError, "the file of tablet \(tablet) has no write-ahead log with pages of 4 KiB"),
        tabletID: tablet)
    }
    (self.database, self.log, store, self.path, self.maker) = (database, log, maker.store, path, maker)
    state = Mutex(State(index: index))
    WatchedFiles.pages(of: database).add(self)
  }

  deinit {
    // The last connection deletes the write-ahead log, which may be as large as the last transaction.
    maker.closer.post { [connection] in HeavyFileWork.run { connection.close() } }
  }

  /// The last commit.
  func version() -> TabletVersion {
    state.withLock { state in
      let position = state.index.position
      var bytes = sqlite3_int64(position.pageCount) * sqlite3_int64(PageStore.pageBytes)
      if bytes == 0 { _ = database.pointee.pMethods.pointee.xFileSize(database, &bytes) }
      let stamp = state.committedFork.take().flatMap { $0.commitCount == position.commitCount ? $0.stamp : nil }
      let version = TabletVersion(
        self, position, pageCount: Int(bytes) / PageStore.pageBytes, stamp: stamp ?? PageFile.newStamp())
      state.versions.removeAll { $0.version == nil }
      state.versions.append(Weak(version: version))
      return version
    }
  }

  fileprivate func isReadable(_ version: TabletVersion) -> Bool { state.withLock { _ in !version.isLost } }

  var hasChecksums: Bool { WatchedFiles.pages(of: database).hasChecksums }

  func isOf(_ other: WatchedFiles.File) -> Bool { WatchedFiles.isSame(database, other) }

  /// A commit has made the file equal to a fork. Its version gets that stamp, so the fork's connection keeps its cached pages.
  func noteStamp(_ stamp: UInt64, atCommitCount count: UInt32) { state.withLock { $0.committedFork = (stamp, count) } }

  /// The last entry of the shard's log that the file contains. Blocks.
  func appliedIndex() throws(EngineFailure) -> UInt64 { try connection.appliedIndex() }

  /// The last commit, with the last entry of the shard's log that it contains. nil: another commit came in between. Blocks.
  func indexedVersion() throws(EngineFailure) -> (version: TabletVersion, index: UInt64)? {
    let index = try appliedIndex()
    let version = version()
    return try appliedIndex() == index ? (version, index) : nil
  }

  /// Reads a part of a page, numbered from 1. Returns SQLite's result code.
  func read(_ page: UInt32, of version: TabletVersion, into bytes: UnsafeMutableRawPointer, offset: Int, count: Int)
    -> Int32
  {
    while true {
      let (saved, frame, overwrites): (PageStore.Page?, UInt32?, Int) = state.withLock { state in
        if let saved = version.saved[page] { return (saved, 0, 0) }
        return (nil, version.isLost ? nil : state.index.frame(of: page, at: version.position), state.overwrites)
      }
      if let saved { return saved.read(into: bytes, offset: offset, count: count) ? SQLITE_OK : SQLITE_IOERR }
      guard let frame else { return SQLITE_FULL }
      // Without the mutex, for which the loop may wait.
      let result = read(page, frame: frame, into: bytes, offset: offset, count: count)
      guard state.withLock({ $0.overwrites == overwrites }) else { continue }
      if result == SQLITE_CORRUPT { maker.damage.report(connection.tablet, path, page: page) }
      return result
    }
  }

  /// - Parameter frame: 0: from the database file.
  private func read(_ page: UInt32, frame: UInt32, into bytes: UnsafeMutableRawPointer, offset: Int, count: Int)
    -> Int32
  {
    let start = frame == 0 ? Int(page - 1) * PageStore.pageBytes : WALFormat.offset(ofPageIn: Int(frame))
    let file = frame == 0 ? database : log
    let result = file.pointee.pMethods.pointee.xRead(file, bytes, Int32(count), sqlite3_int64(start + offset))
    // A page that was freed before it was written may lie beyond the end of the database file.
    guard result == WatchedFiles.shortRead else { return result }
    return frame == 0 ? SQLITE_OK : SQLITE_IOERR
  }

  // MARK: What other connections do

  /// A checkpoint is about to write the page. Versions older than the page's last frame get their own copy.
  func willOverwrite(_ page: UInt32) {
    let needy: [(version: TabletVersion, frame: UInt32?)] = state.withLock { state in
      let all = WALIndex.Position(checkpointed: 0, last: state.index.position.last, pageCount: 0)
      let last = state.index.frame(of: page, at: all) ?? .max
      return state.versions.compactMap(\.version)
        .filter { $0.position.last < last && page <= $0.pageCount && $0.saved[page] == nil }
        .map { ($0, state.index.frame(of: page, at: $0.position)) }
    }
    guard !needy.isEmpty else { return }
    var copies: [UInt32: PageStore.Page] = [:]
    for case let frame? in Set(needy.map(\.frame)) { copies[frame] = copy(page, frame: frame) }
    state.withLock { state in
      state.overwrites += 1
      for (version, frame) in needy {
        if let copy = frame.flatMap({ copies[$0] }) { version.saved[page] = copy } else { version.isLost = true }
      }
    }
  }

  private func copy(_ page: UInt32, frame: UInt32) -> PageStore.Page? {
    withUnsafeTemporaryAllocation(byteCount: PageStore.pageBytes, alignment: 8) { bytes in
      let result = read(page, frame: frame, into: bytes.baseAddress!, offset: 0, count: bytes.count)
      if result == SQLITE_CORRUPT { maker.damage.report(connection.tablet, path, page: page) }
      guard result == SQLITE_OK, let copy = store.page(), copy.write(bytes.baseAddress!) else { return nil }
      return copy
    }
  }

  /// The log is about to start again. All of it is in the database file, so each version finds its pages there or has
  /// them itself.
  func willRestartLog() {
    state.withLock { state in
      state.overwrites += 1
      for weak in state.versions { weak.version?.position = .init(checkpointed: 0, last: 0, pageCount: 0) }
    }
  }
}
