import CSQLite
import EventLoop
import Glibc
import Metadata
import SQLTypes
import Synchronization

/// Takes the tablets' files from one `Manifest` to the next, so that a crash at any moment leaves one of the two. Blocks.
///
/// 1. The journal, what the files have grown by, and the names of new files are synced.
/// 2. The new manifest replaces the old one. It names the pages in the journal.
/// 3. These are copied into the files, which are synced. A start repeats this step.
/// 4. The manifest is written again without them, and the journal's files go.
final class DurableFiles: Sendable {
  /// A tablet's file in a checkpoint.
  struct Change: Sendable {
    let path: String
    let sealed: TabletPages.Sealed
    /// How many of its pages the last checkpoint has synced.
    let syncedPages: Int
  }

  /// So many pages go to the disk at a time. One sync of them all would hold up statements, and the syncs of the shard's log.
  private static let pagesPerStep = 128

  let journal: PageJournal
  private let logTails: PageStore
  private let directory: String
  private let syncer: SQLiteEngineConfiguration.Sync
  /// By path. Each must outlast its connections, because it knows which pages are in the journal.
  private let protected = Mutex<[String: TabletPages]>([:])
  /// The journal's files that the manifest on disk may name.
  private let named = Mutex<[PageJournal.File]>([])
  private let failure = Mutex<FileError?>(nil)

  var manifestPath: String { "\(directory)/MANIFEST" }

  init(_ configuration: SQLiteEngineConfiguration, _ remover: FileRemover, logTails: PageStore) {
    (directory, syncer, self.logTails) = (configuration.directory, configuration.sync, logTails)
    journal = PageJournal(directory: "\(directory)/journal", remover)
  }

  /// The first sync that has failed. The kernel may have dropped what it could not write, so no later one counts.
  var syncFailure: FileError? { failure.withLock { $0 } }

  var filesWithoutChecksums: Int { protected.withLock { $0.values.count { !$0.hasChecksums } } }

  // MARK: Files

  /// See `TabletPages.seal`.
  @discardableResult
  func seal(_ path: String) throws(FileError) -> TabletPages.Sealed {
    if let pages = protected.withLock({ $0[path] }) {
      if !FileSystem.exists(path + "-wal") { pages.logTail.drop() }
      return pages.seal(journal)
    }
    let file = try RawTabletFile(path)
    defer { withExtendedLifetime(file) {} }
    guard let pages = TabletPages.of(descriptor: file.descriptor) else { throw FileError("examine", path) }
    protected.withLock { $0[path] = pages }
    pages.logTail.allow(in: logTails)
    return pages.seal(journal)
  }

  /// Whether a file was written since it was sealed.
  func isChanged(_ path: String) -> Bool { protected.withLock { $0[path] }?.isChanged == true }

  /// Call it before the files are deleted; nil: all.
  func forget(_ paths: [String]?) {
    let gone = protected.withLock { all in (paths ?? Array(all.keys)).compactMap { all.removeValue(forKey: $0) } }
    for pages in gone { pages.forget() }
  }

  func close() {
    journal.deletesFiles.store(false, ordering: .relaxed)
    named.withLock { $0 = [] }
    forget(nil)
  }

  // MARK: Checkpoints

  /// Steps 1 and 2.
  func commit(_ manifest: Manifest, _ changes: [TabletID: Change], tablets folder: String) throws(FileError) {
    if let syncFailure { throw syncFailure }
    var (manifest, files) = (manifest, [UInt32: PageJournal.File]())
    for (id, change) in changes {
      let pages = change.sealed.slots.map { page, slot in
        if files[slot.file.number] == nil { files[slot.file.number] = slot.file }
        return Manifest.Page(number: page, file: slot.file.number, slot: slot.number)
      }
      manifest.tablets[id]?.journaled = pages.sorted { $0.number < $1.number }
      guard change.syncedPages < change.sealed.pageCount else { continue }
      try with(change.path) { (descriptor) throws(FileError) in
        try sync(descriptor, change.path, written: change.syncedPages..<change.sealed.pageCount)
      }
    }
    for file in files.values {
      try sync(file.descriptor, file.path, written: 0..<FileSystem.size(file.path) / PageStore.pageBytes)
    }
    if !files.isEmpty { try sync(directory: journal.directory) }
    if changes.values.contains(where: { $0.syncedPages == 0 }) { try sync(directory: folder) }
    try write(manifest, naming: Array(files.values))
  }

  /// Steps 3 and 4.
  func merge(_ manifest: Manifest, _ changes: [TabletID: Change]) throws(FileError) {
    let journaled = changes.values.filter { !$0.sealed.slots.isEmpty }
    for change in journaled { try copy(change.sealed.slots, to: change.path) }
    guard !journaled.isEmpty else { return }
    try write(manifest, naming: [])
    for change in journaled { change.sealed.owner.dropSealed() }
  }

