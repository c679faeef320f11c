import Coordination
import Metadata
import ProtocolStorage
import RPC

/// An `ExecuteResponse`. The most frequent one is read without protobuf's generic decoder.
package enum ShardResponse: Sendable, Equatable {
  /// The only response to a short read.
  case allRows(count: Int, values: [UInt8], clock: Timestamp)
  case message(Kunlog_Storage_V1_ExecuteResponse)

  package init(_ bytes: UnsafeRawBufferPointer) throws(RPCError) {
    var fields = FieldReader(bytes)
    if fields.number(7) == 1, let count = fields.number(8).flatMap(UInt32.init(exactly:)),
      case let values = fields.bytes(9),
      var time = fields.bytes(10).map(FieldReader.init),
      case let clock = Timestamp(metadataIndex: time.number(1) ?? 0, microseconds: time.number(2) ?? 0), time.isAtEnd,
      fields.isAtEnd
    {
      self = .allRows(count: Int(count), values: values.map { [UInt8]($0) } ?? [], clock: clock)
    } else {
      self = .message(try decodeMessage(Kunlog_Storage_V1_ExecuteResponse.self, bytes))
    }
  }
}
