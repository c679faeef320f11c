import EventLoop
import Execution
import Metadata
import Planning
import SQLPlanner
import SQLTree
import SQLTypes
import TabletSQL

/// ALTER COLUMN TYPE. Converted values cannot be taken back, so every row is tried before anything is recorded, and no
/// row that would fail may come in between: the table is locked, or a check keeps such rows out while it is copied.
extension TableAlteration {
  func setType(
    _ name: String, _ typeName: TypeName, _ collation: QualifiedName?, _ using: Expression?
  ) async throws(SQLError) {
    let old = try column(name)
    let type = try definitions.collated(definitions.columnType(typeName, name, text: text), by: collation)
    guard let position = table.columnNumber(name) else { return }
    let number = table.attributeNumber(ofColumn: position)
    guard conversions[number] == nil else {
      throw SQLError(.featureNotSupported, "cannot alter type of column \"\(name)\" twice")
    }
    guard using == nil || !old.isGenerated else {
      throw SQLError(
        .invalidColumnDefinition, "cannot specify USING when altering type of generated column",
        detail: "Column \"\(name)\" is a generated column.")
    }
    if let dependent = generatedColumns(from: name).first {
      throw SQLError(
        .featureNotSupported, "cannot alter type of a column used by a generated column",
        detail: "Column \"\(name)\" is used by generated column \"\(dependent.name)\".")
    }
    let conversion = try planner.conversion(
      using, of: position, in: formerTypes, to: type, by: recordedSession, text: text)
    try checkIndexes(onColumn: position, getting: type)
    if conversion.storageExpression != nil, type.category == .string {
      for column in before.tables[id]?.columns ?? []
      where column.type.holdsNames && StoredExpression(conversion.expression).reads(column.name) {
        try await checkStoredNames(in: column)
      }
    }
    conversions[number] = conversion
    retypedColumns[name] = old.type
    if conversion.storageExpression != nil { isRewritten = true }
    let indexes = try dropIndexes(reading: name)
    try add(.setType(name, type, storageExpression: conversion.storageExpression))
    try restore(indexes, renaming: name, to: name)
    try convertDefault(of: old, to: type)
  }

  /// Shards print the objects of a `regclass[]` by their stored names. Fails if the session would print other names.
  private func checkStoredNames(in column: ColumnDefinition) async throws(SQLError) {
    guard let table = before.tables[id].map(before.sqlName), before.hasOIDsInArrays else { return }
    let (session, scope, name) = (session, scope, Quoting.name(column.name))
    try await apart { () throws(SQLError) in
      let source = try await session.internalStatements.open(InternalStatement("SELECT \(name) FROM \(table)"), scope)
        .source
      defer { source.close() }
      let (type, context) = (column.type.withoutDomain, session.conversionContext)
      while let batch = try await source.next() {
        try scope.check()
        for value in batch.values
        where TypeOutput.text(value, as: type, context: .standard) != TypeOutput.text(value, as: type, context: context)
        {
          throw SQLError(
            .featureNotSupported, "cannot convert column \"\(column.name)\", because its objects have other names now",
            hint: "First run UPDATE \(table) SET \(name) = \(name)::text::\(type.displayName).")
        }
      }
    }
  }

  /// The table with the types that it had before the statement: every USING reads the former row.
  private var formerTypes: TableDefinition {
    var former = table
    for place in former.columns.indices {
      if let type = retypedColumns[former.columns[place].name] { former.columns[place].type = type }
    }
    return former
  }

  /// The text of a check or of an index, with the meaning that it had before the statement changed types.
  func keepingMeaning(_ text: String, in member: ObjectID) -> String {
    guard let former = before.tables[member], let now = after.tables[member] else { return text }
    let isAffected = retypedColumns.contains { name, old in
      StoredExpression(text).reads(name) && now.columnNumber(name).map { now.columns[$0 - 1].type.oid } != old.oid
    }
    return isAffected ? session.state.alterationPlanner(before).withExplicitTypes(text, over: former) : text
  }

  private var recordedSession: RecordedSession {
    let shard = session.state.shardSession.settings
    var formats = shard.formats
    // An older replica would ignore them.
    if session.image.featureLevel < FeatureLevel.revisedFunctions { formats.modes = [] }
    return RecordedSession(
      timeZone: shard.timeZone, formats: formats,
      transactionMicroseconds: session.state.shardSession.transactionTimeMicroseconds,
      user: shard.user, sessionUser: shard.sessionUser.isEmpty ? shard.user : shard.sessionUser,
      database: shard.database)
  }

