import EventLoop
import Glibc
import Synchronization

/// Holds the pages of forks and versions: in memory up to a limit, and in a file without a name beyond it.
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
      case .file(let descriptor, let slot): return pread(descriptor, bytes, count, slot * pageBytes + offset) == count
      }
    }

    /// False: the disk is full.
    func write(_ bytes: UnsafeRawPointer, offset: Int = 0, count: Int = pageBytes) -> Bool {
      switch place {
      case .memory(let page):
        (page + offset).copyMemory(from: bytes, byteCount: count)
        return true
      case .file(let descriptor, let slot): return pwrite(descriptor, bytes, count, slot * pageBytes + offset) == count
      }
    }
  }

  fileprivate enum Place {
    case memory(UnsafeMutableRawPointer)
    case file(descriptor: Int32, slot: Int)
  }

  private struct Spill {
    var descriptor: Int32 = -1
    var slots = 0
    var free: [Int] = []
  }

  private let directory: String
  private let closer: WorkerThread
  private let maximumPages: Int
  private let pagesInMemory = Atomic(0)
  private let spill = Mutex(Spill())

  init(directory: String, memoryBytes: Int, closer: WorkerThread) {
    self.closer = closer
    self.directory = directory
    maximumPages = memoryBytes / Self.pageBytes
  }

  /// Whether reading a page may wait for the disk.
  var hasSpilled: Bool { spill.withLock { $0.descriptor >= 0 } }

  /// A new page; nil if the file cannot be created.
  func page() -> Page? {
    if pagesInMemory.add(1, ordering: .relaxed).newValue <= maximumPages {
      return Page(.memory(.allocate(byteCount: Self.pageBytes, alignment: 8)), in: self)
    }
    pagesInMemory.subtract(1, ordering: .relaxed)
    let slot: (descriptor: Int32, number: Int)? = spill.withLock { spill in
      if let free = spill.free.popLast() { return (spill.descriptor, free) }
      if spill.descriptor < 0 { spill.descriptor = createFile() }
      guard spill.descriptor >= 0 else { return nil }
      spill.slots += 1
      return (spill.descriptor, spill.slots - 1)
    }
    return slot.map { Page(.file(descriptor: $0.descriptor, slot: $0.number), in: self) }
  }

  private func createFile() -> Int32 {
    let path = "\(directory)/PAGES"
    let descriptor = open(path, O_RDWR | O_CREAT | O_TRUNC | O_CLOEXEC, 0o600)
    unlink(path)
    return descriptor
  }

  private func free(_ place: Place) {
    switch place {
    case .memory(let page):
      page.deallocate()
      pagesInMemory.subtract(1, ordering: .relaxed)
    case .file(let descriptor, let slot):
      let isLast = spill.withLock { spill in
        spill.free.append(slot)
        guard spill.free.count == spill.slots else { return false }
        spill = Spill()
        return true
      }
      guard isLast else { return }
      // Freeing a large file takes long, and this may be the loop.
      closer.post { close(descriptor) }
    }
  }
}
