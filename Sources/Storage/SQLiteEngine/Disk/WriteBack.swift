import EventLoop
import Glibc

/// Has the kernel write a file's changes to disk, and asks whether it could. Blocks.
package enum WriteBack {
  private typealias SyncFileRange = @convention(c) (Int32, Int64, Int64, UInt32) -> Int32

  /// `sync_file_range`, which Swift does not import; nil where the system has none.
  private static let syncFileRange = dlsym(nil, "sync_file_range").map { unsafeBitCast($0, to: SyncFileRange.self) }
  private static let waitBefore: UInt32 = 1
  private static let writeAndWait: UInt32 = 7

  /// Throws if the kernel could not write changes of a tablet's file, or of its write-ahead log, and has dropped them.
  /// The kernel reports this once. Waits for writes in progress and starts none. Does nothing if the file cannot be opened.
  package static func check(_ path: String) throws(FileError) {
    guard let file = try? RawTabletFile(path) else { return }
    defer { withExtendedLifetime(file) {} }
    try call(file.descriptor, path, 0..<0, waitBefore)
  }

  /// Returns once the changes in a part of a file were written. They are not durable yet.
  static func write(_ range: Range<Int>, of descriptor: Int32, _ path: String) throws(FileError) {
    try call(descriptor, path, range, writeAndWait)
  }

  /// Makes a file or a directory durable.
  package static func sync(_ descriptor: Int32, _ path: String) throws(FileError) {
    guard fdatasync(descriptor) == 0 else { throw FileError("sync", path) }
  }

  private static func call(_ descriptor: Int32, _ path: String, _ range: Range<Int>, _ flags: UInt32) throws(FileError)
  {
    guard let syncFileRange, syncFileRange(descriptor, Int64(range.lowerBound), Int64(range.count), flags) != 0 else {
      return
    }
    let number = errno
    // Other errors mean that the file system does not support the call.
    if [EIO, ENOSPC, EDQUOT].contains(number) { throw FileError("write back", path, number: number) }
  }
}
