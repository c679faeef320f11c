import EventLoop
import Metadata
import MetadataClient
import RPC
import Replica

/// Reaches the shard's other replicas by the members in its log, which are known without a meta node.
@LoopActor
struct OtherReplicas {
  private static let askMilliseconds = 1000

  let service: StorageService
  let replica: Replica<ShardStateMachine>

  /// Followers first, because the leader has more to do.
  var members: [ReplicaStatus.MemberStatus] {
    let all = replica.status.members.filter { $0.id != service.configuration.nodeID.rawValue }
    return all.filter { $0.id != replica.leaderID } + all.filter { $0.id == replica.leaderID }
  }

  func channel(to id: NodeID) throws(RPCError) -> RPCChannel {
    guard let member = replica.status.members.first(where: { $0.id == id.rawValue }),
      let endpoint = MetadataEndpoint(member.address)
    else { throw RPCError(.notFound, "node \(id) is no replica of this shard") }
    return RPCChannel(host: endpoint.host, port: endpoint.port, tls: service.configuration.tls)
  }

  func name(_ id: NodeID) -> String { service.feed.image.nodes[id]?.name ?? "node \(id)" }

  func status(of id: NodeID) async -> StorageStatus? {
    guard let channel = try? self.channel(to: id) else { return nil }
    defer { channel.close() }
    return try? await StorageStatus.ask(channel, timeoutMilliseconds: Self.askMilliseconds)
  }
}
