import EventLoop
import StorageEngine
import Synchronization

/// Holds the pages of forks, versions and `LogTail`s: in memory up to a limit, and in a file without a name beyond it.
final class PageStore: Sendable {
  /// SQLite's default, which all tablets have.
  static let pageBytes = 4096

  /// The bytes of one page, which are undefined until they are written. Reads and writes of one page must not overlap.
  ///
  /// Unchecked: a fork's page has one user at a time, and a version's is written before it is shared.
  final class Page: @unchecked Sendable {
    private let store: PageStore
    private let place: Place

    fileprivate init(_ place: Place, in store: PageStore) {
      self.place = place
      self.store = store
    }

    deinit { store.free(place) }

    func read(into bytes: UnsafeMutableRawPointer, offset: Int, count: Int) -> Bool {
      switch place {
      case .memory(let page):
        bytes.copyMemory(from: page + offset, byteCount: count)
        return true
      case .file(let slot): return slot.read(into: bytes, offset: offset, count: count)
      }
    }

    /// False: the disk is full.
    func write(_ bytes: UnsafeRawPointer, offset: Int = 0, count: Int = pageBytes) -> Bool {
      switch place {
      case .memory(let page):
        (page + offset).copyMemory(from: bytes, byteCount: count)
        return true
      case .file(let slot): return slot.write(bytes, offset: offset, count: count)
      }
    }
  }

  fileprivate enum Place {
    case memory(UnsafeMutableRawPointer)
    case file(SlotFile.Slot)
  }

  /// Freeing this many pages takes about a millisecond.
  private static let manyPages = 4096

  /// How many more `LogTail`s may hold a whole log, of about 4 MiB. Most of the memory is for forks.
  let freeLogCount = Mutex(4)

  private let file: SlotFile
  private let closer: WorkerThread
  private let memory: PageMemory

  init(directory: String, memoryBytes: Int, closer: WorkerThread) {
    file = SlotFile(path: "\(directory)/PAGES", slotBytes: Self.pageBytes, closer: closer)
    self.closer = closer
    memory = PageMemory(bytes: memoryBytes)
  }

  /// Whether reading a page may wait for the disk.
  var hasSpilled: Bool { file.isInUse }

  /// A new page; nil if the file cannot be created.
  func page() -> Page? {
    if let page = memory.take() { return Page(.memory(page), in: self) }
    return file.take().map { Page(.file($0), in: self) }
  }

  /// Frees many pages on another thread. The caller may be the loop, and a leader that stalls loses its term.
  func release<Number: Sendable>(_ pages: inout [Number: Page]) {
    guard pages.count > Self.manyPages else { return }
    // The worker must hold the last reference, even if it runs before this function returns.
    let handed = Mutex(pages)
    pages = [:]
    closer.post { handed.withLock { $0 = [:] } }
  }

  /// See `PageMemory.trim`.
  func trim() { closer.post { [memory] in memory.trim() } }

  private func free(_ place: Place) {
    switch place {
    case .memory(let page): memory.free(page)
    case .file(let slot): file.free(slot)
    }
  }
}
