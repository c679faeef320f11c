import Definitions
import EventLoop
import Execution
import Metadata
import MySQLParser
import MySQLSessions
import MySQLValues
import SQLParser
import SQLPlanner
import SQLTree
import SQLTypes
import SessionModel
import SystemCatalog

extension MySQLDefinitionCommands {
  private static let interimName = "#new"

  /// Creates the table with its columns and its primary key. The rest are changes of it.
  func create(_ written: MySQLDefinition.Table) async throws(SQLError) {
    let schema = try await session.temporaryObjects.creationSchema(
      written.isTemporary ? RelationName(name: written.name.name) : written.name, isTemporary: written.isTemporary)
    let name = RelationName(schema: schema.name, name: written.name.name)
    if let existing = session.image.relation(named: name.name, in: schema.id) {
      guard written.orReplace else {
        // It may be the temporary table of another database.
        let isMeant =
          !written.isTemporary || (try? session.catalog.relation(backend.catalogName(written.name)))?.id == existing.id
        return try refuse(
          SQLError(mysql: 1050, "Table '\(name.name)' already exists"), onlyWarns: written.ifNotExists && isMeant)
      }
      try backend.checkCanReplace(existing.id)
      try await dropTables([name], ifExists: false, isTemporary: false)
    }
    if written.isTemporary, written.query != nil, name.name != Self.interimName,
      try session.catalog.optionalRelation(written.name) != nil
    {
      // The query may read the table that the new one is going to hide.
      var unnamed = written
      unnamed.name.name = Self.interimName
      try await create(unnamed)
      return try await rename(RelationName(schema: name.schema, name: Self.interimName), to: written.name)
    }
    let table = if let source = written.like { try copy(of: backend.catalogName(source)) } else { written }
    var statement = CreateTableStatement(name: written.isTemporary ? RelationName(name: name.name) : name)
    statement.isTemporary = written.isTemporary
    if written.isTemporary, let database = written.name.schema ?? backend.variables.database {
      statement.options.append(.init(name: MySQLTable.databaseOption, value: .string(database)))
    }
    let inherited = session.image.mysqlCollation(ofSchema: schema.id)
    let collation = try table.changes.defaultCollation.resolved(in: inherited) ?? inherited
    var (columns, others) = ([MySQLDefinition.Column](), [MySQLDefinition.Change]())
    var primaryKey: MySQLDefinition.Key?
    for change in table.changes {
      switch change {
      case .addColumn(let column): columns.append(column)
      case .collation: break
      case .option(let option): statement.options.append(option)
      case .addKey(let given) where given.kind == .primary && primaryKey == nil: primaryKey = given
      default: others.append(change)
      }
    }
    let selected =
      if let query = table.query { try await addColumns(of: query, to: &columns) } else { [ResultColumn]() }
    try check(columns, table.changes)
    for (place, var column) in columns.enumerated() {
      column.type = try completed(column, collation)
      statement.columns.append(try await declaration(of: column))
      statement.options.append(.init(name: MySQLTable.columnOption(place + 1), value: .string(column.type.encoded)))
    }
    statement.options.append(.init(name: MySQLTable.collationOption, value: .string(collation.name)))
    let key = try Self.spelled(primaryKey?.columns ?? [], as: columns.map(\.name))
    for column in columns { try checkVisibility(of: column, isInKey: key.contains(column.name)) }
    if let invisible = MySQLTable.listValue(columns.indices.filter { columns[$0].isInvisible }.map { $0 + 1 }) {
      statement.options.append(.init(name: MySQLTable.invisibleOption, value: .string(invisible)))
    }
    if !key.isEmpty { statement.constraints = [ConstraintDeclaration(kind: .primaryKey(key))] }
    if let partitioning = table.partitioning {
      let names = partitioning.columns.isEmpty ? key : try Self.spelled(partitioning.columns, as: columns.map(\.name))
      statement.partitionBy = PartitionClause(strategy: partitioning.strategy, keys: names.map { .column($0) })
      statement.options += options(for: partitioning)
      others.insert(.addPartitions(partitioning.partitions, partitioning.subpartitioning), at: 0)
    }
    try await run(.createTable(statement))
    let changes = MySQLTableChanges(self, try session.catalog.table(name))
    try session.state.planner().checkRowDefaults(of: changes.table)
    for column in columns { try await changes.setComment(of: column) }
    if let primaryKey { try await changes.enforcePrefixes(ofPrimaryKey: primaryKey, on: key) }
    try await changes.apply(others)
    if !written.isTemporary { try await disown(session.catalog.table(name), in: schema) }
    if let query = table.query { try await fill(name, selected, from: query, table) }
  }

