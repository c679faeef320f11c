import EventLoop
import Metadata
import SQLTree
import SQLTypes
import SessionModel

/// GRANT, REVOKE, ALTER DEFAULT PRIVILEGES and DROP OWNED.
@LoopActor
struct GrantCommands {
  let session: ComputeSession
  private var roles: RoleCommands { RoleCommands(session: session) }

  func run(_ statement: GrantStatement) async throws(SQLError) {
    guard session.image.featureLevel >= FeatureLevel.privileges else {
      throw SQLError(
        .featureNotSupported, "\(statement.commandName) needs feature level \(FeatureLevel.privileges)",
        hint: "Once all nodes run this version: kunlog cluster upgrade")
    }
    if statement.kind == .role, case .named(let names) = statement.objects {
      return try await roles.setMembership(
        of: statement.grantees, in: names.map(\.name), isGrant: statement.isGrant, hasOption: statement.hasOption)
    }
    let grantees = try statement.grantees.map { name throws(SQLError) in
      name == "public" ? nil : try roles.grantee(name).id
    }
    var commands: [Command] = []
    for (id, scope) in try objects(statement) {
      for (scope, wanted) in try privileges(statement, on: id, scope).sorted(by: { $0.key < $1.key }) {
        let allowed = try allowed(wanted, on: id, scope, isGrant: statement.isGrant)
        guard !allowed.isEmpty else { continue }
        commands.append(
          .privilege(
            statement.isGrant
              ? .grant(allowed, on: [id], to: grantees, withGrantOption: statement.hasOption, scope: scope)
              : .revoke(allowed, on: [id], from: grantees, grantOptionOnly: statement.hasOption, scope: scope)))
      }
    }
    if !commands.isEmpty { try await session.append(commands) }
  }

  private func objects(_ statement: GrantStatement) throws(SQLError) -> [(ObjectID, PrivilegeScope)] {
    let (image, kind) = (session.image, statement.kind)
    switch statement.objects {
    case .routines(let references):
      return try references.map(session.alterationPlanner(image).routine).map { ($0.id, .object) }
    case .future where kind == .function:
      // Everybody may call a new function.
      if !statement.isGrant {
        session.report(
          .warning(
            .warning, "default privileges on functions have no effect", hint: "REVOKE EXECUTE after CREATE FUNCTION."))
      }
      return []
    case .named(let names): return try names.map { name throws(SQLError) in (try object(name, kind), .object) }
    case .contents(let schema): return [(try schema.map(session.catalog.schema)?.id ?? session.databaseID, .contents)]
    case .all(let names):
      let schemas = try names.map(session.catalog.schema).map(\.id)
      if kind == .function {
        return image.functions.values.filter { schemas.contains($0.schemaID) }.map(\.id).sorted().map { ($0, .object) }
      }
      return image.relationNames.filter {
        schemas.contains($0.key.schemaID) && image.privilegeTarget($0.value)?.rawValue == kind.rawValue
      }.map(\.value).sorted().map { ($0, .object) }
    case .future(let creators, let names):
      let places = names.isEmpty ? [session.databaseID] : try names.map(session.catalog.schema).map(\.id)
      return try creators.map(ownRole).flatMap { role in
        places.map { ($0, kind == .table ? .newTables(of: role) : .newSequences(of: role)) }
      }
    }
  }

  private func ownRole(_ name: String) throws(SQLError) -> ObjectID {
    try session.definitions.owner(roles.grantee(name).name)
  }

  private func object(_ name: RelationName, _ kind: GrantStatement.Kind) throws(SQLError) -> ObjectID {
    if kind == .schema { return try session.catalog.schema(name.name).id }
    if kind == .database {
      guard let database = session.image.database(named: name.name) else {
        throw SQLError(.invalidCatalogName, "database \"\(name.name)\" does not exist")
      }
      return database.id
    }
    let id = try session.catalog.relation(name).id
    guard let target = session.image.privilegeTarget(id), kind == .table || target == .sequence else {
      throw SQLError(.wrongObjectType, "\"\(name.name)\" is not a \(kind.rawValue)")
    }
    return id
  }

  private func privileges(_ statement: GrantStatement, on id: ObjectID, _ whole: PrivilegeScope) throws(SQLError)
    -> [PrivilegeScope: Privileges]
  {
    var all: [PrivilegeScope: Privileges] = [:]
    let target = session.image.privilegeTarget(id) ?? .table
    for item in statement.privileges.isEmpty ? [.init(name: "")] : statement.privileges {
      let columns = try item.columns.map { name throws(SQLError) in
        guard let scope = session.image.scope(ofColumn: name, of: id) else {
          throw SQLError(
            .undefinedColumn, "column \"\(name)\" of relation \"\(session.catalog.name(of: id))\" does not exist")
        }
        return scope
      }
      for scope in columns.isEmpty ? [whole] : columns {
        guard let privileges = item.name.isEmpty ? scope.all(on: target) : Privileges(word: item.name) else {
          throw SQLError(.syntaxError, "unrecognized privilege type \"\(item.name)\"")
        }
        all[scope, default: []].formUnion(privileges)
      }
    }
    return all
  }

  /// The part that the role may grant or revoke. Grantors are not recorded, so a grant option does not allow to revoke.
  private func allowed(_ wanted: Privileges, on id: ObjectID, _ scope: PrivilegeScope, isGrant: Bool) throws(SQLError)
    -> Privileges
  {
    let (image, role) = (session.image, session.roleID)
    if session.isSuperuser || scope.creator != nil { return wanted }
    if scope != .contents, let owner = image.owner(of: id), image.acts(role, as: owner) { return wanted }
    let part = wanted.intersection(image.privileges(of: role, on: id, scope: scope, toGrant: true))
    guard isGrant, !image.privileges(of: role, on: id, scope: scope).isEmpty, part == wanted || session.mysql == nil
    else { throw session.catalog.denial(id) }
    if part != wanted {
      session.report(
        .warning(
          SQLState(rawValue: "01007"),
          "\(part.isEmpty ? "no" : "not all") privileges were granted for \"\(session.catalog.name(of: id))\""))
    }
    return part
  }

  // MARK: Before a role is dropped

  /// Revokes what the roles were granted.
  func dropOwned(by names: [String]) async throws(SQLError) {
    let (ids, image) = (try names.map(ownRole), session.image)
    let objects =
      image.relationNames.filter { image.schemas[$0.key.schemaID] != nil }.map(\.value)
      + image.schemas.values.filter { $0.session == nil }.map(\.id)
    if let owned = objects.filter({ image.owner(of: $0).map(ids.contains) == true }).min() {
      throw SQLError(
        .featureNotSupported, "DROP OWNED of objects is not supported",
        hint: "Drop \"\(session.catalog.name(of: owned))\", or give it another owner.")
    }
    let commands = ids.flatMap(revocations)
    if !commands.isEmpty { try await session.append(commands) }
  }

  /// Commands that revoke the role's privileges on all databases, and on the objects in the session's database.
  func revocations(from role: ObjectID) -> [Command] {
    let image = session.image
    return image.grants.sorted { $0.key < $1.key }.flatMap(\.value).filter {
      ($0.grantee == role || $0.scope.creator == role)
        && (image.databases[$0.objectID] != nil || image.containers(of: $0.objectID).contains(session.databaseID))
    }.map { .privilege(.revoke(nil, on: [$0.objectID], from: [$0.grantee], grantOptionOnly: false, scope: $0.scope)) }
  }
}
