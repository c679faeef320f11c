import CSQLite
import EventLoop

/// Consecutive frames of a write-ahead log, which are written with one system call. SQLite makes two for each frame.
struct FrameBatch {
  /// SQLite's VFS takes less than 128 KiB at a time.
  private static let capacityBytes = 30 * WALFormat.frameBytes

  // Unchecked: only the loop's thread uses it, for one batch at a time.
  private nonisolated(unsafe) static let loopsBuffer = UnsafeMutableRawPointer.allocate(
    byteCount: capacityBytes, alignment: 8)

  private let log: WatchedFiles.File
  private let buffer: UnsafeMutableRawPointer
  private var start = 0
  private var count = 0
  private var passesThrough = false

  /// Frames that are not written when the body returns are dropped.
  static func with<Value>(_ log: WatchedFiles.File, _ body: (inout FrameBatch) -> Value) -> Value {
    withBuffer { buffer in
      var batch = FrameBatch(log: log, buffer: buffer)
      return body(&batch)
    }
  }

  /// Lends a batch's memory. Calls must not be nested.
  static func withBuffer<Value>(_ body: (UnsafeMutableRawPointer) -> Value) -> Value {
    let own = LoopActor.isCurrent ? nil : UnsafeMutableRawPointer.allocate(byteCount: capacityBytes, alignment: 8)
    defer { own?.deallocate() }
    return body(own ?? loopsBuffer)
  }

  /// Takes a write that SQLite makes during a COMMIT. Anything but the next part of a frame ends the batching.
  mutating func write(_ bytes: UnsafeRawPointer, at offset: Int, count length: Int) -> Int32 {
    let isHeader = count % WALFormat.frameBytes == 0
    guard !passesThrough, length == (isHeader ? WALFormat.frameHeaderBytes : PageStore.pageBytes),
      count == 0 || offset == start + count
    else {
      // The log's own header comes before the frames.
      if offset > 0 { passesThrough = true }
      let result = flush()
      return result == SQLITE_OK ? WatchedFiles.write(bytes, to: log, at: offset, count: length) : result
    }
    extend(by: length, at: offset).copyMemory(from: bytes, byteCount: length)
    return isHeader ? SQLITE_OK : endFrame()
  }

  /// Room for the next bytes, which must not go beyond their frame.
  mutating func extend(by length: Int, at offset: Int) -> UnsafeMutableRawPointer {
    if count == 0 { start = offset }
    defer { count += length }
    return buffer + count
  }

  /// Writes a commit's last frame at once, so that a failure is known before readers see the commit.
  mutating func endFrame() -> Int32 {
    let isCommit = buffer.load(fromByteOffset: count - WALFormat.frameBytes + 4, as: UInt32.self) != 0
    if isCommit { passesThrough = true }
    return isCommit || count == Self.capacityBytes ? flush() : SQLITE_OK
  }

  private mutating func flush() -> Int32 {
    defer { count = 0 }
    return count == 0 ? SQLITE_OK : WatchedFiles.write(buffer, to: log, at: start, count: count)
  }
}
