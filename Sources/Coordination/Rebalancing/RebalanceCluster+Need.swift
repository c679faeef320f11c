import Metadata

// What `RebalanceSettings.Mode.needed` changes in balancing: tables move for a reason, and with those that they are used with.
extension RebalanceCluster {
  /// Without the shards whose tables the manager leaves alone.
  package var balancedPart: RebalanceCluster {
    let others = Set(shards.filter { !$0.isBalanced }.map(\.id))
    guard !others.isEmpty else { return self }
    return RebalanceCluster(shards: shards.filter(\.isBalanced), tablets: tablets.filter { !others.contains($0.shard) })
  }

  /// How far the shards of a class are apart at most.
  package var differences: (bytes: UInt64, load: Double) {
    let sizes = Dictionary(tablets.map { ($0.shard, $0.sizeBytes) }, uniquingKeysWith: &+)
    let loads = Dictionary(tablets.map { ($0.shard, $0.recentLoad) }, uniquingKeysWith: +)
    return Dictionary(grouping: shards.filter { !$0.isDraining }, by: \.shardClass).values.reduce((0, 0)) {
      most, alike in
      let (bytes, load) = (alike.map { sizes[$0.id] ?? 0 }.sorted(), alike.map { loads[$0.id] ?? 0 }.sorted())
      return (max(most.bytes, bytes[bytes.count - 1] - bytes[0]), max(most.load, load[load.count - 1] - load[0]))
    }
  }

  /// The shards that should get no new tables: their disk is nearly full, or they have much more than another.
  package func crowded(splitBytes: UInt64) -> [ShardID] {
    let sizes = Dictionary(tablets.map { ($0.shard, $0.sizeBytes) }, uniquingKeysWith: &+)
    return shards.filter { shard in
      let least = shards.filter { !$0.isDraining && $0.shardClass == shard.shardClass }.map { sizes[$0.id] ?? 0 }.min()
      return shard.space?.roomBytes ?? .max < splitBytes || sizes[shard.id] ?? 0 > 2 * (least ?? 0) + 8 * splitBytes
    }.map(\.id)
  }

  /// Puts tablets into one group that transactions and joins often use together.
  package mutating func tiePartners() {
    let places = Dictionary(uniqueKeysWithValues: tablets.indices.map { (tablets[$0].id, $0) })
    let draining = Set(shards.filter(\.isDraining).map(\.id))
    var leaders = Array(tablets.indices)
    func leader(_ place: Int) -> Int {
      var place = place
      while leaders[place] != place { (leaders[place], place) = (leaders[leaders[place]], leaders[place]) }
      return place
    }
    var tied: Set<Int> = []
    for (place, tablet) in tablets.enumerated() where !draining.contains(tablet.shard) {
      guard tablet.partnerLoad >= max(1, tablet.load / 10), let other = tablet.partner.flatMap({ places[$0] }),
        tablets[other].shard == tablet.shard
      else { continue }
      guard tablet.group == nil, tablets[other].group == nil else {
        // A table group has its own members, and these do not leave it behind.
        (tablets[place].isBalanced, tablets[other].isBalanced) = (false, false)
        continue
      }
      let (own, others) = (leader(place), leader(other))
      leaders[own] = others
      tied.formUnion([place, other])
    }
    for place in tied { tablets[place].group = .max - UInt64(leader(place)) }
  }
}
