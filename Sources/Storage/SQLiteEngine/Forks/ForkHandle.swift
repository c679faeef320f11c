import CSQLite
import Glibc
import StorageEngine

/// Shows a `PageFile` to one SQLite connection, as a database with a rollback journal. Between two
/// transactions it can be given another file with the same schema, so connections are pooled.
///
/// Confined like its connection.
final class ForkHandle {
  /// Where the database's header has the bytes that SQLite compares to see whether its cached pages are still valid.
  private static let versionOffset = 24

  /// nil while the connection is idle.
  var file: PageFile?
  /// See `Fork.version`.
  var version: (any TableVersion)?
  private var journal: ForkJournal?
  /// The file whose pages the connection has cached, and the bytes at `versionOffset` that it remembers.
  private var cached: (stamp: UInt64, version: (UInt64, UInt64)) = (0, (0, 0))

  init(_ file: PageFile, version: (any TableVersion)? = nil) { (self.file, self.version) = (file, version) }

  /// The file name under which `fileSystem` opens it.
  var name: String { "\(UInt(bitPattern: Unmanaged.passUnretained(self).toOpaque()))" }

  private func read(into bytes: UnsafeMutableRawPointer, at offset: Int, count: Int) -> Int32 {
    guard let file else { return SQLITE_IOERR }
    if offset == Self.versionOffset {
      let (first, second) = cached.version
      bytes.storeBytes(of: (cached.stamp == file.stamp ? first : ~first, second), as: (UInt64, UInt64).self)
      return SQLITE_OK
    }
    let result = file.read(into: bytes, at: offset, count: count)
    guard offset == 0, result == SQLITE_OK else { return result }
    // The header says that the database has no write-ahead log.
    bytes.storeBytes(of: 0x0101, toByteOffset: 18, as: UInt16.self)
    if count == PageStore.pageBytes { cached = (file.stamp, Self.version(in: bytes)) }
    return SQLITE_OK
  }

  private func write(_ bytes: UnsafeRawPointer, at offset: Int, count: Int) -> Int32 {
    guard let file else { return SQLITE_IOERR }
    let result = file.write(bytes, at: offset, count: count)
    cached = (file.stamp, offset == 0 ? Self.version(in: bytes) : cached.version)
    return result
  }

  private static func version(in page: UnsafeRawPointer) -> (UInt64, UInt64) {
    page.loadUnaligned(fromByteOffset: versionOffset, as: (UInt64, UInt64).self)
  }
}

// The VFS. Temporary files are the system's.
extension ForkHandle {
  private typealias File = UnsafeMutablePointer<sqlite3_file>

  /// Registers the VFS at its first use.
  static let fileSystem = WatchedFiles.register("kunlog-fork", fileBytes: Int(WatchedFiles.system.pointee.szOsFile)) {
    $0.xOpen = { _, name, file, flags, resultFlags in ForkHandle.open(name, file!, flags, resultFlags) }
    $0.xDelete = { _, _, _ in SQLITE_OK }
    $0.xAccess = { _, _, _, exists in
      exists?.pointee = 0
      return SQLITE_OK
    }
    $0.xFullPathname = { _, name, size, full in
      strncpy(full!, name!, Int(size))
      return SQLITE_OK
    }
  }

