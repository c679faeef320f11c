import SQLTree

/// `a LEFT JOIN b … WHERE b.x = 1` drops the rows that the join pads with NULL. As an inner join, `b` can narrow `a`.
struct ReduceOuterJoins {
  let rewriter: Rewriter

  func apply(to query: Query) -> Query? {
    guard case .select(var select) = query.body, select.from.contains(where: { !$0.nullableRelations.isEmpty }) else {
      return nil
    }
    let required = select.condition?.requiredRelations ?? []
    select.from = select.from.map { reduced($0, required) }
    return query.with(select)
  }

  /// - Parameter required: relations without which a row is dropped later.
  private func reduced(_ node: FromNode, _ required: Set<Int>) -> FromNode {
    // Lateral entries must keep their place.
    guard case .join(let kind, let left, let right, let condition) = node,
      !node.relations.contains(where: { rewriter.rangeTable[$0].isLateral })
    else { return node }
    let padsRight = (kind == .left || kind == .full) && required.isDisjoint(with: right.relations)
    let padsLeft = (kind == .right || kind == .full) && required.isDisjoint(with: left.relations)
    let reducedKind: JoinedTable.Kind = padsRight ? (padsLeft ? .full : .left) : padsLeft ? .right : .inner
    let below = reducedKind == .inner ? required.union(condition?.requiredRelations ?? []) : required
    return .join(reducedKind, reduced(left, below), reduced(right, below), condition: condition)
  }
}

extension ReduceOuterJoins: RewriteRule {
  static let settings: [Rule] = [.reduceOuterJoins]

  init(_ context: RuleContext) { self.init(rewriter: context.rewriter) }
}

extension Rewriter {
  /// A rule that brings conditions and joins together may let an outer join become an inner one.
  func reducingOuterJoins(of query: Query) -> Query {
    rules.contains(.reduceOuterJoins) ? ReduceOuterJoins(rewriter: self).apply(to: query) ?? query : query
  }
}
