/// Sorts the tables of `PagedSubquery` and `FullJoinStart` by their keys, and fixes the order of their joins. Their rows then have
/// the same order in pages as in the ordinary plan, which takes over at a large OFFSET.
struct StableInputs {
  let rewriter: Rewriter
  let predicates: [Int: [TypedExpression]]
  /// See `MergeSubqueries`.
  let shared: Set<Int>

  func apply(to root: Query) -> Query {
    let limited = EarlyStops(rewriter: rewriter, predicates: predicates).queriesUnderLimit(in: root)
    var branches: [PagedSubquery.Branch] = []
    return rewriter.rewrite(root) { query, _ in
      guard case .select(var select) = query.body else { return nil }
      if let branch = branches.first(where: { query.ownRelations.contains($0.table) }) {
        return sortingTables(of: query.orderBy.isEmpty ? fixingJoins(of: query, for: .pages(branch)) : query)
      }
      guard limited.contains(query) else { return nil }
      if FullJoinStart(query, rewriter, predicates: predicates, shared: shared) != nil {
        select.isOrdered = true
        return sortingTables(of: query.with(select))
      }
      let fixed = select.hasWindows && !select.isGrouped ? fixingJoins(of: query, for: .allRows) : query
      guard let paged = PagedSubquery(fixed, rewriter, shared: shared) else { return nil }
      branches += paged.branches
      return select.isOrdered ? nil : sortingTables(of: fixed)
    }
  }

  private func fixingJoins(of query: Query, for demand: NestedLoops.Demand) -> Query {
    guard query.ownRelations.count > 1, let loops = NestedLoops(query, demand: demand, rewriter, predicates: predicates)
    else { return query }
    // A fixed order must not make a product of tables that SQLite would join by a third.
    let isConnected = loops.order.indices.dropFirst().allSatisfy { place in
      loops.conjuncts(on: loops.order[place]).contains {
        $0.relations.count > 1 && $0.relations.isSubset(of: loops.order[...place])
      }
    }
    return isConnected ? loops.fixed(in: loops.order) : query
  }

  private func sortingTables(of query: Query) -> Query {
    let ties = TieKeys(rewriter: rewriter, select: Select(targets: [])) { predicates[$0] ?? [] }
    for id in query.ownRelations where rewriter.rangeTable[id].scanOrder.isEmpty {
      let keys = ties.keys(id, unread: [id], after: [])
      rewriter.rangeTable.setScanOrder(keys, of: id)
    }
    return query
  }
}
