import SQLTypes

/// Finds the plans for one SELECT: each begins with an access path of one table, and reaches the others by their indexes.
/// Estimates only order the plans, and rule out those that cannot win. Probes on the shard decide among the rest.
final class JoinPlanner {
  static let maximumTables = 12
  private static let maximumPlans = 5
  /// The cost of one search in an index.
  private static let searchCost = 6.0
  /// A scan may beat an index whose range has this share of the rows.
  private static let wideShare = 0.05
  /// A smaller table is read quickly in any way.
  private static let largeRows = 10_000.0
  /// A join that is expected to cost less is not worth probes.
  private static let cheapCost = 2000.0
  /// Probes that cost as much as their plans stop here, or at a quarter of a scan if that is more.
  private static let leastProbeLimit = 20_000.0
  /// EXISTS may read all rows of a value for each outer row. With more of them, IN becomes EXISTS only for a few known rows.
  private static let greatestFanOut = 100.0

  private let planner: PathPlanner
  private let writer: SQLWriter
  private let join: FlatJoin
  private let tables: [TablePaths]
  private let isOrdered: Bool
  private let own: Set<Int>
  /// Probes cannot name the rows of an outer query.
  private let mayProbe: Bool
  private let goal: SearchGoal
  /// The best lookup of each table with its `keptShare`, by those of its partners that are read later.
  private var lookups: [Int: [Set<Int>: (path: AccessPath, share: Double)?]] = [:]

  init(
    _ planner: PathPlanner, _ writer: SQLWriter, _ join: FlatJoin, _ tables: [TablePaths], isOrdered: Bool,
    goal: SearchGoal
  ) {
    (self.planner, self.writer, self.join, self.tables) = (planner, writer, join, tables)
    (self.isOrdered, self.goal) = (isOrdered, goal)
    let own = Set(join.inner + join.padded.map(\.relation))
    self.own = own
    mayProbe =
      writer.offersChoices && join.conjuncts.allSatisfy { $0.freeRelations(writer.rangeTable).isSubset(of: own) }
  }

  private var isForced: Bool { planner.forcedPath > 0 }

  /// The paths with which a plan may begin, except scans that give no order.
  private(set) lazy var starts = findStarts()

  private func findStarts() -> [AccessPath] {
    (isOrdered ? [tables[0]] : tables).flatMap { table -> [AccessPath] in
      var all = table.paths(before: own, order: goal.order).filter { !$0.isScan || goal.wantedRows != nil }
      all += table.collectingPaths(before: own)
      all = all.filter {
        ($0.tests.isEmpty || writer.offersChoices) && ($0.semiJoin == nil || mayProbe || isMembership($0))
      }
      guard !isForced else { return all }
      return all.indices.filter { place in
        !all.indices.contains {
          $0 != place && all[$0].dominates(all[place]) && ($0 < place || !all[place].dominates(all[$0]))
        }
      }.map { all[$0] }
    }
  }

  /// Whether the query itself says IN.
  private func isMembership(_ path: AccessPath) -> Bool { path.semiJoin?.asExistence != nil }

  func search() -> Search? {
    guard !starts.isEmpty || isForced else { return sortsFewRows ? scan() : nil }
    let plans = starts.compactMap(plan).map { ($0, expectedCost($0)) }.sorted { $0.1 < $1.1 }.map(\.0)
    guard !isForced else {
      let all = plans + scans
      return all.isEmpty ? nil : Search(join: join, plans: [all[(planner.forcedPath - 1) % all.count]])
    }
    // SQLite may join the best start to a table without an index, by one that it builds.
    guard plans.count == starts.count else { return nil }
    if let best = plans.first(where: \.tests.isEmpty), best.paths[0].isUnique,
      tables.count == 1 || best.cost < Self.cheapCost
    {
      return Search(join: join, plans: [best])
    }
    let isUnclear = tables.contains(where: \.hasUnknownComparison)
    guard mayProbe else { return isUnclear ? nil : withoutProbes(plans) }
    var search = Search(join: join, plans: withProbes(plans, isUnclear: isUnclear))
    // OFFSET may change the plan, but must not change the order of ties.
    if search.plans.count > 1, goal.wantedRows != nil, goal.takesSortKeys {
      search.tieBreakers = search.plans.lazy.compactMap { $0.paths.first?.order }.first?.rest ?? []
    }
    return search
  }

