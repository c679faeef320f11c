import BinaryCoding
import Metadata
import ProtocolMetadata
import WireFormat

/// The message `AppendRequest` of service.proto, coded by hand.
package struct AppendMessage: Sendable, Equatable {
  /// Empty if the client does not know it yet.
  package var clusterID: [UInt8]
  package var request: AppendRequest
  package var omitsEvents: Bool

  package init(_ request: AppendRequest, clusterID: ClusterID?, omitsEvents: Bool = false) {
    (self.request, self.clusterID, self.omitsEvents) = (request, clusterID?.rawValue ?? [], omitsEvents)
  }

  /// An error is a value here, because it must not end the call before earlier messages are handled.
  package static func decode(_ bytes: UnsafeRawBufferPointer) -> Result<Self, WireError> {
    do throws(WireError) { return .success(try Self(bytes)) } catch { return .failure(error) }
  }

  /// The same with `AppendRequest.digest`, for the meta node.
  package static func received(_ bytes: UnsafeRawBufferPointer) -> Result<Self, WireError> {
    guard case .success(var message) = decode(bytes) else { return decode(bytes) }
    if message.request.needsDigest { message.request.digest = digest(bytes) }
    return .success(message)
  }

  /// Of the bytes that the client has sent, because another meta node might encode the commands in another way.
  private static func digest(_ bytes: UnsafeRawBufferPointer) -> RecordHash? {
    var (fields, hasher, hasCommands) = (FieldReader(bytes), SHA256(), false)
    _ = (fields.slice(1), fields.slice(2), fields.slice(3), fields.optional(4))
    while let precondition = fields.slice(5) { hasher.update(precondition) }
    while let command = fields.slice(6) {
      hasher.update(command)
      hasCommands = true
    }
    return hasCommands ? RecordHash(hasher.finish()) : nil
  }

  private init(_ bytes: UnsafeRawBufferPointer) throws(WireError) {
    var fields = FieldReader(bytes)
    clusterID = fields.array(1)
    request = AppendRequest(
      principal: fields.string(2), requestID: fields.nested(3) { RequestID(&$0) }, cause: fields.optional(4),
      commands: try Command.list(6, &fields))
    omitsEvents = fields.flag(7)
    (request.loopEpoch, request.knownIndex) = (fields.integer(9), fields.integer(15))
    if !fields.isComplete || request.cause == 0 { try decodeUnusual(bytes) }
  }

  @inline(never) private mutating func decodeUnusual(_ bytes: UnsafeRawBufferPointer) throws(WireError) {
    let wire: Kunlog_Metadata_V1_AppendRequest = try decoded(Array(bytes), "request")
    (clusterID, request, omitsEvents) = ([UInt8](wire.clusterID), try AppendRequest(wire: wire), wire.omitEvents)
  }

  /// The bytes, which every attempt of the request sends.
  package func encoded() throws(WireError) -> [UInt8] {
    guard request.preconditions.isEmpty, request.basis == nil, request.managerEpoch == nil else {
      return try encodeUnusual()
    }
    var fields = FieldWriter(capacity: 900)
    fields.array(1, clusterID)
    fields.string(2, request.principal)
    if let id = request.requestID { fields.nested(3, id.write) }
    fields.integer(4, request.cause ?? 0)
    for command in request.commands { try command.write(6, to: &fields) }
    fields.flag(7, omitsEvents)
    fields.integer(9, request.loopEpoch)
    fields.integer(15, request.knownIndex)
    return fields.bytes
  }

  @inline(never) private func encodeUnusual() throws(WireError) -> [UInt8] {
    var wire = request.wire(clusterID: nil)
    (wire.clusterID, wire.omitEvents) = (.init(clusterID), omitsEvents)
    return try bytes(of: wire)
  }
}

/// The message `AppendResponse` of service.proto, coded by hand.
package enum AppendResponse: Sendable, Equatable {
  case appended(index: UInt64, events: [Event], areEventsCompacted: Bool)
  indirect case rejected(Rejection)
  /// 0 and empty if no leader is known.
  case notLeader(leaderID: UInt64, address: String)

  /// An error is a value here, because it must not end the call before earlier messages are handled.
  package static func decode(_ bytes: UnsafeRawBufferPointer) -> Result<Self, WireError> {
    do throws(WireError) { return .success(try Self(bytes)) } catch { return .failure(error) }
  }

  private init(_ bytes: UnsafeRawBufferPointer) throws(WireError) {
    var union = FieldReader(bytes)
    if var fields = union.slice(1).map(FieldReader.init), union.isComplete {
      let (index, events) = (fields.integer(1), try Event.list(2, &fields))
      self = .appended(index: index, events: events, areEventsCompacted: fields.flag(3))
      if fields.isComplete { return }
    }
    self = try Self.unusual(bytes)
  }

  @inline(never) private static func unusual(_ bytes: UnsafeRawBufferPointer) throws(WireError) -> AppendResponse {
    try AppendResponse(wire: try decoded(Array(bytes), "answer"))
  }

  package init(wire: Kunlog_Metadata_V1_AppendResponse) throws(WireError) {
    switch wire.kind {
    case .appended(let wire):
      let events = try mapped(wire.events, Event.init(wire:))
      self = .appended(index: wire.index, events: events, areEventsCompacted: wire.eventsCompacted)
    case .rejected(let wire): self = .rejected(Rejection(wire: wire))
    case .notLeader(let wire): self = .notLeader(leaderID: wire.leaderNodeID, address: wire.leaderAddress)
    case nil: throw .malformed("answer of an unknown kind")
    }
  }

  package func write(to union: inout FieldWriter) {
    switch self {
    case .appended(let index, let events, let areEventsCompacted):
      union.nested(1) { fields in
        fields.integer(1, index)
        do { for event in events { try event.write(2, to: &fields) } } catch {
          preconditionFailure("the events of record \(index) were encoded before")
        }
        fields.flag(3, areEventsCompacted)
      }
    case .rejected(let rejection):
      union.nested(2) { fields in
        fields.string(1, rejection.sqlState.rawValue)
        fields.string(2, rejection.message)
        fields.string(3, rejection.detail ?? "")
        fields.string(4, rejection.hint ?? "")
      }
    case .notLeader(let leader, let address):
      union.nested(3) { fields in
        fields.integer(1, leader)
        fields.string(2, address)
      }
    }
  }
}
