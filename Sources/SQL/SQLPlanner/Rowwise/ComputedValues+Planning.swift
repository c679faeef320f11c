import Metadata
import MySQLValues
import SQLTree
import SQLTypes

extension SkippedRowChecks {
  init(_ table: TableDefinition, assigned: [Int], _ analyzer: Analyzer) throws(SQLError) {
    self.init(generated: try ComputedValues.generated(from: assigned, of: table, analyzer))
    let stored = TableExpressions(table, analyzer.planner)
    for check in ([table] + analyzer.planner.image.leaves(of: table.id)).flatMap(\.checks) {
      guard case let text = ExactText(check.expression), conditions[text] == nil else { continue }
      // Only a tablet can evaluate a check that reads a system column.
      conditions[text] = try? stored.parameter(stored.analyze(check.expression))
    }
  }
}

extension ComputedValues {
  /// Which values a write computes.
  enum Selection {
    case all
    /// Those that depend on these assigned columns.
    case following([Int])
    case refill(IndexRefill)
  }

  /// - Parameter statement: its plan comes to depend on the routines.
  init(_ selection: Selection, of table: TableDefinition, _ statement: Analyzer) throws(SQLError) {
    self.init()
    let image = statement.planner.image
    let isFill = if case .all = selection { false } else { statement.planner.session.isFillingColumn }
    if !isFill { checks = try ComputedCheck.all(of: table, statement) }
    let filled: [Int]? = if isFill, case .following(let named) = selection { named } else { nil }
    checks += try VirtualColumns(analyzer: statement).roundingChecks(of: table, columns: filled)
    guard !table.valueAttributes.isEmpty || !image.functions.isEmpty && table.columns.contains(where: \.isGenerated)
    else { return }
    let stored = TableExpressions(table, statement.planner)
    let (writes, id) = (stored.analyzer.writes, stored.relation)
    stored.analyzer.mysql = statement.mysql
    let generated = try writes.allGeneratedValues(table, of: id)
    stored.analyzer.mysql = nil
    var computed = generated.filter(\.value.callsRoutine)
    var wanted = image.indexes(of: table.id).computedValues
    if case .refill(let refill) = selection {
      (computed, wanted) = ([], wanted.filter { refill.numbers.contains($0.number) })
    }
    var values = try stored.values(wanted)
    if case .following(let named) = selection {
      let changed = named + generated.filter { $0.value.reads(named, of: id) }.map(\.column)
      computed.removeAll { !changed.contains($0.column) }
      // All or none, so that keys agree with their conditions.
      if !values.contains(where: { $0.reads(changed, of: id) }) { (wanted, values) = ([], []) }
    }
    if case .refill(let refill) = selection, refill.clears { values = values.map { .constant(.null, $0.type) } }
    let byTablet = Dictionary(uniqueKeysWithValues: generated.filter { !$0.value.callsRoutine }.map { ($0, $1) })
    for (column, value) in computed { columns.append((column, try stored.parameter(value))) }
    for value in values { indexValues.append(try stored.parameter(value.replacingColumns(of: id, byTablet))) }
    indexColumns = wanted.map(\.columnName)
    indexPositions = wanted.map { table.position(ofValue: $0.number) }
    guard !isEmpty else { return }
    var needed = stored.analyzer.dependencies
    (needed.namedSchemas, needed.volatileRoutines) = ([], [])
    statement.dependencies.formUnion(needed)
  }

  static func generated(from changed: [Int], of table: TableDefinition, _ statement: Analyzer) throws(SQLError)
    -> [Generated]
  {
    guard !changed.isEmpty, table.columns.contains(where: \.isGenerated) else { return [] }
    let stored = TableExpressions(table, statement.planner)
    stored.analyzer.mysql = statement.mysql
    let all = try stored.analyzer.writes.allGeneratedValues(table, of: stored.relation)
    stored.analyzer.mysql = nil
    var generated: [Generated] = []
    for (column, value) in all where value.reads(changed, of: stored.relation) {
      let sources = changed.filter { value.reads([$0], of: stored.relation) }
      generated.append(Generated(column: column, value: try stored.parameter(value), sources: sources))
    }
    return generated
  }
}

extension SQLWriter {
  /// The items of RETURNING for these columns of the written table, hidden ones included.
  mutating func writtenColumns(_ positions: [Int], of table: TableDefinition, _ relation: Int) -> [TypedExpression] {
    positions.map { position in
      guard let number = table.valueNumbers.first(where: { table.position(ofValue: $0) == position }) else {
        return .column(relation: relation, index: position, rangeTable[relation].columns[position].type)
      }
      // A placeholder, because another column in the range table would widen the rows of a `RowwisePlan`.
      let mark = TypedExpression.constant(.text(IndexValue.columnName(number)), .int8)
      replacements[mark] = SQLText(name: IndexValue.columnName(number))
      return mark
    }
  }
}

/// `UPDATE t SET _kunlog_value_1 = DEFAULT`, by which DDL computes index values for existing rows. NULL clears them.
struct IndexRefill {
  var numbers: [Int]
  var clears: Bool

  /// nil for any other assignments, and for the statements of clients.
  init?(_ assignments: [Assignment], of table: TableDefinition, _ session: SessionInfo) {
    guard session.ignoresPolicies, let first = assignments.first else { return nil }
    let names = assignments.flatMap(\.targets).map(\.column)
    numbers = table.valueNumbers.filter { names.contains(IndexValue.columnName($0)) }
    clears = if case .defaultValue = first.value { false } else { true }
    if numbers.isEmpty { return nil }
  }
}

