/// Without ORDER BY, MariaDB returns groups in the order of GROUP BY. This writes that order out where a plan could give another.
struct SortGroups: RewriteRule {
  static let scope = RuleScope.root

  private let rewriter: Rewriter

  init?(_ context: RuleContext) {
    guard context.facts.isMySQL else { return nil }
    rewriter = context.rewriter
  }

  func apply(to root: Query) -> Query? {
    var shown = ShownOrders(rewriter)
    return rewriter.rewrite(root) { query, isRoot in
      guard shown.includes(query, isRoot: isRoot), query.orderBy.isEmpty else { return nil }
      return sorted(query, isSubquery: !isRoot && query.limit == nil)
    }
  }

  private func sorted(_ query: Query, isSubquery: Bool) -> Query? {
    guard case .select(let select) = query.body, !select.groupBy.isEmpty, select.distinct == .no, !select.hasWindows,
      !select.groupBy.contains(where: \.hasSubquery), !query.isVolatile(rewriter.rangeTable),
      query.ownRelations.contains(where: { mayReorder(select.groupBy, table: $0, isSubquery: isSubquery) })
    else { return nil }
    var result = query
    result.orderBy = select.groupBy.filter { !$0.isRowIndependent }.map(SortKey.init(ascending:))
    return result
  }

  /// A subquery may run tablet by tablet (`PushSubqueries`).
  private func mayReorder(_ keys: [TypedExpression], table id: Int, isSubquery: Bool) -> Bool {
    guard case .table(let definition) = rewriter.rangeTable[id].source else { return false }
    return isSubquery && rewriter.image.isDivided(definition)
      || rewriter.pathPlanner.table(id, rewriter.rangeTable)?.mayReorder(groups: keys) == true
  }
}
