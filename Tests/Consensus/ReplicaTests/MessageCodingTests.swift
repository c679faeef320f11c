import ProtocolRaft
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
      let messages = chance.list { Message(from: 0, to: 0, term: $0.number(), body: Self.anyBody(&$0)) }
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
      .heartbeatResponse(round: round),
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
