import CommandSupport
import EventLoop
import Metadata
import MetadataClient
import StorageWire

/// A shard's replication group, for commands.
@LoopActor
package struct ShardReplicas {
  package let id: ShardID
  package let goals: GroupOperator
  private let group: ReplicationGroupClient
  private let client: MetadataClient

  /// How long a node may take to register itself in the log.
  private static let patienceMilliseconds = 30_000

  package init(_ client: MetadataClient, _ id: ShardID, tls: TLSConfiguration, timeoutSeconds: Int) throws {
    guard client.image.capabilities(of: id).hasRaftGroup else {
      throw CommandFailure(
        description: "Shard \(id) is a MySQL shard, whose replicas cannot be changed. "
          + "'kunlog cluster status' shows its servers. Its wrappers rebuild a server that is blank or has diverged. "
          + "For other servers, add a shard (kunlog shard add --mysql), and drain this one.")
    }
    guard let group = ReplicationGroupClient(of: id, in: client.image, tls: tls) else {
      throw CommandFailure(description: "Shard \(id) has no replicas.")
    }
    self.id = id
    self.client = client
    self.group = group
    goals = GroupOperator(client: group, words: .shard(id), timeoutSeconds: timeoutSeconds) {
      StandardStream.error.write($0 + "\n")
    }
  }

  package func close() { group.close() }

  /// Throws if replicas cannot be changed at this feature level.
  package static func check(_ image: Image) throws {
    guard image.featureLevel >= FeatureLevel.coordination else {
      throw CommandFailure(
        description:
          "The replicas of shards cannot be changed at feature level \(image.featureLevel). Upgrade all nodes, "
          + "then: kunlog cluster upgrade.")
    }
  }

  /// Waits until the new node has registered itself in the log.
  package func awaitRegistered(_ node: NodeID, at endpoint: MetadataEndpoint, logs: String?) async throws
    -> NodeDefinition
  {
    let deadline = Loop.now + UInt64(Self.patienceMilliseconds) * 1_000_000
    while true {
      if let known = client.image.nodes[node] {
        guard known.role == .storage, known.host == endpoint.host, known.port == endpoint.port else {
          throw CommandFailure(
            description:
              "Node \(node) is \(known.name) at \(known.host):\(known.port). A node's number is never used twice.")
        }
        return known
      }
      guard !client.image.removedNodes.contains(node) else {
        throw CommandFailure(description: "Node \(node) was removed, and its number is never used again.")
      }
      guard Loop.now < deadline else {
        throw CommandFailure(
          description:
            "Node \(node) has not come into the metadata log within \(Self.patienceMilliseconds / 1000) s: is it "
            + "running? (\(GroupWords.shard(id).start(node, endpoint.description))) Repeat the command when it runs."
            + (logs.map { " Its log: \($0)" } ?? ""))
      }
      try await loopSleep(milliseconds: 50)
    }
  }

  /// Names of the replicas in the log, after catching up.
  package func replicas() async throws -> String {
    try await client.catchUp()
    return (client.image.shards[id]?.replicas ?? []).map { client.image.nodes[$0]?.name ?? "\($0)" }.joined(
      separator: ", ")
  }

  package func transfer(to node: NodeID?, sparesTransactions: Bool) async throws {
    let members = try await goals.transfer(to: node, sparesTransactions: sparesTransactions)
    StandardStream.output.write(
      "\(members.leaderID.flatMap(members.member)?.name ?? "Another replica") leads shard \(id)\n")
  }
}