  /// The selected columns come last, in the query's order, even if they are declared.
  private func addColumns(of query: SelectStatement, to columns: inout [MySQLDefinition.Column]) async throws(SQLError)
    -> [ResultColumn]
  {
    var selected = try await backend.plan(.select(query)).command.columns ?? []
    // `@n := v / 3` has all digits, but its column gets the scale of `v / 3`.
    if selected.contains(where: { $0.type == .numeric }), let plain = query.withoutAssignments {
      let values = try await backend.plan(.select(plain)).command.columns ?? []
      for (index, value) in zip(selected.indices, values)
      where selected[index].type == .numeric && value.type.numericPrecision != nil {
        selected[index].type = value.type
      }
    }
    var fromQuery: [MySQLDefinition.Column] = []
    for (result, source) in zip(selected, try session.state.planner().selectedResults(of: query)) {
      let declared = columns.firstIndex { $0.name.lowercased() == result.name.lowercased() }
      fromQuery.append(declared.map { columns.remove(at: $0) } ?? column(result, from: source))
    }
    columns += fromQuery
    return selected
  }

  /// The options of a table that record how its partitions were declared.
  private func options(for partitioning: MySQLDefinition.Partitioning) -> [DefinitionOption] {
    let hasNullsFirst = partitioning.strategy == .range && session.image.featureLevel >= FeatureLevel.mysqlTables
    let options = [
      (MySQLTable.partitionFunctionOption, partitioning.function),
      (MySQLTable.nullsOption, hasNullsFirst ? "first" : nil),
      (TableDefinition.partitionColumnsOption, partitioning.hasColumns ? "true" : nil),
    ]
    return options.compactMap { name, value in value.map { .init(name: name, value: .string($0)) } }
  }

  /// INSERT omits an invisible column, so the column needs a value without it.
  func checkVisibility(of column: MySQLDefinition.Column, isInKey: Bool) throws(SQLError) {
    guard column.isInvisible else { return }
    try session.requireLevel(FeatureLevel.mysqlTables, for: "an invisible column")
    guard column.isNotNull || isInKey, column.defaultValue == nil, column.generation == nil, !column.isAutoIncrement
    else { return }
    throw SQLError(mysql: 4108, "Invisible column '\(column.name)' must have a default value")
  }

  private func fill(
    _ name: RelationName, _ selected: [ResultColumn], from query: SelectStatement, _ table: MySQLDefinition.Table
  ) async throws(SQLError) {
    var insert = InsertStatement(
      table: name, columns: selected.map { AssignmentTarget(column: $0.name) }, source: .query(query))
    // With its catalog, the name cannot mean a temporary table that hides the new one.
    insert.table.catalog = session.state.planner().session.database
    (insert.mysql, insert.replaces) = (backend.variables.mode, table.replaces)
    if table.ignores {
      insert.mysql = backend.variables.mode.subtracting(.strict).union(.ignores)
      insert.onConflict = OnConflict(target: .none, action: .nothing)
    }
    if table.isTemporary, session.transaction?.isBlock == true { return try await runKeepingRows(insert) }
    try await backend.execute(backend.plan(.insert(insert)))
  }

  private func check(_ columns: [MySQLDefinition.Column], _ changes: [MySQLDefinition.Change]) throws(SQLError) {
    guard columns.contains(where: { !$0.isInvisible }) else { throw .noVisibleColumn }
    var seen: Set<ExactText> = []
    if let twice = columns.first(where: { !seen.insert($0.name.lowercased()).inserted }) {
      throw SQLError(mysql: 1060, "Duplicate column name '\(twice.name)'")
    }
    let automatic = columns.filter(\.isAutoIncrement).map { $0.name.lowercased() }
    let keyed = changes.flatMap {
      if case .addKey(let key) = $0 { key.columns.map { $0.lowercased() } } else { [String]() }
    }
    guard automatic.count <= 1, automatic.allSatisfy(keyed.contains) else {
      throw SQLError(mysql: 1075, "A table can have only one AUTO_INCREMENT column, which must be in a key")
    }
  }

  /// The columns of a key in the letter case of their table.
  static func spelled(_ names: [String], as columns: [String]) throws(SQLError) -> [String] {
    try names.map { name throws(SQLError) in
      guard let found = columns.first(where: { $0.lowercased() == name.lowercased() }) else {
        throw SQLError(mysql: 1072, "Key column '\(name)' doesn't exist in table")
      }
      return found
    }
  }

