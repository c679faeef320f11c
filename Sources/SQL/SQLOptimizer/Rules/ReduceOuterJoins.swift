import SQLTree

/// `a LEFT JOIN b … WHERE b.x = 1` drops the rows that the join pads with NULL. As an inner join, `b` can narrow `a`.
struct ReduceOuterJoins {
  private static let strictOperators: Set = [
    "=", "<>", "<", "<=", ">", ">=", "~~", "~~*", "~", "~*", "@@", "@>", "<@", "&&", "->", "->>",
  ]

  let rewriter: Rewriter

  func apply(to query: Query) -> Query? {
    guard case .select(var select) = query.body, select.from.contains(where: { !$0.nullableRelations.isEmpty }) else {
      return nil
    }
    let required = select.condition.map(Self.required) ?? []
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
    let below = reducedKind == .inner ? required.union(condition.map(Self.required) ?? []) : required
    return .join(reducedKind, reduced(left, below), reduced(right, below), condition: condition)
  }

  /// The relations for which the condition is not true if all their columns are NULL.
  private static func required(by condition: TypedExpression) -> Set<Int> {
    switch condition {
    case .and(let items): Set(items.flatMap(required))
    case .or(let items): items.map(required).reduce(nil) { $0?.intersection($1) ?? $1 } ?? []
    case .inList(let value, _, _), .isNull(let value, isNegated: true), .not(let value): nulling(value)
    default: nulling(condition)
    }
  }

  /// The relations for which the value is NULL if all their columns are.
  private static func nulling(_ value: TypedExpression) -> Set<Int> {
    switch value.unwrapped {
    case .column(let relation, _, _): return [relation]
    case .call(let call) where call.signature.kind == .infixOperator && !call.isRoutine:
      let name = call.signature.name
      let isStrict = strictOperators.contains(name) || name == "||" && !call.type.isArray
      let isDeclaredStrict = call.signature.isStrict || call.signature.isNativeComparison
      return isStrict && isDeclaredStrict ? Set(call.arguments.flatMap(nulling)) : []
    default: return []
    }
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
