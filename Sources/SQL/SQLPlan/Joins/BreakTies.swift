import SQLTypes

/// Completes the order of a query under LIMIT by the keys of its tables, so that pages read with OFFSET neither repeat nor skip rows.
///
/// Otherwise the order depends on how many rows are fetched, and so on the LIMIT.
struct BreakTies {
  let rewriter: Rewriter
  let predicates: [Int: [TypedExpression]]
  /// See `MergeSubqueries`.
  let shared: Set<Int>
  /// If so, `KeepScanOrder` has already ordered everything but groups.
  let isMySQL: Bool
  private var rangeTable: RangeTable { rewriter.rangeTable }

  func apply(to given: Query) -> Query {
    let root = orderingGroups(of: given) ?? given
    let stops = EarlyStops(rewriter: rewriter, predicates: predicates)
    guard !isMySQL, case let limited = stops.queriesUnderLimit(in: root), !limited.isEmpty else { return root }
    return rewriter.rewrite(root) { query, isRoot in
      limited.contains(query) ? orderingRows(of: query, hasPrefix: isRoot && query.allowsPrefix) : nil
    }
  }

  /// SQLite returns groups in the order of GROUP BY, and `Paging` follows that. Only a prefix needs it written out.
  private func orderingGroups(of root: Query) -> Query? {
    guard case .select(let select) = root.body, !select.groupBy.isEmpty, select.distinct == .no, root.limit != nil,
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
        result.orderBy += (isMySQL ? groups : key).filter { !sorted.contains($0.expression) }
        return result
      }
    }
    return nil
  }

  private func orderingRows(of query: Query, hasPrefix: Bool) -> Query? {
    guard case .select(var select) = query.body, !select.isGrouped, [.no, .all].contains(select.distinct),
      query.ownRelations.count > (select.hasWindows ? 0 : 1), QueryWalker.outerRelations(of: query, rangeTable).isEmpty,
      case let colocation = rewriter.colocation(of: query),
      colocation == nil || !hasPrefix && colocation?.drivers != [],
      let loops = NestedLoops(
        query, demand: .result(isExistence: false, stopsEarly: !hasPrefix), rewriter, predicates: predicates)
    else { return nil }
    let paging = loops.searches.first?.first?.paging
    let isPlain = select.distinct == .no && !select.hasWindows && query.limit != nil
    let sorted = select.hasWindows ? paging?.order ?? [] : query.orderBy
    guard paging != nil || hasPrefix || isPlain && colocation == nil,
      sorted.allSatisfy({ Self.isColumn($0.expression) }),
      let first = sorted.first?.expression.relations.first ?? leadingTable(loops, hasPrefix: hasPrefix),
      isEquijoin(loops, from: first), let (leading, joined) = keys(of: loops, from: first, after: sorted)
    else { return nil }
    var result = query
    if isPlain {
      // Before left joins, a lookup fetches just the LIMIT, unless the order names the joined tables.
      let fetchesLimit = !hasPrefix && loops.searches.contains { $0.first != nil && $0.first?.paging == nil }
      result.orderBy += leading + (fetchesLimit ? [] : joined)
      return result
    }
    // Otherwise all rows are fetched, whatever the LIMIT.
    guard select.from.filterable.contains(first),
      !hasPrefix || leading.isEmpty || sorted.allSatisfy({ $0.expression.relations == [first] })
    else { return nil }
    if select.distinct == .all, !select.hasWindows {
      let unsorted = select.targets.filter { target in !sorted.contains { $0.expression == target } }
      guard !unsorted.isEmpty else { return nil }
      if leading.allSatisfy({ unsorted.contains($0.expression) }), unsorted.allSatisfy(\.isPushable) {
        let others = unsorted.filter { !$0.relations.isSubset(of: [first]) }
        result.orderBy += leading + others.map { SortKey(expression: $0, isDescending: false, nullsFirst: true) }
        return result
      }
    }
    // No LIMIT bounds this sort, so the join must not multiply the rows of two tables.
    let conditions = loops.order.flatMap { (predicates[$0] ?? []) + loops.conjuncts(on: $0) }
    let scans = loops.order.map { ScanOrder($0, conditions, unread: [$0], rangeTable, rewriter.image) }
    guard scans.count(where: { $0?.findsOneRow != true }) <= 1,
      shared.isDisjoint(with: loops.order)
    else { return nil }
    select.rowOrder = sorted + leading + joined
    return query.with(select)
  }

  /// The table of which only the first rows are fetched. nil if an order would prevent that.
  private func leadingTable(_ loops: NestedLoops, hasPrefix: Bool) -> Int? {
    if hasPrefix { return loops.query.ownRelations.first }
    return loops.searches.allSatisfy { $0.first == nil || $0.relation == loops.order[0] } ? loops.order[0] : nil
  }

  /// A product is too large to sort. An equality with an expression leads from one table to the other, but not back.
  private func isEquijoin(_ loops: NestedLoops, from first: Int) -> Bool {
    loops.order.dropFirst().allSatisfy { id in
      loops.conjuncts(on: id).contains {
        guard case .call(let call) = $0, call.signature.isNativeEquality else { return false }
        return call.arguments.allSatisfy { Self.isColumn($0.unwrapped) }
          || first == loops.order[0] && $0.relations.count > 1
      }
    }
  }

  /// The keys of the first table and those of the others. nil if there are no ties, or no key can break them.
  private func keys(of loops: NestedLoops, from first: Int, after sorted: [SortKey]) -> ([SortKey], [SortKey])? {
    let order = [first] + loops.order.filter { $0 != first }
    let keys = order.enumerated().map { place, id -> [SortKey] in
      let conditions = (predicates[id] ?? []) + loops.conjuncts(on: id)
      let scan = ScanOrder(id, conditions, unread: Set(order[place...]), rangeTable, rewriter.image)
      return scan?.keys(after: sorted, reading: nil) ?? []
    }
    guard keys.contains(where: { !$0.isEmpty }),
      let key = ScanOrder(first, [], unread: [first], rangeTable, rewriter.image)?.keys(after: [], reading: nil)
    else { return nil }
    // `ScanOrder` omits columns that have one value, but `NarrowingPlanner` needs a whole key.
    let known = (sorted + keys[0]).map(\.expression)
    let leading = keys[0] + key.filter { !known.contains($0.expression) }
    return leading.allSatisfy(\.type.isMergedAsStored) ? (leading, Array(keys.dropFirst().joined())) : nil
  }

  private static func isColumn(_ value: TypedExpression) -> Bool { if case .column = value { true } else { false } }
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
