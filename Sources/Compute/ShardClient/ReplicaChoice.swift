import Metadata

/// The order in which a read asks the replicas of a shard: the followers, beginning with any, the leader last. If the
/// followers serve no reads, the leader comes first.
struct ReplicaChoice {
  private static let avoidedNanoseconds: UInt64 = 5_000_000_000

  /// Until when replicas that did not answer come last, on the loop's clock.
  private var avoided: [NodeID: UInt64] = [:]

  mutating func avoid(_ node: NodeID, now: UInt64) { avoided[node] = now + Self.avoidedNanoseconds }

  mutating func order(of shard: ShardID, leader: NodeID?, _ image: Image, now: UInt64) -> [NodeID] {
    if !avoided.isEmpty { avoided = avoided.filter { $0.value > now } }
    let all = image.shards[shard]?.replicas ?? []
    guard image.capabilities(of: shard).hasReadableFollowers else {
      return all.filter { $0 == leader } + all.filter { $0 != leader }
    }
    let followers = all.filter { $0 != leader && avoided[$0] == nil && image.nodes[$0]?.failure == nil }
    let first = followers.indices.randomElement() ?? 0
    let others = all.filter { $0 == leader } + all.filter { $0 != leader && !followers.contains($0) }
    return Array(followers[first...] + followers[..<first]) + others
  }
}
