import SQLTypes

/// Completes the order of a query under LIMIT by the keys of its tables, so that pages read with OFFSET neither repeat nor skip rows.
///
/// Otherwise the order depends on how many rows are fetched, and so on the LIMIT. The joined rows are sorted if the query sorts
/// anyway, or if that is cheap. Any other join reads sorted inputs in a fixed order, so that it can still stop early.
struct BreakTies {
  let rewriter: Rewriter
  let predicates: [Int: [TypedExpression]]
  /// See `MergeSubqueries`.
  let shared: Set<Int>
  /// Set in MySQL's dialect, where joins and groups keep the order that they have on one shard.
  let joins: JoinOrders?
  /// If not, only subqueries without effects are ordered: a sort computes more rows than the LIMIT takes.
  let isRepeatable: Bool
  private var rangeTable: RangeTable { rewriter.rangeTable }

  func apply(to given: Query) -> Query? {
    let root = isRepeatable ? orderingGroups(of: given) ?? given : given
    let stops = EarlyStops(rewriter: rewriter, predicates: predicates)
    guard case let limited = stops.queriesUnderLimit(in: root), !limited.isEmpty else { return root }
    let ordered = rewriter.rewrite(root) { query, isRoot in
      !query.ownRelations.isEmpty && limited.contains(query) && mayOrder(query, in: root)
        ? orderingRows(of: query, hasPrefix: isRoot && query.allowsPrefix) : nil
    }
    return orderingParts(of: ordered, limited: stops.queriesUnderLimit(in: ordered))
  }

  private func mayOrder(_ query: Query, in root: Query) -> Bool {
    if !isRepeatable, case let parts = QueryParts(of: query, rangeTable), parts.mustStayLocal || parts.isVolatile {
      return false
    }
    // Shards may run a correlated subquery with its outer query. One that takes any row should not sort.
    return QueryWalker.outerRelations(of: query, rangeTable).isEmpty
      || !(query.hasOneRowAtMost && query.orderBy.isEmpty) && rewriter.colocation(of: root) == nil
  }

  /// SQLite returns groups in the order of GROUP BY, and `Paging` follows that. Only a prefix needs it written out.
  private func orderingGroups(of root: Query) -> Query? {
    guard case .select(let select) = root.body, !select.groupBy.isEmpty, [.no, .all].contains(select.distinct),
      root.limit != nil,
      root.allowsPrefix, root.orderBy.allSatisfy({ Self.isColumn($0.expression) }),
      root.ownRelations.count > 1 || rewriter.colocation(of: root) == nil
    else { return nil }
    let (sorted, groups) = (root.orderBy.map(\.expression), select.groupOrder(in: root))
    for id in root.ownRelations where select.from.filterable.contains(id) && sorted.allSatisfy({ $0.relations == [id] })
    {
      guard let table = TableEstimates(id, rangeTable, rewriter.image) else { continue }
      for index in table.indexes where index.isAlwaysUnique {
        let key = index.parts.compactMap { part in groups.first { table.column($0.expression) == part.column - 1 } }
        guard key.count == index.parts.count,
          index.parts.allSatisfy({ rangeTable[id].columns[$0.column - 1].isNotNull })
        else { continue }
        guard !key.allSatisfy({ sorted.contains($0.expression) }) else { return nil }
        var result = root
        let joined = groups.filter { $0.isMergedColumn(of: root.ownRelations.filter { $0 != id }) }
        result.orderBy += (joins == nil ? key + joined : groups).filter { !sorted.contains($0.expression) }
        return result
      }
    }
    return nil
  }

