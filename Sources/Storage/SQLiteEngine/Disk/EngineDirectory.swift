import EventLoop
import Glibc
import Metadata
import SQLTypes
import SegmentedLog
import StorageEngine
import Synchronization
import TabletSQL

/// The engine's directory:
///
///     FORMAT       what wrote it
///     BOOT         the kernel's boot in which the tablets were last open
///     CLEAN        there while closed in order: every tablet is synced
///     RESERVE      space for what is logged already when the disk is full
///     CHECKPOINT   an index up to which every entry is contained, and the node's state as of it
///     TABLETS      which tablets must have a file
///     tablets/     t<id>.sqlite, with -wal and -shm; .new while it is made. A schema change can replace it by
///                  t<id>-1.sqlite, and so on: the highest number counts
///     restoring/   a snapshot on its way in
///     fetched      a snapshot of one tablet, from another replica
///
/// SQLite never syncs, so the files may be torn after a crash of the machine. (A crash of the process does no harm: the
/// kernel keeps what was written.) They are then deleted and rebuilt from the shard's snapshot and log.
///
/// The kernel does not report by itself that it could not write a file to disk. It is asked (`checkWriteBack`), and a
/// tablet with lost writes is deleted (`distrust`).
package struct EngineDirectory: Sendable {
  let path: String
  /// `WriteBack.check`; tests replace it to simulate failures.
  var checkWriteBack: @Sendable (String) throws(FileError) -> Void = { (path) throws(FileError) in
    try WriteBack.check(path)
  }
  private let versions = TabletVersions()
  private static let format = "kunlog tablets 1\n"
  private static let checkpointMagic: [UInt8] = Array("KLCHECK1".utf8)

  var tablets: String { "\(path)/tablets" }
  var restoring: String { "\(path)/restoring" }
  var fetched: String { "\(path)/fetched" }
  var register: TabletRegister { TabletRegister(path: "\(path)/TABLETS") }
  private var checkpoint: String { "\(path)/CHECKPOINT" }
  private var clean: String { "\(path)/CLEAN" }

  package func tabletPath(_ id: TabletID) -> String { path(of: id, versions[id]) }

  /// Where a snapshot's tablet is unpacked.
  func restoringPath(_ id: TabletID) -> String { "\(restoring)/\(TabletSchema.tableName(id)).sqlite" }

  private func path(of id: TabletID, _ version: Int) -> String {
    "\(tablets)/\(TabletSchema.tableName(id))\(version == 0 ? "" : "-\(version)").sqlite"
  }

  /// Where a file is made that will replace the tablet's present one.
  func nextPath(_ id: TabletID) -> String { path(of: id, versions[id] + 1) + ".new" }

  /// Makes a complete file, which is closed, the tablet's. Atomic, like `replace`.
  ///
  /// - Returns: the files that it has replaced.
  func replaceTablet(_ id: TabletID, by file: String) throws(FileError) -> [String] {
    let (replaced, next) = (tabletFiles(id), versions[id] + 1)
    guard Glibc.rename(file, path(of: id, next)) == 0 else { throw FileError("rename", file) }
    versions[id] = next
    return replaced
  }

  /// Finds the newest file of each tablet and removes the others.
  private func findVersions() throws(FileError) {
    var newest: [TabletID: Int] = [:]
    let files = try FileSystem.list(tablets).compactMap(Self.tablet)
    for (id, version) in files { newest[id] = max(newest[id] ?? 0, version) }
    versions.replace(by: newest)
    for (id, version) in files where version < newest[id] ?? 0 {
      for suffix in ["", "-wal", "-shm"] { try FileSystem.remove(path(of: id, version) + suffix) }
    }
    for name in try FileSystem.list(tablets) where name.contains(".sqlite.new") {
      try FileSystem.remove("\(tablets)/\(name)")
    }
  }

  /// The tablet and version that a file's name says: `t7-1.sqlite`.
  private static func tablet(_ name: String) -> (id: TabletID, version: Int)? {
    guard name.hasPrefix("t"), name.hasSuffix(".sqlite") else { return nil }
    let parts = name.dropFirst().dropLast(7).split(separator: "-", omittingEmptySubsequences: false)
    guard parts.count <= 2, let id = UInt64(parts[0]), let version = parts.count == 1 ? 0 : Int(parts[1]) else {
      return nil
    }
    return (TabletID(rawValue: id), version)
  }

  /// Creates what is missing and removes tablets that cannot be trusted.
  func prepare() throws(FileError) -> SQLError? {
    try FileSystem.createDirectory(path)
    let formatFile = "\(path)/FORMAT"
    if FileSystem.exists(formatFile) {
      let found = try FileSystem.readText(formatFile)
      guard found == Self.format else {
        return SQLError(
          .configurationLimitExceeded,
          "the directory \(path) was written by another version (\(found.filter { $0 != "\n" }))",
          hint: "Start the version that wrote it, or choose another directory.")
      }
    } else {
      try FileSystem.atomicReplace(formatFile, Array(Self.format.utf8))
    }
    try FileSystem.remove(restoring)
    try FileSystem.remove(fetched)
    let bootFile = "\(path)/BOOT"
    let boot = (try? FileSystem.readText("/proc/sys/kernel/random/boot_id")) ?? "unknown"
    let lastBoot = FileSystem.exists(bootFile) ? try FileSystem.readText(bootFile) : boot
    let isSameBoot = lastBoot == boot
    if !isSameBoot, !FileSystem.exists(clean) { try discard() }
    // Written only if it changes, since the disk may be full. Written before CLEAN is removed, since both together say
    // whether the files can be trusted.
    if !isSameBoot || !FileSystem.exists(bootFile) { try FileSystem.atomicReplace(bootFile, Array(boot.utf8)) }
    if FileSystem.exists(clean) {
      try FileSystem.remove(clean)
      try FileSystem.syncDirectory(path)
    }
    try FileSystem.createDirectory(tablets)
    return nil
  }

  /// Removes the tablets and the checkpoint.
  func discard() throws(FileError) {
    try FileSystem.remove(checkpoint)
    try FileSystem.remove(tablets)
    try FileSystem.createDirectory(tablets)
  }

  private func adoptRestored() throws(FileError) {
    try FileSystem.remove(checkpoint)
    try FileSystem.remove(tablets)
    try FileSystem.rename(restoring, tablets)
  }

  /// The ids of the tablets that have a file.
  func tabletIDs() throws(FileError) -> [TabletID] {
    Set(try FileSystem.list(tablets).compactMap(Self.tablet).map(\.id)).sorted()
  }

  /// Prepares the directory and lists its tablets. Can be repeated if it fails because the disk is full.
  func open() -> Result<(EngineState, [TabletID: TabletSummary]), SQLError> {
    do throws(FileError) {
      if let refusal = try prepare() { return .failure(refusal) }
      try findVersions()
      var found: [TabletID: TabletSummary] = [:]
      for id in try tabletIDs() {
        if lostWrites(of: id) != nil {
          try distrust(id)
          continue
        }
        switch TabletFile.admit(tabletPath(id), id) {
        case .tablet(let summary): found[id] = summary
        case .unfinished: try removeTablet(id)
        case .damaged: try distrust(id)
        case .noSpace(let error): return .failure(error)
        }
      }
      for id in register.read().subtracting(found.keys) { try distrust(id) }
      register.write(found.keys)
      return .success((readCheckpoint(), found))
    } catch {
      return .failure(SQLError(error))
    }
  }

  /// Replaces the tablets by those in `restoring` and lists them.
  func adopt(_ state: EngineState) -> Result<[TabletID: TabletSummary], SQLError> {
    do throws(FileError) {
      try adoptRestored()
      try findVersions()
      var found: [TabletID: TabletSummary] = [:]
      for id in try tabletIDs() {
        switch TabletFile.admit(tabletPath(id), id) {
        case .tablet(let summary): found[id] = summary
        case .noSpace(let error): return .failure(error)
        case .unfinished, .damaged:
          return .failure(SQLError(.dataCorrupted, "tablet \(id) of the shard's snapshot is damaged"))
        }
      }
      register.write(found.keys)
      try writeCheckpoint(state)
      return .success(found)
    } catch {
      return .failure(SQLError(error))
    }
  }

  /// All files that a tablet can have.
  func tabletFiles(_ id: TabletID) -> [String] {
    (0...versions[id]).flatMap { version in ["", "-wal", "-shm", ".new"].map { path(of: id, version) + $0 } }
  }

  /// Removes a tablet's files.
  func removeTablet(_ id: TabletID) throws(FileError) {
    for path in tabletFiles(id) { try FileSystem.remove(path) }
  }

  /// Writes a tablet's file, replacing an existing one. If the process ends meanwhile, there is no file under the
  /// tablet's name.
  func writeTablet(_ id: TabletID, _ content: [UInt8]) throws(FileError) {
    try removeTablet(id)
    try replace(tabletPath(id), content)
  }

  /// Atomic if the process ends, but not if the machine does: the file is not synced.
  private func replace(_ path: String, _ content: [UInt8]) throws(FileError) {
    let temporary = path + ".new"
    try FileSystem.write(temporary, content)
    guard Glibc.rename(temporary, path) == 0 else { throw FileError("rename", temporary) }
  }

  /// The last checkpoint; index 0 if it is missing or torn.
  func readCheckpoint() -> EngineState {
    let nothing = EngineState(index: 0, nodeState: [])
    guard let bytes = try? FileSystem.read(checkpoint), bytes.count >= 20,
      Array(bytes.prefix(8)) == Self.checkpointMagic
    else { return nothing }
    return bytes.withUnsafeBytes { bytes in
      let content = UnsafeRawBufferPointer(rebasing: bytes[12...])
      let checksum = UInt32(littleEndian: bytes.loadUnaligned(fromByteOffset: 8, as: UInt32.self))
      guard CRC32C.checksum(content) == checksum else { return nothing }
      let index = UInt64(littleEndian: content.loadUnaligned(fromByteOffset: 0, as: UInt64.self))
      return EngineState(index: index, nodeState: Array(content[8...]))
    }
  }

  /// Replaces the checkpoint. Not synced: like the tablets, it is not trusted after a crash of the machine.
  func writeCheckpoint(_ state: EngineState) throws(FileError) {
    var content: [UInt8] = []
    withUnsafeBytes(of: state.index.littleEndian) { content.append(contentsOf: $0) }
    content += state.nodeState
    var bytes = Self.checkpointMagic
    let checksum = content.withUnsafeBytes { CRC32C.checksum($0) }
    withUnsafeBytes(of: checksum.littleEndian) { bytes.append(contentsOf: $0) }
    bytes += content
    try replace(checkpoint, bytes)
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

  /// Deletes a tablet, and the checkpoint, which says that its rows are here. They come back from the shard's log or
  /// snapshot.
  func distrust(_ id: TabletID) throws(FileError) {
    try FileSystem.remove(checkpoint)
    try removeTablet(id)
  }

  /// Syncs the tablets and creates CLEAN. All connections must be closed.
  func markClean() throws(FileError) {
    for id in try tabletIDs() {
      do throws(FileError) {
        try checkWriteBack(tabletPath(id))
        try FileSystem.syncFile(tabletPath(id))
      } catch {
        // The kernel drops what it could not write, so the file is damaged.
        try distrust(id)
      }
    }
    try FileSystem.syncDirectory(tablets)
    for file in [checkpoint, register.path] where FileSystem.exists(file) { try FileSystem.syncFile(file) }
    try FileSystem.atomicReplace(clean, [])
    try FileSystem.syncDirectory(path)
  }
}

/// Which file holds each tablet. Shared by all copies of the directory's value.
private final class TabletVersions: Sendable {
  private let versions = Mutex<[TabletID: Int]>([:])

  subscript(id: TabletID) -> Int {
    get { versions.withLock { $0[id] ?? 0 } }
    set { versions.withLock { $0[id] = newValue } }
  }

  func replace(by found: [TabletID: Int]) {
    versions.withLock { $0 = found.filter { $0.value > 0 } }
  }
}

extension SQLError {
  /// A file system's error as an SQL error.
  init(_ error: FileError) {
    self.init(error.number == ENOSPC ? .diskFull : .ioError, error.description)
  }
}