extension TableExpressions {
  /// The key of a partial index may fail for rows outside the index, so its condition guards it.
  fileprivate func values(_ wanted: [IndexValue]) throws(SQLError) -> [TypedExpression] {
    try wanted.map { (value) throws(SQLError) in
      let key = try self.key(value.expression)
      guard let condition = value.condition else { return key }
      let test: TypedExpression =
        if let place = wanted.firstIndex(where: { $0.number == condition.valueNumber }) {
          .parameter(table.columns.count + place + 1, .bool)
        } else { try analyze(condition.expression) }
      return .caseWhen([.init(condition: test, result: key)], otherwise: nil, key.type)
    }
  }

  func parameter(_ value: TypedExpression) throws(SQLError) -> PlanParameter {
    let row = table.columns.enumerated().map { ($0, TypedExpression.parameter($0 + 1, $1.type.withoutDomain)) }
    let given = value.replacingColumns(of: relation, Dictionary(uniqueKeysWithValues: row))
    guard given.relations.isEmpty, let parameter = try analyzer.writes.rowParameter(given) else {
      throw analyzer.unsupported("a system column beside a function that cannot be inlined")
    }
    return parameter
  }
}

extension ComputedCheck {
  /// The checks of a table and its partitions, ordered by name.
  ///
  /// - Parameter statement: its plan comes to depend on the routines.
  static func all(of table: TableDefinition, _ statement: Analyzer) throws(SQLError) -> [ComputedCheck] {
    let planner = statement.planner
    var owners: [CheckDefinition: Set<ObjectID>] = [:]
    // Tablets test checks under the default settings. A session with others must pass its own reading too.
    let hasOwnSettings =
      !table.checks.isEmpty && !table.options.isEmpty && !planner.session.ignoresPolicies
      && statement.mysqlSettings.forTables != MySQLSettings()
    for leaf in table.partitioning == nil ? [table] : planner.image.leaves(of: table.id) {
      for check in leaf.checks where hasOwnSettings || isPlaceholder(check.storageExpression) {
        owners[check, default: []].insert(leaf.id)
      }
    }
    guard !owners.isEmpty, planner.verbatim?.skipsComputedChecks(of: table) != true else { return [] }
    let stored = TableExpressions(table, planner)
    let generated = try stored.analyzer.writes.allGeneratedValues(table, of: stored.relation)
    let byTablet = Dictionary(uniqueKeysWithValues: generated.filter { !$0.value.callsRoutine }.map { ($0, $1) })
    var checks: [ComputedCheck] = []
    for (check, tables) in owners.sorted(by: { ($0.key.name, $0.key.expression) < ($1.key.name, $1.key.expression) }) {
      var value = try stored.analyze(check.expression)
      if !isPlaceholder(check.storageExpression) {
        let own = try stored.analyzer.followingSession { () throws(SQLError) in try stored.analyze(check.expression) }
        guard let own, own != value else { continue }
        value = own
      }
      let test = try stored.analyzer.typing.coerceToBoolean(value, clause: "CHECK", at: -1)
      let condition = try stored.parameter(test.replacingColumns(of: stored.relation, byTablet))
      checks.append(ComputedCheck(name: check.name, condition: condition, tables: tables))
    }
    // Volatile routines count as the statement's own, so they see its earlier rows.
    stored.analyzer.dependencies.namedSchemas = []
    statement.dependencies.formUnion(stored.analyzer.dependencies)
    return checks
  }
}

extension VirtualColumns {
  /// The other generated columns keep one value for all sessions. These checks refuse a row in which TIME_ROUND_FRACTIONAL would change it.
  ///
  /// - Parameter columns: limits the checks to these; nil: all.
  func roundingChecks(of table: TableDefinition, columns: [Int]?) throws(SQLError) -> [ComputedCheck] {
    guard !table.options.isEmpty, table.columns.contains(where: \.isGenerated), analyzer.mysqlSettings.roundsTimes
    else { return [] }
    var rounding = planner
    rounding.session.mysql.weekMode = MySQLSettings().weekMode
    let (stored, seen) = (TableExpressions(table, rounding), MySQLTable(table, planner.image))
    func value(_ index: Int) throws(SQLError) -> TypedExpression? {
      // The write itself reports a value that does not fit.
      stored.analyzer.mysql = []
      defer { stored.analyzer.mysql = nil }
      return try stored.analyzer.writes.generatedValues(table, of: stored.relation).first { $0.column == index }?.value
    }
    let leaves = Set(planner.image.leaves(of: table.id).map(\.id))
    var checks: [ComputedCheck] = []
    for (index, column) in table.columns.enumerated() where column.isGenerated && columns?.contains(index) != false {
      guard seen.declared(index)?.isVirtual == false || isIndexed(index, of: table), let standard = try value(index),
        let rounded = try stored.analyzer.followingSession({ () throws(SQLError) in try value(index) }),
        rounded != standard
      else { continue }
      let message =
        "Rounding a time for the generated column '\(column.name)' is not supported. "
        + "Round its source first, or remove TIME_ROUND_FRACTIONAL from sql_mode"
      let test = typing.call(
        "unrounded", [standard, rounded, .text(message)], .bool,
        .inline("(CASE WHEN $1 IS $2 THEN 1 ELSE pg_raise('0A000', $3) END)"))
      checks.append(ComputedCheck(name: column.name, condition: try stored.parameter(test), tables: leaves))
    }
    return checks
  }
}
