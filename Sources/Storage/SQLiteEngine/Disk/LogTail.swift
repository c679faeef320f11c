import CSQLite
import Synchronization

/// The frames of a durable tablet's write-ahead log that are not in its file: those beyond the first 8 MiB, which only large
/// transactions reach, and all frames of a few busy logs.
///
/// A start discards such logs, so they are kept in a `PageStore`. In a file, the kernel would write them to disk for nothing.
final class LogTail: Sendable {
  private static let usualStart = WALFormat.offset(ofFrame: 2049)
  /// A log that restarts after so many bytes is busy.
  private static let busyBytes = WALFormat.offset(ofFrame: 1000)

  /// The right to keep a whole log.
  private final class Allowance: Sendable {
    private let store: PageStore

    init?(of store: PageStore) {
      let isFree = store.freeLogCount.withLock { count in
        defer { count = max(0, count - 1) }
        return count > 0
      }
      guard isFree else { return nil }
      self.store = store
    }

    deinit { store.freeLogCount.withLock { $0 += 1 } }
  }

  private struct State {
    var store: PageStore?
    var frames: PageFile?
    var allowance: Allowance?
    /// The log's length.
    var endBytes = 0

    /// Where the frames begin in the log.
    var start: Int { allowance == nil ? usualStart : WALFormat.offset(ofFrame: 1) }
  }

  private let state = Mutex(State())

  /// Until this call, the whole log is in its file.
  func allow(in store: PageStore) { state.withLock { $0.store = store } }

  /// The part of the log that it has. nil: the whole log is in its file.
  var range: Range<Int>? { state.withLock { state in state.frames.map { state.start..<state.start + $0.size } } }

  /// Whether it has frames of a large transaction.
  var isLong: Bool { range?.upperBound ?? 0 > Self.usualStart }

  /// The log is truncated, or gone.
  func drop() { begin(mayBeBusy: false) }

  /// The log is overwritten from its beginning.
  func restart() { begin(mayBeBusy: true) }

  private func begin(mayBeBusy: Bool) {
    let former = state.withLock { state in
      let isBusy = mayBeBusy && state.endBytes >= Self.busyBytes
      (state.allowance, state.endBytes) = (isBusy ? state.allowance ?? state.store.flatMap(Allowance.init) : nil, 0)
      return state.frames.take()
    }
    withExtendedLifetime(former) {}
  }

  /// Returns SQLite's result code; nil: the bytes are in the log's file.
  func read(into bytes: UnsafeMutableRawPointer, at offset: Int, count: Int) -> Int32? {
    state.withLock { offset < $0.start ? nil : $0.frames?.read(into: bytes, at: offset - $0.start, count: count) }
  }

  /// Passes the bytes that belong into the log's file to `toFile`. Returns SQLite's result code.
  func write(_ bytes: UnsafeRawPointer, at offset: Int, count: Int, toFile: (_ count: Int) -> Int32) -> Int32 {
    let start = state.withLock { state -> Int? in
      state.endBytes = max(state.endBytes, offset + count)
      // A log that was longer before `allow` stays in its file.
      if state.frames == nil, (offset..<offset + count).contains(state.start) {
        state.frames = state.store.map { PageFile($0) }
      }
      return state.frames == nil ? nil : state.start
    }
    guard let start, offset + count > start else { return toFile(count) }
    let head = max(0, start - offset)
    let result = head > 0 ? toFile(head) : SQLITE_OK
    guard result == SQLITE_OK else { return result }
    return state.withLock {
      $0.frames?.write(bytes + head, at: offset + head - start, count: count - head) ?? SQLITE_IOERR
    }
  }
}
