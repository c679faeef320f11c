import Metadata
import SQLTree
import SQLTypes

/// Plans a resolved query over the tablets: rules rewrite it, and what shards can run becomes islands.
///
/// An object, because each closure that uses it would copy all its fields.
final class QueryPlanner {
  private let rangeTable: RangeTable
  private var image: Image
  private let rules: Set<Rule>
  private let evaluate: Planner.Evaluate?
  private let query: Query
  private let parts: QueryParts
  private let collector: PredicateCollector
  private let paths: PathPlanner
  private let isMySQL: Bool
  private let hasSubqueries: Bool
  /// See `KeepScanOrder`.
  let keepsScanOrder: Bool
  /// Whether one shard runs the query, so that other plans serve only snapshots from before a move.
  private var isFallback = false
  private lazy var joinOrders = JoinOrders(of: query, shards(rangeTable))

  init(rangeTable written: RangeTable, planner: Planner, query given: Query, isMySQL: Bool = false) {
    (image, rules, evaluate) = (planner.image, planner.session.rules, planner.evaluate)
    paths = PathPlanner(planner, rules: rules)
    var written = written
    let given = RowPlaces.comparingKeys(in: given, &written, planner)
    var query = planner.earlierRows?.rewrite(given, &written, rules: rules) ?? given.withoutUnusedTables(written)
    let rewriter = Rewriter(rangeTable: written, image: image, rules: rules, paths: paths)
    var (walker, queryCount, hasRightOrFullJoin) = (QueryWalker(rangeTable: written), 0, false)
    walker.onQuery = {
      (queryCount, hasRightOrFullJoin) = (queryCount + 1, hasRightOrFullJoin || $0.hasRightOrFullJoin)
    }
    walker.walk(query)
    hasSubqueries = queryCount > 1
    if queryCount > 1, rules.contains(.trimColumns) { query = TrimColumns(rewriter: rewriter).apply(to: query) }
    if rules.contains(.factorOr) { query = rewriter.rewrite(query) { query, _ in FactorOr.apply(to: query) } }
    if rules.contains(.compareDates) {
      let functions = planner.functions
      query = rewriter.rewrite(query) { query, _ in CompareDates.apply(to: query, functions) }
    }
    if rules.contains(.reduceOuterJoins) {
      query = rewriter.rewrite(query) { query, _ in ReduceOuterJoins(rewriter: rewriter).apply(to: query) }
    }
    if hasRightOrFullJoin, rules.contains(.turnRightJoins) {
      query = rewriter.rewrite(query) { query, _ in TurnRightJoins(rewriter: rewriter).apply(to: query) }
    }
    if hasRightOrFullJoin, !isMySQL, rules.contains(.splitFullJoins), rules.contains(.lookUpRows) {
      query = LimitFullJoins.apply(to: query, rewriter)
    }
    if written.entries.count > 1, written.entries.contains(where: { $0.name == GroupingSets.name }),
      rules.contains(.lookUpRows)
    {
      query = rewriter.rewrite(query) { query, _ in
        FirstGroupingSet.separatingSets(of: query, rewriter)
        return nil
      }
    }
    if written.entries.count > 3, rules.contains(.splitLimit), rules.contains(.lookUpRows) {
      query = JoinBranches.apply(to: query, rewriter, keepsOrder: isMySQL)
    }
    if queryCount > 1, rules.contains(.splitLimit), query.limit != nil {
      LimitBarriers(rewriter: rewriter).apply(to: query)
    }
    if ReadIndexValues.applies(to: written) {
      let rule = ReadIndexValues(rewriter: rewriter, planner: planner)
      query = rewriter.rewrite(query) { query, _ in rule.apply(to: query) }
    }
    if written.hasMySQLExtremes {
      query = rewriter.rewrite(query) { query, _ in FirstRows(rewriter: rewriter).besideExtremes(query) }
    }
    if isMySQL { query = SortGroups(rewriter: rewriter).apply(to: query) }
    (self.query, rangeTable, self.isMySQL) = (query, rewriter.rangeTable, isMySQL)
    parts = QueryParts(of: query, rangeTable)
    collector = PredicateCollector(rangeTable: rangeTable, query: query, rules: rules)
    keepsScanOrder =
      isMySQL
      && parts.tables.contains {
        if case .table(let table) = rewriter.rangeTable[$0].source { planner.image.hasPieces(table) } else { false }
      }
  }