  /// A table's definition without its foreign keys and its counter.
  func copy(of source: RelationName) throws(SQLError) -> MySQLDefinition.Table {
    _ = try backend.describable(source, .select, command: "SELECT")
    guard
      case .definition(.createTable(var table)) = try MySQLParser.parse(
        MySQLDefinitionText(session.state.catalogView).createTable(
          of: session.catalog.table(source), context: session.conversionContext),
        mode: []
      ).statement
    else {
      throw SQLError(.internalError, "the definition of \"\(source.name)\" cannot be read")
    }
    table.changes.removeAll { change in
      switch change {
      case .addForeignKey, .autoIncrement: true
      default: false
      }
    }
    return table
  }

  private func column(_ result: ResultColumn, from selected: SelectedResult) -> MySQLDefinition.Column {
    var type =
      result.origin(in: session.image).map { $0.type($1) }
      ?? result.declaredType ?? MySQLType(showing: result.type)
    if let kept = selected.keptType { (type.name, type.length, type.labels) = (kept.name, kept.length, kept.labels) }
    // A computed double has a scale, but no length.
    if let scale = type.scale, type.length == nil { type.length = 17 + scale }
    type.followsUpdates = false
    for warning in LongName.warnings(forNewName: result.name) { backend.warn(warning, level: "Warning") }
    var column = MySQLDefinition.Column(name: CharacterLength.name(result.name), type: type)
    column.isNotNull = selected.isNotNull
    if selected.source == nil, selected.hasImplicitDefault, type.labels.isEmpty, !type.stored.isUUID,
      case let kind = MySQLValue.Kind(type.stored), kind != .other, type.stored != .json
    {
      column.defaultValue = try? MySQLDefinition.Written(copying: kind.isNumber || kind.isTemporal ? "0" : "''")
    }
    guard let source = selected.source, let declared = MySQLTable(source.table, session.image).declared(source.index),
      case let original = source.table.columns[source.index], !original.isGenerated
    else { return column }
    column.type.followsUpdates = declared.followsUpdates
    column.comment = session.image.comment(
      on: source.table.id, .column(source.table.attributeNumber(ofColumn: source.index + 1)))
    let planner = session.state.planner()
    if !planner.hasRowDefault(original),
      let text = original.sequenceID == nil
        ? planner.mysqlDefault(original, declared, session.conversionContext)?.sql : "0"
    {
      // A PostgreSQL client may have set a default that this dialect cannot read.
      column.defaultValue = try? MySQLDefinition.Written(copying: text)
    }
    return column
  }

  // MARK: Columns

  /// The type of a column's values. One that is there keeps its meaning, unless the declaration changes it.
  func stored(_ column: MySQLDefinition.Column, was old: (declared: MySQLType, stored: SQLType)? = nil) -> SQLType {
    let type = column.type.stored
    if let order = type.collation {
      let kept = old.flatMap { $0.declared.collation == column.type.collation ? $0.stored : nil }
      let isBytewise = order.isFoldedWithCase && (kept != nil || column.olderOrder == .bytewise)
      let wanted = column.olderOrder == .unrevised ? order.former : order
      return type.with(collation: kept?.folding ?? (isBytewise ? .binary : session.image.available(wanted)))
    }
    let isLimited = old.map { $0.declared.stored == type && $0.stored != type } ?? false
    let level = column.type.name == .bit ? FeatureLevel.mysqlTables : FeatureLevel.applications
    return column.isAutoIncrement || isLimited || session.image.featureLevel < level
      ? type.withoutLargeValues : type
  }

  /// A column's type in a table with this default collation. An older column may hold characters outside of its character set,
  /// so it goes on accepting them while it keeps that set.
  func completed(_ column: MySQLDefinition.Column, _ standard: MySQLCollation, was old: MySQLType? = nil)
    throws(SQLError) -> MySQLType
  {
    var type = column.type
    if type.isText, let collation = try column.collation.resolved(in: standard) { type.collation = collation }
    type = type.completed(standard)
    let staysOpen = old?.repertoire == .unicode && old?.collation?.characterSet == type.collation?.characterSet
    if session.image.featureLevel >= FeatureLevel.mysqlTables, !staysOpen { type.enforceCharacterSet() }
    let keepsByteOrder = column.olderOrder == .bytewise || old?.name == .uuid && old?.hasUUIDOrder == false
    type.hasUUIDOrder = type.name == .uuid && !keepsByteOrder && session.image.featureLevel >= FeatureLevel.mysqlTables
    let staysUnlimited = column.olderOrder == .unrevised || old?.name == .timestamp && old?.isLimited == false
    type.isLimited =
      type.name == .timestamp && !staysUnlimited && session.image.featureLevel >= FeatureLevel.mysqlFunctions
    if type.name == .year, let digits = type.length, digits != 4 {
      let refusal = SQLError(
        mysql: 1818, "YEAR(\(digits)) is not supported; column '\(column.name)' can only be a YEAR(4)")
      guard digits != 2 || backend.variables.mode.isRestoring else { throw refusal }
      session.report(.warning(refusal.sqlState, refusal.message))
      type.length = nil
    }
    return type
  }

