/// Columns of a view or subquery that nothing uses become NULL, so that they are neither computed nor fetched.
struct TrimColumns: RewriteRule {
  static let settings: [Rule] = [.trimColumns]
  static let scope = RuleScope.root

  private let rewriter: Rewriter

  init?(_ context: RuleContext) {
    guard context.facts.hasSubqueries else { return nil }
    rewriter = context.rewriter
  }

  func apply(to root: Query) -> Query? {
    let query = rewriter.rewrite(root) { query, _ in query.mapExpressions { $0.hasSubquery ? trimmedTests($0) : $0 } }
    // A trimmed subquery may leave columns of those within it unused.
    var isChanged = true
    while exchange(&isChanged, with: false) {
      let parts = QueryParts(of: query, rewriter.rangeTable)
      for id in parts.subqueries {
        guard case .subquery(let inner) = rewriter.rangeTable[id].source,
          case let shorter = trimmed(inner, keeping: parts.usedColumns[id] ?? []), shorter != inner
        else { continue }
        rewriter.rangeTable.replace(id, .subquery(shorter))
        isChanged = true
      }
    }
    return query
  }

  private func trimmedTests(_ expression: TypedExpression) -> TypedExpression {
    guard case .subquery(var subquery) = expression, subquery.kind == .exists else {
      return expression.mapChildren(trimmedTests)
    }
    subquery.query = trimmed(subquery.query, keeping: [])
    return .subquery(subquery)
  }

  private func trimmed(_ query: Query, keeping used: Set<Int>) -> Query {
    switch query.body {
    case .select(var select) where select.distinct != .all:
      // Without its aggregates, a query over one group would return all rows.
      guard !select.isGrouped || !select.groupBy.isEmpty else { return query }
      for (index, target) in select.targets.enumerated() where !used.contains(index) && !target.isVolatile {
        if !target.isRowIndependent { select.targets[index] = .constant(.null, target.type) }
      }
      return query.with(select)
    case .setOperation(.union, isAll: true, let left, let right) where query.orderBy.isEmpty:
      var union = query
      union.body = .setOperation(
        .union, isAll: true, left: trimmed(left, keeping: used), right: trimmed(right, keeping: used))
      return union
    default: return query
    }
  }
}
