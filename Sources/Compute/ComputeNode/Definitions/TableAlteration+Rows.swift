import EventLoop
import Metadata
import SQLPlan
import SQLTree
import SQLTypes
import SessionModel
import TabletSQL

/// Constraints, and whether the rows that are there agree with them.
extension TableAlteration {
  // MARK: Constraints

  func addConstraint(_ constraint: ConstraintDeclaration) async throws(SQLError) {
    guard constraint.indexName == nil else { return try await addKey(usingIndexOf: constraint) }
    session.definitions.noteDeferrableKeys([constraint])
    switch constraint.kind {
    case .check(let expression):
      guard !constraint.isNoInherit || table.partitioning == nil else {
        throw SQLError(
          .invalidTableDefinition, "cannot add NO INHERIT constraint to partitioned table \"\(table.name)\"")
      }
      let check = try planner.check(expression, table: table.name, columns: table.columns, text: text)
      let known = Set(texts: table.checks.map(\.name))
      try add(
        .addCheck(
          CheckDraft(
            name: constraint.name, column: check.column, expression: check.expression,
            storageExpression: check.storageExpression)))
      guard !constraint.isNotValid, let added = table.checks.first(where: { !known.contains($0.name) }) else { return }
      try await look(.check(added.name), undoing: .dropConstraint(added.name))
    case .primaryKey(let columns): try await addKey(.primaryKey, constraint.name, columns)
    case .unique(let columns): try await addKey(.unique, constraint.name, columns)
    case .foreignKey(let key): try await addForeignKey(key, constraint)
    case .exclusion: throw SQLError(.featureNotSupported, "exclusion constraints are not supported")
    case .unsupported(let name): throw SQLError(.featureNotSupported, "\(name) is not supported")
    default: throw SQLError(.featureNotSupported, "this constraint is not supported")
    }
  }

  /// USING INDEX: the constraint takes the place of the index.
  private func addKey(usingIndexOf constraint: ConstraintDeclaration) async throws(SQLError) {
    let name = constraint.indexName ?? ""
    guard case .index(let index)? = after.relation(named: name, in: table.schemaID) else {
      throw SQLError(.undefinedObject, "index \"\(name)\" does not exist")
    }
    guard index.tableID == id else {
      throw SQLError(.objectNotInPrerequisiteState, "index \"\(name)\" does not belong to table \"\(table.name)\"")
    }
    guard index.constraint == nil else {
      throw SQLError(.objectNotInPrerequisiteState, "index \"\(name)\" is already associated with a constraint")
    }
    let detail = "Cannot create a primary key or unique constraint using such an index."
    guard index.isUnique else {
      throw SQLError(.wrongObjectType, "\"\(name)\" is not a unique index", detail: detail)
    }
    guard index.parts.allSatisfy({ $0.expression == nil }) else {
      throw SQLError(.wrongObjectType, "index \"\(name)\" contains expressions", detail: detail)
    }
    guard index.options.condition == nil else {
      throw SQLError(.wrongObjectType, "\"\(name)\" is a partial index", detail: detail)
    }
    if let place = index.parts.firstIndex(where: { $0.isDescending || $0.nullsFirst }) {
      throw SQLError(
        .wrongObjectType, "index \"\(name)\" column number \(place + 1) does not have default sorting behavior",
        detail: detail)
    }
    if let new = constraint.name, new != name {
      let message = "ALTER TABLE / ADD CONSTRAINT USING INDEX will rename index \"\(name)\" to \"\(new)\""
      session.report(.skipped(.successfulCompletion, message))
    }
    let columns = index.parts.map { table.columns[$0.column - 1].name }
    try add(.dropIndexes([index.id], isCascade: false))
    var kind = IndexDefinition.Constraint.unique
    if case .primaryKey = constraint.kind { kind = .primaryKey }
    try await addKey(kind, constraint.name ?? name, columns)
  }

  private func addKey(
    _ kind: IndexDefinition.Constraint, _ name: String?, _ columns: [String]
  ) async throws(SQLError) {
    for column in columns {
      guard let number = table.columnNumber(column) else { continue }
      let type = table.columns[number - 1].type
      guard !type.hasSeveralForms, kind == .unique || type.oid != SQLType.interval.oid else {
        throw SQLError(
          .featureNotSupported, "keys of type \(type.displayName) are not supported", table: table.name, column: column)
      }
    }
    let present = table
    // A dump repeats for partitions what they have from the partitioned table.
    let isInherited = after.indexes(of: id).contains { index in
      index.parentID != nil && index.name == name && index.constraint == kind
        && index.parts.map { present.columns[$0.column - 1].name } == columns
    }
    guard !isInherited else { return }
    let known = Set(after.indexes(of: id).map(\.id))
    try add(.addKey(KeyDraft(name: name, kind: kind, columns: columns)))
    guard let index = after.indexes(of: id).first(where: { !known.contains($0.id) }) else { return }
    if kind == .primaryKey {
      isRewritten = true
      addedKeys.append(index.name)
      for column in columns {
        guard let number = present.columnNumber(column), !present.columns[number - 1].isNotNull else { continue }
        try await look(.notNull(column))
      }
    }
    try await look(.unique(index.id), undoing: .dropConstraint(index.name))
  }