  private func orderingRows(of query: Query, hasPrefix: Bool) -> Query? {
    guard case .select(let select) = query.body, needsOrder(query, select, hasPrefix: hasPrefix) else { return nil }
    let loops = NestedLoops(
      query, demand: .result(isExistence: false, stopsEarly: !hasPrefix), rewriter, predicates: predicates)
    let cut = loops?.searches.first { $0.first != nil }
    if select.distinct == .all, !select.hasWindows, isGroupedByShards(query) {
      return cut == nil && query.orderBy.isEmpty ? nil : sorting(query, by: select.targets)
    }
    let ties = TieKeys(rewriter: rewriter, select: select) { (predicates[$0] ?? []) + (loops?.conjuncts(on: $0) ?? []) }
    let sorted = (select.hasWindows ? cut?.first?.paging?.order ?? [] : query.orderBy)
      .filter { !$0.expression.isRowIndependent }
    let preferred = preferredStart(query, select)
    var first = cut?.relation ?? preferred
    if cut == nil, let key = sorted.first {
      guard let id = key.expression.relations.min(),
        let table = rewriter.pathPlanner.table(id, rangeTable),
        Self.isColumn(key.expression) || table.isIndexed(key.expression)
      else { return nil }
      first = id
    }
    // Otherwise all rows are fetched, whatever the LIMIT.
    guard select.from.filterable.contains(first),
      cut != nil || hasPrefix || !select.hasWindows && select.distinct == .no || !isTable(first)
        || select.hasWindows && loops?.multiplyingTables.isEmpty == false
    else { return nil }
    guard let loops else { return sorting(query, ties, order: query.ownRelations, from: first, after: sorted) }
    if let cut, cut.first?.paging == nil, !hasPrefix {
      // Before left joins, a lookup fetches just the LIMIT, unless the order names the joined tables.
      var result = query
      result.orderBy += ties.keys(first, unread: loops.order, after: sorted)
      sortInputs(loops.order.dropFirst(), ties)
      return result
    }
    if cut == nil, !hasPrefix, sorted.isEmpty { first = loops.order[0] }
    if sorted.isEmpty, let table = tableThatSearchesSubquery(loops), select.from.filterable.contains(table),
      let result = sorting(query, ties, order: loops.order, from: table, after: [])
    {
      return result
    }
    if !sorted.isEmpty || isCheapToSort(loops, ties, from: first) && (hasPrefix || first == loops.order[0]),
      let result = sorting(query, ties, order: loops.order, from: first, after: sorted)
    {
      return result
    }
    guard query.ownRelations.count > 1 else { return nil }
    let order = joinOrder(loops, from: first == preferred || !sorted.isEmpty ? first : loops.order[0])
    if sorted.isEmpty { sortInput(order[0], by: ties.leading(order[0], after: []) ?? []) }
    sortInputs(order.dropFirst(), ties)
    return loops.fixed(in: order)
  }

  private func preferredStart(_ query: Query, _ select: Select) -> Int {
    let own = query.ownRelations
    return own.allSatisfy(isTable)
      ? joins?.order(of: own, in: select, sortedBy: nil, rangeTable).first ?? own[0] : own[0]
  }

  /// False if shards decide the order by themselves, or if the query needs all rows.
  private func needsOrder(_ query: Query, _ select: Select, hasPrefix: Bool) -> Bool {
    guard !select.isGrouped, [.no, .all].contains(select.distinct), select.rowOrder.isEmpty,
      query.ownRelations.contains(where: isTable), shared.isDisjoint(with: query.ownRelations)
    else { return false }
    let isScan =
      query.ownRelations.count == 1 && query.orderBy.isEmpty && select.distinct == .no && !select.hasWindows
      && select.condition?.hasSubquery != true
    let mayHavePages = !hasPrefix || select.distinct == .all && !query.orderBy.isEmpty
    return !isScan && rewriter.colocation(of: query).map { mayHavePages && !$0.drivers.isEmpty } ?? true
  }

  // MARK: Sorting the joined rows

  /// Shards then return no key for a row, so only its values can order it.
  private func isGroupedByShards(_ query: Query) -> Bool {
    let copy = Rewriter(
      rangeTable: rangeTable, image: rewriter.image, rules: rewriter.rules, paths: rewriter.pathPlanner)
    return copy.rules.contains(.splitAggregates)
      && SplitAggregates(rewriter: copy).apply(to: query) != nil
  }

  private func sorting(_ query: Query, by values: [TypedExpression]) -> Query {
    var result = query
    result.orderBy += values.filter { !$0.isRowIndependent && !query.orderBy.map(\.expression).contains($0) }
      .map(SortKey.init(ascending:))
    return result
  }

  /// nil if the first table has no keys.
  private func sorting(_ query: Query, _ ties: TieKeys, order: [Int], from first: Int, after sorted: [SortKey])
    -> Query?
  {
    guard isTable(first) else { return nil }
    let others = order.filter { $0 != first }
    let joined = others.indices.flatMap { ties.keys(others[$0], unread: others[$0...], after: sorted) }
    guard !(ties.keys(first, unread: order, after: sorted) + joined).isEmpty else { return query }
    guard let leading = ties.leading(first, after: sorted) else { return nil }
    var (result, select) = (query, ties.select)
    if !select.hasWindows {
      if select.distinct == .no, query.limit != nil || !sorted.isEmpty {
        result.orderBy += leading + joined
        return result
      }
      if select.distinct == .all {
        guard !Set(select.targets).isSubset(of: sorted.map(\.expression)) else { return query }
        if leading.allSatisfy({ select.targets.contains($0.expression) }), select.targets.allSatisfy(\.isPushable) {
          result.orderBy += leading
          return sorting(result, by: select.targets.filter { !$0.relations.isSubset(of: [first]) })
        }
      }
    }
    select.rowOrder = sorted + leading + joined
    return query.with(select)
  }

  /// The table by whose computed values a leading subquery is joined. `LateralKeys` may put it first, so no order of loops is fixed.
  private func tableThatSearchesSubquery(_ loops: NestedLoops) -> Int? {
    guard case .subquery(let source) = rangeTable[loops.order[0]].source, source.plainBranches != nil,
      !QueryParts(of: source, rangeTable).tables.isEmpty
    else { return nil }
    let sides = loops.conjuncts(on: loops.order[0]).filter(Self.isJoin).flatMap(\.children)
    return sides.filter { !Self.isColumn($0.unwrapped) }.compactMap { $0.relations.min() }.first(where: isTable)
  }