  /// The index of a relation in the plan.
  func place(of relation: Int) -> Int? { parts.tables.firstIndex(of: relation) }

  func plan() throws(SQLError) -> QueryPlan {
    let relations = parts.tables.map(access)
    var pushdown: SQLTemplate?
    let isHashed =
      rules.contains(.hashLargeJoins) && areTogether(relations) && !parts.identifiesRows(rangeTable)
      && HashLargeJoins.applies(to: query, shards(rangeTable), hasLimit: parts.hasLimit)
    if !parts.tables.isEmpty, parts.virtuals.isEmpty, !parts.mustStayLocal, !isHashed {
      let rewriter = Rewriter(rangeTable: rangeTable, image: image, rules: rules, paths: paths)
      // SQLite would merge them too, but only after their access paths are chosen.
      let merged = isMySQL || parts.identifiesRows(rangeTable) ? query : mergingSubqueries(of: query, rewriter)
      let joined = joiningSubqueries(of: merged, for: .aggregates, rewriter)
      var ordered = shards(rewriter.rangeTable).ordered(joined)
      if isMySQL, parts.tables.count > 1 {
        let rule = ScanJoinsByKey(rewriter: rewriter, usedColumns: parts.usedColumns)
        ordered = rewriter.rewrite(ordered) { query, _ in
          let fixed = joinOrders.apply(to: query) ?? query
          return rule.apply(to: fixed) ?? fixed
        }
      }
      var writer = shards(rewriter.rangeTable).writer(for: &ordered, tables: parts.tables)
      let text = try writer.query(ordered)
      pushdown = writer.template(text, columnCount: query.columns.count)
      if relations.count == 1 { pushdown?.findKeyParameters(of: query, on: relations[0].tablets, rangeTable, image) }
    }
    // Such a table is on one shard, whatever happens to it.
    let isCertain =
      pushdown != nil && relations.count == 1 && relations[0].tablets.count == 1 && relations[0].pruning == nil
    var plan = QueryPlan(
      relations: relations, pushdown: pushdown,
      distributed: isCertain ? [] : try withAndWithoutCopies(relations, isHashed: isHashed),
      columnCount: query.columns.count, rowCounts: rowCounts)
    plan.estimate = QueryEstimates(shards: shards(rangeTable)).estimate(query)
    if relations.count == 1, !relations[0].searches.isEmpty, let id = parts.tables.first {
      plan.covered = entries(id)?.covered(plan, columns: parts.usedColumns[id] ?? [], addsOrder: keepsScanOrder)
    }
    return plan
  }

  private func shards(_ rangeTable: RangeTable) -> ShardQueries {
    ShardQueries(
      rangeTable: rangeTable, image: image, rules: rules, predicates: collector.predicates, planned: parts.tables,
      paths: paths)
  }

  private func mergingSubqueries(of query: Query, _ rewriter: Rewriter) -> Query {
    guard rewriter.rules.contains(.mergeSubqueries),
      !parts.subqueries.isEmpty || parts.hasSingleRows || !query.commonTables.isEmpty
    else { return query }
    return rewriter.rewrite(CommonTableMoves(rewriter: rewriter).inlining(in: query)) { query, _ in
      MergeSubqueries(rewriter: rewriter, shared: collector.shared).apply(to: query)
        .map { reducingOuterJoins(of: $0, rewriter) }
    }
  }

