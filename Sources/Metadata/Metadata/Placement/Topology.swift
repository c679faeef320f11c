/// A process of the cluster and its addresses.
package struct NodeDefinition: Sendable, Hashable {
  package enum Role: Sendable, Hashable { case meta, storage, compute, manager }
  package var id: NodeID
  package var role: Role
  package var name: String
  package var host: String
  /// The gRPC port.
  package var port: Int
  /// The port for PostgreSQL's protocol, on compute nodes only.
  package var postgresPort: Int?
  /// Why the manager considers it failed; nil: it does not. Since feature level 3.
  package var failure: String?
  /// It is shutting down, and gives its sessions this much time to end. Since feature level 3.
  package var drainSeconds: UInt32?
  /// How many processes serve a compute node's clients. Since feature level 17.
  package var loopCount = 1
  /// Which of them this stands for, from 0; see `loops`. The log holds only the first.
  package var loop = 0
  package init(id: NodeID, role: Role, name: String, host: String, port: Int, postgresPort: Int? = nil) {
    self.id = id
    self.role = role
    self.name = name
    self.host = host
    self.port = port
    self.postgresPort = postgresPort
  }
}

/// A shard: a group of storage nodes that replicate the same tablets.
package struct ShardDefinition: Sendable, Hashable {
  package var id: ShardID
  package var name: String
  /// Storage nodes, in the order added.
  package var replicas: [NodeID]
  /// It accepts no new tablets, and managers move its tablets elsewhere. Since feature level 3.
  package var isDraining: Bool
  /// The class of its storage (`ShardClass`). Since feature level 3.
  package var shardClass: String
  package var fullsync = Fullsync()
  /// nil: an SQLite shard. Since feature level 29.
  package var mysql: MySQLReplication?
  package init(
    id: ShardID, name: String, replicas: [NodeID], isDraining: Bool = false, shardClass: String = ShardClass.hot
  ) {
    self.id = id
    self.name = name
    self.replicas = replicas
    self.isDraining = isDraining
    self.shardClass = shardClass
  }
}

/// The location of a table's rows: one owner per epoch.
package struct TabletDefinition: Sendable, Hashable {
  package var id: TabletID
  package var tableID: ObjectID
  package var shardID: ShardID
  /// Incremented by each move; requests with an older epoch are refused.
  package var epoch: UInt64
  /// Incremented by each TRUNCATE: shows a replica that missed the event that its rows are void.
  package var generation: UInt64
  /// For a mirror table, all shards with its rows, ascending, starting with `shardID`. Since feature level 3.
  package var copies: [ShardID]
  /// nil: it has all rows of its table. Since feature level 17.
  package var piece: Piece?
  /// Its table has named the shard, so the manager leaves it there. Since feature level 17.
  package var isPinned = false
  package var automaticMirror: AutomaticMirror?
  package init(
    id: TabletID, tableID: ObjectID, shardID: ShardID, epoch: UInt64 = 1, generation: UInt64 = 1, copies: [ShardID] = []
  ) {
    self.copies = copies
    self.id = id
    self.tableID = tableID
    self.shardID = shardID
    self.epoch = epoch
    self.generation = generation
  }
}
