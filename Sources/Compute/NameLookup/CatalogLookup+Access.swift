import Metadata
import Plans
import SQLTree
import SQLTypes

// Whether the session's role may use objects. All throw 42501.

extension CatalogLookup {
  package func checkOwner(_ owner: ObjectID, _ kind: String, _ name: String) throws(SQLError) {
    guard session.image.acts(session.roleID, as: owner) else {
      throw SQLError(.insufficientPrivilege, "must be owner of \(kind) \(name)")
    }
  }

  /// For VACUUM, ANALYZE, REINDEX, CLUSTER and REFRESH.
  package func checkMayMaintain(_ table: TableDefinition, kind: String? = nil) throws(SQLError) {
    guard !session.image.privileges(of: session.roleID, on: table.id).contains(.maintain) else { return }
    try checkOwner(of: .table(table), kind: kind)
  }

  /// An index belongs to the owner of its table. A grant on all of a schema can count as ownership: see
  /// `PrivilegeScope.contents`.
  package func checkOwner(of relation: Relation, kind: String? = nil) throws(SQLError) {
    let image = session.image
    if image.privileges(of: session.roleID, on: relation.schemaID, scope: .contents).contains(.create) { return }
    let owner: ObjectID? =
      switch relation {
      case .table(let table): table.ownerID
      case .index(let index): image.tables[index.tableID]?.ownerID
      case .sequence(let sequence): sequence.ownerID
      case .view(let view): view.ownerID
      }
    if let owner { try checkOwner(owner, kind ?? relation.kindWords, relation.name) }
  }

  /// One of the privileges is enough.
  package func check(_ privileges: Privileges, on id: ObjectID) throws(SQLError) {
    if RoleAccess(session.roleID, session.image).privileges(on: id).isDisjoint(with: privileges) { throw denial(id) }
  }

  /// Returns whether errors must hide the rows that the plan writes.
  @discardableResult
  package func checkAccess(_ dependencies: PlanDependencies) throws(SQLError) -> Bool {
    var hidesRows = false
    if let table = dependencies.securedTable {
      hidesRows = true
      guard session.settings.flag("row_security") else {
        throw SQLError(
          .insufficientPrivilege, "query would be affected by row-level security policy for table \"\(table)\"")
      }
    }
    guard !session.isSuperuser else { return hidesRows }
    for schema in dependencies.namedSchemas where !ownPrivileges(on: schema).contains(.usage) {
      try checkUsage(of: schema)
    }
    for access in dependencies.access {
      let role = access.viewOwner ?? session.roleID
      if SystemRelations.isRestricted(access.relation) {
        guard SystemRelations.opensRestricted(to: role, session.image) else { throw denial(access.relation) }
        continue
      }
      let held =
        access.viewOwner == nil
        ? ownPrivileges(on: access.relation) : RoleAccess(role, session.image).privileges(on: access.relation)
      guard held.contains(access.privileges) || access.isMetByColumns(for: role, session.image) else {
        throw denial(access.relation)
      }
      // An error shows the table's whole row, also if the statement writes through a view.
      let isWrittenByView = access.viewOwner != nil && access.privileges != .select
      let own = isWrittenByView ? session.image.privileges(of: session.roleID, on: access.relation) : held
      if !own.contains(.select) { hidesRows = true }
    }
    return hidesRows
  }

  /// Whether an error may show values of any of the table's rows.
  package func mayShowRows(of table: TableDefinition) -> Bool {
    let image = session.image
    let tables = sequence(first: table) { $0.partition.flatMap { image.tables[$0.parentID] } }
    return tables.contains { image.privileges(of: session.roleID, on: $0.id).contains(.select) }
      && !tables.contains { $0.hasRowSecurity(for: session.roleID, in: image) }
  }

  package func checkUsage(of schema: ObjectID) throws(SQLError) {
    if !session.image.mayUse(schema: schema, as: session.roleID) { throw denial(schema) }
  }

  private func ownPrivileges(on object: ObjectID) -> Privileges {
    let (index, role) = (session.sharedCatalogIndex, session.roleID)
    if session.knownPrivileges.index != index || session.knownPrivileges.role != role {
      session.knownPrivileges = (index, role, [:])
    }
    if index != nil, let known = session.knownPrivileges.held[object] { return known }
    let held = RoleAccess(role, session.image).privileges(on: object)
    if index != nil { session.knownPrivileges.held[object] = held }
    return held
  }

  /// The sequence of an identity column comes with the right to write its table.
  package func checkNextValue(_ id: ObjectID) throws(SQLError) {
    guard !session.isSuperuser, let sequence = session.image.sequences[id], sequence.ownerID != session.roleID else {
      return
    }
    if let table = sequence.ownerTableID.flatMap({ session.image.tables[$0] }),
      table.columns.contains(where: { $0.sequenceID == id && $0.identity != nil }),
      !session.image.privileges(of: session.roleID, onAnyColumnOf: table.id).isDisjoint(with: [.insert, .update])
    {
      return
    }
    try check([.usage, .update], on: id)
  }

  /// New columns, functions and types need USAGE on the types that they name. Values of a type need none.
  package func checkTypes(in command: Command) throws(SQLError) {
    let types: [SQLType]
    switch command {
    case .createTable(let draft): types = draft.columns.map(\.type)
    case .createView(let draft, _): types = draft.columns.map(\.type)
    case .function(.create(let function, _)): types = function.arguments.map(\.type) + [function.result ?? .void]
    case .type(.create(let type)): types = type.parts
    case .alterTable(_, let actions):
      types = actions.compactMap { action in
        if case .addColumn(let column, _) = action { return column.type }
        if case .setType(_, let type, _) = action { return type }
        return nil
      }
    default: return
    }
    for type in types {
      let id = ObjectID(rawValue: (type.elementType ?? type).oid)
      if session.image.types[id] != nil { try check(.usage, on: id) }
    }
  }

  /// The schema for a new object, if the role may create objects there.
  package func allowedSchema(_ name: RelationName) throws(SQLError) -> SchemaDefinition {
    let schema = try creationSchema(name)
    try check(.create, on: schema.id)
    return schema
  }

  package func denial(_ id: ObjectID) -> SQLError {
    guard id != WellKnown.template.id else {
      return SQLError(
        .insufficientPrivilege, "permission denied for database template1", detail: "This database is always empty.")
    }
    let image = session.image
    let kind = image.views[id] != nil ? "view" : image.privilegeTarget(id)?.name ?? "relation"
    return SQLError(.insufficientPrivilege, "permission denied for \(kind) \(name(of: id))")
      .caused(by: image.privilegeTarget(id) == .function ? .routinePrivilege : nil)
  }

  package func name(of id: ObjectID) -> String {
    let image = session.image
    let ofMember = image.relation(id)?.name ?? image.functions[id]?.name ?? image.types[id]?.name
    if ofMember == nil, SystemRelations.isRestricted(id),
      let system = SystemRelations.of(.v15).relation(oid: id.rawValue)
    {
      return system.name
    }
    return ofMember ?? image.schemas[id]?.name ?? image.databases[id]?.name ?? "\(id)"
  }
}

extension Relation {
  /// The kind of relation as messages name it.
  package var kindWords: String {
    switch self {
    case .table: "table"
    case .index: "index"
    case .sequence: "sequence"
    case .view: "view"
    }
  }
}