  private func joiningSubqueries(of query: Query, for purpose: JoinSubqueries.Purpose, _ rewriter: Rewriter) -> Query {
    // A query that locks should read no more than it must.
    guard hasSubqueries, rewriter.rules.contains(.joinSubqueries), parts.tables.count > 1,
      !parts.identifiesRows(rangeTable)
    else {
      return query
    }
    return rewriter.rewrite(query) { query, _ in
      let estimates = QueryEstimates(shards: shards(rewriter.rangeTable))
      guard
        let joined = JoinSubqueries(
          rewriter: rewriter, estimates: estimates, purpose: purpose, shared: collector.shared
        )
        .apply(to: query)
      else { return nil }
      return joined == query ? nil : reducingOuterJoins(of: joined, rewriter)
    }
  }

  /// A rule that brings conditions and joins together may let an outer join become an inner one.
  private func reducingOuterJoins(of query: Query, _ rewriter: Rewriter) -> Query {
    rewriter.rules.contains(.reduceOuterJoins) ? ReduceOuterJoins(rewriter: rewriter).apply(to: query) ?? query : query
  }

  /// LIMIT and OFFSET given by parameters.
  private var rowCounts: [RowCountCheck] {
    let clauses: [(RowCountCheck.Clause, TypedExpression?)] = [(.limit, query.limit), (.offset, query.offset)]
    return clauses.compactMap { clause, expression in
      guard case .parameter(let number)? = expression?.planParameter else { return nil }
      return RowCountCheck(clause: clause, value: .parameter(number))
    }
  }

  private func access(_ id: Int) -> RelationAccess {
    guard case .table(let table) = rangeTable[id].source else { preconditionFailure("no table") }
    var access = RelationAccess(table: table, image: image, relation: id, conditions: collector.predicates[id] ?? [])
    access.alias = rangeTable[id].alias
    access.searches = entries(id)?.searches(isRepeatable: !parts.isVolatile, evaluate: evaluate) ?? []
    if parts.identifiesRows(of: id, rangeTable) {
      access.noteSearch(by: query.search(of: id), where: query.conditionWithoutJoins, rangeTable, image)
      if query.mayAntiJoin(id, rangeTable) {
        for place in access.tablets.indices { access.tablets[place].isAntiJoined = true }
      }
    }
    return access
  }

  private func entries(_ id: Int) -> EntryPlanner? {
    EntryPlanner(id, where: collector.predicates[id] ?? [], rangeTable, image, rules)
  }

  /// Whether one fragment can read all tables.
  private func areTogether(_ relations: [RelationAccess]) -> Bool {
    relations.count <= Colocation.maximumTablets && relations.allSatisfy { $0.tablets.count == 1 }
      && CopyChoice.nearest(0).together(relations.flatMap(\.tablets)) != nil
  }

  /// A statement that may not read the copies of automatic mirrors gets the plans that it would have without them.
  private func withAndWithoutCopies(_ relations: [RelationAccess], isHashed: Bool) throws(SQLError) -> [DistributedPlan]
  {
    let plans = try distributed(relations, isHashed: isHashed)
    let mirrors = relations.compactMap(\.tablets.first).filter(\.hasAutomaticCopies)
    guard !mirrors.isEmpty else { return plans }
    let present = image
    defer { image = present }
    for mirror in mirrors { image.tablets[mirror.tabletID]?.automaticMirror = nil }
    return try plans.dropLast() + distributed(parts.tables.map(access), isHashed: isHashed)
  }

