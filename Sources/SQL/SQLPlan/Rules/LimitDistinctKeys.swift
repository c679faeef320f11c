import SQLTypes

/// `DISTINCT ON (key) … ORDER BY key … LIMIT n` needs only the rows of the first n keys, which an index on the key finds.
struct LimitDistinctKeys {
  let paths: PathPlanner
  let rangeTable: RangeTable

  func apply(to query: Query) -> Query? {
    guard case .select(var select) = query.body, case .on(let keys) = select.distinct, let first = query.orderBy.first,
      keys.contains(first.expression), let count = query.limitPlusOffset, !select.isGrouped, !select.hasWindows,
      select.from.count == 1, case .relation(let id) = select.from[0],
      case .column(id, let column, let type) = first.expression,
      rangeTable[id].columns[column].isNotNull, type.isEqualOnlyToItself, !query.isVolatile(rangeTable),
      let table = paths.table(id, rangeTable)
    else { return nil }
    let conjuncts = select.condition?.conjuncts ?? []
    let known = TablePaths(table, where: conjuncts, reading: nil, rangeTable)
    guard known.paths(before: [], order: [first]).contains(where: { $0.order != nil }) else { return nil }
    var firstKeys = Query(
      Select(distinct: .all, targets: [first.expression], from: select.from, condition: select.condition))
    (firstKeys.orderBy, firstKeys.limit) = ([first], count)
    select.condition = .all(conjuncts + [first.expression.isAmong(firstKeys)])
    return query.with(select)
  }
}
