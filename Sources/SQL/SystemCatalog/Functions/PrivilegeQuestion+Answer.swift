import Metadata
import SQLPlanner
import SQLTypes

extension PrivilegeQuestion {
  func answer(_ given: [StoredValue], _ view: CatalogView) throws(SQLError) -> StoredValue {
    let count = self == .column ? 4 : 3
    let arguments = Array(([.text(view.session.user)] + given).suffix(count))
    guard arguments.count == count, !arguments.contains(.null) else { return .null }
    let (role, id, image) = (try Self.role.find(arguments[0], view), try find(arguments[1], view), view.image)
    let items = try items(in: arguments[count - 1].textValue ?? "")
    guard exists(id, view) else { return .null }
    if self == .sequence, image.sequences[id] == nil {
      throw SQLError(.wrongObjectType, "\"\(view.names.relationName(id.rawValue)?.name ?? "")\" is not a sequence")
    }
    if self == .column, try !hasColumn(arguments[2], of: id, view) { return .null }
    var scope = PrivilegeScope.object
    if self == .column, image.privilegeTarget(id) != nil {
      guard
        let column = arguments[2].integerValue.map({ .column(attribute: Int($0)) })
          ?? image.scope(ofColumn: arguments[2].textValue ?? "", of: id)
      else {
        throw SQLError.missingColumn(arguments[2].textValue ?? "", of: image.relation(id)?.name ?? "")
      }
      scope = column
    }
    var isAllowed = false
    // RULE is an old privilege that nobody has.
    for (word, toGrant) in items where word != "rule" {
      let wanted = Privileges(word: word) ?? .usage
      let held: Privileges
      switch self {
      case .language, .tablespace, .parameter:
        held = image.roles[role]?.isSuperuser == true || self == .language && !toGrant ? wanted : []
      case .role where toGrant: held = image.administers(role, id) ? wanted : []
      case .role:
        let other =
          PredefinedRole(id) == .databaseOwner ? image.database(named: view.session.database)?.ownerID ?? id : id
        held = (word != "usage" ? image.isMember(role, of: other) : image.acts(role, as: other)) ? wanted : []
      // The type of a table's rows.
      case .type where image.types[id] == nil && image.relation(id) != nil: held = .usage
      case _ where SystemRelations.isRestricted(id) && !SystemRelations.opensRestricted(to: role, image): held = []
      case _ where image.privilegeTarget(id) == nil:
        guard id < .firstUser || image.indexes[id] != nil else { return .null }
        held = image.roles[role]?.isSuperuser == true ? wanted : [.select, .usage, .execute]
      case .anyColumn: held = image.privileges(of: role, onAnyColumnOf: id, toGrant: toGrant)
      default: held = RoleAccess(role, image).privileges(on: id, scope: scope, toGrant: toGrant)
      }
      if held.contains(wanted) { isAllowed = true }
    }
    return .boolean(isAllowed)
  }

  /// The privileges that can be asked for.
  private var words: [String] {
    switch self {
    case .table: ["select", "insert", "update", "delete", "truncate", "references", "trigger", "maintain", "rule"]
    case .column, .anyColumn: ["select", "insert", "update", "references"]
    case .sequence: ["usage", "select", "update"]
    case .schema: ["usage", "create"]
    case .database: ["create", "connect", "temporary", "temp"]
    case .role: ["usage", "member", "set"]
    case .function: ["execute"]
    case .type, .language: ["usage"]
    case .tablespace: ["create"]
    case .parameter: ["set", "alter system"]
    }
  }

  private func items(in list: String) throws(SQLError) -> [(word: String, toGrant: Bool)] {
    try list.lowercased().split(separator: ",", omittingEmptySubsequences: false).map { item throws(SQLError) in
      let given = item.split(whereSeparator: \.isWhitespace)
      let toGrant = given.last == "option"
      let word = given.dropLast(toGrant ? 3 : 0).joined(separator: " ")
      guard words.contains(word) else {
        throw SQLError(.invalidParameterValue, "unrecognized privilege type: \"\(item)\"")
      }
      return (word, toGrant)
    }
  }

