import CSQLite
import Glibc
import SQLite

/// The VFS of all connections to tablets' files. It is SQLite's unix-excl with four additions:
///
/// - It first tells the file's `PageSource`s when a page or the write-ahead log is overwritten.
/// - It reads through the `PageCache`.
/// - It sets and checks each page's `PageChecksum`.
/// - It finds and puts pages where `TabletPages` and its `LogTail` say.
enum WatchedFiles {
  typealias File = UnsafeMutablePointer<sqlite3_file>

  /// Stored behind SQLite's own part of a file.
  private struct Addition {
    var methods: sqlite3_io_methods
    let original: UnsafePointer<sqlite3_io_methods>
    /// Of the database file, also for its log.
    let pages: TabletPages
    let hasChecksums: Bool
    let cached: PageCache.File
    var batch: UnsafeMutablePointer<FrameBatch>?

    var isLog: Bool { cached.isLog }
  }

  private static let pageBytes = PageStore.pageBytes
  /// SQLite reads the file's header without a lock, for the size of its pages.
  private static let headerBytes = 100
  static let shortRead = SQLITE_IOERR | 2 << 8

  // Unchecked: SQLite's VFS does not change.
  nonisolated(unsafe) static let system: UnsafeMutablePointer<sqlite3_vfs> = {
    _ = SQLiteDatabase.isConfigured
    return sqlite3_vfs_find("unix-excl")
  }()

  /// Registers the VFS at its first use.
  static let name = register("kunlog-tablet", fileBytes: Int(system.pointee.szOsFile) + MemoryLayout<Addition>.size) {
    $0.xOpen = { _, name, file, flags, resultFlags in WatchedFiles.open(name, file!, flags, resultFlags) }
  }

  /// Registers a changed copy of the system's VFS, and returns its name.
  static func register(_ name: String, fileBytes: Int, _ change: (inout sqlite3_vfs) -> Void) -> String {
    let copy = UnsafeMutablePointer<sqlite3_vfs>.allocate(capacity: 1)
    copy.initialize(to: system.pointee)
    copy.pointee.zName = UnsafePointer(strdup(name))
    copy.pointee.szOsFile = Int32(fileBytes)
    change(&copy.pointee)
    sqlite3_vfs_register(copy, 0)
    return name
  }

  static func pages(of file: File) -> TabletPages { addition(of: file).pointee.pages }

  static func isSame(_ file: File, _ other: File) -> Bool { pages(of: file) === pages(of: other) }

  /// The bytes of each page that SQLite uses.
  static func usableBytes(of file: File) -> Int {
    pageBytes - (addition(of: file).pointee.hasChecksums ? PageChecksum.reservedBytes : 0)
  }

  /// Runs one COMMIT, whose frames are written together.
  static func batchingFrames(of log: File, _ commit: () -> Void) {
    FrameBatch.with(log) { batch in
      withUnsafeMutablePointer(to: &batch) {
        addition(of: log).pointee.batch = $0
        commit()
        addition(of: log).pointee.batch = nil
      }
    }
  }

  private static func addition(of file: File) -> UnsafeMutablePointer<Addition> {
    (UnsafeMutableRawPointer(file) + Int(system.pointee.szOsFile)).assumingMemoryBound(to: Addition.self)
  }

