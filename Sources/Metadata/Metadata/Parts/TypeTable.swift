import SQLTypes

/// Types of users, and extensions. Columns refer to the definitions (`SQLType.definition`), so that readers need not look them up.
struct TypeTable: ImagePart {
  var types: PersistentMap<ObjectID, TypeDefinition> = [:]
  var typeNames: PersistentMap<RelationKey, ObjectID> = [:]
  var describedTypes: PersistentMap<ObjectID, SQLType> = [:]
  var extensions: PersistentMap<ObjectID, ExtensionDefinition> = [:]

  mutating func apply(_ event: TypeEvent) -> AppliedChange {
    switch event {
    case .created(let type), .altered(let type):
      if let old = types[type.id], typeNames[old.key] == type.id { typeNames[old.key] = nil }
      types[type.id] = type
      typeNames[type.key] = type.id
      return .changed(type.id)
    case .dropped(let id):
      guard let type = types[id] else { return .nothing }
      types[id] = nil
      if typeNames[type.key] == id { typeNames[type.key] = nil }
      describedTypes[id] = nil
      describedTypes[type.arrayID] = nil
      return .dropped(id)
    case .extensionCreated(let installed):
      extensions[installed.id] = installed
      return .changed(installed.id)
    case .extensionDropped(let id):
      extensions[id] = nil
      return .dropped(id)
    }
  }

  func removals(since older: Self, in image: Image) -> [Event] {
    types.removed(since: older.types).reversed().map { Event.type(.dropped($0)) }
      + extensions.removed(since: older.extensions).map { Event.type(.extensionDropped($0)) }
  }

  func changes(since older: Self) -> [EventSection] {
    [
      types.changes(since: older.types) { old, new in [old == nil ? .type(.created(new)) : .type(.altered(new))] },
      extensions.changes(since: older.extensions) { _, new in [.type(.extensionCreated(new))] },
    ]
  }

  /// Makes a type's definition known to the types that use it. Returns the oids of all these, and of their arrays.
  mutating func describe(_ id: ObjectID, in namespaces: NamespaceTable) -> Set<UInt32> {
    var pending = [id]
    var changed: Set<UInt32> = []
    while let next = pending.popLast() {
      guard let type = types[next], changed.insert(type.id.rawValue).inserted else { continue }
      changed.insert(type.arrayID.rawValue)
      let described = describe(type, in: namespaces)
      describedTypes[type.id] = described
      describedTypes[type.arrayID] = described.arrayType
      pending += types.values.filter { $0.parts.contains { changed.contains($0.oid) } }.map(\.id)
    }
    return changed
  }

  /// The type with the definition that the catalog has of it; as it is if there is none.
  func described(_ type: SQLType) -> SQLType {
    guard type.oid >= SQLType.firstUserOID else { return type }
    return describedTypes[ObjectID(rawValue: type.oid)]?.with(modifier: type.modifier).with(collation: type.collation)
      ?? type
  }

  private func describe(_ type: TypeDefinition, in namespaces: NamespaceTable) -> SQLType {
    let schema = namespaces.schemas[type.schemaID]?.name ?? "public"
    let name = (schema == "public" ? "" : quotedIdentifier(schema) + ".") + quotedIdentifier(type.name)
    let form: any TypeForm
    let category: TypeCategory
    switch type.kind {
    case .enumeration(let labels):
      form = EnumForm(name: type.name, labels: labels)
      category = .enumeration
    case .domain(let domain):
      let base = described(domain.base)
      form = DomainForm(
        name: type.name, base: base, isNotNull: domain.isNotNull, defaultExpression: domain.defaultExpression,
        constraints: domain.constraints)
      category = base.category
    case .composite(let attributes):
      form = CompositeForm(
        attributes: attributes.map { CompositeForm.Attribute(name: $0.name, type: described($0.type)) },
        comparesByValue: type.comparesByValue)
      category = .composite
    case .range(let subtype):
      form = RangeForm(ofUser: type.name, subtype: subtype)
      category = .range
    case .multirange(let range):
      form = MultirangeForm(described(range).definition?.range ?? RangeForm(ofUser: "", subtype: .int8))
      category = .range
    }
    return UserType(
      oid: type.id.rawValue, arrayOID: type.arrayID.rawValue, name: type.name, displayName: name, category: category,
      form: form
    ).type
  }

