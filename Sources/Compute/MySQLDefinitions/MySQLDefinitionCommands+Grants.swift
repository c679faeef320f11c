import Execution
import Metadata
import MySQLSessions
import MySQLValues
import SQLTree
import SQLTypes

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
    if case .contents(let schema) = written.objects {
      (container.kind, container.objects) = (
        schema == nil ? .database : .schema, .named([RelationName(name: schema ?? session.state.database)])
      )
      if names.remove("create") != nil || isAll && !written.isGrant {
        container.privileges =
          [.init(name: "create")] + (schema != nil && written.isGrant ? [.init(name: "usage")] : [])
      }
      // ALTER and DROP together let the user act as the owner of all tables there.
      if written.isGrant ? names.isSuperset(of: ["alter", "drop"]) : !names.isDisjoint(with: ["alter", "drop"]) {
        statement.privileges += [.init(name: "create"), .init(name: "truncate")]
        names.subtract(["alter", "drop", "index", "create view"])
      }

    } else if written.isGrant, let schema = try schema(of: written.objects) {
      container.objects = .named([RelationName(name: session.catalog.name(of: schema))])
      if !session.image.isOpen(schema),
        session.image.privileges(of: session.roleID, on: schema, toGrant: true).contains(.usage)
      {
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
    for name in names.sorted() {
      backend.warn(SQLError(.featureNotSupported, "The privilege \(name.uppercased()) has no effect"), level: "Warning")
    }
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
  /// The rows of SHOW GRANTS.
  func mysqlGrants(of role: RoleDefinition) -> [String] {
    let user = "TO \(MySQLQuoting.name(role.name))@`%`"
    var lines = ["GRANT \(role.isSuperuser ? "ALL PRIVILEGES" : "USAGE") ON *.* \(user)"]
    for grant in grants.sorted(by: { $0.key < $1.key }).flatMap(\.value)
    where grant.grantee == role.id && grant.scope.creator == nil {
      let (id, containers) = (grant.objectID, containers(of: grant.objectID))
      guard containers.last == WellKnown.firstDatabase, let target = privilegeTarget(id) else { continue }
      var words = grant.privileges.subtracting([.usage, .truncate, .connect, .temporary]).words
      if grant.scope == .contents, grant.privileges.contains(.create) { words += ["DROP", "ALTER"] }
      let columns = tables[id]?.columns.map(\.name) ?? views[id]?.columns.map(\.name) ?? []
      if case .column = grant.scope {
        words = columns.filter { scope(ofColumn: $0, of: id) == grant.scope }.flatMap { name in
          words.map { "\($0) (\(MySQLQuoting.name(name)))" }
        }
      } else if grant.privileges.union(.execute) == grant.scope.all(on: target).union(.execute),
        target == .table || grant.scope == .contents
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
    return lines
  }
}
