import Metadata
import ProtocolMetadata

/// How much a caller gets of the secrets in records and images. Each case hides more than the one before.
package enum Disclosure: Sendable, Hashable, CaseIterable {
  /// For nodes and admins that ask for secrets.
  case secrets
  /// All that the hashes cover: seals, and the verifiers and passwords that older versions have recorded.
  case hashed
  /// For operators and readers.
  case withoutPasswords
  /// For the console, and for subscribers that do not follow roles.
  case withoutVerifiers

  /// A call with this metadata gets `withoutVerifiers`, unless it asks for secrets.
  package static let waiverName = "kunlog-without-verifiers"
}

extension Image {
  package func disclosed(_ disclosure: Disclosure) -> Image {
    switch disclosure {
    case .secrets: self
    case .hashed: mappingSecrets { text, _ in SealedText.seal(of: text) }
    case .withoutPasswords: disclosed(.hashed).masked
    case .withoutVerifiers:
      mappingSecrets { text, _ in SealedText.isSealed(text) ? SealedText.seal(of: text) : "" }.masked
    }
  }
}

/// A record as transmitted: its position, its hash, and the body as logged.
extension Kunlog_Metadata_V1_SealedRecord {
  /// From the logged bytes, without their secrets.
  package init(index: UInt64, term: UInt64, hash: RecordHash, body: [UInt8]) {
    self.init()
    (self.index, self.term) = (index, term)
    self.hash = hash.withBytes { .init($0) }
    self.body = .init(body.dropFirst(body.withUnsafeBytes(RecordHash.secretsLength)))
  }

  /// The same without what an older version has recorded and the caller must not see.
  package func disclosed(_ disclosure: Disclosure) throws(WireError) -> Self {
    guard disclosure == .withoutPasswords || disclosure == .withoutVerifiers else { return self }
    var content = try RecordBody(decoding: [UInt8](body))
    let hidden =
      disclosure == .withoutVerifiers
      ? content.events.mappingSecrets { text, _ in SealedText.isSealed(text) ? text : "" } : nil
    guard hidden != nil || content.events.contains(where: { $0.masked != nil }) else { return self }
    content.events = (hidden ?? content.events).map { $0.masked ?? $0 }
    var masked = self
    (masked.body, masked.isMasked) = (.init(try content.encoded()), true)
    return masked
  }

  /// The record, after its hash was checked against its content; that of a masked record cannot be checked. The reader
  /// must check that it continues its chain.
  package func opened() throws(WireError) -> Record {
    var record = try Record(body: [UInt8](body), index: index, term: term)
    record.isUnproved = isUnproved
    if isMasked, record.holdsPassword || record.events.secrets.contains(""), let logged = RecordHash([UInt8](hash)) {
      record.hash = logged
    }
    guard hash.elementsEqual(record.hash.bytes) else {
      throw .corrupt("record \(index): its hash does not match its content")
    }
    return record
  }
}
