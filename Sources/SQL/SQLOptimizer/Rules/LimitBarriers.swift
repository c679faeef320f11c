import SQLTypes

/// ORDER BY and LIMIT pass into a subquery that is computed by itself, such as a table with row security, if the outer query
/// drops none of its rows. An index can then give the first rows.
struct LimitBarriers: RewriteRule {
  static let settings: [Rule] = [.splitLimit]
  static let scope = RuleScope.root

  private let rewriter: Rewriter

  init?(_ context: RuleContext) {
    guard context.facts.hasSubqueries else { return nil }
    rewriter = context.rewriter
  }

  func apply(to query: Query) -> Query? {
    guard let count = query.limitPlusOffset, !query.orderBy.isEmpty, case .select(let outer) = query.body,
      !outer.isGrouped, !outer.hasWindows, outer.distinct == .no, outer.from.count == 1,
      case .relation(let id) = outer.from[0], case .subquery(var inner) = rewriter.rangeTable[id].source,
      case .select(let select) = inner.body, inner.offset?.planParameter == .constant(.integer(0)), inner.limit == nil,
      inner.orderBy.isEmpty, !select.isGrouped, !select.hasWindows, select.distinct == .no,
      !query.isVolatile(rewriter.rangeTable)
    else { return nil }
    // `passBarriers` has copied the conditions that cannot fail. Sorting by plain columns shows no hidden row either.
    let passed = select.condition?.conjuncts ?? []
    let keys = query.orderBy.map { $0.by($0.expression.substituting(id, select.targets)) }
    guard
      (outer.condition?.conjuncts ?? []).allSatisfy({
        !$0.hasSubquery && passed.contains($0.substituting(id, select.targets))
      }),
      keys.allSatisfy({
        if case .column(let own, _, _) = $0.expression { inner.ownRelations.contains(own) } else { false }
      })
    else { return nil }
    (inner.orderBy, inner.limit) = (keys, count)
    rewriter.rangeTable.replace(id, .subquery(inner))
    return nil
  }
}
