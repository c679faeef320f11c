import Metadata
import SQLTypes

/// An image as PostgreSQL's catalog: lists ordered by oid, names and constraints as in `pg_class` and others.
package struct CatalogView: Sendable {
  package let image: Image
  package let session: SessionInfo
  /// Parses the definitions of views, checks and defaults, which are kept as text.
  let parse: Planner.Parse
  /// The relations to list; nil: all.
  var only: Set<ObjectID>?
  /// If set, only objects on which this role has a privilege are listed; see `limited`.
  var reader: ObjectID?
  package init(image: Image, session: SessionInfo, parse: @escaping Planner.Parse) {
    self.image = image
    self.session = session
    self.parse = parse
  }

  static let catalogSchemaOID: UInt32 = 11
  static let informationSchemaOID: UInt32 = 13000
  static let kunlogSchemaOID: UInt32 = 13700
  static let bootstrapOwnerOID: UInt32 = 10
  static let databaseOwnerOID = PredefinedRole.databaseOwner.rawValue
  static let btreeOID: UInt32 = 403
  static let heapOID: UInt32 = 2

  // Objects of other databases are in schemas that the session does not see.
  var tables: [TableDefinition] {
    listed(image.tables.keys).compactMap { image.tables[$0] }.filter { isSeen($0.schemaID) }
  }
  var views: [ViewDefinition] {
    listed(image.views.keys).compactMap { image.views[$0] }.filter { isSeen($0.schemaID) }
  }
  var indexes: [IndexDefinition] {
    listed(image.indexes.keys).compactMap { image.indexes[$0] }.filter { isSeen($0.schemaID) }
  }
  var sequences: [SequenceDefinition] {
    listed(image.sequences.keys).compactMap { image.sequences[$0] }.filter { isSeen($0.schemaID) }
  }
  /// The relations of the system.
  var systemRelations: [VirtualRelation] {
    guard let only else { return SystemCatalog.listed }
    return only.sorted().compactMap { SystemCatalog.relation(oid: $0.rawValue) }.filter(SystemCatalog.isListed)
  }

  /// The ids to list, in order. They are sorted rather than the definitions, of which there may be very many.
  private func listed(_ all: some Collection<ObjectID>) -> [ObjectID] {
    let sorted = only?.sorted() ?? all.sorted()
    return reader == nil ? sorted : sorted.filter { isShown(image.indexes[$0]?.tableID ?? $0) }
  }

  func isSeen(_ schema: ObjectID) -> Bool { image.schemas[schema] != nil }

  private static let systemSchemas: [SchemaDefinition] = [
    (catalogSchemaOID, "pg_catalog"), (informationSchemaOID, "information_schema"), (kunlogSchemaOID, "kunlog"),
  ].map {
    SchemaDefinition(id: ObjectID(rawValue: $0.0), name: $0.1, ownerID: ObjectID(rawValue: bootstrapOwnerOID))
  }

  /// All schemas, including the system's even if they are not in the image. Tools take `kunlog` for a user's and would
  /// dump it, so it is not listed.
  var schemas: [SchemaDefinition] {
    let system = Self.systemSchemas.filter { image.schemaNames[$0.name] == nil && $0.name != "kunlog" }
    return (image.schemas.values + system).sorted { $0.id < $1.id }
  }

  // Called for each row of large catalogs, so these use look-ups rather than lists.

  func schemaName(_ id: ObjectID) -> String {
    image.schemas[id]?.name
      ?? Self.systemSchemas.first { $0.id == id && image.schemaNames[$0.name] == nil }?.name ?? ""
  }

  /// The owner as shown. The schema `public` belongs to the database's owner until it is given to somebody.
  func shownOwner(of schema: SchemaDefinition) -> UInt32 {
    schema.name == "public" && schema.ownerID.rawValue == Self.bootstrapOwnerOID
      ? Self.databaseOwnerOID : schema.ownerID.rawValue
  }

  func schemaOID(named name: String) -> UInt32 {
    (image.schemaNames[name] ?? Self.systemSchemas.first { $0.name == name }?.id)?.rawValue ?? 0
  }

  func roleName(_ id: UInt32) -> String {
    image.role(ObjectID(rawValue: id))?.name
      ?? (id == Self.bootstrapOwnerOID ? "kunlog" : "unknown (OID=\(id))")
  }

  /// Schemas searched for unqualified names, `pg_catalog` first.
  var searchPath: [String] {
    let named = session.searchPath.map { $0 == "$user" ? session.user : $0 }
    return (named.contains("pg_catalog") ? named : ["pg_catalog"] + named).filter { schemaOID(named: $0) != 0 }
  }

  /// The oid of a relation, including system relations, by schema and name.
  func relationOID(schema: String, name: String) -> UInt32? {
    if let system = SystemCatalog.relation(schema: schema, name: name) { return system.oid }
    guard let schema = image.schema(named: schema) else { return nil }
    return image.relationNames[RelationKey(schemaID: schema.id, name: name)]?.rawValue
  }

  /// The oid of the relation that an unqualified name refers to.
  func visibleRelationOID(_ name: String) -> UInt32? {
    for schema in searchPath {
      if let oid = relationOID(schema: schema, name: name) { return oid }
    }
    return nil
  }

  /// Schema and name of a relation of any kind.
  func relationName(_ oid: UInt32) -> (schema: String, name: String)? {
    if let system = SystemCatalog.relation(oid: oid) { return (system.schema, system.name) }
    switch image.relation(ObjectID(rawValue: oid)) {
    case .table(let table): return (schemaName(table.schemaID), table.name)
    case .index(let index): return (schemaName(index.schemaID), index.name)
    case .sequence(let sequence): return (schemaName(sequence.schemaID), sequence.name)
    case .view(let view): return (schemaName(view.schemaID), view.name)
    case nil: return nil
    }
  }

  func isVisible(_ oid: UInt32) -> Bool {
    relationName(oid).map { visibleRelationOID($0.name) == oid } ?? false
  }

  /// A relation as printed by `regclass`: qualified if its name alone would find another relation.
  func displayName(_ oid: UInt32) -> String? {
    guard let (schema, name) = relationName(oid) else { return nil }
    return isVisible(oid) ? Self.quote(name) : Self.quote(schema) + "." + Self.quote(name)
  }

  /// An identifier for SQL, quoted if necessary.
  static func quote(_ name: String) -> String {
    let plain = name.utf8.enumerated().allSatisfy { position, byte in
      (97...122).contains(byte) || byte == 95 || (position > 0 && ((48...57).contains(byte) || byte == 36))
    }
    if plain, !name.isEmpty, !SQLKeywords.reserved.contains(name) { return name }
    return name.quoted(with: "\"")
  }

  static func literal(_ text: String) -> String {
    text.quoted(with: "'")
  }

  /// An array's literal form.
  static func array(_ values: [String]) -> StoredValue {
    .text(
      "{"
        + values.map { $0.contains { " ,{}\"\\".contains($0) } || $0.isEmpty ? "\"\($0)\"" : $0 }.joined(separator: ",")
        + "}")
  }

  /// Constraints have no ids of their own: the oid of a key is its index's plus this; a check's contains its table's.
  static let constraintOffset: UInt32 = 0x4000_0000
  static func constraintOID(of index: IndexDefinition) -> UInt32 { index.id.rawValue + constraintOffset }
  static func checkOID(_ table: TableDefinition, _ position: Int) -> UInt32 { checkOID(table.id, position) }
  /// - Parameter owner: a table or a domain.
  static func checkOID(_ owner: ObjectID, _ position: Int) -> UInt32 {
    0x8000_0000 + (owner.rawValue & (checkedTables - 1)) << 8 + UInt32(position & 0xff)
  }
  /// The number of tables whose checks have distinct oids.
  static let checkedTables: UInt32 = 0x40_0000
  /// The low bits of the table's oid and the position, from the result of `checkOID`.
  static func placeOfCheck(_ oid: UInt32) -> (table: UInt32, position: Int)? {
    guard oid >= 0x8000_0000, oid < 0xc000_0000 else { return nil }
    return (oid - 0x8000_0000) >> 8 < checkedTables ? ((oid - 0x8000_0000) >> 8, Int(oid & 0xff)) : nil
  }
  /// A default's oid, from its table and column.
  static func defaultOID(_ table: TableDefinition, _ column: Int) -> UInt32 {
    0xc000_0000 + (table.id.rawValue & 0x1f_ffff) << 9 + UInt32(column & 0x1ff)
  }

  /// The quoted column names: `(a, b)`.
  func columnList(_ columns: [Int], of table: TableDefinition) -> String {
    "(" + columns.map { Self.quote(table.columns[$0 - 1].name) }.joined(separator: ", ") + ")"
  }
}