  /// Whether a scan and a sort beat an index that only gives the order. SQLite would follow that index, and look up every row.
  private var sortsFewRows: Bool {
    // The reader of a subquery may stop early.
    guard tables.count == 1, case let table = tables[0], goal.takesSortKeys, goal.wantedRows == nil,
      !goal.order.isEmpty, !writer.isInSource, !writer.isRepeated, table.table.estimates.rows >= Self.largeRows,
      !table.hasUnknownComparison, table.keptShare(of: AccessPath(table.table)) <= 0.5
    else { return false }
    let ordered = table.paths(before: own, order: goal.order)
    return !ordered.isEmpty && ordered.allSatisfy { $0.rowCost > 1 }
  }

  /// The plans that compete on the shard.
  ///
  /// - Parameter isUnclear: SQLite may know a better path than any of these.
  private func withProbes(_ all: [Search.Plan], isUnclear: Bool) -> [Search.Plan] {
    var plans = all.indices.filter { $0 < Self.maximumPlans || all[$0].paths[0].order != nil }.map { all[$0] }
    let certain = all.filter(\.tests.isEmpty)
    let hasWideRanges = (certain.isEmpty ? plans : certain).allSatisfy { isWide($0.paths[0]) }
    var last =
      isUnclear
      ? Search.Plan(paths: [], cost: 0)
      : fallback(for: plans, among: certain + (hasWideRanges || certain.isEmpty ? scans : []))
    last?.probe = .fixed(cost: probeLimit)
    if tables.count == 1, hasWideRanges,
      !certain.contains(where: { $0.paths[0].isScan && $0.paths[0].index == .rowKey })
    {
      plans += scans
    }
    guard plans.count > 1 || last != nil else { return plans }
    for place in plans.indices where !(tables.count == 1 && plans[place].paths[0].isUnique) {
      plans[place].probe = probe(plans[place])
    }
    return plans + [last].compactMap(\.self)
  }

  /// The plan that wins at `probeLimit`. The probes of joins do the work of their plans, so they must not run to their ends.
  private func fallback(for plans: [Search.Plan], among candidates: @autoclosure () -> [Search.Plan]) -> Search.Plan? {
    guard tables.count > 1 || plans.contains(where: { $0.paths[0].semiJoin != nil }) else { return nil }
    let best = candidates().min { $0.cost < $1.cost }
    return plans.count == 1 && plans[0].tests.isEmpty && best?.cost == plans[0].cost ? nil : best
  }

  /// The cheapest plan that begins with a scan of a whole table.
  func scan() -> Search? {
    scans.min { $0.cost < $1.cost }.map { Search(join: join, plans: [$0]) }
  }

  /// For a join that must begin with a scan. SQLite would scan any index that has the columns of the first conditions, and look up
  /// each row, at ten times the cost. As a join of pieces does, it begins with the fewest rows from which indexes lead to all tables.
  func joinFromScan() -> Search? {
    guard tables.count > 1, starts.isEmpty, tables.allSatisfy({ !$0.hasUnknownComparison && $0.keyTablePaths.isEmpty })
    else { return nil }
    let paths = (isOrdered ? [tables[0]] : tables).map { $0.favourite(before: own, order: []) }
    let best = paths.sorted { $0.rows * keptShare($0) < $1.rows * keptShare($1) }.lazy.compactMap(plan).first
    return (best ?? (isOrdered ? Search.Plan(paths: paths, cost: 0) : nil)).map { Search(join: join, plans: [$0]) }
  }

  private var scans: [Search.Plan] {
    (isOrdered ? [tables[0]] : tables).compactMap { plan(from: AccessPath($0.table)) }
  }

  /// See `PathPlanner.joinByKeyTable`.
  func joinByKeyTable() -> Search? {
    let plans = (starts.filter { $0.semiJoin == nil }.compactMap(plan) + scans).sorted { $0.cost < $1.cost }
    let count = plans.firstIndex(where: \.tests.isEmpty).map { $0 + 1 } ?? plans.count
    let joined = plans.prefix(count).filter { $0.paths.contains { !$0.neededRelations.isEmpty } }
    return joined.isEmpty ? nil : Search(join: join, plans: joined)
  }

  /// The first plan whose tests pass is taken. Nothing would stop an index that only gives the order from reading all rows.
  private func withoutProbes(_ plans: [Search.Plan]) -> Search? {
    let ranged = plans.filter { !$0.paths[0].isScan }.sorted { $0.cost < $1.cost }
    let count = ranged.firstIndex(where: \.tests.isEmpty).map { $0 + 1 } ?? ranged.count
    return count == 0 ? nil : Search(join: join, plans: Array(ranged.prefix(count)))
  }

