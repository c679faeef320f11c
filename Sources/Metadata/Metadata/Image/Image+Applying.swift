/// Applies records. This never fails: an event about an object missing in the image changes nothing.
extension Image {
  /// The image after a record.
  package func applying(_ record: Record) -> Image {
    var image = self
    image.apply(record)
    return image
  }

  /// Applies a record: events, versions, request table, index, hash and tree change together.
  package mutating func apply(_ record: Record) {
    applyWithoutTree(record)
    if featureLevel >= FeatureLevel.recordTree { tree.append(record) }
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
    switch event.family {
    case .cluster: applyCluster(event)
    case .nodes: applyNodes(event)
    case .shards: applyShards(event)
    case .catalog: applyCatalog(event, at: recordIndex)
    case .roles: applyRoles(event, at: recordIndex)
    case .placement: applyPlacement(event)
    case .notes:
      guard case .noteRecorded(let topic, _) = event else { return }
      notes[topic, default: NoteTopic()].add(at: recordIndex)
    case .transactions:
      guard case .transaction(let event) = event else { return }
      if case .definitionsAdded(let id, let events) = event { return define(events, in: id, at: recordIndex) }
      transactions.apply(event, at: recordIndex)
    case .managers:
      if case .manager(let event) = event { manager.apply(event, at: recordIndex) }
    case .migrations:
      guard case .migration(let event) = event else { return }
      migrations.apply(event, at: recordIndex)
      if case .routed(let route) = event { apply(route) }
      if case .planned(let plan) = event, let last = plan.options.reshaping?.products.last {
        nextTabletID = max(nextTabletID, TabletID(rawValue: last.tabletID.rawValue &+ 1))
      }
    case .sagas:
      if case .schemaChange(let event) = event { schemaChanges.apply(event, at: recordIndex) }
    case .streams:
      if case .stream(let event) = event { streams.apply(event) }
    }
  }

  private mutating func applyCluster(_ event: Event) {
    switch event {
    case .clusterCreated(let id, let name, let level):
      clusterID = id
      clusterName = name
      featureLevel = level
    case .featureLevelRaised(let level): featureLevel = level
    case .settingChanged(let name, let value): settings[name] = value
    case .clusterRestored(let restored):
      clusterID = restored.clusterID
      clusterName = restored.name
      streams.restore()
    default: break
    }
  }

  private mutating func applyNodes(_ event: Event) {
    switch event {
    case .nodeRegistered(let node): nodes[node.id] = node
    case .nodeAddressChanged(let id, let host, let port, let postgresPort):
      nodes[id]?.host = host
      nodes[id]?.port = port
      nodes[id]?.postgresPort = postgresPort
    case .nodeRemoved(let id):
      nodes[id] = nil
      removedNodes.insert(id)
    case .node(.failed(let id, let reason)): nodes[id]?.failure = reason
    case .node(.returned(let id)): nodes[id]?.failure = nil
    case .node(.drainBegun(let id, let seconds)): nodes[id]?.drainSeconds = seconds
    case .node(.loopsSet(let id, let count)): nodes[id]?.loopCount = count
    case .node(let event): epochs.apply(event)
    default: break
    }
  }

  private mutating func applyShards(_ event: Event) {
    switch event {
    case .shardCreated(let shard): shards[shard.id] = shard
    case .replicaAdded(let id, let node):
      guard var shard = shards[id], !shard.replicas.contains(node) else { return }
      shard.replicas.append(node)
      shards[id] = shard
    case .replicaRemoved(let id, let node):
      guard var shard = shards[id] else { return }
      shard.replicas.removeAll { $0 == node }
      shards[id] = shard
    case .shard(.drainBegun(let id, _)): shards[id]?.isDraining = true
    case .shard(.drainCancelled(let id)): shards[id]?.isDraining = false
    case .shard(.classSet(let id, let name)): shards[id]?.shardClass = name
    case .shard(.fullsyncSet(let id, let fullsync)): shards[id]?.fullsync = fullsync
    case .shard(.removed(let id)):
      shards[id] = nil
      removedShards.insert(id)
    default: break
    }
  }

  private mutating func applyRoles(_ event: Event, at recordIndex: UInt64) {
    switch event {
    case .roleCreated(let role), .roleAltered(let role):
      if let old = roles[role.id] { roleNames[old.name] = nil }
      roles[role.id] = role
      roleNames[role.name] = role.id
      touch(role.id, recordIndex)
    case .roleDropped(let id):
      guard let role = roles[id] else { return }
      roles[id] = nil
      roleNames[role.name] = nil
      versions[id] = nil
      forgetParts(of: id)
    case .privilege(let event): applyPrivilege(event)
    default: break
    }
  }

