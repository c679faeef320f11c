import EventLoop
import Glibc
import Metadata
import SQLTypes
import StorageEngine
import Synchronization
import TabletSQL

/// The engine's directory:
///
///     FORMAT       what wrote it
///     MANIFEST     the last checkpoint. A start returns the files to it, and deletes those that it does not name
///     RESERVE      space for what is logged already when the disk is full
///     tablets/     t<id>.sqlite, with -wal and -shm; .new while it is made. The file that replaces it is version 1,
///                  t<id>-1.sqlite, and so on
///     journal/     see `PageJournal`
///     restoring/   tablets on their way in
///
/// Until the first durable checkpoint it has other files: see EngineDirectory+BeforeLevel30.swift.
package struct EngineDirectory: Sendable {
  /// What a start has found.
  struct Contents: Sendable {
    var state: EngineState
    var tablets: [TabletID: TabletSummary]
    /// nil: the tablets are not durable.
    var manifest: Manifest?
  }

  static let format = "kunlog tablets 2\n"

  let path: String
  let checkWriteBack: @Sendable (String) throws(FileError) -> Void
  let durable: DurableFiles
  let versions = TabletVersions()

  var tablets: String { "\(path)/tablets" }
  var restoring: String { "\(path)/restoring" }
  var formatPath: String { "\(path)/FORMAT" }

  init(_ configuration: SQLiteEngineConfiguration, _ remover: FileRemover, _ store: PageStore) {
    (path, checkWriteBack) = (configuration.directory, configuration.checkWriteBack)
    durable = DurableFiles(configuration, remover, logTails: store)
  }

  // MARK: Names

  package func tabletPath(_ id: TabletID) -> String { path(of: id, versions[id] ?? 0) }

  /// Where a snapshot's tablet is unpacked.
  func restoringPath(_ id: TabletID) -> String { "\(restoring)/\(TabletSchema.tableName(id)).sqlite" }

  func path(of id: TabletID, _ version: Int) -> String {
    "\(tablets)/\(TabletSchema.tableName(id))\(version == 0 ? "" : "-\(version)").sqlite"
  }

  /// Where a file is made that will replace the tablet's present one.
  func nextPath(_ id: TabletID) -> String { path(of: id, (versions[id] ?? 0) + 1) + ".new" }

  /// All files that a tablet can have.
  func tabletFiles(_ id: TabletID) -> [String] {
    (0...(versions[id] ?? 0)).flatMap { version in ["", "-wal", "-shm", ".new"].map { path(of: id, version) + $0 } }
  }

  // MARK: Tablets

  /// Makes a complete file, which is closed, the tablet's.
  ///
  /// - Returns: the files that it has replaced.
  func replaceTablet(_ id: TabletID, by file: String) throws(FileError) -> [String] {
    let (replaced, next) = (tabletFiles(id), (versions[id] ?? 0) + 1)
    guard Glibc.rename(file, path(of: id, next)) == 0 else { throw FileError("rename", file) }
    versions[id] = next
    return replaced
  }

  func removeTablet(_ id: TabletID) throws(FileError) {
    durable.forget(tabletFiles(id))
    for path in tabletFiles(id) { try FileSystem.remove(path) }
  }

  /// Writes a tablet's file, replacing an existing one. If the process ends meanwhile, there is no file under the
  /// tablet's name.
  func writeTablet(_ id: TabletID, _ content: [UInt8]) throws(FileError) {
    try removeTablet(id)
    // A manifest may still name the last file.
    if let last = versions[id] { versions[id] = last + 1 }
    try replace(tabletPath(id), content)
  }

  /// Atomic if the process ends, but not if the machine does: the file is not synced.
  func replace(_ path: String, _ content: [UInt8]) throws(FileError) {
    let temporary = path + ".new"
    try FileSystem.write(temporary, content)
    guard Glibc.rename(temporary, path) == 0 else { throw FileError("rename", temporary) }
  }

  /// The error with which the kernel lost changes of a tablet; nil: none known.
  func lostWrites(of id: TabletID) -> FileError? {
    do throws(FileError) {
      for suffix in ["", "-wal"] { try checkWriteBack(tabletPath(id) + suffix) }
      return nil
    } catch {
      return error
    }
  }

  // MARK: Starting

  /// Prepares the directory and lists its tablets. Can be repeated if it fails because the disk is full.
  func open() -> Result<Contents, SQLError> {
    do throws(FileError) {
      try FileSystem.createDirectory(path)
      if !FileSystem.exists(formatPath) { try FileSystem.atomicReplace(formatPath, Array(Self.unsyncedFormat.utf8)) }
      let format = try FileSystem.readText(formatPath)
      guard [Self.format, Self.unsyncedFormat].contains(format) else {
        return .failure(
          SQLError(
            .configurationLimitExceeded,
            "the directory \(path) was written by another version (\(format.filter { $0 != "\n" }))",
            hint: "Start the version that wrote it, or choose another directory."))
      }
      try FileSystem.remove(restoring)
      return try format == Self.format ? recover() : openUnsynced()
    } catch {
      return .failure(SQLError(error))
    }
  }

  private func recover() throws(FileError) -> Result<Contents, SQLError> {
    guard FileSystem.exists(durable.manifestPath),
      var manifest = Manifest(encoded: try FileSystem.read(durable.manifestPath))
    else {
      return .failure(
        SQLError(
          .dataCorrupted, "\(durable.manifestPath) is missing or damaged, so the tablets cannot be trusted",
          hint: "If another replica of the shard has the data, remove the directory \(path) and start again."))
    }
    versions.replace(by: manifest.tablets.mapValues(\.version))
    try durable.complete(&manifest, path: tabletPath)
    try FileSystem.createDirectory(tablets)
    let named = Set(manifest.tablets.keys.map(tabletPath))
    for file in try FileSystem.list(tablets).map({ "\(tablets)/\($0)" }) where !named.contains(file) {
      try FileSystem.remove(file)
    }
    var found: [TabletID: TabletSummary] = [:]
    for (id, tablet) in manifest.tablets {
      let (file, sizeBytes) = (tabletPath(id), tablet.pageCount * PageStore.pageBytes)
      found[id] = .lost
      guard !tablet.isLost, FileSystem.exists(file), case let present = try FileSystem.size(file), present >= sizeBytes
      else { continue }
      guard present == sizeBytes || truncate(file, sizeBytes) == 0 else { throw FileError("truncate", file) }
      try durable.seal(file)
      switch TabletFile.admit(file, id) {
      case .tablet(let summary): found[id] = summary
      case .unfinished, .damaged: break
      case .noSpace(let error): return .failure(error)
      }
    }
    return .success(Contents(state: manifest.state, tablets: found, manifest: manifest))
  }

  /// Replaces the tablets by those in `restoring` and lists them. If the process ends before the next checkpoint, its
  /// next start finds an empty state.
  func adopt(_ state: EngineState, isDurable: Bool) -> Result<[TabletID: TabletSummary], SQLError> {
    do throws(FileError) {
      if isDurable { try durable.write(Manifest(), naming: []) }
      durable.forget(nil)
      try discard()
      try FileSystem.rename(restoring, tablets)
      var found: [TabletID: TabletSummary] = [:]
      for id in try findVersions() {
        switch TabletFile.admit(tabletPath(id), id) {
        case .tablet(let summary): found[id] = summary
        case .noSpace(let error): return .failure(error)
        case .unfinished, .damaged:
          return .failure(SQLError(.dataCorrupted, "tablet \(id) of the shard's snapshot is damaged"))
        }
      }
      if !isDurable {
        register.write(found.keys)
        try writeUnsyncedCheckpoint(state)
      }
      return .success(found)
    } catch {
      return .failure(SQLError(error))
    }
  }
}

/// Which file holds each tablet. A tablet without a number has version 0, and no manifest names it.
final class TabletVersions: Sendable {
  private let versions = Mutex<[TabletID: Int]>([:])

  subscript(id: TabletID) -> Int? {
    get { versions.withLock { $0[id] } }
    set { versions.withLock { $0[id] = newValue } }
  }

  func replace(by found: [TabletID: Int]) { versions.withLock { $0 = found } }
}

extension SQLError {
  /// A file system's error as an SQL error.
  init(_ error: FileError) {
    self.init(error.number == ENOSPC ? .diskFull : .ioError, error.description)
  }
}
