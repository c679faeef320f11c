/// Lets a shard find the first rows in the order of an index whose later keys allow NULL (`FirstKeys`).
struct LimitNullableKeys: RewriteRule {
  static let settings: [Rule] = [.splitLimit]
  private static let maximumKeys = 4

  private let rewriter: Rewriter

  init(_ context: RuleContext) { rewriter = context.rewriter }

  func apply(to query: Query) -> Query? {
    let rangeTable = rewriter.rangeTable
    guard query.limit != nil, query.orderBy.dropFirst().contains(where: rangeTable.sortsNulls),
      case .select(var select) = query.body,
      select.distinct == .no, !select.isGrouped, !select.hasWindows, select.from.count == 1,
      case .relation(let id) = select.from[0], !query.isVolatile(rangeTable),
      query.orderBy.allSatisfy({ $0.isMergedColumn(of: [id]) }), select.condition?.hasSubquery != true,
      let table = rewriter.paths(of: id, where: select.condition?.conjuncts ?? []), !table.findsOneRow(before: []),
      case let keys = table.varying(query.orderBy), keys.dropFirst().contains(where: rangeTable.sortsNulls),
      let path = table.paths(before: [], order: query.orderBy).filter(\.hasWholeOrder).min(by: { $0.rows < $1.rows }),
      let rest = path.order?.rest,
      // The number of subqueries doubles with each key, and each subquery reads the rows that a filter drops.
      keys.count(where: rangeTable.sortsNulls) <= (path.sources.count == table.conjuncts.count ? Self.maximumKeys : 2)
    else { return nil }
    select.collectsFirstKeys = true
    var result = query.with(select)
    // With these, each OFFSET sees ties in the same order.
    result.orderBy += rest
    return result
  }
}
