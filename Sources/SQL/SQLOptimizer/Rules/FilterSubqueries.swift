/// Gives a subquery those conditions of the queries around it by which an index can be searched, including `UnionKeys`.
struct FilterSubqueries: RewriteRule {
  static let settings: [Rule] = [.pushConditions]
  static let scope = RuleScope.subqueries

  private let rewriter: Rewriter
  private let predicates: [Int: [TypedExpression]]

  init(_ context: RuleContext) {
    let keys =
      context.facts.parts.tables.count > 2 ? UnionKeys(shards: context.shards).conditions(in: context.root) : [:]
    (rewriter, predicates) = (context.rewriter, context.facts.collector.predicates.merging(keys, uniquingKeysWith: +))
  }

  func apply(to query: Query) -> Query? {
    guard case .select(var select) = query.body else { return nil }
    let known = select.conditions.flatMap(\.conjuncts)
    var added: [TypedExpression] = []
    for id in select.from.filterable.sorted() {
      guard let pushed = predicates[id]?.filter({ !known.contains($0) }), !pushed.isEmpty,
        let table = rewriter.paths(of: id, where: pushed)
      else { continue }
      added += Set(table.indexedConditions.map(\.source)).sorted().map { table.conjuncts[$0] }
    }
    guard !added.isEmpty else { return nil }
    select.condition = .all((select.condition?.conjuncts ?? []) + added)
    return query.with(select)
  }
}
