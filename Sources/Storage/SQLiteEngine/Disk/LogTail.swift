import CSQLite
import Synchronization

/// The frames of a durable tablet's write-ahead log beyond its first 8 MiB, which only large transactions reach.
///
/// A start discards such logs, so they are kept in a `PageStore`. In a file, the kernel would write them to disk for nothing.
final class LogTail: Sendable {
  /// Where it begins in the log.
  static let start = WALFormat.offset(ofFrame: 2049)

  private struct State {
    var store: PageStore?
    var frames: PageFile?
  }

  private let state = Mutex(State())

  /// Until this call, the whole log is in its file.
  func allow(in store: PageStore) { state.withLock { $0.store = store } }

  /// nil: the whole log is in its file.
  var sizeBytes: Int? { state.withLock { $0.frames?.size } }

  /// The log restarts, or is gone.
  func drop() { withExtendedLifetime(state.withLock { $0.frames.take() }) {} }

  /// Returns SQLite's result code; nil: the bytes are in the log's file.
  func read(into bytes: UnsafeMutableRawPointer, at offset: Int, count: Int) -> Int32? {
    offset < Self.start ? nil : state.withLock { $0.frames?.read(into: bytes, at: offset - Self.start, count: count) }
  }

  /// Passes the bytes that belong into the log's file to `toFile`. Returns SQLite's result code.
  func write(_ bytes: UnsafeRawPointer, at offset: Int, count: Int, toFile: (_ count: Int) -> Int32) -> Int32 {
    guard offset + count > Self.start else { return toFile(count) }
    let isUsed = state.withLock { state in
      // A log that was longer before `allow` stays in its file.
      if state.frames == nil, offset <= Self.start { state.frames = state.store.map { PageFile($0) } }
      return state.frames != nil
    }
    let head = isUsed ? max(0, Self.start - offset) : count
    let result = head > 0 ? toFile(head) : SQLITE_OK
    guard result == SQLITE_OK, head < count else { return result }
    return state.withLock {
      $0.frames?.write(bytes + head, at: offset + head - Self.start, count: count - head) ?? SQLITE_IOERR
    }
  }
}
