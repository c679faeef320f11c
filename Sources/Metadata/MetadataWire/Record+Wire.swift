import Metadata
import ProtocolMetadata
import SwiftProtobuf

extension RequestID {
  /// Converts to protobuf.
  package var wire: Kunlog_Metadata_V1_RequestID {
    .with {
      $0.client = client
      $0.sequence = sequence
    }
  }

  /// Converts from protobuf.
  package init(wire: Kunlog_Metadata_V1_RequestID) { self.init(client: wire.client, sequence: wire.sequence) }
}

extension Record {
  /// Decodes a record from its position and bytes in the log.
  package init(body bytes: [UInt8], index: UInt64, term: UInt64) throws(WireError) {
    self.init(
      try RecordBody(decoding: bytes), index: index, term: term,
      hash: RecordHash.of(index: index, term: term, body: bytes))
  }

  /// The record with this body, whose hash is known.
  package init(_ body: RecordBody, index: UInt64, term: UInt64, hash: RecordHash) {
    self.init(
      index: index, term: term, previousIndex: body.previousIndex, timeMicroseconds: body.timeMicroseconds,
      principal: body.principal, requestID: body.requestID, cause: body.cause, events: body.events,
      previousHash: body.previousHash, hash: hash)
    requestDigest = body.requestDigest
  }
}

/// Encodes a message. Fails only for missing required fields, which proto3 does not have, or beyond 2 GB.
func bytes(of message: some Message) throws(WireError) -> [UInt8] {
  do { return try message.serializedBytes() } catch { throw .malformed("message to encode: \(error)") }
}

/// Decodes a message.
func decoded<M: Message>(_ bytes: [UInt8], _ what: String) throws(WireError) -> M {
  do { return try M(serializedBytes: bytes) } catch { throw .malformed(what) }
}
