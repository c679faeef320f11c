import Metadata
import SQLTypes

/// Sorts the rows of a SELECT by the keys of its tables (`TieKeys`), wherever their order must not depend on how they are fetched.
///
/// - Under LIMIT, so that pages read with OFFSET neither repeat nor skip rows. The number of fetched rows depends on the LIMIT.
/// - In MySQL's dialect, wherever a client sees the order of a scan (`ShownOrders`), so that a split does not change it.
///
/// The keys follow the index that a shard reads, so shards need not sort. A join that is too costly to sort gets `SortedLoops`.
struct CompleteOrder: RewriteRule {
  static let scope = RuleScope.root

  private let rewriter: Rewriter
  private let facts: QueryFacts
  private let hasPages: Bool
  private let keepsScans: Bool
  private let isRepeatable: Bool
  private var rangeTable: RangeTable { rewriter.rangeTable }
  private var predicates: [Int: [TypedExpression]] { facts.collector.predicates }
  private var firstRows: FirstRows { FirstRows(rewriter: rewriter) }
  private var sortedLoops: SortedLoops {
    SortedLoops(rewriter: rewriter, predicates: predicates, shared: facts.collector.shared)
  }

  init?(_ context: RuleContext) {
    (rewriter, facts) = (context.rewriter, context.facts)
    hasPages = facts.parts.hasLimit && !facts.identifiesRows
    keepsScans =
      facts.isMySQL
      && (facts.parts.isVolatile || hasPages && facts.hasSubqueries
        || facts.readsTable(where: rewriter.image.isDivided))
    guard !facts.parts.tables.isEmpty, hasPages || keepsScans else { return nil }
    isRepeatable = facts.isRepeatable
  }

  func apply(to given: Query) -> Query? {
    let root = hasPages && isRepeatable ? sortingGroups(of: given) ?? given : given
    let stops = EarlyStops(rewriter: rewriter, predicates: predicates)
    var (shown, limited, recursive) = (ShownOrders(rewriter), Set<Query>(), Set<Query>())
    let ordered = rewriter.rewrite(root) { query, isRoot in
      let isShown = keepsScans && shown.includes(query, isRoot: isRoot)
      if hasPages { limited.formUnion(stops.limited(by: query)) }
      for table in query.commonTables where keepsScans && table.isRecursive {
        guard case .setOperation(_, _, let start, let term) = table.query.body else { continue }
        recursive.formUnion((start.plainBranches ?? []) + (term.plainBranches ?? [term]))
      }
      guard case .select(let select) = query.body, !query.ownRelations.isEmpty else { return nil }
      guard !recursive.contains(query) else {
        // SQLite cannot sort the terms of a recursion.
        if rewriter.readsPieces(query) { sortedLoops.sortTables(query.ownRelations[...], ties(select)) }
        return nil
      }
      let isPaged = limited.contains(query) && mayPage(query, in: root)
      let rows = sortingRows(of: query, select, isShown: isShown, isPaged: isPaged, isRoot: isRoot) ?? query
      return keepsScans ? sortingWithinGroups(of: rows, isShown: isShown) ?? rows : rows
    }
    guard !limited.isEmpty else { return ordered }
    return sortedLoops.sortingPagedParts(of: ordered, limited: stops.queriesUnderLimit(in: ordered))
  }

  /// nil if the order is complete already, or does not matter.
  private func sortingRows(of query: Query, _ select: Select, isShown: Bool, isPaged: Bool, isRoot: Bool) -> Query? {
    if isShown, let result = joiningFromPage(query, select) { return result }
    guard !select.isGrouped else { return nil }
    var scanned: Query?
    if isShown {
      if needsWholeScan(query, select), let result = overWholeScan(query, select) { return result }
      let sorted = select.hasWindows ? select.wantedOrder(in: query) : query.orderBy
      if select.distinct != .no, !select.hasWindows {
        scanned = sortingByFirstRows(query, select)
      } else if case let keys = scanKeys(query, select, after: sorted), !keys.isEmpty {
        scanned = sorting(query, select, by: keys, after: sorted, isRoot: isRoot)
      }
    }
    guard isPaged, scanned == nil || !query.ownRelations.allSatisfy({ hasKey($0) || hasOneRow($0) }) else {
      return scanned
    }
    return sortingPage(of: query, select, hasPrefix: isRoot && query.allowsPrefix) ?? scanned
  }

