import CSQLite
import Glibc
import SQLite
import Synchronization

/// The VFS of all connections to tablets' files. It is SQLite's unix-excl, which first tells the file's `PageSource`s when
/// a page or the write-ahead log is overwritten, and reads through the `PageCache`.
enum WatchedFiles {
  typealias File = UnsafeMutablePointer<sqlite3_file>

  private typealias Identity = PageCache.File

  /// Stored behind SQLite's own part of a file.
  private struct Addition {
    var methods: sqlite3_io_methods
    var original: UnsafePointer<sqlite3_io_methods>
    /// Of the database file, also for its log.
    var identity: Identity
    var isLog: Bool
    var batch: UnsafeMutablePointer<FrameBatch>?

    var cached: PageCache.File { PageCache.File(device: identity.device, inode: identity.inode, isLog: isLog) }
  }

  private struct Weak { weak var source: PageSource? }

  private static let sources = Mutex<[Identity: [Weak]]>([:])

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

  static func watch(_ database: File, for source: PageSource) {
    let identity = addition(of: database).pointee.identity
    sources.withLock { $0[identity, default: []].append(Weak(source: source)) }
  }

  static func forgetEnded(_ database: File) {
    let identity = addition(of: database).pointee.identity
    // They are kept until the mutex is free, because the end of one comes here again.
    let living = sources.withLock { sources in
      let living = (sources[identity] ?? []).compactMap(\.source)
      sources[identity] = living.isEmpty ? nil : living.map { Weak(source: $0) }
      return living
    }
    withExtendedLifetime(living) {}
  }

  static func isSame(_ file: File, _ other: File) -> Bool {
    addition(of: file).pointee.identity == addition(of: other).pointee.identity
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
    var identity = Identity()
    if isLog {
      identity = addition(of: sqlite3_database_file_object(name)).pointee.identity
    } else {
      var status = stat()
      guard stat(name, &status) == 0 else {
        _ = file.pointee.pMethods.pointee.xClose(file)
        file.pointee.pMethods = nil
        return SQLITE_CANTOPEN
      }
      identity = Identity(device: UInt64(status.st_dev), inode: UInt64(status.st_ino))
    }
    var methods = file.pointee.pMethods.pointee
    methods.xRead = { WatchedFiles.read($0!, into: $1!, at: Int($3), count: Int($2)) }
    methods.xWrite = { file, bytes, count, offset in
      WatchedFiles.addition(of: file!).pointee.batch?.pointee.write(bytes!, at: Int(offset), count: Int(count))
        ?? WatchedFiles.write(bytes!, to: file!, at: Int(offset), count: Int(count))
    }
    methods.xTruncate = { WatchedFiles.truncate($0!, to: Int($1)) }
    let added = addition(of: file)
    added.initialize(to: Addition(methods: methods, original: file.pointee.pMethods, identity: identity, isLog: isLog))
    file.pointee.pMethods = UnsafePointer(added.pointer(to: \.methods))
    PageCache.invalidate(added.pointee.cached)
    return SQLITE_OK
  }

  private static func read(_ file: File, into bytes: UnsafeMutableRawPointer, at offset: Int, count: Int) -> Int32 {
    let added = addition(of: file)
    var result = SQLITE_OK
    PageCache.read(added.pointee.cached, into: bytes, at: offset, count: count) {
      result = added.pointee.original.pointee.xRead(file, bytes, Int32(count), sqlite3_int64(offset))
      return result == SQLITE_OK
    }
    return result
  }

  /// Returns SQLite's result code.
  static func write(_ bytes: UnsafeRawPointer, to file: File, at offset: Int, count: Int) -> Int32 {
    let added = addition(of: file)
    willChange(file, at: offset)
    let result = added.pointee.original.pointee.xWrite(file, bytes, Int32(count), sqlite3_int64(offset))
    if result == SQLITE_OK {
      PageCache.didWrite(bytes, to: added.pointee.cached, at: offset, count: count)
    } else {
      PageCache.invalidate(added.pointee.cached)
    }
    return result
  }

  private static func truncate(_ file: File, to size: Int) -> Int32 {
    let added = addition(of: file)
    if added.pointee.isLog { willChange(file, at: size) }
    defer { PageCache.invalidate(added.pointee.cached) }
    return added.pointee.original.pointee.xTruncate(file, sqlite3_int64(size))
  }

  private static func willChange(_ file: File, at offset: Int) {
    let added = addition(of: file)
    let (identity, isLog) = (added.pointee.identity, added.pointee.isLog)
    guard !isLog || offset == 0 else { return }
    for source in sources.withLock({ $0[identity]?.compactMap(\.source) ?? [] }) {
      if isLog { source.willRestartLog() } else { source.willOverwrite(UInt32(offset / PageStore.pageBytes + 1)) }
    }
  }
}
