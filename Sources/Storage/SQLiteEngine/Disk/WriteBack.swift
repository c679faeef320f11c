import CSQLite
import EventLoop
import Glibc

/// Asks the kernel whether it could write a file's changes to disk.
package enum WriteBack {
  private typealias SyncFileRange = @convention(c) (Int32, Int64, Int64, UInt32) -> Int32

  /// The beginning of `unixFile` in SQLite's os_unix.c, which has no call for a file's descriptor.
  private struct UnixFile {
    let methods, fileSystem, inode: UnsafeRawPointer?
    let descriptor: Int32
  }

  /// `sync_file_range`, which Swift does not import; nil where the system has none.
  private static let syncFileRange = dlsym(nil, "sync_file_range").map { unsafeBitCast($0, to: SyncFileRange.self) }
  private static let waitBefore: UInt32 = 1

  /// Throws if the kernel could not write changes of a tablet's file, or of its write-ahead log, and has dropped them.
  /// The kernel reports this once, and nobody else asks, because the file is never synced. Waits for writes in progress
  /// and starts none. Does nothing if the file cannot be opened.
  ///
  /// SQLite opens and closes the descriptor: `close` would release all locks that the process has on the file, and
  /// another process could then delete the write-ahead log under this one. SQLite takes no lock for this.
  package static func check(_ path: String) throws(FileError) {
    var (database, file): (OpaquePointer?, UnsafeMutableRawPointer?)
    defer { sqlite3_close(database) }
    // After a restart this is the first use of SQLite, which `system` configures. Otherwise statements have no `MemoryBudget`.
    let fileSystem = WatchedFiles.system.pointee.zName
    guard let syncFileRange, sqlite3_open_v2(path, &database, SQLITE_OPEN_READWRITE, fileSystem) == SQLITE_OK,
      sqlite3_file_control(database, "main", SQLITE_FCNTL_FILE_POINTER, &file) == SQLITE_OK,
      let descriptor = file?.load(as: UnixFile.self).descriptor, syncFileRange(descriptor, 0, 0, waitBefore) != 0
    else { return }
    let number = errno
    // Other errors mean that the file system does not support the call.
    guard [EIO, ENOSPC, EDQUOT].contains(number) else { return }
    throw FileError("write back", path, number: number)
  }
}
