import HashTreeCollections
import SQLTypes

/// Types of users. Columns refer to their definitions (`SQLType.definition`), so that readers need not look them up.
extension Image {
  mutating func applyType(_ event: TypeEvent, at recordIndex: UInt64) {
    switch event {
    case .created(let type), .altered(let type):
      if let old = types[type.id], typeNames[old.key] == type.id { typeNames[old.key] = nil }
      types[type.id] = type
      typeNames[type.key] = type.id
      touch(type.id, recordIndex)
      reserve(type.arrayID)
      describe(type.id)
    case .dropped(let id):
      guard let type = types[id] else { return }
      types[id] = nil
      if typeNames[type.key] == id { typeNames[type.key] = nil }
      describedTypes[id] = nil
      describedTypes[type.arrayID] = nil
      forget(id)
    case .extensionCreated(let installed):
      extensions[installed.id] = installed
      touch(installed.id, recordIndex)
    case .extensionDropped(let id):
      extensions[id] = nil
      forget(id)
    }
  }

  private mutating func forget(_ id: ObjectID) {
    versions[id] = nil
    if grants[id] != nil { grants[id] = nil }
    if comments[id] != nil { comments[id] = nil }
  }

  /// The type with the definition that the catalog has of it; as it is if there is none.
  package func described(_ type: SQLType) -> SQLType {
    guard type.oid >= SQLType.firstUserOID else { return type }
    return describedTypes[ObjectID(rawValue: type.oid)]?.with(modifier: type.modifier).with(collation: type.collation)
      ?? type
  }

  /// The user's type of that name.
  package func type(named name: String, in schemaID: ObjectID) -> TypeDefinition? {
    typeNames[RelationKey(schemaID: schemaID, name: name)].flatMap { types[$0] }
  }

  /// Makes a type's definition known to the types and columns that use it.
  mutating func describe(_ id: ObjectID) {
    var pending = [id]
    var changed: Set<UInt32> = []
    while let next = pending.popLast() {
      guard let type = types[next], changed.insert(type.id.rawValue).inserted else { continue }
      changed.insert(type.arrayID.rawValue)
      let described = describe(type)
      describedTypes[type.id] = described
      describedTypes[type.arrayID] = described.arrayType
      pending += types.values.filter { $0.parts.contains { changed.contains($0.oid) } }.map(\.id)
    }
    for (id, table) in tables where table.columns.contains(where: { changed.contains($0.type.oid) }) {
      tables[id] = described(table)
    }
    for (id, view) in views where view.columns.contains(where: { changed.contains($0.type.oid) }) {
      views[id] = described(view)
    }
  }

  private func describe(_ type: TypeDefinition) -> SQLType {
    let schema = schemas[type.schemaID]?.name ?? "public"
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
        attributes: attributes.map { CompositeForm.Attribute(name: $0.name, type: described($0.type)) })
      category = .composite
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
}

extension TypeDefinition {
  fileprivate var key: RelationKey { RelationKey(schemaID: schemaID, name: name) }
}
