import SQLTypes

/// Definitions that take effect with the commit of a transaction.
extension Decision {
  mutating func addDefinitions(_ id: GlobalTransactionID, _ commands: [Command]) throws(Rejection) {
    try checkTransactionID(id)
    try checkCoordinator(id)
    guard image.transactions.open[id] == nil, !image.transactions.isPast(id) else {
      throw Rejection(
        .serializationFailure, "the transaction was rolled back because its compute node did not respond",
        hint: "Repeat the transaction.")
    }
    for command in commands where !command.isDefinition {
      throw Rejection(.featureNotSupported, "\(command.kind.rawValue) cannot be part of a transaction")
    }
    let before = image.including(id)
    var inner = Decision(image: before, understood: understood)
    inner.committed = image
    for command in commands { try inner.decide(command) }
    inner.joinAlterations(since: before)
    guard !inner.events.isEmpty else { return }
    for case .migration in inner.events {
      throw Rejection(
        .lockNotAvailable, "a table that moves to another shard cannot be dropped or truncated in a transaction",
        hint: "Repeat the transaction once the table has moved.")
    }
    emit(.transaction(.definitionsAdded(id, inner.events)))
  }

  mutating func undoDefinitions(_ id: GlobalTransactionID, after index: UInt64) throws(Rejection) {
    try checkTransactionID(id)
    guard let definitions = image.transactions.definitions[id] else { return }
    var remaining = definitions
    remaining.undo(after: index)
    guard remaining != definitions else { return }
    emit(.transaction(.definitionsUndone(id, after: index)))
  }

  /// A committed transaction's definitions as events that take effect: only what lasts, such as a table as it is after
  /// all changes.
  func lastingEvents(of id: GlobalTransactionID) throws(Rejection) -> [Event] {
    var after = image.including(id)
    after.transactions = image.transactions
    // Whether tablets get the definition with the record. A foreign key gives the table to which it refers a new one that
    // may differ in nothing else.
    var altered: [ObjectID: Bool] = [:]
    for table in after.tables.values where TableDefinition.isProvisional(table.definitionIndex) {
      altered[table.id] = true
    }
    for case .tableAltered(let table, let changesTablets) in image.transactions.definitions[id]?.steps.flatMap(\.events)
      ?? []
    where after.tables[table.id] != nil {
      altered[table.id] = altered[table.id] ?? false || changesTablets && image.tables[table.id] != nil
    }
    for id in altered.keys { after.tables[id]?.settle(after: image.tables[id]) }
    var events = after.events(since: image).filter { event in
      switch event {
      case .tableAltered(let table, _): altered[table.id] == nil
      case .columnDefaultChanged(let id, _, _), .tableOptionsChanged(let id, _): altered[id] == nil
      default: true
      }
    }
    for (id, changesTablets) in altered.sorted(by: { $0.key < $1.key }) where image.tables[id] != nil || changesTablets
    {
      if let table = after.tables[id] { events.append(.tableAltered(table, changesTablets: changesTablets)) }
    }
    for case .tabletCreated(let tablet) in events {
      for shard in tablet.holders where image.shards[shard] == nil {
        throw Rejection(
          .serializationFailure, "the transaction cannot commit: shard \(shard) was removed",
          hint: "Repeat the transaction.")
      }
    }
    let stated = image.transactions.definitions[id]?.steps.flatMap(\.events) ?? []
    return events + stated.filter { if case .schemaChange(.stated) = $0 { true } else { false } }
  }

  /// Refuses changes that contradict what other undecided transactions define or drop.
  func checkDefinitions(ofOthersThan id: GlobalTransactionID?, since before: Image) throws(Rejection) {
    guard before.transactions.definitions.contains(where: { $0.key != id }) else { return }
    var own = DefinitionClaims()
    for event in events {
      if case .transaction(.definitionsAdded(let id, let inner)) = event {
        own.add(inner, before.including(id))
      } else {
        own.add([event], before)
      }
    }
    guard !own.isEmpty else { return }
    for (other, definitions) in before.transactions.definitions.sorted(by: { $0.key < $1.key }) where other != id {
      var claims = DefinitionClaims()
      for step in definitions.steps { claims.add(step.events, before) }
      if let name = own.names.intersection(claims.names).min(by: { $0.name < $1.name }) {
        throw Rejection(
          name.schemaID == nil ? .duplicateSchema : .duplicateTable,
          "\(name.schemaID == nil ? "schema" : "relation") \"\(name.name)\" already exists",
          detail: "A transaction that has not ended yet has created it.")
      }
      guard let object = own.conflict(with: claims) else { continue }
      let name =
        (before.relation(object) ?? before.including(other).relation(object))?.name ?? before.schemas[object]?.name
      throw Rejection(
        .lockNotAvailable, "could not obtain lock on \(name.map { "\"\($0)\"" } ?? "object \(object)")",
        detail: Rejection.openDefinitions,
        hint: "Repeat the statement once that transaction has ended.", cause: .openDefinitions)
    }
  }
}

extension TableDefinition {
  /// Replaces what only the transaction has seen by what holds for all.
  fileprivate mutating func settle(after old: TableDefinition?) {
    definitionIndex = old?.definitionIndex ?? 0
    // The creation of a table gives it version 1.
    version = (old?.version ?? 1) &+ 1
    for place in conversions.indices where Self.isProvisional(conversions[place].recordIndex) {
      conversions[place].recordIndex = 0
    }
  }
}

