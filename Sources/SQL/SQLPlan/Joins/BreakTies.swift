import SQLTypes

/// Completes the order of a join with LIMIT by the keys of its tables, so that pages read with OFFSET neither repeat nor skip rows.
///
/// Otherwise the order depends on how many rows are fetched, and so on the LIMIT. MySQL's dialect has `KeepScanOrder` instead.
struct BreakTies {
  let rewriter: Rewriter
  let predicates: [Int: [TypedExpression]]
  private var rangeTable: RangeTable { rewriter.rangeTable }

  func apply(to query: Query, isRoot: Bool) -> Query? {
    guard query.limit?.planParameter != nil, query.ownRelations.count > 1, case .select(let select) = query.body,
      !select.isGrouped, !select.hasWindows, select.distinct == .no,
      query.orderBy.allSatisfy({ Self.isColumn($0.expression) }),
      QueryWalker.outerRelations(of: query, rangeTable).isEmpty, rewriter.colocation(of: query) == nil,
      let loops = NestedLoops(
        query, demand: .result(isExistence: false, stopsEarly: !isRoot), rewriter, predicates: predicates),
      // A product is too large to sort.
      loops.order.dropFirst().allSatisfy({ loops.conjuncts(on: $0).contains(where: Self.equatesColumns) }),
      let first = leadingTable(loops, isRoot: isRoot)
    else { return nil }
    let order = [first] + loops.order.filter { $0 != first }
    let keys = order.enumerated().map { place, id -> [SortKey] in
      let conditions = (predicates[id] ?? []) + loops.conjuncts(on: id)
      let scan = ScanOrder(id, conditions, unread: Set(order[place...]), rangeTable, rewriter.image)
      return scan?.keys(after: query.orderBy, reading: nil) ?? []
    }
    guard keys.contains(where: { !$0.isEmpty }), let key = primaryKey(of: first) else { return nil }
    // `ScanOrder` omits columns that have one value, but `NarrowingPlanner` needs a whole key.
    let sorted = (query.orderBy + keys[0]).map(\.expression)
    let leading = keys[0] + key.filter { !sorted.contains($0.expression) }
    guard leading.allSatisfy({ $0.type.isMergedAsStored }) else { return nil }
    var result = query
    result.orderBy += leading
    // Before left joins, a lookup fetches just the LIMIT, unless the order names the joined tables.
    let fetchesLimit = !isRoot && loops.searches.contains { $0.first != nil && $0.first?.paging == nil }
    if !fetchesLimit { result.orderBy += keys.dropFirst().joined() }
    return result
  }

  /// The table of which only the first rows are fetched. nil if an order would prevent that.
  private func leadingTable(_ loops: NestedLoops, isRoot: Bool) -> Int? {
    if let key = loops.query.orderBy.first { return key.expression.relations.first }
    if isRoot { return loops.query.ownRelations.first }
    return loops.searches.allSatisfy { $0.first == nil || $0.relation == loops.order[0] } ? loops.order[0] : nil
  }

  private func primaryKey(of id: Int) -> [SortKey]? {
    ScanOrder(id, [], unread: [id], rangeTable, rewriter.image)?.keys(after: [], reading: nil)
  }

  private static func isColumn(_ value: TypedExpression) -> Bool { if case .column = value { true } else { false } }

  private static func equatesColumns(_ condition: TypedExpression) -> Bool {
    guard case .call(let call) = condition else { return false }
    return call.signature.isNativeEquality && call.arguments.allSatisfy { isColumn($0.unwrapped) }
  }
}