  private func isWide(_ path: AccessPath) -> Bool {
    // A scan may find the first rows before a union has collected all.
    if case .union? = path.rowKeys { return goal.wantedRows != nil && goal.order.isEmpty }
    // No estimate knows how many rows lie between two bounds.
    let rows = path.table.estimates.rows
    let mayBeWide = tables.count == 1 && rows >= Self.largeRows && path.conditions.first?.kind.isPoint == false
    return path.semiJoin != nil
      || path.rowKeys == nil && !path.table.isIndexForced && (path.rowCost > 1 || tables.count > 1)
        && (mayBeWide || path.rows >= Self.wideShare * rows)
  }

  private var probeLimit: Double {
    max(Self.leastProbeLimit, (tables.map { $0.table.estimates.rows / Double($0.table.tabletCount) }.max() ?? 0) / 4)
  }

  // MARK: Plans

  private func stopsEarly(_ path: AccessPath) -> Bool {
    goal.wantedRows != nil && !path.isBlocking && (goal.order.isEmpty || path.order != nil)
  }

  /// With the wanted rows spread evenly.
  private func expectedCost(_ plan: Search.Plan) -> Double {
    guard stopsEarly(plan.paths[0]) else { return plan.cost }
    var wanted = 100.0
    if case .constant(.integer(let count), _)? = goal.wantedRows { wanted = Double(count) }
    let found = plan.paths.map(keptShare).reduce(plan.paths[0].rows, *)
    return plan.cost * min(1, wanted / max(1, found))
  }

  private func keptShare(_ path: AccessPath) -> Double {
    tables.first { $0.table.relation == path.relation }?.keptShare(of: path) ?? 1
  }

  private func rowCost(_ path: AccessPath) -> Double {
    path.rowCost + (goal.order.isEmpty || path.order != nil ? 0 : AccessPath.sortCost)
  }

  private func plan(from start: AccessPath) -> Search.Plan? {
    guard var plan = loops(from: start) else { return nil }
    if let semiJoin = start.semiJoin { plan.cost += bestPlan(of: semiJoin.whole)?.cost ?? 0 }
    if tables.count > 1 || !start.isScan || stopsEarly(start) { plan.replaced = existences(beside: start) }
    return plan
  }

  /// Adds the table that leaves the fewest rows until all are joined; nil if no index leads to one.
  private func loops(from start: AccessPath) -> Search.Plan? {
    var (paths, rows, cost) = ([start], max(1, start.rows * keptShare(start)), start.rows * rowCost(start))
    while paths.count < tables.count {
      let unknown = own.subtracting(paths.map(\.relation))
      let open = tables.filter { unknown.contains($0.table.relation) }.prefix(isOrdered ? 1 : tables.count)
      guard
        let (next, share) = open.compactMap({ lookup(of: $0, before: unknown) }).min(by: {
          $0.path.rows * $0.share < $1.path.rows * $1.share
        })
      else { return nil }
      cost += rows * (Self.searchCost + next.rows * next.rowCost)
      rows = max(1, rows * next.rows * share)
      paths.append(next)
    }
    return Search.Plan(paths: paths, cost: cost)
  }

  private func lookup(of table: TablePaths, before unknown: Set<Int>) -> (path: AccessPath, share: Double)? {
    let (id, later) = (table.table.relation, table.partners.intersection(unknown))
    if let known = lookups[id]?[later] { return known }
    let path =
      table.joinedKeyPath(before: later, mayTest: writer.offersChoices)
      ?? Self.lookup(among: table.paths(before: later), after: own)
    let found = path.map { ($0, keptShare($0)) }
    lookups[id, default: [:]][later] = .some(found)
    return found
  }

  /// The best path that searches by a value of another table.
  ///
  /// - Parameter joined: one of these must give the value; nil: any relation.
  static func lookup(among paths: [AccessPath], after joined: Set<Int>? = nil) -> AccessPath? {
    paths.filter { $0.tests.isEmpty && $0.semiJoin == nil && $0.joinCondition(among: joined) != nil }
      .min { ($0.rows, $0.rowCost) < ($1.rows, $1.rowCost) }
  }

  // MARK: Subqueries

  /// An IN by which the plan does not search becomes EXISTS, if indexes answer that for one row.
  private func existences(beside start: AccessPath) -> [TypedExpression: TypedExpression] {
    var replaced: [TypedExpression: TypedExpression] = [:]
    for condition in tables.flatMap(\.conditions) where !start.sources.contains(condition.source) {
      guard let semiJoin = condition.semiJoin, let existence = semiJoin.asExistence,
        case let inner = semiJoin.forOneRow, let paths = bestPlan(of: inner)?.paths,
        paths.contains(where: { $0.joinCondition(among: own) != nil })
      else { continue }
      // EXISTS takes the first row that an index finds, unless other conditions drop it.
      let isDecided = paths.count == 1 && paths[0].sources.count == inner.conjuncts.count
      let rows = isDecided ? 1 : paths.map(\.rows).reduce(1, *)
      let hasFewOuterRows = start.isUnique && condition.key.relations == [start.relation]
      guard
        rows <= Self.greatestFanOut || hasFewOuterRows && start.rows * rows < bestPlan(of: semiJoin.whole)?.cost ?? 0
      else { continue }
      replaced[join.conjuncts[condition.source]] = existence
    }
    return replaced
  }

