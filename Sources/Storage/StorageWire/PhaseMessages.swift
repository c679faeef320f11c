import Metadata
import MetadataWire
import ProtocolStorage
import RPC
import SwiftProtobuf
import WireFormat

/// The message `PrepareRequest`, coded by hand. storage.proto describes the fields.
package struct PrepareMessage: Sendable, Equatable {
  package var clusterID: [UInt8] = []
  package var shardID: UInt32 = 0
  package var transactionID: [UInt8] = []
  package let id: GlobalTransactionID
  package let participants: [ShardID]
  package let timeMicroseconds: Int64
  package var keepsLocks = false

  package init(_ id: GlobalTransactionID, participants: [ShardID], timeMicroseconds: Int64) {
    (self.id, self.participants, self.timeMicroseconds) = (id, participants, timeMicroseconds)
  }

  package init(decoding bytes: [UInt8]) throws(RPCError) {
    if let usual = readWhole(bytes, Self.init) { self = usual } else { self.init(wire: try generated(bytes)) }
  }

  init(_ fields: inout FieldReader) {
    (clusterID, shardID, transactionID) = (fields.array(1), fields.uint32(2), fields.array(3))
    id = fields.transactionID(4)
    participants = fields.shards(5)
    (timeMicroseconds, keepsLocks) = (Int64(bitPattern: fields.integer(6)), fields.flag(7))
  }

  package init(wire: Kunlog_Storage_V1_PrepareRequest) {
    (clusterID, shardID, transactionID) = (Array(wire.clusterID), wire.shardID, Array(wire.transactionID))
    id = GlobalTransactionID(wire: wire.globalTransaction)
    participants = wire.participants.map { ShardID(rawValue: $0) }
    (timeMicroseconds, keepsLocks) = (wire.timeMicroseconds, wire.keepsLocks)
  }

  package var encoded: [UInt8] {
    var fields = FieldWriter()
    write(to: &fields)
    return fields.bytes
  }

  package func write(to fields: inout FieldWriter) {
    fields.array(1, clusterID)
    fields.integer(2, UInt64(shardID))
    fields.array(3, transactionID)
    fields.transactionID(4, id)
    fields.shards(5, participants)
    fields.integer(6, UInt64(bitPattern: timeMicroseconds))
    fields.flag(7, keepsLocks)
  }
}

/// The same for `FinishRequest`.
package struct FinishMessage: Sendable, Equatable {
  package var clusterID: [UInt8] = []
  package var shardID: UInt32 = 0
  package let id: GlobalTransactionID
  package var transactionID: [UInt8] = []
  package let outcome: TransactionOutcome
  package let decisionIndex: UInt64

  package init(_ id: GlobalTransactionID, _ outcome: TransactionOutcome, decisionIndex: UInt64) {
    (self.id, self.outcome, self.decisionIndex) = (id, outcome, decisionIndex)
  }

  package init(decoding bytes: [UInt8]) throws(RPCError) {
    if let usual = readWhole(bytes, Self.init) { self = usual } else { self.init(wire: try generated(bytes)) }
  }

  private init(_ fields: inout FieldReader) {
    (clusterID, shardID, id) = (fields.array(1), fields.uint32(2), fields.transactionID(3))
    (transactionID, outcome, decisionIndex) = (fields.array(4), fields.flag(5) ? .commit : .abort, fields.integer(6))
  }

  package init(wire: Kunlog_Storage_V1_FinishRequest) {
    (clusterID, shardID, transactionID) = (Array(wire.clusterID), wire.shardID, Array(wire.transactionID))
    id = GlobalTransactionID(wire: wire.globalTransaction)
    (outcome, decisionIndex) = (wire.commit ? .commit : .abort, wire.decisionIndex)
  }

  package var encoded: [UInt8] {
    var fields = FieldWriter()
    fields.array(1, clusterID)
    fields.integer(2, UInt64(shardID))
    fields.transactionID(3, id)
    fields.array(4, transactionID)
    fields.flag(5, outcome == .commit)
    fields.integer(6, decisionIndex)
    return fields.bytes
  }
}

extension Kunlog_Storage_V1_PrepareResponse {
  /// Only a success is coded by hand.
  package init(decoding bytes: [UInt8]) throws(RPCError) {
    self.init()
    if case let index?? = readWhole(bytes, { $0.optional(1) }) {
      preparedIndex = index
    } else {
      self = try generated(bytes)
    }
  }

  package func encoded() throws -> [UInt8] {
    guard case .preparedIndex(let index) = kind else { return try serializedBytes() }
    var fields = FieldWriter()
    fields.optional(1, index)
    return fields.bytes
  }
}

extension Kunlog_Storage_V1_FinishResponse {
  /// The encoded answer `finished`.
  package static let success: [UInt8] = [1 << 3, 1]

  package init(decoding bytes: [UInt8]) throws(RPCError) {
    self.init()
    if bytes == Self.success { finished = true } else { self = try generated(bytes) }
  }
}

/// nil: the generated code has to decode it.
private func readWhole<Value>(_ bytes: [UInt8], _ read: (inout FieldReader) -> Value) -> Value? {
  bytes.withUnsafeBytes {
    var fields = FieldReader($0)
    let value = read(&fields)
    return fields.isComplete ? .some(value) : .none
  }
}

private func generated<Wire: Message>(_ bytes: [UInt8]) throws(RPCError) -> Wire {
  do { return try Wire(serializedBytes: bytes) } catch {
    throw RPCError(.invalidArgument, "a \(Wire.protoMessageName) is malformed")
  }
}
