/// Orders an inner join of three or more computed subqueries so that an equality leads to each.
///
/// SQLite expects the same number of rows from any index that it builds, even one on columns that are only compared with constants.
/// So it may form a product first.
struct OrderSubqueries: RewriteRule {
  static let settings: [Rule] = [.orderJoins]

  private let rewriter: Rewriter
  private let commonTables: [Int: CommonTableQuery]
  private var rangeTable: RangeTable { rewriter.rangeTable }

  init?(_ context: RuleContext) {
    guard context.facts.hasSubqueries, context.rewriter.rangeTable.entries.count > 3 else { return nil }
    (rewriter, commonTables) = (context.rewriter, context.root.allCommonTables(context.rewriter.rangeTable))
  }

  func apply(to query: Query) -> Query? {
    guard case .select(var select) = query.body, !select.isOrdered, query.ownRelations.count > 2,
      query.ownRelations.allSatisfy(isComputed), select.from.allSatisfy(\.nullableRelations.isEmpty)
    else { return nil }
    let conjuncts = select.conditions.flatMap(\.conjuncts)
    let joins = conjuncts.filter(\.isJoinOfColumns).map(\.relations)
    var order = [query.ownRelations[0]]
    while case let open = query.ownRelations.filter({ !order.contains($0) }), !open.isEmpty {
      guard let next = open.first(where: { id in joins.contains { $0.subtracting(order) == [id] } }) else { return nil }
      order.append(next)
    }
    (select.from, select.condition, select.isOrdered) = (order.map { .relation($0) }, .all(conjuncts), true)
    return query.with(select)
  }

  /// Whether SQLite computes all its rows, whatever the join's order.
  private func isComputed(_ id: Int) -> Bool {
    let source: Query? =
      switch rangeTable[id].source {
      case .subquery(let query) where !rangeTable[id].isIsland && !rangeTable[id].isLateral: query
      case .commonTable(let common) where commonTables[common]?.isRecursive == false: commonTables[common]?.query
      default: nil
      }
    return source != nil && source?.plainBranches == nil
  }
}