  private static func open(
    _ name: UnsafePointer<CChar>?, _ file: File, _ flags: Int32, _ resultFlags: UnsafeMutablePointer<Int32>?
  ) -> Int32 {
    let result = system.pointee.xOpen(system, name, file, flags, resultFlags)
    guard result == SQLITE_OK, flags & (SQLITE_OPEN_MAIN_DB | SQLITE_OPEN_WAL) != 0, let name else { return result }
    let isLog = flags & SQLITE_OPEN_WAL != 0
    guard
      let pages = isLog
        ? pages(of: sqlite3_database_file_object(name)) : TabletPages.of(descriptor: RawTabletFile.descriptor(of: file))
    else {
      _ = file.pointee.pMethods.pointee.xClose(file)
      file.pointee.pMethods = nil
      return SQLITE_CANTOPEN
    }
    var methods = file.pointee.pMethods.pointee
    methods.xClose = { WatchedFiles.close($0!) }
    methods.xRead = { WatchedFiles.read($0!, into: $1!, at: Int($3), count: Int($2)) }
    methods.xWrite = { file, bytes, count, offset in
      WatchedFiles.addition(of: file!).pointee.batch?.pointee.write(bytes!, at: Int(offset), count: Int(count))
        ?? WatchedFiles.write(bytes!, to: file!, at: Int(offset), count: Int(count))
    }
    methods.xTruncate = { WatchedFiles.truncate($0!, to: Int($1)) }
    if isLog { methods.xFileSize = { WatchedFiles.size(ofLog: $0!, into: $1!) } }
    var cached = pages.identity
    cached.isLog = isLog
    let added = addition(of: file)
    added.initialize(
      to: Addition(
        methods: methods, original: file.pointee.pMethods, pages: pages, hasChecksums: pages.hasChecksums,
        cached: cached))
    file.pointee.pMethods = UnsafePointer(added.pointer(to: \.methods))
    PageCache.invalidate(cached)
    return SQLITE_OK
  }

  private static func close(_ file: File) -> Int32 {
    // Before the descriptor goes, because the inode may be used again from then on.
    file.pointee.pMethods = addition(of: file).move().original
    return file.pointee.pMethods.pointee.xClose(file)
  }

  // MARK: Reading

  private static func read(_ file: File, into bytes: UnsafeMutableRawPointer, at offset: Int, count: Int) -> Int32 {
    var result = SQLITE_OK
    PageCache.read(addition(of: file).pointee.cached, into: bytes, at: offset, count: count) {
      result = loadChecked(file, into: bytes, at: offset, count: count)
      return result == SQLITE_OK
    }
    return result
  }

  private static func loadChecked(_ file: File, into bytes: UnsafeMutableRawPointer, at offset: Int, count: Int)
    -> Int32
  {
    let added = addition(of: file)
    let isLog = added.pointee.isLog
    let place = isLog ? WALFormat.frame(at: offset) : offset / pageBytes + 1
    let start = isLog ? WALFormat.offset(ofPageIn: place) : (place - 1) * pageBytes
    guard added.pointee.hasChecksums, start <= offset, isLog || offset + count > headerBytes else {
      let result = load(file, into: bytes, at: offset, count: count)
      // SQLite reads whole frames only for their own checksums. The last one may be torn.
      if added.pointee.hasChecksums, count == WALFormat.frameBytes {
        PageChecksum.clear(in: bytes + WALFormat.frameHeaderBytes)
      }
      return result
    }
    guard count == pageBytes else {
      return withUnsafeTemporaryAllocation(byteCount: pageBytes, alignment: 8) { page in
        let result = loadChecked(file, into: page.baseAddress!, at: start, count: pageBytes)
        bytes.copyMemory(from: page.baseAddress! + (offset - start), byteCount: count)
        return result
      }
    }
    let result = load(file, into: bytes, at: start, count: pageBytes)
    if result == shortRead, !isLog, place <= added.pointee.pages.pageCount { return SQLITE_CORRUPT }
    guard result == SQLITE_OK else { return result }
    return PageChecksum.checkAndClear(in: bytes, at: place) ? SQLITE_OK : SQLITE_CORRUPT
  }

  /// A read of the database file must lie in one page.
  private static func load(_ file: File, into bytes: UnsafeMutableRawPointer, at offset: Int, count: Int) -> Int32 {
    let added = addition(of: file)
    if !added.pointee.isLog, let slot = added.pointee.pages.slot(of: UInt32(offset / pageBytes + 1)) {
      return slot.read(into: bytes, offset: offset % pageBytes, count: count)
    }
    if added.pointee.isLog, let result = added.pointee.pages.logTail.read(into: bytes, at: offset, count: count) {
      return result
    }
    let result = added.pointee.original.pointee.xRead(file, bytes, Int32(count), sqlite3_int64(offset))
    // SQLITE_IOERR_CORRUPTFS: the disk cannot read it.
    return result == SQLITE_IOERR | 33 << 8 ? SQLITE_CORRUPT : result
  }

