import Metadata
import SQLTree
import SQLTypes

/// The generated columns and index values of a table that call routines. The compute node computes them for each written row, and
/// tablets only store them. In each expression, $1, $2 … stand for the columns of the row.
package struct ComputedValues: Sendable {
  /// Generated columns, from 0.
  package private(set) var columns: [(column: Int, value: PlanParameter)] = []
  /// Each may also read the earlier ones, which follow the columns.
  package private(set) var indexValues: [PlanParameter] = []
  /// The hidden columns for `indexValues`.
  private(set) var indexColumns: [SQLText] = []
  /// The positions of these columns: see `position(ofValue:)`.
  package private(set) var indexPositions: [Int] = []
  /// As in PostgreSQL, an update tests them all, whichever columns it assigns.
  package private(set) var checks: [ComputedCheck] = []

  var isEmpty: Bool { columns.isEmpty && indexValues.isEmpty && checks.isEmpty }

  /// Which values a write computes.
  enum Selection {
    case all
    /// Those that depend on these assigned columns.
    case following([Int])
    case refill(IndexRefill)
  }

  init() {}

  /// - Parameter statement: its plan comes to depend on the routines.
  init(_ selection: Selection, of table: TableDefinition, _ statement: Analyzer) throws(SQLError) {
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
    indexColumns = wanted.map { SQLText(name: $0.columnName) }
    indexPositions = wanted.map { table.position(ofValue: $0.number) }
    guard !isEmpty else { return }
    var needed = stored.analyzer.dependencies
    (needed.namedSchemas, needed.volatileRoutines) = ([], [])
    statement.dependencies.formUnion(needed)
  }
}

extension ComputedValues {
  /// A generated column that must follow a change of other columns. Columns count from 0.
  package struct Generated: Sendable {
    package let column: Int
    package let value: PlanParameter
    /// The changed columns that it reads.
    let sources: [Int]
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

extension TableDefinition {
  /// Key checks number the hidden columns of `IndexValue`s after the table's own columns, which count from 0.
  func position(ofValue number: Int) -> Int { columns.count + number - 1 }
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

extension ExpressionAnalyzer {
  /// The hidden column of an `IndexValue`. Only key checks can name it: they are internal, and not parsed from a text.
  func indexValueColumn(_ name: String, _ scope: Scope, at location: SourceLocation) throws(SQLError) -> Scope.Column? {
    guard planner.session.ignoresPolicies, location == -1,
      case .column(let id, _, _)? = scope.items.first?.columns.first?.expression,
      case .table(let table) = analyzer.rangeTable[id].source,
      let value = planner.image.indexes(of: table.id).computedValues.first(where: { $0.columnName == name })
    else { return nil }
    let type = try TableExpressions(table, planner).key(value.expression).type
    return Scope.Column(name: name, expression: analyzer.rangeTable.indexValue(value.number, type, of: id))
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

/// Analyses a table's stored expressions apart from any statement, so that reading their columns needs no privilege.
struct TableExpressions {
  let analyzer: Analyzer
  let relation: Int
  private let table: TableDefinition
  private let scope = Scope(parent: nil)

  init(_ table: TableDefinition, _ planner: Planner) {
    self.table = table
    analyzer = Analyzer(planner: planner, text: nil)
    analyzer.clause = .generation
    relation = analyzer.addTable(table, name: table.name)
    let columns = table.inDeclaredOrder(analyzer.scopeColumns(relation))
    scope.items = [Scope.Item(name: table.name, columns: columns, visibleColumns: columns)]
  }

  func analyze(_ text: String) throws(SQLError) -> TypedExpression {
    try analyzer.expressions.analyze(analyzer.parseExpression(text), scope)
  }

  /// The same as an index stores it.
  func key(_ text: String) throws(SQLError) -> TypedExpression { try analyzer.typing.blanks.trimmed(analyze(text)) }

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
