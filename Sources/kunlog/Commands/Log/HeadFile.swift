import ArgumentParser
import CommandSupport
import EventLoop
import FoundationEssentials
import Metadata
import MetadataClient
import SQLTypes

/// A head as JSON.
struct HeadFile: Codable, Equatable {
  var clusterID: String
  var count: UInt64
  var recordIndex: UInt64
  var chainHash: String
  var root: String
  var firstIndex: UInt64
  /// These are nil before feature level 30.
  var permanentCount: UInt64?
  var permanentRoot: String?
  var checkpoint: String?
  var key: Data?

  enum CodingKeys: String, CodingKey {
    case count, root, checkpoint, key
    case clusterID = "cluster_id"
    case recordIndex = "record_index"
    case chainHash = "chain_hash"
    case firstIndex = "first_index"
    case permanentCount = "permanent_count"
    case permanentRoot = "permanent_root"
  }

  init(_ head: LogHead) {
    clusterID = ByteaText.hexadecimal(head.clusterID.rawValue)
    (count, recordIndex, firstIndex) = (head.count, head.recordIndex, head.firstIndex)
    (chainHash, root) = (head.chainHash.description, head.root.description)
    if head.permanentCount > 0 {
      (permanentCount, permanentRoot) = (head.permanentCount, head.permanentRoot.description)
    }
  }

  init(_ signed: SignedHead) {
    self.init(signed.head)
    if !signed.checkpoint.isEmpty { (checkpoint, key) = (signed.checkpoint, Data(signed.publicKey)) }
  }

  /// nil if it has no signature, or a hash is malformed.
  var signed: SignedHead? {
    guard let checkpoint, let key, let permanentCount, let cluster = Self.bytes(clusterID),
      let chain = Self.hash(chainHash),
      let root = Self.hash(root), let permanentRoot = permanentRoot.flatMap(Self.hash)
    else { return nil }
    var head = LogHead(
      clusterID: ClusterID(rawValue: cluster), count: count, recordIndex: recordIndex, chainHash: chain, root: root,
      firstIndex: firstIndex)
    (head.permanentCount, head.permanentRoot) = (permanentCount, permanentRoot)
    return SignedHead(head, checkpoint: checkpoint, publicKey: [UInt8](key))
  }

  static func hash(_ text: String) -> RecordHash? { bytes(text).flatMap { RecordHash($0) } }

  private static func bytes(_ text: String) -> [UInt8]? { try? ByteaText.parseHexadecimal(Array(text.utf8)[...]) }

  /// Whether both stand for the same records. A restored cluster has another id and continues the log.
  func hasRecords(of head: LogHead) -> Bool {
    let other = HeadFile(head)
    return (count, recordIndex, chainHash, root, firstIndex)
      == (other.count, other.recordIndex, other.chainHash, other.root, other.firstIndex)
  }

  /// - Parameter head: of the permanent tree, as in a proof.
  func hasPermanentRecords(of head: LogHead) -> Bool {
    permanentCount == head.count && permanentRoot == head.root.description
  }

  /// Reads a file written by `kunlog log head --json`, and checks its signature.
  static func read(_ path: String) throws -> HeadFile {
    let file: HeadFile
    do {
      file = try JSONDecoder().decode(HeadFile.self, from: Data(try FileSystem.read(path)))
    } catch let error as FileError {
      throw ValidationError("\(error)")
    } catch { throw ValidationError("\(path) is not a head as written by 'kunlog log head --json'.") }
    guard file.checkpoint == nil || file.signed?.isValid() == true else {
      throw LogDamaged(description: "The head in \(path) does not match its signature: the file was changed.")
    }
    return file
  }

  var json: String { JSONOutput.text(self) }
}
