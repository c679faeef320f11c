import Coordination
import Metadata
import MetadataDecisions
import Testing

@Suite struct LeaderPlacementTests {
  /// Each word is a shard: the machines of its replicas, the leader's first. Returns the machines that lead afterwards.
  private func spread(_ shards: String) throws -> String {
    var commands: [Command] = [
      .createCluster(
        ClusterDraft(
          id: ClusterID(rawValue: [UInt8](repeating: 1, count: 16)), name: "model", roleName: "abc", roleVerifier: nil))
    ]
    var leaders: [ShardID: NodeID] = [:]
    for (number, machines) in zip(UInt32(1)..., shards.split(separator: " ")) {
      let nodes = zip((Int(number) * 10)..., machines).map { id, machine in
        NodeDefinition(id: NodeID(rawValue: UInt64(id)), role: .storage, name: "s\(id)", host: "\(machine)", port: id)
      }
      commands += nodes.map(Command.registerNode) + [.createShard(ShardDraft(replicas: nodes.map(\.id)))]
      leaders[ShardID(rawValue: number)] = nodes[0].id
    }
    var image = Image()
    for command in commands {
      for event in try decide(AppendRequest(principal: "test", commands: [command]), image).get() {
        image.apply(event, at: 1)
      }
    }
    for change in LeaderPlacement.changes(from: leaders, image) { leaders[change.shard] = change.leader }
    return leaders.sorted { $0.key < $1.key }.compactMap { image.nodes[$0.value]?.host }.joined()
  }

  @Test(arguments: [
    ("abc abc abc", "acb"), ("abc abc abc abc", "aacb"), ("abc bca", "ab"), ("abc abc bca cab", "aabc"),
    ("aaa aaa", "aa"), ("ab a a", "baa"), ("bc ab a a ba", "cbaab"),
  ])
  func leadersMoveOnlyWhereThatEvensTheMachinesOut(shards: String, expected: String) throws {
    #expect(try spread(shards) == expected)
  }
}
