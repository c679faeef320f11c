import ProtocolRaft
import RPC
import Raft
import Replica
import TestChance
import Testing
import WireFormat

@Suite("Messages on the wire")
struct MessageCodingTests {
  private func wire(_ body: Message.Body) -> Kunlog_Raft_V1_Message {
    Message(from: 1, to: 2, term: 7, body: body).wire
  }

  private func body(_ wire: Kunlog_Raft_V1_Message) throws -> Message.Body {
    try Message(wire: wire, from: 1, to: 2).body
  }

  @Test(
    "What is read is what was written",
    arguments: [
      .heartbeatResponse(round: 4), .promiseQuestion(id: 9), .promiseRecalled(LogPosition(index: 5, term: 3)),
      .promiseAnswer(id: 9, LogPosition(index: 5, term: 3)), .promiseKept, .foreignDisk(recorded: 12),
      .heartbeatRequest(commitIndex: 3, round: 4), .leaseGranted(round: 4, end: 990),
      .leaseRequest(commitIndex: 3, round: 4, milliseconds: 40, end: 990),
      .restOffer(commitIndex: 3, round: 4, milliseconds: 1000), .restAgreed(round: 4),
    ] as [Message.Body])
  func roundTrip(written: Message.Body) throws { #expect(try body(wire(written)) == written) }

  @Test("Heartbeats and their answers carry what the sender has measured")
  func networkReports() throws {
    var request = Message(from: 1, to: 2, term: 7, body: .restOffer(commitIndex: 3, round: 4, milliseconds: 1000))
    request.network.latency = Latency(usualMilliseconds: 170, peakMilliseconds: 240)
    request.network.asksForReach = true
    var response = Message(from: 1, to: 2, term: 7, body: .leaseGranted(round: 4, end: 990))
    response.network.reach = 2
    for message in [request, response] {
      let wire = message.wire
      #expect(try Message(wire: wire, from: 1, to: 2) == message)
    }
  }

  @Test("A batch is coded as protobuf codes it, also when it is damaged")
  func batches() throws {
    var chance = Chance(seed: 1)
    for _ in 0..<200 * Chance.factor {
      let messages = chance.list { Self.anyMessage(&$0) }
      var fields = FieldWriter(capacity: 0)
      for message in messages { message.write(to: &fields) }
      let written = fields.bytes
      let request = Kunlog_Raft_V1_ExchangeRequest.with { $0.messages = messages.map(\.wire) }
      #expect(written == (try request.serializedBytes() as [UInt8]))
      #expect(written.withUnsafeBytes { try? MessageBatch($0).messages } == messages)
      for bytes in chance.variants(of: written) {
        let generated = try? Kunlog_Raft_V1_ExchangeRequest(serializedBytes: bytes).messages.map {
          try Message(wire: $0, from: 0, to: 0)
        }
        #expect(bytes.withUnsafeBytes { try? MessageBatch($0).messages } == generated)
      }
    }
  }

  private static func anyMessage(_ chance: inout Chance) -> Message {
    var message = Message(from: 0, to: 0, term: chance.number(), body: anyBody(&chance))
    switch message.body {
    case .heartbeatRequest, .leaseRequest:
      message.network.latency = Latency(
        usualMilliseconds: UInt16(clamping: chance.number()), peakMilliseconds: UInt16(clamping: chance.number()))
      message.network.asksForReach = chance.pick([false, true])
    case .heartbeatResponse, .leaseGranted: message.network.reach = chance.pick([0, 2])
    default: break
    }
    return message
  }

  private static func anyBody(_ chance: inout Chance) -> Message.Body {
    let (index, round) = (chance.number() / 2, chance.number())
    let entries = (0..<chance.next() % 4).map {
      Entry(
        index: index + 1 + $0, term: chance.number(), kind: chance.pick([.command, .noOp, .configuration]),
        payload: chance.bytes())
    }
    let request = Message.AppendRequest(
      previousIndex: index, previousTerm: chance.number(), commitIndex: chance.number(), round: round, entries: entries)
    return chance.pick([
      .appendRequest(request), .appendAccepted(matchIndex: index, round: round), .commitAdvanced(commitIndex: index),
      .heartbeatResponse(round: round), .heartbeatRequest(commitIndex: index, round: round),
      .leaseRequest(commitIndex: index, round: round, milliseconds: 60, end: index),
      .leaseGranted(round: round, end: index + 1), .restAgreed(round: round),
    ])
  }

  @Test("Entries have the protocol's bytes, and an unknown kind is refused")
  func entries() {
    let entries = [Entry(index: 1, term: 3, kind: .noOp), Entry(index: 2, term: 3, payload: [1, 2, 3])]
    var message = wire(
      .appendRequest(.init(previousIndex: 0, previousTerm: 0, commitIndex: 0, round: 0, entries: entries)))
    let expected: [UInt8] = [0x0a, 4, 0x08, 3, 0x10, 1, 0x0a, 7, 0x08, 3, 0x1a, 3, 1, 2, 3]
    #expect([UInt8](message.appendRequest.entries) == expected)
    message.appendRequest.entries[5] = 9
    #expect(throws: MalformedMessage.self) { try body(message) }
  }

  /// Reads an `EntryBatch` as a follower does.
  private func received(_ batch: [UInt8]) throws -> [Entry]? {
    let request = Kunlog_Raft_V1_ExchangeRequest.with {
      $0.messages = [.with { $0.appendRequest.entries = .init(batch) }]
    }
    let messages = try (request.serializedBytes() as [UInt8]).withUnsafeBytes { try MessageBatch($0).messages }
    guard case .appendRequest(let append) = messages[0].body else { return nil }
    return append.entries
  }

  @Test("Fields of a later version are skipped in entries")
  func laterFields() throws {
    let bytes: [UInt8] = [0x12, 2, 9, 9, 0x0a, 6, 0x08, 5, 0x20, 1, 0x1a, 0, 0x19, 1, 2, 3, 4, 5, 6, 7, 8]
    #expect(try received(bytes) == [Entry(index: 1, term: 5)])
    #expect(try received([]) == [])
  }

  @Test("Truncated and malformed entries are refused")
  func malformedEntries() throws {
    let entries = [
      Entry(index: 1, term: 3, kind: .noOp), Entry(index: 2, term: 3, payload: [1, 2, 3]),
      Entry(index: 3, term: 300, payload: [UInt8](repeating: 7, count: 200)),
      Entry(index: 4, term: 0, kind: .configuration, payload: [0]),
    ]
    let request = Message.AppendRequest(previousIndex: 0, previousTerm: 0, commitIndex: 0, round: 0, entries: entries)
    let whole = [UInt8](wire(.appendRequest(request)).appendRequest.entries)
    #expect(try received(whole) == entries)
    for count in [1, 2, 5, 7, 9, 100, whole.count - 1] {
      #expect(throws: RPCError.self) { try received(Array(whole[..<count])) }
    }
    // A length beyond the end, a number without end, an unknown kind, an unknown wire type.
    let broken: [[UInt8]] = [
      [0x0a, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0x7f], [UInt8](repeating: 0xff, count: 20),
      [0x0a, 2, 0x10, 9], [0x0a, 1, 0x0b],
    ]
    for bytes in broken { #expect(throws: RPCError.self) { try received(bytes) } }
  }

  @Test("A program that does not know the question takes it for the answer to an old round")
  func olderPrograms() throws {
    var question = wire(.promiseQuestion(id: 9))
    question.heartbeatResponse.promiseQuestion = 0
    #expect(try body(question) == .heartbeatResponse(round: 0))
  }

  @Test("A program that does not know leases confirms the round alone")
  func withoutLeases() throws {
    var request = wire(.leaseRequest(commitIndex: 3, round: 4, milliseconds: 40, end: 990))
    request.heartbeatRequest.leaseMilliseconds = 0
    request.heartbeatRequest.leaseEnd = 0
    #expect(try body(request) == .heartbeatRequest(commitIndex: 3, round: 4))
  }

  @Test("A message of a kind that is not known is refused")
  func unknown() {
    #expect(throws: MalformedMessage(description: "a message of a kind that this version does not know")) {
      try body(Kunlog_Raft_V1_Message())
    }
  }
}
