import CommandSupport
import EventLoop
import FoundationEssentials
import Metadata
import MetadataClient
import MetadataWire
import ProtocolMetadata
import Reports

/// The permanent records of a cluster in one signed file (docs/reference/history-format.md). Reading it verifies it.
struct HistoryExport {
  private struct Line: Codable {
    var index: UInt64
    var term: UInt64
    var body: Data
    /// Only for records from before the permanent tree. Those without a proof have neither.
    var leaf: UInt64?
    var path: [String]?
  }

  private struct End: Codable {
    var head: HeadFile
    var keys: [String]
    /// The number of lines before the permanent tree, and the tree of their proofs.
    var olderRecords: Int
    var olderCount: UInt64
    var olderRoot: String

    enum CodingKeys: String, CodingKey {
      case head, keys
      case olderRecords = "older_records"
      case olderCount = "older_count"
      case olderRoot = "older_root"
    }
  }

  private static let firstLine = "{\"format\":\"kunlog history 1\"}"

  let path: String
  private(set) var records: [Record] = []
  let head: SignedHead
  private var leaves: PermanentLeaves
  private let keys: [SigningKeys.Key]

  /// The file's bytes for a meta node's answer.
  static func bytes(of parts: [Kunlog_Metadata_V1_ChroniclePart]) throws -> [UInt8] {
    guard let end = parts.last?.end, end.hasHead else {
      throw CommandFailure(description: "The meta nodes run an older version, which cannot sign an export.")
    }
    let (encoder, tree) = (JSONEncoder(), try PermanentTree(wire: end.tree))
    encoder.outputFormatting = [.sortedKeys, .withoutEscapingSlashes]
    var (bytes, older) = (Array(firstLine.utf8) + [10], 0)
    for part in parts {
      let proofs = Dictionary(part.proofs.map { ($0.index, $0) }) { first, _ in first }
      for record in part.records {
        var line = Line(index: record.index, term: record.term, body: record.body)
        if let proof = proofs[record.index] {
          (line.leaf, line.path) = (proof.leaf, try RecordHash.list(proof.path).map(\.description))
        }
        if record.index < tree.firstIndex { older += 1 }
        bytes += try encoder.encode(line) + [10]
      }
    }
    let last = End(
      head: HeadFile(try SignedHead(wire: end.head)), keys: end.keys, olderRecords: older, olderCount: tree.olderCount,
      olderRoot: tree.olderRoot.description)
    return bytes + (try encoder.encode(last)) + [10]
  }

  /// - Throws: `LogDamaged` unless the file is exactly what its key has signed.
  init(path: String) throws {
    self.path = path
    func damaged(_ reason: String) -> LogDamaged { LogDamaged(description: "\(path) fails verification: \(reason).") }
    var lines = try FileSystem.read(path).split(separator: 10).map { Data($0.last == 13 ? $0.dropLast() : $0) }[...]
    guard lines.popFirst() == Data(Self.firstLine.utf8) else {
      throw damaged("it does not begin like a file from 'kunlog log export FILE'")
    }
    let decoder = JSONDecoder()
    guard let end = lines.popLast().flatMap({ try? decoder.decode(End.self, from: $0) }), let head = end.head.signed,
      let olderRoot = HeadFile.hash(end.olderRoot), (0..<lines.count).contains(end.olderRecords),
      end.olderCount > 0 || end.olderRecords == 0
    else { throw damaged("its end is cut off or changed") }
    (self.head, keys) = (head, end.keys.compactMap(SigningKeys.Key.init))
    leaves = PermanentLeaves(
      beginning: PermanentTree(RecordTree(), firstIndex: 1, olderCount: end.olderCount, olderRoot: olderRoot))
    var older = OlderDigest(treeCount: end.olderCount)
    for (number, bytes) in zip(lines.indices, lines) {
      guard let line = try? decoder.decode(Line.self, from: bytes), line.index > records.last?.index ?? 0,
        var record = try? Record(body: [UInt8](line.body), index: line.index, term: line.term)
      else { throw damaged("line \(number + 1) is not the next record") }
      if number > end.olderRecords {
        leaves.add(index: record.index, hash: record.hash)
      } else if let leaf = line.leaf, let path = line.path?.compactMap(HeadFile.hash) {
        guard TreeProof.root(of: record.hash, leaf: leaf, count: end.olderCount, path: path) == olderRoot else {
          throw damaged("record \(record.index) does not match its proof")
        }
        older.add(record.hash, isProved: true)
      } else {
        record.isUnproved = true
        older.add(record.hash, isProved: false)
      }
      records.append(record)
    }
    guard leaves.count == head.head.permanentCount, leaves.root == head.head.permanentRoot else {
      throw damaged("a record was changed, removed or added")
    }
    guard head.isValid(older: older), keys.last?.publicKey == head.publicKey else {
      throw damaged("its signature does not match its content")
    }
  }

  /// Throws unless it continues the history of an earlier head, and that head's key has vouched for its key.
  func check(against kept: HeadFile) throws {
    func failure(_ reason: String) -> LogDamaged { LogDamaged(description: "\(path) fails verification: \(reason).") }
    guard let earlier = kept.signed else {
      throw CommandFailure(
        description: "That head has no signature, so it is from before feature level 30. Check it on the cluster: "
          + "kunlog log verify --head FILE")
    }
    guard earlier.head.permanentCount <= leaves.count else { throw failure("it ends before the given head") }
    guard earlier.head.permanentCount > 0, leaves.root(count: earlier.head.permanentCount) == earlier.head.permanentRoot
    else {
      throw failure("its records differ from those of the given head")
    }
    let later = keys.drop { $0.publicKey != earlier.publicKey }
    guard !later.isEmpty,
      zip(later, later.dropFirst()).allSatisfy({
        Ed25519.isValid($1.endorsement, of: $1.endorsedText, publicKey: $0.publicKey)
      })
    else { throw failure("the key of the given head has not endorsed the key that has signed it") }
  }

  /// The result of the records up to a moment; see `Image.applyPermanent`.
  func image(at moment: Moment?) throws -> PastImage {
    guard records.first?.previousIndex == 0 else {
      throw CommandFailure(
        description: "\(path) begins with record \(records.first?.index ?? 0), so its states cannot be computed. "
          + "'log show' and 'log blame' can read it.")
    }
    var past = PastImage(image: Image())
    for record in records {
      if case .index(let last) = moment, record.index > last { break }
      if case .time(let time) = moment, record.timeMicroseconds > time { break }
      past.image.applyPermanent(record)
      past.timeMicroseconds = record.timeMicroseconds
    }
    guard past.image.index > 0 else { throw CommandFailure(description: "The log begins after that moment.") }
    return past
  }
}
