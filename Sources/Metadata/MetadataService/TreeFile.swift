import LogStore
import Metadata
import SegmentedLog

/// The nodes of a range of the record tree in a file, so that proofs need not recompute them. It is synchronized only when it is
/// complete; proofs read from it are checked against the image's tree.
///
/// A header of 4096 bytes contains the tree after which the file starts (empty, or a snapshot's). Then, for each
/// record, its leaf and the inner nodes completed by it, 44 bytes each: the record's index, the hash of the record or
/// node, and the CRC-32C of both.
///
/// Unchecked: used by one worker thread at a time.
final class TreeFile: @unchecked Sendable {
  /// A record's entry in the tree.
  struct Leaf: Sendable, Equatable {
    var index: UInt64
    var hash: RecordHash
  }

  /// Why a node cannot be read from the file.
  enum Failure: Error, CustomStringConvertible {
    /// It belongs to records before the file's first.
    case missing
    case damaged(path: String, offset: Int)
    case disk(LogStoreError)

    var description: String {
      switch self {
      case .missing: "the tree's nodes for such early records are not kept here"
      case .damaged(let path, let offset): "\(path) is damaged at byte \(offset)"
      case .disk(let error): error.description
      }
    }
  }

  static let headBytes = 4096
  static let entryBytes = 44
  private static let magic = Array("kunlog record tree 1\n".utf8)

  let path: String
  private let disk: FileDisk
  let name: String
  private var file: (any LogFile)?
  /// The tree after which the file starts.
  private(set) var base = RecordTree()
  /// The tree including everything in the file.
  private(set) var tree = RecordTree() { didSet { endCount = tree.count } }
  /// Its number of records, which is also known if the file is only read.
  private(set) var endCount: UInt64 = 0

  init(_ name: String, on disk: FileDisk) {
    self.name = name
    self.disk = disk
    path = disk.path + "/" + name
  }

  /// Reads the header and the length; false if the header is incomplete.
  func load() throws(LogStoreError) -> Bool {
    guard let found = try open(), let file else { return false }
    base = found
    let stored = Self.entries(found.count) + UInt64((try file.sizeBytes - Self.headBytes) / Self.entryBytes)
    endCount = stored / 2 + 64
    while Self.entries(endCount) > stored { endCount -= 1 }
    return true
  }

  /// Continues after a tree; false if the file does not match it.
  func resume(after wanted: RecordTree) -> Bool {
    guard base.count <= wanted.count, holds(wanted) else { return false }
    tree = wanted
    return true
  }

  /// Frees the descriptor. A later read or write opens the file again.
  func close(synchronizes: Bool = false) throws(LogStoreError) {
    if synchronizes { try opened().synchronize() }
    file = nil
  }

  private func opened() throws(LogStoreError) -> any LogFile {
    let opened = if let file { file } else { try disk.open(name) }
    file = opened
    return opened
  }

  /// Starts a new file after a tree.
  func begin(after tree: RecordTree) throws(LogStoreError) {
    file = nil
    let created = try disk.create(name, sizeBytes: 0)
    try created.write(Self.head(tree), at: 0)
    file = created
    base = tree
    self.tree = tree
  }

  /// Adds records, and computes their inner nodes.
  func append(_ leaves: [Leaf]) throws(LogStoreError) {
    var (entries, grown) = ([Leaf](), tree)
    for leaf in leaves {
      entries.append(leaf)
      grown.append(index: leaf.index, hash: leaf.hash) { entries.append(Leaf(index: leaf.index, hash: $0)) }
    }
    try append(entries: entries, reaching: grown)
  }

  /// Adds records, each followed by the inner nodes that it completes. Does nothing unless they follow the file's last one.
  func append(entries: [Leaf], reaching grown: RecordTree) throws(LogStoreError) {
    guard Self.entries(tree.count) + UInt64(entries.count) == Self.entries(grown.count) else { return }
    var bytes = [UInt8](repeating: 0, count: entries.count * Self.entryBytes)
    bytes.withUnsafeMutableBytes { bytes in
      for (place, entry) in entries.enumerated() {
        Self.write(entry, to: .init(rebasing: bytes[(place * Self.entryBytes)...]))
      }
    }
    try opened().write(bytes, at: offset(ofEntry: Self.entries(tree.count)))
    tree = grown
  }

  /// The record at a position.
  func leaf(_ place: UInt64) throws(Failure) -> Leaf {
    guard place >= base.count, place < endCount else { throw .missing }
    return try entry(level: 0, place)
  }

  /// The position of a record; nil if there is none with this index.
  func place(ofRecord index: UInt64) throws(Failure) -> UInt64? {
    var (low, high) = (base.count, endCount)
    guard low < high else { throw .missing }
    if base.count > 0, try leaf(low).index > index { throw .missing }
    while low < high {
      let middle = low + (high - low) / 2
      if try leaf(middle).index < index { low = middle + 1 } else { high = middle }
    }
    guard low < endCount, try leaf(low).index == index else { return nil }
    return low
  }

  /// A node, as required by `TreeProof`.
  func node(level: Int, _ place: UInt64) throws(Failure) -> RecordHash {
    let end = (place + 1) << UInt64(level)
    if end <= base.count {
      // Before the file's start only the peaks are known: later records need no others.
      guard base.count >> UInt64(level) & 1 == 1, place == base.count >> UInt64(level) - 1 else { throw .missing }
      return base.peaks[(base.count >> UInt64(level + 1)).nonzeroBitCount]
    }
    let hash = try entry(level: level, place).hash
    return level == 0 ? RecordHash.leaf(hash) : hash
  }

