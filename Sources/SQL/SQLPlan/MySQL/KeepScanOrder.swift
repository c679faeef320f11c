import SQLTypes

/// MySQL's applications rely on the order of a scan. Wherever a query over split tables shows that order, this writes it out as
/// ORDER BY (`ScanOrder`), so that the rows of the pieces are merged.
struct KeepScanOrder {
  /// The aggregates that show the order of their rows.
  static let lists = ["string_agg", "array_agg"]

  let rewriter: Rewriter
  let joins: JoinOrders
  let usedColumns: [Int: Set<Int>]
  /// See `MergeSubqueries`.
  let shared: Set<Int>
  /// Whether unsplit tables are sorted too.
  let sortsAll: Bool
  /// Whether unsorted scans of partitioned tables are merged too. Clients that page by `key > last LIMIT n` rely on it.
  let mergesPartitions: Bool
  /// Whether an unsorted SELECT of one partitioned table follows `PartitionOrder`. The rows of its groups always do.
  let ordersPartitions: Bool
  private var rangeTable: RangeTable { rewriter.rangeTable }
  var firstRows: FirstRows { FirstRows(rewriter: rewriter) }

  func apply(to root: Query) -> Query? {
    // SQLite cannot sort the terms of a recursion.
    var (walker, recursive) = (QueryWalker(rangeTable: rangeTable), Set<Query>())
    walker.onQuery = {
      for table in $0.commonTables where table.isRecursive {
        if case .setOperation(_, _, _, let term) = table.query.body { recursive.formUnion([table.query, term]) }
      }
    }
    walker.walk(root)
    return rewriter.rewrite(root) { query, isRoot in
      guard recursive.contains(query) else { return ordered(query, isShown: isRoot || query.limit != nil) }
      orderInputs(of: query)
      return nil
    }
  }

  /// ORDER BY cannot express the order of a recursion, or of a join with a subquery. There, each split table is sorted by itself.
  private func orderInputs(of query: Query) {
    if case .setOperation(_, _, let left, let right) = query.body { [left, right].forEach(orderInputs) }
    guard case .select(let select) = query.body else { return }
    let conditions = select.conditions
    for id in query.ownRelations {
      if query.ownRelations.count > 1, case .subquery(let source) = rangeTable[id].source, source.orderBy.isEmpty {
        for branch in source.plainBranches ?? [] where branch.orderBy.isEmpty { orderInputs(of: branch) }
      }
      guard case .table(let table) = rangeTable[id].source, rewriter.image.hasPieces(table) else { continue }
      // Unless the order is fixed: as the inner loop or, if that would find one row, as the outer one.
      let loops = select.isOrdered ? [Set(query.ownRelations.drop { $0 != id })] : [[id], Set(query.ownRelations)]
      let paths = rewriter.paths(of: id, where: conditions, reading: usedColumns[id] ?? [])
      let orders = loops.compactMap { ScanOrder(paths, before: $0)?.keys }
      rewriter.rangeTable.setScanOrder(orders.first { !$0.isEmpty } ?? [], of: id)
    }
  }

