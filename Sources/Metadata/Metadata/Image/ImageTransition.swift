/// The way from an older image to a newer one, for readers that have jumped over compacted records.
package struct ImageTransition {
  private let older: Image
  private let newer: Image

  package init(from older: Image, to newer: Image) {
    self.older = older
    self.newer = newer
  }

  /// Events that lead there. Sequence reservations and migration steps appear only by their result, and notes not at all.
  package var events: [Event] {
    var events: [Event] = []
    appendEnds(to: &events)
    appendClusterEvents(to: &events)
    appendCatalogEvents(to: &events)
    events += newer.attachmentEvents(since: older) + newer.commentEvents(since: older)
    appendActivity(to: &events)
    events += newer.streams.events(since: older.streams) + newer.epochs.events(since: older.epochs)
    for tablet in changed(newer.tablets, older.tablets) {
      if let old = older.tablets[tablet.id], old.tableID == tablet.tableID, old.shardID == tablet.shardID,
        old.epoch == tablet.epoch
      {
        events.append(.tabletCleared(tablet.id, generation: tablet.generation))
      } else {
        events.append(.tabletCreated(tablet))
      }
    }
    return events
  }

  private func appendEnds(to events: inout [Event]) {
    for tablet in gone(newer.tablets, older.tablets) { events.append(.tabletDropped(tablet.id)) }
    for function in gone(newer.functions, older.functions) { events.append(.function(.dropped(function.id))) }
    for view in gone(newer.views, older.views) { events.append(.viewDropped(view.id)) }
    for index in gone(newer.indexes, older.indexes) { events.append(.indexDropped(index.id)) }
    for sequence in gone(newer.sequences, older.sequences) { events.append(.sequenceDropped(sequence.id)) }
    // Partitions have higher ids than their parents.
    for table in gone(newer.tables, older.tables).reversed() { events.append(.tableDropped(table.id)) }
    for type in gone(newer.types, older.types).reversed() { events.append(.type(.dropped(type.id))) }
    for installed in gone(newer.extensions, older.extensions) { events.append(.type(.extensionDropped(installed.id))) }
    for schema in gone(newer.schemas, older.schemas) { events.append(.schemaDropped(schema.id)) }
    for database in gone(newer.databases, older.databases) { events.append(.databaseDropped(database.id)) }
    appendRevocations(to: &events)
    for role in gone(newer.roles, older.roles) { events.append(.roleDropped(role.id)) }
    for node in gone(newer.nodes, older.nodes) { events.append(.nodeRemoved(node.id)) }
  }

  private func appendClusterEvents(to events: inout [Event]) {
    if let clusterID = newer.clusterID, clusterID != older.clusterID || newer.clusterName != older.clusterName {
      events.append(.clusterCreated(clusterID, name: newer.clusterName, featureLevel: newer.featureLevel))
    } else if newer.featureLevel != older.featureLevel {
      events.append(.featureLevelRaised(newer.featureLevel))
    }
    for name in Set(newer.settings.keys).union(older.settings.keys).sorted()
    where newer.settings[name] != older.settings[name] {
      events.append(.settingChanged(name: name, value: newer.settings[name]))
    }
    for node in changed(newer.nodes, older.nodes) { events.append(.nodeRegistered(node)) }
    for shard in changed(newer.shards, older.shards) { events.append(.shardCreated(shard)) }
    for role in changed(newer.roles, older.roles) {
      events.append(older.roles[role.id] == nil ? .roleCreated(role) : .roleAltered(role))
    }
  }

  private func appendCatalogEvents(to events: inout [Event]) {
    for database in changed(newer.databases, older.databases) {
      events.append(older.databases[database.id] == nil ? .databaseCreated(database) : .databaseAltered(database))
    }
    for schema in changed(newer.schemas, older.schemas) {
      events.append(older.schemas[schema.id] == nil ? .schemaCreated(schema) : .schemaAltered(schema))
    }
    for type in changed(newer.types, older.types) {
      events.append(.type(older.types[type.id] == nil ? .created(type) : .altered(type)))
    }
    for installed in changed(newer.extensions, older.extensions) { events.append(.type(.extensionCreated(installed))) }
    for table in changed(newer.tables, older.tables) {
      if let old = older.tables[table.id] {
        guard !table.isAltered(since: old) else {
          events.append(.tableAltered(table, changesTablets: false))
          continue
        }
        if table.options != old.options {
          events.append(.tableOptionsChanged(table.id, options: table.options))
        }
        appendDefaults(of: table, since: old, to: &events)
      } else {
        events.append(.tableCreated(table))
      }
    }
    for index in changed(newer.indexes, older.indexes) {
      events.append(older.indexes[index.id] == nil ? .indexCreated(index) : .indexAltered(index))
    }
    for sequence in changed(newer.sequences, older.sequences) {
      events.append(older.sequences[sequence.id] == nil ? .sequenceCreated(sequence) : .sequenceAltered(sequence))
    }
    for view in changed(newer.views, older.views) {
      events.append(older.views[view.id] == nil ? .viewCreated(view) : .viewReplaced(view))
    }
    for view in changed(newer.materializedViews, older.materializedViews) {
      events.append(
        .materializedView(
          older.materializedViews[view.tableID]?.query != view.query
            ? .created(view)
            : .refreshed(tableID: view.tableID, isPopulated: view.isPopulated, asOf: view.refreshedIndex)))
    }
    for function in changed(newer.functions, older.functions) {
      events.append(.function(older.functions[function.id] == nil ? .created(function) : .replaced(function)))
    }
    for list in changed(newer.grants, older.grants) {
      for grant in list where older.grants[grant.objectID]?.contains(grant) != true {
        events.append(.privilege(.changed(grant)))
      }
    }
    for list in changed(newer.memberships, older.memberships) {
      for membership in list where older.memberships[membership.memberID]?.contains(membership) != true {
        events.append(.privilege(.roleGranted(membership)))
      }
    }
  }

  private func appendRevocations(to events: inout [Event]) {
    for (object, list) in older.grants.sorted(by: { $0.key < $1.key }) where newer.privilegeTarget(object) != nil {
      for var grant in list where newer.grants[object]?.contains(where: grant.isSameEntry) != true {
        (grant.privileges, grant.grantOptions) = ([], [])
        events.append(.privilege(.changed(grant)))
      }
    }
    for (member, list) in older.memberships.sorted(by: { $0.key < $1.key }) {
      for membership in list
      where newer.memberships[member]?.contains(where: { $0.roleID == membership.roleID }) != true {
        events.append(.privilege(.roleRevoked(role: membership.roleID, member: member)))
      }
    }
  }

  private func appendActivity(to events: inout [Event]) {
    if newer.manager != older.manager {
      events.append(
        .manager(
          newer.manager.nodeID.map { .elected($0, epoch: newer.manager.epoch) } ?? .resigned(epoch: newer.manager.epoch)
        ))
    }
    for id in older.transactions.open.keys.sorted() where newer.transactions.open[id] == nil {
      events.append(.transaction(.resolved(id)))
    }
    for (id, decision) in newer.transactions.open.sorted(by: { $0.key < $1.key })
    where older.transactions.open[id] == nil {
      events.append(.transaction(.decided(id, decision.outcome, participants: decision.participants)))
    }
    for id in older.transactions.definitions.keys.sorted()
    where newer.transactions.definitions[id] != older.transactions.definitions[id] {
      events.append(.transaction(.definitionsUndone(id, after: 0)))
    }
    for (id, definitions) in newer.transactions.definitions.sorted(by: { $0.key < $1.key })
    where older.transactions.definitions[id] != definitions {
      events += definitions.steps.map { .transaction(.definitionsAdded(id, $0.events)) }
    }
    for (id, coordinator) in newer.transactions.coordinators.sorted(by: { $0.key < $1.key }) {
      let before = GlobalTransactionID(
        coordinator: id, incarnation: coordinator.settledIncarnation, sequence: coordinator.settledSequence)
      let old = older.transactions.coordinators[id] ?? CoordinatorHistory()
      if (old.settledIncarnation, old.settledSequence) != (before.incarnation, before.sequence) {
        events.append(.transaction(.settled(before: before)))
      }
    }
    for change in changed(newer.schemaChanges.ended, older.schemaChanges.ended) {
      if older.schemaChanges.open[change.plan.id] == nil { events.append(.schemaChange(.planned(change.plan))) }
      events.append(
        .schemaChange(
          change.outcome == .completed ? .completed(change.plan.id) : .failed(change.plan.id, reason: change.reason)))
    }
    for change in changed(newer.schemaChanges.open, older.schemaChanges.open) {
      if older.schemaChanges.open[change.plan.id] == nil { events.append(.schemaChange(.planned(change.plan))) }
      if change.doneSteps > 0 { events.append(.schemaChange(.stepDone(change.plan.id, step: change.doneSteps))) }
      let old = older.schemaChanges.open[change.plan.id]
      if change.isPaused, old?.isPaused != true || old?.reason != change.reason {
        events.append(.schemaChange(.paused(change.plan.id, reason: change.reason)))
      } else if !change.isPaused, old?.isPaused == true {
        events.append(.schemaChange(.resumed(change.plan.id)))
      }
    }
    for migration in changed(newer.migrations.ended, older.migrations.ended) { append(migration, to: &events) }
    for migration in changed(newer.migrations.open, older.migrations.open) { append(migration, to: &events) }
  }

  private func append(_ migration: Migration, to events: inout [Event]) {
    let plan = migration.plan
    if older.migrations.open[plan.id] == nil { events.append(.migration(.planned(plan))) }
    if let event = migration.lastStep(newer.tablets[plan.tabletID]) { events.append(.migration(event)) }
    if let wayBack = migration.wayBack, migration.outcome == nil {
      if wayBack.isRequested { events.append(.migration(.reverseRequested(plan.id, reason: migration.remark))) }
      if wayBack.isLost {
        events.append(.migration(.reverseGivenUp(plan.id, isLost: true, reason: migration.remark)))
      }
    }
    if migration.isPaused { events.append(.migration(.paused(plan.id, reason: migration.remark))) }
  }

  private func appendDefaults(of table: TableDefinition, since old: TableDefinition, to events: inout [Event]) {
    for (position, column) in table.columns.enumerated()
    where position < old.columns.count
      && (column.defaultExpression != old.columns[position].defaultExpression
        || column.sequenceID != old.columns[position].sequenceID)
    {
      events.append(
        .columnDefaultChanged(table.id, column: position + 1, expression: column.defaultExpression))
    }
  }

  /// New and changed values, by key.
  private func changed<Key: Comparable, Value: Equatable>(
    _ new: PersistentMap<Key, Value>, _ old: PersistentMap<Key, Value>
  ) -> [Value] {
    new.filter { old[$0.key] != $0.value }.sorted { $0.key < $1.key }.map(\.value)
  }

  /// Removed values, by key.
  private func gone<Key: Comparable, Value>(
    _ new: PersistentMap<Key, Value>, _ old: PersistentMap<Key, Value>
  ) -> [Value] {
    old.filter { new[$0.key] == nil }.sorted { $0.key < $1.key }.map(\.value)
  }
}