  /// SQLite may ignore the ORDER BY of a subquery without LIMIT. Windows and DISTINCT get their rows before ORDER BY does.
  private func sorting(_ query: Query, _ select: Select, by keys: [SortKey], after sorted: [SortKey], isRoot: Bool)
    -> Query?
  {
    var (query, select) = (query, select)
    if !select.hasWindows, select.distinct == .no, isRoot || query.limit != nil || !sorted.isEmpty {
      query.orderBy += keys
      return query
    }
    select.rowOrder = sorted + keys
    return isShared(query) ? nil : query.with(select)
  }

  private func ties(_ select: Select, _ loops: NestedLoops? = nil) -> TieKeys {
    TieKeys(rewriter: rewriter, select: select) { (predicates[$0] ?? []) + (loops?.conjuncts(on: $0) ?? []) }
  }

  /// See `MergeSubqueries`.
  private func isShared(_ query: Query) -> Bool { !facts.collector.shared.isDisjoint(with: query.ownRelations) }

  private func table(_ id: Int) -> TableDefinition? {
    if case .table(let table) = rangeTable[id].source { table } else { nil }
  }

  private func hasKey(_ id: Int) -> Bool { table(id).flatMap { rewriter.image.rowKey(of: $0.id) } != nil }

  private func hasOneRow(_ id: Int) -> Bool {
    if case .subquery(let inner) = rangeTable[id].source { inner.hasOneRowAtMost } else { false }
  }

  // MARK: Pages

  private func mayPage(_ query: Query, in root: Query) -> Bool {
    // A sort computes more rows than the LIMIT takes, with their effects.
    if !isRepeatable, case let parts = QueryParts(of: query, rangeTable), parts.mustStayLocal || parts.isVolatile {
      return false
    }
    // Shards may run a correlated subquery with its outer query. One that takes any row should not sort.
    return QueryWalker.outerRelations(of: query, rangeTable).isEmpty
      || !(query.hasOneRowAtMost && query.orderBy.isEmpty) && rewriter.colocation(of: root) == nil
  }