  /// - Parameter isShown: whether the order of its own rows matters.
  private func ordered(_ given: Query, isShown: Bool) -> Query {
    var query = given
    // The order also decides which of several equal strings a set operation keeps.
    if case .setOperation(let operation, let isAll, let left, let right) = query.body,
      operation == .union && isAll
        ? isShown && query.orderBy.isEmpty : query.columns.contains(where: \.type.isFoldedText)
    {
      // SQLite ignores an operand's ORDER BY when it removes duplicates.
      let sides = [left, right].map { side in
        let sorted = ordered(side, isShown: true)
        return isAll || sorted == side ? sorted : sorted.fenced
      }
      query.body = .setOperation(operation, isAll: isAll, left: sides[0], right: sides[1])
    }
    if readsSubquery(query) { query = joins.apply(to: query) ?? query }
    guard case .select(let select) = query.body else { return query }
    if readsSubquery(query), groupsShowOrder(query, select) { query = orderingSources(of: query) }
    if select.isGrouped { return orderingGroups(query, select) }
    if sortsByFirstRows(query, select), case let keys = keys(select, after: query.orderBy, isWhole: true), !keys.isEmpty
    {
      return rewriter.overSortedRows(query, select, by: keys)
    }
    let draws = query.ownExpressions.contains(where: \.drawsFromSeries)
    let needsSortedRows = select.hasWindows || draws
    let isComputedInOrder =
      needsSortedRows
      || (select.targets + [select.condition].compactMap(\.self)).contains { $0.isVolatile && $0.mustStayLocal }
    guard isShown || isComputedInOrder else { return query }
    if query.orderBy.isEmpty, query.ownRelations.count == 1 {
      query = mapSources(of: query) { ordered($0, isShown: true) }
    }
    if readsSubquery(query) { orderInputs(of: query) }
    let keys = keys(select, after: query.orderBy)
    if draws, keys.isEmpty, shared.isDisjoint(with: query.ownRelations), case let scan = self.keys(select, after: []),
      !scan.isEmpty
    {
      // ORDER BY has a whole key. If it has only columns, the scan follows it.
      let isScanned = query.orderBy.allSatisfy { if case .column = $0.expression { true } else { false } }
      return rewriter.overSortedRows(query, select, by: isScanned ? query.orderBy : scan)
    }
    guard !keys.isEmpty else { return query }
    guard select.distinct == .no else { return byFirstRows(query, select, keys) }
    if needsSortedRows || isComputedInOrder && query.orderBy.isEmpty,
      shared.isDisjoint(with: query.ownRelations)
    {
      var sorted = select
      let leading = draws || !select.hasWindows ? [] : select.wantedOrder(in: query)
      sorted.rowOrder = leading + self.keys(select, after: leading)
      // `Paging` cannot look into a sorted subquery.
      return draws || query.isVolatile(rangeTable)
        ? rewriter.overSortedRows(query, select, by: sorted.rowOrder) : query.with(sorted)
    }
    query.orderBy += keys
    return query
  }

  /// Whether DISTINCT is sorted by values that differ among equal rows. The row that the scan meets first supplies them.
  private func sortsByFirstRows(_ query: Query, _ select: Select) -> Bool {
    let others = query.orderBy.map(\.expression).filter { !select.targets.contains($0) }
    guard select.distinct == .all, !others.isEmpty, shared.isDisjoint(with: query.ownRelations) else { return false }
    var grouped = select
    grouped.groupBy = select.targets
    return !firstRows.fixedInGroups(grouped).isSuperset(of: rangeTable.columns(in: others, of: Set(query.ownRelations)))
  }

  private func readsSubquery(_ query: Query) -> Bool {
    query.ownRelations.contains { if case .table = rangeTable[$0].source { false } else { true } }
  }

  /// Replaces the subqueries in its FROM, and the entries of its own WITH that FROM names.
  private func mapSources(of given: Query, _ change: (Query) -> Query) -> Query {
    var query = given
    for id in query.ownRelations {
      switch rangeTable[id].source {
      case .subquery(let inner): rewriter.rangeTable.replace(id, .subquery(change(inner)))
      case .commonTable(let common):
        guard let place = query.commonTables.firstIndex(where: { $0.id == common && !$0.isRecursive }) else { continue }
        query.commonTables[place].query = change(query.commonTables[place].query)
      default: break
      }
    }
    return query
  }

  /// Whether the values of its groups or distinct rows depend on the order of their rows.
  private func groupsShowOrder(_ query: Query, _ select: Select) -> Bool {
    if select.distinct == .all, select.targets.contains(where: \.type.isFoldedText) { return true }
    guard select.isGrouped else { return false }
    return select.groupBy.contains(where: \.type.isFoldedText) || firstRows.areShown(query, select)
      || query.ownExpressions.flatMap(\.aggregates).contains {
        Self.lists.contains($0.signature.name) || $0.type.isFoldedText
      }
  }

  /// Makes all entries of its FROM return their rows in the order of a scan.
  private func orderingSources(of query: Query) -> Query {
    orderInputs(of: query)
    return mapSources(of: query, orderingBranches)
  }

  private func orderingBranches(of source: Query) -> Query {
    guard source.orderBy.isEmpty, source.limit == nil else { return source }
    switch source.body {
    case .setOperation(.union, isAll: true, let left, let right):
      var union = source
      union.body = .setOperation(
        .union, isAll: true, left: orderingBranches(of: left), right: orderingBranches(of: right))
      return union
    case .select where source.plainBranches != nil && (source.ownRelations.count == 1 || readsSubquery(source)):
      return orderingSources(of: source)
    case .select(let select) where !select.isGrouped:
      // Without the fence, SQLite ignores the ORDER BY.
      let sorted = ordered(source, isShown: true)
      return sorted.orderBy.isEmpty ? sorted : sorted.fenced
    default: return source
    }
  }

