import SQLTypes

/// Finds the first rows in the order of an index whose later keys allow NULL.
///
/// SQLite's indexes have NULL first and PostgreSQL's last. SQLite makes up for that only in the first key that varies, and would
/// sort all rows of that key's value. But the first n rows are among the first n by that key alone, and the first n of those
/// that share the value of row n + 1. For these, the next key is the first that varies.
struct LimitNullableKeys: RewriteRule {
  static let settings: [Rule] = [.splitLimit]
  private static let maximumKeys = 4

  private let rewriter: Rewriter

  init(_ context: RuleContext) { rewriter = context.rewriter }

  func apply(to query: Query) -> Query? {
    let counts = [query.limit, query.offset].compactMap(\.self)
    guard query.limit != nil, query.orderBy.dropFirst().contains(where: sortsNulls),
      case .select(var select) = query.body,
      select.distinct == .no, !select.isGrouped, !select.hasWindows, select.from.count == 1,
      case .relation(let id) = select.from[0], counts.allSatisfy({ $0.relations.isEmpty && $0.isPushable }),
      query.orderBy.count(where: sortsNulls) <= Self.maximumKeys, !query.isVolatile(rewriter.rangeTable),
      query.orderBy.allSatisfy({ $0.isMergedColumn(of: [id]) }), select.condition?.hasSubquery != true,
      let table = rewriter.paths(of: id, where: select.condition?.conjuncts ?? []),
      let rowKey = table.table.indexes.first(where: { $0.name == .rowKey })?.keys.map(\.value),
      !table.findsOneRow(before: []), varying(query.orderBy, table).dropFirst().contains(where: sortsNulls),
      let path = table.paths(before: [], order: query.orderBy).first(where: \.hasWholeOrder),
      let rest = path.order?.rest,
      // Each subquery may read the whole table if it must filter its rows.
      path.sources.count == table.conjuncts.count || query.orderBy.count(where: sortsNulls) <= 2
    else { return nil }
    let count = counts.count == 1 ? counts[0] : .inline(SearchGoal.sumOfCounts, counts, .int8)
    // With these, each OFFSET sees ties in the same order.
    let order = query.orderBy + (rest.contains(where: sortsNulls) ? [] : rest)
    let parts = branches(of: table).compactMap { rewriter.paths(of: id, where: $0) }.flatMap { branch in
      firstRows(count, by: varying(order, branch)[...], where: branch.conjuncts, rowKey, select.from)
    }
    guard let first = parts.first else { return nil }
    let all = parts.dropFirst().reduce(first) {
      Query(body: .setOperation(.union, isAll: true, left: $0, right: $1), columns: $0.columns)
    }
    select.condition = .among(rowKey, all)
    var result = query.with(select)
    // The plus keeps the index from being read for its order.
    result.orderBy = order.map { $0.by(.inline("(+$1)", [$0.expression], $0.expression.type)) }
    return result
  }

  /// Whether the key may be NULL, and sorts that at the other end than SQLite does.
  private func sortsNulls(_ key: SortKey) -> Bool {
    guard key.nullsFirst == key.isDescending, case .column(let id, let index, _) = key.expression else { return false }
    return !rewriter.rangeTable[id].columns[index].isNotNull
  }

  private func varying(_ order: [SortKey], _ table: TablePaths) -> [SortKey] {
    let fixed = table.fixedColumns(before: [])
    return order.filter { table.table.estimates.column($0.expression).map(fixed.contains) != true }
  }

  /// The conditions; for the bound of a keyset page, once with each of its branches.
  private func branches(of table: TablePaths) -> [[TypedExpression]] {
    for conjunct in table.conjuncts where conjunct.disjuncts.count > 1 {
      guard let bound = RowBound(conjunct, table.analysis) else { continue }
      return bound.branches.map { $0 + table.conjuncts.filter { $0 != conjunct } }
    }
    return [table.conjuncts]
  }

  private func firstRows(
    _ count: TypedExpression, by order: ArraySlice<SortKey>, where conjuncts: [TypedExpression],
    _ rowKey: [TypedExpression], _ from: [FromNode]
  ) -> [Query] {
    func rows(_ targets: [TypedExpression], by keys: ArraySlice<SortKey>, limit: TypedExpression) -> Query {
      var rows = Query(Select(targets: targets, from: from, condition: .all(conjuncts)))
      (rows.orderBy, rows.limit) = (Array(keys), limit)
      return rows
    }
    guard let first = order.first, order.dropFirst().contains(where: sortsNulls) else {
      return [rows(rowKey, by: order, limit: count)]
    }
    var next = rows([first.expression], by: order.prefix(1), limit: .constant(.integer(1), .int8))
    next.offset = count
    let isTied = TypedExpression.distinct(
      first.expression, .subquery(TypedSubquery(kind: .scalar, query: next)), isNegated: true,
      equality: .storedEquality(of: first.expression.type))
    return [rows(rowKey, by: order.prefix(1), limit: count)]
      + firstRows(count, by: order.dropFirst(), where: conjuncts + [isTied], rowKey, from)
  }
}
