import SQLTypes

/// ORDER BY and LIMIT pass into a subquery that is computed by itself, such as a table with row security or a grouped view,
/// if the outer query drops none of its rows. An index can then give the first rows.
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
      case .select(var select) = inner.body, inner.limit == nil, inner.orderBy.isEmpty,
      select.isGrouped ? inner.offset == nil : inner.offset?.planParameter == .constant(.integer(0)),
      !select.hasWindows, select.distinct == .no,
      !query.isVolatile(rewriter.rangeTable)
    else { return nil }
    let keys = query.orderBy.map { $0.by($0.expression.substituting(id, select.targets)) }
    let (own, conjuncts) = (select.condition?.conjuncts ?? [], outer.condition?.conjuncts ?? [])
    // Sorting by plain columns shows no hidden row.
    guard !conjuncts.contains(where: \.hasSubquery),
      keys.allSatisfy({
        if case .column(let own, _, _) = $0.expression { inner.ownRelations.contains(own) } else { false }
      })
    else { return nil }
    let tests = conjuncts.map { $0.substituting(id, select.targets) }
    if select.isGrouped {
      let tested = rewriter.rangeTable.columns(in: tests, of: Set(inner.ownRelations))
      guard tested.allSatisfy(\.type.isEqualOnlyToItself),
        tests.allSatisfy(\.cannotFail),
        (keys.map(\.expression) + tested).allSatisfy(select.groupBy.contains)
      else { return nil }
      select.condition = .all(own + tests)
    } else {
      // `passBarriers` has copied the conditions that cannot fail.
      guard tests.allSatisfy(own.contains) else { return nil }
    }
    (inner.body, inner.orderBy, inner.limit) = (.select(select), keys, count)
    rewriter.rangeTable.replace(id, .subquery(inner))
    return nil
  }
}
