import SQLTypes

/// `DISTINCT ON (key) … ORDER BY key … LIMIT n` needs only the rows of the first n keys, which an index on the key finds.
struct LimitDistinctKeys: RewriteRule {
  static let settings: [Rule] = [.splitLimit]

  private let rewriter: Rewriter
  private var rangeTable: RangeTable { rewriter.rangeTable }

  init(_ context: RuleContext) { rewriter = context.rewriter }

  func apply(to query: Query) -> Query? {
    guard case .select(var select) = query.body, case .on(let keys) = select.distinct, let first = query.orderBy.first,
      keys.contains(first.expression), let count = query.limitPlusOffset, !select.isGrouped, !select.hasWindows,
      select.from.count == 1, case .relation(let id) = select.from[0],
      case .column(id, let column, let type) = first.expression,
      rangeTable[id].columns[column].isNotNull, type.isEqualOnlyToItself, !query.isVolatile(rangeTable),
      let table = rewriter.paths(of: id, where: select.condition?.conjuncts ?? []),
      table.paths(before: [], order: [first]).contains(where: \.hasWholeOrder)
    else { return nil }
    var firstKeys = Query(
      Select(distinct: .all, targets: [first.expression], from: select.from, condition: select.condition))
    (firstKeys.orderBy, firstKeys.limit) = ([first], count)
    select.condition = .all(table.conjuncts + [.among([first.expression], firstKeys)])
    return query.with(select)
  }
}