  private mutating func applyPlacement(_ event: Event) {
    switch event {
    case .tabletCreated(let tablet):
      // It may already exist, if the reader has jumped over its move.
      removeTablet(tablet.id)
      tablets[tablet.id] = tablet
      tabletsOfTable[tablet.tableID] = ((tabletsOfTable[tablet.tableID] ?? []) + [tablet.id]).sorted()
      if tablet.isMirror { mirrors.insert(tablet.id) }
      for shard in tablet.holders { tabletCounts[shard, default: 0] += 1 }
      nextTabletID = max(nextTabletID, TabletID(rawValue: tablet.id.rawValue &+ 1))
    case .tabletDropped(let id): removeTablet(id)
    case .tabletCleared(let id, let generation):
      tablets[id]?.generation = generation
    default: break
    }
  }

  private mutating func removeTablet(_ id: TabletID) {
    guard let tablet = tablets[id] else { return }
    tablets[id] = nil
    let others = (tabletsOfTable[tablet.tableID] ?? []).filter { $0 != id }
    tabletsOfTable[tablet.tableID] = others.isEmpty ? nil : others
    if tablet.isMirror { mirrors.remove(id) }
    for shard in tablet.holders { uncount(shard) }
  }

  private mutating func apply(_ route: TabletRoute) {
    guard var tablet = tablets[route.tabletID] else { return }
    for shard in tablet.holders { uncount(shard) }
    if tablet.isMirror, let plan = migrations.open[route.migrationID]?.plan {
      tablet.copies.removeAll { $0 == (plan.options.dropsCopy ? plan.source : route.shardID) }
      if !plan.options.dropsCopy { tablet.copies.append(route.shardID) }
      tablet.copies.sort()
      tablet.shardID = tablet.copies.first ?? route.shardID
    } else {
      tablet.shardID = route.shardID
    }
    for shard in tablet.holders { tabletCounts[shard, default: 0] += 1 }
    tablet.epoch = route.epoch
    tablets[tablet.id] = tablet
  }

  private mutating func uncount(_ shard: ShardID) {
    let left = (tabletCounts[shard] ?? 1) - 1
    tabletCounts[shard] = left > 0 ? left : nil
  }

  private mutating func applyCatalog(_ event: Event, at recordIndex: UInt64) {
    switch event {
    case .databaseCreated(let database), .databaseAltered(let database):
      databases[database.id] = database
      touch(database.id, recordIndex)
    case .databaseDropped(let id):
      databases[id] = nil
      versions[id] = nil
      grants[id] = nil
      forgetParts(of: id)
    case .commentChanged(let comment): apply(comment)
    case .schemaCreated(let schema):
      schemas[schema.id] = schema
      schemaNames[schema.key] = schema.id
      touch(schema.id, recordIndex)
    case .schemaDropped(let id):
      guard let schema = schemas[id] else { return }
      schemas[id] = nil
      schemaNames[schema.key] = nil
      versions[id] = nil
      grants[id] = nil
      forgetParts(of: id)
    case .attachment(let change): apply(change)
    case .function(let event): applyFunction(event, at: recordIndex)
    case .type(let event): applyType(event, at: recordIndex)
    case .materializedView(let event): applyMaterializedView(event, at: recordIndex)
    case .viewCreated(let view), .viewReplaced(let view):
      if let old = views[view.id] { forgetName(view.id, old.name, in: old.schemaID) }
      views[view.id] = described(view)
      name(view.id, view.name, in: view.schemaID)
      touch(view.id, recordIndex)
    case .viewDropped(let id):
      guard let view = views[id] else { return }
      views[id] = nil
      unname(id, view.name, in: view.schemaID)
    case .tableAltered(let table, let changesTablets):
      applyAlteration(table, changesTablets: changesTablets, at: recordIndex)
    case .indexAltered(let index): applyAlteration(index, at: recordIndex)
    case .schemaAltered(let schema): applyAlteration(schema, at: recordIndex)
    case .tableCreated, .tableDropped, .tableOptionsChanged, .columnDefaultChanged, .indexCreated, .indexDropped:
      applyTable(event, at: recordIndex)
    default: applySequence(event, at: recordIndex)
    }
  }

