import CSQLite
import EventLoop
import Glibc
import Synchronization

/// Where the pages of one tablet's file are. All connections to the file share it.
///
/// Only a checkpoint overwrites a page that an earlier checkpoint has synced. Until then its new content is in the
/// `PageJournal`. Pages beyond those go straight to the file, which a start cuts off there.
final class TabletPages: Sendable {
  /// What a checkpoint has to make durable.
  struct Sealed: Sendable {
    let owner: TabletPages
    let pageCount: Int
    let slots: [UInt32: PageJournal.Slot]
  }

  private struct State {
    /// Of the file itself.
    var pageCount: Int
    /// The pages up to here are changed in the journal.
    var protected: (pageCount: Int, journal: PageJournal)?
    var changed: [UInt32: PageJournal.Slot] = [:]
    /// These slots are not written again.
    var sealed: [UInt32: PageJournal.Slot] = [:]
  }

  private struct Weak<Object: AnyObject & Sendable>: Sendable { weak var object: Object? }

  private static let known = Mutex<[PageCache.File: Weak<TabletPages>]>([:])

  let identity: PageCache.File
  let hasChecksums: Bool
  let logTail = LogTail()
  private let state: Mutex<State>
  private let watchers = Mutex<[Weak<PageSource>]>([])

  /// nil if the file cannot be examined. Blocks.
  static func of(descriptor: Int32) -> TabletPages? {
    var (status, reserved) = (stat(), UInt8(0))
    guard fstat(descriptor, &status) == 0 else { return nil }
    let identity = PageCache.File(device: UInt64(status.st_dev), inode: UInt64(status.st_ino))
    return known.withLock { known in
      if let pages = known[identity]?.object { return pages }
      // The last connection may have extended the file since.
      guard fstat(descriptor, &status) == 0, pread(descriptor, &reserved, 1, PageChecksum.headerOffset) >= 0 else {
        return nil
      }
      let pages = TabletPages(identity, hasChecksums: reserved != 0, sizeBytes: Int(status.st_size))
      known[identity] = Weak(object: pages)
      return pages
    }
  }

  private init(_ identity: PageCache.File, hasChecksums: Bool, sizeBytes: Int) {
    (self.identity, self.hasChecksums) = (identity, hasChecksums)
    state = Mutex(State(pageCount: sizeBytes / PageStore.pageBytes))
  }

  deinit { forget() }

  /// Call it before the file is deleted, because another one may get its inode.
  func forget() {
    // Another object is released outside of the mutex, because its end comes here again.
    let other: TabletPages? = Self.known.withLock { known in
      let present = known[identity]?.object
      if present == nil || present === self { known[identity] = nil }
      return present
    }
    withExtendedLifetime(other) {}
  }

  // MARK: Versions

  /// Those that must hear of each page before it is overwritten.
  var sources: [PageSource] { watchers.withLock { $0 }.compactMap(\.object) }

  func add(_ source: PageSource) {
    // They are kept until the mutex is free, because one may end with this reference.
    let living = watchers.withLock { watchers in
      let living = watchers.compactMap(\.object) + [source]
      watchers = living.map { Weak(object: $0) }
      return living
    }
    withExtendedLifetime(living) {}
  }

  // MARK: Pages

  var pageCount: Int { state.withLock { $0.pageCount } }

  /// nil: the page is in the file.
  func slot(of page: UInt32) -> PageJournal.Slot? { state.withLock { $0.changed[page] ?? $0.sealed[page] } }

  /// Writes a page, one call at a time. Returns SQLite's result code.
  func write(_ bytes: UnsafeRawPointer, page: UInt32, toFile: () -> Int32) -> Int32 {
    let (protected, known) = state.withLock { ($0.protected, $0.changed[page]) }
    guard let protected, page <= protected.pageCount else {
      let result = toFile()
      if result == SQLITE_OK { state.withLock { $0.pageCount = max($0.pageCount, Int(page)) } }
      return result
    }
    guard let slot = known ?? protected.journal.newSlot() else { return SQLITE_FULL }
    let result = slot.write(bytes)
    if result == SQLITE_OK, known == nil { state.withLock { $0.changed[page] = slot } }
    return result
  }

  // MARK: Checkpoints

  /// Whether it was written since `seal`.
  var isChanged: Bool { state.withLock { !$0.changed.isEmpty || $0.pageCount != $0.protected?.pageCount } }

  /// From now on the present pages are not overwritten. The write-ahead log must hold nothing that they lack.
  @discardableResult
  func seal(_ journal: PageJournal) -> Sealed {
    state.withLock { state in
      state.protected = (state.pageCount, journal)
      let changed = exchange(&state.changed, with: [:])
      if state.sealed.isEmpty { state.sealed = changed } else { state.sealed.merge(changed) { $1 } }
      return Sealed(owner: self, pageCount: state.pageCount, slots: state.sealed)
    }
  }

  /// The file has the sealed pages.
  func dropSealed() { withExtendedLifetime(state.withLock { exchange(&$0.sealed, with: [:]) }) {} }
}
