import Execution
import Metadata
import MySQLSessions
import MySQLValues
import SQLPlanner
import SQLTree
import SQLTypes
import SystemCatalog

extension MySQLDefinitionCommands {
  /// Translates MySQL's GRANT or REVOKE into PostgreSQL's, and runs it.
  func grant(_ written: GrantStatement) async throws(SQLError) {
    var statement = written
    var names = Set(written.privileges.map(\.name)).subtracting(["usage"])
    let isAll = !names.isDisjoint(with: ["all", "all privileges"])
    statement.privileges = written.privileges.filter {
      ["select", "insert", "update", "delete", "references", "trigger", "execute"].contains($0.name)
    }
    names.subtract(statement.privileges.map(\.name) + ["all", "all privileges"])
    var container = GrantStatement(isGrant: written.isGrant, [], on: .schema, .named([]), grantees: written.grantees)
    var settings: [Command] = []
    if case .contents(let schema) = written.objects {
      (container.kind, container.objects) = (
        schema == nil ? .database : .schema, .named([RelationName(name: schema ?? session.state.database)])
      )
      if names.remove("create") != nil || isAll && !written.isGrant {
        container.privileges =
          [.init(name: "create")] + (schema != nil && written.isGrant ? [.init(name: "usage")] : [])
      }
      let named = CreationPrivilege.allCases.filter { names.contains($0.rawValue) }
      let database = try schema.map(session.catalog.schema)
      settings = try creationSettings(isAll ? nil : named, on: database, written)
      if !written.grantees.contains("public") { names.subtract(named.map(\.rawValue)) }
      if written.isGrant, !named.isEmpty, let database, opens(database.id) {
        container.privileges.append(.init(name: "usage"))
      }
      // ALTER and DROP together let the user act as the owner of all tables there.
      if written.isGrant ? names.isSuperset(of: ["alter", "drop"]) : !names.isDisjoint(with: ["alter", "drop"]) {
        statement.privileges += [.init(name: "create"), .init(name: "truncate")]
        names.subtract(["alter", "drop", "index", "create view"])
      }

    } else if written.isGrant, let schema = try schema(of: written.objects) {
      container.objects = .named([RelationName(name: session.catalog.name(of: schema))])
      if opens(schema) {
        container.privileges = [.init(name: "usage")]
      }
    }
    if isAll { statement.privileges = [.init(name: "")] }
    var statements = [statement, container]
    if !written.isGrant, names.remove("grant option") != nil {
      (statement.privileges, statement.hasOption) = ([.init(name: "")], true)
      statements.append(statement)
    }
    for statement in statements where !statement.privileges.isEmpty { try await run(.grant(statement)) }
    if !settings.isEmpty {
      try await session.state.stating(text) { () throws(SQLError) in try await session.append(settings) }
    }
    for name in names.sorted() {
      backend.warn(SQLError(.featureNotSupported, "The privilege \(name.uppercased()) has no effect"), level: "Warning")
    }
  }

  /// Whether a grantee needs USAGE on the schema, and the session can give it.
  private func opens(_ schema: ObjectID) -> Bool {
    !session.image.isOpen(schema)
      && session.image.privileges(of: session.roleID, on: schema, toGrant: true).contains(.usage)
  }

  /// - Parameter named: nil for ALL.
  private func creationSettings(
    _ named: [CreationPrivilege]?, on schema: SchemaDefinition?, _ statement: GrantStatement
  )
    throws(SQLError) -> [Command]
  {
    let (image, container) = (session.image, schema?.id ?? session.databaseID)
    var commands: [Command] = []
    for privilege in named ?? CreationPrivilege.allCases {
      guard privilege.isHeld(by: session.roleID, on: schema, image),
        !image.privileges(of: session.roleID, on: container, toGrant: true).isEmpty
      else { throw session.catalog.denial(container) }
      for name in statement.grantees where name != "public" {
        guard let role = image.role(named: name.isEmpty ? session.user : name) else { throw SQLError.missingRole(name) }
        commands += privilege.commands(setting: named == nil ? nil : statement.isGrant, for: role.id, on: schema, image)
      }
    }
    return commands
  }

  func check(_ privilege: CreationPrivilege, in schema: SchemaDefinition) throws(SQLError) {
    guard !privilege.isHeld(by: session.roleID, on: schema, session.image) else { return }
    guard privilege != .view else { throw session.catalog.denial(schema.id) }
    throw SQLError(mysql: 1044, "Access denied for user '\(session.user)'@'%' to database '\(schema.name)'")
  }

