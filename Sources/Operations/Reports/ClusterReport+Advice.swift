extension ClusterReport {
  /// A replication group: a shard's replicas, or the meta nodes.
  struct Group {
    /// nil: the meta nodes.
    var shard: UInt32?
    var members: [Node]
    var hasLeader: Bool

    /// Without a majority, a group cannot replace members.
    var hasMajority: Bool { members.count { $0.state == "up" } * 2 > members.count }

    /// What to do if it has no leader.
    var outage: String {
      let start =
        shard.map { "Shard \($0) has no leader: start a majority of its replicas." }
        ?? "The meta nodes have no leader: start a majority of them."
      guard !hasMajority else { return start }
      let survivors = members.filter { $0.state == "up" }.map(\.name)
      guard !survivors.isEmpty else { return start + " If all their disks are lost: kunlog backup restore" }
      return start + " Only if the others are lost permanently, stop \(survivors.joined(separator: " or ")) and run: "
        + "kunlog \(shard == nil ? "meta" : "storage") recover --data ITS_DIRECTORY"
    }

    /// Set if one zone holds a majority of several members.
    var zoneWarning: String? {
      let zones = Dictionary(grouping: members.compactMap(\.zone)) { $0 }
      guard members.count > 1, let (zone, held) = zones.first(where: { $0.value.count * 2 > members.count }) else {
        return nil
      }
      let (nodes, whole) = shard.map { ("replicas of shard \($0)", "the shard") } ?? ("meta nodes", "the metadata log")
      return "Zone \(zone) holds \(held.count) of the \(members.count) \(nodes), so its loss would stop \(whole). "
        + "Spread them over three zones."
    }

    /// What to do if it has fewer than three members.
    var shortage: String {
      let count = members.count == 1 ? "one" : "two"
      let plural = members.count == 1 ? "" : "s"
      guard let shard else {
        return "The cluster has only \(count) meta node\(plural) and cannot lose one. Add one: kunlog meta member add"
      }
      return "Shard \(shard) has only \(count) replica\(plural) and cannot lose one. "
        + "Add one: kunlog storage add --shard \(shard)"
    }
  }

  /// MySQL shards are no such groups.
  var groups: [Group] {
    shards.filter { !$0.isMySQL }.map { shard in
      Group(shard: shard.id, members: nodes.filter { $0.shard == shard.id }, hasLeader: shard.leader != nil)
    } + [Group(members: nodes.filter { $0.role == "meta" }, hasLeader: metadataLeader != nil)]
  }

  /// What an operator can do about a failed node. A group without a majority has its advice in `outages`.
  package func advice(for node: Node) -> String? {
    if node.role == "compute" { return "Start it, or: kunlog compute remove \(node.name)" }
    if node.mysql != nil { return "Start it: without its wrapper, a MySQL server takes no part in a failover." }
    guard let group = groups.first(where: { $0.members.contains { $0.id == node.id } }), group.hasMajority else {
      return nil
    }
    return group.shard == nil
      ? "Start it, or put another one in its place: kunlog meta member replace \(node.id)"
      : "Start it, or, where its disk is lost: kunlog storage rebuild \(node.name)"
  }
}