  private func fixedObjects(_ view: CatalogView) -> [CatalogRow] {
    self == .language ? PostgresCatalog(view).languages() : PostgresCatalog(view).tablespaces()
  }

  private func exists(_ id: ObjectID, _ view: CatalogView) -> Bool {
    switch self {
    case .role, .parameter: true
    case .table, .sequence, .column, .anyColumn:
      view.names.relationName(id.rawValue) != nil || view.image.types[id] != nil
    case .schema: !view.names.schemaName(id).isEmpty
    case .database:
      view.image.databases[id] != nil || PostgresCatalog(view).databases().contains { $0["oid"] == .oid(id.rawValue) }
    case .function: view.image.functions[id] != nil || SystemFunctions.function(oid: id.rawValue) != nil
    case .type:
      view.image.types[id] != nil || view.image.relation(id) != nil || TypeTable.entry(oid: id.rawValue) != nil
    case .language, .tablespace: fixedObjects(view).contains { $0["oid"] == .oid(id.rawValue) }
    }
  }

  /// An unknown number gives false, but an unknown name of a system relation's column is an error.
  private func hasColumn(_ column: StoredValue, of id: ObjectID, _ view: CatalogView) throws(SQLError) -> Bool {
    let system = view.session.systemRelations.relation(oid: id.rawValue)
    guard let number = column.integerValue else {
      guard let system, !system.columns.contains(where: { .text($0.name) == column }) else { return true }
      throw SQLError.missingColumn(column.textValue ?? "", of: system.name)
    }
    if number <= 0 { return (-6 ... -1).contains(number) }
    if let table = view.image.tables[id] {
      return table.columns.indices.contains { table.attributeNumber(ofColumn: $0 + 1) == number }
    }
    return number <= system?.columns.count ?? view.image.views[id]?.columns.count ?? .max
  }

  private func find(_ argument: StoredValue, _ view: CatalogView) throws(SQLError) -> ObjectID {
    guard let name = argument.textValue else {
      let id = ObjectID(rawValue: UInt32(clamping: argument.integerValue ?? 0))
      return self == .type ? view.image.types.values.first { $0.arrayID == id }?.id ?? id : id
    }
    let (id, state): (ObjectID?, SQLState)
    switch self {
    case .role:
      (id, state) = (
        name == "public" ? ObjectID(rawValue: 0) : view.image.role(named: name)?.id, .undefinedObject
      )
    case .schema:
      (id, state) = (
        view.names.schemaOID(named: name) == 0 ? nil : ObjectID(rawValue: view.names.schemaOID(named: name)),
        .invalidSchemaName
      )
    case .parameter: return ObjectID(rawValue: 0)
    case .language, .tablespace:
      let row = fixedObjects(view).first { ($0["lanname"] ?? $0["spcname"]) == argument }
      (id, state) = (row?["oid"]?.integerValue.map { ObjectID(rawValue: UInt32($0)) }, .undefinedObject)
    case .database: (id, state) = (view.image.database(named: name)?.id, .invalidCatalogName)
    case .type:
      if let oid = try view.planner.typeOID(named: name) { return try find(.oid(oid), view) }
      (id, state) = (nil, .undefinedObject)
    case .function:
      try view.planner.checkSchemas(namedIn: name, as: .regprocedure)
      return ObjectID(rawValue: try view.planner.functionOID(named: name, as: .regprocedure))
    default: return ObjectID(rawValue: try RelationNames.oid(name, view.names))
    }
    guard let id else {
      throw SQLError(state, "\(rawValue) \"\(name)\" does not exist").about(name).caused(
        by: self == .role ? .roleName : nil)
    }
    return id
  }
}