  /// A column outside of GROUP BY and aggregates comes from the group's first row.
  private func orderingGroups(_ given: Query, _ select: Select) -> Query {
    let groups = select.groupOrder(in: given)
    let (query, keys) = (orderingAggregates(given, select, groups), keys(select, after: groups))
    guard query == given, !keys.isEmpty, canSortRows(query, select) else { return query }
    // For unsplit partitions, `KeepSpelling` finds the first rows.
    return firstRows.areShown(query, select) && rewriter.readsPieces(query)
      || query.ownExpressions.contains(where: \.drawsFromSeries)
      ? rewriter.overSortedRows(query, select, by: keys) : query
  }

  /// Grouping sets share their subqueries, which cannot name the sorted rows of each.
  func canSortRows(_ query: Query, _ select: Select) -> Bool {
    shared.isDisjoint(with: query.ownRelations) || !select.outputs(query).contains(where: \.hasSubquery)
  }

  /// GROUP_CONCAT, JSON_ARRAYAGG and JSON_OBJECTAGG.
  private func orderingAggregates(_ query: Query, _ select: Select, _ groups: [SortKey]) -> Query {
    var replacements: [TypedExpression: TypedExpression] = [:]
    for call in query.ownExpressions.flatMap(\.aggregates)
    where Self.lists.contains(call.signature.name) && !call.isDistinct {
      // It gets its rows in the order of another aggregate.
      if call.orderBy.isEmpty, select.aggregateOrder(query) != nil,
        !select.scansAgainForUnorderedList(query, rangeTable)
      {
        continue
      }
      var sorted = call
      sorted.orderBy += keys(select, after: call.orderBy.isEmpty ? groups : call.orderBy)
      replacements[.aggregate(call)] = .aggregate(sorted)
    }
    return replacements.isEmpty ? query : query.mapExpressions { $0.replacing(replacements) }
  }

  /// DISTINCT returns each row where the scan first meets it.
  private func byFirstRows(_ query: Query, _ select: Select, _ keys: [SortKey]) -> Query {
    guard !select.hasWindows, !select.targets.contains(where: \.isVolatile),
      shared.isDisjoint(with: query.ownRelations)
    else { return query }
    if let first = query.orderBy.first {
      // Ties must not depend on the number of fetched rows: see `BreakTies`.
      guard query.limit != nil, query.ownRelations.count > 1, case .column = first.expression,
        query.orderBy.allSatisfy(\.expression.isPushable),
        !Set(select.targets).isSubset(of: query.orderBy.map(\.expression))
      else { return query }
      var sorted = select
      sorted.rowOrder = query.orderBy + keys
      return query.with(sorted)
    }
    var grouped = select
    (grouped.groupBy, grouped.distinct) = (select.targets.filter { !$0.isRowIndependent }, .no)
    guard !grouped.groupBy.isEmpty else { return query }
    var order = Array(keys.prefix { select.targets.contains($0.expression) })
    // Shards can still group their rows. Groups whose first rows are equal in this key too come in any order.
    if order.count < min(keys.count, grouped.groupBy.count), case let next = keys[order.count] {
      let first = TypedExpression.AggregateCall(
        signature: .extreme(next.isDescending ? "max" : "min", of: next.type), arguments: [next.expression],
        isStar: false, isDistinct: false, orderBy: [], type: next.type)
      order.append(next.by(.aggregate(first)))
      grouped.hasAggregates = true
    }
    var result = query.with(grouped)
    result.orderBy = order
    return result
  }

