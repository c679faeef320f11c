/// Tables, indexes, sequences and views, and lookups that are derived from them.
struct RelationTable: ImagePart {
  var tables: PersistentMap<ObjectID, TableDefinition> = [:]
  var indexes: PersistentMap<ObjectID, IndexDefinition> = [:]
  var sequences: PersistentMap<ObjectID, SequenceDefinition> = [:]
  var views: PersistentMap<ObjectID, ViewDefinition> = [:]
  var relationNames: PersistentMap<RelationKey, ObjectID> = [:]
  var partitionsOfTable: PersistentMap<ObjectID, [ObjectID]> = [:]
  var indexesOfTable: PersistentMap<ObjectID, [ObjectID]> = [:]
  var sequencesOfTable: PersistentMap<ObjectID, [ObjectID]> = [:]
  var tablesOfGroup: PersistentMap<String, [ObjectID]> = [:]
  var referencingTables: PersistentMap<ObjectID, [ObjectID]> = [:]
  var tableOfForeignKey: PersistentMap<ObjectID, ObjectID> = [:]
  var expressionWords = ExpressionWords()

  // MARK: Tables

  mutating func create(_ table: TableDefinition) -> AppliedChange {
    expressionWords.replace(tables[table.id]?.expressionTexts ?? [], with: table.expressionTexts, of: table.id)
    tables[table.id] = table
    if let parent = table.partition?.parentID { partitionsOfTable[parent, default: []].append(table.id) }
    if let group = table.options[TableDefinition.groupOption] { tablesOfGroup[group, default: []].append(table.id) }
    link(table)
    return name(table.id, table.name, in: table.schemaID)
  }

  /// - Parameter definitionIndex: the record, if the tablets change too.
  mutating func alter(_ table: TableDefinition, definitionIndex: UInt64? = nil) -> AppliedChange {
    guard let old = tables[table.id] else { return .nothing }
    var table = table
    if let definitionIndex {
      table.definitionIndex = definitionIndex
      for place in table.conversions.indices where table.conversions[place].recordIndex == 0 {
        table.conversions[place].recordIndex = definitionIndex
      }
    }
    tables[table.id] = table
    expressionWords.replace(old.expressionTexts, with: table.expressionTexts, of: table.id)
    if old.foreignKeys != table.foreignKeys {
      unlink(old)
      link(table)
    }
    tablesOfGroup.move(
      table.id, from: old.options[TableDefinition.groupOption], to: table.options[TableDefinition.groupOption])
    partitionsOfTable.move(table.id, from: old.partition?.parentID, to: table.partition?.parentID)
    unname(old.id, old.name, in: old.schemaID)
    return name(table.id, table.name, in: table.schemaID)
  }

  mutating func setOptions(_ options: [String: String], of id: ObjectID) -> AppliedChange {
    guard var table = tables[id] else { return .nothing }
    table.options = options
    return alter(table)
  }

  mutating func setDefault(_ expression: String?, column: Int, of id: ObjectID) -> AppliedChange {
    guard var table = tables[id], column > 0, column <= table.columns.count else { return .nothing }
    table.columns[column - 1].defaultExpression = expression
    if expression == nil { table.columns[column - 1].sequenceID = nil }
    table.version &+= 1
    return alter(table)
  }

  mutating func dropTable(_ id: ObjectID) -> AppliedChange {
    guard let table = tables[id] else { return .nothing }
    tables[id] = nil
    expressionWords.replace(table.expressionTexts, with: [], of: id)
    unname(id, table.name, in: table.schemaID)
    partitionsOfTable.move(id, from: table.partition?.parentID, to: nil)
    tablesOfGroup.move(id, from: table.options[TableDefinition.groupOption], to: nil)
    unlink(table)
    return .dropped(id)
  }

  /// Updates what is derived from a table's foreign keys.
  private mutating func link(_ table: TableDefinition) {
    for key in table.foreignKeys {
      tableOfForeignKey[key.id] = table.id
      var list = referencingTables[key.referencedTableID] ?? []
      guard !list.contains(table.id) else { continue }
      list.insert(table.id, at: list.firstIndex { $0 > table.id } ?? list.endIndex)
      referencingTables[key.referencedTableID] = list
    }
  }

  private mutating func unlink(_ table: TableDefinition) {
    for key in table.foreignKeys {
      tableOfForeignKey[key.id] = nil
      referencingTables.move(table.id, from: key.referencedTableID, to: nil)
    }
  }

  // MARK: Indexes, sequences and views

  mutating func create(_ index: IndexDefinition) -> AppliedChange {
    expressionWords.replace(indexes[index.id]?.expressionTexts ?? [], with: index.expressionTexts, of: index.id)
    indexes[index.id] = index
    indexesOfTable[index.tableID, default: []].append(index.id)
    return name(index.id, index.name, in: index.schemaID)
  }

  mutating func alter(_ index: IndexDefinition) -> AppliedChange {
    guard let old = indexes[index.id], old.tableID == index.tableID else { return .nothing }
    unname(old.id, old.name, in: old.schemaID)
    expressionWords.replace(old.expressionTexts, with: index.expressionTexts, of: index.id)
    indexes[index.id] = index
    return name(index.id, index.name, in: index.schemaID)
  }

  mutating func dropIndex(_ id: ObjectID) -> AppliedChange {
    guard let index = indexes[id] else { return .nothing }
    indexes[id] = nil
    expressionWords.replace(index.expressionTexts, with: [], of: id)
    unname(id, index.name, in: index.schemaID)
    indexesOfTable.move(id, from: index.tableID, to: nil)
    return .dropped(id)
  }

