import Metadata
import MetadataClient

extension MetadataClient.Change {
  /// The tablets, on any shard, that may have to be created, changed or dropped because of the change; nil: any tablet.
  var touchedTablets: Set<TabletID>? {
    guard summary == nil else { return [] }
    // The client has skipped records.
    guard record != nil else { return nil }
    var touched: Set<TabletID> = []
    for event in events {
      switch event {
      case .tabletCreated(let tablet): touched.insert(tablet.id)
      case .tabletDropped(let id), .tabletCleared(let id, _), .mirrorChanged(let id, _): touched.insert(id)
      case .tableAltered(let table, true): touched.formUnion(after.tabletsOfTable[table.id] ?? [])
      case .indexCreated(let index): touched.formUnion(after.tabletsOfTable[index.tableID] ?? [])
      case .indexDropped(let id):
        touched.formUnion(before.indexes[id].flatMap { before.tabletsOfTable[$0.tableID] } ?? [])
      case .migration(let event):
        let id = event.migrationID
        touched.formUnion((before.migrations.open[id] ?? after.migrations.open[id])?.plan.tablets ?? [])
      case .transaction(.definitionsAdded(_, let events)): touched.formUnion(events.compactMap(\.createdTablet))
      case .transaction(.definitionsUndone(let id, _)), .transaction(.decided(let id, _, _)):
        touched.formUnion(before.transactions.definitions[id]?.tablets ?? [])
        touched.formUnion(after.transactions.definitions[id]?.tablets ?? [])
      case .clusterCreated, .clusterRestored, .featureLevelRaised: return nil
      case .settingChanged, .nodeRegistered, .nodeAddressChanged, .nodeRemoved, .node, .shardCreated, .replicaAdded,
        .replicaRemoved, .shard, .databaseCreated, .databaseAltered, .databaseDropped, .commentChanged, .schemaCreated,
        .schemaDropped,
        .tableCreated, .tableDropped,
        .tableOptionsChanged,
        .columnDefaultChanged, .tableAltered, .indexAltered, .schemaAltered, .sequenceCreated, .sequenceAltered,
        .sequenceDropped, .sequenceReserved,
        .sequenceValueSet, .viewCreated, .viewReplaced, .viewDropped, .roleCreated, .roleAltered, .roleDropped,
        .noteRecorded, .transaction, .manager, .privilege, .materializedView, .function, .type, .attachment,
        .schemaChange, .stream:
        break
      }
    }
    return touched
  }
}