  /// The order of nested loops over the tables of FROM. Empty if none of them has tablets to merge.
  func keys(_ select: Select, after sorted: [SortKey], isWhole: Bool = false) -> [SortKey] {
    var (unread, isSplit) = ([Int](), false)
    for id in select.from.flatMap(\.relations) {
      if case .subquery(let inner) = rangeTable[id].source, inner.hasOneRowAtMost { continue }
      if case .table(let table) = rangeTable[id].source, rewriter.image.hasPieces(table) { isSplit = true }
      unread.append(id)
    }
    if select.isGrouped || ordersPartitions && sorted.isEmpty, unread.count == 1,
      let keys = keys(ofPartitions: unread[0], select, after: sorted)
    {
      return keys
    }
    // `KeepSpelling` orders such a DISTINCT by partitions, whether they are split or not.
    if isSplit, !isWhole, select.distinct == .all, !select.hasWindows, select.from == [.relation(unread[0])],
      case .table(let table) = rangeTable[unread[0]].source, table.partitioning?.strategy ?? .hash != .hash,
      select.targets.contains(where: \.type.isFoldedText), !select.targets.contains(where: \.isVolatile)
    {
      isSplit = false
    }
    guard isSplit || sortsAll || mergesPartitions && sorted.isEmpty && !select.isGrouped else { return [] }
    let conditions = FlatJoin(select).map { $0.conjuncts + $0.padded.compactMap(\.condition) } ?? select.conditions
    let order = joins.order(of: unread, in: select, sortedBy: sorted.first, rangeTable)
    let scans = order.indices.map { place in
      let paths = rewriter.paths(of: order[place], where: conditions, reading: usedColumns[order[place]] ?? [])
      return ScanOrder(paths, before: Set(order[place...]), sortedBy: sorted, isWhole: isWhole)
    }
    guard isSplit || sortsAll || zip(order, scans).contains(where: { mergesPartitions(of: $0, $1) }) else { return [] }
    return scans.prefix { $0 != nil }.flatMap { $0?.keys ?? [] }
  }

  private func mergesPartitions(of id: Int, _ scan: ScanOrder?) -> Bool {
    guard case .table(let table) = rangeTable[id].source else { return false }
    return scan?.mergesPartitions(of: table, reading: usedColumns[id] ?? []) == true
  }

  /// nil unless the table has partitions whose order the SELECT shows.
  private func keys(ofPartitions id: Int, _ select: Select, after sorted: [SortKey]) -> [SortKey]? {
    guard case .table(let table) = rangeTable[id].source, table.partitioning?.strategy ?? .hash != .hash,
      select.from == [.relation(id)], select.isGrouped || select.distinct == .no && !select.hasWindows
    else { return nil }
    let paths = rewriter.paths(of: id, where: select.conditions, reading: usedColumns[id] ?? [])
    let scan = ScanOrder(paths, before: [], sortedBy: sorted)
    guard scan == nil || paths?.findsOneRow(before: []) == false else { return nil }
    var own = scan?.keys ?? []
    if scan == nil, select.isGrouped {
      own = TieKeys(rewriter: rewriter, select: select) { _ in select.condition?.conjuncts ?? [] }.keys(
        id, unread: [id], after: sorted)
    }
    return mergesPartitions(of: id, scan) ? own : PartitionOrder.key(of: id, rewriter).map { [$0] + own }
  }
}

extension KeepScanOrder: RewriteRule {
  static let scope = RuleScope.root

  init?(_ context: RuleContext) {
    let facts = context.facts
    guard facts.isMySQL else { return nil }
    let (query, parts) = (facts.query, facts.parts)
    // The compute node draws the values of `RAND(seed)`, and its copy of a table has no index for ORDER BY to follow.
    let draws = !query.orderBy.isEmpty && query.ownExpressions.contains(where: \.drawsFromSeries)
    let hasPartitions = facts.readsTable { $0.partitioning != nil }
    let joinsSubquery = !context.isFallback && parts.tables.count > 1 && !parts.subqueries.isEmpty
    guard facts.keepsScanOrder || draws || hasPartitions || joinsSubquery else { return nil }
    self.init(
      rewriter: context.rewriter, joins: facts.joinOrders, usedColumns: parts.usedColumns,
      shared: facts.collector.shared, sortsAll: draws, mergesPartitions: hasPartitions && parts.hasLimit,
      ordersPartitions: hasPartitions && Self.mayOrderPartitions(facts))
  }

  /// Under LIMIT, only a merge can follow `PartitionOrder` and still stop early.
  private static func mayOrderPartitions(_ facts: QueryFacts) -> Bool {
    let (query, parts) = (facts.query, facts.parts)
    guard !facts.identifiesRows else { return false }
    guard parts.hasLimit else { return true }
    guard !facts.hasSubqueries, !parts.mustStayLocal, !parts.isVolatile, case .select(let select) = query.body else {
      return false
    }
    return query.allowsPrefix && SharedValues(select, query) == nil
  }
}
