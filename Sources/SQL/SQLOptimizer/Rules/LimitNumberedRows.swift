import SQLTypes

/// `WHERE n <= 20` over a subquery with `row_number() OVER (ORDER BY …) AS n` needs only the first 20 rows in that order.
struct LimitNumberedRows: RewriteRule {
  static let settings: [Rule] = [.splitLimit]

  private let rewriter: Rewriter
  private let facts: QueryFacts

  init?(_ context: RuleContext) {
    guard !context.facts.parts.subqueries.isEmpty || !context.facts.query.commonTables.isEmpty else { return nil }
    (rewriter, facts) = (context.rewriter, context.facts)
  }

  func apply(to query: Query) -> Query? {
    guard case .select(let outer) = query.body, let condition = outer.condition else { return nil }
    for id in query.ownRelations {
      guard case .subquery(let inner) = rewriter.rangeTable[id].source, case .select(let select) = inner.body,
        select.hasWindows, !select.isGrouped, select.distinct == .no, inner.limit == nil, inner.offset == nil,
        case let windows = Set(select.outputs(inner).flatMap(\.windows)), windows.count == 1,
        let window = windows.first, window.signature.name == "row_number", window.partitionBy.isEmpty,
        !window.orderBy.isEmpty, let place = select.targets.firstIndex(of: .window(window)),
        let count = bound(of: place, in: id, by: condition), !inner.isVolatile(rewriter.rangeTable),
        facts.collector.shared.isEmpty
      else { continue }
      let limited = rewriter.overSortedRows(inner, select, by: window.orderBy, limit: count)
      rewriter.rangeTable.replace(id, .subquery(limited))
    }
    return nil
  }

  /// A number that the column does not exceed, and that is not negative.
  private func bound(of column: Int, in id: Int, by condition: TypedExpression) -> TypedExpression? {
    for found in ConditionAnalysis(relation: id, rangeTable: rewriter.rangeTable).conditions(of: condition.conjuncts) {
      guard case .column(_, column, _) = found.key, found.tests.isEmpty,
        [.equal, .upper(isStrict: true), .upper(isStrict: false)].contains(found.kind), let value = found.values.first,
        [.int2, .int4, .int8].contains(value.type), value.relations.isEmpty, value.isPushable
      else { continue }
      if case .integer(let count)? = value.unwrapped.literal { return .constant(.integer(max(0, count)), .int8) }
      return .inline("max(0, $1)", [value], .int8)
    }
    return nil
  }
}