  mutating func put(_ sequence: SequenceDefinition) -> AppliedChange {
    let old = sequences[sequence.id]
    if let old { unname(old.id, old.name, in: old.schemaID) }
    sequencesOfTable.move(sequence.id, from: old?.ownerTableID, to: sequence.ownerTableID)
    sequences[sequence.id] = sequence
    return name(sequence.id, sequence.name, in: sequence.schemaID)
  }

  mutating func dropSequence(_ id: ObjectID) -> AppliedChange {
    guard let sequence = sequences[id] else { return .nothing }
    sequences[id] = nil
    sequencesOfTable.move(id, from: sequence.ownerTableID, to: nil)
    unname(id, sequence.name, in: sequence.schemaID)
    return .dropped(id)
  }

  mutating func advanceSequence(_ id: ObjectID, to last: Int64?, resumesAt: Int64? = nil) -> AppliedChange {
    guard var sequence = sequences[id] else { return .nothing }
    (sequence.lastReserved, sequence.resumesAt) = (last, resumesAt ?? sequence.resumesAt)
    sequences[id] = sequence
    return .changed(id)
  }

  mutating func put(_ view: ViewDefinition) -> AppliedChange {
    if let old = views[view.id] { unname(old.id, old.name, in: old.schemaID) }
    views[view.id] = view
    return name(view.id, view.name, in: view.schemaID)
  }

  mutating func dropView(_ id: ObjectID) -> AppliedChange {
    guard let view = views[id] else { return .nothing }
    views[id] = nil
    unname(id, view.name, in: view.schemaID)
    return .dropped(id)
  }

  /// Gives the columns of these types their present definitions.
  mutating func describeColumns(of oids: Set<UInt32>, by types: TypeTable) {
    for (id, table) in tables where table.columns.contains(where: { oids.contains($0.type.oid) }) {
      tables[id] = types.described(table)
    }
    for (id, view) in views where view.columns.contains(where: { oids.contains($0.type.oid) }) {
      views[id] = types.described(view)
    }
  }

  private mutating func name(_ id: ObjectID, _ name: String, in schemaID: ObjectID) -> AppliedChange {
    relationNames[RelationKey(schemaID: schemaID, name: name)] = id
    return .changed(id)
  }

  private mutating func unname(_ id: ObjectID, _ name: String, in schemaID: ObjectID) {
    let key = RelationKey(schemaID: schemaID, name: name)
    if relationNames[key] == id { relationNames[key] = nil }
  }

  // MARK: Writing

  func removals(since older: Self, in image: Image) -> [Event] {
    var events = views.removed(since: older.views).map { Event.viewDropped($0) }
    events += indexes.removed(since: older.indexes).map { Event.indexDropped($0) }
    events += sequences.removed(since: older.sequences).map { Event.sequenceDropped($0) }
    // Partitions have higher ids than their parents.
    return events + tables.removed(since: older.tables).reversed().map { Event.tableDropped($0) }
  }

  func changes(since older: Self) -> [EventSection] {
    [
      tables.changes(since: older.tables) { old, new in old.map(new.events) ?? [.tableCreated(new)] },
      indexes.changes(since: older.indexes) { old, new in [old == nil ? .indexCreated(new) : .indexAltered(new)] },
      sequences.changes(since: older.sequences) { old, new in
        [old == nil ? .sequenceCreated(new) : .sequenceAltered(new)]
      },
      views.changes(since: older.views) { old, new in [old == nil ? .viewCreated(new) : .viewReplaced(new)] },
    ]
  }

  func facts(about object: ObjectIdentity, in image: Image) -> [ObjectFact] {
    guard case .object(let id) = object else { return [] }
    if let found = tables[id] { return [.definition(.table(found))] }
    if let found = indexes[id] { return [.definition(.index(found))] }
    if let found = sequences[id] { return [.definition(.sequence(found))] }
    if let found = views[id] { return [.definition(.view(found))] }
    return []
  }

  func objects(differingIn other: Self) -> [ObjectIdentity] {
    (tables.keys(changedIn: other.tables) + indexes.keys(changedIn: other.indexes)
      + sequences.keys(changedIn: other.sequences) + views.keys(changedIn: other.views)).map(ObjectIdentity.object)
  }
}

extension TableDefinition {
  fileprivate func events(since old: TableDefinition) -> [Event] {
    guard !isAltered(since: old) else { return [.tableAltered(self, changesTablets: false)] }
    let defaults = columns.indices.filter { columns[$0] != old.columns[$0] }.map {
      Event.columnDefaultChanged(id, column: $0 + 1, expression: columns[$0].defaultExpression)
    }
    return (options == old.options ? [] : [.tableOptionsChanged(id, options: options)]) + defaults
  }

  /// Whether more differs than options and defaults, which have events of their own.
  private func isAltered(since old: TableDefinition) -> Bool {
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

extension PersistentMap where Value == [ObjectID] {
  /// Lists an object under another key. The list is by id, as in an image from a snapshot.
  fileprivate mutating func move(_ id: ObjectID, from old: Key?, to new: Key?) {
    guard old != new else { return }
    if let old { remove(at: old) { $0 == id } }
    if let new { self[new] = ((self[new] ?? []) + [id]).sorted() }
  }
}
