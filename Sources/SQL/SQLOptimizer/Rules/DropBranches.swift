import SQLTypes

/// Leaves out the branches of a UNION ALL whose NULL columns fail a condition on it, such as the grouping sets that HAVING excludes.
/// One shard's SQLite skips them by itself, but the compute node would fetch their tables.
struct DropBranches: RewriteRule {
  static let settings: [Rule] = [.pushConditions]

  private let rewriter: Rewriter
  /// See `MergeSubqueries`.
  private let shared: Set<Int>

  init?(_ context: RuleContext) {
    let parts = context.facts.parts
    guard !parts.subqueries.isEmpty, !parts.tables.isEmpty, !parts.isVolatile, !context.facts.identifiesRows else {
      return nil
    }
    (rewriter, shared) = (context.rewriter, context.facts.collector.shared)
  }

  func apply(to query: Query) -> Query? {
    guard case .select(let select) = query.body, let condition = select.condition else { return nil }
    for id in query.ownRelations where !shared.contains(id) {
      guard case .subquery(let union) = rewriter.rangeTable[id].source, case .setOperation = union.body,
        select.from.filterable.contains(id), let rest = Self.remaining(union, as: id, where: condition)
      else { continue }
      rewriter.rangeTable.replace(id, .subquery(rest))
    }
    return nil
  }

  /// nil if no branch remains.
  ///
  /// - Parameter id: the relation by which the condition names the union's columns.
  static func remaining(_ union: Query, as id: Int, where condition: TypedExpression) -> Query? {
    guard !union.hasTail, union.commonTables.isEmpty else { return union }
    switch union.body {
    case .setOperation(.union, isAll: true, let left, let right)
    where [left, right].allSatisfy({ $0.columns.map(\.type) == union.columns.map(\.type) }):
      let sides = [left, right].compactMap { remaining($0, as: id, where: condition) }
      guard sides.count == 2 else { return sides.first }
      var result = union
      result.body = .setOperation(.union, isAll: true, left: sides[0], right: sides[1])
      return result
    case .select(let select):
      let tests = condition.conjuncts.filter { $0.relations == [id] && $0.isPushable }
      return tests.contains { fails($0.substituting(id, select.targets)) } ? nil : union
    default: return union
    }
  }

  /// Whether the condition is false or NULL for all rows.
  private static func fails(_ condition: TypedExpression) -> Bool {
    func isNull(_ value: TypedExpression) -> Bool { value.planParameter == .constant(.null) }
    return switch condition {
    case .and(let items): items.contains(where: fails)
    case .or(let items): items.allSatisfy(fails)
    case .isNull(let value, isNegated: true), .inList(let value, _, _): isNull(value)
    case .call(let call) where call.signature.isNativeComparison:
      ["=", "<>", "<", "<=", ">", ">="].contains(call.signature.name) && call.arguments.contains(where: isNull)
    default: false
    }
  }
}
