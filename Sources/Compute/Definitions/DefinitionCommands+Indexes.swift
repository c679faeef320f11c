import EventLoop
import Execution
import Metadata
import SQLPlanner
import SQLTree
import SQLTypes
import SessionCore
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
    // Tablets do not refuse a second null, so nobody may write while the rows are checked.
    if statement.nullsAreEqual, !session.state.isInBlock {
      return try await createInBlock(statement, text: text, scope)
    }
    var table = try session.catalog.table(statement.table, text: text)
    try session.catalog.checkOwner(of: .table(table))
    try await session.awaitSchemaChange(of: table.id, scope)
    try checkMethod(statement)
    if isAlteredAtCommit(table) { return try await createInBlock(statement, text: text, scope) }
    if statement.isUnique {
      try await session.catalogWriter.lockForDefinition([table.id])
      table = try session.catalog.table(statement.table, text: text)
    }
    if let name = statement.name, let known = session.image.relation(named: name, in: table.schemaID) {
      // A dump repeats for partitions what they have from the partitioned table.
      if case .index(let index) = known, index.tableID == table.id, index.parentID != nil, !statement.ifNotExists {
        return
      }
      let error = SQLError.existingRelation(name)
      guard statement.ifNotExists else { throw error }
      session.report(.skipped(error))
      return
    }
    let draft = try draft(statement, on: table, session.state.alterationPlanner(session.image), text: text)
    guard IndexValue.all(draft.parts, draft.options.condition).isEmpty else {
      return try await createComputedIndex(statement, on: table.id, text: text, scope)
    }
    // Tablets do not refuse another spelling of a value either.
    if draft.isUnique, !session.state.isInBlock, draft.parts.contains(where: { table.type(of: $0).hasSpellings }) {
      return try await createInBlock(statement, text: text, scope)
    }
    try computedValues.checkExpressions(of: draft, on: table)
    try await checkRows(for: draft, in: table, scope)
    do {
      try await build(draft, on: table, text: text, scope)
    } catch {
      // Another session has begun to change the table in steps.
      guard error.sqlState == .objectInUse else { throw error }
      return try await createIndex(statement, text: text, scope)
    }
    warn(about: draft, statement, on: table, text: text)
  }

  private func warn(about draft: IndexDraft, _ statement: CreateIndexStatement, on table: TableDefinition, text: String)
  {
    let drafted = IndexDefinition(
      id: table.id, schemaID: table.schemaID, name: "", tableID: table.id, parts: draft.parts, isUnique: false,
      options: draft.options)
    noteIfLocal(drafted)
    IndexWarning.unused(drafted, on: table, session.image).map(session.report)
    guard statement.method == "btree" else { return }
    let planner = session.state.alterationPlanner(session.image)
    let sorted = zip(statement.parts, draft.parts).compactMap { written, part -> SQLType? in
      // Such a key is usually there for = or LIKE.
      if part.operatorClass != nil || draft.isUnique && written.collation.isEmpty { return nil }
      guard let key = written.collatedKey else { return table.type(of: part) }
      return try? planner.indexExpression(key, .key, of: table, text: text, allowsRoutines: true).type
    }
    IndexWarning.unordered(sorted, session.image).map(session.report)
  }

  private func createInBlock(_ statement: CreateIndexStatement, text: String, _ scope: StatementScope)
    async throws(SQLError)
  {
    var locked = statement
    locked.isConcurrent = false
    try await session.atomically { () throws(SQLError) in try await createIndex(locked, text: text, scope) }
  }

  /// An index with `IndexValue`s. It commits together with the values of existing rows, so no query finds them missing.
  private func createComputedIndex(
    _ statement: CreateIndexStatement, on id: ObjectID, text: String, _ scope: StatementScope
  ) async throws(SQLError) {
    guard session.state.isInBlock else { return try await createInBlock(statement, text: text, scope) }
    try await session.catalogWriter.lockForDefinition([id])
    let table = try session.catalog.table(statement.table, text: text)
    let planner = session.state.alterationPlanner(session.image)
    var draft = try draft(statement, on: table, planner, text: text)
    try planner.numberValues(of: &draft, on: table)
    let values = IndexValue.all(draft.parts, draft.options.condition)
    try computedValues.checkExpressions(of: draft, on: table)
    if draft.needsTrialBeforeFill { try await checkRows(for: draft, in: table, scope) }
    try await build(draft, on: table, text: text, scope)
    try await computedValues.fill(values, of: table.id)
    warn(about: draft, statement, on: table, text: text)
  }

  private func draft(_ statement: CreateIndexStatement, on table: TableDefinition, _ planner: Planner, text: String)
    throws(SQLError) -> IndexDraft
  {
    var parts: [IndexDefinition.Part] = []
    for part in statement.parts { parts.append(try indexPart(part, of: table, statement, planner, text: text)) }
    var options = IndexOptions(method: statement.method)
    (options.nullsAreEqual, options.exclusion) = (statement.nullsAreEqual && statement.isUnique, statement.operators)
    if options.hasOwnConflicts { try session.requireLevel(FeatureLevel.textSearch, for: "this constraint") }
    if session.image.featureLevel >= FeatureLevel.textSearch {
      for option in statement.options { options.parameters.append("\(option.name)=\(try indexParameter(option))") }
    }
    options.hasTypedKeys =
      !options.isOrdered && session.image.featureLevel >= FeatureLevel.textSearch
      && parts.contains {
        $0.expression != nil
          || KeyTable.textKind(table.columns[$0.column - 1].type, operatorClass: $0.operatorClass) != nil
      }
    for name in statement.including { options.includedColumns.append(try columnNumber(name, of: table)) }
    if let condition = statement.condition {
      options.condition = try planner.indexExpression(
        condition, .condition, of: table, text: text, allowsRoutines: statement.operators.isEmpty)
    }
    options.extendKeys(of: parts, table, session.image)
    return IndexDraft(
      name: statement.name, tableID: table.id, parts: parts, isUnique: statement.isUnique, options: options)
  }

  /// The index of an exclusion constraint.
  func exclusion(
    _ statement: CreateIndexStatement, _ constraint: ConstraintDeclaration, on table: TableDefinition,
    _ planner: Planner, text: String
  ) throws(SQLError) -> IndexDraft {
    try checkMethod(statement)
    guard ["btree", "hash", "gist", "spgist"].contains(statement.method) else {
      throw SQLError(
        .featureNotSupported, "access method \"\(statement.method)\" does not support exclusion constraints")
    }
    var draft = try draft(statement, on: table, planner, text: text)
    for (part, name) in zip(draft.parts, statement.operators) {
      let key =
        part.expression.map { StoredExpression.enclosed($0.expression) } ?? TabletSchema.quoted(table.name(of: part))
      _ = try planner.condition("\(key) \(name) \(key)", on: table, rows: [table.name])
      guard name == "=" || statement.method.hasSuffix("gist") && ["<>", "&&", "-|-"].contains(name) else {
        throw SQLError(
          .wrongObjectType,
          "operator \(name) cannot be in an exclusion constraint with access method \"\(statement.method)\"",
          hint: "All methods take =. GiST also takes <>, && and -|-.")
      }
    }
    draft.name = constraint.name
    if constraint.isDeferrable {
      draft.options.deferral = constraint.isInitiallyDeferred ? .initiallyDeferred : .initiallyImmediate
    }
    return draft
  }

  /// Refuses kinds of indexes that do not exist, and what a kind cannot do.
  private func checkMethod(_ statement: CreateIndexStatement) throws(SQLError) {
    let method = statement.method
    guard
      ["btree", "hash", "brin", "gin", "gist", "spgist"].contains(method)
        || ["bloom": "bloom", "hnsw": "vector", "ivfflat": "vector"][method].map(session.image.hasExtension) == true
    else {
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
      throw SQLError.missingColumn(name)
    }
    return number
  }

  private func indexPart(
    _ part: CreateIndexStatement.Part, of table: TableDefinition, _ statement: CreateIndexStatement, _ planner: Planner,
    text: String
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
      let translated = try planner.indexExpression(
        expression, .key, of: table, text: text, allowsRoutines: statement.operators.isEmpty)
      // A column in parentheses is a column.
      if case .column(let name, false, _) = expression, let number = table.columnNumber(name.last ?? "") {
        result.column = number
      } else {
        result.expression = translated
      }
      type = translated.type
    }
    if let key = part.collatedKey {
      let collated = try planner.indexExpression(
        key, .key, of: table, text: text, allowsRoutines: statement.operators.isEmpty)
      if collated.type.folding != type.withoutDomain.folding {
        (result.column, result.expression) = (0, collated)
      } else if session.image.featureLevel >= FeatureLevel.languageIndexes, !type.isFolded,
        collated.type.collation != type.collation ?? type.withoutDomain.collation ?? .standard
      {
        result.collation = collated.type.collation
      }
    }
    result.operatorClass = try OperatorClasses.checked(
      part.operatorClass, for: type, method: statement.method,
      takesScalars: session.image.hasExtension("btree_" + statement.method))
    if let name = result.operatorClass, KeyTable.textKind(type, operatorClass: name) == .trigrams,
      session.image.hasASCIIExtensions(session.state.databaseID)
    {
      result.operatorClass = IndexDefinition.Part.asciiMark + name
    }
    if statement.isUnique, type.hasSeveralForms {
      throw SQLError(
        .featureNotSupported, "unique indexes over type \(type.displayName) are not supported")
    }
    return result
  }
}

extension IndexOptions {
  /// Sets `hasExtendedKeys` if an index with these parts needs it, and the cluster's level allows it.
  mutating func extendKeys(of parts: [IndexDefinition.Part], _ table: TableDefinition, _ image: Image) {
    guard !isOrdered, image.featureLevel >= FeatureLevel.extendedKeys, condition?.isComputed != true,
      condition != nil || parts.contains(where: { table.type(of: $0).isRangeOrMultirange })
    else { return }
    (hasTypedKeys, hasExtendedKeys) = (true, true)
  }
}

extension CreateIndexStatement.Part {
  /// The key with its COLLATE clause; nil if it has none.
  fileprivate var collatedKey: Expression? {
    guard !collation.isEmpty else { return nil }
    switch key {
    case .column(let name): return .collate(.column([name], isStar: false, location: -1), collation, location: -1)
    case .expression(let expression): return .collate(expression, collation, location: -1)
    }
  }
}
