import EventLoop
import Execution
import Metadata
import PreparedStatements
import SQLTree
import SQLTypes
import SessionCore
import SessionModel
import TableLocking

/// CREATE SCHEMA, and commands that have nothing to do here beyond looking at names.
extension DefinitionCommands {
  func createSchema(
    _ statement: CreateSchemaStatement, text: String, _ scope: StatementScope
  ) async throws(SQLError) {
    let name = statement.name.isEmpty ? session.user : statement.name
    guard !name.hasPrefix("pg_") else {
      throw SQLError(
        .reservedName, "unacceptable schema name \"\(name)\"",
        detail: "The prefix \"pg_\" is reserved for system schemas.")
    }
    if statement.ifNotExists, session.image.schema(named: name) != nil {
      session.report(.skipped(SQLError(.duplicateSchema, "schema \"\(name)\" already exists").about(name)))
      return
    }
    try session.catalog.check(.create, on: session.databaseID)
    let owner = try statement.owner.map { (role) throws(SQLError) in try self.owner(role) } ?? session.roleID
    let command = Command.createSchema(name: name, ownerID: owner, databaseID: session.state.otherDatabaseID)
    guard !statement.elements.isEmpty else {
      try await session.append([command])
      return
    }
    try await session.atomically { () throws(SQLError) in
      try await session.append([command])
      let settings = session.state.settings
      defer { session.state.settings = settings }
      let path = (["\"\(name)\""] + [settings.known("search_path")].filter { !$0.isEmpty }).joined(separator: ", ")
      try session.state.settings.set("search_path", to: path, isLocal: true, isInTransaction: true)
      for element in statement.elements.sorted(by: { $0.place < $1.place }) {
        try checkSchema(of: element, is: name)
        let part = PreparedCommand(text: text, tree: element)
        _ = try await define(element, part, session.state.definitionName, scope)
      }
    }
  }

  private func checkSchema(of element: Statement, is name: String) throws(SQLError) {
    let schema: String?
    switch element {
    case .createTable(let statement): schema = statement.name.schema
    case .createView(let statement): schema = statement.name.schema
    case .createSequence(let statement): schema = statement.name.schema
    default: schema = nil
    }
    guard let schema, schema != name else { return }
    throw SQLError(
      .invalidSchemaDefinition,
      "CREATE specifies a schema (\(schema)) different from the one being created (\(name))")
  }

  /// CLUSTER and REINDEX. They wait for the same transactions as in PostgreSQL, and REINDEX follows replaced functions.
  func reorganize(_ statement: ReorganizeStatement) async throws(SQLError) {
    guard !session.state.isInBlock || statement.relation != nil && !statement.isConcurrent else {
      let name = statement.command + (statement.isConcurrent ? " CONCURRENTLY" : "")
      throw SQLError(.activeSQLTransaction, "\(name) cannot run inside a transaction block")
    }
    switch statement.object {
    case .table(let name):
      let table = try session.catalog.table(name)
      try session.catalog.checkMayMaintain(table)
      if statement.command == "REINDEX" {
        try await InlinedFunctions(session: session).reindex(session.image.indexes(of: table.id))
      }
      guard let index = statement.index else { return }
      if session.image.indexes(of: table.id).contains(where: { $0.name == index }) {
        return session.report(.unclustered)
      }
      throw SQLError(.undefinedObject, "index \"\(index)\" for table \"\(table.name)\" does not exist")
    case .index(let name):
      guard case .index(let index) = try session.catalog.relation(name) else {
        throw SQLError(.wrongObjectType, "\"\(name.name)\" is not an index")
      }
      if !index.computedValues.isEmpty { try session.catalog.checkOwner(of: .index(index)) }
      try await InlinedFunctions(session: session).reindex([index])
    case .schema(let name):
      let schema = try session.catalog.schema(name).id
      try await reindex(statement) { $0.schemaID == schema }
    case .database(let name):
      guard name.isEmpty || name == session.state.database else {
        throw SQLError(.featureNotSupported, "can only reindex the currently open database")
      }
      try await reindex(statement) {
        session.image.schemas[$0.schemaID]?.databaseID == session.state.otherDatabaseID
      }
    case .everything: break
    }
  }

  private func reindex(_ statement: ReorganizeStatement, where isMeant: (TableDefinition) -> Bool)
    async throws(SQLError)
  {
    let image = session.image
    let tables = image.tables.values.filter { isMeant($0) && image.isShared($0.id) }
    try await session.lockCommands.take(tables.map { TableLock($0.id, statement.lockMode) }, .passive)
    let own = tables.filter { (try? session.catalog.checkMayMaintain($0)) != nil }
    try await InlinedFunctions(session: session).reindex(own.flatMap { image.indexes(of: $0.id) })
  }
}

extension Statement {
  /// Its place among the elements of CREATE SCHEMA, which may be given in any order.
  fileprivate var place: Int {
    switch self {
    case .createSequence: 0
    case .createTable: 1
    case .createView: 2
    case .createIndex: 3
    default: 4
    }
  }
}
