/// The servers of a MySQL shard, and which of them is the primary (docs/design/mysql-shards.md). Since feature level 29.
package struct MySQLReplication: Sendable, Hashable {
  /// Where a server listens. The log holds no user and no password.
  package struct Server: Sendable, Hashable, CustomStringConvertible {
    package var host: String
    package var port: Int
    package init(host: String, port: Int) { (self.host, self.port) = (host, port) }
    package var description: String { "\(host):\(port)" }
  }

  /// By their wrappers, which are the shard's replicas.
  package var servers: [NodeID: Server]
  /// Raised by each election. The first election begins with the shard.
  package var term: UInt64
  /// nil during an election.
  package var primary: NodeID?
  /// The primary that a switchover asks for; nil once the election has ended.
  package var successor: NodeID?
  /// A primary of any term has been chosen.
  package var hasHadPrimary: Bool

  package init(
    servers: [NodeID: Server], term: UInt64 = 1, primary: NodeID? = nil, successor: NodeID? = nil,
    hasHadPrimary: Bool = false
  ) {
    (self.servers, self.term, self.primary) = (servers, term, primary)
    (self.successor, self.hasHadPrimary) = (successor, hasHadPrimary)
  }

  /// Ascending by wrapper.
  package var sortedServers: [(node: NodeID, server: Server)] {
    servers.sorted { $0.key < $1.key }.map { ($0.key, $0.value) }
  }

  mutating func beginElection(term: UInt64, successor: NodeID?) {
    (self.term, primary, self.successor) = (term, nil, successor)
  }

  mutating func choose(_ node: NodeID, term: UInt64) {
    (self.term, primary, successor, hasHadPrimary) = (term, node, nil, true)
  }

  mutating func remove(_ node: NodeID) {
    servers[node] = nil
    if primary == node { primary = nil }
    if successor == node { successor = nil }
  }
}

/// Commands about the replication of a MySQL shard (topology.proto).
package enum MySQLShardCommand: Sendable, Hashable {
  /// Makes a shard a MySQL shard, in the request that creates it. A shard without a class gets `ShardClass.mysql`.
  case declare(ShardID, servers: [NodeID: MySQLReplication.Server])
  /// A failover, or a switchover to `successor`. Refused with 40001 unless the term follows the present one.
  case beginElection(ShardID, term: UInt64, successor: NodeID?, reason: String)
  /// Refused with 40001 in another term, or if the term has another primary.
  case choosePrimary(ShardID, term: UInt64, NodeID)

  var header: CommandHeader {
    switch self {
    case .declare: CommandHeader(.declareShardServers, always: [.manager, .admin, .operator])
    case .beginElection: CommandHeader(.beginPrimaryElection, always: [.manager, .admin, .operator])
    case .choosePrimary: CommandHeader(.choosePrimary, always: [.manager, .admin, .operator])
    }
  }
}