  /// At a start: completes the last checkpoint, and empties the journal. Tablets whose pages it lacks become lost.
  func complete(_ manifest: inout Manifest, path: (TabletID) -> String) throws(FileError) {
    // The last process may have ended before the manifest's name was durable.
    try sync(directory: directory)
    var files: [UInt32: PageJournal.File] = [:]
    let journaled = manifest.tablets.filter { !$0.value.journaled.isEmpty }
    for (id, tablet) in journaled {
      var slots: [UInt32: PageJournal.Slot] = [:]
      do throws(FileError) {
        for page in tablet.journaled {
          if files[page.file] == nil {
            files[page.file] = try PageJournal.File(page.file, in: journal, flags: O_RDONLY)
          }
          slots[page.number] = files[page.file].map { PageJournal.Slot(file: $0, number: page.slot) }
        }
        try copy(slots, to: path(id))
      } catch {
        guard syncFailure == nil, [ENOENT, EBADMSG].contains(error.number) else { throw error }
        manifest.tablets[id]?.isLost = true
      }
      manifest.tablets[id]?.journaled = []
    }
    if !journaled.isEmpty { try write(manifest, naming: []) }
    files = [:]
    try clearJournal()
  }

  /// Nothing may use the journal yet.
  func clearJournal() throws(FileError) {
    try FileSystem.createDirectory(journal.directory)
    for name in try FileSystem.list(journal.directory) { try FileSystem.remove("\(journal.directory)/\(name)") }
    journal.deletesFiles.store(true, ordering: .relaxed)
  }

  func write(_ manifest: Manifest, naming files: [PageJournal.File]) throws(FileError) {
    let temporary = manifestPath + ".new"
    try FileSystem.write(temporary, manifest.encoded)
    try sync(path: temporary, flags: O_RDONLY)
    named.withLock { $0 += files }
    guard rename(temporary, manifestPath) == 0 else { throw FileError("rename", temporary) }
    try sync(directory: directory)
    withExtendedLifetime(named.withLock { exchange(&$0, with: files) }) {}
  }

  /// A damaged page keeps its wrong checksum.
  private func copy(_ slots: [UInt32: PageJournal.Slot], to path: String) throws(FileError) {
    let size = PageStore.pageBytes
    let page = UnsafeMutableRawPointer.allocate(byteCount: size, alignment: 8)
    defer { page.deallocate() }
    try with(path) { (descriptor) throws(FileError) in
      var first = 0
      for (count, (number, slot)) in zip(1..., slots.sorted { $0.key < $1.key }) {
        guard slot.read(into: page) == SQLITE_OK else { throw FileError("read", slot.file.path, number: EBADMSG) }
        if case let done = pwrite(descriptor, page, size, Int(number - 1) * size), done != size {
          throw FileError("write", path, number: done < 0 ? errno : ENOSPC)
        }
        guard count % Self.pagesPerStep == 0 else { continue }
        try writeBack(first..<Int(number), descriptor, path)
        first = Int(number)
      }
      try sync(descriptor, path)
    }
  }

  /// Passes over a file that is gone. Its tablet was dropped, which a replay of the log repeats.
  private func with(_ path: String, _ body: (Int32) throws(FileError) -> Void) throws(FileError) {
    let file: RawTabletFile
    do throws(FileError) { file = try RawTabletFile(path) } catch {
      guard error.number == ENOENT else { throw error }
      return
    }
    defer { withExtendedLifetime(file) {} }
    try body(file.descriptor)
  }

  // MARK: Syncs

  private func sync(directory: String) throws(FileError) { try sync(path: directory, flags: O_RDONLY | O_DIRECTORY) }

  private func sync(path: String, flags: Int32) throws(FileError) {
    let descriptor = open(path, flags | O_CLOEXEC)
    guard descriptor >= 0 else { throw FileError("open", path) }
    defer { Glibc.close(descriptor) }
    try sync(descriptor, path)
  }

  /// - Parameter pages: where much may have been written, counted from 0.
  private func sync(_ descriptor: Int32, _ path: String, written pages: Range<Int> = 0..<0) throws(FileError) {
    for first in stride(from: pages.lowerBound, to: pages.upperBound - Self.pagesPerStep, by: Self.pagesPerStep) {
      try writeBack(first..<first + Self.pagesPerStep, descriptor, path)
    }
    try noting { () throws(FileError) in try syncer(descriptor, path) }
  }

  private func writeBack(_ pages: Range<Int>, _ descriptor: Int32, _ path: String) throws(FileError) {
    let bytes = pages.lowerBound * PageStore.pageBytes..<pages.upperBound * PageStore.pageBytes
    try noting { () throws(FileError) in try WriteBack.write(bytes, of: descriptor, path) }
  }

  private func noting(_ sync: () throws(FileError) -> Void) throws(FileError) {
    do throws(FileError) { try sync() } catch {
      fail(error)
      throw error
    }
  }

  /// The disk has lost writes.
  func fail(_ error: FileError) { failure.withLock { $0 = $0 ?? error } }
}
