import Metadata
import SQLTypes

extension TableEstimates {
  /// The share of the rows that meet all conditions, taken as independent.
  func share(_ conjuncts: [TypedExpression], _ analysis: ConditionAnalysis) -> Double {
    conjuncts.reduce(1) { $0 * share($1, analysis.conditions(of: $1), analysis) }
  }

  /// The same for some of the conjuncts in which the analysis has found these conditions.
  func share(
    of conjuncts: [TypedExpression], at places: some Sequence<Int>, _ found: [KeyCondition],
    _ analysis: ConditionAnalysis
  ) -> Double {
    places.reduce(1) { all, place in all * share(conjuncts[place], found.filter { $0.source == place }, analysis) }
  }

  private func share(_ condition: TypedExpression, _ found: [KeyCondition], _ analysis: ConditionAnalysis) -> Double {
    let listed = found.compactMap { key in key.listedColumn.map { Double(key.values.count) / spread($0) } }
    if let least = listed.min() { return min(1, least) }
    if condition.relations.isEmpty { return 1 }
    switch condition {
    case .and(let items): return share(items, analysis)
    case .or(let items): return 1 - items.map { 1 - share([$0], analysis) }.reduce(1, *)
    case .not(let value): return 1 - share([value], analysis)
    case .isNull(let value, let isNegated):
      let nulls = column(value).flatMap(measured).map { min(1, Double($0.nullCount) / rows) } ?? 0.005
      return isNegated ? 1 - nulls : nulls
    case .inList(_, _, true): return 0.9
    case .call(let call) where call.signature.kind == .infixOperator:
      if ["<", "<=", ">", ">="].contains(call.signature.name) { return 1 / 3 }
      return call.signature.name == "<>" || call.signature.name.hasPrefix("!") ? 0.9 : 0.05
    default: return 0.5
    }
  }
}
