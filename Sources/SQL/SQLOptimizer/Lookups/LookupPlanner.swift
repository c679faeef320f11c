import Metadata
import SQLTypes

/// Finds the tables of which a plan would fetch far more rows than an index needs, and makes them lookups (`LookupPlan`).
///
/// A lookup returns at least the rows that matter. The query keeps its order and LIMIT, and all conditions but `Search.replaced`.
struct LookupPlanner {
  /// For a table that was never analysed.
  private static let assumedRows = 20_000.0
  private static let fewGroups = 200.0
  /// Within SQLite's limit for a function.
  private static let maximumArguments = 100

  private let rewriter: Rewriter
  private let shards: ShardQueries
  /// See `MergeSubqueries`.
  private let shared: Set<Int>
  /// The islands of the ordinary plan: their tables and queries, and the conjuncts that they apply.
  private let islands: [(tables: [Int], query: Query?, conjuncts: [TypedExpression])]
  /// The table of which the ordinary plan fetches only the first rows.
  private let prefixTable: Int?

  /// - Parameters:
  ///   - shards: with the range table from before the query was cut.
  ///   - rules: those of the ordinary plan.
  ///   - ordinary: the query as the ordinary plan has cut it.
  ///   - locksGaps: it is a locking read of MySQL, for which `FetchSchedule` takes no prefix.
  init(
    shards: ShardQueries, rules: Set<Rule>, shared: Set<Int>, ordinary: Query, _ rangeTable: RangeTable,
    locksGaps: Bool
  ) {
    (self.shards, self.shared) = (shards, shared)
    // These rules would move the columns that the arguments of lookups name.
    let rules = rules.subtracting([.groupJoins, .joinSubqueries])
    rewriter = shards.rewriter(by: rules)
    let narrowing = NarrowingPlanner(shards: shards.with(rangeTable), query: ordinary, links: [])
    prefixTable = locksGaps ? nil : narrowing.prefixTable()?.id
    islands = QueryParts(of: ordinary, rangeTable).islands.map { id in
      var (tables, conjuncts) = ([Int](), [TypedExpression]())
      let walker = QueryWalker(rangeTable: rangeTable)
      walker.onRelation = { tables.append($0) }
      walker.onExpression = { conjuncts += $0.conjuncts }
      walker.walk(relation: id)
      guard case .subquery(let query) = rangeTable[id].source else { return (tables, nil, conjuncts) }
      return (tables, query, conjuncts)
    }
  }

  /// - Parameter finish: plans the rest of the query, given `RepeatableQuery.replayedSites`.
  func plan(_ given: Query, finish: (Query, Rewriter, [ObjectIdentifier: Int]) throws(SQLError) -> LocalPlan)
    throws(SQLError) -> LookupPlan?
  {
    guard let repeatable = RepeatableQuery(given, rewriter.rangeTable, pushed: Set(shards.predicates.values.joined()))
    else { return nil }
    let root = prepared(repeatable.query)
    let loops = loops(in: root)
    var searches = needed(searches(of: loops, in: root), root)
    if searches.isEmpty {
      let skipped = SkippedTables(rewriter: rewriter, predicates: shards.predicates) { id in
        islands.contains { $0.tables.contains(id) && $0.query?.returnsFewRows(of: id) == true }
      }
      searches = skipped.searches(in: root, loops)
    }
    let sizes = searches.compactMap { TableEstimates($0.relation, shards.rangeTable, shards.image) }
      .map { $0.isAnalyzed ? $0.rows : Self.assumedRows }
    guard sizes.contains(where: { $0 > Double(FetchSchedule.fewRows) }) else { return nil }
    let used = QueryParts(of: root, rewriter.rangeTable).usedColumns
    let limited = Set(earlyStops.queriesUnderLimit(in: root).flatMap(\.ownRelations))
    var lookups: [TableLookup] = []
    var sources: [RangeTable.Source] = []
    for search in searches {
      let columns = used[search.relation]?.sorted() ?? []
      var arguments = LookupArguments(relation: search.relation, rangeTable: rewriter.rangeTable)
      lookups.append(try lookup(search, "l\(lookups.count)", columns, &arguments))
      lookups[lookups.count - 1].page?.isUnderLimit = limited.contains(search.relation)
      guard arguments.values.count <= Self.maximumArguments else { return nil }
      sources.append(.lookup(sources.count, columns: columns, arguments: arguments.values))
    }
    for (search, source) in zip(searches, sources) {
      rewriter.rangeTable.replace(search.relation, source)
      // Such a page is already sorted.
      if search.first?.paging?.followsLoops == true { rewriter.rangeTable.setScanOrder([], of: search.relation) }
    }
    guard let query = ordering(loops, for: searches, in: root) else { return nil }
    var later = LaterBranches(rewriter)
    let marked = later.marking(query, after: Set(searches.filter { $0.first?.paging != nil }.map(\.relation)))
    var local = try finish(marked, rewriter, repeatable.replayedSites)
    for (place, input) in local.inputs.enumerated() {
      guard case .tablets(let placement, _) = input.source else { continue }
      local.inputs[place].narrowing.branch = placement.relations.first.flatMap { later.branches[shards.planned[$0]] }
    }
    let size = sizes.reduce(0, +)
    // Next to a scan of that size, lookups would save little. Another branch of a union may be larger, as it causes no lookups.
    let largest = searches.allSatisfy { isInUnion($0.relation, root) } ? size * 2 : size / 2
    let scans = local.inputs.map(\.narrowing).filter {
      guard $0.branch == nil, !$0.isIsland, $0.filter == nil, $0.prefix == nil else { return false }
      return $0.links.isEmpty
    }
    guard !scans.contains(where: { $0.estimate?.rows ?? 0 > largest }) else { return nil }
    let budget = searches.compactMap { shards.filtered($0.relation) }.map(Self.ordinaryCost).reduce(0, +)
    return LookupPlan(
      local: local, lookups: lookups, budgetRows: Int(min(budget, 1e15)), readsSettings: repeatable.readsSettings,
      replayedSites: repeatable.replayedSites)
  }