  // Unchecked: it does not change.
  private nonisolated(unsafe) static let methods: UnsafePointer<sqlite3_io_methods> = {
    var methods = sqlite3_io_methods()
    methods.iVersion = 1
    methods.xClose = { file in
      ForkHandle.slot(file!).pointee.release()
      return SQLITE_OK
    }
    methods.xRead = { file, bytes, count, offset in
      ForkHandle.of(file).read(into: bytes!, at: Int(offset), count: Int(count))
    }
    methods.xWrite = { file, bytes, count, offset in
      ForkHandle.of(file).write(bytes!, at: Int(offset), count: Int(count))
    }
    methods.xTruncate = { file, size in
      ForkHandle.of(file).file?.truncate(to: Int(size))
      return SQLITE_OK
    }
    methods.xFileSize = { file, size in
      size?.pointee = sqlite3_int64(ForkHandle.of(file).file?.size ?? 0)
      return SQLITE_OK
    }
    methods.xSync = { _, _ in SQLITE_OK }
    methods.xLock = { _, _ in SQLITE_OK }
    methods.xUnlock = { _, _ in SQLITE_OK }
    methods.xCheckReservedLock = { _, isLocked in
      isLocked?.pointee = 0
      return SQLITE_OK
    }
    methods.xFileControl = { _, _, _ in SQLITE_NOTFOUND }
    methods.xSectorSize = { _ in 512 }
    methods.xDeviceCharacteristics = { _ in 0 }
    return permanent(methods)
  }()

  // Unchecked: it does not change. A journal's file refers to the handle of its database.
  private nonisolated(unsafe) static let journalMethods: UnsafePointer<sqlite3_io_methods> = {
    var methods = ForkHandle.methods.pointee
    methods.xClose = { file in
      ForkHandle.of(file).journal!.truncate(to: 0)
      ForkHandle.slot(file!).pointee.release()
      return SQLITE_OK
    }
    methods.xRead = { ForkHandle.of($0).journal!.read(into: $1!, at: Int($3), count: Int($2)) }
    methods.xWrite = { ForkHandle.of($0).journal!.write($1!, at: Int($3), count: Int($2)) }
    methods.xTruncate = { file, size in
      ForkHandle.of(file).journal!.truncate(to: Int(size))
      return SQLITE_OK
    }
    methods.xFileSize = { file, size in
      size?.pointee = sqlite3_int64(ForkHandle.of(file).journal!.size)
      return SQLITE_OK
    }
    return permanent(methods)
  }()

  private static func permanent(_ methods: sqlite3_io_methods) -> UnsafePointer<sqlite3_io_methods> {
    let pointer = UnsafeMutablePointer<sqlite3_io_methods>.allocate(capacity: 1)
    pointer.initialize(to: methods)
    return UnsafePointer(pointer)
  }

  private static func slot(_ file: File) -> UnsafeMutablePointer<Unmanaged<ForkHandle>> {
    UnsafeMutableRawPointer(file + 1).assumingMemoryBound(to: Unmanaged<ForkHandle>.self)
  }

  private static func of(_ file: File?) -> ForkHandle { slot(file!).pointee.takeUnretainedValue() }

  private static func open(
    _ name: UnsafePointer<CChar>?, _ file: File, _ flags: Int32, _ resultFlags: UnsafeMutablePointer<Int32>?
  ) -> Int32 {
    guard let name, flags & (SQLITE_OPEN_MAIN_DB | SQLITE_OPEN_MAIN_JOURNAL) != 0 else {
      return WatchedFiles.system.pointee.xOpen(WatchedFiles.system, name, file, flags, resultFlags)
    }
    let isJournal = flags & SQLITE_OPEN_MAIN_DB == 0
    let handle =
      isJournal ? of(sqlite3_database_file_object(name)) : offered.handles.first { $0.name == String(cString: name) }
    file.pointee.pMethods = nil
    guard let handle, let store = handle.file?.store else { return SQLITE_CANTOPEN }
    if isJournal, handle.journal == nil { handle.journal = ForkJournal(store) }
    file.pointee.pMethods = isJournal ? journalMethods : methods
    slot(file).initialize(to: .passRetained(handle))
    resultFlags?.pointee = flags
    return SQLITE_OK
  }

  /// Unchecked: it does not leave the thread that opens the connection.
  private struct Opening: @unchecked Sendable { var handles: [ForkHandle] = [] }

  @TaskLocal private static var offered = Opening()

  /// Runs a body that opens or attaches these handles. At other times no name opens one.
  static func offering<Value>(_ handles: [ForkHandle], _ body: () -> Value) -> Value {
    $offered.withValue(Opening(handles: handles), operation: body)
  }
}
