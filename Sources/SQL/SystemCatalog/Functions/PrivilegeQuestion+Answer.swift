import Metadata
import SQLPlan
import SQLTypes

extension PrivilegeQuestion {
  func answer(_ given: [StoredValue], _ view: CatalogView) throws(SQLError) -> StoredValue {
    let count = self == .column ? 4 : 3
    let arguments = Array(([.text(view.session.user)] + given).suffix(count))
    guard arguments.count == count, !arguments.contains(.null) else { return .null }
    let (role, id, image) = (try Self.role.find(arguments[0], view), try find(arguments[1], view), view.image)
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
    for item in (arguments[count - 1].textValue ?? "").lowercased().split(separator: ",") {
      let words = item.split(separator: " ").map(String.init)
      let toGrant = words.last == "option"
      guard let wanted = self == .role && words.first == "member" ? .usage : Privileges(word: words.first ?? "") else {
        throw SQLError(.invalidParameterValue, "unrecognized privilege type: \"\(item)\"")
      }
      let held: Privileges
      switch self {
      case .role where toGrant: held = image.administers(role, id) ? wanted : []
      case .role:
        let other =
          PredefinedRole(id) == .databaseOwner ? image.database(named: view.session.database)?.ownerID ?? id : id
        held = (words.first == "member" ? image.isMember(role, of: other) : image.acts(role, as: other)) ? wanted : []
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
    case .database: (id, state) = (view.image.database(named: name)?.id, .invalidCatalogName)
    case .type:
      let type = view.names.userType(named: name) ?? SQLType.named(name)
      (id, state) = (type.map { ObjectID(rawValue: ($0.elementType ?? $0).oid) }, .undefinedObject)
    case .function:
      return ObjectID(rawValue: try FunctionNames.oid(name, as: .regprocedure, view.names, parse: view.parse))
    default: return ObjectID(rawValue: try RelationNames.oid(name, view.names))
    }
    guard let id else {
      throw SQLError(state, "\(rawValue) \"\(name)\" does not exist").about(name).caused(
        by: self == .role ? .roleName : nil)
    }
    return id
  }
}
