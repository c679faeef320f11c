import SQLTypes

/// What decides where a condition may be tested.
extension TypedExpression {
  private static let comparisons: Set = ["=", "<>", "<", "<=", ">", ">="]
  private static let strictOperators = comparisons.union(["~~", "~~*", "~", "~*", "@@", "@>", "<@", "&&", "->", "->>"])

  /// Whether it only compares columns and given values. No row can make it fail, so it tells nothing about a hidden one.
  package var cannotFail: Bool {
    switch unwrapped {
    case .column: true
    case .call(let call) where !call.isRoutine:
      (call.signature.isNativeComparison
        || call.signature.kind == .infixOperator && Self.comparisons.contains(call.signature.name))
        && call.arguments.allSatisfy(\.cannotFail)
    case .quantified(let signature, _, let value, let array):
      signature.isNativeEquality && value.cannotFail && array.relations.isEmpty && array.isPushable
    case .and, .or, .not, .isNull, .inList: unwrapped.children.allSatisfy(\.cannotFail)
    default: planParameter != nil
    }
  }

  /// The relations for which this condition is not true if all their columns are NULL.
  package var requiredRelations: Set<Int> {
    switch self {
    case .and(let items): Set(items.flatMap(\.requiredRelations))
    case .or(let items): items.map(\.requiredRelations).reduce(nil) { $0?.intersection($1) ?? $1 } ?? []
    case .inList(let value, _, _), .isNull(let value, isNegated: true), .not(let value): value.nullingRelations
    case .quantified(let signature, false, let value, _) where signature.isNativeEquality: value.nullingRelations
    default: nullingRelations
    }
  }

  /// The relations for which the value is NULL if all their columns are.
  private var nullingRelations: Set<Int> {
    switch unwrapped {
    case .column(let relation, _, _): return [relation]
    case .call(let call) where call.signature.kind == .infixOperator && !call.isRoutine:
      let name = call.signature.name
      let isStrict = Self.strictOperators.contains(name) || name == "||" && !call.type.isArray
      let isDeclaredStrict = call.signature.isStrict || call.signature.isNativeComparison
      return isStrict && isDeclaredStrict ? Set(call.arguments.flatMap(\.nullingRelations)) : []
    default: return []
    }
  }
}