extension TableDefinition {
  /// Whether more differs than options and defaults, which have events of their own.
  fileprivate func isAltered(since old: TableDefinition) -> Bool {
    guard columns.count == old.columns.count else { return true }
    var expected = old
    expected.options = options
    expected.version = version
    for place in columns.indices {
      expected.columns[place].defaultExpression = columns[place].defaultExpression
      expected.columns[place].sequenceID = columns[place].sequenceID
    }
    return expected != self
  }
}

extension Migration {
  /// An event that leads to its current phase; nil if the plan is enough.
  fileprivate func lastStep(_ tablet: TabletDefinition?) -> MigrationEvent? {
    let id = plan.id
    switch outcome {
    case .completed: return .sourceDropped(id)
    case .rolledBack, .reversed: return .rolledBack(id)
    case .abandoned: return .abandoned(id)
    case nil: break
    }
    switch phase {
    case .planned: return nil
    case .snapshotTaken: return snapshot.map { .snapshotTaken(id, $0) }
    case .transferred: return .transferred(id)
    case .loaded: return .loaded(id)
    case .caughtUp: return .caughtUp(id, shardIndex: snapshot?.shardIndex ?? 0)
    case .writesCut: return .writesCut(id)
    case .routed, .routedBack:
      return .routed(
        TabletRoute(
          migrationID: id, tabletID: plan.tabletID, shardID: phase == .routed ? plan.target : plan.source,
          epoch: tablet?.epoch ?? plan.epoch, shardIndex: 0, rowsChecksum: [],
          followFrom: wayBack?.shardIndex ?? 0))
    case .finishing: return .finishing(id)
    case .reversing: return .reversed(id, reason: remark)
    case .failed: return .failed(id, reason: remark)
    }
  }
}
