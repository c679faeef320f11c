/// A subquery that returns fewer rows than it reads becomes an island, if shards can compute all of it.
struct PushSubqueries: RewriteRule {
  static let settings: [Rule] = [.pushSubqueries]
  static let scope = RuleScope.subqueries

  private let rewriter: Rewriter

  init(_ context: RuleContext) { rewriter = context.rewriter }

  func apply(to query: Query) -> Query? {
    guard case .select(let select) = query.body, select.isGrouped || select.distinct != .no || query.limit != nil,
      !query.columns.isEmpty, !query.isVolatile(rewriter.rangeTable), let colocation = rewriter.colocation(of: query),
      colocation.drivers.isEmpty || keepsGroupsWhole(select, query, colocation), !rewriter.identifiesRows(query)
    else { return nil }
    // The compute node sorts the groups of several tablets.
    let order = colocation.drivers.isEmpty ? [] : query.orderBy
    var (island, wider) = (query, select)
    if !order.isEmpty {
      wider.targets += order.map(\.expression)
      (island.body, island.columns, island.orderBy) = (.select(wider), Query(wider).columns, [])
    } else if query.limit == nil, select.distinct == .no {
      // It also sorts the groups of several `KeyBatches`.
      wider.targets += query.orderBy.map(\.expression).filter { !select.targets.contains($0) }
      island.body = .select(wider)
      island.columns += Query(wider).columns.dropFirst(select.targets.count)
    }
    let (node, columns) = rewriter.addIsland(island)
    rewriter.hasPushedQuery = true
    var result = Query(
      body: .select(Select(targets: Array(columns.prefix(select.targets.count)), from: [node])), columns: query.columns,
      outputRelation: -1)
    result.orderBy = zip(order, columns.suffix(order.count)).map { $0.by($1) }
    if query.hasOneRowAtMost { result.limit = .constant(.integer(1), .int8) }
    return result
  }

  /// Whether each group lies within one partition, and nothing looks beyond a group.
  private func keepsGroupsWhole(_ select: Select, _ query: Query, _ colocation: Colocation) -> Bool {
    guard !select.hasWindows, select.distinct == .no, query.limit == nil, query.offset == nil,
      query.orderBy.allSatisfy({ select.groupBy.contains($0.expression) })
    else { return false }
    return colocation.drivers.contains { id in
      PartitionKeys(of: id, rewriter)?.columns.allSatisfy(select.groupBy.contains) == true
    }
  }
}
