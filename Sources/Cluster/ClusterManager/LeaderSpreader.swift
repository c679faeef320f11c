import Coordination
import EventLoop
import Logging
import Metadata
import MetadataClient
import RPC

/// Hands the leadership of a shard to another replica if one machine has led too many for some time (`LeaderPlacement`).
@LoopActor
final class LeaderSpreader {
  /// A round trip of this length means another region. There the leader's place decides every statement's latency, so
  /// it is left to the operator.
  private static let distantNanoseconds: UInt64 = 20_000_000

  private let tls: TLSConfiguration?
  private let logger = Logger(label: "manager")
  private var leaders: [ShardID: NodeID] = [:]
  private var answering: Set<NodeID> = []
  private var uneven = Persistence()
  private var isTransferring = false

  init(tls: TLSConfiguration?) { self.tls = tls }

  func note(_ usage: ShardUsage, of shard: ShardID) {
    leaders[shard] = usage.leader
    answering.formUnion(usage.spaces.keys)
  }

  /// Call it after all shards were noted.
  func spread(_ image: Image, isAllowed: Bool, _ now: UInt64) {
    let changes = LeaderPlacement.changes(from: leaders, image).filter {
      answering.contains($0.leader) && image.nodes[$0.leader]?.drainSeconds == nil
    }
    let present = leaders
    (leaders, answering) = ([:], [])
    guard uneven.note(isAllowed && !changes.isEmpty, now), !isTransferring else { return }
    (uneven, isTransferring) = (Persistence(), true)
    LoopActor.start {
      for (shard, leader) in changes {
        guard let old = present[shard], await self.isNear(old, image), await self.isNear(leader, image) else {
          continue
        }
        await self.transfer(shard, to: leader, image)
      }
      self.isTransferring = false
    }
  }

  private func transfer(_ shard: ShardID, to leader: NodeID, _ image: Image) async {
    guard let group = ReplicationGroupClient(of: shard, in: image, tls: tls) else { return }
    defer { group.close() }
    guard await reachesAllThatAnswer(leader, in: group) else {
      return logger.warning("shard \(shard) keeps its leader: node \(leader) cannot reach all other replicas")
    }
    do throws(MetadataError) {
      try await group.transferLeadership(to: leader, sparesTransactions: true)
      logger.notice("node \(leader) now leads shard \(shard), because another machine led too many shards")
    } catch {
      logger.warning("shard \(shard) keeps its leader: \(error)")
    }
  }

  /// One quick answer is enough, because a busy node delays some.
  private func isNear(_ id: NodeID, _ image: Image) async -> Bool {
    guard let node = image.nodes[id] else { return false }
    let channel = RPCChannel(host: node.host, port: node.port, tls: tls)
    defer { channel.close() }
    for _ in 0..<10 {
      let start = Loop.now
      guard (try? await RPCHealth.isServing(channel, timeoutMilliseconds: 3000)) != nil else { return false }
      if Loop.now - start < Self.distantNanoseconds { return true }
    }
    return false
  }

  /// A leader that is cut off from a live replica would hand the leadership back at once.
  private func reachesAllThatAnswer(_ node: NodeID, in group: ReplicationGroupClient) async -> Bool {
    let opinions = await group.opinions()
    guard let own = opinions.first(where: { $0.nodeID == node }) else { return false }
    return !own.members.contains { member in
      member.isAlive == false && opinions.contains { $0.member(member.nodeID)?.isAlive == true }
    }
  }
}