  /// Whether equalities lead from the table to all others, and do not multiply the rows of two tables.
  private func isCheapToSort(_ loops: NestedLoops, _ ties: TieKeys, from first: Int) -> Bool {
    let conditions = loops.order.flatMap(ties.conditions)
    let multiplying = loops.order.count {
      rewriter.paths(of: $0, where: conditions)?.findsOneRow(before: []) == false
    }
    return multiplying <= 1
      && loops.order.dropFirst().allSatisfy { id in
        // An equality with an expression leads from one table to the other, but not back.
        loops.conjuncts(on: id).contains { first == loops.order[0] ? Self.isJoin($0) : Self.isJoinOfColumns($0) }
      }
  }

  // MARK: Joining sorted inputs

  /// Begins with this relation unless a lookup needs another start. A table that an equality reaches precedes a product.
  private func joinOrder(_ loops: NestedLoops, from first: Int) -> [Int] {
    let isFree =
      !loops.searches.contains { $0.relation == first && !$0.conjuncts.isEmpty }
      || loops.searches.allSatisfy { search in
        search.first == nil
          && search.conjuncts.allSatisfy { Self.isJoinOfColumns($0) && $0.relations.allSatisfy(isTable) }
      }
    var order = [isFree ? first : loops.order[0]]
    while case let pending = loops.order.filter({ !order.contains($0) }), let next = pending.first {
      let reached = pending.first { id in
        (id == next || !loops.followsEarlierEntries(id))
          && loops.conjuncts(on: id).contains { Self.isJoin($0) && $0.relations.isSubset(of: order + [id]) }
      }
      order.append(reached ?? next)
    }
    return order
  }

  /// Gives the rows of `PagedSubquery` and `FirstGroupingSet` the same order in pages as in the ordinary plan.
  private func orderingParts(of root: Query, limited: Set<Query>) -> Query {
    let parts = FirstGroupingSet(rewriter: rewriter, predicates: predicates, shared: shared)
    func sortingTables(of query: Query) -> Query {
      guard case .select(let select) = query.body else { return query }
      let ties = TieKeys(rewriter: rewriter, select: select) { predicates[$0] ?? [] }
      for id in query.ownRelations.prefix(1).compactMap(rewriter.table) + query.ownRelations.dropFirst() {
        sortInputs([id], ties)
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
      if firstSets.contains(query) { return sorting(query, by: select.groupBy) }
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

  private func sortInputs(_ joined: ArraySlice<Int>, _ ties: TieKeys) {
    for (place, id) in zip(joined.indices, joined) {
      guard let table = rewriter.table(behind: id), table == id || !rangeTable[id].isLateral else { continue }
      if table == id {
        sortInput(id, by: ties.keys(id, unread: joined[place...], after: []))
      } else {
        let keys = ties.keysOfPartners(in: id) + rangeTable[table].scanOrder
        rewriter.rangeTable.setScanOrder(keys.withoutRepeats, of: table)
      }
    }
  }

  private func sortInput(_ id: Int, by keys: [SortKey]) {
    if rangeTable[id].scanOrder.isEmpty { rewriter.rangeTable.setScanOrder(keys, of: id) }
  }

  private func isTable(_ id: Int) -> Bool { if case .table = rangeTable[id].source { true } else { false } }

  static func isJoin(_ condition: TypedExpression) -> Bool {
    if case .call(let call) = condition {
      call.signature.isNativeEquality && condition.relations.count > 1
    } else {
      false
    }
  }

  static func isJoinOfColumns(_ condition: TypedExpression) -> Bool {
    isJoin(condition) && condition.children.allSatisfy { isColumn($0.unwrapped) }
  }

  private static func isColumn(_ value: TypedExpression) -> Bool { if case .column = value { true } else { false } }
}

extension BreakTies: RewriteRule {
  static let scope = RuleScope.root

  init?(_ context: RuleContext) {
    let facts = context.facts
    guard facts.parts.hasLimit, !facts.parts.tables.isEmpty, !facts.identifiesRows else { return nil }
    self.init(
      rewriter: context.rewriter, predicates: facts.collector.predicates, shared: facts.collector.shared,
      joins: facts.isMySQL ? facts.joinOrders : nil, isRepeatable: facts.isRepeatable)
  }
}

extension Select {
  /// The order in which SQLite forms the groups. It takes the directions from an ORDER BY of the same length.
  func groupOrder(in query: Query) -> [SortKey] {
    groupBy.enumerated().map {
      let isDescending = query.orderBy.count == groupBy.count && query.orderBy[$0].isDescending
      return SortKey(expression: $1, isDescending: isDescending, nullsFirst: !isDescending)
    }
  }
}