  func declaration(of column: MySQLDefinition.Column) async throws(SQLError) -> ColumnDeclaration {
    var kinds: [ConstraintDeclaration.Kind] = column.isNotNull ? [.notNull] : []
    if column.isAutoIncrement {
      guard let range = column.type.range else {
        throw SQLError(mysql: 1063, "AUTO_INCREMENT column '\(column.name)' must be an integer")
      }
      kinds.append(.identity(isAlways: false, options: [.init(name: "maxvalue", value: .integer(range.upperBound))]))
    } else if let generation = column.generation {
      kinds.append(.generated(generation.stored(as: stored(column), level: session.image.featureLevel)))
    } else if let value = try await defaultValue(of: column) {
      kinds.append(.defaultValue(value))
    }
    return ColumnDeclaration(
      name: column.name, type: TypeName(stored(column)), constraints: kinds.map { ConstraintDeclaration(kind: $0) },
      collation: stored(column).collation.map { [$0.name] })
  }

  /// A literal becomes one of PostgreSQL's dialect.
  func defaultValue(of column: MySQLDefinition.Column) async throws(SQLError) -> Expression? {
    guard let written = column.defaultValue else { return nil }
    let value: MySQLValue
    switch written.expression {
    case .constant(.null, _) where !column.isNotNull: return nil
    case .constant(.bitString(let digits), _):
      value = try MySQLValue(bitString: digits)
    case .constant: value = try await backend.evaluate([written.expression])[0]
    default: return written.stored(as: stored(column), level: session.image.featureLevel)
    }
    var fit = ColumnFit(
      column.type, column: column.name, isStrict: true,
      refusesZeroDates: !written.isCopied && backend.variables.mode.contains(.noZeroDate))
    // An older dump may have a default outside of the range.
    fit.setDateRules(backend.variables.mode, level: session.image.featureLevel)
    fit.dateRules.remove(.limited)
    guard let fitted = try? fit.fitted(value, session.conversionContext),
      let text = TypeOutput.text(fitted, as: column.type.stored, context: .standard)
    else {
      throw SQLError(mysql: 1067, "Invalid default value for '\(column.name)'")
    }
    // PostgreSQL's dialect has no literals for zero bytes, durations and large numbers in these types.
    if text.utf8.contains(0) {
      return MySQLDefinition.Written(expression: .string(text), text: MySQLQuoting.text(text)).stored(
        as: stored(column))
    }
    let isDuration = column.type.name == .time && !(0...MySQLMoment.dayLength).contains(fitted.integerValue ?? 0)
    let isLarge = column.type.name == .bigint && fitted.integerValue == nil
    return isDuration || isLarge ? written.stored(as: stored(column), level: session.image.featureLevel) : .string(text)
  }
}

extension SQLError {
  static let noVisibleColumn = SQLError(mysql: 1113, "A table must have at least 1 visible column")
}

extension MySQLDefinition.Key {
  var columns: [String] { parts.compactMap { if case .column(let name) = $0.key { name } else { nil } } }
}

extension MySQLDefinition.Written {
  /// As the catalog keeps it; see `Analyzer.enclosedMySQL`.
  ///
  /// - Parameter level: the cluster's feature level; 0 for a partition key, whose results never change.
  func stored(as type: SQLType, level: UInt32 = 0) -> Expression {
    var arguments = [
      expression, .string(text.replacing("\0", with: "\\0")), .cast(.null, TypeName(type), location: -1),
    ]
    if level >= FeatureLevel.mysqlFunctions { arguments.append(.integer(Int(level))) }
    return .function(FunctionCall(name: ["mysql", "expression"], arguments: arguments))
  }
}

extension TypeName {
  init(_ type: SQLType) {
    let modifiers =
      type.numericPrecision.map { [$0.precision, $0.scale] }
      ?? [type.characterLength, type.fractionalSecondDigits, type == .unsignedBigint ? Int(type.modifier) : nil]
      .compactMap { $0 }
    self.init(name: ["pg_catalog", type.entry?.name ?? ""], modifiers: modifiers.map(Expression.integer))
  }
}

extension SelectStatement {
  /// With `value` for each result `@n := value`; nil if it has none.
  fileprivate var withoutAssignments: SelectStatement? {
    guard case .select(var core) = body else { return nil }
    for (index, target) in core.targets.enumerated() {
      guard case .function(let call) = target.expression, call.name == ["_assign"] || call.name == ["_reassign"]
      else { continue }
      core.targets[index].expression = call.arguments[1]
    }
    var plain = self
    plain.body = .select(core)
    return plain == self ? nil : plain
  }
}
