/// A table with row security is computed by itself, so that no error of the statement shows a hidden row. A join, an aggregate, IN
/// or EXISTS that only compares and counts columns has no such errors. Its tables can be merged and searched like others.
struct OpenBarriers: RewriteRule {
  static let settings: [Rule] = [.mergeSubqueries]
  /// A barrier within a subquery in FROM must stay, because it also keeps out the conditions of the outer query.
  static let scope = RuleScope.root

  private let rewriter: Rewriter
  private let facts: QueryFacts

  init?(_ context: RuleContext) {
    guard !context.facts.rangeTable.barriers.isEmpty else { return nil }
    (rewriter, facts) = (context.rewriter, context.facts)
  }

  func apply(to query: Query) -> Query? {
    guard case .select(let select) = query.body, let relations = harmlessRelations(of: query),
      select.hasAggregates || relations.count > 1, !facts.identifiesRows, !query.isVolatile(rewriter.rangeTable)
    else { return nil }
    for id in relations {
      guard case .subquery(var inner) = rewriter.rangeTable[id].source else { continue }
      inner.offset = nil
      rewriter.rangeTable.replace(id, .subquery(inner))
    }
    return nil
  }

  /// The relations of a SELECT, and of the IN and EXISTS among its conditions; nil if any of them could fail on a hidden row.
  private func harmlessRelations(of query: Query) -> [Int]? {
    guard case .select(let select) = query.body, !query.hasRightOrFullJoin, !select.hasWindows, select.distinct == .no,
      query.ownRelations.allSatisfy(isTable),
      (select.groupBy + query.orderBy.map(\.expression)).allSatisfy(\.cannotFail),
      select.having == nil, select.outputs(query).flatMap(\.aggregates).allSatisfy(Self.cannotFail)
    else { return nil }
    var relations = query.ownRelations
    for conjunct in select.conditions.flatMap(\.conjuncts) where !conjunct.cannotFail {
      let test = if case .not(let inner) = conjunct { inner } else { conjunct }
      guard case .subquery(let subquery) = test, Self.isHarmless(subquery),
        let inner = harmlessRelations(of: subquery.query)
      else { return nil }
      relations += inner
    }
    return relations
  }

  /// Whether the relation is a table, or a barrier over one table whose shard can test the barrier's conditions.
  private func isTable(_ id: Int) -> Bool {
    guard case .subquery(var inner) = rewriter.rangeTable[id].source else { return rewriter.table(behind: id) != nil }
    inner.offset = nil
    guard rewriter.rangeTable.barriers.contains(id), case .select(let select) = inner.body else { return false }
    return rewriter.onlyTable(of: inner) != nil && select.condition?.isPushable != false
  }

  /// Apart from its FROM and WHERE.
  private static func isHarmless(_ subquery: TypedSubquery) -> Bool {
    guard case .select(let select) = subquery.query.body, select.targets.allSatisfy(\.cannotFail),
      [subquery.query.limit, subquery.query.offset].allSatisfy({ $0?.relations.isEmpty != false })
    else { return false }
    guard case .compare(let values, let operators, _) = subquery.kind else { return subquery.kind == .exists }
    return values.allSatisfy(\.cannotFail) && operators.allSatisfy(\.isNativeComparison)
  }

  private static func cannotFail(_ call: TypedExpression.AggregateCall) -> Bool {
    ["count", "min", "max"].contains(call.signature.name) && call.filter == nil && call.orderBy.isEmpty
      && call.arguments.allSatisfy(\.cannotFail)
  }
}
