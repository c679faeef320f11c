import SQLTypes

/// Collects the keys of the first rows in the order of an index whose later keys allow NULL.
///
/// SQLite's indexes have NULL first and PostgreSQL's last. SQLite makes up for that only in the first key that varies, and would
/// sort all rows of that key's value. But the first n rows are among the first n by that key alone, and the first n of those
/// that share the value of row n + 1. For these, the next key is the first that varies.
///
/// This only changes how a plan reads its index. If few rows pass a filter, the probes still choose another plan.
struct FirstKeys {
  /// A collected row costs about as much as this many rows that are read in order.
  private static let rowCost = 10.0
  /// So few rows are collected quickly, whatever the statistics say.
  private static let fewRows = 200.0

  private let table: TablePaths
  private let order: [SortKey]
  private let rowKey: [TypedExpression]
  /// LIMIT + OFFSET.
  private let count: TypedExpression
  /// The bound of a keyset page, with its place among the conditions.
  private let bound: (place: Int, branches: [[TypedExpression]])?

  /// nil unless the SELECT has a LIMIT that a subquery can repeat.
  init?(of query: Query, _ table: TablePaths) {
    let counts = [query.limit, query.offset].compactMap(\.self)
    guard query.limit != nil, counts.allSatisfy({ $0.relations.isEmpty && $0.isPushable }),
      let index = table.table.indexes.first(where: { $0.name == .rowKey })
    else { return nil }
    (self.table, order, rowKey) = (table, query.orderBy, index.keys.map(\.value))
    count = query.limitPlusOffset ?? (counts.count == 1 ? counts[0] : .inline(SearchGoal.sumOfCounts, counts, .int8))
    bound =
      table.conjuncts.enumerated().lazy.filter { $1.disjuncts.count > 1 }
      .compactMap { place, conjunct in RowBound(conjunct, table.analysis).map { (place, $0.branches) } }.first
  }

  /// The plans that replace this one. If the count is a parameter, the plan itself stays for large values.
  func plans(for plan: Search.Plan) -> [Search.Plan] {
    // An index in a language's order does not find the rows that equal a value.
    guard let first = plan.paths.first?.order?.first, plan.paths[0].hasWholeOrder,
      order.allSatisfy({ $0.language == nil && $0.type.sqliteOrderCollation == $0.type.sqliteCollation }),
      let column = table.table.estimates.column(first.expression), let condition
    else { return [plan] }
    let tiedRows = plan.paths[0].rows / table.table.estimates.distinctValues(column)
    let maximum = Int64(max(Self.fewRows, tiedRows / Self.rowCost))
    var collecting = plan
    collecting.firstKeys = condition
    // Each branch of the bound has a shorter range than the whole.
    collecting.paths[0].conditions.removeAll { $0.source == bound?.place }
    if case .constant(.integer(let rows))? = count.planParameter { return rows <= maximum ? [collecting] : [plan] }
    collecting.paths[0].tests.append(.inline("($1 <= \(maximum))", [count], .bool))
    return [collecting, plan]
  }

  /// `key IN (…)`.
  private var condition: TypedExpression? {
    let parts = branches.flatMap { firstRows(by: $0.varying(order)[...], where: $0.conjuncts) }
    guard let first = parts.first else { return nil }
    let all = parts.dropFirst().reduce(first) {
      Query(body: .setOperation(.union, isAll: true, left: $0, right: $1), columns: $0.columns)
    }
    return .among(rowKey, all)
  }

  /// The table under its conditions; for the bound of a keyset page, once with each of its branches.
  private var branches: [TablePaths] {
    guard let bound else { return [table] }
    var others = table.conjuncts
    others.remove(at: bound.place)
    return bound.branches.map { TablePaths(table.table, where: $0 + others, reading: nil, table.rangeTable) }
  }

  private func firstRows(by order: ArraySlice<SortKey>, where conjuncts: [TypedExpression]) -> [Query] {
    func rows(_ targets: [TypedExpression], by keys: ArraySlice<SortKey>, limit: TypedExpression) -> Query {
      var rows = Query(Select(targets: targets, from: [.relation(table.table.relation)], condition: .all(conjuncts)))
      (rows.orderBy, rows.limit) = (Array(keys), limit)
      return rows
    }
    guard let first = order.first, order.dropFirst().contains(where: table.rangeTable.sortsNulls) else {
      return [rows(rowKey, by: order, limit: count)]
    }
    var next = rows([first.expression], by: order.prefix(1), limit: .constant(.integer(1), .int8))
    next.offset = count
    let isTied = TypedExpression.distinct(
      first.expression, .subquery(TypedSubquery(kind: .scalar, query: next)), isNegated: true,
      equality: .storedEquality(of: first.expression.type))
    return [rows(rowKey, by: order.prefix(1), limit: count)]
      + firstRows(by: order.dropFirst(), where: conjuncts + [isTied])
  }
}

extension TablePaths {
  /// The keys whose columns have more than one value.
  package func varying(_ order: [SortKey]) -> [SortKey] {
    let fixed = fixedColumns(before: [])
    return order.filter { table.estimates.column($0.expression).map(fixed.contains) != true }
  }
}

extension RangeTable {
  /// Whether the key may be NULL, and sorts that at the other end than SQLite does.
  package func sortsNulls(_ key: SortKey) -> Bool {
    guard key.nullsFirst == key.isDescending, case .column(let id, let index, _) = key.expression else { return false }
    return !self[id].columns[index].isNotNull
  }
}