  // MARK: Rows

  /// The first row of a query; nil where it has none.
  func firstRow(_ sql: String, _ parameters: [StoredValue] = []) async throws(SQLError) -> [StoredValue]? {
    let (session, scope) = (session, scope)
    let found = try await apart { () throws(SQLError) in try await session.queries.rows(ofOwn: sql, parameters, scope) }
    return found.rowCount > 0 ? Array(found[0]) : nil
  }

  func hasRows() async throws(SQLError) -> Bool {
    guard !session.isNew(id) else { return false }
    return try await firstRow("SELECT 1 FROM \(rows) LIMIT 1") != nil
  }

  func nullError(_ column: String) -> SQLError {
    SQLError(
      .notNullViolation, "column \"\(column)\" of relation \"\(table.name)\" contains null values",
      schema: after.schemas[table.schemaID]?.name, table: table.name, column: column)
  }

  /// Fails where rows contradict a rule. Others may write rows until the tablets know the rule: so it is looked at once more after them.
  ///
  /// - Parameter undo: what takes the rule back; nil: it need not be looked at again.
  func look(_ rule: RowRule, undoing undo: TableAction? = nil) async throws(SQLError) {
    guard !session.isNew(id) else { return }
    try await check(rule, in: rows)
    if let undo { rules.append((rule, undo)) }
  }

  /// Looks at the rules again, now that the tablets keep them.
  func lookAgain() async throws(SQLError) {
    for (rule, _) in rules {
      do {
        try await check(rule, in: tableText(session.image))
      } catch {
        // A tablet cannot make a unique index over rows that contradict it.
        guard case .unique(let id) = rule, error.sqlState == .systemError, let index = after.indexes[id] else {
          throw error
        }
        throw SQLError(
          .uniqueViolation, "could not create unique index \"\(index.name)\"", detail: error.detail,
          table: table.name, constraint: index.name)
      }
    }
  }

  func check(_ rule: RowRule, in rows: String) async throws(SQLError) {
    let schema = after.schemas[table.schemaID]?.name
    let detail = ViolationDetail(table: table, image: after, context: session.conversionContext)
    switch rule {
    case .foreignKey(let name): try await checkForeignKey(name, in: rows)
    case .notNull(let column):
      // SQLite takes the word of a column that is declared NOT NULL; an expression it looks at.
      let name = TabletSchema.quoted(column)
      let sql = "SELECT 1 FROM \(rows) WHERE coalesce(\(name), \(name)) IS NULL LIMIT 1"
      guard try await firstRow(sql) == nil else { throw nullError(column) }
    case .check(let name):
      guard let check = table.checks.first(where: { $0.name == name }) else { return }
      let list = table.columns.map { TabletSchema.quoted($0.name) }.joined(separator: ", ")
      let sql = "SELECT \(list) FROM \(rows) WHERE NOT (\(check.expression)) LIMIT 1"
      guard let row = try await firstRow(sql) else { return }
      throw SQLError(
        .checkViolation, "check constraint \"\(name)\" of relation \"\(table.name)\" is violated by some row",
        detail: detail.text(.check, constraint: name, row), schema: schema, table: table.name, constraint: name)
    case .unique(let id):
      guard let index = after.indexes[id] else { return }
      let names = index.parts.map { part in
        part.expression.map { "(\($0.expression))" } ?? TabletSchema.quoted(table.columns[part.column - 1].name)
      }
      let list = names.joined(separator: ", ")
      let condition = names.map { "\($0) IS NOT NULL" }.joined(separator: " AND ")
      let sql = "SELECT \(list) FROM \(rows) WHERE \(condition) GROUP BY \(list) HAVING count(*) > 1 LIMIT 1"
      guard let row = try await firstRow(sql) else { return }
      throw SQLError(
        .uniqueViolation, "could not create unique index \"\(index.name)\"",
        detail: "\(detail.key(index.parts, row)) is duplicated.", schema: schema,
        table: table.name, constraint: index.name)
    }
  }
}

/// What a table's rows must agree with.
enum RowRule {
  case notNull(String)
  /// By name.
  case check(String)
  case unique(ObjectID)
  /// By name.
  case foreignKey(String)
}
