import Metadata
import MetadataWire
import Testing

@Suite struct NodeLifecycleTests {
  private let shard = ShardID(rawValue: 1)
  private let first = NodeID(rawValue: 1)
  private let compute = NodeID(rawValue: 101)

  /// Shard 1 with two replicas, and a compute node.
  private func fixture() throws -> Fixture {
    var fixture = try Fixture.cluster(shards: 1)
    try fixture.append(
      .registerNode(
        NodeDefinition(id: NodeID(rawValue: 9), role: .storage, name: "new", host: "127.0.0.1", port: 7009)),
      .addReplica(shard, NodeID(rawValue: 9)))
    try fixture.append(
      .registerNode(
        NodeDefinition(
          id: compute, role: .compute, name: "compute-1", host: "127.0.0.1", port: 7101, postgresPort: 5401)))
    return fixture
  }

  @Test func aReplicaThatLeavesIsNoNodeAnyMoreAndNeverComesBack() throws {
    var fixture = try fixture()
    #expect(
      try fixture.append(.shard(.removeReplica(shard, first))) == [.replicaRemoved(shard, first), .nodeRemoved(first)])
    #expect(fixture.image.shards[shard]?.replicas == [NodeID(rawValue: 9)])
    #expect(fixture.image.removedNodes.contains(first))
    #expect(try fixture.append(.shard(.removeReplica(shard, first))).isEmpty)
    #expect(try fixture.append(.shard(.removeReplica(shard, compute))).isEmpty)
    #expect(fixture.rejection(.addReplica(shard, first))?.message == "node 1 does not exist")
    let last = fixture.rejection(.shard(.removeReplica(shard, NodeID(rawValue: 9))))
    #expect(last?.message == "node 9 is the last replica of shard 1")
    #expect(
      last?.hint
        == "Add another one first (kunlog storage add), or remove the shard: kunlog shard remove 1.")
  }

  @Test func aFailureIsNotedOnceAndEndsOnce() throws {
    var fixture = try fixture()
    let reason = "it has not answered for 10 s"
    #expect(
      try fixture.append(.node(.markFailed(first, reason: reason))) == [.node(.failed(first, reason: reason))])
    #expect(fixture.image.nodes[first]?.failure == reason)
    #expect(try fixture.append(.node(.markFailed(first, reason: "another"))).isEmpty)
    #expect(try fixture.append(.node(.markWell(first))) == [.node(.returned(first))])
    #expect(fixture.image.nodes[first]?.failure == nil)
    #expect(try fixture.append(.node(.markWell(first))).isEmpty)
    #expect(
      fixture.rejection(.node(.markFailed(NodeID(rawValue: 77), reason: reason)))?.message == "node 77 does not exist")
    #expect(fixture.rejection(.node(.markFailed(first, reason: "")))?.message == "a failure has a reason")
  }

  @Test func theLastComputeNodeIsNotDrained() throws {
    var fixture = try fixture()
    let refusal = fixture.rejection(.node(.drain(compute, graceSeconds: 30)))
    #expect(refusal?.message == "node 101 is the last compute node: nobody would take clients")
    #expect(refusal?.hint == "Add one first: kunlog compute add.")
    let second = NodeID(rawValue: 102)
    try fixture.append(
      .registerNode(
        NodeDefinition(id: second, role: .compute, name: "compute-2", host: "127.0.0.1", port: 7102, postgresPort: 5402)
      ))
    #expect(
      try fixture.append(.node(.drain(compute, graceSeconds: 30))) == [.node(.drainBegun(compute, graceSeconds: 30))])
    #expect(try fixture.append(.node(.drain(compute, graceSeconds: 30))).isEmpty)
    // More or less time may be given.
    #expect(
      try fixture.append(.node(.drain(compute, graceSeconds: 5))) == [.node(.drainBegun(compute, graceSeconds: 5))])
    #expect(fixture.image.nodes[compute]?.drainSeconds == 5)
    #expect(
      fixture.rejection(.node(.drain(second, graceSeconds: 1)))?.message.hasPrefix("node 102 is the last") == true)
    #expect(
      fixture.rejection(.node(.drain(first, graceSeconds: 1)))?.message
        == "node 1 is a storage node, not a compute node")
  }

  @Test func onlyTheLoopsThatANodeHasCommit() throws {
    var fixture = try fixture()
    func decision(_ loop: Int, _ outcome: TransactionOutcome, _ sequence: UInt64 = 1) -> Command {
      let id = GlobalTransactionID(coordinator: compute.loop(loop), incarnation: 1, sequence: sequence)
      return .transaction(.decide(id, outcome, participants: [shard]))
    }
    #expect(fixture.rejection(decision(1, .commit))?.message.hasSuffix("was removed") == true)
    #expect(try fixture.append(.node(.setLoops(compute, count: 3))) == [.node(.loopsSet(compute, count: 3))])
    #expect(try fixture.append(.node(.setLoops(compute, count: 3))).isEmpty)
    #expect(ComputeLoops(fixture.image).all.map(\.id.rawValue) == [101, 1_000_000_000_132, 2_000_000_000_163])
    #expect(try fixture.append(decision(2, .commit)).count == 1)
    let twin = NodeDefinition(id: compute.loop(2), role: .compute, name: "twin", host: "127.0.0.1", port: 1)
    #expect(fixture.rejection(.registerNode(twin))?.message == "2000000000163 is the id of a loop of node 101")
    try fixture.append(.node(.setLoops(compute, count: 2)))
    #expect(fixture.rejection(decision(2, .commit, 2)) != nil)
    #expect(try fixture.append(decision(2, .abort, 2)).count == 1)
    #expect(
      fixture.rejection(.node(.setLoops(compute, count: 65)))?.message == "node 101 can have 1 to 64 loops, not 65")
    #expect(
      fixture.rejection(.node(.setLoops(first, count: 2)))?.message == "node 1 is a storage node, not a compute node")
  }
}
