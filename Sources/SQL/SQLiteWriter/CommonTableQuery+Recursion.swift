import SQLTypes
import TabletSQL

extension CommonTableQuery {
  /// Returns its argument, and counts a row. A storage node of an older version runs the SQL without it.
  private static let counting = FunctionSignature(
    kind: .function, name: "recursion_row", argumentTypes: [.text], resultType: .text, isStrict: false,
    implementation: .inline(
      "(\(OptionalSQL.start)CASE WHEN pg_recursion_row() THEN \(OptionalSQL.end)$1"
        + "\(OptionalSQL.start) END\(OptionalSQL.end))"))

  /// SQLite runs the term for one row at a time, and finds that row only in the term's own FROM. Call this after all rewrites,
  /// because they add and remove subqueries.
  func checkRecursiveTerm(_ rangeTable: RangeTable) throws(SQLError) {
    guard isRecursive, case .setOperation(_, _, _, let term) = query.body else { return }
    let walker = QueryWalker(rangeTable: rangeTable)
    var references: Set<Int> = []
    walker.onRelation = { if case .commonTable(id) = rangeTable[$0].source { references.insert($0) } }
    walker.walk(term)
    guard !references.isEmpty else { return }
    func refusal(_ part: String, hint: String? = nil) -> SQLError {
      SQLError(.featureNotSupported, "\(part) is not supported in the recursive term of \"\(name)\"", hint: hint)
    }
    guard case .select(let select) = term.body, references.isSubset(of: term.ownRelations) else {
      throw refusal(
        "a self-reference in a subquery", hint: "Name the query directly in FROM, and remove any DISTINCT or GROUP BY.")
    }
    if case .on = select.distinct { throw refusal("DISTINCT ON, or DISTINCT over this type,") }
    if select.isGrouped || select.hasWindows { throw refusal("GROUP BY or a window function") }
    if term.hasTail { throw refusal("WITH, ORDER BY, LIMIT or OFFSET") }
    if select.from.contains(where: \.hasRightOrFullJoin) { throw refusal("this RIGHT or FULL JOIN") }
  }

  /// `UNION ALL SELECT DISTINCT` removes the duplicates within each step, but SQLite runs the term for one row at a time. So a last
  /// column gets the number of the step, and UNION removes them. The first rows get different negative numbers, and all stay.
  func withDistinctSteps(_ rangeTable: inout RangeTable) -> CommonTableQuery {
    guard isRecursive, case .setOperation(.union, isAll: true, let start, var term) = query.body,
      case .select(var select) = term.body, select.distinct == .all,
      let own = term.ownRelations.first(where: {
        if case .commonTable(id) = rangeTable[$0].source { true } else { false }
      })
    else { return self }
    func step(_ sql: String, _ arguments: [TypedExpression]) -> TypedExpression {
      let signature = FunctionSignature(
        kind: .function, name: "recursion_step", argumentTypes: arguments.map(\.type), resultType: .int8,
        isStrict: false, implementation: .inline(sql))
      return .call(.init(signature: signature, arguments: arguments, type: .int8))
    }
    let rows = rangeTable.add(start, name: "")
    let values = start.columns.enumerated().map { TypedExpression.column(relation: rows, index: $0, $1.type) }
    let first = Query(Select(targets: values + [step("(-row_number() OVER ())", [])], from: [.relation(rows)]))
    rangeTable.extend(own, with: [RangeTable.Column(name: "", type: .int8)])
    select.targets.append(step("(max($1, 0) + 1)", [.column(relation: own, index: values.count, .int8)]))
    (select.distinct, term.columns) = (.no, first.columns)
    var table = self
    table.query.body = .setOperation(.union, isAll: false, left: first.fenced, right: term.with(select))
    table.query.columns = first.columns
    return table
  }

  /// The query, in which each row of the recursive term counts against the statement's memory.
  var countingRecursion: Query {
    guard isRecursive, case .setOperation(.union, let isAll, let left, var right) = query.body,
      case .select(var select) = right.body, let first = select.targets.first
    else { return query }
    select.targets[0] = .call(TypedExpression.Call(signature: Self.counting, arguments: [first], type: first.type))
    right.body = .select(select)
    var counted = query
    counted.body = .setOperation(.union, isAll: isAll, left: left, right: right)
    return counted
  }
}