  private mutating func applyTable(_ event: Event, at recordIndex: UInt64) {
    switch event {
    case .tableCreated(let table):
      tables[table.id] = described(table)
      name(table.id, table.name, in: table.schemaID)
      touch(table.id, recordIndex)
      if let parent = table.partition?.parentID { partitionsOfTable[parent, default: []].append(table.id) }
      if let group = table.options[TableDefinition.groupOption] { tablesOfGroup[group, default: []].append(table.id) }
      if !table.foreignKeys.isEmpty { link(table) }
    case .tableDropped(let id):
      guard let table = tables[id] else { return }
      tables[id] = nil
      if materializedViews[id] != nil { materializedViews[id] = nil }
      unname(id, table.name, in: table.schemaID)
      if let parent = table.partition?.parentID { remove(id, from: \.partitionsOfTable, of: parent) }
      if let group = table.options[TableDefinition.groupOption] { remove(id, from: \.tablesOfGroup, of: group) }
      if !table.foreignKeys.isEmpty { unlink(table) }
    case .tableOptionsChanged(let id, let options):
      guard let old = tables[id] else { return }
      regroup(old, by: options)
      tables[id]?.options = options
      touch(id, recordIndex)
    case .columnDefaultChanged(let id, let column, let expression):
      guard var table = tables[id], column > 0, column <= table.columns.count else { return }
      table.columns[column - 1].defaultExpression = expression
      if expression == nil { table.columns[column - 1].sequenceID = nil }
      table.version &+= 1
      tables[id] = table
      touch(id, recordIndex)
    case .indexCreated(let index):
      indexes[index.id] = described(index)
      name(index.id, index.name, in: index.schemaID)
      indexesOfTable[index.tableID, default: []].append(index.id)
      touch(index.id, recordIndex)
    case .indexDropped(let id):
      guard let index = indexes[id] else { return }
      indexes[id] = nil
      unname(id, index.name, in: index.schemaID)
      remove(id, from: \.indexesOfTable, of: index.tableID)
    default: break
    }
  }

  private mutating func applySequence(_ event: Event, at recordIndex: UInt64) {
    switch event {
    case .sequenceCreated(let sequence), .sequenceAltered(let sequence):
      if let old = sequences[sequence.id] { forgetName(sequence.id, old.name, in: old.schemaID) }
      sequences[sequence.id] = sequence
      name(sequence.id, sequence.name, in: sequence.schemaID)
      touch(sequence.id, recordIndex)
    case .sequenceDropped(let id):
      guard let sequence = sequences[id] else { return }
      sequences[id] = nil
      unname(id, sequence.name, in: sequence.schemaID)
    case .sequenceReserved(let id, _, let last, _):
      guard sequences[id] != nil else { return }
      sequences[id]?.lastReserved = last
      touch(id, recordIndex)
    case .sequenceValueSet(let id, let last, let resumesAt):
      guard sequences[id] != nil else { return }
      sequences[id]?.lastReserved = last
      sequences[id]?.resumesAt = resumesAt
      touch(id, recordIndex)
    default: break
    }
  }

  mutating func touch(_ id: ObjectID, _ recordIndex: UInt64) {
    versions[id] = recordIndex
    if id >= nextObjectID { nextObjectID = ObjectID(rawValue: id.rawValue &+ 1) }
  }

  mutating func name(_ id: ObjectID, _ name: String, in schemaID: ObjectID) {
    relationNames[RelationKey(schemaID: schemaID, name: name)] = id
  }

  /// The name does not mean the object any more.
  mutating func forgetName(_ id: ObjectID, _ name: String, in schemaID: ObjectID) {
    let key = RelationKey(schemaID: schemaID, name: name)
    if relationNames[key] == id { relationNames[key] = nil }
  }

  private mutating func unname(_ id: ObjectID, _ name: String, in schemaID: ObjectID) {
    forgetName(id, name, in: schemaID)
    versions[id] = nil
    if grants[id] != nil { grants[id] = nil }
    forgetParts(of: id)
  }

  mutating func remove<Owner: Hashable>(
    _ id: ObjectID, from map: WritableKeyPath<Image, PersistentMap<Owner, [ObjectID]>>, of owner: Owner
  ) {
    guard var list = self[keyPath: map][owner] else { return }
    list.removeAll { $0 == id }
    self[keyPath: map][owner] = list.isEmpty ? nil : list
  }
}
