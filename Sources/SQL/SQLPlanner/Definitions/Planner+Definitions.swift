import Metadata
import MySQLValues
import SQLTree
import SQLTypes

// Analysis for DDL: CHECK, DEFAULT, partition bounds, views, types.
extension Planner {
  /// The type in a column declaration.
  package func resolve(_ name: TypeName, text: String) throws(SQLError) -> SQLType {
    try Analyzer(planner: self, text: text).typing.type(name)
  }

  /// Translates a CHECK of an existing table.
  package func check(_ expression: Expression, on table: TableDefinition, text: String) throws(SQLError)
    -> CheckTranslation
  {
    let declared = table.columns.indices.map(MySQLTable(table, image).declared)
    return try check(expression, table: table.name, columns: table.columns, declared: declared, text: text)
  }

  /// Translates a CHECK over a table's columns for the catalog and for the storage engine.
  ///
  /// - Parameter declared: the columns' types in MySQL's dialect. Checks from before feature level 29 ignore them.
  package func check(
    _ expression: Expression, table: String, columns: [ColumnDefinition], declared: [MySQLType?] = [], text: String,
    isOfDomain: Bool = false
  ) throws(SQLError) -> CheckTranslation {
    if let stored = expression.storedContent {
      return try forStoredText.check(
        stored, table: table, columns: columns, declared: declared, text: "", isOfDomain: isOfDomain)
    }
    let analyzer = Analyzer(planner: self, text: text)
    analyzer.clause = .check
    let scope = Scope(parent: nil)
    var definition = TableDefinition(
      id: ObjectID(rawValue: 0), schemaID: ObjectID(rawValue: 0), name: table, ownerID: ObjectID(rawValue: 0),
      columns: columns)
    if case .function(let call) = expression, call.name == ["mysql", "expression"], call.arguments.count > 3 {
      for (index, type) in declared.enumerated() {
        definition.options[MySQLTable.columnOption(index + 1)] = type?.encoded
      }
    }
    let id = analyzer.writes.addWritten(definition, alias: nil, scope)
    let typed = try analyzer.typing.coerceToBoolean(
      analyzer.expressions.analyze(expression, scope), clause: "CHECK", at: analyzer.location(expression))
    guard analyzer.parameterTypes.isEmpty else {
      throw analyzer.failure(.undefinedParameter, "there is no parameter $1", at: analyzer.location(expression))
    }
    try analyzer.refuseUseOfNames(in: typed)
    // Tablets get the values that the stored text has: `'today'` is the day of the definition.
    let stored = try analyzer.expressions.storedText(expression, on: definition)
    analyzer.context.text = nil
    let resolved = try analyzer.typing.coerceToBoolean(
      analyzer.expressions.analyze(analyzer.parseExpression(stored), scope), clause: "CHECK", at: -1)
    analyzer.context.text = text
    var writer = SQLWriter(rangeTable: analyzer.rangeTable, place: .storage, tables: [id: .bare])
    writer.inlinesConstants = true
    // A tablet knows only the names that objects had when they were stored. A domain's check is part of each statement.
    let needsNames = !isOfDomain && analyzer.typing.hasNewestFunctions && typed.printsNames
    var storage = try typed.needsComputeNode || needsNames ? nil : writer.expression(resolved).plain
    if storage == nil || !writer.parameters.isEmpty {
      let subject = "a function that only compute nodes can run in CHECK"
      guard !StoredExpression(stored, parse: parse).isMySQL else { throw analyzer.unsupported(subject) }
      try analyzer.requireLevel(FeatureLevel.computedValues, for: subject, at: analyzer.location(expression))
      // Refuses now what no write could test.
      let row = TableExpressions(definition, self)
      (_, storage) = (try row.parameter(row.analyze(stored)), nil)
    }
    var read: Set<Int> = []
    typed.visit { if case .column(_, let index, _) = $0 { read.insert(index) } }
    return CheckTranslation(
      column: read.count == 1 ? read.first.map { columns[$0].name } : nil,
      expression: stored,
      storageExpression: storage ?? ComputedCheck.placeholder(for: stored))
  }

