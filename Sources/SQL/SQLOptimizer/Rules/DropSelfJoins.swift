/// `id IN (SELECT id FROM t WHERE …)` over `t` itself finds only the outer row, so its conditions can test that row. The same
/// holds for EXISTS. ORMs combine filters in this way.
struct DropSelfJoins: RewriteRule {
  static let settings: [Rule] = [.mergeSubqueries]

  private let rewriter: Rewriter
  private let facts: QueryFacts

  init?(_ context: RuleContext) {
    guard context.facts.hasSubqueries else { return nil }
    (rewriter, facts) = (context.rewriter, context.facts)
  }

  func apply(to query: Query) -> Query? {
    guard case .select(var select) = query.body, let condition = select.condition, condition.hasSubquery,
      case let conjuncts = condition.conjuncts.flatMap({ merged($0, into: select.from.filterable) }),
      conjuncts != condition.conjuncts
    else { return nil }
    select.condition = .all(conjuncts)
    return query.with(select)
  }

  private func merged(_ conjunct: TypedExpression, into relations: Set<Int>) -> [TypedExpression] {
    guard case .subquery(let subquery) = conjunct else { return [conjunct] }
    for outer in relations.sorted() {
      // After a wait for a lock, the outer row may be newer than the one that the subquery sees.
      guard let join = SemiJoin(subquery, of: outer, rewriter.rangeTable),
        let conditions = join.conditionsOfSameRow(as: outer, rewriter.rangeTable, rewriter.image),
        !conjunct.isVolatile(rewriter.rangeTable), !facts.identifiesRows,
        !facts.collector.shared.contains(join.relation)
      else { continue }
      let moved = conditions.map {
        rewriter.rangeTable.replace(in: $0) { part in
          guard case .column(join.relation, let index, let type) = part else { return nil }
          return .column(relation: outer, index: index, type)
        }
      }
      return moved.flatMap { merged($0, into: relations) }
    }
    return [conjunct]
  }
}
