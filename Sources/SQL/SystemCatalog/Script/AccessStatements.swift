import Metadata
import SQLPlan
import SQLTypes

/// The statements of a `SchemaScript` about roles, owners and privileges.
struct AccessStatements: CatalogPart {
  let objects: CatalogView
  init(_ objects: CatalogView) { self.objects = objects }

  private func role(_ id: ObjectID?) -> String { id.map { Quoting.name(names.roleName($0.rawValue)) } ?? "PUBLIC" }

  /// Roles belong to the whole cluster, so those that exist stay as they are.
  var roles: [String] {
    let all = image.roles.values.sorted { $0.id < $1.id }
    let created = all.map { role in
      let flags = [
        (role.canLogin, "LOGIN"), (role.isSuperuser, "SUPERUSER"), (role.canCreateDatabase, "CREATEDB"),
        (role.canCreateRole, "CREATEROLE"),
      ]
      let statement = (["CREATE ROLE", Quoting.name(role.name)] + flags.filter(\.0).map(\.1)).joined(separator: " ")
      let absent = "NOT EXISTS (SELECT FROM pg_catalog.pg_roles WHERE rolname = \(Quoting.literal(role.name)))"
      let tag = sequence(first: "$$") { "$x" + $0.dropFirst() }.first { !role.name.contains($0) } ?? "$$"
      return "DO \(tag) BEGIN IF \(absent) THEN \(statement); END IF; END \(tag)"
    }
    return created
      + all.flatMap { image.memberships[$0.id] ?? [] }.map {
        "GRANT \(role($0.roleID)) TO \(role($0.memberID))" + ($0.isAdmin ? " WITH ADMIN OPTION" : "")
      }
  }

  func privileges(_ id: ObjectID) -> [String] {
    let statements = CreateStatements(objects)
    guard let (kind, name) = statements.title(id), let target = image.privilegeTarget(id),
      let owner = image.owner(of: id)
    else { return [] }
    if let function = image.functions[id], !function.isRoutine {
      return function.kind == "cast" ? [] : ["ALTER \(kind) \(name) OWNER TO \(role(owner))"]
    }
    let isPublicSchema = image.schemas[id]?.name == "public"
    let object = "\(kind == "PROCEDURE" ? kind : target.name.uppercased()) \(name)"
    var all =
      isPublicSchema || image.sequences[id]?.ownerTableID != nil
      ? [] : ["ALTER \(target == .table ? "TABLE" : kind) \(name) OWNER TO \(role(owner))"]
    // A role that does not exist has only the privileges of PUBLIC.
    let isWithheld =
      (target.isPublicByDefault || isPublicSchema) && image.privileges(of: ObjectID(rawValue: 0), on: id).isEmpty
    if isWithheld { all.append("REVOKE ALL ON \(object) FROM PUBLIC") }
    for grant in image.grants[id] ?? [] where !target.isPublicByDefault || grant.grantee != nil {
      for (privileges, suffix) in [
        (grant.privileges.subtracting(grant.grantOptions), ""), (grant.grantOptions, " WITH GRANT OPTION"),
      ]
      where !privileges.isEmpty {
        let (words, tail) = (privileges.words.joined(separator: ", "), " TO \(role(grant.grantee))\(suffix)")
        switch grant.scope {
        case .object: all.append("GRANT \(words) ON \(object)\(tail)")
        case .column(let attribute):
          guard let column = statements.columnName(attribute, of: id) else { continue }
          all.append(
            "GRANT \(privileges.words.map { "\($0) (\(column))" }.joined(separator: ", ")) ON \(object)\(tail)")
        case .new(let kind, let creator):
          all.append(
            "ALTER DEFAULT PRIVILEGES FOR ROLE \(role(creator)) IN SCHEMA \(name) GRANT \(words) ON \(kind.name.uppercased())S\(tail)"
          )
        case .contents:
          let onTables = privileges.intersection(PrivilegeTarget.table.all).words.joined(separator: ", ")
          if !onTables.isEmpty { all.append("GRANT \(onTables) ON ALL TABLES IN SCHEMA \(name)\(tail)") }
        case .closed, .withheld: break
        }
      }
    }
    return all
  }
}
