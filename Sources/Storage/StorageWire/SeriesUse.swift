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
  package let preparation: PrepareMessage?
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
    preparation = fields.nested(12) { PrepareMessage(&$0) }
    (slot, sequence) = (fields.uint32(13), fields.integer(14))
    let number = Int(Int32(truncatingIfNeeded: fields.integer(15)))
    method = Kunlog_Storage_V1_SeriesMethod(rawValue: number) ?? .UNRECOGNIZED(number)
    while let label = fields.label(30) { labels.append(label) }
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
    preparation = wire.hasPrepare ? PrepareMessage(wire: wire.prepare) : nil
    labels = wire.labels.map { ChangeLabel(wire: $0) }
  }
}
