import Metadata
import SQLTypes

/// The names of schemas, roles, relations, types and functions as a session sees them through its search path.
package final class SessionNames: Sendable {
  package let image: Image
  package let session: SessionInfo
  package init(image: Image, session: SessionInfo) {
    self.image = image
    self.session = session
  }

  private static let systemSchemas: [SchemaDefinition] = [
    (CatalogOID.catalogSchema, "pg_catalog"), (CatalogOID.informationSchema, "information_schema"),
    (CatalogOID.kunlogSchema, "kunlog"),
  ].map {
    SchemaDefinition(id: ObjectID(rawValue: $0.0), name: $0.1, ownerID: ObjectID(rawValue: CatalogOID.bootstrapOwner))
  }

  /// All schemas, including the system's even if they are not in the image. Tools take `kunlog` for a user's and would
  /// dump it, so it is not listed.
  package var schemas: [SchemaDefinition] {
    let system = Self.systemSchemas.filter { image.schemaNames[$0.name] == nil && $0.name != "kunlog" }
    return (image.schemas.values + system).sorted { $0.id < $1.id }
  }

  // Called for each row of large catalogs, so these use look-ups rather than lists.

  package func schemaName(_ id: ObjectID) -> String {
    image.schemas[id]?.name
      ?? Self.systemSchemas.first { $0.id == id && image.schemaNames[$0.name] == nil }?.name ?? ""
  }

  package func schemaOID(named name: String) -> UInt32 {
    (image.schemaNames[name] ?? Self.systemSchemas.first { $0.name == name }?.id)?.rawValue ?? 0
  }

  package func roleName(_ id: UInt32) -> String {
    image.role(ObjectID(rawValue: id))?.name
      ?? (id == CatalogOID.bootstrapOwner ? "kunlog" : "unknown (OID=\(id))")
  }

  /// Schemas searched for unqualified names, `pg_catalog` first.
  package var searchPath: [String] {
    let named = session.searchPath.map { $0 == "$user" ? session.user : $0 }
    return (named.contains("pg_catalog") ? named : ["pg_catalog"] + named).filter { schemaOID(named: $0) != 0 }
  }

  /// Throws 42501 unless the session's role may look up names in the schema.
  package func checkUsage(of schema: SchemaDefinition?) throws(SQLError) {
    let role = image.role(named: session.user)?.id ?? ObjectID(rawValue: 0)
    guard let schema, !image.mayUse(schema: schema.id, as: role) else { return }
    throw SQLError(.insufficientPrivilege, "permission denied for schema \(schema.name)")
  }

  /// The oid of a relation, including system relations, by schema and name.
  package func relationOID(schema: String, name: String) -> UInt32? {
    if let system = session.systemRelations.relation(schema: schema, name: name) { return system.oid }
    guard let schema = image.schema(named: schema) else { return nil }
    return image.relationNames[RelationKey(schemaID: schema.id, name: name)]?.rawValue
  }

  /// The oid of the relation that an unqualified name refers to.
  package func visibleRelationOID(_ name: String) -> UInt32? {
    for schema in searchPath {
      if let oid = relationOID(schema: schema, name: name) { return oid }
    }
    return nil
  }

  /// Schema and name of a relation of any kind.
  package func relationName(_ oid: UInt32) -> (schema: String, name: String)? {
    if let system = session.systemRelations.relation(oid: oid) { return (system.schema, system.name) }
    switch image.relation(ObjectID(rawValue: oid)) {
    case .table(let table): return (schemaName(table.schemaID), table.name)
    case .index(let index): return (schemaName(index.schemaID), index.name)
    case .sequence(let sequence): return (schemaName(sequence.schemaID), sequence.name)
    case .view(let view): return (schemaName(view.schemaID), view.name)
    case nil: return nil
    }
  }

  package func isVisible(_ oid: UInt32) -> Bool {
    relationName(oid).map { visibleRelationOID($0.name) == oid } ?? false
  }

  /// A relation as printed by `regclass`: qualified if its name alone would find another relation.
  package func displayName(_ oid: UInt32) -> String? {
    guard let (schema, name) = relationName(oid) else { return nil }
    return isVisible(oid) ? Quoting.name(name) : Quoting.name(schema) + "." + Quoting.name(name)
  }

  /// A constant of a definition. Times are printed with the session's zone and styles.
  package func text(of value: StoredValue, _ type: SQLType) -> String {
    ValueText.text(value, type, type.isTemporal ? session.conversion ?? .standard : .standard)
  }

  package func routine(_ oid: UInt32?) -> FunctionDefinition? {
    oid.flatMap { image.functions[ObjectID(rawValue: $0)] }
  }

  package func isVisible(_ function: FunctionDefinition) -> Bool { searchPath.contains(schemaName(function.schemaID)) }

  /// The quoted name, with its schema unless that is in the search path.
  package func qualified(_ name: String, in schema: ObjectID) -> String {
    (searchPath.contains(schemaName(schema)) ? "" : Quoting.name(schemaName(schema)) + ".") + Quoting.name(name)
  }

  package func name(of function: FunctionDefinition, isQualified: Bool = false) -> String {
    (isVisible(function) && !isQualified ? "" : Quoting.name(schemaName(function.schemaID)) + ".")
      + Quoting.name(function.name)
  }

  package func name(ofType type: SQLType) -> String {
    if let relation = type.rowRelation {
      return (displayName(relation.rawValue) ?? "record") + (type.oid == SQLType.record.oid ? "" : "[]")
    }
    return userTypeName(type.oid) ?? type.displayName
  }
}