  /// What the table costs without lookups. An estimate of far fewer rows is not trusted.
  private static func ordinaryCost(of table: FilteredTable) -> Double {
    table.estimates.isAnalyzed ? min(table.estimates.rows, max(assumedRows, table.estimate.work)) : assumedRows
  }

  private var earlyStops: EarlyStops { EarlyStops(rewriter: rewriter, predicates: shards.predicates) }

  /// The query in a form in which `NestedLoops` finds more searches.
  private func prepared(_ given: Query) -> Query {
    var root = CommonTableMoves(rewriter: rewriter).storingVolatileSubqueries(in: given)
    if rewriter.rules.contains(.fetchFirstRows) {
      root = FirstGroupingSet(rewriter: rewriter, predicates: shards.predicates, shared: shared).apply(to: root)
    }
    let nested = IsolateJoins(rewriter, root: root)
    root = rewriter.rewrite(root) { query, _ in query.hasRightOrFullJoin ? nil : nested.apply(to: query) }
    let keys = SubqueryKeys(rewriter: rewriter, shared: shared)
    let lateral = LateralKeys(rewriter: rewriter, root: root, shared: shared, predicates: shards.predicates)
    var hasFullJoin = false
    root = rewriter.rewrite(root) { query, _ in
      if query.hasRightOrFullJoin {
        hasFullJoin = true
        fenceSubqueries(of: query)
      } else if shared.isDisjoint(with: query.ownRelations), let limited = earlyStops.limitingExtreme(of: query) {
        return limited
      }
      return lateral.apply(to: keys.apply(to: query) ?? query)
    }
    guard hasFullJoin else { return root }
    let full = IsolateJoins(rewriter, root: root)
    return rewriter.rewrite(root) { query, _ in full.apply(to: query) }
  }

  private func isInUnion(_ relation: Int, _ root: Query) -> Bool {
    let walker = QueryWalker(rangeTable: rewriter.rangeTable)
    var isFound = false
    walker.onQuery = {
      if case .setOperation(_, _, let left, let right) = $0.body,
        (left.ownRelations + right.ownRelations).contains(relation)
      {
        isFound = true
      }
    }
    walker.walk(root)
    return isFound
  }

  /// See `IsolateJoins`.
  private func fenceSubqueries(of query: Query) {
    for id in query.ownRelations {
      if case .subquery(let side) = rewriter.rangeTable[id].source {
        rewriter.rangeTable.replace(id, .subquery(side.fenced))
      }
    }
  }

