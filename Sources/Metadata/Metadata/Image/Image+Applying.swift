/// Applies records. This never fails: an event about an object missing in the image changes nothing.
extension Image {
  /// The image after a record.
  package func applying(_ record: Record) -> Image {
    var image = self
    image.apply(record)
    return image
  }

  /// Applies a record: events, versions, request table, index, hash and tree change together.
  package mutating func apply(_ record: Record, onTreeNode: (RecordHash) -> Void = { _ in }) {
    applyWithoutTree(record)
    if featureLevel >= FeatureLevel.audits, !record.isRoutine {
      var all = exchange(&tree, with: RecordTree())
      permanent.append(record, before: &all)
      tree = all
    }
    if featureLevel >= FeatureLevel.recordTree { tree.append(record, onNode: onTreeNode) }
  }

  /// The same without the tree, for images that are only used for decisions.
  package mutating func applyWithoutTree(_ record: Record) {
    for event in record.events { apply(event, at: record.index) }
    if let request = record.requestID {
      let kept =
        featureLevel >= FeatureLevel.notes ? RequestTable.resultsPerClient : RequestTable.resultsPerClientAtLevel1
      requests.add(request, index: record.index, kept: kept)
    }
    index = record.index
    hash = record.hash
  }

  /// Applies one event; `recordIndex` becomes the version of the objects that it changes.
  package mutating func apply(_ event: Event, at recordIndex: UInt64) {
    switch pass(event, at: recordIndex) {
    case .nothing: break
    case .changed(let id):
      versions[id] = recordIndex
      reserve(id)
    case .dropped(let id): parts.forget(id)
    }
  }

  /// Passes an event to its part.
  private mutating func pass(_ event: Event, at index: UInt64) -> AppliedChange {
    switch event {
    case .clusterCreated(let id, let name, let level): (clusterID, clusterName, featureLevel) = (id, name, level)
    case .featureLevelRaised(let level): featureLevel = level
    case .clusterRestored(let restored):
      (clusterID, clusterName) = (restored.clusterID, restored.name)
      streams.restore()
      parts.tablets.closeMirrors()
    case .settingChanged(let name, let value): settings[name] = value
    case .noteRecorded(let topic, _): notes[topic, default: NoteTopic()].add(at: index)
    case .nodeRegistered(let node): nodes[node.id] = node
    case .nodeAddressChanged(let id, let host, let port, let postgresPort):
      parts.nodes.move(id, to: host, port: port, postgresPort: postgresPort)
    case .nodeRemoved(let id): parts.nodes.remove(id)
    case .node(let event): event.apply(to: &self)
    case .shardCreated(let shard): shards[shard.id] = shard
    case .replicaAdded(let id, let node): parts.shards.addReplica(node, to: id)
    case .replicaRemoved(let id, let node): parts.shards.removeReplica(node, from: id)
    case .shard(let event): parts.shards.apply(event)
    case .roleCreated(let role), .roleAltered(let role): return parts.roles.put(role)
    case .roleDropped(let id): return parts.roles.drop(id)
    case .privilege(let event): event.apply(to: &parts)
    case .databaseCreated(let database), .databaseAltered(let database): return parts.namespaces.put(database)
    case .databaseDropped(let id): return parts.namespaces.dropDatabase(id)
    case .schemaCreated(let schema): return parts.namespaces.put(schema)
    case .schemaAltered(let schema): return parts.alter(schema)
    case .schemaDropped(let id): return parts.namespaces.dropSchema(id)
    case .tableCreated(let table): return parts.relations.create(admit(table))
    case .tableAltered(let table, let changesTablets):
      return parts.relations.alter(admit(table), definitionIndex: changesTablets ? index : nil)
    case .tableOptionsChanged(let id, let options): return parts.relations.setOptions(options, of: id)
    case .columnDefaultChanged(let id, let column, let text):
      return parts.relations.setDefault(text, column: column, of: id)
    case .tableDropped(let id): return parts.relations.dropTable(id)
    case .indexCreated(let index): return parts.relations.create(parts.types.described(index))
    case .indexAltered(let index): return parts.relations.alter(parts.types.described(index))
    case .indexDropped(let id): return parts.relations.dropIndex(id)
    case .sequenceCreated(let sequence), .sequenceAltered(let sequence): return parts.relations.put(sequence)
    case .sequenceReserved(let id, _, let last, _): return parts.relations.advanceSequence(id, to: last)
    case .sequenceValueSet(let id, let last, let next):
      return parts.relations.advanceSequence(id, to: last, resumesAt: next)
    case .sequenceDropped(let id): return parts.relations.dropSequence(id)
    case .viewCreated(let view), .viewReplaced(let view): return parts.relations.put(parts.types.described(view))
    case .viewDropped(let id): return parts.relations.dropView(id)
    case .materializedView(let event): return parts.materializedViews.apply(event, tables: tables)
    case .function(let event): return parts.functions.apply(event)
    case .type(let event): return apply(event)
    case .commentChanged(let comment): parts.comments.put(comment)
    case .attachment(let change):
      parts.attachments.apply(change)
      if case .set = change { reserve(change.id) } else { comments[change.id] = nil }
    case .tabletCreated(let tablet):
      parts.tablets.put(tablet)
      reserve(tablet.id)
    case .tabletCleared(let id, let generation): tablets[id]?.generation = generation
    case .mirrorChanged(let id, let mirror): parts.tablets.setMirror(mirror, of: id)
    case .tabletDropped(let id): parts.tablets.drop(id)
    case .migration(let event): apply(event, at: index)
    case .transaction(.definitionsAdded(let id, let events)): define(events, in: id, at: index)
    case .transaction(let event): transactions.apply(event, at: index)
    case .manager(let event): manager.apply(event, at: index)
    case .schemaChange(let event): schemaChanges.apply(event, at: index)
    case .stream(let event): streams.apply(event)
    }
    return .nothing
  }

  private mutating func apply(_ event: TypeEvent) -> AppliedChange {
    let change = parts.types.apply(event)
    if let type = types[event.objectID] {
      reserve(type.arrayID)
      parts.describeType(type.id)
    }
    return change
  }

  private mutating func apply(_ event: MigrationEvent, at recordIndex: UInt64) {
    migrations.apply(event, at: recordIndex)
    if case .routed(let route) = event {
      parts.tablets.apply(route, of: migrations.open[route.migrationID]?.plan, at: recordIndex)
    }
    if case .planned(let plan) = event, let last = plan.options.reshaping?.products.last { reserve(last.tabletID) }
  }

  /// Reserves the ids of a table's foreign keys, and gives its columns the definitions of their types.
  private mutating func admit(_ table: TableDefinition) -> TableDefinition {
    for key in table.foreignKeys { reserve(key.id) }
    return parts.types.described(table)
  }

  private mutating func reserve(_ id: ObjectID) {
    nextObjectID = max(nextObjectID, ObjectID(rawValue: id.rawValue &+ 1))
  }

  private mutating func reserve(_ id: TabletID) {
    nextTabletID = max(nextTabletID, TabletID(rawValue: id.rawValue &+ 1))
  }
}