  // MARK: - The file

  /// The number of entries for this many records.
  private static func entries(_ count: UInt64) -> UInt64 { 2 * count - UInt64(count.nonzeroBitCount) }

  private func offset(ofEntry entry: UInt64) -> Int {
    Self.headBytes + Int(entry - Self.entries(base.count)) * Self.entryBytes
  }

  private func entry(level: Int, _ place: UInt64) throws(Failure) -> Leaf {
    let last = (place + 1) << UInt64(level) - 1
    let offset = offset(ofEntry: Self.entries(last) + UInt64(level))
    var bytes = [UInt8](repeating: 0, count: Self.entryBytes)
    do throws(LogStoreError) {
      guard try opened().read(&bytes, at: offset) == bytes.count else {
        throw LogStoreError.corrupt(path: path, offset: offset, what: "it ends early")
      }
    } catch {
      if case .corrupt = error { throw .damaged(path: path, offset: offset) }
      throw .disk(error)
    }
    guard let found = bytes.withUnsafeBytes(Self.entry) else { throw .damaged(path: path, offset: offset) }
    return found
  }

  /// Decodes an entry; nil if it is damaged.
  static func entry(_ bytes: UnsafeRawBufferPointer) -> Leaf? {
    let checksum = UInt32(littleEndian: bytes.loadUnaligned(fromByteOffset: 40, as: UInt32.self))
    guard CRC32C.checksum(UnsafeRawBufferPointer(rebasing: bytes[..<40])) == checksum else { return nil }
    return Leaf(
      index: UInt64(littleEndian: bytes.loadUnaligned(as: UInt64.self)),
      hash: RecordHash(UnsafeRawBufferPointer(rebasing: bytes[8..<40])) ?? .zero)
  }

  private static func write(_ entry: Leaf, to bytes: UnsafeMutableRawBufferPointer) {
    bytes.storeBytes(of: entry.index.littleEndian, as: UInt64.self)
    entry.hash.withBytes { UnsafeMutableRawBufferPointer(rebasing: bytes[8..<40]).copyMemory(from: $0) }
    let checksum = CRC32C.checksum(UnsafeRawBufferPointer(rebasing: bytes[..<40]))
    bytes.storeBytes(of: checksum.littleEndian, toByteOffset: 40, as: UInt32.self)
  }

  /// Whether the file's nodes match a tree.
  private func holds(_ wanted: RecordTree) -> Bool {
    var start: UInt64 = 0
    for (number, level) in (0..<64).reversed().filter({ wanted.count >> UInt64($0) & 1 == 1 }).enumerated() {
      guard let node = try? node(level: level, start >> UInt64(level)), node == wanted.peaks[number] else {
        return false
      }
      start += 1 << UInt64(level)
    }
    return base.count == 0 || base.firstIndex == wanted.firstIndex
  }

  private static func head(_ tree: RecordTree) -> [UInt8] {
    var bytes = magic
    bytes.append(contentsOf: [UInt8](repeating: 0, count: 32 - bytes.count))
    for value in [tree.firstIndex, tree.count] {
      withUnsafeBytes(of: value.littleEndian) { bytes.append(contentsOf: $0) }
    }
    for peak in tree.peaks { bytes.append(contentsOf: peak.bytes) }
    bytes.append(contentsOf: [UInt8](repeating: 0, count: headBytes - 4 - bytes.count))
    let checksum = bytes.withUnsafeBytes { CRC32C.checksum($0) }
    withUnsafeBytes(of: checksum.littleEndian) { bytes.append(contentsOf: $0) }
    return bytes
  }

  /// Whether there is a file, complete or not.
  var hasFile: Bool { (try? disk.list().contains(name)) ?? false }

  /// The tree after which the file starts, and the file; nil if there is none, or its header is incomplete.
  func openForReading() throws(LogStoreError) -> (base: RecordTree, file: any LogFile)? {
    guard let base = try open(), let file else { return nil }
    return (base, file)
  }

  /// Opens the file; returns the tree after which it starts, nil if there is none or its header is incomplete.
  private func open() throws(LogStoreError) -> RecordTree? {
    file = nil
    guard try disk.list().contains(name) else { return nil }
    let opened = try disk.open(name)
    var bytes = [UInt8](repeating: 0, count: Self.headBytes)
    guard try opened.read(&bytes, at: 0) == bytes.count, bytes.starts(with: Self.magic) else { return nil }
    func integer(_ offset: Int) -> UInt64 {
      bytes.withUnsafeBytes { UInt64(littleEndian: $0.loadUnaligned(fromByteOffset: offset, as: UInt64.self)) }
    }
    let count = integer(40)
    let peaks = (0..<count.nonzeroBitCount).compactMap { RecordHash(Array(bytes[(48 + 32 * $0)..<(80 + 32 * $0)])) }
    guard
      let tree = RecordTree(firstIndex: integer(32), count: count, peaks: peaks, latestTimeMicroseconds: 0),
      Self.head(tree) == bytes
    else { return nil }
    file = opened
    return tree
  }
}