  private func distributed(_ relations: [RelationAccess], isHashed: Bool) throws(SQLError) -> [DistributedPlan] {
    let isPushedDown = !parts.mustStayLocal && parts.virtuals.isEmpty && areTogether(relations)
    isFallback = isPushedDown && !isHashed
    let rules = isPushedDown || relations.isEmpty ? rules.subtracting([.lookUpRows]) : rules
    let plain = rules.subtracting([.pushSubqueries, .splitLimit, .colocateJoins, .groupJoins, .joinSubqueries])
    // Rows are locked by the columns that identify them, and islands would hide those.
    if parts.identifiesRows(rangeTable) {
      return [try distributed(by: plain.subtracting([.splitAggregates, .mergeSubqueries])).plan]
    }
    // A fallback seldom runs, so it is not worth a search for aggregates to split.
    let best = try distributed(
      by: isFallback
        ? plain.subtracting([.splitAggregates, .choosePaths]) : isHashed ? rules.subtracting([.colocateJoins]) : rules)
    return best.isPlain ? [best.plan] : [best.plan, try distributed(by: plain.subtracting([.lookUpRows])).plan]
  }

  /// - Returns: also whether it can be the last of `QueryPlan.distributed`.
  private func distributed(by rules: Set<Rule>) throws(SQLError) -> (plan: DistributedPlan, isPlain: Bool) {
    let rewriter = Rewriter(rangeTable: rangeTable, image: image, rules: rules, paths: paths)
    var query = mergingSubqueries(of: query, rewriter)
    if rules.contains(.pushConditions), !parts.subqueries.isEmpty, !parts.tables.isEmpty, !parts.isVolatile,
      !parts.identifiesRows(rangeTable)
    {
      query = rewriter.rewrite(query) { query, _ in
        DropBranches(rewriter: rewriter, shared: collector.shared).apply(to: query)
        return nil
      }
    }
    if rules.contains(.splitLimit), parts.hasLimit {
      query = rewriter.rewrite(query) { query, _ in SplitLimit(rewriter: rewriter).droppingDistinct(of: query) }
    }
    if rules.contains(.splitLimit), parts.tables.count > 1 {
      let rule = LimitBranches(rewriter: rewriter, shared: collector.shared)
      query = CommonTableMoves(rewriter: rewriter).storingCounts(in: query, where: rule.passesComputedCount)
      query = rewriter.rewrite(query) { query, _ in rule.apply(to: query) }
    }
    query = scanOrder(rewriter)?.apply(to: query) ?? query
    if parts.hasLimit, !parts.tables.isEmpty, !parts.identifiesRows(rangeTable) {
      query = BreakTies(
        rewriter: rewriter, predicates: collector.predicates, shared: collector.shared,
        joins: isMySQL ? joinOrders : nil, isRepeatable: isRepeatable
      ).apply(to: query)
    }
    let merged = shards(rewriter.rangeTable)
    if let colocation = rewriter.colocation(of: query),
      let merge = try MergePlanner(
        shards: merged, query: merged.ordered(query), colocation: colocation
      ).plan()
    {
      return (.merge(merge), colocation.tables.count == 1)
    }
    let joined = joiningSubqueries(of: query, for: .existence, rewriter)
    var isPlain = joined == query
    let cut = cutting(joined, rewriter, isPlain: &isPlain)
    var lookups: LookupPlan?
    if rules.contains(.lookUpRows) {
      let planner = LookupPlanner(
        shards: merged, rules: rules, shared: collector.shared, ordinary: cut, rewriter.rangeTable,
        locksGaps: isMySQL && parts.identifiesRows(rangeTable), scanOrder: scanOrder
      )
      // The ordinary plan serves where this one cannot be written.
      lookups = try? planner.plan(query) { (query, rewriter, sites) throws(SQLError) in
        var isPlain = true
        return try localPlan(cutting(query, rewriter, isPlain: &isPlain), rewriter, replaying: sites)
      }
    }
    var local = try localPlan(cut, rewriter, replaying: lookups?.replayedSites ?? [:])
    local.lookups = lookups
    let hasJoins = local.inputs.contains {
      if case .tablets(let placement, _) = $0.source { placement.relations.count > 1 } else { false }
    }
    return (.local(local), isPlain && !hasJoins)
  }

