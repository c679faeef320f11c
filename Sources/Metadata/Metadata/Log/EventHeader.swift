/// What every reader must know of an event.
package struct EventHeader: Sendable {
  package let kind: EventKind
  /// The feature level from which it may be in the log.
  package let featureLevel: UInt32
  /// Whether shards must apply it before they run statements that were planned after it.
  package let concernsTablets: Bool

  init(_ kind: EventKind, since featureLevel: UInt32, concernsTablets: Bool = false) {
    (self.kind, self.featureLevel, self.concernsTablets) = (kind, featureLevel, concernsTablets)
  }
}

extension Event {
  /// Its name in the protocol and in output: `TableCreated`.
  package var kind: String { header.kind.rawValue }
  package static let kinds = EventKind.allCases.map(\.rawValue)
  package var featureLevel: UInt32 { header.featureLevel }

  package var header: EventHeader {
    switch self {
    case .clusterCreated: EventHeader(.clusterCreated, since: 1)
    case .featureLevelRaised: EventHeader(.featureLevelRaised, since: 1)
    case .settingChanged: EventHeader(.settingChanged, since: 1)
    case .clusterRestored: EventHeader(.clusterRestored, since: FeatureLevel.restoration)
    case .nodeRegistered: EventHeader(.nodeRegistered, since: 1)
    case .nodeAddressChanged: EventHeader(.nodeAddressChanged, since: 1)
    case .nodeRemoved: EventHeader(.nodeRemoved, since: 1)
    case .shardCreated(let shard): EventHeader(.shardCreated, since: shard.mysql == nil ? 1 : FeatureLevel.mysqlShards)
    case .replicaAdded: EventHeader(.replicaAdded, since: 1)
    case .replicaRemoved: EventHeader(.replicaRemoved, since: 1)
    case .databaseCreated: EventHeader(.databaseCreated, since: 1)
    case .databaseAltered: EventHeader(.databaseAltered, since: FeatureLevel.definitions)
    case .databaseDropped: EventHeader(.databaseDropped, since: FeatureLevel.definitions)
    case .commentChanged: EventHeader(.commentChanged, since: FeatureLevel.definitions)
    case .schemaCreated(let schema):
      EventHeader(
        .schemaCreated, since: schema.databaseID != nil || schema.session != nil ? FeatureLevel.definitions : 1)
    case .schemaDropped: EventHeader(.schemaDropped, since: 1)
    case .tableCreated(let table): EventHeader(.tableCreated, since: table.featureLevel, concernsTablets: true)
    case .tableDropped: EventHeader(.tableDropped, since: 1, concernsTablets: true)
    case .tableOptionsChanged: EventHeader(.tableOptionsChanged, since: FeatureLevel.placement)
    case .columnDefaultChanged: EventHeader(.columnDefaultChanged, since: 1)
    case .tableAltered(_, let changesTablets):
      EventHeader(.tableAltered, since: FeatureLevel.definitions, concernsTablets: changesTablets)
    case .indexAltered: EventHeader(.indexAltered, since: FeatureLevel.definitions)
    case .schemaAltered: EventHeader(.schemaAltered, since: FeatureLevel.definitions)
    case .indexCreated(let index): EventHeader(.indexCreated, since: index.featureLevel, concernsTablets: true)
    case .indexDropped: EventHeader(.indexDropped, since: 1, concernsTablets: true)
    case .sequenceCreated: EventHeader(.sequenceCreated, since: 1)
    case .sequenceAltered: EventHeader(.sequenceAltered, since: 1)
    case .sequenceDropped: EventHeader(.sequenceDropped, since: 1)
    case .sequenceReserved: EventHeader(.sequenceReserved, since: 1)
    case .sequenceValueSet: EventHeader(.sequenceValueSet, since: 1)
    case .viewCreated: EventHeader(.viewCreated, since: 1)
    case .viewReplaced: EventHeader(.viewReplaced, since: 1)
    case .viewDropped: EventHeader(.viewDropped, since: 1)
    case .roleCreated: EventHeader(.roleCreated, since: 1)
    case .roleAltered: EventHeader(.roleAltered, since: 1)
    case .roleDropped: EventHeader(.roleDropped, since: 1)
    case .tabletCreated(let tablet):
      EventHeader(
        .tabletCreated, since: tablet.piece?.featureLevel ?? (tablet.isPinned ? FeatureLevel.pieces : 1),
        concernsTablets: true)
    case .tabletDropped: EventHeader(.tabletDropped, since: 1, concernsTablets: true)
    case .tabletCleared: EventHeader(.tabletCleared, since: 1, concernsTablets: true)
    case .mirrorChanged: EventHeader(.mirrorChanged, since: FeatureLevel.scaling, concernsTablets: true)
    case .noteRecorded: EventHeader(.noteRecorded, since: FeatureLevel.notes)
    case .function(let event): event.header
    case .transaction(let event): event.header
    case .manager(let event): event.header
    case .migration(let event): event.header
    case .privilege(let event): event.header
    case .materializedView(let event): event.header
    case .type(let event): event.header
    case .schemaChange(let event): event.header
    case .shard(let event): event.header
    case .node(let event): event.header
    case .stream(let event): event.header
    case .attachment(let event): event.header
    }
  }
}

extension TableDefinition {
  fileprivate var featureLevel: UInt32 {
    if partitioning?.strategy == .list, partitionKey.count > 1 { return FeatureLevel.mysqlTables }
    if partitioning?.expressions.isEmpty == false { return FeatureLevel.applications }
    return !foreignKeys.isEmpty || columns.contains(where: \.isGenerated) ? FeatureLevel.definitions : 1
  }
}

extension IndexDefinition {
  fileprivate var featureLevel: UInt32 {
    if options.hasExtendedKeys { return FeatureLevel.extendedKeys }
    if options.defaultCollation != nil || parts.contains(where: { $0.collation != nil }) {
      return FeatureLevel.languageIndexes
    }
    if !computedValues.isEmpty { return FeatureLevel.computedValues }
    if options.hasTypedKeys || options.hasOwnConflicts || !options.parameters.isEmpty { return FeatureLevel.textSearch }
    if options.deferral != nil { return FeatureLevel.keyOptions }
    return isPlain ? 1 : FeatureLevel.definitions
  }
}