  /// Refuses a type that CREATE INDEX, or a key, would refuse for the column.
  private func checkIndexes(onColumn position: Int, getting type: SQLType) throws(SQLError) {
    let old = table.columns[position - 1]
    for index in after.indexes(ofFamily: id) {
      guard let part = index.parts.first(where: { $0.expression == nil && $0.column == position }) else { continue }
      if part.operatorClass == nil, old.type.oid != type.oid {
        _ = try OperatorClasses.checked(nil, for: type, method: index.options.method)
      }
      let isInterval = index.constraint == .primaryKey && type.oid == SQLType.interval.oid
      guard isInterval || index.isUnique && type.hasSeveralForms else { continue }
      throw SQLError(
        .featureNotSupported, "keys of type \(type.displayName) are not supported", table: table.name, column: old.name)
    }
  }

  /// A default must fit the new type without USING. The sequence of an identity column gets the type too.
  private func convertDefault(of old: ColumnDefinition, to type: SQLType) throws(SQLError) {
    if old.identity != nil, let sequence = old.sequenceID {
      guard [SQLType.int2, .int4, .int8].contains(type) else {
        throw SQLError(.invalidParameterValue, "identity column type must be smallint, integer, or bigint")
      }
      var options = SequenceOptions()
      options.type = type
      if after.sequences[sequence]?.type != type { try add(.alterSequence(sequence, options)) }
      return
    }
    // The text of a serial column's default may lack the schema. All that matters here is its type.
    guard let written = old.sequenceID == nil ? old.defaultExpression : "0::bigint" else { return }
    let (expression, planner) = (try StoredExpression(written).tree(), planner.forStoredText)
    do {
      if old.isGenerated {
        _ = try planner.generation(
          expression, column: old.name, table: table.name, columns: table.columns, text: written)
        return
      }
      let text = try planner.normalizedDefault(expression, column: old.name, type: type, text: written)
      if old.sequenceID == nil, text != written { try add(.setDefault(old.name, expression: text)) }
    } catch {
      // As in PostgreSQL, a default that does not fit is an error only when it is used.
      if !old.isGenerated, error.errorClass == .data { return }
      guard error.sqlState == .datatypeMismatch else { throw error }
      let subject = old.isGenerated ? "generation expression" : "default"
      throw SQLError(
        .datatypeMismatch,
        "\(subject) for column \"\(old.name)\" cannot be cast automatically to type \(type.displayName)")
    }
  }

  // MARK: Rows

  /// The columns whose new values may contradict a constraint.
  private var convertedColumns: [(position: Int, name: String, conversion: ValueConversion)] {
    let table = table
    return conversions.sorted { $0.key < $1.key }.compactMap { number, conversion in
      guard !conversion.keepsConstraints, let position = table.column(ofAttribute: number) else { return nil }
      return (position, table.columns[position - 1].name, conversion)
    }
  }

  private func readsConvertedColumn(_ expression: String?) -> Bool {
    expression.map { text in convertedColumns.contains { StoredExpression(text).reads($0.name) } } ?? false
  }

  /// The unique indexes in which rows may become equal.
  private var endangeredIndexes: [IndexDefinition] {
    let merging = convertedColumns.filter { !$0.conversion.keepsValuesDistinct }.map(\.position)
    return after.indexes(ofFamily: id).filter { index in
      guard index.isUnique || index.options.isExclusion, index.parentID == nil else { return false }
      if index.options.hasOwnConflicts { return true }
      return readsConvertedColumn(index.options.condition?.expression)
        || index.parts.contains { part in
          part.expression.map { readsConvertedColumn($0.expression) } ?? merging.contains(part.column)
        }
    }
  }

  /// The valid foreign keys from and to converted columns, with the tables that declare them.
  private var endangeredReferences: [(table: TableDefinition, key: ForeignKeyDefinition)] {
    let positions = convertedColumns.map(\.position)
    let own = table.foreignKeys.filter { $0.columns.contains(where: positions.contains) }.map {
      (table: table, key: $0)
    }
    let others = (after.references(to: id) + after.references(below: id)).filter {
      $0.key.referencedColumns.contains(where: positions.contains)
    }
    return (own + others).filter(\.key.options.isValidated)
  }

