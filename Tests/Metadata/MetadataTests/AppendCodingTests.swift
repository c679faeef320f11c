import Metadata
import MetadataWire
import ProtocolMetadata
import SQLTypes
import TestChance
import Testing
import WireFormat

/// The messages of an append, which are coded by hand, against protobuf's own coder.
struct AppendCodingTests {
  private var chance = Chance(seed: 3)

  private static func change(_ chance: inout Chance) -> (command: Command, event: Event) {
    let id = GlobalTransactionID(
      coordinator: NodeID(rawValue: chance.number()), incarnation: chance.number(), sequence: chance.number())
    let (topic, content) = (chance.pick(["", "t", "größe"]), chance.bytes())
    let (outcome, shards) = (
      chance.pick([TransactionOutcome.commit, .abort]), chance.list { ShardID(rawValue: $0.uint32()) }
    )
    let changes: [(command: Command, event: Event)] = [
      (.recordNote(topic: topic, content: content), .noteRecorded(topic: topic, content: content)),
      (
        .transaction(.decide(id, outcome, participants: shards)),
        .transaction(.decided(id, outcome, participants: shards))
      ),
      (.transaction(.resolve(id)), .transaction(.resolved(id))),
      (.transaction(.settle(before: id)), .transaction(.settled(before: id))),
      (.removeNode(id.coordinator), .nodeRemoved(id.coordinator)),
    ]
    return chance.pick(changes)
  }

  @Test mutating func `A request is coded as protobuf codes it, also when it is damaged`() throws {
    for _ in 0..<200 * Chance.factor {
      var request = AppendRequest(
        principal: chance.pick(["", "abc", "é"]), loopEpoch: chance.number(),
        commands: chance.list { Self.change(&$0).command })
      if chance.flag() { request.requestID = RequestID(client: chance.pick(["", "c"]), sequence: chance.number()) }
      (request.cause, request.managerEpoch) = (chance.pick([nil, 300]), chance.pick([nil, nil, nil, 4]))
      request.knownIndex = chance.number()
      let cluster = chance.flag() ? ClusterID(rawValue: Array(1...16)) : nil
      var wire = request.wire(clusterID: cluster)
      wire.omitEvents = chance.flag()
      let written = try AppendMessage(request, clusterID: cluster, omitsEvents: wire.omitEvents).encoded()
      #expect(written == (try wire.serializedBytes() as [UInt8]))
      for bytes in chance.variants(of: written) {
        let read = try? bytes.withUnsafeBytes(AppendMessage.decode).get()
        let generated = try? Kunlog_Metadata_V1_AppendRequest(serializedBytes: bytes)
        #expect(read?.request == generated.flatMap { try? AppendRequest(wire: $0) })
        guard let read, let generated else { continue }
        #expect(read.omitsEvents == generated.omitEvents && read.clusterID == [UInt8](generated.clusterID))
      }
    }
    #expect(
      Mirror(reflecting: AppendRequest(principal: "", commands: [])).children.count == 10,
      "write the new field in AppendMessage")
  }

  @Test mutating func `An answer is coded as protobuf codes it, also when it is damaged`() throws {
    var answers: [AppendResponse] = [
      .rejected(Rejection(.syntaxError, "no", detail: "d", hint: "h")), .notLeader(leaderID: 2, address: "a:1"),
      .notLeader(leaderID: 0, address: ""),
    ]
    for _ in 0..<200 * Chance.factor {
      answers.append(
        .appended(
          index: chance.number(), events: chance.list { Self.change(&$0).event }, areEventsCompacted: chance.flag()))
    }
    for answer in answers {
      var fields = FieldWriter(capacity: 0)
      answer.write(to: &fields)
      let written = fields.bytes
      let wire = try Kunlog_Metadata_V1_AppendResponse(serializedBytes: written)
      #expect(try AppendResponse(wire: wire) == answer)
      #expect(written == (try wire.serializedBytes() as [UInt8]))
      for bytes in chance.variants(of: written) {
        let generated = try? AppendResponse(wire: .init(serializedBytes: bytes))
        #expect((try? bytes.withUnsafeBytes(AppendResponse.decode).get()) == generated)
      }
    }
  }
}
