import Coordination
import EventLoop
import Metadata
import ProtocolStorage
import ShardClient
import StorageModel
import StorageWire
import TestChance
import Testing

/// The messages that are coded by hand, against protobuf's own coder.
@LoopActor
struct FrequentMessageTests {
  private var chance = Chance(seed: 63)

  private mutating func number() -> UInt64 { chance.next() >> UInt64.random(in: 0...72, using: &chance) }
  private mutating func bytes() -> [UInt8] { (0..<number() % 200).map { _ in UInt8(truncatingIfNeeded: number()) } }
  private mutating func time() -> Timestamp { Timestamp(metadataIndex: number(), microseconds: number()) }

  @Test mutating func `The use of a plan has the bytes of its protobuf message`() throws {
    for _ in 0..<500 {
      let (plan, definition, parameters) = (Int(number() % 64), bytes(), (0..<number() % 4).map { _ in bytes() })
      var session = ShardSession(wire: .init())
      session.transactionTimeMicroseconds = Int64(bitPattern: number())
      session.statementTimeMicroseconds = -Int64(number() >> 1)
      let request = ShardRequest(
        shardID: ShardID(rawValue: 1), metadataIndex: number(), transactionID: bytes(),
        fragments: parameters.map { ShardFragment(.query, tablets: [], sql: "", parameters: $0) }, session: session)
      (request.readAt, request.clock) = (number() % 2 == 0 ? nil : time(), number() % 2 == 0 ? nil : time())
      (request.slot, request.sequence) = (UInt32(truncatingIfNeeded: number()), number())
      request.savepoints = (0..<number() % 40).map { _ in UInt32(truncatingIfNeeded: number()) }
      let expected = Kunlog_Storage_V1_SeriesRequest.with {
        ($0.plan, $0.definition, $0.metadataIndex) = (UInt32(plan), .init(definition), request.metadataIndex)
        ($0.transactionID, $0.parameters) = (.init(request.transactionID), .init(parameters.first ?? []))
        $0.furtherParameters = parameters.dropFirst().map { .init($0) }
        $0.transactionTimeMicroseconds = session.transactionTimeMicroseconds
        $0.statementTimeMicroseconds = session.statementTimeMicroseconds
        ($0.savepoints, $0.slot, $0.sequence) = (request.savepoints, request.slot, request.sequence)
        if let time = request.readAt { $0.readAt = time.wire }
        if let time = request.clock { $0.clock = time.wire }
      }
      let written = try request.use(ofPlan: plan, definition: definition, withSavepoints: true).message
      #expect(Array(written) == (try expected.serializedBytes() as [UInt8]))
    }
  }

  private func message(rows count: Int, _ values: [UInt8], _ clock: Timestamp) -> Kunlog_Storage_V1_ExecuteResponse {
    .with { ($0.isLast, $0.allRowCount, $0.allValues, $0.clock) = (true, UInt32(count), .init(values), clock.wire) }
  }

  @Test mutating func `A response is read as protobuf reads it, also when it is damaged`() throws {
    for _ in 0..<3000 {
      let (count, values, clock) = (Int(number() >> 32), Array(bytes().prefix(Int(number() % 140))), time())
      var sent: [UInt8] = try message(rows: count, values, clock).serializedBytes()
      let whole = try sent.withUnsafeBytes { try ShardResponse($0) }
      #expect(whole == .allRows(count: count, values: values, clock: clock))
      sent[Int(chance.next() % UInt64(sent.count))] = UInt8(truncatingIfNeeded: chance.next())
      sent.removeLast(Int(number() % 2))
      let read: Kunlog_Storage_V1_ExecuteResponse? =
        switch sent.withUnsafeBytes({ try? ShardResponse($0) }) {
        case .allRows(let count, let values, let clock): message(rows: count, values, clock)
        case .message(let message): message
        case nil: nil
        }
      #expect(read == (try? Kunlog_Storage_V1_ExecuteResponse(serializedBytes: sent)))
    }
  }

  @Test func `A new field of a request or a fragment is not forgotten in a series`() {
    let fragment = ShardFragment(.query, tablets: [], sql: "")
    let request = ShardRequest(
      shardID: ShardID(rawValue: 1), metadataIndex: 0, fragments: [], session: ShardSession(wire: .init()))
    #expect(Mirror(reflecting: fragment).children.count == 23, "compare the new field in isLike")
    #expect(Mirror(reflecting: request).children.count == 27, "send the new field in SeriesPlan.swift")
  }
}