  /// A column's default as stored in the catalog, checked against the column's type.
  package func normalizedDefault(
    _ expression: Expression, column: String, type: SQLType, text: String
  ) throws(SQLError) -> String {
    let analyzer = Analyzer(planner: self, text: text)
    analyzer.clause = .defaultValue
    // `checkRowDefaults` analyses it.
    if image.featureLevel >= FeatureLevel.mysqlTables, expression.isRowDefault {
      return try ExpressionText.text(expression)
    }
    if let location = expression.firstColumn {
      throw analyzer.failure(
        .featureNotSupported, "cannot use column reference in DEFAULT expression", at: location)
    }
    let typed = try analyzer.expressions.analyze(expression, Scope(parent: nil))
    guard analyzer.parameterTypes.isEmpty else {
      throw analyzer.failure(.undefinedParameter, "there is no parameter $1", at: analyzer.location(expression))
    }
    guard analyzer.typing.canCoerce(typed.type, type, .assignment) else {
      throw analyzer.failure(
        .datatypeMismatch,
        "column \"\(column)\" is of type \(type.displayName) but default expression is of type \(typed.type.displayName)",
        hint: "You will need to rewrite or cast the expression.")
    }
    do throws(SQLError) {
      _ = try analyzer.typing.coerce(typed, to: type, .assignment, at: analyzer.location(expression))
    } catch {
      // As in PostgreSQL, a value that does not fit is an error only when it is used. A literal must still be of the type.
      guard error.errorClass == .data else { throw error }
      if typed.type.oid == SQLType.unknown.oid {
        _ = try analyzer.typing.coerce(typed, to: type.base, .assignment, at: analyzer.location(expression))
      }
    }
    var written = try ExpressionText.text(expression)
    // A plain literal is shown with its type.
    if case .constant(.string, _) = expression { written += "::\(DefinitionWriter.name(of: type.base))" }
    written = try resolvingLiterals(inExpression: written)
    if !analyzer.dependencies.called.isEmpty {
      return String(try qualified("SELECT " + written).dropFirst("SELECT ".count))
    }
    return written
  }

  /// Columns whose default calls one of the sequences, except the sequences' owners; ordered by table.
  package func defaults(calling sequences: Set<ObjectID>) -> [SequenceUse] {
    var uses: [SequenceUse] = []
    for table in image.tables.values.sorted(by: { $0.id < $1.id }) {
      for column in table.columns where column.sequenceID.map(sequences.contains) != true {
        // Few defaults name a sequence; the others need no parsing.
        guard let text = column.defaultExpression, text.contains("nextval") || text.contains("::regclass") else {
          continue
        }
        let analyzer = Analyzer(planner: self, text: nil)
        guard (try? analyzer.writes.defaultValue(column)) != nil else { continue }
        let called = analyzer.dependencies.sequences.intersection(sequences)
        if !called.isEmpty { uses.append(SequenceUse(table: table, column: column.name, sequences: called)) }
      }
    }
    return uses
  }

  /// An expression without tables, assigned to a type: partition bounds, parameters of EXECUTE. Often a constant; else
  /// the compute node evaluates it.
  package func scalar(
    _ expression: Expression, as type: SQLType, text: String
  ) throws(SQLError) -> (value: PlanParameter, dependencies: PlanDependencies) {
    let analyzer = Analyzer(planner: self, text: text)
    analyzer.clause = .values
    let typed = try analyzer.expressions.analyze(expression, Scope(parent: nil))
    let place = analyzer.location(expression)
    guard analyzer.typing.canCoerce(typed.type, type, .assignment) else {
      throw analyzer.failure(
        .datatypeMismatch, "expression of type \(typed.type.displayName) cannot be cast to type \(type.displayName)",
        at: place, hint: "You will need to rewrite or cast the expression.")
    }
    let value = try analyzer.typing.coerce(typed, to: type, .assignment, at: place)
    try analyzer.checkParameters()
    guard let parameter = try analyzer.writes.rowParameter(value) else {
      throw analyzer.unsupported("a subquery over tables in this place", at: place)
    }
    return (parameter, analyzer.dependencies)
  }

  /// What CREATE VIEW stores: the columns, and the objects that the query reads.
  package func view(
    _ select: SelectStatement, columnNames: [String], text: String
  ) throws(SQLError) -> (columns: [ViewDefinition.Column], dependencies: [ObjectID]) {
    let analyzer = Analyzer(planner: checking.markingDomains, text: text)
    let columns = try viewColumns(select, names: columnNames, analyzer)
    let tables = analyzer.dependencies.tables.keys.filter { !isPartitionOf($0, analyzer.dependencies) }
    let all = Set(tables).union(analyzer.dependencies.views.keys).union(analyzer.dependencies.sequences)
    return (columns, all.union(analyzer.dependencies.called).sorted())
  }

