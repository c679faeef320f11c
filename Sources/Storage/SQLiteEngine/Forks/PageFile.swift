import CSQLite
import Metadata
import SQLTypes
import StorageEngine
import Synchronization

/// A private, writable copy of a tablet. Making one copies nothing.
struct Fork: Sendable {
  let tablet: TabletID
  /// Names its tables and indexes. Forks with the same number can use the same connections.
  var schema: UInt64
  let file: PageFile
  /// The committed rows, if they are in a `RowStore`. The file then has only what differs from them (`ForkOverlay`).
  var version: (any TableVersion)?
  /// Undoing restores the rows, but a key table may then hold another form of an equal key, such as 1.00 for 1.0.
  var hasUndoneChanges = false
}

/// A file whose written pages are in a `PageStore`. The others are those of a version of a tablet.
///
/// Unchecked: one job at a time uses a file that is written. Many may read one that never is.
final class PageFile: @unchecked Sendable {
  private struct Number: Hashable {
    let value: Int
    init(_ value: Int) { self.value = value }
    func _rawHashValue(seed: Int) -> Int { QuickHash.of(UInt64(value), seed: seed) }
  }

  private static let lastStamp = Atomic<UInt64>(0)

  /// A number that was never given out before.
  static func newStamp() -> UInt64 { lastStamp.add(1, ordering: .relaxed).newValue }

  let store: PageStore
  let base: TabletVersion?
  private var pages: [Number: PageStore.Page] = [:]
  /// The written pages of the file that it is a copy of. They are shared, so they are never written.
  private var inherited: [Number: PageStore.Page] = [:]
  private(set) var size: Int
  /// Files with the same stamp have the same bytes, except for SQLite's change counter and `_kunlog_tablet`.
  private(set) var stamp: UInt64
  /// It may hold half a transaction, and must not be used again.
  var isDamaged = false
  /// During `trying`: what the written pages were before. nil: not this file's own.
  private var replaced: [Number: PageStore.Page?]?

  init(_ base: TabletVersion) {
    self.base = base
    (store, size, stamp) = (base.source.store, base.pageCount * PageStore.pageBytes, base.stamp)
  }

  /// A copy of a version's fork that is never written again.
  init(copying other: PageFile) {
    (store, base, size, stamp) = (other.store, other.base, other.size, other.stamp)
    inherited = other.inherited.merging(other.pages) { $1 }
  }

  /// At least the number of pages in which it differs from its version.
  var changedPageCount: Int { pages.count + inherited.count }

  var isCopy: Bool { !inherited.isEmpty }

  /// Passes the numbers, from 1, of the pages that were written to this file itself, in no order.
  func forEachWrittenPage(_ body: (Int) -> Void) { for number in pages.keys { body(number.value + 1) } }

  /// An empty file.
  init(_ store: PageStore) {
    (self.store, base, size, stamp) = (store, nil, 0, 0)
  }

  deinit {
    store.release(&pages)
    store.release(&inherited)
  }

  /// Returns SQLite's result code.
  func read(into bytes: UnsafeMutableRawPointer, at start: Int, count: Int) -> Int32 {
    let present = max(0, min(count, size - start))
    let result = forEachPage(start, present) { number, offset, count, done in
      if let page = pages[Number(number)] ?? inherited[Number(number)] {
        return page.read(into: bytes + done, offset: offset, count: count) ? SQLITE_OK : SQLITE_IOERR
      }
      if let base, number < base.pageCount {
        return base.source.read(UInt32(number + 1), of: base, into: bytes + done, offset: offset, count: count)
      }
      (bytes + done).initializeMemory(as: UInt8.self, repeating: 0, count: count)
      return SQLITE_OK
    }
    guard result == SQLITE_OK, present < count else { return result }
    (bytes + present).initializeMemory(as: UInt8.self, repeating: 0, count: count - present)
    return WatchedFiles.shortRead
  }

  /// A version's pages must be written whole, as SQLite does. Returns SQLite's result code.
  func write(_ bytes: UnsafeRawPointer, at start: Int, count: Int) -> Int32 {
    if base != nil { stamp = Self.newStamp() }
    if pages.isEmpty { pages = Dictionary(minimumCapacity: 4) }
    size = max(size, start + count)
    let result = forEachPage(start, count) { number, offset, count, done in
      var known = pages[Number(number)]
      if replaced != nil, replaced?.index(forKey: Number(number)) == nil {
        replaced?.updateValue(known.take(), forKey: Number(number))
      }
      guard let page = known ?? store.page() else { return SQLITE_FULL }
      if known == nil { pages[Number(number)] = page }
      return page.write(bytes + done, offset: offset, count: count) ? SQLITE_OK : SQLITE_FULL
    }
    if result != SQLITE_OK { isDamaged = true }
    return result
  }

  /// Undoes the body's writes unless it succeeds. Unlike a rollback journal, this copies no page. The file must have a version.
  func trying<Value>(_ body: () throws(EngineFailure) -> Value) throws(EngineFailure) -> Value {
    let before = (size, stamp, isDamaged)
    replaced = [:]
    defer { replaced = nil }
    do throws(EngineFailure) { return try body() } catch {
      for (number, page) in replaced ?? [:] { pages[number] = page }
      (size, stamp, isDamaged) = before
      throw error
    }
  }

  /// Frees a written page, numbered from 1.
  func discard(_ page: Int) { (pages[Number(page - 1)], isDamaged) = (nil, true) }

  func truncate(to newSize: Int) {
    for number in stride(
      from: (newSize + PageStore.pageBytes - 1) / PageStore.pageBytes, through: size / PageStore.pageBytes, by: 1)
    {
      pages[Number(number)] = nil
      inherited[Number(number)] = nil
    }
    size = newSize
  }

  /// Passes each part of a range that lies in one page, until the body returns a failure.
  private func forEachPage(
    _ start: Int, _ count: Int, _ body: (_ number: Int, _ offset: Int, _ count: Int, _ done: Int) -> Int32
  ) -> Int32 {
    var done = 0
    while done < count {
      let (number, offset) = (start + done).quotientAndRemainder(dividingBy: PageStore.pageBytes)
      let part = min(count - done, PageStore.pageBytes - offset)
      let result = body(number, offset, part, done)
      guard result == SQLITE_OK else { return result }
      done += part
    }
    return SQLITE_OK
  }
}
