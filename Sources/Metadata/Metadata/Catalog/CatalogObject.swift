/// The definition of an object that SQL creates.
package indirect enum CatalogObject: Sendable, Equatable {
  case database(DatabaseDefinition)
  case schema(SchemaDefinition)
  case role(RoleDefinition)
  case table(TableDefinition)
  case index(IndexDefinition)
  case sequence(SequenceDefinition)
  case view(ViewDefinition)
  case function(FunctionDefinition)
  case type(TypeDefinition)
  case `extension`(ExtensionDefinition)
  /// Also a rule.
  case trigger(Attachment, Trigger)
  case policy(Attachment, Policy)
  case publication(Attachment, Publication)
  case statistics(Attachment, StatisticsObject)

  package var id: ObjectID { header.id }
  package var kind: ObjectKind { header.kind }
  /// Without its schema and its arguments.
  package var name: String { header.name }
  package var schemaID: ObjectID? { header.schema }
  package var ownerID: ObjectID? { header.owner }

  private var header: (kind: ObjectKind, id: ObjectID, name: String, schema: ObjectID?, owner: ObjectID?) {
    switch self {
    case .database(let one): (.database, one.id, one.name, nil, one.ownerID)
    case .schema(let one): (.schema, one.id, one.name, nil, one.ownerID)
    case .role(let one): (.role, one.id, one.name, nil, nil)
    case .table(let one): (.table, one.id, one.name, one.schemaID, one.ownerID)
    case .index(let one): (.index, one.id, one.name, one.schemaID, nil)
    case .sequence(let one): (.sequence, one.id, one.name, one.schemaID, one.ownerID)
    case .view(let one): (.view, one.id, one.name, one.schemaID, one.ownerID)
    case .function(let one): (.function, one.id, one.name, one.schemaID, one.ownerID)
    case .type(let one): (.type, one.id, one.name, one.schemaID, one.ownerID)
    case .extension(let one): (.extension, one.id, one.name, one.schemaID, one.ownerID)
    case .trigger(let one, _): (.trigger, one.id, one.name, nil, nil)
    case .policy(let one, _): (.policy, one.id, one.name, nil, nil)
    case .statistics(let one, let object): (.statistics, one.id, one.name, object.schemaID, object.ownerID)
    case .publication(let one, _): (.publication, one.id, one.name, nil, one.dependencies.first)
    }
  }
}

// Lookups.
extension CatalogObject {
  /// nil if the attachment is a part of its parent.
  package init?(_ attachment: Attachment) {
    switch attachment.content {
    case .trigger(let trigger): self = .trigger(attachment, trigger)
    case .policy(let policy): self = .policy(attachment, policy)
    case .publication(let publication): self = .publication(attachment, publication)
    case .statisticsObject(let object): self = .statistics(attachment, object)
    case .property, .option, .membership: return nil
    }
  }

  /// The object with an id.
  package static func find(_ id: ObjectID, in image: Image) -> CatalogObject? {
    if let table = image.tables[id] { return .table(table) }
    if let index = image.indexes[id] { return .index(index) }
    if let sequence = image.sequences[id] { return .sequence(sequence) }
    if let view = image.views[id] { return .view(view) }
    if let function = image.functions[id] { return .function(function) }
    if let type = image.types[id] { return .type(type) }
    if let schema = image.schemas[id] { return .schema(schema) }
    if let database = image.databases[id] { return .database(database) }
    if let role = image.role(id) { return .role(role) }
    if let installed = image.extensions[id] { return .extension(installed) }
    return image.parts.attachments[id].flatMap(CatalogObject.init)
  }

  /// The triggers, rules, policies and statistics objects of a relation, or the publications of a database.
  package func attached(in image: Image) -> [CatalogObject] {
    (image.attachments[id] ?? []).compactMap(CatalogObject.init)
  }

  /// All objects of a kind, by id; none if SQL does not create that kind.
  package static func all(_ kind: ObjectKind, in image: Image) -> [CatalogObject] {
    let ids: [ObjectID]
    switch kind {
    case .database: ids = Array(image.databases.keys)
    case .schema: ids = Array(image.schemas.keys)
    case .role: ids = Array(image.roles.keys)
    case .table: ids = Array(image.tables.keys)
    case .index: ids = Array(image.indexes.keys)
    case .sequence: ids = Array(image.sequences.keys)
    case .view: ids = Array(image.views.keys)
    case .function: ids = Array(image.functions.keys)
    case .type: ids = Array(image.types.keys)
    case .extension: ids = Array(image.extensions.keys)
    case .trigger, .policy, .publication, .statistics:
      return image.attachments.values.joined().compactMap(CatalogObject.init).filter { $0.kind == kind }
        .sorted { $0.id < $1.id }
    case .cluster, .setting, .topic, .node, .shard, .tablet, .migration, .slot, .import: return []
    }
    return ids.sorted().compactMap { find($0, in: image) }
  }
}
