import SQLTypes

/// Gives a join one order of its rows without a sort, so that it can still stop early: its loops get a fixed order, and the compute
/// node sorts the rows of each table before it joins them.
struct SortedLoops {
  let rewriter: Rewriter
  let predicates: [Int: [TypedExpression]]
  /// See `MergeSubqueries`.
  let shared: Set<Int>
  private var rangeTable: RangeTable { rewriter.rangeTable }

  /// Whether equalities lead from the table to all others, and do not multiply the rows of two tables.
  func isCheapToSort(_ loops: NestedLoops, _ ties: TieKeys, from first: Int) -> Bool {
    let conditions = loops.order.flatMap(ties.conditions)
    let multiplying = loops.order.count {
      rewriter.paths(of: $0, where: conditions)?.findsOneRow(before: []) == false
    }
    return multiplying <= 1
      && loops.order.dropFirst().allSatisfy { id in
        // An equality with an expression leads from one table to the other, but not back.
        loops.conjuncts(on: id).contains { first == loops.order[0] ? $0.isJoin : $0.isJoinOfColumns }
      }
  }

  /// The table by whose computed values a leading subquery is joined. `LateralKeys` may put it first, so no order of loops is fixed.
  func tableThatSearchesSubquery(_ loops: NestedLoops) -> Int? {
    guard case .subquery(let source) = rangeTable[loops.order[0]].source, source.plainBranches != nil,
      !QueryParts(of: source, rangeTable).tables.isEmpty
    else { return nil }
    let sides = loops.conjuncts(on: loops.order[0]).filter(\.isJoin).flatMap(\.children)
    return sides.filter { !$0.unwrapped.isColumn }.compactMap { $0.relations.min() }.first(where: isTable)
  }

  /// Begins with this relation unless a lookup needs another start. A table that an equality reaches precedes a product.
  func fixing(_ loops: NestedLoops, from first: Int, _ ties: TieKeys, sortsFirst: Bool) -> Query {
    let isFree =
      !loops.searches.contains { $0.relation == first && !$0.conjuncts.isEmpty }
      || loops.searches.allSatisfy { search in
        search.first == nil && search.conjuncts.allSatisfy { $0.isJoinOfColumns && $0.relations.allSatisfy(isTable) }
      }
    var order = [isFree ? first : loops.order[0]]
    while case let pending = loops.order.filter({ !order.contains($0) }), let next = pending.first {
      let reached = pending.first { id in
        (id == next || !loops.followsEarlierEntries(id))
          && loops.conjuncts(on: id).contains { $0.isJoin && $0.relations.isSubset(of: order + [id]) }
      }
      order.append(reached ?? next)
    }
    if sortsFirst { sortTable(order[0], by: ties.leading(order[0], after: []) ?? []) }
    sortTables(order.dropFirst(), ties)
    return loops.fixed(in: order)
  }

  /// Gives the rows of `PagedSubquery` and `FirstGroupingSet` the same order in pages as in the ordinary plan.
  func sortingPagedParts(of root: Query, limited: Set<Query>) -> Query {
    let parts = FirstGroupingSet(rewriter: rewriter, predicates: predicates, shared: shared)
    func sortingTables(of query: Query) -> Query {
      guard case .select(let select) = query.body else { return query }
      let ties = TieKeys(rewriter: rewriter, select: select) { predicates[$0] ?? [] }
      for id in query.ownRelations.prefix(1).compactMap(rewriter.table) + query.ownRelations.dropFirst() {
        sortTables([id], ties)
      }
      return query
    }
    var (branches, firstSets) = ([PagedSubquery.Branch](), [Query]())
    return rewriter.rewrite(root) { query, _ in
      guard case .select(let select) = query.body else { return nil }
      if let branch = branches.first(where: { query.ownRelations.contains($0.table) }) {
        return sortingTables(of: query.orderBy.isEmpty ? fixingJoins(of: query, for: .pages(branch)) : query)
      }
      guard limited.contains(query) else { return nil }
      if let first = parts.firstSet(of: query) { firstSets.append(first.set) }
      if firstSets.contains(query) { return query.breakingTies(by: select.groupBy) }
      let isSorted =
        select.hasWindows
        || !query.orderBy.isEmpty && !query.ownRelations.allSatisfy(isTable) && rewriter.readsPieces(query)
      let fixed = isSorted && !select.isGrouped ? fixingJoins(of: query, for: .allRows) : query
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
      let joins = loops.conjuncts(on: loops.order[place]).map(\.relations).filter { $0.count > 1 }
      return joins.isEmpty || joins.contains { $0.isSubset(of: loops.order[...place]) }
    }
    return isConnected ? loops.fixed(in: loops.order) : query
  }

  /// - Parameter joined: in the order of their loops.
  func sortTables(_ joined: ArraySlice<Int>, _ ties: TieKeys) {
    for (place, id) in zip(joined.indices, joined) {
      guard let table = rewriter.table(behind: id), table == id || !rangeTable[id].isLateral else { continue }
      if table == id {
        sortTable(id, by: ties.keys(id, unread: joined[place...], after: []))
      } else {
        let keys = ties.keysOfPartners(in: id) + rangeTable[table].scanOrder
        rewriter.rangeTable.setScanOrder(keys.withoutRepeats, of: table)
      }
    }
  }

  private func sortTable(_ id: Int, by keys: [SortKey]) {
    if rangeTable[id].scanOrder.isEmpty { rewriter.rangeTable.setScanOrder(keys, of: id) }
  }

  private func isTable(_ id: Int) -> Bool { if case .table = rangeTable[id].source { true } else { false } }
}

extension Query {
  /// Appends these values to ORDER BY.
  func breakingTies(by values: [TypedExpression]) -> Query {
    var result = self
    result.orderBy += values.filter { !$0.isRowIndependent && !orderBy.map(\.expression).contains($0) }
      .map(SortKey.init(ascending:))
    return result
  }
}
