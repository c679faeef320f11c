/// An event in the metadata log: it has happened, and readers never refuse it.
///
/// Within a record, an object is created after what it needs (schema, table, indexes and sequences, then the tablet),
/// and dropped before it (tablet, indexes, sequences, then the table). A storage node can therefore build a tablet from
/// the image after the record, and ignore an index whose tablet is not in that image.
package indirect enum Event: Sendable, Hashable {
  // Cluster.
  case clusterCreated(ClusterID, name: String, featureLevel: UInt32)
  /// Events of that level may follow: every process supports them.
  case featureLevelRaised(UInt32)
  /// nil: reset to the default.
  case settingChanged(name: String, value: String?)
  /// From here on the log belongs to another cluster, restored from a backup. Since feature level 3.
  case clusterRestored(RestoredCluster)

  // Nodes.
  case nodeRegistered(NodeDefinition)
  case nodeAddressChanged(NodeID, host: String, port: Int, postgresPort: Int?)
  /// Its id is never used again.
  case nodeRemoved(NodeID)

  // Shards.
  case shardCreated(ShardDefinition)
  case replicaAdded(ShardID, NodeID)
  case replicaRemoved(ShardID, NodeID)

  // Catalog.
  case databaseCreated(DatabaseDefinition)
  /// A new name or owner. Since feature level 7.
  case databaseAltered(DatabaseDefinition)
  /// Since feature level 7.
  case databaseDropped(ObjectID)
  /// Since feature level 7.
  case commentChanged(Comment)
  case schemaCreated(SchemaDefinition)
  case schemaDropped(ObjectID)
  case tableCreated(TableDefinition)
  case tableDropped(ObjectID)
  /// All its options from now on. Since feature level 3.
  case tableOptionsChanged(ObjectID, options: [String: String])
  /// Column number from 1; nil: it no longer has a default, or a sequence for it.
  case columnDefaultChanged(ObjectID, column: Int, expression: String?)
  /// Whole new definition. Since feature level 7, as the next two.
  ///
  /// `changesTablets`: the tablets' tables change with it, and the record becomes `TableDefinition.definitionIndex`.
  case tableAltered(TableDefinition, changesTablets: Bool)
  case indexAltered(IndexDefinition)
  case schemaAltered(SchemaDefinition)
  case indexCreated(IndexDefinition)
  case indexDropped(ObjectID)
  case sequenceCreated(SequenceDefinition)
  /// The complete new definition: ranges reserved before are void.
  case sequenceAltered(SequenceDefinition)
  case sequenceDropped(ObjectID)
  /// The requester owns `count` values from first to last, inclusive, in steps of the increment.
  case sequenceReserved(ObjectID, first: Int64, last: Int64, count: Int64)
  /// setval: `last` as if it had been reserved, or nil with the next value. Ranges reserved before are void.
  case sequenceValueSet(ObjectID, last: Int64?, resumesAt: Int64)
  case viewCreated(ViewDefinition)
  case viewReplaced(ViewDefinition)
  case viewDropped(ObjectID)
  case roleCreated(RoleDefinition)
  case roleAltered(RoleDefinition)
  case roleDropped(ObjectID)

  // Placement.
  case tabletCreated(TabletDefinition)
  case tabletDropped(TabletID)
  /// TRUNCATE; the generation is the tablet's new one.
  case tabletCleared(TabletID, generation: UInt64)
  /// Since feature level 29.
  case mirrorChanged(TabletID, AutomaticMirror?)

  // Notes.
  /// A note by an operator or a tool, without any effect. Since feature level 2.
  case noteRecorded(topic: String, content: [UInt8])

  // Families with their own types.
  case transaction(TransactionEvent)
  case manager(ManagerEvent)
  case migration(MigrationEvent)
  case privilege(PrivilegeEvent)
  case materializedView(MaterializedViewEvent)
  case function(FunctionEvent)
  case attachment(AttachmentChange)
  case type(TypeEvent)
  case schemaChange(SchemaChangeEvent)
  case shard(ShardEvent)
  case node(NodeEvent)
  case stream(StreamEvent)
}

/// The categories of events by which subscribers and operators filter.
package enum EventFamily: String, Sendable, Hashable, CaseIterable {
  case cluster, nodes, shards, catalog, roles, placement, notes, transactions, managers, migrations, sagas, streams
}

extension Event {
  package var family: EventFamily {
    switch self {
    case .clusterCreated, .featureLevelRaised, .settingChanged, .clusterRestored: .cluster
    case .nodeRegistered, .nodeAddressChanged, .nodeRemoved, .node: .nodes
    case .shardCreated, .replicaAdded, .replicaRemoved, .shard: .shards
    case .databaseCreated, .databaseAltered, .databaseDropped, .commentChanged, .schemaCreated, .schemaDropped,
      .tableCreated,
      .tableDropped,
      .tableOptionsChanged, .columnDefaultChanged, .tableAltered, .indexAltered, .schemaAltered, .indexCreated,
      .indexDropped, .sequenceCreated, .sequenceAltered, .sequenceDropped, .sequenceReserved,
      .sequenceValueSet, .viewCreated, .viewReplaced, .viewDropped:
      .catalog
    case .roleCreated, .roleAltered, .roleDropped: .roles
    case .tabletCreated, .tabletDropped, .tabletCleared, .mirrorChanged: .placement
    case .noteRecorded: .notes
    case .transaction: .transactions
    case .manager: .managers
    case .migration: .migrations
    case .privilege: .roles
    case .materializedView, .attachment, .function, .type: .catalog
    case .schemaChange: .sagas
    case .stream: .streams
    }
  }

}
