import Metadata
import SQLTree
import SQLTypes

// Generated columns. Their values are computed by the statements that write their table.
extension WriteAnalyzer {
  /// The values of generated columns, by index, over the columns of a relation of the range table.
  package func allGeneratedValues(
    _ table: TableDefinition, of relation: Int
  ) throws(SQLError) -> [(column: Int, value: TypedExpression)] {
    var values: [(column: Int, value: TypedExpression)] = []
    for (index, column) in table.columns.enumerated() where column.isGenerated {
      if planner.verbatim?.supplies(column, of: table) == true { continue }
      let outer = analyzer.enterCatalogText(as: .generation)
      defer { analyzer.leave(outer) }
      let scope = Scope(parent: nil)
      let columns = Array(analyzer.scopeColumns(relation).prefix(table.columns.count))
      scope.items.append(Scope.Item(name: table.name, schema: nil, columns: columns, visibleColumns: columns))
      let typed = try expressions.analyze(analyzer.parseExpression(column.defaultExpression ?? "NULL"), scope)
      let seen = MySQLTable(table, planner.image)
      let value =
        try seen.declared(index) == nil
        ? typing.coerceForAssignment(typed, to: column.type, column: column.name, at: -1)
        : fitted(typed, to: index, of: seen, mysql ?? .strict)
      // In MySQL's dialect, it can read earlier generated columns.
      let readsEarlier = value.reads(values.map(\.column), of: relation)
      values.append(
        (index, readsEarlier ? value.replacingColumns(of: relation, Dictionary(uniqueKeysWithValues: values)) : value))
    }
    return values
  }

  /// Only those that tablets compute. The others reach them like ordinary columns: see `ComputedValues`.
  package func generatedValues(
    _ table: TableDefinition, of relation: Int
  ) throws(SQLError) -> [(column: Int, value: TypedExpression)] {
    try allGeneratedValues(table, of: relation).filter { !$0.value.callsRoutine }
  }

  /// Adds the generated columns that an UPDATE changes: they are computed from the assigned values.
  package func addGenerated(to values: inout [Int: TypedExpression], _ table: TableDefinition, relation: Int)
    throws(SQLError)
  {
    guard table.columns.contains(where: \.isGenerated) else { return }
    let assigned = values
    for (index, value) in try allGeneratedValues(table, of: relation) {
      guard
        assigned[index] != nil || value.reads(Array(assigned.keys), of: relation)
          || followsTimeZone(value, index, of: table, relation)
      else { continue }
      values[index] = value.replacingColumns(of: relation, assigned)
    }
  }

  /// MySQL's UPDATE computes all STORED columns again. That can change one such as `DATE(ts)`, which reads a `timestamp`.
  private func followsTimeZone(_ value: TypedExpression, _ index: Int, of table: TableDefinition, _ relation: Int)
    -> Bool
  {
    mysql != nil && !planner.session.ignoresPolicies
      && value.reads(table.columns.indices.filter { table.columns[$0].type.base == .timestamptz }, of: relation)
      && MySQLTable(table, planner.image).declared(index)?.isVirtual == false
  }
}

extension TypedExpression {
  /// Whether it reads one of these columns of a relation.
  package func reads(_ columns: [Int], of relation: Int) -> Bool {
    contains { if case .column(relation, let index, _) = $0 { columns.contains(index) } else { false } }
  }

  /// The same over other values of a relation's columns, where these are given.
  package func replacingColumns(of relation: Int, _ values: [Int: TypedExpression]) -> TypedExpression {
    if case .column(relation, let index, _) = self { return values[index] ?? self }
    return mapChildren { $0.replacingColumns(of: relation, values) }
  }
}

extension Planner {
  /// The expression of a generated column as stored in the catalog.
  ///
  /// - Parameter columns: the table's, with this one.
  /// - Throws: 42P17 if its value could differ between calls.
  package func generation(
    _ expression: Expression, column: String, table: String, columns: [ColumnDefinition], text: String
  ) throws(SQLError) -> String {
    let analyzer = Analyzer(planner: self, text: text)
    analyzer.clause = .generation
    let scope = Scope(parent: nil)
    let definition = TableDefinition(
      id: ObjectID(rawValue: 0), schemaID: ObjectID(rawValue: 0), name: table, ownerID: ObjectID(rawValue: 0),
      columns: columns)
    let id = analyzer.writes.addWritten(definition, alias: nil, scope)
    let location = analyzer.location(expression)
    let typed = try analyzer.expressions.analyze(expression, scope)
    guard analyzer.parameterTypes.isEmpty else {
      throw analyzer.failure(.undefinedParameter, "there is no parameter $1", at: location)
    }
    guard !typed.hasSubquery else {
      throw analyzer.failure(
        .featureNotSupported, "cannot use subquery in column generation expression", at: location)
    }
    guard analyzer.computed.isDeclaredImmutable(typed) else {
      throw analyzer.failure(.invalidObjectDefinition, "generation expression is not immutable", at: location)
    }
    if typed.callsRoutine { try analyzer.computed.checkIsComputable(over: definition, id, at: location) }
    let others = columns.indices.filter { columns[$0].isGenerated && typed.reads([$0], of: id) }
    if let other = others.last, case .function(let call) = expression, call.name == ["mysql", "expression"] {
      try analyzer.requireLevel(FeatureLevel.mysqlTables, for: "a generated column that reads another", at: location)
      guard !columns[...other].contains(where: { $0.name == column }) else {
        throw SQLError(mysql: 4029, "Generated column '\(column)' can read only earlier generated columns")
      }
    } else if let other = others.last {
      throw analyzer.failure(
        .invalidObjectDefinition,
        "cannot use generated column \"\(columns[other].name)\" in column generation expression", at: location,
        detail: "A generated column cannot reference another generated column.")
    }
    guard let target = columns.first(where: { $0.name == column }) else {
      throw SQLError.missingColumn(column)
    }
    guard analyzer.typing.canCoerce(typed.type, target.type, .assignment) else {
      throw analyzer.failure(
        .datatypeMismatch,
        "column \"\(column)\" is of type \(target.type.displayName) but default expression is of type "
          + typed.type.displayName, hint: "You will need to rewrite or cast the expression.")
    }
    return try analyzer.expressions.storedText(expression, on: definition)
  }
}
