/// What a kind of shard can do. Whatever depends on the kind asks here.
package struct ShardCapabilities: Sendable, Hashable {
  /// For people.
  package let kindName: String
  /// It holds a table of any definition. Otherwise `MySQLTable` says which.
  package let holdsEveryTable: Bool
  /// It holds copies of mirror tables and of automatic mirrors.
  package let holdsCopies: Bool
  /// It holds pieces of split tables, and the entries of global indexes.
  package let holdsPieces: Bool
  /// It computes the condition of an UPDATE or DELETE once. Otherwise also beforehand, to fetch the rows.
  package let searchesOnce: Bool
  /// It copies a large table for a schema change while others write (`TableCopy`).
  package let altersOnline: Bool
  /// Tables may come and go without being asked to, as the manager sees fit.
  package let isBalanced: Bool
  /// Its replicas are a Raft group, whose members can be changed, compared and rebuilt.
  package let hasRaftGroup: Bool
  /// Replicas other than the leader serve reads and snapshots.
  package let hasReadableFollowers: Bool
  /// Replication slots and binlog streams can read its changes.
  package let streamsChanges: Bool
  /// `kunlog backup` can copy it.
  package let isBackedUp: Bool

  package static let sqlite = ShardCapabilities(
    kindName: "SQLite", holdsEveryTable: true, holdsCopies: true, holdsPieces: true, searchesOnce: true,
    altersOnline: true,
    isBalanced: true,
    hasRaftGroup: true, hasReadableFollowers: true, streamsChanges: true, isBackedUp: true)
  package static let mysql = ShardCapabilities(
    kindName: "MySQL", holdsEveryTable: false, holdsCopies: false, holdsPieces: false, searchesOnce: false,
    altersOnline: false,
    isBalanced: false,
    hasRaftGroup: false, hasReadableFollowers: false, streamsChanges: false, isBackedUp: false)
}

extension ShardDefinition {
  package var capabilities: ShardCapabilities { mysql == nil ? .sqlite : .mysql }

  /// The cluster was restored from a backup that left this shard out. Its tables are defined, but their rows cannot be reached.
  package var isLeftOut: Bool { !capabilities.isBackedUp && replicas.isEmpty }

  /// Whether new tablets may be placed on it.
  package var takesTablets: Bool { !isDraining && !isLeftOut }
}

extension Image {
  /// Those of an SQLite shard if there is no such shard.
  package func capabilities(of shard: ShardID) -> ShardCapabilities { shards[shard]?.capabilities ?? .sqlite }

  /// Whether all shards with rows of a table have a capability.
  package func shards(of table: ObjectID, have capability: (ShardCapabilities) -> Bool) -> Bool {
    leaves(of: table).allSatisfy { tablets(of: $0.id).allSatisfy { capability(capabilities(of: $0.shardID)) } }
  }

  /// The shards that lack a capability, ascending.
  package func shards(without capability: (ShardCapabilities) -> Bool) -> [ShardID] {
    shards.values.filter { !capability($0.capabilities) }.map(\.id).sorted()
  }

  /// The shards that should have a copy of each mirror table, ascending.
  package var mirrorShards: [ShardID] {
    shards.values.filter { $0.takesTablets && $0.capabilities.holdsCopies }.map(\.id).sorted()
  }
}
