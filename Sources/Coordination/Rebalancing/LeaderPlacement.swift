import Metadata

/// Spreads the leaders of shards over machines. A leader runs all statements of its shard, and after a start or a rolling
/// restart one machine tends to have them all.
package enum LeaderPlacement {
  /// The new leaders of those shards that should get one. Afterwards no leader's machine leads two shards more than the
  /// machine of one of its followers.
  ///
  /// - Parameter leaders: shards that are left out keep their leaders.
  package static func changes(from leaders: [ShardID: NodeID], _ image: Image) -> [(shard: ShardID, leader: NodeID)] {
    func host(_ id: NodeID) -> String { image.nodes[id]?.host ?? "" }
    var wanted = leaders
    var counts = Dictionary(leaders.values.map { (host($0), 1) }, uniquingKeysWith: +)
    func count(_ id: NodeID) -> Int { counts[host(id)] ?? 0 }
    var isChanging = true
    while isChanging {
      isChanging = false
      for (shard, leader) in wanted.sorted(by: { $0.key > $1.key }) {
        guard let best = image.shards[shard]?.replicas.min(by: { (count($0), $0) < (count($1), $1) }),
          count(best) + 1 < count(leader)
        else { continue }
        counts[host(leader), default: 0] -= 1
        counts[host(best), default: 0] += 1
        (wanted[shard], isChanging) = (best, true)
      }
    }
    return wanted.filter { leaders[$0.key] != $0.value }.sorted { $0.key < $1.key }.map { ($0.key, $0.value) }
  }
}
