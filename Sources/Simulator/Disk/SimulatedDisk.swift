import SegmentedLog

/// A directory on a disk that can lose or tear unsynchronized data, and do worse on request.
///
/// A journal holds every change since the last completed synchronization, with the replaced data. A crash returns to
/// some point of the journal: the machine can die at each write and each directory change. Time does not pass here: the
/// node calls `settle` when its synchronizations are complete.
///
/// Confined to one world, which runs on one thread; that makes it sendable.
package final class SimulatedDisk: LogDisk, @unchecked Sendable {
  /// A change that is not durable yet.
  private enum Change {
    case write(SimulatedFile, offset: Int, old: [UInt8], new: [UInt8])
    case fileSynchronized(SimulatedFile)
    case created(SimulatedFile)
    case renamed(SimulatedFile, from: String, to: String, replaced: SimulatedFile?)
    case removed(SimulatedFile)
    case directorySynchronized

    var isSynchronization: Bool {
      switch self {
      case .fileSynchronized, .directorySynchronized: true
      default: false
      }
    }

    /// Whether the synchronization makes this change durable.
    func isCovered(by synchronization: Change) -> Bool {
      switch (self, synchronization) {
      case (.write(let file, _, _, _), .fileSynchronized(let other)): file === other
      case (.created, .directorySynchronized), (.renamed, .directorySynchronized), (.removed, .directorySynchronized):
        true
      default: false
      }
    }
  }

  /// Errors to inject into later calls.
  package struct Trouble {
    /// Writes fail with this error; 0: they succeed.
    var writeErrno: Int32 = 0
    /// The next synchronization fails.
    var failsSynchronization = false
    /// Synchronizations find no space for written data and drop it (thin volumes, NFS).
    package var isFullAtSynchronization = false
    /// No space for new files, except space freed since.
    var isFull = false
    /// Bytes freed since the disk became full.
    var freeBytes = 0
    /// Reads fail.
    var failsReads = false
    /// The next write is lost but reported as successful.
    package var losesNextWrite = false
    /// The next write goes to a wrong offset.
    var misdirectsNextWrite = false
  }

  /// A lost or misdirected write.
  private struct Astray {
    var file: SimulatedFile
    var offset: Int
    var bytes: [UInt8]
    /// The wrong offset, and the bytes overwritten there; empty if the write was lost.
    var place: Int
    var overwritten: [UInt8] = []
    /// Whether later writes followed, durable or not.
    var isFollowed = false
  }

  package let path: String
  package var trouble = Trouble()
  /// The number of synchronizations.
  private(set) var synchronizations: UInt64 = 0
  // In no particular order; there are few.
  private(set) var files: [SimulatedFile] = []
  private var journal: [Change] = []

  // The last write. Damage to it alone would be indistinguishable from a torn end.
  private var lastWrite: (file: SimulatedFile, offset: Int)?
  // A lost or misdirected write that no later write has followed durably. After a crash nobody could distinguish it
  // from a torn end, so the crash puts it in its place.
  private var astray: Astray?

  private static let sectorBytes = 512

  package init(path: String) { self.path = path }

  // MARK: - Log operations

  package func lock() throws(LogStoreError) -> any Sendable { 0 }

  package func list() throws(LogStoreError) -> [String] { files.map(\.name).sorted() }

  package func open(_ name: String) throws(LogStoreError) -> any LogFile {
    guard let file = file(name) else { throw .io(operation: "open", path: path + "/" + name, errno: 2) }
    return file
  }

  package func create(_ name: String, sizeBytes: Int) throws(LogStoreError) -> any LogFile {
    if trouble.isFull, trouble.freeBytes < sizeBytes {
      throw .io(operation: "reserve space for", path: path + "/" + name, errno: 28)
    }
    if trouble.isFull { trouble.freeBytes -= sizeBytes }
    if let old = file(name) {
      journal.append(.removed(old))
      forget(old)
    }
    let file = SimulatedFile(disk: self, name: name, sizeBytes: sizeBytes)
    files.append(file)
    journal.append(.created(file))
    return file
  }

  package func rename(_ name: String, to newName: String) throws(LogStoreError) {
    guard let renamed = file(name) else { throw .io(operation: "rename", path: path + "/" + name, errno: 2) }
    let change = Change.renamed(renamed, from: name, to: newName, replaced: file(newName))
    redo(change)
    journal.append(change)
  }

  package func remove(_ name: String) throws(LogStoreError) {
    guard let file = file(name) else { throw .io(operation: "remove", path: path + "/" + name, errno: 2) }
    journal.append(.removed(file))
    forget(file)
    if trouble.isFull { trouble.freeBytes += file.contents.count }
  }

  package func synchronizeDirectory() throws(LogStoreError) { journal.append(.directorySynchronized) }

  package func replace(_ name: String, with bytes: [UInt8]) throws(LogStoreError) {
    let temporary = name + ".new"
    let created = try create(temporary, sizeBytes: bytes.count)
    try created.write(bytes, at: 0)
    try created.synchronize()
    try rename(temporary, to: name)
    try synchronizeDirectory()
  }

  package func file(_ name: String) -> SimulatedFile? { files.first { $0.name == name } }

  private func forget(_ file: SimulatedFile) { files.removeAll { $0 === file } }

  // MARK: - File operations

  func write(_ bytes: UnsafeRawBufferPointer, at offset: Int, of file: SimulatedFile) throws(LogStoreError) {
    if trouble.writeErrno != 0 {
      throw .io(operation: "write", path: path + "/" + file.name, errno: trouble.writeErrno)
    }
    guard offset + bytes.count <= file.contents.count else {
      throw .io(operation: "write", path: path + "/" + file.name, errno: 27)
    }
    guard !bytes.isEmpty else { return }
    astray?.isFollowed = true
    lastWrite = (file, offset)
    if trouble.losesNextWrite {
      trouble.losesNextWrite = false
      astray = Astray(file: file, offset: offset, bytes: Array(bytes), place: offset)
      return
    }
    if trouble.misdirectsNextWrite {
      trouble.misdirectsNextWrite = false
      var place = offset >= Self.sectorBytes ? offset - Self.sectorBytes : offset + Self.sectorBytes
      if place + bytes.count > file.contents.count { place = 0 }
      let old = Array(file.contents[place..<place + bytes.count])
      astray = Astray(file: file, offset: offset, bytes: Array(bytes), place: place, overwritten: old)
      return Self.put(Array(bytes)[...], at: place, of: file)
    }
    let target = UnsafeMutableRawBufferPointer(rebasing: file.contents[offset..<offset + bytes.count])
    journal.append(.write(file, offset: offset, old: Array(target), new: Array(bytes)))
    target.copyMemory(from: bytes)
  }

  func synchronize(_ file: SimulatedFile) throws(LogStoreError) {
    synchronizations += 1
    if trouble.failsSynchronization {
      trouble.failsSynchronization = false
      throw .io(operation: "synchronize", path: path + "/" + file.name, errno: 5)
    }
    if trouble.isFullAtSynchronization {
      drop(file)
      throw .io(operation: "synchronize", path: path + "/" + file.name, errno: 28)
    }
    journal.append(.fileSynchronized(file))
  }

  /// Drops what was written to the file since its last synchronization, or half of it, permanently.
  private func drop(_ file: SimulatedFile) {
    var dropped: [(offset: Int, old: [UInt8], new: [UInt8])] = []
    var rest: [Change] = []
    for (position, change) in journal.enumerated() {
      if case .write(let written, let offset, let old, let new) = change, written === file,
        !Self.isDurable(position, in: journal)
      {
        dropped.append((offset, old, new))
      } else {
        rest.append(change)
      }
    }
    journal = rest
    for write in dropped.reversed() { Self.put(write.old[...], at: write.offset, of: file) }
    guard synchronizations % 2 == 0 else { return }
    for write in dropped { Self.put(write.new.prefix(write.new.count / 2), at: write.offset, of: file) }
  }

  func checkRead(of file: SimulatedFile) throws(LogStoreError) {
    if trouble.failsReads { throw .io(operation: "read", path: path + "/" + file.name, errno: 5) }
  }

  // MARK: - Durability

  /// Whether everything written is durable.
  package var isSettled: Bool { journal.isEmpty }

  /// Completes the requested synchronizations.
  package func settle() {
    guard !journal.isEmpty else { return }
    defer { if journal.isEmpty, astray?.isFollowed == true { astray = nil } }
    // The usual case: one write, one synchronization.
    if journal.count == 2, journal[0].isCovered(by: journal[1]) { return journal.removeAll(keepingCapacity: true) }
    var rest: [Change] = []
    for (position, change) in journal.enumerated() where !change.isSynchronization {
      if !Self.isDurable(position, in: journal) { rest.append(change) }
    }
    journal = rest
  }

  private static func isDurable(_ position: Int, in changes: [Change]) -> Bool {
    changes[position...].contains { changes[position].isCovered(by: $0) }
  }

  /// The process or the machine dies during an operation. What a process wrote remains, though not durable. Of
  /// unsynchronized data, a machine may keep all, none or parts.
  package func crash(losesPower: Bool, _ chance: inout Chance) {
    trouble = Trouble(
      isFullAtSynchronization: trouble.isFullAtSynchronization, isFull: trouble.isFull, freeBytes: trouble.freeBytes)
    if let astray {
      self.astray = nil
      Self.put(astray.overwritten[...], at: astray.place, of: astray.file)
      Self.put(astray.bytes[...], at: astray.offset, of: astray.file)
      // Later writes are kept as well.
      for case .write(let file, let offset, _, let new) in journal { Self.put(new[...], at: offset, of: file) }
      journal = []
    }
    guard !journal.isEmpty else { return }
    let all = journal
    journal = []
    for change in all.reversed() { undo(change) }
    let reached = chance.below(all.count + 1)
    let issued = Array(all[..<reached])
    let keepsOrder = chance.below(2) == 0
    var losesDirectoryChanges = false
    for (position, change) in issued.enumerated() where !change.isSynchronization {
      let isDurable = Self.isDurable(position, in: issued)
      if !losesPower, !isDurable {
        keep(change)
      } else if case .write(let file, let offset, _, let new) = change {
        if isDurable {
          Self.put(new[...], at: offset, of: file)
        } else {
          Self.tear(new, at: offset, of: file, keepsOrder: keepsOrder, &chance)
        }
      } else {
        // Directory changes reach the disk in order.
        if !isDurable, !losesDirectoryChanges { losesDirectoryChanges = chance.below(2) == 0 }
        if !losesDirectoryChanges { redo(change) }
      }
    }
    if !losesPower, reached < all.count, case .write(let file, let offset, _, let new) = all[reached] {
      // Killed during a write: its beginning remains.
      keep(.write(file, offset: offset, old: [], new: Array(new.prefix(chance.below(new.count + 1)))))
    }
  }

  /// The change remains visible, but still needs a synchronization.
  private func keep(_ change: Change) {
    guard case .write(let file, let offset, _, let new) = change else {
      redo(change)
      return journal.append(change)
    }
    guard !new.isEmpty else { return }
    journal.append(.write(file, offset: offset, old: Array(file.contents[offset..<offset + new.count]), new: new))
    Self.put(new[...], at: offset, of: file)
  }

  private func undo(_ change: Change) {
    switch change {
    case .fileSynchronized, .directorySynchronized: break
    case .write(let file, let offset, let old, _): Self.put(old[...], at: offset, of: file)
    case .created(let file): forget(file)
    case .renamed(let file, let from, _, let replaced):
      file.name = from
      if let replaced { files.append(replaced) }
    case .removed(let file): files.append(file)
    }
  }

  private func redo(_ change: Change) {
    switch change {
    case .fileSynchronized, .directorySynchronized, .write: break
    case .created(let file): files.append(file)
    case .renamed(let file, _, let newName, let replaced):
      if let replaced { forget(replaced) }
      file.name = newName
    case .removed(let file): forget(file)
    }
  }

  private static func put(_ bytes: ArraySlice<UInt8>, at offset: Int, of file: SimulatedFile) {
    UnsafeMutableRawBufferPointer(rebasing: file.contents[offset..<offset + bytes.count]).copyBytes(from: bytes)
  }

  /// Keeps some of the write's sectors: the first ones, or any.
  private static func tear(
    _ bytes: [UInt8], at offset: Int, of file: SimulatedFile, keepsOrder: Bool, _ chance: inout Chance
  ) {
    var position = 0
    while position < bytes.count {
      let sectorEnd = ((offset + position) / sectorBytes + 1) * sectorBytes - offset
      let end = min(bytes.count, sectorEnd)
      if chance.below(2) == 0 {
        put(bytes[position..<end], at: offset + position, of: file)
      } else if keepsOrder {
        return
      }
      position = end
    }
  }

  // MARK: - Damage

  /// Empties the directory, as if the disk were new.
  func wipe() {
    files = []
    journal = []
    lastWrite = nil
    astray = nil
    trouble = Trouble()
  }

  /// Flips a bit in log data, but not in its last batch; false if there is no other data.
  func rotsSomewhere(_ chance: inout Chance) -> Bool {
    guard isSettled, let lastWrite, lastWrite.offset > 64 else { return false }
    let file = lastWrite.file
    guard file.name.hasSuffix(".log") else { return false }
    file.contents[chance.below(lastWrite.offset)] ^= 1 << UInt8(chance.below(8))
    return true
  }

  /// The log's existing segments, in order.
  var segmentNames: [String] { files.map(\.name).filter { LogFileName.segmentNumber($0) != nil }.sorted() }

  /// Swaps the names of two files.
  func exchange(_ one: String, _ other: String) {
    guard let first = file(one), let second = file(other) else { return }
    first.name = other
    second.name = one
  }

  /// Deletes a file.
  func lose(_ name: String) {
    guard let file = file(name) else { return }
    forget(file)
  }

  /// A copy to restore later.
  func copied() -> SimulatedDisk {
    let copy = SimulatedDisk(path: path)
    for file in files { copy.files.append(SimulatedFile(copying: file, disk: copy)) }
    return copy
  }

  /// Restores a copy.
  func restore(_ backup: SimulatedDisk) {
    wipe()
    for file in backup.files { files.append(SimulatedFile(copying: file, disk: self)) }
  }
}
