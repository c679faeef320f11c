import Metadata
import SQLTypes

/// The servers of MySQL shards, and the elections of their primaries.
struct MySQLShardDecider {
  let decision: Decision

  init(_ decision: Decision) { self.decision = decision }

  func decide(_ command: MySQLShardCommand) throws(Rejection) {
    switch command {
    case .declare(let id, let servers): try declare(decision.shard(id), servers)
    case .beginElection(let id, let term, let successor, let reason): try beginElection(id, term, successor, reason)
    case .choosePrimary(let id, let term, let node): try choosePrimary(id, term, node)
    }
  }

  private func declare(_ shard: ShardDefinition, _ servers: [NodeID: MySQLReplication.Server]) throws(Rejection) {
    if shard.mysql?.servers == servers { return }
    guard decision.events.contains(.shardCreated(shard)), decision.image.tabletCounts[shard.id] == nil else {
      throw Rejection(
        .objectNotInPrerequisiteState, "shard \(shard.id) exists already, so its servers cannot be declared",
        hint: "Add another shard (kunlog shard add --mysql), and move the tables there.")
    }
    guard Set(servers.keys) == Set(shard.replicas) else {
      throw Rejection(.invalidParameterValue, "shard \(shard.id) needs exactly one MySQL server for each replica")
    }
    guard Set(servers.values).count == servers.count else {
      throw Rejection(.invalidParameterValue, "a MySQL server is named twice for shard \(shard.id)")
    }
    for (node, server) in MySQLReplication(servers: servers).sortedServers {
      try ClusterDecider(decision).checkAddress(server.host, server.port, nil)
      try checkIsFree(server, for: decision.node(node))
    }
    decision.emit(.shard(.serversDeclared(shard.id, servers)))
    if shard.shardClass == ShardClass.hot { decision.emit(.shard(.classSet(shard.id, ShardClass.mysql))) }
  }

  private func checkIsFree(_ server: MySQLReplication.Server, for wrapper: NodeDefinition) throws(Rejection) {
    let users = decision.image.shards.values.filter { $0.mysql?.servers.values.contains(server) == true }
    guard let user = users.map(\.id).min() else { return }
    throw Rejection(
      .objectInUse, "the MySQL server at \(server) belongs to shard \(user)",
      hint: "Give \(wrapper.name) a server of its own.")
  }

  private func beginElection(_ id: ShardID, _ term: UInt64, _ successor: NodeID?, _ reason: String) throws(Rejection) {
    let mysql = try replication(of: id)
    try decision.checkRemark(reason)
    if let successor { try checkIsWrapper(successor, of: id, mysql) }
    guard term == mysql.term + 1 else {
      throw Rejection(.serializationFailure, "shard \(id) is in term \(mysql.term), so term \(term) cannot begin")
    }
    decision.emit(.shard(.electionBegun(id, term: term, successor: successor, reason: reason)))
  }

  private func choosePrimary(_ id: ShardID, _ term: UInt64, _ node: NodeID) throws(Rejection) {
    let mysql = try replication(of: id)
    try checkIsWrapper(node, of: id, mysql)
    guard term == mysql.term else {
      throw Rejection(.serializationFailure, "shard \(id) is in term \(mysql.term), not in term \(term)")
    }
    guard let primary = mysql.primary else { return decision.emit(.shard(.primaryChosen(id, term: term, node))) }
    guard primary == node else {
      throw Rejection(.serializationFailure, "node \(primary) is already the primary of shard \(id) in term \(term)")
    }
  }

  private func replication(of id: ShardID) throws(Rejection) -> MySQLReplication {
    guard let mysql = try decision.shard(id).mysql else {
      throw Rejection(.wrongObjectType, "shard \(id) is not a MySQL shard")
    }
    return mysql
  }

  private func checkIsWrapper(_ node: NodeID, of id: ShardID, _ mysql: MySQLReplication) throws(Rejection) {
    guard mysql.servers[node] == nil else { return }
    throw Rejection(.invalidParameterValue, "node \(node) is not a replica of shard \(id)")
  }
}
