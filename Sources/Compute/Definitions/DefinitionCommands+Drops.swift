import EventLoop
import Execution
import Metadata
import SQLPlanner
import SQLTree
import SQLTypes
import SessionModel

/// DROP.
extension DefinitionCommands {
  func drop(_ statement: DropStatement) async throws(SQLError) {
    switch statement.kind {
    case .table, .index, .sequence, .view, .materializedView: try await dropRelations(statement)
    case .schema: try await dropSchemas(statement)
    case .database: try await DatabaseCommands(session: session).drop(statement)
    case .type, .domain: try await TypeCommands(session: session).drop(statement)
    case .installedExtension: try await TypeCommands(session: session).dropExtensions(statement)
    case .other:
      throw SQLError(.featureNotSupported, "DROP \(statement.kind.words.uppercased()) is not supported")
    }
  }

  private func dropRelations(_ statement: DropStatement) async throws(SQLError) {
    var ids: [ObjectID] = []
    for name in statement.names {
      guard let id = try dropped(name, statement) else { continue }
      if !ids.contains(id) { ids.append(id) }
    }
    guard !ids.isEmpty else { return }
    let isCascade = statement.isCascade
    var dependents = try droppingDefaults(without: ids, statement)
    for index in ids.compactMap({ session.image.indexes[$0] }) where !index.isConstraint {
      dependents += try foreignKeys(dependingOn: index, in: session.image, isCascade: isCascade).map {
        .alterTable($0.id, [.dropConstraint($1.name)])
      }
    }
    let command: Command =
      switch statement.kind {
      case .table: .dropTables(ids, isCascade: isCascade)
      case .index: .dropIndexes(ids, isCascade: isCascade)
      case .sequence: .dropSequences(ids, isCascade: isCascade)
      case .materializedView: .materializedView(.drop(ids, isCascade: isCascade))
      default: .dropViews(ids, isCascade: isCascade)
      }
    try await DropCommands(session: session).append(dependents + [command], isCascade: isCascade)
  }

  /// The object to drop; nil if it does not exist and IF EXISTS was given.
  private func dropped(_ words: QualifiedName, _ statement: DropStatement) throws(SQLError) -> ObjectID? {
    let kind = statement.kind.words
    let name = RelationName(words: words)
    if let schemaName = name.schema, session.image.schema(named: schemaName) == nil {
      let error = SQLError.missingSchema(schemaName)
      guard statement.ifExists else { throw error }
      session.report(.skipped(error))
      return nil
    }
    guard let relation = try session.catalog.optionalRelation(name) else {
      let message = "\(kind) \"\(words.joined(separator: "."))\" does not exist"
      let state: SQLState = statement.kind == .index ? .undefinedObject : .undefinedTable
      let error = SQLError(state, message).about(words.joined(separator: "."))
        .caused(by: statement.kind == .view ? .missingView : nil)
      guard statement.ifExists else { throw error }
      session.report(.skipped(error))
      return nil
    }
    let isMaterialized = session.image.materializedViews[relation.id] != nil
    switch (relation, statement.kind) {
    case (.table, .table) where !isMaterialized, (.table, .materializedView) where isMaterialized, (.index, .index),
      (.sequence, .sequence), (.view, .view):
      try session.catalog.checkOwner(of: relation, kind: kind)
      return relation.id
    default:
      let actual = isMaterialized ? "materialized view" : relation.kindWords
      throw SQLError(
        .wrongObjectType, "\"\(name.name)\" is not \(Self.article(kind)) \(kind)",
        hint: "Use DROP \(actual.uppercased()) to remove \(Self.article(actual)) \(actual).")
    }
  }

  /// Removes the defaults that call a dropped sequence; 2BP01 without CASCADE. (The metadata checks sequences that a column owns.)
  private func droppingDefaults(without ids: [ObjectID], _ statement: DropStatement) throws(SQLError) -> [Command] {
    let sequences = Set(
      ids.filter { session.image.sequences[$0] != nil }
        + ids.flatMap(session.image.sequences(ownedBy:)).map(\.id))
    guard !sequences.isEmpty else { return [] }
    let users = session.state.planner().defaults(calling: sequences).filter { !ids.contains($0.table.id) }
    if statement.isCascade || users.isEmpty {
      return users.map { .alterTable($0.table.id, [.setDefault($0.column, expression: nil)]) }
    }
    let target = statement.names.count == 1 ? "\(statement.kind.words) \(statement.names[0].last ?? "")" : nil
    throw SQLError(
      .dependentObjectsStillExist,
      target.map { "cannot drop \($0) because other objects depend on it" }
        ?? "cannot drop desired object(s) because other objects depend on them",
      detail: users.flatMap { user in
        user.sequences.sorted().compactMap { session.image.sequences[$0]?.name }.map {
          "default value for column \(user.column) of table \(user.table.name) depends on sequence \($0)"
        }
      }.joined(separator: "\n"), hint: "Use DROP ... CASCADE to drop the dependent objects too.")
  }

  private static func article(_ word: String) -> String { word == "index" ? "an" : "a" }

  private func dropSchemas(_ statement: DropStatement) async throws(SQLError) {
    var ids: [ObjectID] = []
    for words in statement.names {
      let name = words.last ?? ""
      guard let schema = session.image.schema(named: name) else {
        let error = SQLError.missingSchema(name)
        guard statement.ifExists else { throw error }
        session.report(.skipped(error))
        continue
      }
      try session.catalog.checkOwner(schema.ownerID, "schema", name)
      if !ids.contains(schema.id) { ids.append(schema.id) }
    }
    guard !ids.isEmpty else { return }
    try await DropCommands(session: session).append(
      ids.map { .dropSchema($0, isCascade: statement.isCascade) }, isCascade: statement.isCascade)
  }
}