  /// Analyses and plans a view's query. The analyzer then knows what it reads.
  func viewColumns(
    _ select: SelectStatement, names columnNames: [String], _ analyzer: Analyzer
  ) throws(SQLError) -> [ViewDefinition.Column] {
    let query = try analyzer.analyzeQuery(select, parent: Scope(parent: nil))
    guard analyzer.parameterTypes.isEmpty else {
      throw analyzer.failure(.undefinedParameter, "there is no parameter $1")
    }
    guard columnNames.count <= query.columns.count else {
      throw analyzer.failure(.syntaxError, "CREATE VIEW specifies more column names than columns")
    }
    var columns: [ViewDefinition.Column] = []
    let columnNames = columnNames.isEmpty && select.mysql != nil ? query.uniqueNames : columnNames
    for (index, column) in query.columns.enumerated() {
      let name = index < columnNames.count ? columnNames[index] : column.name
      guard !columns.contains(where: { $0.name == name }) else {
        throw analyzer.failure(.duplicateColumn, "column \"\(name)\" specified more than once").about(name)
      }
      let type = select.mysql == nil ? analyzer.domains.type(at: index, of: query) : column.type
      columns.append(ViewDefinition.Column(name: name, type: type))
    }
    _ = try QueryPlanner(rangeTable: analyzer.rangeTable, planner: analyzer.planner, query: query).plan()
    return columns
  }

  /// Partitions that are read because their parent is named: the view depends only on the parent.
  private func isPartitionOf(_ id: ObjectID, _ dependencies: PlanDependencies) -> Bool {
    guard let parent = image.tables[id]?.partition?.parentID else { return false }
    return dependencies.partitions[parent] != nil
  }
}

/// A column whose default calls sequences.
package struct SequenceUse: Sendable {
  package var table: TableDefinition
  package var column: String
  package var sequences: Set<ObjectID>
}

/// A CHECK constraint for the catalog and for the tablets.
package struct CheckTranslation: Sendable, Hashable {
  /// The column, if the check reads only one.
  package var column: String?
  /// PostgreSQL's SQL.
  package var expression: String
  /// The same in the storage engine's SQL: `CheckDefinition.storageExpression`.
  package var storageExpression: String
  package init(column: String?, expression: String, storageExpression: String) {
    self.column = column
    self.expression = expression
    self.storageExpression = storageExpression
  }
}

extension Expression {
  /// The location of the first column name in a simple expression, nil if there is none.
  var firstColumn: SourceLocation? {
    switch self {
    case .column(_, _, let location): return location
    case .cast(let value, _, _), .not(let value, _), .isNull(let value, _, _), .collate(let value, _, _):
      return value.firstColumn
    case .binary(_, let left, let right, _): return left?.firstColumn ?? right.firstColumn
    case .and(let items, _), .or(let items, _), .coalesce(let items, _), .row(let items, _):
      return items.lazy.compactMap(\.firstColumn).first
    case .function(let call): return call.arguments.lazy.compactMap(\.firstColumn).first
    default: return nil
    }
  }
}

extension Analyzer {
  /// Refuses a new definition that shards would compute wrongly, because they cannot look up the names in a value.
  func refuseUseOfNames(in expression: TypedExpression) throws(SQLError) {
    let usesNames = expression.contains {
      guard case .call(let call) = $0, let value = call.arguments.first(where: \.type.holdsNames) else { return false }
      if ["=", "<>", "<", "<=", ">", ">="].contains(call.signature.name) {
        return !$0.contains { $0.planParameter == .constant(.text("{}")) }
      }
      return value.type.definition != nil && PlannerFunctions.looksUpNames(call.signature, [], .regclass)
        && (call.isCast || call.type == .json || call.type == .jsonb)
    }
    guard usesNames, context.formerGeneration == nil else { return }
    throw unsupported(
      "comparing or printing an array or a composite value with object names in a table's definition",
      hint: "Use the type oid.")
  }
}

extension TypedExpression {
  /// Whether it converts an array of `regclass` or a similar type to text.
  fileprivate var printsNames: Bool {
    contains {
      guard case .call(let call) = $0, call.arguments.contains(where: \.type.holdsNames) else { return false }
      return call.isCast && (call.type.elementType ?? call.type).category == .string
        || ["concat", "concat_ws", "format"].contains(call.signature.name)
    }
  }
}
