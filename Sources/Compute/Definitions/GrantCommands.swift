import EventLoop
import Execution
import Metadata
import SQLPlanner
import SQLTree
import SQLTypes
import SessionModel

/// GRANT, REVOKE and ALTER DEFAULT PRIVILEGES.
@LoopActor
struct GrantCommands {
  let session: ComputeSession
  private var roles: RoleCommands { RoleCommands(session: session) }

  func run(_ written: GrantStatement) async throws(SQLError) {
    var statement = written
    try session.requireLevel(FeatureLevel.privileges, for: statement.commandName)
    if statement.kind == .role, case .named(let names) = statement.objects {
      for member in try statement.grantees.map(roles.grantee)
      where statement.inherits == !session.image.inherits(member.id) {
        throw SQLError(
          .featureNotSupported,
          "a membership whose INHERIT differs from that of role \"\(member.name)\" is not supported",
          hint: "Use ALTER ROLE … INHERIT or NOINHERIT, which holds for all its memberships.")
      }
      return try await roles.setMembership(
        of: statement.grantees, in: names.map(\.name), isGrant: statement.isGrant, hasOption: statement.hasOption)
    }
    let grantees = try statement.grantees.map { name throws(SQLError) in
      name == "public" ? nil : try roles.grantee(name).id
    }
    var commands: [PrivilegeCommand] = []
    var targets = try objects(statement)
    // `GRANT CONTENTS, SELECT ON SCHEMA db` is how `kunlog log schema` writes MySQL's `GRANT SELECT ON db.*`.
    if statement.privileges.count > 1, statement.privileges[0] == .init(name: "contents"),
      case .named = statement.objects,
      statement.kind == .schema || statement.kind == .database
    {
      statement.privileges.removeFirst()
      targets = targets.map { ($0.0, .contents) }
    }
    for (id, scope) in targets {
      for (scope, wanted) in try privileges(statement, on: id, scope).sorted(by: { $0.key < $1.key }) {
        let (allowed, grantor) = try allowed(wanted, on: id, scope, isGrant: statement.isGrant)
        guard !allowed.isEmpty, !grantees.isEmpty else { continue }
        var grantees = grantees
        // PUBLIC has these without a grant, so it is their absence that is recorded.
        if case .new(let kind, let creator) = scope, kind.isPublicByDefault, id == session.databaseID,
          grantees.contains(nil), !statement.hasOption
        {
          grantees.removeAll { $0 == nil }
          let mark = PrivilegeScope.withheld(kind, by: creator)
          commands.append(
            statement.isGrant
              ? .revoke(allowed, on: [id], from: [nil], grantOptionOnly: false, scope: mark)
              : .grant(allowed, on: [id], to: [nil], withGrantOption: false, scope: mark))
        }
        if statement.isGrant {
          commands.append(
            .grant(
              allowed, on: [id], to: grantees, withGrantOption: statement.hasOption, scope: scope, grantor: grantor))
          continue
        }
        let tracksGrantors = session.state.dialect.tracksGrantors
        let others = tracksGrantors ? [] : Set((session.image.grants[id] ?? []).compactMap(\.grantor)).sorted()
        commands += ([grantor] + others).map {
          .revoke(
            allowed, on: [id], from: grantees, grantOptionOnly: statement.hasOption, scope: scope, grantor: $0,
            isCascade: statement.isCascade || !tracksGrantors)
        }
      }
    }
    if !commands.isEmpty { try await session.append(commands.map(Command.privilege)) }
  }

  private func objects(_ statement: GrantStatement) throws(SQLError) -> [(ObjectID, PrivilegeScope)] {
    let (image, kind) = (session.image, statement.kind)
    switch statement.objects {
    case .routines(let references):
      return try references.map(session.state.alterationPlanner(image).routine).map { ($0.id, .object) }
    case .named(let names): return try names.map { name throws(SQLError) in (try object(name, kind), .object) }
    case .contents(let schema): return [(try schema.map(session.catalog.schema)?.id ?? session.databaseID, .contents)]
    case .all(let names):
      let schemas = try names.map(session.catalog.schema).map(\.id)
      if kind == .function {
        return image.functions.values.filter { schemas.contains($0.schemaID) && $0.isRoutine }.map(\.id).sorted().map {
          ($0, .object)
        }
      }
      return image.relationNames.filter {
        schemas.contains($0.key.schemaID) && image.privilegeTarget($0.value)?.name == kind.rawValue
      }.map(\.value).sorted().map { ($0, .object) }
    case .future(let creators, let names):
      let places = names.isEmpty ? [session.databaseID] : try names.map(session.catalog.schema).map(\.id)
      guard kind != .schema || names.isEmpty else {
        throw SQLError(SQLState(rawValue: "0LP01"), "cannot use IN SCHEMA clause when using GRANT/REVOKE ON SCHEMAS")
      }
      let target = [PrivilegeTarget.sequence, .schema, .function, .type].first { $0.name == kind.rawValue } ?? .table
      return try creators.map(session.definitions.owner).flatMap { role in places.map { ($0, .new(target, of: role)) } }
    }
  }

