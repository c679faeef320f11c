import CSQLite
import EventLoop
import Glibc
import Metadata
import StorageEngine

/// Commits a transaction by appending its fork's pages to the tablet's write-ahead log, so that its rows are not written a
/// second time.
///
/// The fork must hold a version of the file and the transaction's logged changes, and nothing else. Under the log's write
/// lock, it is checked that this version is still the file's last commit.
struct ForkCommit: Sendable {
  /// More are written on a worker.
  private static let briefPages = 28
  /// Nobody reads a larger fork any more, so it gives up its pages as the log takes them.
  private static let keptPages = 1024
  /// The database's size and free pages in its header. Rows change nothing else in the first page that matters to a file
  /// with a write-ahead log.
  private static let spaceFields = 28..<40

  private let file: PageFile
  private let base: TabletVersion

  /// nil: the entry's rows must be applied. The tablet must contain all earlier entries.
  @LoopActor
  init?(_ entry: EngineEntry, _ tablet: TabletID, _ engine: SQLiteEngine) {
    guard case .commit(let id, _, _) = entry, let history = engine.history[tablet] else { return nil }
    let isShown = history.ahead.count == 1 && history.ahead[0].transaction == id
    guard let fork = isShown ? history.shownFork : engine.transactions[id]?.views[tablet]?.forkWithOwnChangesOnly,
      fork.schema == history.schema, !fork.file.isCopy, let base = fork.file.base, base === history.newest,
      !fork.hasUndoneChanges, !engine.notingChanges.contains(tablet)
    else { return nil }
    (file, self.base) = (fork.file, base)
  }

  /// For brief work. False: the file has the same rows as before.
  func writeBriefly(through index: UInt64, _ connection: TabletConnection) -> Bool {
    guard file.changedPageCount <= Self.briefPages, !file.store.hasSpilled, let log = connection.log, !log.mayRestart
    else { return false }
    return append(through: index, to: log, after: base.commitCount)
  }

  /// The same on a worker.
  func write(through index: UInt64, _ connection: TabletConnection) -> Bool {
    if connection.log == nil { connection.log = WriteAheadLog(connection) }
    guard let log = connection.log else { return false }
    // Only SQLite starts the log, which it does for this commit of an unchanged page.
    let restarts = log.mayRestart
    guard !restarts || (try? connection.run("PRAGMA user_version = 0")) != nil else { return false }
    return append(through: index, to: log, after: base.commitCount &+ (restarts ? 1 : 0))
  }

  private func append(through index: UInt64, to log: WriteAheadLog, after commitCount: UInt32) -> Bool {
    let pageCount = file.size / PageStore.pageBytes
    guard let descriptionPage = log.descriptionPage, base.source.isOf(log.database), pageCount >= base.pageCount,
      let changesSpace = changesSpace(pageCount: pageCount)
    else { return false }
    var pages: [UInt32] = []
    pages.reserveCapacity(file.changedPageCount + 1)
    pages.append(descriptionPage)
    if changesSpace { pages.append(1) }
    file.forEachWrittenPage { if $0 > 1, $0 <= base.pageCount, $0 != descriptionPage { pages.append(UInt32($0)) } }
    // Also the new pages that were freed before they were written: a checkpoint takes too many gaps for damage.
    for page in base.pageCount..<pageCount { pages.append(UInt32(page + 1)) }
    let isWritten = log.append(pages, pageCount: UInt32(pageCount), after: commitCount) { page, bytes in
      guard file.read(into: bytes, at: Int(page - 1) * PageStore.pageBytes, count: PageStore.pageBytes) == SQLITE_OK
      else { return false }
      if pages.count > Self.keptPages { file.discard(Int(page)) }
      // Unlike a fork, the file has a write-ahead log.
      if page == 1 { bytes.storeBytes(of: 0x0202, toByteOffset: 18, as: UInt16.self) }
      return page != descriptionPage
        || DescriptionPage.setAppliedIndex(index, in: bytes, usableBytes: WatchedFiles.usableBytes(of: log.database))
    }
    if isWritten { base.source.noteStamp(file.stamp, atCommitCount: commitCount &+ 1) }
    return isWritten
  }

  /// nil: the first page cannot be read, or does not fit the fork's size.
  private func changesSpace(pageCount: Int) -> Bool? {
    // Only a whole page enters the cache.
    let size = PageStore.pageBytes
    return FrameBatch.withBuffer { own in
      let (former, start) = (own + size, Self.spaceFields.lowerBound)
      guard file.read(into: own, at: 0, count: Self.spaceFields.upperBound) == SQLITE_OK,
        base.source.read(1, of: base, into: former, offset: 0, count: size) == SQLITE_OK,
        own.load(fromByteOffset: start, as: UInt32.self).bigEndian == pageCount
      else { return nil }
      return memcmp(own + start, former + start, Self.spaceFields.count) != 0
    }
  }
}
