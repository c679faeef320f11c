import SQLTypes

/// The calls by which a query tells `LookupRounds` how far it has come.
enum RoundMarkers {
  /// A function of `LookupRounds`.
  static func call(_ name: String, _ arguments: [TypedExpression]) -> TypedExpression {
    let signature = FunctionSignature(
      kind: .function, name: name, argumentTypes: arguments.map(\.type), resultType: .bool, isStrict: false,
      implementation: .sqlite(name))
    return .call(.init(signature: signature, arguments: arguments, type: .bool))
  }

  /// Makes these calls around the rows of a query, within its LIMIT. OFFSET keeps outer conditions away from them.
  static func enclosing(
    _ query: Query, before: [TypedExpression], after: [TypedExpression], _ rangeTable: inout RangeTable
  ) -> Query {
    var rows = query
    (rows.commonTables, rows.limit, rows.offset) = ([], nil, nil)
    if rows.columns.isEmpty, case .select(var select) = rows.body {
      select.targets = [.constant(.null, .int8)]
      (rows.body, rows.columns) = (.select(select), Query(select).columns)
    }
    func marker(_ call: TypedExpression) -> Query {
      // SQLite expects as many rows of this union as of its last operand, and indexes no joined subquery for a few. It takes two
      // functions of one row for 625 rows.
      let from = (0..<(query.limit == nil ? 2 : 0)).map { _ in
        FromNode.relation(rangeTable.add(perRow: [.constant(.null, .int8)]))
      }
      return Query(Select(targets: rows.columns.map { .constant(.null, $0.type) }, from: from, condition: call))
    }
    let output = rangeTable.addOutput(rows.columns)
    func union(_ left: Query, _ right: Query) -> Query {
      Query(
        body: .setOperation(.union, isAll: true, left: left, right: right), columns: rows.columns,
        outputRelation: output)
    }
    let parts = before.map(marker) + [rows.fenced] + after.map(marker)
    var marked = parts.dropFirst().reduce(parts[0], union)
    (marked.commonTables, marked.limit, marked.offset) = (query.commonTables, query.limit, query.offset)
    return marked.fenced
  }
}
