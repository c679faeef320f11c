import Metadata
import ProtocolMetadata
import WireFormat

/// The part of a record that a leader writes: the bytes that every replica logs, and over which the chain is computed
/// (`RecordBody` in record.proto). Every replica reads every record, so they are coded by hand, as are frequent events.
package struct RecordBody: Sendable, Hashable {
  /// `events` in record.proto.
  private static let eventsField: UInt64 = 5
  /// See `Record`.
  package var timeMicroseconds: Int64
  /// See `Record`.
  package var principal: String
  /// See `Record`.
  package var requestID: RequestID?
  /// See `Record`.
  package var requestDigest: UInt64 = 0
  /// See `Record`.
  package var cause: UInt64?
  /// See `Record`.
  package var events: [Event]
  /// See `Record`.
  package var previousIndex: UInt64
  /// See `Record`.
  package var previousHash: RecordHash

  /// A body that continues the record with this index and hash.
  package init(
    after previousIndex: UInt64, _ previousHash: RecordHash, timeMicroseconds: Int64, principal: String,
    requestID: RequestID?, cause: UInt64?, events: [Event]
  ) {
    self.timeMicroseconds = timeMicroseconds
    self.principal = principal
    self.requestID = requestID
    self.cause = cause
    self.events = events
    self.previousIndex = previousIndex
    self.previousHash = previousHash
  }

  /// The body of a record.
  package init(_ record: Record) {
    self.init(
      after: record.previousIndex, record.previousHash, timeMicroseconds: record.timeMicroseconds,
      principal: record.principal, requestID: record.requestID, cause: record.cause, events: record.events)
    requestDigest = record.requestDigest
  }

  /// The bytes to log: the secrets, if there are any, then the body with their seals.
  package func encoded() throws(WireError) -> [UInt8] {
    guard let sealed = events.mappingSecrets({ text, _ in SealedText.seal(of: text) }) else {
      return try encoded(events)
    }
    let secrets = events.secrets.filter { SealedText.seal(of: $0) != $0 }
    return [0] + Array(secrets.joined(separator: "\n").utf8) + [0] + (try encoded(sealed))
  }

  private func encoded(_ events: [Event]) throws(WireError) -> [UInt8] {
    var writer = FieldWriter(capacity: 900)
    writer.integer(1, UInt64(bitPattern: timeMicroseconds))
    writer.string(2, principal)
    if let requestID { writer.nested(3, requestID.write) }
    writer.integer(4, cause ?? 0)
    for event in events { try event.write(RecordBody.eventsField, to: &writer) }
    writer.integer(6, previousIndex)
    writer.nested(7) { hash in previousHash.withBytes { hash.append($0) } }
    writer.integer(8, requestDigest)
    return writer.bytes
  }

  /// From the logged bytes.
  package init(decoding bytes: [UInt8]) throws(WireError) {
    let result: Result<RecordBody, WireError> = bytes.withUnsafeBytes { buffer in
      do throws(WireError) {
        let length = RecordHash.secretsLength(in: buffer)
        var body = try RecordBody(reading: UnsafeRawBufferPointer(rebasing: buffer[length...]))
        if length > 0 { try body.restore(secrets: String(decoding: buffer[1..<length - 1], as: UTF8.self)) }
        return .success(body)
      } catch { return .failure(error) }
    }
    self = try result.get()
  }

  @inline(never) private mutating func restore(secrets lines: String) throws(WireError) {
    let secrets = lines.split(separator: "\n", omittingEmptySubsequences: false).map(String.init)
    let seals = Set(events.secrets)
    guard secrets.allSatisfy({ SealedText.isGenuine($0) && seals.contains(SealedText.seal(of: $0)) }) else {
      throw .corrupt("record: a secret does not match its seal")
    }
    let bySeal = Dictionary(secrets.map { (SealedText.seal(of: $0), $0) }) { first, _ in first }
    events = events.mappingSecrets { text, _ in bySeal[text] ?? text } ?? events
  }

  private init(reading bytes: UnsafeRawBufferPointer) throws(WireError) {
    var fields = FieldReader(bytes)
    timeMicroseconds = Int64(bitPattern: fields.integer(1))
    principal = fields.string(2)
    requestID = fields.nested(3) { RequestID(&$0) }
    cause = fields.integer(4)
    events = try Event.list(Self.eventsField, &fields)
    previousIndex = fields.integer(6)
    let hash = fields.slice(7).flatMap { RecordHash($0) }
    previousHash = hash ?? .zero
    requestDigest = fields.integer(8)
    if !fields.isComplete || hash == nil { try decodeUnusual(bytes) }
    if cause == 0 { cause = nil }
    guard !events.isEmpty else { throw .malformed("record without events") }
  }

  @inline(never) private mutating func decodeUnusual(_ bytes: UnsafeRawBufferPointer) throws(WireError) {
    let wire: Kunlog_Metadata_V1_RecordBody = try decoded(Array(bytes), "record")
    let events = try mapped(wire.events, Event.init(wire:))
    guard let hash = RecordHash([UInt8](wire.previousHash)) else {
      throw .malformed("record without its predecessor's hash")
    }
    self = RecordBody(
      after: wire.previousIndex, hash, timeMicroseconds: wire.timeMicroseconds, principal: wire.principal,
      requestID: wire.hasRequestID ? RequestID(wire: wire.requestID) : nil, cause: wire.cause, events: events)
    requestDigest = wire.requestDigest
  }
}
