/// The objects of an event by which subscribers filter. Computed once per record.
package struct EventSubject: Sendable, Hashable {
  package let families: EventFamilies
  /// The table; also for its indexes, owned sequences and tablets.
  package fileprivate(set) var tableID: ObjectID?
  /// The table that owned a sequence before, if it has changed.
  package fileprivate(set) var formerTableID: ObjectID?
  /// The partitioned tables above the table, the nearest first.
  package fileprivate(set) var ancestors: [ObjectID] = []
  package fileprivate(set) var tabletID: TabletID?
  /// For shard events, the creation of a tablet, a transaction's decision and the plan of a move. Empty: an event that
  /// drops, clears or moves a tablet concerns subscribers of any shard.
  package fileprivate(set) var shards: [ShardID] = []
  /// It belongs to a table that the image no longer knows.
  package fileprivate(set) var isTableUnknown = false
  /// The partitioned tables above the table are no longer known.
  package fileprivate(set) var areAncestorsUnknown = false

  fileprivate init(_ event: Event) { families = EventFamilies(of: CollectionOfOne(event)) }
}

extension EventSubject {
  /// The subjects of a record's events, one for each; empty if none of them concerns a table, a tablet or a shard.
  /// - Parameter image: the image before the record. A later one lacks objects dropped since.
  package static func of(_ events: [Event], _ image: Image) -> [EventSubject] {
    guard events.contains(where: \.hasSubject) else { return [] }
    var resolver = SubjectResolver(image: image)
    return events.map { resolver.subject(of: $0) }
  }
}

extension Event {
  /// Whether it can concern a table, a tablet or a shard.
  fileprivate var hasSubject: Bool {
    switch family {
    case .shards, .catalog, .placement, .transactions, .migrations: true
    case .cluster, .nodes, .roles, .notes, .managers, .sagas, .streams: false
    }
  }
}

/// Finds the subjects of one record's events.
private struct SubjectResolver {
  let image: Image
  // Objects created by this record: it may create a table and everything that belongs to it.
  private var tableOfObject: [ObjectID: ObjectID] = [:]
  private var parentOfTable: [ObjectID: ObjectID?] = [:]
  private var tableOfTablet: [TabletID: ObjectID] = [:]
  private var tabletOfMigration: [MigrationID: TabletID] = [:]

  init(image: Image) { self.image = image }

  mutating func subject(of event: Event) -> EventSubject {
    var subject = EventSubject(event)
    switch event {
    case .shardCreated(let shard): subject.shards = [shard.id]
    case .replicaAdded(let shard, _), .replicaRemoved(let shard, _): subject.shards = [shard]
    case .shard(let event): subject.shards = [event.shardID]
    case .tableCreated(let table):
      parentOfTable[table.id] = .some(table.partition?.parentID)
      setTable(table.id, &subject)
    case .tableAltered(let table, _):
      let former = image.tables[table.id]?.partition?.parentID
      parentOfTable[table.id] = .some(table.partition?.parentID)
      setTable(table.id, &subject)
      // Whoever follows the partitioned table learns that it has lost a partition.
      if let former, former != table.partition?.parentID { subject.formerTableID = former }
    case .tableDropped(let id), .tableOptionsChanged(let id, _), .columnDefaultChanged(let id, _, _):
      setTable(id, &subject)
    case .indexCreated(let index), .indexAltered(let index):
      tableOfObject[index.id] = index.tableID
      setTable(index.tableID, &subject)
    case .indexDropped(let id): setTable(tableOfObject[id] ?? image.indexes[id]?.tableID, &subject)
    case .sequenceCreated(let sequence), .sequenceAltered(let sequence): setOwner(of: sequence, &subject)
    case .sequenceDropped(let id), .sequenceReserved(let id, _, _, _), .sequenceValueSet(let id, _, _):
      if let owner = tableOfObject[id] {
        setTable(owner, &subject)
      } else if let sequence = image.sequences[id] {
        if let owner = sequence.ownerTableID { setTable(owner, &subject) }
      } else {
        subject.isTableUnknown = true
      }
    case .tabletCreated(let tablet):
      tableOfTablet[tablet.id] = tablet.tableID
      subject.tabletID = tablet.id
      subject.shards = [tablet.shardID]
      setTable(tablet.tableID, &subject)
    case .tabletDropped(let id), .tabletCleared(let id, _), .mirrorChanged(let id, _): setTablet(id, &subject)
    case .transaction(.decided(_, _, let participants)): subject.shards = participants
    case .migration(let event): setMigration(event, &subject)
    case .materializedView(.created(let view)): setTable(view.tableID, &subject)
    case .materializedView(.refreshed(let id, _, _)): setTable(id, &subject)
    case .databaseCreated, .databaseAltered, .databaseDropped, .commentChanged, .schemaCreated, .schemaAltered,
      .schemaDropped,
      .viewCreated, .viewReplaced, .viewDropped,
      .clusterCreated, .clusterRestored, .featureLevelRaised, .settingChanged, .nodeRegistered, .nodeAddressChanged,
      .nodeRemoved, .node,
      .roleCreated, .roleAltered, .roleDropped, .noteRecorded, .transaction, .manager, .privilege, .function,
      .attachment,
      .type, .stream,
      .schemaChange:
      break
    }
    return subject
  }

  /// An alteration that removes the sequence from its table concerns that table too.
  private mutating func setOwner(of sequence: SequenceDefinition, _ subject: inout EventSubject) {
    let former = image.sequences[sequence.id]?.ownerTableID
    guard let owner = sequence.ownerTableID ?? former else { return }
    tableOfObject[sequence.id] = owner
    setTable(owner, &subject)
    if let former, former != owner { subject.formerTableID = former }
  }

  private mutating func setMigration(_ event: MigrationEvent, _ subject: inout EventSubject) {
    let id = event.migrationID
    switch event {
    case .planned(let plan):
      tabletOfMigration[id] = plan.tabletID
      subject.shards = [plan.source, plan.target]
      if let table = plan.options.reshaping?.tableID { tableOfTablet[plan.tabletID] = table }
      setTablet(plan.tabletID, &subject)
    case .routed(let route): setTablet(route.tabletID, &subject)
    default:
      let migration = image.migrations.open[id] ?? image.migrations.ended[id]
      guard let tablet = tabletOfMigration[id] ?? migration?.plan.tabletID else {
        return subject.isTableUnknown = true
      }
      if let table = migration?.plan.options.reshaping?.tableID { tableOfTablet[tablet] = table }
      setTablet(tablet, &subject)
    }
  }

  private func setTablet(_ id: TabletID, _ subject: inout EventSubject) {
    subject.tabletID = id
    setTable(tableOfTablet[id] ?? image.tablets[id]?.tableID, &subject)
  }

  private func setTable(_ id: ObjectID?, _ subject: inout EventSubject) {
    guard let id else { return subject.isTableUnknown = true }
    subject.tableID = id
    var next = id
    while true {
      if let created = parentOfTable[next] {
        guard let parent = created else { return }
        next = parent
      } else if let table = image.tables[next] {
        guard let parent = table.partition?.parentID else { return }
        next = parent
      } else {
        return subject.areAncestorsUnknown = true
      }
      subject.ancestors.append(next)
    }
  }
}
