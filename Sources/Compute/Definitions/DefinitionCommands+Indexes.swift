import EventLoop
import Execution
import Metadata
import SQLPlan
import SQLTree
import SQLTypes
import SessionModel
import TabletSQL

/// CREATE INDEX.
extension DefinitionCommands {
  func createIndex(
    _ statement: CreateIndexStatement, text: String, _ scope: StatementScope
  ) async throws(SQLError) {
    if statement.isConcurrent, session.transaction?.isBlock == true {
      throw SQLError(
        .activeSQLTransaction, "CREATE INDEX CONCURRENTLY cannot run inside a transaction block")
    }
    var table = try session.catalog.table(statement.table, text: text)
    try session.catalog.checkOwner(of: .table(table))
    try await session.awaitSchemaChange(of: table.id, scope)
    try checkMethod(statement)
    if statement.isUnique {
      try await session.lockForDefinition([table.id])
      table = try session.catalog.table(statement.table, text: text)
    }
    if let name = statement.name, let known = session.image.relation(named: name, in: table.schemaID) {
      // A dump repeats for partitions what they have from the partitioned table.
      if case .index(let index) = known, index.tableID == table.id, index.parentID != nil, !statement.ifNotExists {
        return
      }
      let message = "relation \"\(name)\" already exists"
      guard statement.ifNotExists else { throw SQLError(.duplicateTable, message) }
      session.report(.skipped(.duplicateTable, message + ", skipping"))
      return
    }
    var parts: [IndexDefinition.Part] = []
    for part in statement.parts { parts.append(try indexPart(part, of: table, statement, text: text)) }
    var options = IndexOptions(method: statement.method)
    options.hasTypedKeys =
      !options.isOrdered && session.image.featureLevel >= FeatureLevel.textSearch
      && parts.contains {
        $0.expression != nil
          || KeyTable.textKind(table.columns[$0.column - 1].type, operatorClass: $0.operatorClass) != nil
      }
    for name in statement.including { options.includedColumns.append(try columnNumber(name, of: table)) }
    if let condition = statement.condition {
      options.condition = try session.alterationPlanner(session.image).indexExpression(
        condition, .condition, of: table, text: text)
    }
    let draft = IndexDraft(
      name: statement.name, tableID: table.id, parts: parts, isUnique: statement.isUnique, options: options)
    try await checkRows(for: draft, in: table, scope)
    do {
      try await build(draft, on: table, text: text, scope)
    } catch {
      // Another session has begun to change the table in steps.
      guard error.sqlState == .objectInUse else { throw error }
      return try await createIndex(statement, text: text, scope)
    }
    let drafted = IndexDefinition(
      id: table.id, schemaID: table.schemaID, name: "", tableID: table.id, parts: parts, isUnique: false,
      options: options)
    if !options.isOrdered, KeyTable.tables(of: drafted, in: table).isEmpty {
      session.report(
        SQLNotice(
          severity: .notice,
          fields: SQLError(
            .successfulCompletion, "no query uses such an index of access method \"\(statement.method)\" yet")))
    }
  }

  /// Refuses kinds of indexes that do not exist, and what a kind cannot do.
  private func checkMethod(_ statement: CreateIndexStatement) throws(SQLError) {
    let method = statement.method
    guard ["btree", "hash", "brin", "gin", "gist", "spgist"].contains(method) else {
      throw SQLError(.undefinedObject, "access method \"\(method)\" does not exist")
    }
    func refuse(_ what: String) -> SQLError {
      SQLError(.featureNotSupported, "access method \"\(method)\" does not support \(what)")
    }
    if method != "btree", statement.isUnique { throw refuse("unique indexes") }
    if !["btree", "gist", "spgist"].contains(method), !statement.including.isEmpty { throw refuse("included columns") }
    if ["hash", "spgist"].contains(method), statement.parts.count > 1 { throw refuse("multicolumn indexes") }
    if method != "btree", statement.parts.contains(where: \.isDescending) { throw refuse("ASC/DESC options") }
    if method != "btree", statement.parts.contains(where: { $0.nulls != .byDirection }) {
      throw refuse("NULLS FIRST/LAST options")
    }
  }

  private func columnNumber(_ name: String, of table: TableDefinition) throws(SQLError) -> Int {
    guard let number = table.columnNumber(name) else {
      throw SQLError(.undefinedColumn, "column \"\(name)\" does not exist")
    }
    return number
  }

  private func indexPart(
    _ part: CreateIndexStatement.Part, of table: TableDefinition, _ statement: CreateIndexStatement, text: String
  ) throws(SQLError) -> IndexDefinition.Part {
    // As in PostgreSQL, nulls sort last by default, and first if the order is descending.
    let nullsFirst = part.nulls == .byDirection ? part.isDescending : part.nulls == .first
    var result = IndexDefinition.Part(column: 0, isDescending: part.isDescending, nullsFirst: nullsFirst)
    let type: SQLType
    switch part.key {
    case .column(let name):
      result.column = try columnNumber(name, of: table)
      type = table.columns[result.column - 1].type
    case .expression(let expression):
      let translated = try session.alterationPlanner(session.image).indexExpression(
        expression, .key, of: table, text: text)
      // A column in parentheses is a column.
      if case .column(let name, false, _) = expression, let number = table.columnNumber(name.last ?? "") {
        result.column = number
      } else {
        result.expression = translated
      }
      type = translated.type
    }
    result.operatorClass = try OperatorClasses.checked(
      part.operatorClass, for: type, method: statement.method,
      takesScalars: session.image.extensions.values.contains { $0.name == "btree_" + statement.method })
    if statement.isUnique, type.hasSeveralForms {
      throw SQLError(
        .featureNotSupported, "unique indexes over type \(type.displayName) are not supported")
    }
    return result
  }
}
