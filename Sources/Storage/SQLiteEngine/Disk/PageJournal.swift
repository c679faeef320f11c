import CSQLite
import EventLoop
import Glibc
import Synchronization

/// Holds the new contents of pages that the last checkpoint has synced, for all tablets. Its files are numbered, and each is
/// deleted with the last use of its slots.
final class PageJournal: Sendable {
  /// The place of one page.
  struct Slot: Sendable {
    let file: File
    let number: UInt32

    private var offset: Int { Int(number) * PageStore.pageBytes }

    /// Returns SQLite's result code.
    func read(into bytes: UnsafeMutableRawPointer, offset start: Int = 0, count: Int = PageStore.pageBytes) -> Int32 {
      guard case let done = kunlog_sqlite3_pread(file.descriptor, bytes, count, offset + start), done != count else {
        return SQLITE_OK
      }
      return done < 0 && errno == EIO ? SQLITE_CORRUPT : SQLITE_IOERR
    }

    /// Returns SQLite's result code.
    func write(_ page: UnsafeRawPointer) -> Int32 {
      let done = pwrite(file.descriptor, page, PageStore.pageBytes, offset)
      return done == PageStore.pageBytes ? SQLITE_OK : done >= 0 || errno == ENOSPC ? SQLITE_FULL : SQLITE_IOERR
    }
  }

  final class File: Sendable {
    let number: UInt32
    let path: String
    let descriptor: Int32
    private let journal: PageJournal

    /// - Parameter flags: those of open(2).
    init(_ number: UInt32, in journal: PageJournal, flags: Int32) throws(FileError) {
      let path = "\(journal.directory)/\(number).pages"
      let descriptor = open(path, flags | O_CLOEXEC, 0o600)
      guard descriptor >= 0 else { throw FileError("open", path) }
      (self.number, self.path, self.descriptor, self.journal) = (number, path, descriptor, journal)
    }

    deinit {
      if journal.deletesFiles.load(ordering: .relaxed) { try? journal.remover.remove([path]) }
      close(descriptor)
    }
  }

  private struct State {
    weak var current: File?
    var files: UInt32 = 0
    var slots: UInt32 = 0
  }

  let directory: String
  private let remover: FileRemover
  private let state = Mutex(State())
  /// False while the manifest on disk may name files that nothing here uses.
  let deletesFiles = Atomic(false)

  init(directory: String, _ remover: FileRemover) { (self.directory, self.remover) = (directory, remover) }

  /// nil if no file can be created. Blocks.
  func newSlot() -> Slot? {
    state.withLock { state in
      if let file = state.current {
        state.slots += 1
        return Slot(file: file, number: state.slots - 1)
      }
      state.files += 1
      guard let file = try? File(state.files, in: self, flags: O_RDWR | O_CREAT | O_TRUNC) else { return nil }
      (state.current, state.slots) = (file, 1)
      return Slot(file: file, number: 0)
    }
  }

  /// Later slots are in another file, so that the present one can go after the next checkpoint. Blocks.
  func beginFile() { state.withLock { $0.current = nil } }
}
