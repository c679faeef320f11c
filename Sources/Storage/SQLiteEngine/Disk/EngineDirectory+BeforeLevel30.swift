import EventLoop
import Glibc
import Metadata
import SQLTypes
import SegmentedLog
import StorageEngine

// Below feature level 30, and beside a MySQL server, tablets are not synced. The directory has no manifest, but:
//
//     BOOT         the kernel's boot in which the tablets were last open
//     CLEAN        there while closed in order: every tablet is synced
//     CHECKPOINT   an index up to which every entry is contained, and the node's state as of it
//     TABLETS      which tablets must have a file
//
// After a crash of the machine the files may be torn. They are deleted, and rebuilt from the log and the shard's snapshot,
// which is a copy of all tablets. So is a tablet that is damaged.
extension EngineDirectory {
  static let unsyncedFormat = "kunlog tablets 1\n"
  private static let checkpointMagic: [UInt8] = Array("KLCHECK1".utf8)

  var register: TabletRegister { TabletRegister(path: "\(path)/TABLETS") }
  private var checkpoint: String { "\(path)/CHECKPOINT" }
  private var clean: String { "\(path)/CLEAN" }
  private var bootFile: String { "\(path)/BOOT" }

  func openUnsynced() throws(FileError) -> Result<Contents, SQLError> {
    try FileSystem.remove("\(path)/fetched")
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
    var found: [TabletID: TabletSummary] = [:]
    for id in try findVersions() {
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
    return .success(Contents(state: readUnsyncedCheckpoint(), tablets: found))
  }

  /// Finds the newest file of each tablet, removes the others, and returns the tablets.
  func findVersions() throws(FileError) -> [TabletID] {
    var newest: [TabletID: Int] = [:]
    let files = try FileSystem.list(tablets).compactMap(Self.tablet)
    for (id, version) in files { newest[id] = max(newest[id] ?? 0, version) }
    versions.replace(by: newest.filter { $0.value > 0 })
    for (id, version) in files where version < newest[id] ?? 0 {
      for suffix in ["", "-wal", "-shm"] { try FileSystem.remove(path(of: id, version) + suffix) }
    }
    for name in try FileSystem.list(tablets) where name.contains(".sqlite.new") {
      try FileSystem.remove("\(tablets)/\(name)")
    }
    return newest.keys.sorted()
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

  /// Removes the tablets and the checkpoint.
  func discard() throws(FileError) {
    try FileSystem.remove(checkpoint)
    try FileSystem.remove(tablets)
    try FileSystem.createDirectory(tablets)
  }

  /// The last checkpoint; index 0 if it is missing or torn.
  private func readUnsyncedCheckpoint() -> EngineState {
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
  func writeUnsyncedCheckpoint(_ state: EngineState) throws(FileError) {
    var content: [UInt8] = []
    withUnsafeBytes(of: state.index.littleEndian) { content.append(contentsOf: $0) }
    content += state.nodeState
    var bytes = Self.checkpointMagic
    let checksum = content.withUnsafeBytes { CRC32C.checksum($0) }
    withUnsafeBytes(of: checksum.littleEndian) { bytes.append(contentsOf: $0) }
    bytes += content
    try replace(checkpoint, bytes)
  }

  /// Deletes a tablet, and the checkpoint, which says that its rows are here. They come back from the shard's log or
  /// snapshot.
  func distrust(_ id: TabletID) throws(FileError) {
    try FileSystem.remove(checkpoint)
    try removeTablet(id)
  }

  /// Syncs the tablets and creates CLEAN. All connections must be closed.
  func markClean() throws(FileError) {
    for id in try findVersions() {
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

  // MARK: The conversion

  /// Call it before the first tablet is sealed. Pages then go to the journal, so a start must rebuild the tablets.
  func beginConversion() throws(FileError) {
    guard try FileSystem.readText(formatPath) != Self.format else { return }
    try FileSystem.atomicReplace(bootFile, Array("converting\n".utf8))
    try durable.clearJournal()
  }

  /// Call it once there is a manifest.
  func endConversion() throws(FileError) {
    try FileSystem.atomicReplace(formatPath, Array(Self.format.utf8))
    for file in [bootFile, checkpoint, register.path] { try FileSystem.remove(file) }
  }
}