  private func loops(in root: Query) -> [NestedLoops] {
    var (queries, subqueries) = ([Query](), [TypedSubquery]())
    let walker = QueryWalker(rangeTable: rewriter.rangeTable)
    walker.onQuery = { if !$0.ownRelations.isEmpty { queries.append($0) } }
    walker.onExpression = {
      $0.visit(intoQueries: false) { if case .subquery(let subquery) = $0 { subqueries.append(subquery) } }
    }
    walker.walk(root)
    queries = queries.withoutRepeats
    var usable = queries
    if queries.contains(where: { $0.hasRightOrFullJoin && $0.sidesOfIsolatedJoin == nil }) {
      let separate = subqueries.map(\.query) + queries.filter { $0.offset != nil }
      usable = queries.filter(Set(separate.flatMap(selectsApartFromRightJoins)).contains)
    }
    let stopping = rewriter.rules.contains(.fetchFirstRows) ? earlyStops.queries(in: root) : []
    // `FetchSchedule` needs no dry runs to fetch the first rows.
    let hasPrefix = prefixTable != nil && !root.isVolatile(rewriter.rangeTable)
    // `FirstGroupingSet` may have left only one grouping set.
    let shared = shared.isEmpty ? [] : shared.intersection(root.sharedRelations(rewriter.rangeTable))
    let branches = usable.filter(stopping.contains).flatMap {
      PagedSubquery($0, rewriter, shared: shared)?.branches ?? []
    }
    // Grouping sets read the same relations. One lookup serves them all if they ask for the same rows.
    var readers: [Int: [Query]] = [:]
    for query in queries { for id in Set(query.ownRelations) { readers[id, default: []].append(query) } }
    let agrees = readers.filter { $0.value.count > 1 }.mapValues { all in
      Set(usable).isSuperset(of: all) && all.dropFirst().allSatisfy { $0.groupsSameRows(as: all[0]) }
    }
    return usable.compactMap { query in
      let own = Set(query.ownRelations)
      let others = own.compactMap { agrees[$0] }
      guard !others.contains(false) else { return nil }
      func loops(_ demand: NestedLoops.Demand) -> NestedLoops? {
        var loops = NestedLoops(query, demand: demand, rewriter, predicates: shards.predicates)
        if others.isEmpty, rewriter.rules.contains(.fetchFirstRows) { loops?.limitPartners(except: prefixTable) }
        return loops
      }
      guard others.isEmpty else { return loops(.allRows) }
      if let branch = branches.first(where: { own.contains($0.table) }) { return loops(.pages(branch)) }
      let isExistence = subqueries.contains { $0.kind == .exists && $0.query == query }
      let stopsEarly = stopping.contains(query) && shared.isDisjoint(with: own)
      let plain = loops(.result(isExistence: isExistence, stopsEarly: stopsEarly && !(hasPrefix && query == root)))
      guard stopsEarly, plain?.multiplyingTables.isEmpty == false,
        var paged = loops(.result(isExistence: isExistence, stopsEarly: true)),
        paged.pagePartners(isExistence: isExistence)
      else { return plain }
      return paged
    }
  }

  /// Beside a RIGHT or FULL JOIN that is not isolated, lookups must be in a subquery that SQLite computes by itself, and that has no
  /// such join. Returns the queries in it, or none.
  private func selectsApartFromRightJoins(in subquery: Query) -> [Query] {
    let walker = QueryWalker(rangeTable: rewriter.rangeTable)
    var (queries, readsWith) = ([Query](), false)
    walker.onQuery = { queries.append($0) }
    walker.onRelation = { if case .commonTable = rewriter.rangeTable[$0].source { readsWith = true } }
    walker.walk(subquery)
    return readsWith || queries.contains(where: \.hasRightOrFullJoin) ? [] : queries
  }

  private func searches(of loops: [NestedLoops], in root: Query) -> [NestedLoops.Search] {
    var taken: Set<Int> = []
    let joined = loops.flatMap(\.searches).filter { taken.insert($0.relation).inserted }
    let tests = loops.flatMap {
      MembershipTests(rewriter: rewriter, predicates: shards.predicates).searches(in: $0.query)
    }
    // A subquery that gives another lookup its values needs all its rows.
    let walker = QueryWalker(rangeTable: rewriter.rangeTable)
    walker.onRelation = { taken.insert($0) }
    for condition in joined.flatMap(\.conditions) { walker.walk(condition) }
    // Nor can one lookup serve the copies of a subquery.
    var uses: [Int: Int] = [:]
    walker.onRelation = { uses[$0, default: 0] += 1 }
    walker.walk(root)
    return joined + tests.filter { !taken.contains($0.relation) && uses[$0.relation] == 1 }
  }

