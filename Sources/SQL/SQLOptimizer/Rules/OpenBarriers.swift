/// A table with row security is computed by itself, so that no error of the statement shows a hidden row. A join or an aggregate
/// that only compares and counts columns has no such errors. Its tables can be merged and searched like others.
struct OpenBarriers: RewriteRule {
  static let settings: [Rule] = [.mergeSubqueries]
  /// A barrier within a subquery must stay, because it also keeps out the conditions of the outer query.
  static let scope = RuleScope.root

  private let rewriter: Rewriter
  private let facts: QueryFacts

  init?(_ context: RuleContext) {
    guard !context.facts.rangeTable.barriers.isEmpty else { return nil }
    (rewriter, facts) = (context.rewriter, context.facts)
  }

  func apply(to query: Query) -> Query? {
    guard case .select(let select) = query.body, select.hasAggregates || query.ownRelations.count > 1,
      !query.hasRightOrFullJoin, !select.hasWindows, select.distinct == .no, !facts.identifiesRows,
      !query.isVolatile(rewriter.rangeTable), query.ownRelations.allSatisfy(isTable),
      select.conditions.flatMap(\.conjuncts).allSatisfy(PredicateCollector.cannotFail),
      (select.groupBy + query.orderBy.map(\.expression)).allSatisfy(PredicateCollector.cannotFail),
      select.having == nil, select.outputs(query).flatMap(\.aggregates).allSatisfy(cannotFail)
    else { return nil }
    for id in query.ownRelations {
      guard case .subquery(var inner) = rewriter.rangeTable[id].source else { continue }
      inner.offset = nil
      rewriter.rangeTable.replace(id, .subquery(inner))
    }
    return nil
  }

  /// Whether the relation is a table, or a barrier over one table whose shard can test the barrier's conditions.
  private func isTable(_ id: Int) -> Bool {
    guard case .subquery(var inner) = rewriter.rangeTable[id].source else { return rewriter.table(behind: id) != nil }
    inner.offset = nil
    guard rewriter.rangeTable.barriers.contains(id), inner.plainBranches != nil, inner.orderBy.isEmpty,
      case .select(let select) = inner.body, inner.ownRelations.count == 1,
      case .table = rewriter.rangeTable[inner.ownRelations[0]].source
    else { return false }
    return select.condition?.isPushable != false && select.targets.allSatisfy(PredicateCollector.cannotFail)
  }

  private func cannotFail(_ call: TypedExpression.AggregateCall) -> Bool {
    ["count", "min", "max"].contains(call.signature.name) && call.filter == nil && call.orderBy.isEmpty
      && call.arguments.allSatisfy(PredicateCollector.cannotFail)
  }
}
