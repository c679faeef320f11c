import Metadata
import SQLTypes

/// What events change, and what must stay for them.
struct DefinitionClaims {
  struct Name: Hashable {
    /// nil: the name of a schema or database.
    var schemaID: ObjectID?
    /// Only for a schema's name.
    var databaseID: ObjectID?
    var name: String
  }

  private(set) var changed: Set<ObjectID> = []
  private(set) var needed: Set<ObjectID> = []
  /// Names of new objects.
  private(set) var names: Set<Name> = []
  private(set) var stored = StoredNameClaims()
  private(set) var databases: Set<ObjectID> = []

  var isEmpty: Bool { changed.isEmpty && needed.isEmpty }

  /// An object that one of them changes, and the other one changes or needs.
  func conflict(with other: DefinitionClaims, in image: Image) -> ObjectID? {
    let direct = changed.intersection(other.changed.union(other.needed)).union(needed.intersection(other.changed))
    guard direct.isEmpty, !databases.isDisjoint(with: other.databases) else { return direct.min() }
    return stored.conflicts(with: other.stored, in: image).min()
  }

  /// The claims of one request's events, whether they take effect at once or with a commit.
  static func of(_ events: [Event], _ image: Image) -> DefinitionClaims {
    var claims = DefinitionClaims()
    for event in events {
      if case .transaction(.definitionsAdded(let id, let inner)) = event {
        claims.add(inner, image.including(id))
      } else {
        claims.add([event], image)
      }
    }
    return claims
  }

  mutating func add(_ events: [Event], _ image: Image) {
    for event in events { add(event, image) }
    // A transaction defines objects in one database.
    if databases.isEmpty {
      databases = Set(changed.union(needed).compactMap { image.containers(of: $0).dropFirst().first })
    }
  }

  private mutating func add(_ event: Event, _ image: Image) {
    stored.add(event, image)
    switch event {
    case .databaseCreated(let database), .databaseAltered(let database):
      needed.insert(database.ownerID)
      if image.databases[database.id]?.name != database.name { names.insert(Name(name: database.name)) }
    case .schemaCreated(let schema), .schemaAltered(let schema):
      let database = schema.databaseID ?? WellKnown.firstDatabase
      changed.insert(schema.id)
      databases.insert(database)
      if image.schemas[schema.id]?.name != schema.name { names.insert(Name(databaseID: database, name: schema.name)) }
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
      let given: Attachment? = if case .set(let attachment) = change { attachment } else { nil }
      let isOption = (given ?? image.attachments[change.parentID]?.first { $0.id == change.id }).map {
        $0.option != nil
      }
      // The options of a schema are MySQL's postponed views, which concern none of its other objects.
      if isOption != false, image.schemas[change.parentID] != nil {
        needed.insert(change.parentID)
      } else {
        changed.insert(change.parentID)
      }
      needed.formUnion(given?.dependencies ?? [])
      if let given, let object = given.statisticsObject {
        names.insert(Name(schemaID: object.schemaID, name: "\(given.kind) \(given.name)"))
      }
    case .type(let event): changed.insert(event.objectID)
    case .clusterCreated, .featureLevelRaised, .settingChanged, .clusterRestored, .nodeRegistered, .nodeAddressChanged,
      .nodeRemoved, .node, .shardCreated, .replicaAdded, .replicaRemoved, .shard,
      .databaseDropped, .commentChanged, .sequenceReserved, .sequenceValueSet, .roleCreated, .roleAltered,
      .privilege(.roleGranted), .privilege(.roleRevoked), .materializedView(.refreshed), .noteRecorded, .mirrorChanged,
      .transaction,
      .manager, .migration, .schemaChange, .stream:
      break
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