  /// The searches that neither islands nor keys replace. A lookup has no keys for other tables, so it may need further ones.
  private func needed(_ searches: [NestedLoops.Search], _ root: Query) -> [NestedLoops.Search] {
    guard !searches.isEmpty else { return [] }
    let links = JoinLinks(rangeTable: rewriter.rangeTable, query: root, filters: [])
    var chosen: Set<Int> = []
    func isReplaced(_ search: NestedLoops.Search) -> Bool {
      // An end marker hides the LIMIT from `FetchSchedule`.
      if searches.contains(where: {
        $0.first?.paging?.boundary?.owner == search.relation && chosen.contains($0.relation)
      }) {
        return false
      }
      let island = islands.first { $0.tables.contains(search.relation) && chosen.isDisjoint(with: $0.tables) }
      let open = search.conjuncts.filter { island?.conjuncts.contains($0) != true }
      if open.isEmpty, let paging = search.first?.paging {
        if root.ownRelations.contains(search.relation), root.allowsPrefix, !root.isVolatile(rewriter.rangeTable),
          !paging.isIndexed && !paging.followsLoops
            || island?.query.map({ hasFewGroups($0, of: search.relation) }) == true
        {
          return true
        }
        return island?.query?.returnsFewRows(of: search.relation) == true || hasFewKeys(search.relation, root)
      }
      if open.isEmpty { return island != nil || search.relation == prefixTable }
      let sources = open.map { links.sources(of: $0, for: search.relation) }
      // One lookup costs no more than one key, whose rows may be far more than the estimate.
      let isSingle = !search.findsOneRow && sources.joined().allSatisfy { shards.filtered($0)?.findsOneRow == true }
      if search.first != nil, isSingle || search.rows ?? 0 > TableLookup.fewRows { return false }
      return sources.allSatisfy { !$0.isSubset(of: chosen) }
    }
    while let next = searches.first(where: { !chosen.contains($0.relation) && !isReplaced($0) }) {
      chosen.insert(next.relation)
    }
    return searches.filter { chosen.contains($0.relation) }
  }

  /// Whether an island reduces the table to so few groups that pages would fetch more.
  private func hasFewGroups(_ island: Query, of id: Int) -> Bool {
    let rows = TableEstimates(id, shards.rangeTable, shards.image)?.rows ?? 0
    return QueryEstimates(shards: shards).estimate(island).rows <= max(Self.fewGroups, rows / TableLookup.fewRows)
  }

  /// Whether the keys of another table select a small part of this one.
  private func hasFewKeys(_ id: Int, _ root: Query) -> Bool {
    guard let table = TableEstimates(id, rewriter.rangeTable, shards.image) else { return false }
    let filters = PredicateCollector(rangeTable: rewriter.rangeTable, query: root, rules: []).filters
    return JoinLinks(rangeTable: rewriter.rangeTable, query: root, filters: filters).links.contains { link in
      guard link.column.relation == id else { return false }
      guard let keys = shards.with(rewriter.rangeTable).filtered(link.source.relation)?.estimate.rows else {
        return true
      }
      return keys * table.rows / table.spread(link.column.index) <= TableLookup.fewRows
    }
  }

