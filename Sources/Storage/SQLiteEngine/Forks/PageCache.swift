import EventLoop
import Synchronization

/// The pages of tablets' files that the loop has read or written lately, for all its connections and forks.
///
/// Only the loop's thread uses the pages, so they need no lock, scans on workers do not evict them, and verification reads
/// the real files. Any other change of a file starts a new generation of it, which makes its cached pages stale.
enum PageCache {
  struct File: Hashable {
    var device: UInt64 = 0
    /// Of the database file, also for its log.
    var inode: UInt64 = 0
    var isLog = false

    fileprivate var spread: Int { Int(((inode &* 2 &+ (isLog ? 1 : 0)) &* 0x9E37_79B9_7F4A_7C15) >> 40) }
  }

  private struct Key: Equatable {
    var file = File()
    var offset = -1
    var generation: UInt64 = 0

    var slot: Int { (file.spread + offset / PageStore.pageBytes) & (slotCount - 1) }
  }

  private struct Memory {
    let keys = UnsafeMutablePointer<Key>.allocate(capacity: slotCount)
    let pages = UnsafeMutableRawPointer.allocate(byteCount: slotCount * PageStore.pageBytes, alignment: 64)
    /// Files may share one.
    let generations = UnsafeMutablePointer<Atomic<UInt64>>.allocate(capacity: slotCount)

    init() {
      keys.initialize(repeating: Key(), count: slotCount)
      for slot in 0..<slotCount { (generations + slot).initialize(to: Atomic(0)) }
    }
  }

  private static let slotCount = 1024

  // Unchecked: other threads than the loop's use only the atomics.
  private nonisolated(unsafe) static let memory = Memory()

  /// Reads from the cache, or with `load`, which returns whether it has filled the bytes.
  static func read(_ file: File, into bytes: UnsafeMutableRawPointer, at offset: Int, count: Int, load: () -> Bool) {
    let size = PageStore.pageBytes
    let start = file.isLog ? WALFormat.offset(ofPageIn: WALFormat.frame(at: offset)) : offset - offset % size
    guard start <= offset, offset + count <= start + size, LoopActor.isCurrent else { return _ = load() }
    // The generation is read first, so a write during the load makes the page stale.
    let key = key(file, start)
    if memory.keys[key.slot] == key {
      bytes.copyMemory(from: memory.pages + (key.slot * size + offset - start), byteCount: count)
    } else if load(), count == size {
      store(bytes, as: key)
    }
  }

  /// Call it after a successful write.
  static func didWrite(_ bytes: UnsafeRawPointer, to file: File, at offset: Int, count: Int) {
    guard file.isLog, LoopActor.isCurrent else { return invalidate(file) }
    var start = WALFormat.offset(ofPageIn: WALFormat.frame(at: offset))
    while start < offset + count {
      guard start >= offset, start + PageStore.pageBytes <= offset + count else { return invalidate(file) }
      store(bytes + (start - offset), as: key(file, start))
      start += WALFormat.frameBytes
    }
  }

  /// Call it after any other change, and when a file is opened, because inodes are reused.
  static func invalidate(_ file: File) {
    memory.generations[file.spread & (slotCount - 1)].wrappingAdd(1, ordering: .releasing)
  }

  private static func key(_ file: File, _ offset: Int) -> Key {
    let generation = memory.generations[file.spread & (slotCount - 1)].load(ordering: .acquiring)
    return Key(file: file, offset: offset, generation: generation)
  }

  private static func store(_ page: UnsafeRawPointer, as key: Key) {
    (memory.pages + key.slot * PageStore.pageBytes).copyMemory(from: page, byteCount: PageStore.pageBytes)
    memory.keys[key.slot] = key
  }
}
