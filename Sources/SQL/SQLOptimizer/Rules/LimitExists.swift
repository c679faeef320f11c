/// An EXISTS that names no outer row gets LIMIT 1, so that no shard sends more.
struct LimitExists: RewriteRule {
  static let settings: [Rule] = [.splitLimit]

  private let rewriter: Rewriter

  init?(_ context: RuleContext) {
    guard context.facts.hasSubqueries else { return nil }
    rewriter = context.rewriter
  }

  func apply(to query: Query) -> Query? { query.mapExpressions { $0.hasSubquery ? limited($0) : $0 } }

  private func limited(_ expression: TypedExpression) -> TypedExpression {
    guard case .subquery(var subquery) = expression, subquery.kind == .exists, subquery.query.limit == nil,
      expression.freeRelations(rewriter.rangeTable).isEmpty
    else { return expression.mapChildren(limited) }
    subquery.query = subquery.query.withColumn
    subquery.query.limit = .constant(.integer(1), .int8)
    return .subquery(subquery)
  }
}
