import Coordination
import Metadata
import MetadataWire
import ProtocolStorage
import RPC
import StorageModel
import WireFormat

/// A received `SeriesRequest`, decoded by hand. storage.proto describes the fields.
package struct SeriesUse: Equatable {
  package let plan: UInt32
  package let definition: [UInt8]
  package let metadataIndex: UInt64
  package let transactionID: [UInt8]
  package let parameters: [UInt8]
  package let transactionTimeMicroseconds: Int64
  package let statementTimeMicroseconds: Int64
  package let readAt: Timestamp?
  package let clock: Timestamp?
  package let savepoints: [UInt32]
  package private(set) var furtherParameters: [[UInt8]] = []
  /// At most one element. An optional of a generated type would make every request slow to copy.
  package private(set) var preparations: [Kunlog_Storage_V1_PrepareRequest] = []
  package let slot: UInt32
  package let sequence: UInt64
  package let method: Kunlog_Storage_V1_SeriesMethod
  package private(set) var labels: [ChangeLabel] = []

  package init(_ bytes: UnsafeRawBufferPointer) throws(RPCError) {
    var fields = FieldReader(bytes)
    self.init(&fields)
    if !fields.isComplete { self = try Self(unusual: bytes) }
  }

  private init(_ fields: inout FieldReader) {
    (plan, definition, metadataIndex) = (fields.uint32(1), fields.array(2), fields.integer(3))
    (transactionID, parameters) = (fields.array(4), fields.array(5))
    transactionTimeMicroseconds = Int64(bitPattern: fields.integer(6))
    statementTimeMicroseconds = Int64(bitPattern: fields.integer(7))
    (readAt, clock) = (fields.timestamp(8), fields.timestamp(9))
    savepoints = fields.packed(10) { UInt32(truncatingIfNeeded: $0) }
    while let further = fields.slice(11) { furtherParameters.append([UInt8](further)) }
    preparations = fields.nested(12, Self.preparations) ?? []
    (slot, sequence) = (fields.uint32(13), fields.integer(14))
    let number = Int(Int32(truncatingIfNeeded: fields.integer(15)))
    method = Kunlog_Storage_V1_SeriesMethod(rawValue: number) ?? .UNRECOGNIZED(number)
    while let label = fields.label(30) { labels.append(label) }
  }

  @inline(never) private static func preparations(_ fields: inout FieldReader) -> [Kunlog_Storage_V1_PrepareRequest] {
    var request = Kunlog_Storage_V1_PrepareRequest()
    request.globalTransaction = fields.transactionID(4).storageWire
    request.participants = fields.packed(5) { UInt32(truncatingIfNeeded: $0) }
    request.timeMicroseconds = Int64(bitPattern: fields.integer(6))
    return [request]
  }

  @inline(never) private init(unusual bytes: UnsafeRawBufferPointer) throws(RPCError) {
    self.init(wire: try decodeMessage(Kunlog_Storage_V1_SeriesRequest.self, bytes))
  }

  package init(wire: Kunlog_Storage_V1_SeriesRequest) {
    (plan, definition, metadataIndex) = (wire.plan, Array(wire.definition), wire.metadataIndex)
    (transactionID, parameters) = (Array(wire.transactionID), Array(wire.parameters))
    transactionTimeMicroseconds = wire.transactionTimeMicroseconds
    statementTimeMicroseconds = wire.statementTimeMicroseconds
    readAt = wire.hasReadAt ? Timestamp(wire: wire.readAt) : nil
    clock = wire.hasClock ? Timestamp(wire: wire.clock) : nil
    (savepoints, slot, sequence, method) = (wire.savepoints, wire.slot, wire.sequence, wire.method)
    furtherParameters = wire.furtherParameters.map { Array($0) }
    preparations = wire.hasPrepare ? [wire.prepare] : []
    labels = wire.labels.map { ChangeLabel(wire: $0) }
  }
}
