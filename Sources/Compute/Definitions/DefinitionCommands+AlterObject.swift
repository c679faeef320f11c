import EventLoop
import Execution
import Metadata
import SQLPlanner
import SQLTree
import SQLTypes
import SessionCore
import SessionModel
import TabletSQL

/// ALTER … RENAME, SET SCHEMA and OWNER TO.
extension DefinitionCommands {
  func alterObject(
    _ statement: AlterObjectStatement, text: String, _ scope: StatementScope
  ) async throws(SQLError) {
    if statement.kind == .schema { return try await alterSchema(statement) }
    if statement.kind == .database { return try await DatabaseCommands(session: session).alter(statement) }
    let name = statement.name
    guard let relation = try session.catalog.optionalRelation(name) else {
      if let schema = name.schema, session.image.schema(named: schema) == nil {
        guard statement.ifExists else {
          throw SQLError.missingSchema(schema)
        }
      }
      let error = SQLError.missingRelation((name.schema.map { $0 + "." } ?? "") + name.name)
      guard statement.ifExists else {
        throw error.at(text.characterPosition(of: name.location))
      }
      return session.report(.skipped(error))
    }
    try checkKind(relation, statement)
    switch statement.change {
    case .columnName, .constraintName:
      let family = try session.image.tables[relation.id].map { (table) throws(SQLError) in
        try inheritance.renaming(statement.change, of: table, isOnly: !name.includesDescendants).map(Relation.table)
      }
      guard let family, family.count > 1 else {
        return try await renamePart(statement.change, of: relation, text, scope)
      }
      try await session.atomically { () throws(SQLError) in
        for member in family { try await renamePart(statement.change, of: member, text, scope) }
      }
    case .name(let newName): try await change(relation, .name(newName))
    case .schema(let schema):
      try await change(
        relation, .schema(try session.catalog.allowedSchema(RelationName(schema: schema, name: name.name)).id))
    case .owner(let role): try await change(relation, .owner(try owner(role)))
    }
  }

  /// A role to which the session may give objects.
  func owner(_ name: String) throws(SQLError) -> ObjectID {
    let role = try RoleCommands(session: session).grantee(name)
    guard session.image.isMember(session.roleID, of: role.id) else {
      throw SQLError(.insufficientPrivilege, "must be member of role \"\(name)\"")
    }
    return role.id
  }

  /// ALTER TABLE takes views, indexes and sequences too, as long as it does what they allow.
  private func checkKind(_ relation: Relation, _ statement: AlterObjectStatement) throws(SQLError) {
    let article = statement.kind == .index ? "an" : "a"
    let isMaterialized = session.image.materializedViews[relation.id] != nil
    let kind = isMaterialized ? .materializedView : AlterObjectStatement.Kind(rawValue: relation.kindWords)
    guard statement.kind == .table || statement.kind == kind else {
      throw SQLError(.wrongObjectType, "\"\(relation.name)\" is not \(article) \(statement.kind.rawValue)")
    }
    try session.catalog.checkOwner(of: relation)
  }

  private func alterSchema(_ statement: AlterObjectStatement) async throws(SQLError) {
    let schema = try session.catalog.schema(statement.name.name)
    try session.catalog.checkOwner(schema.ownerID, "schema", schema.name)
    switch statement.change {
    case .name(let name): try await append(renaming: .alterObject(schema.id, .name(name)))
    case .owner(let role): try await append(renaming: .alterObject(schema.id, .owner(try owner(role))))
    default: throw SQLError(.featureNotSupported, "this change of a schema is not supported")
    }
  }

  private func change(_ relation: Relation, _ change: ObjectChange) async throws(SQLError) {
    try await append(renaming: .alterObject(relation.id, change))
  }

  private func renamePart(
    _ change: AlterObjectStatement.Change, of relation: Relation, _ text: String, _ scope: StatementScope
  )
    async throws(SQLError)
  {
    if case .columnName(let column, let newName) = change {
      return try await renameColumn(column, newName, of: relation, text, scope)
    }
    guard case .constraintName(let constraint, let newName) = change else { return }
    let (image, id) = (session.image, relation.id)
    if let columns = image.tables[id].map({ ColumnConstraints(table: $0, image: image) }),
      let column = columns.column(constrainedBy: constraint, session.state.settings.version)
    {
      try session.requireLevel(FeatureLevel.postgreSQL18, for: "the name of a NOT NULL constraint")
      let commands = columns.recording([.init(name: newName, kind: .notNull)], of: column)
      if !commands.isEmpty { try await session.append(commands) }
      return
    }
    try await session.append(
      [.alterTable(id, [.renameConstraint(constraint, to: newName)])]
        + image.marking(
          check: newName, of: id, isValid: !image.properties(of: id).contains(.unvalidatedCheck(constraint)))
        + image.marking(
          check: newName, of: id, isInherited: !image.properties(of: id).contains(.inheritance(.ownCheck(constraint)))))
  }

  private func renameColumn(
    _ column: String, _ newName: String, of relation: Relation, _ text: String, _ scope: StatementScope
  ) async throws(SQLError) {
    guard case .table(let table) = relation else {
      throw SQLError(.featureNotSupported, "renaming columns of a \(relation.kindName) is not supported")
    }
    try await session.awaitSchemaChange(of: table.id, scope)
    try await session.catalogWriter.lockForDefinition([table.id])
    let alteration = TableAlteration(self, table.id, text: text, scope)
    try alteration.renameColumn(column, to: newName)
    try await alteration.record()
  }
}
