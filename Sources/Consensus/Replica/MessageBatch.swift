import ProtocolRaft
import RPC
import Raft
import WireFormat

/// A received `ExchangeRequest`. The messages of a busy group are coded by hand, the others by the generated code.
package struct MessageBatch: Sendable {
  /// At most one element. An optional would make every batch as large as a hello.
  private var hellos: [Kunlog_Raft_V1_Hello] = []
  /// Without their sender and receiver, which the stream identifies.
  package private(set) var messages: [Message] = []

  var hello: Kunlog_Raft_V1_Hello? { hellos.first }

  package init(_ bytes: UnsafeRawBufferPointer) throws(RPCError) {
    var fields = FieldReader(bytes)
    while let content = fields.slice(2) {
      if let message = Message(frequent: content) { messages.append(message) } else { try addRare(content) }
    }
    if !fields.isComplete { try decodeUnusual(bytes) }
  }

  // These two are not inlined, or every batch would look the generated types up.
  @inline(never) private mutating func addRare(_ bytes: UnsafeRawBufferPointer) throws(RPCError) {
    try add(try decodeMessage(Kunlog_Raft_V1_Message.self, bytes))
  }

  @inline(never) private mutating func decodeUnusual(_ bytes: UnsafeRawBufferPointer) throws(RPCError) {
    let request = try decodeMessage(Kunlog_Raft_V1_ExchangeRequest.self, bytes)
    (hellos, messages) = (request.hasHello ? [request.hello] : [], [])
    for wire in request.messages { try add(wire) }
  }

  private mutating func add(_ wire: Kunlog_Raft_V1_Message) throws(RPCError) {
    do throws(MalformedMessage) { messages.append(try Message(wire: wire, from: 0, to: 0)) } catch {
      throw RPCError(.invalidArgument, error.description)
    }
  }
}

extension Message {
  /// Adds the message to an `ExchangeRequest`.
  package func write(to batch: inout FieldWriter) {
    switch body {
    case .appendRequest(let request):
      let size = request.entries.reduce(0) { $0 + 8 + $1.payload.count }
      write(6, expectedBytes: size, to: &batch) { fields in
        fields.integer(1, request.previousIndex)
        fields.integer(2, request.previousTerm)
        fields.integer(3, request.commitIndex)
        fields.integer(4, request.round)
        if size > 0 { fields.nested(6, expectedBytes: size) { request.writeEntries(to: &$0) } }
      }
    case .appendAccepted(let match, let round):
      write(7, to: &batch) { fields in
        fields.integer(1, match)
        fields.integer(2, round)
      }
    case .commitAdvanced(let commit): write(11, to: &batch) { $0.integer(1, commit) }
    case .heartbeatRequest(let commit, let round): writeHeartbeat(9, commit: commit, round: round, to: &batch)
    case .leaseRequest(let commit, let round, let milliseconds, let end):
      writeHeartbeat(9, commit: commit, round: round, lease: (milliseconds, end), to: &batch)
    case .heartbeatResponse(let round): writeHeartbeat(10, round: round, to: &batch)
    case .leaseGranted(let round, let end): writeHeartbeat(10, round: round, lease: (0, end), to: &batch)
    default: writeRare(to: &batch)
    }
  }

  private func writeHeartbeat(
    _ member: UInt64, commit: UInt64 = 0, round: UInt64, lease: (milliseconds: UInt64, end: UInt64) = (0, 0),
    to batch: inout FieldWriter
  ) {
    write(member, to: &batch) { fields in
      fields.integer(1, commit)
      fields.integer(2, round)
      fields.integer(4, lease.milliseconds)
      fields.fixed64(5, lease.end)
      fields.integer(8, UInt64(network.latency.usualMilliseconds))
      fields.integer(9, UInt64(network.latency.peakMilliseconds))
      fields.flag(10, network.asksForReach)
      fields.integer(11, UInt64(network.reach))
    }
  }

  @inline(never) private func writeRare(to batch: inout FieldWriter) { batch.message(2, encodeSmall(wire)) }

  private func write(
    _ member: UInt64, expectedBytes: Int = 0, to batch: inout FieldWriter, _ content: (inout FieldWriter) -> Void
  ) {
    let message = batch.begin(2, expectedBytes: expectedBytes)
    batch.integer(1, term)
    batch.nested(member, expectedBytes: expectedBytes, content)
    batch.end(message)
  }

  fileprivate init?(frequent bytes: UnsafeRawBufferPointer) {
    var fields = FieldReader(bytes)
    let term = fields.integer(1)
    var latency = Latency()
    let body: Body? =
      fields.nested(6) { Body.appendRequest(AppendRequest(&$0)) }
      ?? fields.nested(7) { Body.appendAccepted(matchIndex: $0.integer(1), round: $0.integer(2)) }
      ?? fields.nested(9) { Body(heartbeatRequest: &$0, &latency) }
      ?? fields.nested(10) { Body(heartbeatResponse: &$0) }
      ?? fields.nested(11) { Body.commitAdvanced(commitIndex: $0.integer(1)) }
    guard let body, fields.isComplete else { return nil }
    self.init(from: 0, to: 0, term: term, body: body)
    network.latency = latency
  }
}

extension Message.Body {
  /// A longer lease could overflow.
  static var maximumLeaseMilliseconds: UInt64 { UInt64(UInt32.max) }

  fileprivate init(heartbeatRequest fields: inout FieldReader, _ latency: inout Latency) {
    let (commit, round) = (fields.integer(1), fields.integer(2))
    let (milliseconds, end) = (fields.integer(4), fields.fixed64(5))
    if milliseconds > Self.maximumLeaseMilliseconds { fields.reject() }
    latency.usualMilliseconds = UInt16(clamping: fields.uint32(8))
    latency.peakMilliseconds = UInt16(clamping: fields.uint32(9))
    self =
      milliseconds == 0
      ? .heartbeatRequest(commitIndex: commit, round: round)
      : .leaseRequest(commitIndex: commit, round: round, milliseconds: milliseconds, end: end)
  }

  fileprivate init(heartbeatResponse fields: inout FieldReader) {
    let (round, end) = (fields.integer(2), fields.fixed64(5))
    self = end == 0 ? .heartbeatResponse(round: round) : .leaseGranted(round: round, end: end)
  }
}

extension Message.AppendRequest {
  /// A higher index could overflow.
  static var maximumIndex: UInt64 { .max / 2 }

  /// Writes an `EntryBatch`.
  func writeEntries(to batch: inout FieldWriter) {
    for entry in entries {
      batch.nested(1, expectedBytes: entry.payload.count) { fields in
        fields.integer(1, entry.term)
        fields.integer(2, UInt64(entry.kind.rawValue))
        fields.array(3, entry.payload)
      }
    }
  }

  fileprivate init(_ fields: inout FieldReader) {
    self.init(
      previousIndex: fields.integer(1), previousTerm: fields.integer(2), commitIndex: fields.integer(3),
      round: fields.integer(4), entries: [])
    if previousIndex > Self.maximumIndex { fields.reject() }
    var index = previousIndex
    func entry(_ fields: inout FieldReader) -> Entry {
      let (term, kind) = (fields.integer(1), Entry.Kind(rawValue: UInt8(clamping: fields.integer(2))))
      if kind == nil { fields.reject() }
      index &+= 1
      return Entry(index: index, term: term, kind: kind ?? .command, payload: fields.array(3))
    }
    entries = fields.nested(6) { $0.repeated(1, entry) } ?? []
  }
}
