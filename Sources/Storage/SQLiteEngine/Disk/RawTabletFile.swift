import CSQLite
import EventLoop
import Glibc

/// A descriptor of a tablet's file, beside its connections. Blocks.
///
/// SQLite opens and closes it: `close` would release all locks that the process has on the file, and another process could
/// then delete the write-ahead log under this one. SQLite takes no lock for this.
final class RawTabletFile {
  /// The beginning of `unixFile` in SQLite's os_unix.c, which has no call for a file's descriptor.
  private struct UnixFile {
    let methods, fileSystem, inode: UnsafeRawPointer?
    let descriptor: Int32
  }

  let descriptor: Int32
  private let database: OpaquePointer?

  static func descriptor(of file: WatchedFiles.File) -> Int32 {
    UnsafeRawPointer(file).load(as: UnixFile.self).descriptor
  }

  init(_ path: String) throws(FileError) {
    var (database, file): (OpaquePointer?, WatchedFiles.File?)
    // After a restart this is the first use of SQLite, which `system` configures. Otherwise statements have no `MemoryBudget`.
    guard sqlite3_open_v2(path, &database, SQLITE_OPEN_READWRITE, WatchedFiles.system.pointee.zName) == SQLITE_OK,
      sqlite3_file_control(database, "main", SQLITE_FCNTL_FILE_POINTER, &file) == SQLITE_OK, let file
    else {
      defer { sqlite3_close(database) }
      throw FileError("open", path, number: FileSystem.exists(path) ? sqlite3_system_errno(database) : ENOENT)
    }
    (self.database, descriptor) = (database, Self.descriptor(of: file))
  }

  deinit { sqlite3_close(database) }
}