  /// By the estimates, for a subquery.
  private func bestPlan(of inner: FlatJoin) -> Search.Plan? {
    let tables = inner.inner.compactMap { planner.paths(of: $0, where: inner.conjuncts, writer) }
    guard tables.count == inner.inner.count else { return nil }
    let joins = JoinPlanner(planner, writer, inner, tables, isOrdered: false, goal: SearchGoal())
    let ranges = tables.flatMap { $0.paths(before: joins.own) }.filter { $0.tests.isEmpty && $0.semiJoin == nil }
    let firsts = ranges.isEmpty ? tables.map { AccessPath($0.table) } : ranges
    return firsts.compactMap(joins.loops).min { $0.cost < $1.cost }
  }

  // MARK: Probes

  private func probe(_ plan: Search.Plan) -> Search.Probe {
    var (paths, start) = (plan.paths, plan.paths[0])
    let costPerRow = plan.cost / max(1, start.rows)
    if start.rowKeys != nil { return .keys(start, rowCost: costPerRow) }
    var conjuncts = join.conjuncts.indices.filter { place in
      !paths.contains { $0.conditions.contains { $0.source == place && (!$0.isImplied || $0.semiJoin != nil) } }
    }.map { plan.replaced[join.conjuncts[$0]] ?? join.conjuncts[$0] }
    // The subquery's tables are the outermost loops.
    if let semiJoin = start.semiJoin, let inner = bestPlan(of: semiJoin.whole) {
      if case let source = inner.paths[0], source.isScan {
        let own = semiJoin.whole.conjuncts.filter {
          $0.freeRelations(writer.rangeTable).isSubset(of: [source.relation])
        }
        let share = planner.filtered(source.relation, by: own, writer.rangeTable)?.share ?? 1
        return .scan(source.table, rowCost: inner.cost / max(1, source.rows) + share * Self.searchCost)
      }
      for (place, condition) in start.conditions.enumerated() where condition.semiJoin != nil {
        guard let pair = semiJoin.pairs.first(where: { $0.key.unwrapped == condition.key }) else { continue }
        start.conditions[place] = KeyCondition(
          key: condition.key, kind: .equal, values: [pair.column], sql: pair.condition, needs: pair.column.relations)
      }
      (paths, conjuncts) = (inner.paths + [start] + paths.dropFirst(), semiJoin.whole.conjuncts + conjuncts)
    } else if start.isScan, !stopsEarly(start) {
      return .scan(start.table, rowCost: costPerRow)
    }
    var (loops, known) = ([Search.Loop](), Set<Int>())
    conjuncts.removeAll { $0.isVolatile(writer.rangeTable) }
    for path in paths {
      // A probe cannot follow a key table.
      guard path.rowKeys == nil else {
        loops[loops.count - 1].rowCost += path.rows * path.rowCost
        break
      }
      known.insert(path.relation)
      let ready = conjuncts.filter { $0.freeRelations(writer.rangeTable).isSubset(of: known) }
      conjuncts.removeAll(where: ready.contains)
      // SQLite puts off subqueries in WHERE, but not in the expression that a probe makes of it.
      let filter = ready.filter { !$0.hasSubquery }.cheapestFirst + ready.filter(\.hasSubquery)
      loops.append(Search.Loop(path: path, filter: filter, rowCost: loops.isEmpty ? rowCost(path) : Self.searchCost))
    }
    guard stopsEarly(plan.paths[0]), var wanted = goal.wantedRows else {
      return .loops(loops, order: nil, wantedRows: nil)
    }
    if let rows = start.order?.groupRows, rows >= 2 {
      wanted = .inline("(min($1, 1 << 60) + \(Int(rows)))", [wanted], .int8)
    }
    return .loops(loops, order: start.order?.first, wantedRows: wanted)
  }
}

extension AccessPath {
  /// The first equality with a value of another table.
  ///
  /// - Parameter joined: one of these must give the value; nil: any relation.
  func joinCondition(among joined: Set<Int>? = nil) -> KeyCondition? {
    conditions.first { $0.kind == .equal && !$0.needs.isEmpty && joined?.isDisjoint(with: $0.needs) != true }
  }
}