  /// In MySQL, creating a table gives no privilege on it. So a strict role's new table goes to the owner of its database, unless the role
  /// may act as the owner of all tables there.
  func disown(_ table: TableDefinition, in schema: SchemaDefinition) async throws(SQLError) {
    let (image, role) = (session.image, session.roleID)
    guard RoleAccess(role, image).isStrict, !image.acts(role, as: schema.ownerID),
      !image.privileges(of: role, on: schema.id, scope: .contents).contains(.create)
    else { return }
    let commands = image.family(of: table.id).map { Command.alterObject($0.id, .owner(schema.ownerID)) }
    try await session.state.stating(text) { () throws(SQLError) in try await session.append(commands) }
  }

  /// nil if the statement names no user. Dumps name users of the old server, who need not exist here.
  func definer(named name: String?) throws(SQLError) -> ObjectID? {
    guard let name, !name.isEmpty else { return nil }
    guard let role = session.image.role(named: name) else {
      backend.warn(
        SQLError(
          mysql: 1449, "The user specified as a definer ('\(name)') does not exist; the definer is '\(session.user)'"))
      return session.roleID
    }
    guard session.image.acts(session.roleID, as: role.id) else {
      throw SQLError(mysql: 1227, "Access denied; only a superuser can name another definer")
    }
    return role.id
  }

  private func schema(of objects: GrantStatement.Objects) throws(SQLError) -> ObjectID? {
    switch objects {
    case .named(let tables): try session.catalog.relation(tables[0]).schemaID
    case .routines(let routines): try session.state.planner().routine(routines[0]).schemaID
    default: nil
    }
  }
}

extension Image {
  /// The rows of SHOW GRANTS; nil is PUBLIC.
  func mysqlGrants(of role: RoleDefinition?) -> [String] {
    let user = role.map { "TO \(MySQLQuoting.name($0.name))@`%`" } ?? "TO PUBLIC"
    var lines = role.map { ["GRANT \($0.isSuperuser ? "ALL PRIVILEGES" : "USAGE") ON *.* \(user)"] } ?? []
    var creations: [ObjectID: [String]] = [:]
    for id in [WellKnown.firstDatabase] + schemas.values.filter({ $0.databaseID == nil }).map(\.id) {
      creations[id] = CreationPrivilege.allCases.filter { $0.isGranted(to: role?.id, on: schemas[id], self) == true }
        .map { $0.rawValue.uppercased() }
    }
    for grant in grants.sorted(by: { $0.key < $1.key }).flatMap(\.value)
    where grant.grantee == role?.id && grant.scope.creator == nil && grant.scope != .closed {
      let (id, containers) = (grant.objectID, containers(of: grant.objectID))
      guard containers.last == WellKnown.firstDatabase, let target = privilegeTarget(id) else { continue }
      var words = grant.mysqlWords
      let further = grant.scope == .contents ? creations.removeValue(forKey: id) ?? [] : []
      words += further
      let columns = tables[id]?.columns.map(\.name) ?? views[id]?.columns.map(\.name) ?? []
      if case .column = grant.scope {
        words = columns.filter { scope(ofColumn: $0, of: id) == grant.scope }.flatMap { name in
          words.map { "\($0) (\(MySQLQuoting.name(name)))" }
        }
      } else if grant.privileges.union(.execute) == grant.scope.all(on: target).union(.execute),
        target == .table || further.count == CreationPrivilege.allCases.count
      {
        words = ["ALL PRIVILEGES"]
      }
      let object = [schemas[containers[0]]?.name, relation(id)?.name].map { $0.map { MySQLQuoting.name($0) } ?? "*" }
        .joined(separator: ".")
      let routine = functions[id].map {
        "\($0.isProcedure ? "PROCEDURE" : "FUNCTION") \(object.dropLast())\(MySQLQuoting.name($0.name))"
      }
      if !words.isEmpty {
        lines.append(
          "GRANT \(words.joined(separator: ", ")) ON \(routine ?? object) \(user)"
            + (grant.grantOptions.isEmpty ? "" : " WITH GRANT OPTION"))
      }
    }
    for (id, words) in creations.sorted(by: { $0.key < $1.key }) where !words.isEmpty {
      lines.append(
        "GRANT \(words.joined(separator: ", ")) ON \(schemas[id].map { MySQLQuoting.name($0.name) } ?? "*").* \(user)")
    }
    return lines
  }
}
