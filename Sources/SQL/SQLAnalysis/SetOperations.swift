import SQLTree
import SQLTypes

/// Resolves UNION, INTERSECT and EXCEPT.
struct SetOperations: AnalyzerPart {
  let analyzer: Analyzer

  /// PostgreSQL finds the types of the columns for each pair of operands, MySQL for a whole chain of them.
  func query(_ statement: SelectStatement, _ scope: Scope) throws(SQLError) -> Query {
    var head = statement
    var steps: [(operation: SelectStatement.SetOperation, isAll: Bool, right: SelectStatement)] = []
    while case .setOperation(let operation, let isAll, let left, let right) = head.body,
      steps.isEmpty || mysql != nil && !head.hasOwnClauses
    {
      steps.insert((operation, isAll, right), at: 0)
      head = left
    }
    var operands = [try analyzer.analyzeQuery(head, parent: scope, keepsUnknown: true)]
    for (operation, _, right) in steps {
      operands.append(try analyzer.analyzeQuery(right, parent: scope, keepsUnknown: true))
      guard operands.last?.columns.count == operands[0].columns.count else {
        throw failure(
          .syntaxError, "each \(operation.name) query must have the same number of columns", at: firstLocation(right)
        ).caused(by: .setOperationColumnCount)
      }
    }
    let name = steps[0].operation.name
    let types = try operands[0].columns.indices.map { index throws(SQLError) in
      try typing.commonType(
        operands.map { analyzer.sample($0, index) }, context: name, at: firstLocation(steps[0].right))
    }
    var query = try analyzer.coerceColumns(operands[0], types, context: name)
    var columns = query.columns
    for index in columns.indices {
      columns[index].tableOID = 0
      columns[index].columnNumber = 0
      columns[index].isNotNull = operands.allSatisfy { $0.columns[index].isNotNull }
      guard steps.contains(where: { !$0.isAll || $0.operation != .union }) else { continue }
      try analyzer.checkEquality(types[index])
      if types[index].groupingFunction != nil {
        throw unsupported(
          "\(name) over type \(types[index].base.displayName)", hint: "Use SELECT DISTINCT over UNION ALL, or EXISTS.")
      }
    }
    for (step, operand) in zip(steps, operands.dropFirst()) {
      let right = try analyzer.coerceColumns(operand, types, context: name)
      query = Query(
        body: .setOperation(step.operation, isAll: step.isAll, left: query, right: right), columns: columns,
        outputRelation: analyzer.rangeTable.addOutput(columns))
    }
    query.orderBy = try analyzer.outputOrder(statement.orderBy, query, isSetOperation: true)
    return query
  }

  private func firstLocation(_ statement: SelectStatement) -> SourceLocation {
    switch statement.body {
    case .select(let core): core.targets.first.map { expressions.location($0.expression, $0.location) } ?? -1
    case .values(let rows): rows.first?.first.map { location($0) } ?? -1
    case .setOperation(_, _, let left, _): firstLocation(left)
    }
  }
}

extension SelectStatement {
  fileprivate var hasOwnClauses: Bool {
    with != nil || !orderBy.isEmpty || limit != nil || offset != nil || !locking.isEmpty
  }
}

extension SelectStatement.SetOperation {
  /// Its keyword.
  package var name: String {
    switch self {
    case .union: "UNION"
    case .intersect: "INTERSECT"
    case .except: "EXCEPT"
    }
  }
}
