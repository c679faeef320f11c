/// `a AND b OR a AND c` becomes `a AND (b OR c)`, so that `a` can join or filter by itself. For the same reason,
/// `'x' IS NULL OR a` becomes `a`.
struct FactorOr: RewriteRule {
  static let settings: [Rule] = [.factorOr]

  init(_ context: RuleContext) {}

  func apply(to query: Query) -> Query? {
    guard case .select(var select) = query.body else { return nil }
    select.condition = select.condition.map(factored)
    select.from = select.from.map { $0.mapConditions { condition, _ in factored(condition) } }
    return query.with(select)
  }

  private func factored(_ condition: TypedExpression) -> TypedExpression {
    let conjuncts = condition.conjuncts
    let factors = conjuncts.flatMap(factors)
    return factors == conjuncts ? condition : .all(factors) ?? condition
  }

  private func factors(_ conjunct: TypedExpression) -> [TypedExpression] {
    guard case .or(let items) = conjunct, items.count > 1, !conjunct.isVolatile else { return [conjunct] }
    let possible = items.filter { !isFalse($0) }
    if possible.count == 1 { return possible[0].conjuncts.flatMap(factors) }
    let branches = items.map(\.conjuncts)
    let common = branches[0].filter { part in branches.dropFirst().allSatisfy { $0.contains(part) } }
    guard !common.isEmpty else { return [conjunct] }
    let rests = branches.compactMap { TypedExpression.all($0.filter { !common.contains($0) }) }
    // A branch without a rest is true whenever another is.
    return rests.count < branches.count ? common : common + [.or(rests)]
  }

  private func isFalse(_ condition: TypedExpression) -> Bool {
    guard case .isNull(let value, isNegated: false) = condition, case .constant(let constant)? = value.planParameter
    else { return false }
    return constant != .null && value.type.composite == nil
  }
}