extension Command {
  /// Whether it may be part of a transaction.
  package var isDefinition: Bool {
    switch self {
    case .createSchema, .dropSchema, .createTable, .dropTables, .truncateTables, .setTableOptions, .alterTable,
      .alterObject, .createIndex, .dropIndexes, .createSequence, .alterSequence, .dropSequences, .reserveSequence,
      .setSequenceValue, .createView, .dropViews, .materializedView, .setComment, .type, .function, .attachment,
      .schemaChange(.state), .privilege(.grant), .privilege(.revoke):
      true
    default: false
    }
  }
}

extension Rejection {
  /// The detail of refusals that end with another transaction. Nodes recognize them by it, so it must not change.
  package static let openDefinitions = "Definitions of a transaction that has not ended yet concern it."
}

/// What events change, and what must stay for them.
struct DefinitionClaims {
  struct Name: Hashable {
    /// nil: a schema's name.
    var schemaID: ObjectID?
    var name: String
  }

  private(set) var changed: Set<ObjectID> = []
  private(set) var needed: Set<ObjectID> = []
  /// Names of new objects.
  private(set) var names: Set<Name> = []

  var isEmpty: Bool { changed.isEmpty && needed.isEmpty }

  /// An object that one of them changes, and the other one changes or needs.
  func conflict(with other: DefinitionClaims) -> ObjectID? {
    changed.intersection(other.changed.union(other.needed)).union(needed.intersection(other.changed)).min()
  }

  mutating func add(_ events: [Event], _ image: Image) {
    for event in events { add(event, image) }
  }

  private mutating func add(_ event: Event, _ image: Image) {
    switch event {
    case .schemaCreated(let schema), .schemaAltered(let schema):
      changed.insert(schema.id)
      if image.schemas[schema.id]?.name != schema.name { names.insert(Name(schemaID: nil, name: schema.name)) }
    case .tableCreated(let table), .tableAltered(let table, _):
      add(table.id, table.name, table.schemaID, table.ownerID, image)
      if let parent = table.partition?.parentID { changed.insert(parent) }
      needed.formUnion(table.foreignKeys.map(\.referencedTableID))
      needed.formUnion(table.columns.compactMap { $0.type.definition.map { ObjectID(rawValue: $0.type.oid) } })
    case .indexCreated(let index), .indexAltered(let index):
      add(index.id, index.name, index.schemaID, nil, image)
      changed.insert(index.tableID)
    case .sequenceCreated(let sequence), .sequenceAltered(let sequence):
      add(sequence.id, sequence.name, sequence.schemaID, sequence.ownerID, image)
      if let table = sequence.ownerTableID { needed.insert(table) }
    case .viewCreated(let view), .viewReplaced(let view):
      add(view.id, view.name, view.schemaID, view.ownerID, image)
      needed.formUnion(view.dependencies)
    case .indexDropped(let id):
      changed.insert(id)
      if let table = image.indexes[id]?.tableID { changed.insert(table) }
    case .schemaDropped(let id), .tableDropped(let id), .tableOptionsChanged(let id, _),
      .columnDefaultChanged(let id, _, _), .sequenceDropped(let id), .viewDropped(let id), .roleDropped(let id):
      changed.insert(id)
    case .tabletCreated(let tablet): changed.insert(tablet.tableID)
    case .tabletDropped(let id), .tabletCleared(let id, _): addTable(of: id, image)
    case .migration(.planned(let plan)): addTable(of: plan.tabletID, image)
    case .materializedView(.created(let view)): needed.formUnion(view.dependencies)
    case .type(.created(let type)), .type(.altered(let type)):
      changed.insert(type.id)
      needed.insert(type.schemaID)
      if image.type(named: type.name, in: type.schemaID)?.id != type.id {
        names.insert(Name(schemaID: type.schemaID, name: type.name))
      }
    case .privilege(.changed(let grant)):
      changed.insert(grant.objectID)
      needed.formUnion([grant.grantee, grant.grantor, grant.scope.creator].compactMap { $0 })
    case .function(.created(let function)), .function(.replaced(let function)):
      add(function.id, function.signature, function.schemaID, function.ownerID, image)
      needed.formUnion(function.typeObjects)
    case .function(.dropped(let id)): changed.insert(id)
    case .attachment(let change):
      changed.insert(change.parentID)
      if case .set(let attachment) = change { needed.formUnion(attachment.dependencies) }
    case .type(let event): changed.insert(event.objectID)
    default: break
    }
  }

  private mutating func addTable(of tablet: TabletID, _ image: Image) {
    if let table = image.tablets[tablet]?.tableID { changed.insert(table) }
  }

  private mutating func add(
    _ id: ObjectID, _ name: String, _ schema: ObjectID, _ owner: ObjectID?, _ image: Image
  ) {
    changed.insert(id)
    needed.insert(schema)
    if let owner { needed.insert(owner) }
    if let old = image.relation(id), old.name == name, old.schemaID == schema { return }
    names.insert(Name(schemaID: schema, name: name))
  }
}