  private static func size(ofLog log: File, into size: UnsafeMutablePointer<sqlite3_int64>) -> Int32 {
    let result = addition(of: log).pointee.original.pointee.xFileSize(log, size)
    // A shorter file is a new one, after the last connection has deleted the log.
    if let tail = pages(of: log).logTail.range, size.pointee >= tail.lowerBound {
      size.pointee = sqlite3_int64(tail.upperBound)
    }
    return result
  }

  // MARK: Writing

  /// Returns SQLite's result code. The bytes must be writable: they hold their checksums for a moment.
  static func write(_ bytes: UnsafeRawPointer, to file: File, at offset: Int, count: Int) -> Int32 {
    let (added, bytes) = (addition(of: file), UnsafeMutableRawPointer(mutating: bytes))
    let result =
      added.pointee.isLog
      ? writeFrames(bytes, to: file, at: offset, count: count) : writePage(bytes, to: file, offset / pageBytes + 1)
    if result == SQLITE_OK {
      PageCache.didWrite(bytes, to: added.pointee.cached, at: offset, count: count)
    } else {
      PageCache.invalidate(added.pointee.cached)
    }
    return result
  }

  private static func writeFrames(_ bytes: UnsafeMutableRawPointer, to log: File, at offset: Int, count: Int) -> Int32 {
    let added = addition(of: log)
    if offset == 0 {
      willRestart(log)
      added.pointee.pages.logTail.restart()
    }
    let first = WALFormat.frame(at: offset)
    // SQLite writes a page in one piece, because it never syncs.
    let frames = first..<(added.pointee.hasChecksums ? WALFormat.frame(at: offset + count) : first)
    for frame in frames { PageChecksum.set(in: bytes + (WALFormat.offset(ofPageIn: frame) - offset), at: frame) }
    let result = added.pointee.pages.logTail.write(bytes, at: offset, count: count) {
      added.pointee.original.pointee.xWrite(log, bytes, Int32($0), sqlite3_int64(offset))
    }
    for frame in frames { PageChecksum.clear(in: bytes + (WALFormat.offset(ofPageIn: frame) - offset)) }
    return result
  }

  private static func writePage(_ bytes: UnsafeMutableRawPointer, to file: File, _ page: Int) -> Int32 {
    let added = addition(of: file)
    let (pages, hasChecksums) = (added.pointee.pages, added.pointee.hasChecksums)
    if case let result = extend(file, toPages: page - 1), result != SQLITE_OK { return result }
    for source in pages.sources { source.willOverwrite(UInt32(page)) }
    if hasChecksums { PageChecksum.set(in: bytes, at: page) }
    defer { if hasChecksums { PageChecksum.clear(in: bytes) } }
    return pages.write(bytes, page: UInt32(page)) {
      added.pointee.original.pointee.xWrite(file, bytes, Int32(pageBytes), sqlite3_int64((page - 1) * pageBytes))
    }
  }

  /// SQLite never writes a page that it frees at once. A gap would have no checksum.
  private static func extend(_ file: File, toPages count: Int) -> Int32 {
    let pages = pages(of: file)
    guard pages.pageCount < count else { return SQLITE_OK }
    var zeros = [UInt8](repeating: 0, count: pageBytes)
    for page in pages.pageCount + 1...count {
      let result = zeros.withUnsafeMutableBytes { writePage($0.baseAddress!, to: file, page) }
      guard result == SQLITE_OK else { return result }
    }
    return SQLITE_OK
  }

  /// Without `auto_vacuum`, a database file only grows.
  private static func truncate(_ file: File, to size: Int) -> Int32 {
    let added = addition(of: file)
    defer { PageCache.invalidate(added.pointee.cached) }
    guard added.pointee.isLog else { return extend(file, toPages: size / pageBytes) }
    if size == 0 {
      willRestart(file)
      added.pointee.pages.logTail.drop()
    }
    let inFile = min(size, added.pointee.pages.logTail.range?.lowerBound ?? size)
    return added.pointee.original.pointee.xTruncate(file, sqlite3_int64(inFile))
  }

  private static func willRestart(_ log: File) {
    for source in pages(of: log).sources { source.willRestartLog() }
  }
}
