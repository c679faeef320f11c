import CSQLite

/// The rollback journal of a connection to forks. Its beginning, which is all that a short write needs, is one buffer that
/// every transaction reuses. Methods return SQLite's result code.
///
/// Confined like its connection.
final class ForkJournal {
  private static let headBytes = 20 << 10

  private let store: PageStore
  private let head = UnsafeMutableRawPointer.allocate(byteCount: headBytes, alignment: 8)
  private var rest: PageFile?
  private(set) var size = 0

  init(_ store: PageStore) { self.store = store }

  deinit { head.deallocate() }

  func read(into bytes: UnsafeMutableRawPointer, at start: Int, count: Int) -> Int32 {
    let inHead = max(0, min(count, min(size, Self.headBytes) - start))
    if inHead > 0 { bytes.copyMemory(from: head + start, byteCount: inHead) }
    guard inHead < count else { return SQLITE_OK }
    // An empty file fills in zeros and reports the short read.
    return (rest ?? PageFile(store)).read(
      into: bytes + inHead, at: max(0, start - Self.headBytes), count: count - inHead)
  }

  func write(_ bytes: UnsafeRawPointer, at start: Int, count: Int) -> Int32 {
    let inHead = max(0, min(count, Self.headBytes - start))
    if inHead > 0 { (head + start).copyMemory(from: bytes, byteCount: inHead) }
    size = max(size, start + count)
    guard inHead < count else { return SQLITE_OK }
    let file = rest ?? PageFile(store)
    rest = file
    return file.write(bytes + inHead, at: max(0, start - Self.headBytes), count: count - inHead)
  }

  func truncate(to newSize: Int) {
    if newSize > Self.headBytes { rest?.truncate(to: newSize - Self.headBytes) } else { rest = nil }
    size = newSize
  }
}
