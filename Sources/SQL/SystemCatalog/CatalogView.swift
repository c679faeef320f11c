import Metadata
import SQLPlanner
import SQLTypes

/// The objects of an image that the system catalog lists for a session, ordered by oid.
package struct CatalogView: Sendable {
  let names: SessionNames
  let version: PostgreSQLVersion
  /// Parses the definitions of views, checks and defaults, which are kept as text.
  let parse: any StoredSQLParser
  /// The relations to list; nil: all.
  var only: Set<ObjectID>?
  /// If set, only objects on which this role has a privilege are listed; see `limited`.
  var reader: ObjectID?
  /// The columns of `pg_settings` that follow from a setting's definition, by their names.
  package var settingColumns: @Sendable (_ name: String, _ value: String) -> [String: String] = { _, _ in [:] }
  /// The defaults of the settings that `session` has only if they are set.
  package var unusedSettings: [ExactText: String] = [:]
  package var temporarySchema: ObjectID?
  /// Since 2000-01-01 UTC.
  package var nodeStartMicroseconds: Int64 = 0
  /// The image before it was limited to the session's database.
  private var wholeImage: Image?
  package init(image: Image, session: SessionInfo, parse: any StoredSQLParser) {
    names = SessionNames(image: image, session: session)
    (self.parse, version) = (parse, session.version)
  }

  package var image: Image { names.image }
  package var session: SessionInfo { names.session }
  var planner: Planner { Planner(image: image, session: session, parse: parse) }

  /// The same for the catalogs that all databases share.
  package func with(allDatabases image: Image) -> CatalogView {
    var view = self
    view.wholeImage = image
    return view
  }

  /// What a session of that database would list.
  func seen(from database: DatabaseDefinition) -> CatalogView {
    guard database.name != session.database else { return self }
    var other = session
    other.database = database.name
    return CatalogView(
      image: (wholeImage ?? image).seen(from: database.id, temporarySchema: nil), session: other, parse: parse)
  }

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
    let relations = session.systemRelations
    guard let only else { return relations.listed }
    return only.sorted().compactMap { relations.relation(oid: $0.rawValue) }.filter(SystemRelations.isListed)
  }

  /// The ids to list, in order. They are sorted rather than the definitions, of which there may be very many.
  private func listed<All: Collection<ObjectID>>(_ all: @autoclosure () -> All) -> [ObjectID] {
    let sorted = only?.sorted() ?? all().sorted()
    return reader == nil ? sorted : sorted.filter { isShown(image.indexes[$0]?.tableID ?? $0) }
  }

  func isSeen(_ schema: ObjectID) -> Bool { image.schemas[schema] != nil }

  /// The owner as shown. The schema `public` belongs to the database's owner until it is given to somebody.
  func shownOwner(of schema: SchemaDefinition) -> UInt32 {
    schema.name == "public" && schema.ownerID.rawValue == CatalogOID.bootstrapOwner
      ? CatalogOID.databaseOwner : schema.ownerID.rawValue
  }

  var attachments: [Attachment] {
    image.allAttachments.filter { image.relation($0.parentID).map { isSeen($0.schemaID) } == true }
  }

  func isRowSecurityActive(_ id: ObjectID) -> Bool {
    guard let table = image.tables[id], image.properties(of: id).contains(.rowSecurity(.enabled)) else { return false }
    return RoleStanding(image.role(named: session.user)?.id ?? id, image).isBound(by: table, image)
  }

  /// The session's role; a dropped one has only the privileges of PUBLIC.
  var sessionRole: ObjectID { image.role(named: session.user)?.id ?? ObjectID(rawValue: 0) }

  /// The oid of the catalog that lists an object.
  func catalog(of id: ObjectID) -> UInt32 {
    if image.relation(id) != nil { return CatalogOID.relationCatalog }
    if image.schemas[id] != nil { return CatalogOID.schemaCatalog }
    if image.databases[id] != nil { return CatalogOID.databaseCatalog }
    if image.roles[id] != nil { return CatalogOID.roleCatalog }
    if image.types[id] != nil { return CatalogOID.typeCatalog }
    if let attachment = image.attachments.values.joined().first(where: { $0.id == id }) {
      if attachment.statisticsObject != nil { return CatalogOID.statisticsCatalog }
      return attachment.rule != nil ? CatalogOID.ruleCatalog : CatalogOID.catalogs["pg_" + attachment.kind] ?? 0
    }
    if let function = image.functions[id], !function.isRoutine {
      return CatalogOID.catalogs[function.searchConfiguration == nil ? "pg_" + function.kind : "pg_ts_config"] ?? 0
    }
    return image.extensions[id] != nil ? CatalogOID.extensionCatalog : CatalogOID.functionCatalog
  }

  var foreignKeys: [(table: TableDefinition, key: ForeignKeyDefinition)] {
    (only ?? Set(image.tableOfForeignKey.values)).sorted().compactMap { image.tables[$0] }.filter {
      isSeen($0.schemaID)
    }.flatMap { table in
      table.foreignKeys.map { (table, $0) }
    }
  }

  /// The same as `information_schema` shows it: without the objects that the session's role has no privilege on.
  var limited: CatalogView {
    var view = self
    let role = image.role(named: session.user)
    if role?.isSuperuser != true { view.reader = role?.id ?? ObjectID(rawValue: 0) }
    return view
  }

  func isShown(_ id: ObjectID) -> Bool {
    guard let reader, image.privilegeTarget(id) != nil else { return true }
    return !image.privileges(of: reader, onAnyColumnOf: id).isEmpty
  }

  func isShown(_ column: String, of id: ObjectID) -> Bool {
    guard let reader, let scope = image.scope(ofColumn: column, of: id) else { return true }
    return !image.privileges(of: reader, on: id, scope: scope).isEmpty
  }

  var routines: [FunctionDefinition] { functions.filter(\.isRoutine) }

  /// With the objects that are only kept like functions.
  var functions: [FunctionDefinition] { image.functions.values.filter { isSeen($0.schemaID) }.sorted { $0.id < $1.id } }

  var definedTypes: [TypeDefinition] {
    image.types.isEmpty ? [] : image.types.values.filter { image.schemas[$0.schemaID] != nil }.sorted { $0.id < $1.id }
  }

  /// Composite types, which are relations too, with the type's oid.
  var compositeTypes: [(type: TypeDefinition, attributes: [CompositeForm.Attribute])] {
    definedTypes.compactMap { type in
      if case .composite(let attributes) = type.kind { (type, attributes) } else { nil }
    }
  }
}
