import Coordination
import EventLoop
import Metadata
import ProtocolStorage
import ShardClient
import StorageModel
import StorageWire
import TestChance
import Testing
import WireFormat

/// The messages that are coded by hand, against protobuf's own coder.
@LoopActor
struct FrequentMessageTests {
  private var chance = Chance(seed: 63)

  private mutating func number() -> UInt64 { chance.number() }
  private mutating func bytes() -> [UInt8] { chance.bytes() }
  private mutating func time() -> Timestamp { Timestamp(metadataIndex: number(), microseconds: number()) }

  @Test mutating func `The use of a plan has the bytes of its protobuf message`() throws {
    for _ in 0..<200 * Chance.factor {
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
      let id = GlobalTransactionID(coordinator: NodeID(rawValue: number()), incarnation: number(), sequence: number())
      let shards = chance.list { $0.uint32() }
      if chance.flag() { request.preparation = .init(id, participants: shards.map(ShardID.init), atMicroseconds: 9) }
      if !parameters.isEmpty, chance.flag() {
        request.hasLabels = true
        request.fragments[0].label = ChangeLabel(
          sequence: number(), metadataIndex: number(), role: .moves, rowNumbers: chance.list { $0.number() })
      }
      let expected = Kunlog_Storage_V1_SeriesRequest.with {
        ($0.plan, $0.definition, $0.metadataIndex) = (UInt32(plan), .init(definition), request.metadataIndex)
        ($0.transactionID, $0.parameters) = (.init(request.transactionID), .init(parameters.first ?? []))
        $0.furtherParameters = parameters.dropFirst().map { .init($0) }
        $0.transactionTimeMicroseconds = session.transactionTimeMicroseconds
        $0.statementTimeMicroseconds = session.statementTimeMicroseconds
        ($0.savepoints, $0.slot, $0.sequence) = (request.savepoints, request.slot, request.sequence)
        if let time = request.readAt { $0.readAt = time.wire }
        if let time = request.clock { $0.clock = time.wire }
        if request.hasLabels { $0.labels = request.fragments.map { $0.label?.wire ?? .init() } }
        guard request.preparation != nil else { return }
        $0.prepare = .with {
          ($0.globalTransaction, $0.participants, $0.timeMicroseconds) = (id.storageWire, shards, 9)
        }
      }
      var fields = FieldWriter(capacity: 0)
      request.writeUse(ofPlan: plan, definition: definition, withSavepoints: true, to: &fields)
      let written = fields.bytes
      #expect(written == (try expected.serializedBytes() as [UInt8]))
      for bytes in chance.variants(of: written) {
        let generated = try? SeriesUse(wire: .init(serializedBytes: bytes))
        #expect(bytes.withUnsafeBytes { try? SeriesUse($0) } == generated)
      }
    }
  }

  @Test mutating func `A response is coded as protobuf codes it, also when it is damaged`() throws {
    for _ in 0..<200 * Chance.factor {
      var wire = Kunlog_Storage_V1_ExecuteResponse()
      wire.rows = chance.list { chance in
        .with {
          ($0.fragment, $0.rowCount, $0.values, $0.isReport) = (
            chance.uint32(), chance.uint32(), .init(chance.bytes()), chance.flag()
          )
        }
      }
      wire.done = chance.list { chance in .with { ($0.fragment, $0.affected) = (chance.uint32(), chance.number()) } }
      switch chance.pick(0..<10) {
      case 0: wire.failure.message = "é"
      case 1: wire.notLeader.leaderNodeID = number()
      case 2: (wire.staleRoute.tabletID, wire.staleRoute.requiredMetadataIndex) = (number(), number())
      case 3...5: wire.committed.committedIndex = number()
      case 6...8: (wire.allRowCount, wire.allValues) = (chance.uint32(), .init(bytes()))
      default: (wire.term, wire.appliedIndex) = (number(), number())
      }
      (wire.isLast, wire.takesFragments, wire.isPrepared) = (chance.flag(), chance.flag(), chance.flag())
      if chance.flag() { wire.clock = time().wire }
      if chance.flag() { wire.unloggedLocks = chance.flag() ? .withChanges : .withoutChanges }
      if chance.flag() { wire.warnings = [.with { $0.sqlState = "22012" }] }
      var fields = FieldWriter(capacity: 0)
      ShardResponse(wire: wire).write(to: &fields)
      let written = fields.bytes
      #expect(written == (try wire.serializedBytes() as [UInt8]))
      for bytes in chance.variants(of: written) {
        let generated = try? ShardResponse(wire: .init(serializedBytes: bytes))
        #expect(bytes.withUnsafeBytes { try? ShardResponse($0) } == generated)
      }
    }
  }

  @Test func `A new field of a request or a fragment is not forgotten in a series`() {
    let fragment = ShardFragment(.query, tablets: [], sql: "")
    let request = ShardRequest(
      shardID: ShardID(rawValue: 1), metadataIndex: 0, fragments: [], session: ShardSession(wire: .init()))
    #expect(Mirror(reflecting: fragment).children.count == 27, "compare the new field in isLike")
    #expect(Mirror(reflecting: request).children.count == 29, "send the new field in SeriesPlan.swift")
  }

  @Test(arguments: [false, true]) func `The messages of both phases have protobuf's bytes`(flag: Bool) throws {
    let id = GlobalTransactionID(coordinator: NodeID(rawValue: 7), incarnation: .max, sequence: 300)
    var first = PrepareMessage(id, participants: [ShardID(rawValue: 1), ShardID(rawValue: 200)], timeMicroseconds: -1)
    (first.clusterID, first.shardID, first.transactionID, first.keepsLocks) = ([1, 2], 200, flag ? [3] : [], flag)
    var second = FinishMessage(id, flag ? .commit : .abort, decisionIndex: 9)
    (second.clusterID, second.shardID, second.transactionID) = ([1, 2], 200, [3])
    // An unknown field leaves the message to the generated code.
    for more: [UInt8] in [[], [15 << 3, 1]] {
      #expect(try PrepareMessage(decoding: first.encoded + more) == first)
      #expect(try FinishMessage(decoding: second.encoded + more) == second)
      let prepared = Kunlog_Storage_V1_PrepareResponse.with {
        $0.kind = flag ? .preparedIndex(300) : .nothingWritten(true)
      }
      #expect(try Kunlog_Storage_V1_PrepareResponse(decoding: prepared.encoded() + more).kind == prepared.kind)
      #expect(try Kunlog_Storage_V1_FinishResponse(decoding: Kunlog_Storage_V1_FinishResponse.success + more).finished)
    }
  }
}
