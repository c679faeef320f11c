import EventLoop
import Execution
import KeyConstraints
import Metadata
import Planning
import SQLPlanner
import SQLTree
import SQLTypes
import SessionModel
import TabletSQL

/// Constraints, and whether the rows that are there agree with them.
extension TableAlteration {
  // MARK: Constraints

  func addConstraint(_ constraint: ConstraintDeclaration) async throws(SQLError) {
    guard constraint.indexName == nil else { return try await addKey(usingIndexOf: constraint) }
    switch constraint.kind {
    case .check(let expression):
      guard !constraint.isNoInherit || table.partitioning == nil else {
        throw SQLError(
          .invalidTableDefinition, "cannot add NO INHERIT constraint to partitioned table \"\(table.name)\"")
      }
      let check = try planner.check(expression, on: table, text: text)
      try session.state.checkDomains(in: check.expression, table: table.name, columns: table.columns)
      let known = Set(texts: table.checks.map(\.name))
      try add(
        .addCheck(
          CheckDraft(
            name: constraint.name, column: check.column, expression: check.expression,
            storageExpression: check.storageExpression)))
      guard let added = table.checks.first(where: { !known.contains($0.name) }) else { return }
      for command in after.marking(check: added.name, of: id, isValid: !constraint.isNotValid) { try add(command) }
      for command in after.marking(check: added.name, of: id, isInherited: !constraint.isNoInherit) { try add(command) }
      if !constraint.isNotValid { require(.check(added.name)) }
    case .primaryKey(let columns), .unique(let columns): try await addKey(definitions.key(constraint, columns: columns))
    case .foreignKey(let key): try await addForeignKey(key, constraint)
    case .notNullColumn(let column): try addProperties([constraint], of: column)
    case .exclusion(let statement):
      let known = Set(after.indexes(of: id).map(\.id))
      try add(.createIndex(try definitions.exclusion(statement, constraint, on: table, planner, text: text)))
      for index in after.indexes(of: id) where !known.contains(index.id) { require(.unique(index.id)) }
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
    guard !index.isConstraint else {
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
    if let place = index.parts.firstIndex(where: { $0.isDescending || $0.nullsFirst || $0.collation != nil }) {
      throw SQLError(
        .wrongObjectType, "index \"\(name)\" column number \(place + 1) does not have default sorting behavior",
        detail: detail)
    }
    if let new = constraint.name, new != name {
      let message = "ALTER TABLE / ADD CONSTRAINT USING INDEX will rename index \"\(name)\" to \"\(new)\""
      notices.append(.skipped(.successfulCompletion, message))
    }
    let columns = index.parts.map { table.columns[$0.column - 1].name }
    try add(.dropIndexes([index.id], isCascade: false))
    var key = definitions.key(constraint, columns: columns)
    key.name = key.name ?? name
    key.nullsAreEqual = index.options.nullsAreEqual
    if before.featureLevel >= FeatureLevel.keyOptions {
      key.includedColumns = index.options.includedColumns.map { table.columns[$0 - 1].name }
    }
    try await addKey(key, isKnownUnique: true)
    noteReplacement(of: index, named: key.name ?? name)
  }

  private func addKey(_ key: KeyDraft, isKnownUnique: Bool = false) async throws(SQLError) {
    let (kind, columns) = (key.kind, key.columns)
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
      index.parentID != nil && index.name == key.name && index.constraint == kind
        && index.parts.map { present.columns[$0.column - 1].name } == columns
    }
    guard !isInherited else { return }
    let known = Set(after.indexes(of: id).map(\.id))
    try add(.addKey(key))
    guard let index = after.indexes(of: id).first(where: { !known.contains($0.id) }) else { return }
    if kind == .primaryKey {
      isRewritten = true
      addedKeys.append(index.name)
      for column in columns {
        guard let number = present.columnNumber(column), !present.columns[number - 1].isNotNull else { continue }
        require(.notNull(column))
      }
    }
    if !isKnownUnique { require(.unique(index.id)) }
  }

  // MARK: Rows

  /// Whether existing rows get other values.
  var changesRows: Bool { !conversions.isEmpty || !addedValues.isEmpty }

  /// The rows as they will be: what stands in FROM.
  var rows: String { rows(of: table) }

  /// The same for the table or one of its partitions.
  ///
  /// - Parameter extra: a further column, computed from the former row.
  func rows(of member: TableDefinition, adding extra: String? = nil) -> String {
    let (table, name) = (table, before.sqlName(of: member))
    guard changesRows, let old = before.tables[id] else { return name }
    var former = old.columns.map { TabletSchema.quoted($0.name) }
    var values: [String] = []
    for (place, column) in table.columns.enumerated() {
      let (number, quoted) = (table.attributeNumber(ofColumn: place + 1), TabletSchema.quoted(column.name))
      // USING may read a column that the statement adds.
      if let added = addedValues[number], old.columnNumber(column.name) == nil {
        former.append("\(added) AS \(quoted)")
      }
      values.append("\(conversions[number]?.expression ?? addedValues[number] ?? quoted) AS \(quoted)")
    }
    let source = "(SELECT \(former.joined(separator: ", ")) FROM \(name)) AS \(TabletSchema.quoted(table.name))"
    let list = (values + [extra].compactMap(\.self)).joined(separator: ", ")
    return "(SELECT \(list) FROM \(source)) AS \(TabletSchema.quoted(member.name))"
  }

  /// The first row of a query; nil where it has none.
  func firstRow(_ sql: String, _ parameters: [StoredValue] = []) async throws(SQLError) -> [StoredValue]? {
    let (session, scope) = (session, scope)
    let found = try await apart { () throws(SQLError) in
      try await session.internalStatements.rows(of: InternalStatement(sql, parameters), scope)
    }
    return found.rowCount > 0 ? Array(found[0]) : nil
  }

  func hasRows() async throws(SQLError) -> Bool {
    guard !session.catalogWriter.isNew(id) else { return false }
    return try await firstRow("SELECT 1 FROM \(tableText(before)) LIMIT 1") != nil
  }

  func nullError(_ column: String) -> SQLError {
    SQLError(
      .notNullViolation, "column \"\(column)\" of relation \"\(table.name)\" contains null values",
      schema: after.schemas[table.schemaID]?.name, table: table.name, column: column)
  }

  /// Notes a rule that rows must agree with. Others may write rows until the tablets know a new rule, so that is looked at
  /// once more afterwards.
  func require(_ rule: RowRule, isNew: Bool = true) {
    if !session.catalogWriter.isNew(id) { rules.append((rule, isNew)) }
  }

  /// Fails if a row, as the whole statement leaves it, contradicts the table's definition.
  func checkRows() async throws(SQLError) {
    guard !session.catalogWriter.isNew(id) else { return }
    try await checkConvertedRows()
    for (rule, _) in rules { try await check(rule, in: rows) }
  }

  /// Looks at the rules again, now that the tablets keep them.
  func lookAgain() async throws(SQLError) {
    for (rule, isNew) in rules where isNew {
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

  func checkError(_ name: String, of table: TableDefinition, _ row: [StoredValue]) -> SQLError {
    let detail = ViolationDetail(table: table, image: after, context: session.conversionContext)
    return SQLError(
      .checkViolation, "check constraint \"\(name)\" of relation \"\(table.name)\" is violated by some row",
      detail: detail.failingRow(row), schema: after.schemas[table.schemaID]?.name,
      table: table.name, constraint: name)
  }

  func check(_ rule: RowRule, in rows: String) async throws(SQLError) {
    switch rule {
    case .foreignKey(let name): try await checkForeignKey(name, in: rows)
    case .notNull(let column):
      guard table.columnNumber(column) != nil else { return }
      let sql = "SELECT 1 FROM \(rows) WHERE \(NullTest.isNull(TabletSchema.quoted(column))) LIMIT 1"
      guard try await firstRow(sql) == nil else { throw nullError(column) }
    case .check(let name):
      guard let check = table.checks.first(where: { $0.name == name }) else { return }
      let list = table.columns.map { TabletSchema.quoted($0.name) }.joined(separator: ", ")
      let sql = "SELECT \(list) FROM \(rows) WHERE NOT (\(StoredExpression.enclosed(check.expression))) LIMIT 1"
      if let row = try await firstRow(sql) { throw checkError(name, of: table, row) }
    case .unique(let id):
      guard let index = after.indexes[id] else { return }
      let trial = IndexTrial(table: table, parts: index.parts, options: index.options, image: after)
      guard let key = try await firstRow(trial.duplicate(in: rows)) else { return }
      throw trial.error(key, index: index.name, session.conversionContext)
    }
  }
}

extension Image {
  /// The commands that record whether all rows satisfy a check. A dump must add one that is NOT VALID after the rows.
  func marking(check name: String, of table: ObjectID, isValid: Bool) -> [Command] {
    guard featureLevel >= FeatureLevel.routines else { return [] }
    return properties(of: table).setting(.unvalidatedCheck(name), !isValid)
  }

  /// The same for NO INHERIT.
  func marking(check name: String, of table: ObjectID, isInherited: Bool) -> [Command] {
    guard featureLevel >= FeatureLevel.routines else { return [] }
    return properties(of: table).setting(.inheritance(.ownCheck(name)), !isInherited)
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
