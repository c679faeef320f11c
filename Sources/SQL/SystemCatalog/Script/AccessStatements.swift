import Metadata
import SQLPlanner
import SQLTypes

/// The statements of a `SchemaScript` about roles, owners and privileges.
struct AccessStatements: CatalogPart {
  let objects: CatalogView
  init(_ objects: CatalogView) { self.objects = objects }

  private var create: CreateStatements { CreateStatements(objects) }

  private func role(_ id: ObjectID?) -> String { id.map { Quoting.name(names.roleName($0.rawValue)) } ?? "PUBLIC" }

  private func flags(_ role: RoleDefinition) -> [(isOn: Bool, word: String)] {
    [
      (role.canLogin, "LOGIN"), (role.isSuperuser, "SUPERUSER"), (role.canCreateDatabase, "CREATEDB"),
      (role.canCreateRole, "CREATEROLE"),
    ]
  }

  /// Roles belong to the whole cluster, so one that exists stays as it is.
  func creation(of role: RoleDefinition, followedBy others: [String] = []) -> String {
    var words = ["CREATE ROLE", Quoting.name(role.name)] + flags(role).filter(\.isOn).map(\.word)
    if role.connectionLimit >= 0 { words.append("CONNECTION LIMIT \(role.connectionLimit)") }
    let body = ([words.joined(separator: " ")] + others).joined(separator: "; ")
    let absent = "NOT EXISTS (SELECT FROM pg_catalog.pg_roles WHERE rolname = \(Quoting.literal(role.name)))"
    let tag = sequence(first: "$$") { "$x" + $0.dropFirst() }.first { !body.contains($0) } ?? "$$"
    return "DO \(tag) BEGIN IF \(absent) THEN \(body); END IF; END \(tag)"
  }

  /// Even an empty cluster has the first role, so `creation` does not give that role its flags.
  func flags(ofExisting role: RoleDefinition) -> [String] {
    guard role.id == WellKnown.firstRole else { return [] }
    let words = flags(role).map { ($0.isOn ? "" : "NO") + $0.word }.joined(separator: " ")
    return ["ALTER ROLE \(Quoting.name(role.name)) \(words) CONNECTION LIMIT \(role.connectionLimit)"]
  }

  func grant(_ membership: RoleMembership) -> String {
    "GRANT \(role(membership.roleID)) TO \(role(membership.memberID))"
      + (membership.isAdmin ? " WITH ADMIN OPTION" : "")
  }

  func ownership(of object: CatalogObject) -> [String] {
    guard let owner = object.ownerID, !object.id.isSystemSchema else { return [] }
    switch object {
    // SQL cannot change their owners.
    case .extension: return []
    case .function(let function) where function.kind == "cast": return []
    // These get the owner of their table, range type or database.
    case .sequence(let sequence) where sequence.ownerTableID != nil: return []
    case .type(let type) where type.rangeID != nil: return []
    case .schema(let schema) where schema.name == "public" && owner == WellKnown.firstRole:
      if image.owner(of: schema.databaseID ?? WellKnown.firstDatabase) == owner { return [] }
    default: break
    }
    let (kind, name) = create.title(object)
    return ["ALTER \(image.privilegeTarget(object.id) == .table ? "TABLE" : kind) \(name) OWNER TO \(role(owner))"]
  }

  func privileges(_ grants: [PrivilegeGrant], on object: CatalogObject) -> [ScriptStatement] {
    guard let target = image.privilegeTarget(object.id), image.functions[object.id]?.isRoutine != false else {
      return []
    }
    let (kind, name) = create.title(object)
    let subject =
      "\(kind == "PROCEDURE" ? kind : target.name.uppercased()) "
      + (name.hasSuffix("(*)") ? name.dropLast(2) + ")" : name)
    let phase: ScriptStatement.Phase = target == .schema ? .schemaGrants : .grants
    let initial = PrivilegeGrant(objectID: object.id, grantee: nil, privileges: .execute)
    let revokes = target == .function ? !grants.contains(initial) : image.wasClosed(object.id)
    var all = phase.statements(revokes ? ["REVOKE ALL ON \(subject) FROM PUBLIC"] : [])
    let supported = image.supportedGrants(on: object.id).filter(grants.contains)
    for grant in supported + grants.filter({ !supported.contains($0) }) where grant != initial {
      var texts = statements(of: grant, on: subject)
      if let grantor = grant.grantor, supported.contains(grant) {
        texts = ["SET ROLE \(role(grantor))"] + texts + ["RESET ROLE"]
      }
      all += (grant.scope.creator == nil ? phase : .defaultPrivileges).statements(texts)
    }
    return all
  }

  private func statements(of grant: PrivilegeGrant, on subject: String) -> [String] {
    let halves = [(grant.privileges.subtracting(grant.grantOptions), ""), (grant.grantOptions, " WITH GRANT OPTION")]
    let defaults =
      "ALTER DEFAULT PRIVILEGES FOR ROLE \(role(grant.scope.creator))"
      + (image.schemas[grant.objectID] == nil ? "" : " IN \(subject)")
    return halves.filter { !$0.0.isEmpty }.compactMap { privileges, suffix -> String? in
      let (words, tail) = (privileges.words.joined(separator: ", "), "TO \(role(grant.grantee))\(suffix)")
      switch grant.scope {
      case .object: return "GRANT \(words) ON \(subject) \(tail)"
      case .column(let attribute):
        guard let column = create.columnName(attribute, of: grant.objectID) else { return nil }
        return "GRANT \(privileges.words.map { "\($0) (\(column))" }.joined(separator: ", ")) ON \(subject) \(tail)"
      case .contents: return "GRANT CONTENTS, \(words) ON \(subject) \(tail)"
      case .new(let kind, _): return "\(defaults) GRANT \(words) ON \(kind.name.uppercased())S \(tail)"
      case .withheld(let kind, _): return "\(defaults) REVOKE \(words) ON \(kind.name.uppercased())S FROM PUBLIC"
      // The REVOKE before all grants sets this mark.
      case .closed: return nil
      }
    }
  }
}
