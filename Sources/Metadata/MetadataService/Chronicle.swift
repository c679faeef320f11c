import EventLoop
import Metadata
import MetadataWire
import ProtocolMetadata
import Replica

/// The permanent records that have left the log's own disk or the archive, without their secrets. Each file `<last index>.records` is a
/// `ChroniclePart`. Nothing in it is trusted before `PermanentHistory` has compared it with the image. Blocks.
struct Chronicle: Sendable {
  typealias Part = Kunlog_Metadata_V1_ChroniclePart

  struct Damaged: Error, CustomStringConvertible {
    let path: String
    var description: String { "\(path) is damaged" }
  }

  private static let suffix = ".records"
  /// A smaller file takes the next records too.
  private static let fileBytes = 256 * 1024

  let folder: String

  /// - Parameter directory: the replica's.
  init(in directory: String) { folder = directory + "/chronicle" }

  /// The last indexes of the files, ascending. After a crash, two files may have the same records.
  private var lastIndexes: [UInt64] {
    ((try? FileSystem.list(folder)) ?? []).filter { $0.hasSuffix(Self.suffix) }
      .compactMap { UInt64($0.dropLast(Self.suffix.count)) }.sorted()
  }

  /// The records after an index in the first file that has some; nil if none has.
  func part(after index: UInt64) throws(Damaged) -> (part: Part, lastIndex: UInt64)? {
    while let last = lastIndexes.first(where: { $0 > index }) {
      guard var part = try? Part(serializedBytes: FileSystem.read(path(last))), part.records.last?.index == last else {
        // Another thread may have replaced it with a longer one.
        if FileSystem.exists(path(last)) { throw Damaged(path: path(last)) }
        continue
      }
      part.records.removeAll { $0.index <= index }
      return (part, last)
    }
    return nil
  }

  /// The last entry of the log whose permanent records have been added; 0: none.
  var throughIndex: UInt64 { (try? FileSystem.readText(folder + "/through")).flatMap { UInt64($0) } ?? 0 }

  func setThroughIndex(_ index: UInt64) throws {
    try FileSystem.createDirectory(folder)
    try FileSystem.atomicReplace(folder + "/through", Array("\(index)".utf8))
  }

  /// Keeps the permanent ones of the next entries.
  func add(_ entries: [CommittedEntry]) throws {
    let last = lastIndexes.last ?? 0
    var part = try Part(permanentOf: entries.filter { $0.index > last })
    guard !part.records.isEmpty else { return }
    guard (try? FileSystem.size(path(last))) ?? .max < Self.fileBytes, let short = try? self.part(after: last - 1)
    else {
      return try write(part)
    }
    let whole = try Part(serializedBytes: FileSystem.read(path(short.lastIndex)))
    (part.records, part.proofs) = (whole.records + part.records, whole.proofs)
    try write(part)
    try FileSystem.remove(path(last))
  }

  /// Adds the records of another node or a backup, which has all of this one's in their range.
  func replace(with parts: [Part]) throws {
    let (old, new) = (lastIndexes, parts.compactMap { $0.records.last?.index })
    guard let first = parts.lazy.compactMap(\.records.first?.index).first, let last = new.last else { return }
    for part in parts { try write(part) }
    for index in Set(old).subtracting(new) where (first...last).contains(index) { try FileSystem.remove(path(index)) }
  }

  private func write(_ part: Part) throws {
    guard let last = part.records.last else { return }
    try FileSystem.createDirectory(folder)
    try FileSystem.atomicReplace(path(last.index), try part.serializedBytes())
  }

  func path(_ index: UInt64) -> String { "\(folder)/\(index)\(Self.suffix)" }
}

extension Chronicle.Part {
  init(permanentOf entries: [CommittedEntry]) throws(WireError) {
    self.init()
    for entry in entries where !(try RecordBody(decoding: entry.payload).events.areRoutine) {
      let hash = RecordHash.of(index: entry.index, term: entry.term, body: entry.payload)
      records.append(.init(index: entry.index, term: entry.term, hash: hash, body: entry.payload))
    }
  }

  var entries: [CommittedEntry] {
    records.map { CommittedEntry(index: $0.index, term: $0.term, payload: [UInt8]($0.body)) }
  }

  /// The hashes are computed from the bodies.
  var leaves: [TreeFile.Leaf] {
    records.map {
      TreeFile.Leaf(index: $0.index, hash: RecordHash.of(index: $0.index, term: $0.term, body: [UInt8]($0.body)))
    }
  }

  /// The stored proof of a record from before the permanent tree; nil if there is none.
  func verdict(on record: TreeFile.Leaf, in permanent: PermanentTree) -> TreeFiles.Verdict? {
    guard let proof = proofs.first(where: { $0.index == record.index }), let path = try? RecordHash.list(proof.path),
      TreeProof.root(of: record.hash, leaf: proof.leaf, count: permanent.olderCount, path: path) == permanent.olderRoot
    else { return nil }
    return .proved(leaf: proof.leaf, path: path)
  }
}
