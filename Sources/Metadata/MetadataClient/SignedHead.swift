import BinaryCoding
import EventLoop
import Metadata
import MetadataWire
import ProtocolMetadata
import SQLTypes

/// A head with its checkpoint: a signed note in the format of c2sp.org/tlog-checkpoint, about the permanent tree.
package struct SignedHead: Sendable, Equatable {
  package var head: LogHead
  /// Empty if the head is not signed.
  package var checkpoint: String
  package var publicKey: [UInt8]

  package init(_ head: LogHead, checkpoint: String = "", publicKey: [UInt8] = []) {
    (self.head, self.checkpoint, self.publicKey) = (head, checkpoint, publicKey)
  }

  /// - Parameter older: for an export.
  package init?(signing head: LogHead, older: OlderDigest? = nil, privateKey: [UInt8]) {
    self.init(head, publicKey: Ed25519.publicKey(of: privateKey) ?? [])
    guard let signature = Ed25519.signature(of: Array(text(older).utf8), privateKey: privateKey) else { return nil }
    checkpoint = note(older, signature)
  }

  /// Whether the checkpoint says exactly this head, and its key has signed it.
  package func isValid(older: OlderDigest? = nil) -> Bool {
    guard let word = checkpoint.split(separator: " ").last?.dropLast(), let bytes = Base64.decode(word) else {
      return false
    }
    let signature = Array(bytes.dropFirst(4))
    return checkpoint.utf8.elementsEqual(note(older, signature).utf8)
      && Ed25519.isValid(signature, of: Array(text(older).utf8), publicKey: publicKey)
  }

  private var origin: String { "kunlog/" + ByteaText.hexadecimal(head.clusterID.rawValue) }

  private func text(_ older: OlderDigest?) -> String {
    let lines = [
      origin, "\(head.permanentCount)", Base64.encode(head.permanentRoot.bytes),
      "records \(head.count) \(head.firstIndex) \(head.recordIndex) \(head.root) \(head.chainHash)", older?.line,
    ]
    return lines.compactMap { $0.map { $0 + "\n" } }.joined()
  }

  private func note(_ older: OlderDigest?, _ signature: [UInt8]) -> String {
    var keyID = SHA256()
    keyID.update(Array(origin.utf8) + [10, 1] + publicKey)
    return text(older) + "\n\u{2014} \(origin) \(Base64.encode(Array(keyID.finish().prefix(4)) + signature))\n"
  }

  /// Converts to protobuf.
  package var wire: Kunlog_Metadata_V1_LogHead {
    var wire = head.wire
    (wire.checkpoint, wire.key) = (checkpoint, .init(publicKey))
    return wire
  }

  /// Converts from protobuf.
  package init(wire: Kunlog_Metadata_V1_LogHead) throws(WireError) {
    self.init(try LogHead(wire: wire), checkpoint: wire.checkpoint, publicKey: [UInt8](wire.key))
  }
}

/// Covers an export's records from before the permanent tree. No tree shows whether one of those was left out.
package struct OlderDigest: Sendable {
  private let treeCount: UInt64
  private var hasher = SHA256()

  package init(treeCount: UInt64) { self.treeCount = treeCount }

  package mutating func add(_ hash: RecordHash, isProved: Bool) { hasher.update(hash.bytes + [isProved ? 1 : 0]) }

  fileprivate var line: String {
    var hasher = hasher
    return "older \(treeCount) \(ByteaText.hexadecimal(hasher.finish()))"
  }
}

extension SigningKeys {
  /// Makes a new key, which the current one endorses if its secret is known.
  package func rotation() -> [Command] {
    let secret = (0..<32).map { _ in UInt8.random(in: 0...255) }
    var key = Key(publicKey: Ed25519.publicKey(of: secret) ?? [], endorsement: [])
    key.endorsement = privateKey.flatMap { Ed25519.signature(of: key.endorsedText, privateKey: $0) } ?? []
    return commands(adding: key, privateKey: secret)
  }
}
