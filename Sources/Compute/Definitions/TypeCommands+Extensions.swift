import EventLoop
import Execution
import Metadata
import SQLPlanner
import SQLTree
import SQLTypes
import SessionModel

/// CREATE and DROP EXTENSION. What extensions bring is built in: installing one makes its types known.
extension TypeCommands {
  /// PostgreSQL has it from the start.
  private static let standard = "plpgsql"

  func createExtension(_ statement: CreateExtensionStatement, text: String) async throws(SQLError) {
    let name = statement.name
    if name == Self.standard || session.image.hasExtension(name) {
      let message = "extension \"\(name)\" already exists"
      guard statement.ifNotExists else { throw SQLError(.duplicateObject, message) }
      return session.report(.skipped(.duplicateObject, message + ", skipping"))
    }
    guard let version = BuiltInExtension.all.first(where: { $0.name == name })?.version else {
      throw SQLError(
        .featureNotSupported, "extension \"\(name)\" is not available",
        detail:
          "Kunlog has built in what these extensions bring: \(BuiltInExtension.all.map(\.name).joined(separator: ", ")).",
        hint: "Remove CREATE EXTENSION if the application does not need \(name).")
    }
    if ["bloom", "ltree", "vector"].contains(name) {
      try session.requireLevel(FeatureLevel.textSearch, for: "extension \"\(name)\"")
    }
    if name == "fuzzystrmatch" { try session.requireLevel(FeatureLevel.revisedFunctions, for: "extension \"\(name)\"") }
    var schemaName: String?
    for option in statement.options where option.name == "schema" { schemaName = option.value.text }
    let schema = try session.catalog.allowedSchema(RelationName(schema: schemaName, name: name))
    try await session.append([
      .type(
        .createExtension(
          ExtensionDefinition(schemaID: schema.id, name: name, ownerID: session.roleID, version: version)))
    ])
  }

  func dropExtensions(_ statement: DropStatement) async throws(SQLError) {
    var ids: [ObjectID] = []
    for words in statement.names {
      let name = words.last ?? ""
      if name == Self.standard {
        throw SQLError(.featureNotSupported, "extension \"\(name)\" cannot be dropped")
      }
      guard let installed = session.image.extensions.values.first(where: { $0.name == name }) else {
        let message = "extension \"\(name)\" does not exist"
        guard statement.ifExists else { throw SQLError(.undefinedObject, message) }
        session.report(.skipped(.undefinedObject, message + ", skipping"))
        continue
      }
      try checkIsUnused(installed)
      ids.append(installed.id)
    }
    guard !ids.isEmpty else { return }
    try await session.append([.type(.dropExtensions(ids, isCascade: statement.isCascade))])
  }

  /// Columns would lose the extension's type, and configurations its dictionary.
  private func checkIsUnused(_ installed: ExtensionDefinition) throws(SQLError) {
    var users = session.state.planner().names.searchConfigurations.filter {
      installed.name == "unaccent"
        && $0.searchConfiguration?.dictionaries.values.joined().contains(SearchLanguage.unaccentOID) == true
    }.map { "\($0.name) depends on text search dictionary unaccent" }
    for table in session.image.tables.values.sorted(by: { $0.id < $1.id })
    where session.image.schemas[table.schemaID] != nil {
      for column in table.columns where column.type.extensionName == installed.name {
        users.append("column \(column.name) of table \(table.name) depends on type \(installed.name)")
      }
    }
    guard users.isEmpty else {
      throw SQLError(
        .dependentObjectsStillExist,
        "cannot drop extension \(installed.name) because other objects depend on it",
        detail: users.joined(separator: "\n"), hint: "Drop them first.")
    }
  }
}