  /// SQLite returns groups in the order of GROUP BY, and `Paging` follows that. Only a prefix needs it written out.
  private func sortingGroups(of root: Query) -> Query? {
    guard case .select(let select) = root.body, !select.groupBy.isEmpty, [.no, .all].contains(select.distinct),
      root.limit != nil, root.allowsPrefix, root.orderBy.allSatisfy(\.expression.isColumn),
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
        let joined = groups.filter { $0.isMergedColumn(of: root.ownRelations.filter { $0 != id }) }
        var result = root
        result.orderBy += (facts.isMySQL ? groups : key + joined).filter { !sorted.contains($0.expression) }
        return result
      }
    }
    return nil
  }

  /// Sorts the joined rows if the query sorts anyway, or if that is cheap. nil if the LIMIT cannot change their order.
  private func sortingPage(of query: Query, _ select: Select, hasPrefix: Bool) -> Query? {
    guard fetchDependsOnLimit(query, select, hasPrefix: hasPrefix) else { return nil }
    let loops = NestedLoops(
      query, demand: .result(isExistence: false, stopsEarly: !hasPrefix), rewriter, predicates: predicates)
    let cut = loops?.searches.first { $0.first != nil }
    if select.distinct == .all, !select.hasWindows, isGroupedByShards(query) {
      return cut == nil && query.orderBy.isEmpty ? nil : query.breakingTies(by: select.targets)
    }
    let ties = ties(select, loops)
    let sorted = (select.hasWindows ? cut?.first?.paging?.order ?? [] : query.orderBy)
      .filter { !$0.expression.isRowIndependent }
    var first = cut?.relation ?? query.ownRelations[0]
    if cut == nil, let key = sorted.first?.expression {
      guard let id = key.relations.min(), let table = rewriter.pathPlanner.table(id, rangeTable),
        key.isColumn || table.isIndexed(key)
      else { return nil }
      first = id
    }
    // Otherwise all rows are fetched, whatever the LIMIT.
    guard select.from.filterable.contains(first),
      cut != nil || hasPrefix || !select.hasWindows && select.distinct == .no || table(first) == nil
        || select.hasWindows && loops?.multiplyingTables.isEmpty == false
    else { return nil }
    guard let loops else { return sorting(query, ties, order: query.ownRelations, from: first, after: sorted) }
    if let cut, cut.first?.paging == nil, !hasPrefix {
      // Before left joins, a lookup fetches just the LIMIT, unless the order names the joined tables.
      var result = query
      result.orderBy += ties.keys(first, unread: loops.order, after: sorted)
      sortedLoops.sortTables(loops.order.dropFirst(), ties)
      return result
    }
    // In MySQL's dialect, a join begins with the same table as after a split.
    if cut == nil, !hasPrefix || facts.isMySQL, sorted.isEmpty { first = loops.order[0] }
    if sorted.isEmpty, let id = sortedLoops.tableThatSearchesSubquery(loops), select.from.filterable.contains(id),
      let result = sorting(query, ties, order: loops.order, from: id, after: [])
    {
      return result
    }
    if !sorted.isEmpty || (hasPrefix || first == loops.order[0]) && sortedLoops.isCheapToSort(loops, ties, from: first),
      let result = sorting(query, ties, order: loops.order, from: first, after: sorted)
    {
      return result
    }
    guard query.ownRelations.count > 1 else { return nil }
    let start = first == query.ownRelations[0] || !sorted.isEmpty ? first : loops.order[0]
    return sortedLoops.fixing(loops, from: start, ties, sortsFirst: sorted.isEmpty)
  }

  /// False if shards decide the order by themselves, or if the query needs all rows.
  private func fetchDependsOnLimit(_ query: Query, _ select: Select, hasPrefix: Bool) -> Bool {
    guard [.no, .all].contains(select.distinct), query.ownRelations.contains(where: { table($0) != nil }),
      !isShared(query)
    else { return false }
    let isScan =
      query.ownRelations.count == 1 && query.orderBy.isEmpty && select.distinct == .no && !select.hasWindows
      && select.condition?.hasSubquery != true
    let mayHavePages = !hasPrefix || select.distinct == .all && !query.orderBy.isEmpty
    return !isScan && rewriter.colocation(of: query).map { mayHavePages && !$0.drivers.isEmpty } ?? true
  }

  /// Shards then return no key for a row, so only its values can order it.
  private func isGroupedByShards(_ query: Query) -> Bool {
    let copy = Rewriter(
      rangeTable: rangeTable, image: rewriter.image, rules: rewriter.rules, paths: rewriter.pathPlanner)
    return copy.rules.contains(.splitAggregates) && SplitAggregates(rewriter: copy).apply(to: query) != nil
  }

  /// nil if the first table has no keys.
  private func sorting(_ query: Query, _ ties: TieKeys, order: [Int], from first: Int, after sorted: [SortKey])
    -> Query?
  {
    guard table(first) != nil else { return nil }
    let (select, others) = (ties.select, order.filter { $0 != first })
    let joined = others.indices.flatMap { ties.keys(others[$0], unread: others[$0...], after: sorted) }
    guard !(ties.keys(first, unread: order, after: sorted) + joined).isEmpty else { return query }
    guard let leading = ties.leading(first, after: sorted) else { return nil }
    if select.distinct == .all, !select.hasWindows {
      guard !Set(select.targets).isSubset(of: sorted.map(\.expression)) else { return query }
      if leading.allSatisfy({ select.targets.contains($0.expression) }), select.targets.allSatisfy(\.isPushable) {
        var result = query
        result.orderBy += leading
        return result.breakingTies(by: select.targets.filter { !$0.relations.isSubset(of: [first]) })
      }
    }
    return sorting(query, select, by: leading + joined, after: sorted, isRoot: false)
  }

  // MARK: Scans in MySQL's dialect

  /// The order of nested loops over FROM, as far as its tables have primary keys. Empty if shards give that order anyway.
  ///
  /// - Parameter isWhole: see `ScanOrder`.
  private func scanKeys(_ query: Query, _ select: Select, after sorted: [SortKey], isWhole: Bool = false) -> [SortKey] {
    // The compute node draws the values of `RAND(seed)`, and its copy of a table has no index for ORDER BY to follow.
    let (tables, draws) = (
      query.ownRelations.compactMap(table), query.ownExpressions.contains(where: \.drawsFromSeries)
    )
    guard draws || tables.contains(where: rewriter.image.isDivided) else { return [] }
    let order = loopOrder(query, select, sortedBy: sorted.first)
    guard let first = order.first, let table = table(first) else { return [] }
    let join = FlatJoin(select)
    let ties = TieKeys(rewriter: rewriter, select: select, usedColumns: facts.parts.usedColumns, isWhole: isWhole) {
      id in
      (join?.conjuncts ?? select.condition?.conjuncts ?? []) + (join?.padded ?? []).compactMap { $0 == id ? $1 : nil }
    }
    let keyed = order.indices.prefix { hasKey(order[$0]) }
    let keys = keyed.flatMap { ties.keys(order[$0], unread: order[$0...], after: sorted) }
    let needsKeys = draws || tables.contains(where: rewriter.image.hasPieces)
    guard let partitioning = table.partitioning else { return needsKeys ? keys : [] }
    let scan = keyed.isEmpty ? nil : ties.scan(first, unread: order, after: sorted)
    let merges = scan?.mergesPartitions(of: table, reading: facts.parts.usedColumns[first] ?? []) == true
    let showsPartitions =
      partitioning.strategy != .hash && order.count == 1
      && (select.isGrouped || draws || sorted.isEmpty && !select.hasWindows && mayOrderPartitions(query, select))
    if showsPartitions, !merges, let key = PartitionOrder.key(of: first, rewriter) {
      return [key] + (select.isGrouped ? ties.keys(first, unread: order, after: sorted) : keys)
    }
    // Clients that page by `key > last LIMIT n` rely on the merge.
    let isPaged = facts.parts.hasLimit && sorted.isEmpty && !select.isGrouped
    return needsKeys || merges && (showsPartitions || isPaged) ? keys : []
  }

  /// The relations that can have several rows. An inner join begins with the table of its first sort key, whose index can then serve it.
  private func loopOrder(_ query: Query, _ select: Select, sortedBy key: SortKey?) -> [Int] {
    let (relations, preserved) = (query.ownRelations.filter { !hasOneRow($0) }, select.from.filterable)
    var inner = relations.filter(preserved.contains)
    if inner.count > 1, !select.isOrdered {
      let loops =
        OrderJoins(shards: facts.shards(rangeTable, rewriter.image)).apply(to: query)?.ownRelations
        ?? NestedLoops(query, demand: .allRows, rewriter, predicates: predicates)?.order ?? inner
      inner = (inner.filter { key?.expression.relations == [$0] } + loops.filter(inner.contains)).withoutRepeats
    }
    return inner + relations.filter { !preserved.contains($0) }
  }

  /// Clients page by `t JOIN (SELECT id … ORDER BY … LIMIT …) page`, and expect the rows in the order of the subquery.
  private func joiningFromPage(_ query: Query, _ select: Select) -> Query? {
    guard query.ownRelations.count > 1, query.orderBy.isEmpty, select.distinct == .no, !select.hasWindows,
      !query.hasOrderedEffects, !isShared(query), let page = query.ownRelations.first(where: { table($0) == nil }),
      case .subquery(let source) = rangeTable[page].source, source.limit != nil, !source.hasOneRowAtMost,
      !select.isGrouped || query.ownExpressions.flatMap(\.aggregates).contains(where: \.isList),
      let loops = NestedLoops(query, demand: .allRows, rewriter, predicates: predicates), loops.order[0] == page
    else { return nil }
    return sortedLoops.fixing(loops, from: page, ties(select, loops), sortsFirst: false)
  }

  /// Under LIMIT, only a merge can follow `PartitionOrder` and still stop early.
  private func mayOrderPartitions(_ query: Query, _ select: Select) -> Bool {
    let parts = facts.parts
    guard parts.hasLimit, !facts.identifiesRows else { return !facts.identifiesRows }
    return !facts.hasSubqueries && !parts.mustStayLocal && !parts.isVolatile && select.distinct == .no
      && query.allowsPrefix && SharedValues(select, query) == nil
  }

  /// Whether values depend on the order of the rows before ORDER BY sorts them.
  private func needsWholeScan(_ query: Query, _ select: Select) -> Bool {
    guard !isShared(query) else { return false }
    if query.hasOrderedEffects {
      return query.orderBy.isEmpty || query.ownExpressions.contains(where: \.drawsFromSeries)
    }
    // DISTINCT takes sort keys that it does not show from the first of the equal rows.
    guard select.distinct == .all else { return false }
    var grouped = select
    grouped.groupBy = select.targets
    let hidden = query.orderBy.map(\.expression).filter { !select.targets.contains($0) }
    return !firstRows.fixedInGroups(grouped).isSuperset(of: rangeTable.columns(in: hidden, of: Set(query.ownRelations)))
  }

  private func overWholeScan(_ query: Query, _ select: Select) -> Query? {
    let keys = scanKeys(query, select, after: select.wantedOrder(in: query), isWhole: true)
    return keys.isEmpty ? nil : rewriter.overSortedRows(query, select, by: keys)
  }

  /// An unsorted DISTINCT returns each row where the scan first meets it. As groups, shards can still reduce the rows.
  private func sortingByFirstRows(_ query: Query, _ select: Select) -> Query? {
    guard query.orderBy.isEmpty, !isShared(query), var grouped = select.distinctAsGroups,
      case let keys = scanKeys(query, select, after: []), let first = keys.first, !PartitionOrder.isKey(first)
    else { return nil }
    var result = query
    result.orderBy = Array(keys.prefix { select.targets.contains($0.expression) })
    if result.orderBy.count < min(keys.count, grouped.groupBy.count), case let next = keys[result.orderBy.count] {
      // A join could then not stop at its LIMIT.
      guard query.limit == nil || query.ownRelations.count == 1 else { return nil }
      let least = TypedExpression.AggregateCall(
        signature: .extreme(next.isDescending ? "max" : "min", of: next.type), arguments: [next.expression],
        isStar: false, isDistinct: false, orderBy: [], type: next.type)
      result.orderBy.append(next.by(.aggregate(least)))
      grouped.hasAggregates = true
    }
    return result.with(grouped)
  }

  /// A list shows the order of its group's rows. The first row gives the columns outside of GROUP BY, and the spelling of equal strings.
  private func sortingWithinGroups(of given: Query, isShown: Bool) -> Query? {
    guard case .select(let written) = given.body, written.rowOrder.isEmpty,
      var select = written.isGrouped ? written : isShown ? written.distinctAsGroups : nil
    else { return nil }
    let query = given.with(select)
    let (calls, wanted) = (query.ownExpressions.flatMap(\.aggregates), select.wantedOrder(in: query))
    let isSorted = select.aggregateOrder(query) != nil
    // A list without ORDER BY may get its rows in the order of another aggregate.
    let sortsAll = !isSorted || select.scansAgainForUnorderedList(query, rangeTable)
    var lists: [TypedExpression: TypedExpression] = [:]
    for call in calls where call.isList && !call.isDistinct && (sortsAll || !call.orderBy.isEmpty) {
      var sorted = call
      sorted.orderBy += scanKeys(query, select, after: call.orderBy.isEmpty ? wanted : call.orderBy)
      if sorted != call { lists[.aggregate(call)] = .aggregate(sorted) }
    }
    guard lists.isEmpty else { return query.mapExpressions { $0.replacing(lists) } }
    // Grouping sets share their subqueries, which cannot name the sorted rows of each.
    guard !isSorted, !isShared(query) || !select.outputs(query).contains(where: \.hasSubquery) else { return nil }
    let (hasColumns, isJoin) = (firstRows.areShown(query, select), query.ownRelations.count > 1)
    if hasColumns && isJoin || query.ownExpressions.contains(where: \.drawsFromSeries) {
      return overWholeScan(query, select)
    }
    let keysVary = isJoin ? firstRows.showsSpelling(query, select) : select.groupBy.contains(where: \.type.isFoldedText)
    // `EarlyStops` replaces the join of a single MIN or MAX.
    let valuesVary = calls.contains(where: \.type.isFoldedText) && !(isJoin && select.groupBy.isEmpty)
    guard hasColumns || isShown && (keysVary || valuesVary) else { return nil }
    select.rowOrder = scanKeys(query, select, after: wanted)
    return select.rowOrder.isEmpty ? nil : query.with(select)
  }
}
