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
  /// Since feature level 4.
  case databaseDropped(ObjectID)
  /// Since feature level 4.
  case commentChanged(Comment)
  case schemaCreated(SchemaDefinition)
  case schemaDropped(ObjectID)
  case tableCreated(TableDefinition)
  case tableDropped(ObjectID)
  /// All its options from now on. Since feature level 3.
  case tableOptionsChanged(ObjectID, options: [String: String])
  /// Column number from 1; nil: it no longer has a default, or a sequence for it.
  case columnDefaultChanged(ObjectID, column: Int, expression: String?)
  /// Whole new definition. Since feature level 4, as the next two.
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
    case .tabletCreated, .tabletDropped, .tabletCleared: .placement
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

  /// The feature level from which it may be in the log.
  package var featureLevel: UInt32 {
    switch self {
    case .noteRecorded: FeatureLevel.notes
    case .clusterRestored: FeatureLevel.restoration
    case .tableOptionsChanged: FeatureLevel.shardClasses
    case .shard(.fullsyncSet): FeatureLevel.fullsync
    case .node(.loopsSet): FeatureLevel.loops
    case .node(.epochBegun), .node(.epochFenced), .node(.epochRetired): FeatureLevel.epochs
    case .migration(.planned(let plan)) where plan.options.givesWay: FeatureLevel.pieces
    case .tabletCreated(let tablet) where tablet.piece != nil || tablet.isPinned: FeatureLevel.pieces
    case .tableAltered, .indexAltered, .schemaAltered: FeatureLevel.alterations
    case .databaseDropped, .commentChanged: FeatureLevel.comments
    case .type: FeatureLevel.userTypes
    case .stream: FeatureLevel.streams
    case .attachment(let change) where change.topic != nil: FeatureLevel.typedProperties
    case .attachment(.set(let attachment)) where attachment.kind == "publication": FeatureLevel.streams
    case .attachment(.set(let attachment)) where attachment.rule != nil: FeatureLevel.applications
    case .tableCreated(let table) where table.partitioning?.expressions.isEmpty == false: FeatureLevel.applications
    case .attachment: FeatureLevel.routines
    case .function(.created(let function)) where function.isMySQL || function.isAggregate || !function.isRoutine:
      FeatureLevel.textSearch
    case .function(.created(let function)) where !function.traits.isEmpty: FeatureLevel.routines
    case .databaseAltered: FeatureLevel.grantors
    case .privilege(.changed(let grant)): grant.grantor == nil ? grant.scope.featureLevel : FeatureLevel.grantors
    case .schemaCreated(let schema) where schema.databaseID != nil || schema.session != nil: FeatureLevel.comments
    case .indexCreated(let index)
    where index.options.hasTypedKeys || index.options.hasOwnConflicts || !index.options.parameters.isEmpty:
      FeatureLevel.textSearch
    case .indexCreated(let index) where index.options.deferral != nil:
      index.constraint == .primaryKey ? FeatureLevel.keyOptions : FeatureLevel.deferrableKeys
    case .indexCreated(let index) where !index.isPlain: FeatureLevel.indexOptions
    case .tableCreated(let table) where !table.foreignKeys.isEmpty || table.columns.contains(where: \.isGenerated):
      FeatureLevel.foreignKeys
    case .transaction(.definitionsAdded), .transaction(.definitionsUndone): FeatureLevel.transactionalDefinitions
    case .transaction, .manager, .migration, .privilege, .materializedView, .function, .schemaChange, .shard,
      .node:
      FeatureLevel.coordination
    default: 1
    }
  }

  /// The case's name with a capital, as in the protocol and in output: `TableCreated`.
  package var kind: String {
    switch self {
    case .clusterCreated: "ClusterCreated"
    case .featureLevelRaised: "FeatureLevelRaised"
    case .settingChanged: "SettingChanged"
    case .clusterRestored: "ClusterRestored"
    case .nodeRegistered: "NodeRegistered"
    case .nodeAddressChanged: "NodeAddressChanged"
    case .nodeRemoved: "NodeRemoved"
    case .shardCreated: "ShardCreated"
    case .replicaAdded: "ReplicaAdded"
    case .replicaRemoved: "ReplicaRemoved"
    case .databaseCreated: "DatabaseCreated"
    case .databaseAltered: "DatabaseAltered"
    case .databaseDropped: "DatabaseDropped"
    case .commentChanged: "CommentChanged"
    case .attachment(let change): change.kind
    case .schemaCreated: "SchemaCreated"
    case .schemaDropped: "SchemaDropped"
    case .tableCreated: "TableCreated"
    case .tableDropped: "TableDropped"
    case .tableOptionsChanged: "TableOptionsChanged"
    case .columnDefaultChanged: "ColumnDefaultChanged"
    case .tableAltered: "TableAltered"
    case .indexAltered: "IndexAltered"
    case .schemaAltered: "SchemaAltered"
    case .indexCreated: "IndexCreated"
    case .indexDropped: "IndexDropped"
    case .sequenceCreated: "SequenceCreated"
    case .sequenceAltered: "SequenceAltered"
    case .sequenceDropped: "SequenceDropped"
    case .sequenceReserved: "SequenceReserved"
    case .sequenceValueSet: "SequenceValueSet"
    case .viewCreated: "ViewCreated"
    case .viewReplaced: "ViewReplaced"
    case .viewDropped: "ViewDropped"
    case .roleCreated: "RoleCreated"
    case .roleAltered: "RoleAltered"
    case .roleDropped: "RoleDropped"
    case .tabletCreated: "TabletCreated"
    case .tabletDropped: "TabletDropped"
    case .tabletCleared: "TabletCleared"
    case .noteRecorded: "NoteRecorded"
    case .transaction(let event): event.kind
    case .manager(let event): event.kind
    case .migration(let event): event.kind
    case .privilege(let event): event.kind
    case .materializedView(let event): event.kind
    case .function(let event): event.kind
    case .type(let event): event.kind
    case .schemaChange(let event): event.kind
    case .shard(let event): event.kind
    case .node(let event): event.kind
    case .stream(let event): event.kind
    }
  }

  /// All kinds, in the order of the cases.
  package static let kinds =
    plainKinds + TransactionEvent.kinds + ManagerEvent.kinds + MigrationEvent.kinds + PrivilegeEvent.kinds
    + MaterializedViewEvent.kinds + FunctionEvent.kinds + TypeEvent.kinds + SchemaChangeEvent.kinds
    + ShardEvent.kinds + NodeEvent.kinds + StreamEvent.kinds + AttachmentChange.kinds

  private static let plainKinds = [
    "ClusterCreated", "FeatureLevelRaised", "SettingChanged", "ClusterRestored", "NodeRegistered", "NodeAddressChanged",
    "NodeRemoved",
    "ShardCreated", "ReplicaAdded", "ReplicaRemoved", "DatabaseCreated", "DatabaseAltered", "DatabaseDropped",
    "CommentChanged", "SchemaCreated", "SchemaDropped",
    "TableCreated", "TableDropped", "TableOptionsChanged",
    "ColumnDefaultChanged", "TableAltered", "IndexAltered", "SchemaAltered", "IndexCreated", "IndexDropped",
    "SequenceCreated",
    "SequenceAltered", "SequenceDropped", "SequenceReserved", "SequenceValueSet", "ViewCreated", "ViewReplaced",
    "ViewDropped", "RoleCreated", "RoleAltered", "RoleDropped", "TabletCreated", "TabletDropped", "TabletCleared",
    "NoteRecorded",
  ]
}