  /// The table with the definitions of its columns' types.
  func described(_ table: TableDefinition) -> TableDefinition {
    guard table.columns.contains(where: { $0.type.oid >= SQLType.firstUserOID }) else { return table }
    var table = table
    for place in table.columns.indices { table.columns[place].type = described(table.columns[place].type) }
    return table
  }

  /// The view with the definitions of its columns' types.
  func described(_ view: ViewDefinition) -> ViewDefinition {
    guard view.columns.contains(where: { $0.type.oid >= SQLType.firstUserOID }) else { return view }
    var view = view
    for place in view.columns.indices { view.columns[place].type = described(view.columns[place].type) }
    return view
  }

  /// The index with the definitions of its expressions' types.
  func described(_ index: IndexDefinition) -> IndexDefinition {
    guard index.parts.contains(where: { ($0.expression?.type.oid ?? 0) >= SQLType.firstUserOID }) else { return index }
    var index = index
    for place in index.parts.indices {
      if let type = index.parts[place].expression?.type { index.parts[place].expression?.type = described(type) }
    }
    return index
  }

  func facts(about object: ObjectIdentity, in image: Image) -> [ObjectFact] {
    guard case .object(let id) = object else { return [] }
    if let found = types[id] { return [.definition(.type(found))] }
    if let found = extensions[id] { return [.definition(.extension(found))] }
    return []
  }

  func objects(differingIn other: Self) -> [ObjectIdentity] {
    (types.keys(changedIn: other.types) + extensions.keys(changedIn: other.extensions)).map(ObjectIdentity.object)
  }
}

/// Events about types of users and extensions (type.proto). Since feature level 7.
package enum TypeEvent: Sendable, Hashable {
  case created(TypeDefinition)
  /// The complete new definition, with the same id.
  case altered(TypeDefinition)
  case dropped(ObjectID)
  case extensionCreated(ExtensionDefinition)
  case extensionDropped(ObjectID)

  /// The type or extension.
  package var objectID: ObjectID {
    switch self {
    case .created(let type), .altered(let type): type.id
    case .extensionCreated(let installed): installed.id
    case .dropped(let id), .extensionDropped(let id): id
    }
  }

  var header: EventHeader {
    switch self {
    case .created(let type): EventHeader(.typeCreated, since: type.featureLevel)
    case .altered(let type): EventHeader(.typeAltered, since: type.featureLevel)
    case .dropped: EventHeader(.typeDropped, since: FeatureLevel.definitions)
    case .extensionCreated: EventHeader(.extensionCreated, since: FeatureLevel.definitions)
    case .extensionDropped: EventHeader(.extensionDropped, since: FeatureLevel.definitions)
    }
  }

  var effect: EventEffect {
    switch self {
    case .created(let type): .creates(DefinedObject(type))
    case .altered(let type): .redefines(DefinedObject(type))
    case .extensionCreated(let installed): .creates(DefinedObject(.extension, .object(installed.id), installed.name))
    case .dropped(let id), .extensionDropped(let id): .ends(.object(id))
    }
  }
}

/// Commands about types of users and extensions (type.proto).
package enum TypeCommand: Sendable, Hashable {
  /// The ids and the version are ignored.
  case create(TypeDefinition)
  /// Refused with 40001 unless its version follows that of the definition that it replaces.
  case replace(TypeDefinition)
  case drop([ObjectID], isCascade: Bool)
  /// The id is ignored.
  case createExtension(ExtensionDefinition)
  case dropExtensions([ObjectID], isCascade: Bool)

  var header: CommandHeader {
    switch self {
    case .create: CommandHeader(.createType, always: [.compute, .admin])
    case .replace: CommandHeader(.replaceType, always: [.compute, .admin])
    case .drop: CommandHeader(.dropTypes, always: [.compute, .admin])
    case .createExtension: CommandHeader(.createExtension, always: [.compute, .admin])
    case .dropExtensions: CommandHeader(.dropExtensions, always: [.compute, .admin])
    }
  }
}

extension Image {
  /// See `TypeTable.described`.
  package func described(_ type: SQLType) -> SQLType { typeTable.described(type) }

  /// The user's type of that name.
  package func type(named name: String, in schemaID: ObjectID) -> TypeDefinition? {
    typeNames[RelationKey(schemaID: schemaID, name: name)].flatMap { types[$0] }
  }
}

extension TypeDefinition {
  fileprivate var key: RelationKey { RelationKey(schemaID: schemaID, name: name) }
}