  /// Fails if a value cannot be converted, or the converted rows contradict a constraint or an index.
  func checkConvertedRows() async throws(SQLError) {
    let columns = convertedColumns
    guard !columns.isEmpty else { return }
    let counts = columns.map { "count(\(TabletSchema.quoted($0.name)))" }.joined(separator: ", ")
    let found = try await firstRow("SELECT count(*), \(counts) FROM \(rows)") ?? []
    for (column, count) in zip(columns, found.dropFirst()) where count != found[0] {
      guard !table.columns[column.position - 1].isNotNull else { throw nullError(column.name) }
      for leaf in after.leaves(of: id) where leaf.columns[column.position - 1].isNotNull {
        try await check(.notNull(column.name), in: rows(of: leaf))
      }
    }
    for member in after.family(of: id) {
      try await checkConvertedRows(of: member)
      for index in endangeredIndexes where index.tableID == member.id {
        try await check(.unique(index.id), in: rows(of: member))
      }
    }
    for (declaring, key) in endangeredReferences {
      try await session.catalogWriter.lockForDefinition([declaring.id, key.referencedTableID])
      let source = declaring.id == id ? rows : after.sqlName(of: declaring)
      try await checkForeignKey(key, of: declaring, named: declaring.name, in: source)
    }
  }

  /// The checks of the table or of a partition, and the expressions of its indexes, which may raise errors.
  private func checkConvertedRows(of member: TableDefinition) async throws(SQLError) {
    let list = member.columns.map { TabletSchema.quoted($0.name) }.joined(separator: ", ")
    for check in after.ownChecks(of: member, below: id) where readsConvertedColumn(check.expression) {
      // A row that has violated the check before is older than it: the check was added as NOT VALID.
      let former = before.tables[member.id]?.checks.first { $0.name == check.name }?.expression ?? "true"
      let source = rows(of: member, adding: "(\(StoredExpression.enclosed(former))) IS NOT FALSE AS _kunlog_was_valid")
      let sql =
        "SELECT \(list) FROM \(source) WHERE NOT (\(StoredExpression.enclosed(check.expression))) AND _kunlog_was_valid LIMIT 1"
      if let row = try await firstRow(sql) { throw checkError(check.name, of: member, row) }
    }
    for index in indexesWithExpressions(of: member) {
      let trial = IndexTrial(table: member, parts: index.parts, options: index.options, image: after)
      _ = try await firstRow(trial.evaluation(in: rows(of: member)))
    }
  }

  private func indexesWithExpressions(of member: TableDefinition) -> [IndexDefinition] {
    after.indexes(of: member.id).filter { index in
      index.parentID == nil
        && (index.parts.map(\.expression) + [index.options.condition]).contains { readsConvertedColumn($0?.expression) }
    }
  }

  /// The check that lets others write while a large table is converted. nil if the table is small, or if a check of
  /// single rows cannot tell whether the conversion will succeed.
  func onlineConversionCheck() async throws(SQLError) -> CheckDraft? {
    let (table, columns) = (table, convertedColumns)
    let hasOwnRules = after.family(of: id).dropFirst().contains { member in
      after.ownChecks(of: member, below: id).contains { readsConvertedColumn($0.expression) }
        || columns.contains { member.columns[$0.position - 1].isNotNull != table.columns[$0.position - 1].isNotNull }
    }
    guard let old = before.tables[id], !columns.isEmpty, !hasOwnRules, endangeredIndexes.isEmpty,
      endangeredReferences.isEmpty, after.family(of: id).allSatisfy({ indexesWithExpressions(of: $0).isEmpty }),
      try await !copies().isEmpty
    else { return nil }
    var new = table
    new.checks.removeAll { !readsConvertedColumn($0.expression) }
    if new.checks.contains(where: { ComputedCheck.isPlaceholder($0.storageExpression) }) { return nil }
    let values = Dictionary(uniqueKeysWithValues: columns.map { ($0.name, $0.conversion.expression) })
    let former = session.state.alterationPlanner(before)
    guard let storage = try? former.conversionCheck(from: old, to: new, values: values, by: recordedSession) else {
      return nil
    }
    let check = CheckDraft(name: "type_change_in_progress", column: nil, expression: "true", storageExpression: storage)
    // SQLite allows no subquery in a check, and some casts of arrays have one.
    let isAccepted = (try? await definitions.tryOut([.alterTable(id, [.addCheck(check)])], relation: table.name)) != nil
    return isAccepted ? check : nil
  }
}

extension Image {
  /// The checks of a table, or those that a partition below it does not have from its parent.
  func ownChecks(of member: TableDefinition, below root: ObjectID) -> [CheckDefinition] {
    guard member.id != root, let parent = member.partition.flatMap({ tables[$0.parentID] }) else {
      return member.checks
    }
    return member.checks.filter { check in !parent.checks.contains { $0.name == check.name } }
  }
}