  private func object(_ name: RelationName, _ kind: GrantStatement.Kind) throws(SQLError) -> ObjectID {
    if kind == .schema { return try session.catalog.schema(name.name).id }
    if kind == .database { return try DatabaseCommands(session: session).named(name.name).id }
    if kind == .type {
      guard let type = try TypeCommands(session: session).found(name) else {
        throw SQLError(.undefinedObject, "type \"\(name.name)\" does not exist")
      }
      return type.id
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
    let isMaintained =
      !statement.isGrant && session.image.grants[id]?.contains { $0.privileges.contains(.maintain) } == true
    let withMaintain =
      session.image.featureLevel >= FeatureLevel.postgreSQL18
      && (session.state.settings.version >= .v17 || isMaintained)
    for item in statement.privileges.isEmpty ? [.init(name: "")] : statement.privileges {
      let columns = try item.columns.map { name throws(SQLError) in
        guard let scope = session.image.scope(ofColumn: name, of: id) else {
          throw SQLError.missingColumn(name, of: session.catalog.name(of: id))
        }
        return scope
      }
      for scope in columns.isEmpty ? [whole] : columns {
        guard
          let privileges = item.name.isEmpty
            ? scope.all(on: target, withMaintain: withMaintain) : Privileges(word: item.name)
        else {
          throw SQLError(.syntaxError, "unrecognized privilege type \"\(item.name)\"")
        }
        all[scope, default: []].formUnion(privileges)
      }
    }
    return all
  }

  /// The part that the role may grant or revoke, and in whose name; nil is the owner's.
  private func allowed(_ wanted: Privileges, on id: ObjectID, _ scope: PrivilegeScope, isGrant: Bool) throws(SQLError)
    -> (Privileges, grantor: ObjectID?)
  {
    let (image, role) = (session.image, session.roleID)
    if session.isSuperuser || scope.creator != nil { return (wanted, nil) }
    if scope != .contents, let owner = image.owner(of: id), image.acts(role, as: owner) { return (wanted, nil) }
    let recordsGrantor = session.state.dialect.tracksGrantors && image.featureLevel >= FeatureLevel.privileges
    let grantor = recordsGrantor ? image.grantor(for: role, of: wanted, on: id, scope: scope) : nil
    let options = isGrant ? image.privileges(of: role, on: id, scope: scope, toGrant: true) : []
    let part = wanted.intersection(grantor?.options ?? options)
    guard !image.privileges(of: role, on: id, scope: scope).isEmpty,
      part == wanted || session.state.dialect.allowsPartialGrants
    else { throw session.catalog.denial(id) }
    if part != wanted {
      let words = "\(part.isEmpty ? "no" : "not all") privileges \(isGrant ? "were granted" : "could be revoked")"
      session.report(
        .warning(SQLState(rawValue: isGrant ? "01007" : "01006"), "\(words) for \"\(session.catalog.name(of: id))\""))
    }
    return (part, grantor?.role)
  }

  /// Commands that revoke the role's privileges on all databases, and on the objects in the session's database.
  func revocations(from role: ObjectID) -> [Command] {
    let image = session.image
    return image.grants.sorted { $0.key < $1.key }.flatMap(\.value).filter {
      $0.names(role)
        && (image.databases[$0.objectID] != nil || image.containers(of: $0.objectID).contains(session.databaseID))
    }.map {
      .privilege(
        .revoke(
          nil, on: [$0.objectID], from: [$0.grantee], grantOptionOnly: false, scope: $0.scope, grantor: $0.grantor,
          isCascade: true))
    }
  }
}

extension ComputeSession {
  /// Refuses what older nodes, which may still run, would ignore.
  package func requireLevel(_ level: UInt32, for what: String) throws(SQLError) {
    guard image.featureLevel < level else { return }
    throw SQLError(
      .featureNotSupported, "\(what) needs feature level \(level)",
      hint: "Once all nodes run this version: kunlog cluster upgrade")
  }
}
