import Metadata
import SQLTree
import SQLTypes

/// Assembles the plans of a resolved query: one for a single shard, and others that merge or join the rows of several.
/// `Optimizer` rewrites the query for each.
///
/// An object, because each closure that uses it would copy all its fields.
package final class QueryPlanner {
  /// Without these, each fragment reads one tablet.
  private static let pushingRules: Set<Rule> = [
    .pushSubqueries, .splitLimit, .colocateJoins, .groupJoins, .joinSubqueries,
  ]

  private let facts: QueryFacts
  private let rangeTable: RangeTable
  private let parts: QueryParts
  private var image: Image
  /// Whether one shard runs the query, so that other plans serve only snapshots from before a move.
  private var isFallback = false

  private var query: Query { facts.query }
  private var rules: Set<Rule> { facts.rules }
  package var keepsScanOrder: Bool { facts.keepsScanOrder }

  package init(rangeTable given: RangeTable, planner: Planner, query analyzed: Query, isMySQL: Bool = false) {
    image = planner.image
    let rules = planner.session.rules
    var given = given
    var query = RowPlaces.comparingKeys(in: analyzed, &given, planner)
    query = planner.earlierRows?.rewrite(query, &given, rules: rules) ?? query.withoutUnusedTables(given)
    let skipped = planner.session.settings[Optimizer.skippedRuleSetting]
    let written = QueryFacts(
      of: query, given, paths: PathPlanner(planner, rules: rules), rules: rules,
      skippedRule: skipped == "off" ? nil : skipped, isMySQL: isMySQL)
    let rewriter = Rewriter(rangeTable: given, image: image, rules: rules, paths: written.paths)
    query = Optimizer(rewriter: rewriter, facts: written).run(.everyPlan, on: query)
    facts = QueryFacts(of: query, rewriter.rangeTable, rewrittenFrom: written)
    (rangeTable, parts) = (facts.rangeTable, facts.parts)
  }

  /// The index of a relation in the plan.
  package func place(of relation: Int) -> Int? { parts.tables.firstIndex(of: relation) }

  package func plan() throws(SQLError) -> QueryPlan {
    let relations = parts.tables.map(access)
    var pushdown: SQLTemplate?
    let isHashed =
      rules.contains(.hashLargeJoins) && areTogether(relations) && !facts.identifiesRows
      && HashLargeJoins.applies(to: query, shards(rangeTable), hasLimit: parts.hasLimit)
    if !parts.tables.isEmpty, parts.virtuals.isEmpty, !parts.mustStayLocal, !isHashed {
      let optimizer = optimizer(by: rules)
      var whole = optimizer.run(.oneShard, on: query)
      var writer = shards(optimizer.rewriter.rangeTable).writer(for: &whole, tables: parts.tables)
      let text = try writer.query(whole)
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
    // The last plan of a query that locks has no islands anyway.
    if plan.distributed.contains(where: \.computesUnreadRows), !facts.identifiesRows {
      let withoutIslands = rules.subtracting(Self.pushingRules).subtracting([.lookUpRows, .splitAggregates])
      plan.distributed.append(try distributed(by: withoutIslands).plan)
    }
    plan.estimate = QueryEstimates(shards: shards(rangeTable)).estimate(query)
    plan.needsNoLimit =
      query.hasOneRowAtMost
      || !relations.isEmpty && !parts.makesRows && parts.virtuals.isEmpty && relations.allSatisfy { $0.findsOneRow }
    if !parts.mayChangeSession { plan.sessionExpressions = relations.flatMap(\.sessionExpressions) }
    if relations.count == 1, !relations[0].searches.isEmpty, let id = parts.tables.first {
      plan.covered = entries(id)?.covered(plan, columns: parts.usedColumns[id] ?? [], addsOrder: keepsScanOrder)
    }
    return plan
  }

  private func shards(_ rangeTable: RangeTable) -> ShardQueries { facts.shards(rangeTable, image) }

  private func optimizer(by rules: Set<Rule>) -> Optimizer {
    Optimizer(rewriter: Rewriter(rangeTable: rangeTable, image: image, rules: rules, paths: facts.paths), facts: facts)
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
    var access = RelationAccess(table, filtered(id), image)
    access.alias = rangeTable[id].alias
    access.searches = entries(id)?.searches(isRepeatable: !parts.isVolatile) ?? []
    if parts.identifiesRows(of: id, rangeTable) {
      access.noteSearch(by: query.search(of: id), where: query.conditionWithoutJoins, rangeTable, facts.paths)
      if query.mayAntiJoin(id, rangeTable) {
        for place in access.tablets.indices { access.tablets[place].isAntiJoined = true }
      }
    }
    return access
  }

  private func filtered(_ id: Int) -> FilteredTable? {
    facts.paths.filtered(id, by: facts.collector.keyConditions(of: id), rangeTable)
  }

  private func entries(_ id: Int) -> EntryPlanner? {
    filtered(id).flatMap { EntryPlanner($0, image, facts.paths, rules) }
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
    let plain = rules.subtracting(Self.pushingRules)
    // Only the subqueries that lock no rows can become islands.
    if facts.identifiesRows {
      let last = plain.subtracting([.splitAggregates, .mergeSubqueries])
      let pushing = facts.hasSubqueries && !isFallback ? rules.intersection([.pushSubqueries, .splitLimit]) : []
      let best = try distributed(by: last.union(pushing))
      return best.isPlain || pushing.isEmpty ? [best.plan] : [best.plan, try distributed(by: last).plan]
    }
    // A fallback seldom runs, so it is not worth a search for aggregates to split.
    let best = try distributed(
      by: isFallback
        ? plain.subtracting([.splitAggregates, .choosePaths]) : isHashed ? rules.subtracting([.colocateJoins]) : rules)
    return best.isPlain ? [best.plan] : [best.plan, try distributed(by: plain.subtracting([.lookUpRows])).plan]
  }

  /// - Returns: also whether it can be the last of `QueryPlan.distributed`.
  private func distributed(by rules: Set<Rule>) throws(SQLError) -> (plan: DistributedPlan, isPlain: Bool) {
    let ordinary = optimizer(by: rules)
    let (rewriter, query) = (ordinary.rewriter, ordinary.run(.distributed, on: query))
    let merged = shards(rewriter.rangeTable)
    if let colocation = rewriter.colocation(of: query),
      let merge = try MergePlanner(
        shards: merged, query: merged.ordered(query), colocation: colocation
      ).plan()
    {
      return (.merge(merge), colocation.tables.count == 1)
    }
    let joined = ordinary.run(.beforeCutting, on: query)
    let cut = ordinary.run(.cutting, on: joined)
    var lookups: LookupPlan?
    if rules.contains(.lookUpRows) {
      let planner = LookupPlanner(
        shards: merged, rules: rules, shared: facts.collector.shared, ordinary: cut, rewriter.rangeTable,
        locksGaps: facts.isMySQL && facts.identifiesRows)
      // The ordinary plan serves where this one cannot be written.
      lookups = try? planner.plan(query) { (query, rewriter, sites) throws(SQLError) in
        try localPlan(Optimizer(rewriter: rewriter, facts: facts).run(.cutting, on: query), rewriter, replaying: sites)
      }
    }
    var local = try localPlan(cut, rewriter, replaying: lookups?.replayedSites ?? [:])
    local.lookups = lookups
    local.computesUnreadRows =
      rewriter.hasUnguardedIsland || facts.hasSubqueries && cut.maySkipIsland(rewriter.rangeTable)
    let hasJoins = local.inputs.contains {
      if case .tablets(let placement, _) = $0.source { placement.relations.count > 1 } else { false }
    }
    return (.local(local), joined == query && !rewriter.hasPushedQuery && !hasJoins)
  }

  private func localPlan(_ cut: Query, _ rewriter: Rewriter, replaying sites: [ObjectIdentifier: Int]) throws(SQLError)
    -> LocalPlan
  {
    try LocalPlanner(cut, rewriter, shards: shards(rewriter.rangeTable), catalogLinks: facts.collector.links)
      .plan(isRepeatable: facts.isRepeatable, replayedSites: sites, hasSteps: !parts.tables.isEmpty && !isFallback)
  }
}

extension DistributedPlan {
  fileprivate var computesUnreadRows: Bool {
    if case .local(let plan) = self { plan.computesUnreadRows } else { false }
  }
}

extension Query {
  /// Whether an island is in an operand that CASE or COALESCE may skip.
  fileprivate func maySkipIsland(_ rangeTable: RangeTable) -> Bool {
    var isFound = false
    let (all, skipped) = (
      QueryWalker(rangeTable: rangeTable, entersIslands: false), QueryWalker(rangeTable: rangeTable)
    )
    skipped.onRelation = { if rangeTable[$0].isIsland { isFound = true } }
    all.onExpression = { expression in
      guard expression.hasSubquery else { return }
      expression.visit(intoQueries: false) { part in
        switch part {
        case .caseWhen, .coalesce: for operand in part.children.dropFirst() { skipped.walk(operand) }
        default: break
        }
      }
    }
    all.walk(self)
    return isFound
  }
}