  /// Orders the joins that have lookups, and marks the ends of pages. nil if a join is out of the rewriter's reach, in the
  /// arguments of a function.
  private func ordering(_ all: [NestedLoops], for searches: [NestedLoops.Search], in root: Query) -> Query? {
    let paged = Set(searches.filter { $0.first?.paging != nil }.map(\.relation))
    func beginsWithPages(_ loop: NestedLoops) -> Bool {
      guard !paged.isEmpty, case .subquery(let first) = rewriter.rangeTable[loop.order[0]].source, first.limit == nil
      else { return false }
      return (first.plainBranches ?? [first]).contains { !paged.isDisjoint(with: $0.ownRelations) }
    }
    func pages(of loop: NestedLoops) -> [(lookup: Int, boundary: Paging.Boundary?)] {
      searches.enumerated().compactMap { lookup, search in
        guard let paging = search.first?.paging, loop.order.contains(paging.boundary?.owner ?? search.relation) else {
          return nil
        }
        return (lookup, paging.boundary)
      }
    }
    let loops = all.filter { loop in
      searches.contains { loop.order.contains($0.relation) } || beginsWithPages(loop) || !pages(of: loop).isEmpty
    }
    var unmarked = paged
    let result = rewriter.rewrite(root) { query, _ in
      guard let loop = loops.first(where: { $0.query == query }) else { return nil }
      let ordered = loop.ordered(for: searches, isFixed: beginsWithPages(loop) || searches.contains(where: \.isSkipped))
      let pages = pages(of: loop).filter { unmarked.remove(searches[$0.lookup].relation) != nil }
      guard !pages.isEmpty else { return ordered }
      return Paging.marking(ordered, pages: pages, &rewriter.rangeTable)
    }
    var isOrdered = unmarked.isEmpty
    let walker = QueryWalker(rangeTable: rewriter.rangeTable)
    walker.onQuery = { query in
      if loops.contains(where: { $0.query == query && $0.ordered != query }) { isOrdered = false }
    }
    walker.walk(result)
    return isOrdered ? result : nil
  }

  private func lookup(
    _ search: NestedLoops.Search, _ name: String, _ columns: [Int], _ arguments: inout LookupArguments
  )
    throws(SQLError) -> TableLookup
  {
    let (id, entry) = (search.relation, shards.rangeTable[search.relation])
    guard case .table(let table) = entry.source else { preconditionFailure("no table") }
    arguments.values = [search.tested].compactMap(\.self)
    let conditions = ((shards.predicates[id] ?? []) + search.conditions).map { arguments.extract(from: $0) }
    var targets = columns.map { TypedExpression.column(relation: id, index: $0, entry.columns[$0].type) }
    let page = search.first?.paging.map { paging in
      let order = paging.order.map { key in
        let value = arguments.extract(from: key.expression)
        if !targets.contains(value) { targets.append(value) }
        return MergeKey(key, column: targets.firstIndex(of: value) ?? 0)
      }
      return TableLookup.Page(
        order: order, keepsTies: paging.keepsTies, isInnerLoop: paging.isInnerLoop, boundary: paging.boundary?.owner)
    }
    let own = ShardQueries(
      rangeTable: shards.rangeTable, image: shards.image, predicates: [id: conditions], planned: [id],
      facts: shards.facts)
    func template(_ conditions: [TypedExpression], _ order: [SortKey]) throws(SQLError) -> SQLTemplate {
      var query = Query(Select(targets: targets, from: [.relation(id)], condition: .all(conditions)))
      query.orderBy = order
      var writer = own.writer(for: &query, tables: [id])
      if search.first != nil { writer.wantedRows = SearchGoal.someRows }
      let text = try writer.query(query)
      return writer.template(text, columnCount: max(1, targets.count))
    }
    var templates: [SQLTemplate] = []
    for order in search.first?.orders ?? [[]] {
      let present: [TypedExpression] =
        search.first?.skipsNulls == true ? [.isNull(order[0].expression, isNegated: true)] : []
      templates.append(try template(conditions + present, order.map { $0.by(arguments.extract(from: $0.expression)) }))
    }
    if let nullTest = search.nullTest { templates.append(try template([nullTest], [])) }
    return TableLookup(
      name: name, relation: shards.planned.firstIndex(of: id) ?? 0,
      access: RelationAccess(
        table, shards.paths.filtered(id, by: search.nullTest == nil ? conditions : [], shards.rangeTable), shards.image),
      templates: templates, firstRows: search.first?.counts ?? [], page: page,
      forNull: search.tested == nil ? nil : try template([], []), isSkipped: search.isSkipped)
  }
}

extension Query {
  /// For an island: whether it stops reading the table by itself, or reduces it to single rows.
  fileprivate func returnsFewRows(of table: Int) -> Bool {
    limit != nil || hasOneRowAtMost || !ownRelations.contains(table)
  }

  fileprivate func groupsSameRows(as other: Query) -> Bool {
    guard case .select(let first) = body, case .select(let second) = other.body else { return false }
    return first.from == second.from && first.condition == second.condition && limit == nil && other.limit == nil
  }
}
