import LogStore
import Metadata
import SegmentedLog

/// The stored nodes of the record tree: one `TreeFile` after another, so that they can be deleted with the routine records. The files
/// with records from before the `PermanentTree` stay. Older versions know only the first file.
///
/// Unchecked: used by one worker thread at a time.
final class TreeFiles: @unchecked Sendable {
  /// What the tree says about a stored record.
  enum Verdict: Sendable {
    case proved(leaf: UInt64, path: [RecordHash])
    case unproved
    case forged
  }

  static let firstName = "record-tree"
  static let rebuiltName = "record-tree.new"

  private let disk: FileDisk
  /// Ascending. There may be gaps between them.
  private var files: [TreeFile] = []
  /// The newest tree, for its bridge.
  var tree = RecordTree()

  init(on disk: FileDisk) { self.disk = disk }

  var path: String { files.last?.path ?? disk.path + "/" + Self.firstName }

  /// The first of the files that reach the present without a gap.
  private var firstContiguous: TreeFile? {
    files.indices.last { $0 == 0 || files[$0 - 1].endCount < files[$0].base.count }.map { files[$0] }
  }

  /// From this position on, every record has its nodes.
  var baseCount: UInt64 { firstContiguous?.base.count ?? 0 }

  /// The record at that position; 0 if there is none.
  var firstIndex: UInt64 { (try? firstContiguous?.leaf(baseCount).index) ?? 0 }

  /// All files, also damaged ones.
  func all() throws(LogStoreError) -> [TreeFile] {
    try disk.list().filter { $0 == Self.firstName || $0.hasPrefix(Self.firstName + "-") }.map { TreeFile($0, on: disk) }
  }

  func load() throws(LogStoreError) {
    files = []
    for file in try all() where try file.load() {
      try file.close()
      files.append(file)
    }
    files.sort { $0.base.count < $1.base.count }
  }

  // MARK: Writing

  /// Continues after a tree. Nodes of later records are written again.
  /// - Parameter isDivided: whether there may be several files.
  func reset(to wanted: RecordTree, isDivided: Bool) throws(LogStoreError) {
    try load()
    tree = wanted
    while let last = files.last, last.base.count > wanted.count { try disk.remove(files.removeLast().name) }
    if files.last?.resume(after: wanted) == true { return }
    // A file that reaches the tree and does not match it is wrong.
    while let last = files.last, !isDivided || last.endCount >= wanted.count {
      try disk.remove(files.removeLast().name)
    }
    try begin(after: wanted)
  }

  /// Replaces all files with the rebuilt one.
  func takeRebuilt(reaching tree: RecordTree) throws(LogStoreError) {
    for file in try all() { try disk.remove(file.name) }
    try disk.rename(Self.rebuiltName, to: Self.firstName)
    try reset(to: tree, isDivided: false)
  }

  /// - Parameter fileRecords: the number of records after which a new file begins.
  func append(entries: [TreeFile.Leaf], reaching grown: RecordTree, fileRecords: UInt64) throws(LogStoreError) {
    if files.isEmpty { try begin(after: tree) }
    let last = files[files.count - 1]
    try last.append(entries: entries, reaching: grown)
    tree = grown
    guard last.endCount == grown.count, grown.count - last.base.count >= fileRecords else { return }
    try last.close(synchronizes: true)
    try begin(after: grown)
  }

  private func begin(after tree: RecordTree) throws(LogStoreError) {
    let file = TreeFile(files.isEmpty ? Self.firstName : "\(Self.firstName)-\(tree.count)", on: disk)
    try file.begin(after: tree)
    files.append(file)
  }

  /// Deletes the files whose records are all before an index.
  func prune(before index: UInt64) throws(LogStoreError) {
    defer { closeAllButLast() }
    while let place = files.dropLast().firstIndex(where: { $0.base.count >= tree.olderCount }),
      (try? files[place].leaf(max(1, files[place].endCount) - 1).index) ?? 0 < index
    {
      try disk.remove(files.remove(at: place).name)
    }
  }

  func closeAllButLast() { for file in files.dropLast() { try? file.close() } }

  // MARK: Reading

  /// The record at a position.
  func leaf(_ place: UInt64) throws(TreeFile.Failure) -> TreeFile.Leaf {
    guard let file = files.last(where: { $0.base.count <= place }) else { throw .missing }
    return try file.leaf(place)
  }

  /// The position of a record; nil if there is none with this index.
  func place(ofRecord index: UInt64) throws(TreeFile.Failure) -> UInt64? {
    var next: UInt64?
    for file in files.reversed() where file.endCount > file.base.count {
      let first = file.base.count == 0 ? 0 : try file.leaf(file.base.count).index
      if first <= index {
        if let next, file.endCount < next, try file.leaf(file.endCount - 1).index < index { break }
        return try file.place(ofRecord: index)
      }
      next = file.base.count
    }
    throw .missing
  }

  /// A node, as required by `TreeProof`.
  func node(level: Int, _ place: UInt64) throws(TreeFile.Failure) -> RecordHash {
    let (start, end) = (place << UInt64(level), (place + 1) << UInt64(level))
    // If the file with the node's last record is gone, the header of the next one may have the node.
    if let file = files.first(where: { $0.endCount >= end }) {
      do { return try file.node(level: level, place) } catch { guard case .missing = error else { throw error } }
    }
    if let node = tree.bridgeNode(level: level, place) { return node }
    guard start < tree.olderCount, tree.olderCount < end else { throw .missing }
    return RecordHash.node(try node(level: level - 1, 2 * place), try node(level: level - 1, 2 * place + 1))
  }

  /// Checks a record from before the permanent tree, or any record if there is no such tree.
  func verdict(on record: TreeFile.Leaf, in image: Image) -> Verdict {
    let (count, root) =
      image.permanent.firstIndex > 0
      ? (image.permanent.olderCount, image.permanent.olderRoot) : (image.tree.count, image.tree.root)
    // The history of a cluster that was created with a permanent tree has nothing before it.
    guard count > 0 else { return image.permanent.firstIndex > 0 ? .forged : .unproved }
    guard record.index >= image.tree.firstIndex else { return .unproved }
    do throws(TreeFile.Failure) {
      guard let place = try place(ofRecord: record.index) else {
        return try leaf(count - 1).index < record.index ? .unproved : .forged
      }
      guard place < count else { return .unproved }
      let (path, hash) = (try TreeProof.inclusion(of: place, count: count, nodes: node), try leaf(place).hash)
      guard TreeProof.root(of: hash, leaf: place, count: count, path: path) == root else { return .unproved }
      return hash == record.hash ? .proved(leaf: place, path: path) : .forged
    } catch { return .unproved }
  }
}
