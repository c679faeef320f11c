import Metadata
import MySQLValues
import SQLTree
import SQLTypes

/// Resolves what INSERT, UPDATE, DELETE and MERGE have beyond a query: the target, assignments, defaults and RETURNING.
package struct WriteAnalyzer: AnalyzerPart {
  /// What is known about the tables that MySQL's statement writes.
  package struct State {
    /// `RowDefaults.columns` by table.
    var rowDefaults: [ObjectID: [Int]] = [:]
    /// What `MySQLTable.declared` says for each column. Every value of an INSERT asks for it.
    var declaredTypes: [ObjectID: [MySQLType?]] = [:]
    /// By table: the columns with ON UPDATE CURRENT_TIMESTAMP that the statement does not assign, and their new value.
    package var updateTimes: [ObjectID: [(column: Int, value: TypedExpression)]] = [:]
    /// By view: the table that the statement writes through it.
    var baseTables: [ObjectID: ObjectID] = [:]
    /// The NOT NULL columns without a default that INSERT leaves to its BEFORE triggers.
    package var omittedColumns: Set<Int> = []
    /// Whether the rows to insert were stored before, or their statement has fitted them to their columns.
    package var hasFittedRows = false
  }

  package let analyzer: Analyzer

  /// The column index (from 0) of an assignment's target: 42703 if there is none.
  package func targetColumn(_ target: AssignmentTarget, _ table: TableDefinition) throws(SQLError) -> Int {
    guard let index = table.columns.firstIndex(where: { isSameName($0.name, target.column) }) else {
      throw failure(
        .undefinedColumn, "column \"\(target.column)\" of relation \"\(table.name)\" does not exist",
        at: target.location
      ).about(target.column)
    }
    return index
  }

  /// A column's default, or null, as a value of the column's type. A generated column gets its value in the tablet.
  package func defaultValue(_ column: ColumnDefinition) throws(SQLError) -> TypedExpression {
    if column.isGenerated { return .constant(.null, column.type) }
    // The default of a serial column may name its sequence without the schema.
    if let sequence = column.sequenceID,
      column.identity != nil
        || column.defaultExpression
          == "nextval('\(quoteIdentifier(planner.image.sequences[sequence]?.name ?? ""))'::regclass)"
    {
      return try typing.coerce(sequenceValue(sequence), to: column.type, .assignment)
    }
    guard let written = column.defaultExpression ?? column.type.domainDefault else {
      let null = TypedExpression.constant(.null, column.type.withoutDomain)
      return column.type.definition?.domain == nil ? null : try typing.coerce(null, to: column.type, .assignment)
    }
    let outer = analyzer.enterCatalogText(as: .defaultValue)
    defer { analyzer.leave(outer) }
    let outerSeries = exchange(&analyzer.randomSeries, with: (column.name, 0))
    defer { analyzer.randomSeries = outerSeries }
    let expression = try analyzer.parseExpression(written)
    if expression.isRowDefault {
      throw unsupported("this use of the default of \"\(column.name)\", which reads other columns,")
    }
    let typed = try expressions.analyze(expression, Scope(parent: nil))
    return try typing.coerceForAssignment(typed, to: column.type, column: column.name, at: -1)
  }

  private func sequenceValue(_ id: ObjectID) -> TypedExpression {
    analyzer.dependencies.sequences.insert(id)
    analyzer.dependencies.advancedSequences.insert(id)
    return .nextValue(sequenceID: id.rawValue)
  }

  /// Adds the written table to the range table and to a scope.
  package func addWritten(_ table: TableDefinition, alias: String?, _ scope: Scope) -> Int {
    let id = analyzer.addTable(table, name: table.name)
    analyzer.guardAccess(to: id, table.id, [])
    if let alias { analyzer.origins[id].alias = alias }
    let columns = analyzer.scopeColumns(id)
    let declared = table.inDeclaredOrder(columns)
    // RETURNING * follows MySQL's FIRST and AFTER.
    let visible = mysql == nil ? declared : MySQLTable(table, planner.image).order.map { columns[$0] }
    scope.items.append(
      Scope.Item(
        name: alias ?? table.name, schema: nil, columns: declared, visibleColumns: visible,
        relationOID: table.id.rawValue))
    return id
  }

  /// A column of an entry of the range table, by its index.
  package func column(_ index: Int, of relation: Int) -> TypedExpression {
    .column(relation: relation, index: index, analyzer.rangeTable[relation].columns[index].type)
  }

  package func returningTargets(
    _ targets: [SelectTarget], _ scope: Scope
  ) throws(SQLError) -> ([TypedExpression], [Query.Column]) {
    guard !targets.isEmpty else { return ([], []) }
    let outer = analyzer.clause
    analyzer.clause = .returning
    defer { analyzer.clause = outer }
    var (typed, columns) = try analyzer.selectTargets(targets, scope)
    for index in typed.indices {
      typed[index] = try typing.resolveUnknown(typed[index])
      columns[index].type = typed[index].type
    }
    columns = domains.declaring(columns) { domains.type(of: typed[$0]) }
    return (typed, typing.described(columns) { typing.declaredType(of: typed[$0]) })
  }

  /// Whether the expressions neither read other tables nor need the compute node.
  package func staysAtTablet(_ expressions: [TypedExpression]) -> Bool {
    var isFree = true
    let walker = QueryWalker(rangeTable: analyzer.rangeTable)
    walker.onRelation = { _ in isFree = false }
    walker.onExpression = { if $0.mustStayLocal { isFree = false } }
    for expression in expressions { walker.walk(expression) }
    return isFree
  }

  /// `SET a = …, (b, c) = (…)`: values by column index, in the order of the columns.
  package func assignments(
    _ items: [Assignment], _ table: TableDefinition, _ scope: Scope, generates: Bool = true
  ) throws(SQLError) -> [(column: Int, value: TypedExpression)] {
    let outer = analyzer.clause
    analyzer.clause = .updateSource
    defer { analyzer.clause = outer }
    for relation in scope.items[0].columns[0].expression.relations {
      analyzer.require(
        .update, on: relation, columns: items.flatMap(\.targets).compactMap { try? targetColumn($0, table) })
    }
    var values = try mysql == nil ? postgresAssignments(items, table, scope) : mysqlAssignments(items, table, scope)
    try addUpdateTimes(to: &values, table, scope)
    if generates, case .column(let relation, _, _)? = scope.items.first?.columns.first?.expression {
      try addGenerated(to: &values, table, relation: relation)
    }
    return values.sorted { $0.key < $1.key }.map { ($0.key, $0.value) }
  }

  private func postgresAssignments(_ items: [Assignment], _ table: TableDefinition, _ scope: Scope) throws(SQLError)
    -> [Int: TypedExpression]
  {
    var values: [Int: TypedExpression] = [:]
    var inParts: Set<Int> = []
    for item in items {
      var sources = [item.value]
      var fields: [TypedExpression]?
      if item.targets.count > 1 {
        switch item.value {
        case .row(let parts, _): sources = parts
        case .subquery(let subquery) where subquery.kind == .scalar:
          fields = try self.expressions.fields(ofOnlyRow: subquery, scope)
          sources = fields?.map { _ in item.value } ?? []
        default:
          throw failure(
            .featureNotSupported,
            "source for a multiple-column UPDATE item must be a sub-SELECT or ROW() expression",
            at: location(item.value))
        }
        guard sources.count == item.targets.count else {
          throw failure(
            .syntaxError, "number of columns does not match number of values", at: item.targets[0].location)
        }
      }
      for (place, (target, source)) in zip(item.targets, sources).enumerated() {
        let index = try targetColumn(target, table)
        let column = table.columns[index]
        if !target.indirection.isEmpty, !column.isGenerated,
          case let own = table.inColumnOrder(scope.items[0].columns)[index].expression
        {
          let value = if let fields { fields[place] } else { try expressions.analyze(source, scope) }
          values[index] = try expressions.assignment(
            of: value, to: target.indirection[...], of: values[index] ?? own, column.type,
            column: column.name, scope, at: target.location)
          inParts.insert(index)
          continue
        }
        guard values[index] == nil else {
          throw failure(
            .syntaxError, "multiple assignments to same column \"\(target.column)\"", at: target.location)
        }
        values[index] = try assignedValue(source, index, table, scope, at: target.location, analyzed: fields?[place])
      }
    }
    // Domains are checked when all parts are assigned.
    for (index, value) in values where inParts.contains(index) {
      values[index] = try typing.coerce(value, to: table.columns[index].type, .assignment)
    }
    return values
  }

  func assignedValue(
    _ source: Expression, _ index: Int, _ table: TableDefinition, _ scope: Scope, at location: SourceLocation,
    analyzed: TypedExpression? = nil
  ) throws(SQLError) -> TypedExpression {
    let column = table.columns[index]
    if source.isDefault {
      let value = try RowDefaults(table, analyzer).value(
        of: index, beside: scope.items.first?.columns.first?.expression)
      return if let value { value } else { try defaultValue(index, of: table) }
    }
    if column.isGenerated {
      throw failure(
        .generatedAlways, "column \"\(column.name)\" can only be updated to DEFAULT", at: location,
        detail: "Column \"\(column.name)\" is a generated column.")
    }
    if column.identity == .always {
      throw failure(
        .generatedAlways, "column \"\(column.name)\" can only be updated to DEFAULT", at: location,
        detail: "Column \"\(column.name)\" is an identity column defined as GENERATED ALWAYS.")
    }
    let typed = if let analyzed { analyzed } else { try expressions.analyze(source, scope) }
    return try assigned(typed, to: index, of: table, at: self.expressions.location(source, location))
  }

  /// Indexes of columns that determine a row's partition or piece, at any level above and below the table.
  package func partitionColumns(_ table: TableDefinition) -> Set<Int> {
    var columns: Set<Int> = []
    var current: TableDefinition? = root(of: table)
    var pending: [TableDefinition] = []
    while let next = current {
      columns.formUnion((next.partitioning?.columns ?? []).map { $0 - 1 })
      if let key = planner.image.pieceKey(of: next.id) { columns.insert(key.column - 1) }
      pending += planner.image.partitions(of: next.id)
      current = pending.popLast()
    }
    return columns
  }

  /// The root of a partition's tree.
  package func root(of table: TableDefinition) -> TableDefinition {
    var current = table
    while let parent = current.partition.flatMap({ planner.image.tables[$0.parentID] }) { current = parent }
    return current
  }
}