  private func scanOrder(_ rewriter: Rewriter) -> KeepScanOrder? {
    // The compute node draws the values of `RAND(seed)`, and its copy of a table has no index for ORDER BY to follow.
    let draws = isMySQL && !query.orderBy.isEmpty && query.ownExpressions.contains(where: \.drawsFromSeries)
    let hasPartitions =
      isMySQL
      && parts.tables.contains {
        if case .table(let table) = rangeTable[$0].source { table.partitioning != nil } else { false }
      }
    let joinsSubquery = isMySQL && !isFallback && parts.tables.count > 1 && !parts.subqueries.isEmpty
    guard keepsScanOrder || draws || hasPartitions || joinsSubquery else { return nil }
    return KeepScanOrder(
      rewriter: rewriter, joins: joinOrders, usedColumns: parts.usedColumns, shared: collector.shared, sortsAll: draws,
      mergesPartitions: hasPartitions && parts.hasLimit, ordersPartitions: hasPartitions && mayOrderPartitions)
  }

  /// Under LIMIT, only a merge can follow `PartitionOrder` and still stop early.
  private var mayOrderPartitions: Bool {
    guard !parts.identifiesRows(rangeTable) else { return false }
    guard parts.hasLimit else { return true }
    guard !hasSubqueries, !parts.mustStayLocal, !parts.isVolatile, case .select(let select) = query.body else {
      return false
    }
    return query.allowsPrefix && SharedValues(select, query) == nil
  }

  /// The query with islands.
  private func cutting(_ query: Query, _ rewriter: Rewriter, isPlain: inout Bool) -> Query {
    let rules = rewriter.rules
    return rewriter.rewrite(query) { query, isRoot in
      var whole = rules.contains(.pushSubqueries) && !isRoot ? PushSubqueries(rewriter: rewriter).apply(to: query) : nil
      if whole == nil, rules.contains(.splitLimit) { whole = SplitLimit(rewriter: rewriter).apply(to: query) }
      if whole != nil { isPlain = false }
      let spelling = scanOrder(rewriter).flatMap { KeepSpelling(query, $0) }
      var split = whole
      if split == nil, rules.contains(.splitAggregates) {
        split = SplitAggregates(rewriter: rewriter, spelling: spelling).apply(to: query)
      }
      if split == nil { split = spelling?.sortingRows(of: query) }
      guard rules.contains(.groupJoins) else { return split }
      return GroupJoins(rewriter: rewriter, shared: collector.shared).apply(to: split ?? query) ?? split
    }
  }

  private func localPlan(_ cut: Query, _ rewriter: Rewriter, replaying sites: [ObjectIdentifier: Int]) throws(SQLError)
    -> LocalPlan
  {
    try LocalPlanner(cut, rewriter, shards: shards(rewriter.rangeTable), catalogLinks: collector.links)
      .plan(isRepeatable: isRepeatable, replayedSites: sites, hasSteps: !parts.tables.isEmpty && !isFallback)
  }

  /// Whether the query has no effects, and no volatile value decides which rows it returns.
  private var isRepeatable: Bool {
    guard !parts.mustStayLocal else { return false }
    return !parts.isVolatile || RepeatableQuery(query, rangeTable, pushed: [])?.replayedSites.isEmpty == true
  }
}

extension RelationAccess {
  /// The tablets of a table, pruned by the conditions on `relation`.
  init(table: TableDefinition, image: Image, relation: Int, conditions: [TypedExpression]) {
    let tree = PartitionTree(table.id, image: image)
    var pruning: PartitionPruning?
    if image.isDivided(table),
      let alternatives = PruningBuilder(relation: relation, tree: tree).alternatives(conditions)
    {
      pruning = PartitionPruning(tree: tree, alternatives: alternatives)
    }
    self.init(
      tableID: table.id, name: table.name, tablets: tree.leaves, tabletNames: tree.leafNames, pruning: pruning)
    let estimates = TableEstimates(table, relation, image)
    (rangeID, keyName, estimate) = (relation, estimates.rowKey?.name, estimates.estimate(conditions))
  }
}
