/// If only subqueries in the select list keep a page of a join from running on one shard, the page becomes a subquery. The shard
/// then chooses the join's order, and the other shards are asked about the page's rows alone.
struct LimitJoins: RewriteRule {
  static let settings: [Rule] = [.pushSubqueries]
  static let scope = RuleScope.root

  private let rewriter: Rewriter

  init?(_ context: RuleContext) {
    let facts = context.facts
    guard facts.hasSubqueries, facts.parts.hasLimit, facts.parts.tables.count > 2, facts.collector.shared.isEmpty else {
      return nil
    }
    rewriter = context.rewriter
  }

  func apply(to query: Query) -> Query? {
    guard query.limit != nil, case .select(let select) = query.body, !select.isGrouped, !select.hasWindows,
      select.distinct == .no, select.targets.contains(where: \.hasSubquery), !query.isVolatile(rewriter.rangeTable)
    else { return nil }
    let keys = query.orderBy.filter { !$0.expression.relations.isEmpty || $0.expression.hasSubquery }
    let columns = rewriter.rangeTable.columns(in: select.targets, of: Set(query.ownRelations))
    var rows = select
    rows.targets = (keys.map(\.expression) + columns).withoutRepeats
    var page = Query(rows)
    (page.orderBy, page.limit, page.offset) = (keys, query.limit, query.offset)
    guard !columns.isEmpty, let colocation = rewriter.colocation(of: page), colocation.tables.count > 1,
      colocation.drivers.isEmpty, rewriter.colocation(of: query) == nil
    else { return nil }
    var rest = query.with(Select(targets: select.targets, from: []))
    (rest.orderBy, rest.limit, rest.offset) = (keys, nil, nil)
    return rewriter.reading(rows.targets, from: page, in: rest)
  }
}
