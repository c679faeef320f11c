import SQLTypes

/// The order of the tables in each join whose row order a MySQL client can see. One shard joins in that order, and the rows of
/// pieces are sorted by it (`KeepScanOrder`), so a split does not change it.
struct JoinOrders {
  private var orders: [Set<Int>: [Int]] = [:]
  private let shards: ShardQueries

  init(of root: Query, _ shards: ShardQueries) {
    self.shards = shards
    guard shards.planned.count > 1, shards.rules.contains(.orderJoins) else { return }
    let rewriter = shards.rewriter()
    var (walker, joins) = (QueryWalker(rangeTable: shards.rangeTable), [Query]())
    walker.onQuery = { if $0.ownRelations.count > 1 { joins.append($0) } }
    walker.walk(root)
    let returned = root.plainBranches ?? [root]
    for query in joins {
      guard case .select(let select) = query.body else { continue }
      let hasList = query.ownExpressions.flatMap(\.aggregates).contains {
        KeepScanOrder.lists.contains($0.signature.name)
      }
      let isShown = select.isGrouped ? hasList : query.limit != nil || returned.contains(query)
      let bySizes =
        (query == root ? OrderJoins(shards: shards).apply(to: query) : nil) ?? OrderLookups(rewriter: rewriter).apply(to: query)
      if let bySizes {
        orders[Set(query.ownRelations)] = bySizes.ownRelations
      } else if isShown, case let costs = JoinCosts(select, joining: query.ownRelations, shards),
        costs.isReliable(for: query)
      {
        orders[Set(query.ownRelations)] = costs.subquery == nil ? costs.cheapestOrder() : costs.orderWithSubquery()
      }
    }
  }

  /// nil if SQLite chooses.
  private func order(of select: Select) -> [Int]? { orders[Set(select.from.flatMap(\.relations))] }

  /// The order in which one shard reads these relations of FROM. It is a guess where SQLite chooses.
  func order(of relations: [Int], in select: Select, sortedBy key: SortKey?, _ rangeTable: RangeTable) -> [Int] {
    guard relations.count > 1 else { return relations }
    if let fixed = order(of: select) { return fixed.filter(relations.contains) }
    return JoinCosts(select, joining: relations, shards.with(rangeTable)).cheapestOrder(
      from: relations.first { key?.expression.relations == [$0] })
  }

  /// The query as one shard must run it.
  func apply(to query: Query) -> Query? {
    guard case .select(var select) = query.body, !select.isOrdered, let order = order(of: select),
      let (inner, left) = select.joinConditions
    else { return nil }
    select.from = [FromNode(joining: order, left: left)]
    (select.condition, select.isOrdered) = (.all(inner), true)
    return query.with(select)
  }
}

extension JoinOrders: RewriteRule {
  init?(_ context: RuleContext) {
    guard context.facts.isMySQL, context.facts.parts.tables.count > 1 else { return nil }
    self = context.facts.joinOrders
  }
}

/// Weighs the orders of a join so that ANALYZE seldom changes them: all tables are equally large, and an equality finds few rows in an index.
private struct JoinCosts {
  private static let maximumTables = 8
  private static let tableRows = 1_000_000.0
  private static let rowsPerKey = 10.0
  /// In rows of a scan.
  private static let searchCost = 3.0
  private static let indexingCost = 20.0
  /// The share of rows that pass a condition.
  private static let filterShare = 0.9

  private let shards: ShardQueries
  private let conjuncts: [TypedExpression]
  private let inner: [Int]
  private let tables: [Int: TablePaths]
  /// The right sides of left joins, which come last.
  private let padded: [Int]
  /// The first inner relation that SQLite computes as a whole because of its LIMIT or set operation.
  private(set) var subquery: Int?

  init(_ select: Select, joining relations: [Int], _ shards: ShardQueries) {
    self.shards = shards
    let preserved = select.from.filterable
    (inner, padded) = (relations.filter(preserved.contains), relations.filter { !preserved.contains($0) })
    let written =
      select.joinConditions?.inner
      ?? select.conditions.flatMap(\.conjuncts)
    let conjuncts = (written + inner.flatMap { shards.predicates[$0] ?? [] }).withoutRepeats
    self.conjuncts = conjuncts
    tables = inner.reduce(into: [:]) { $0[$1] = shards.paths.paths(of: $1, where: conjuncts, shards.rangeTable) }
    subquery = inner.first {
      guard case .subquery(let query) = shards.rangeTable[$0].source, !shards.rangeTable[$0].isLateral,
        !query.hasOneRowAtMost
      else { return false }
      return if case .setOperation = query.body { query.plainBranches == nil } else { query.limit != nil }
    }
  }

  /// False if SQLite may know a better order: an index could replace a sort, or serve a condition that `step` does not weigh.
  func isReliable(for query: Query) -> Bool {
    guard case .select(let select) = query.body, !select.from.contains(where: \.hasRightOrFullJoin),
      select.joinConditions != nil, (2...Self.maximumTables).contains(inner.count),
      conjuncts.allSatisfy({ $0.relations.isDisjoint(with: padded) || $0.relations.isDisjoint(with: inner) })
    else { return false }
    let sorted = query.limit == nil ? [] : (select.groupBy + query.orderBy.map(\.expression)).prefix(1)
    for id in inner where id != subquery {
      let special = shards.rangeTable[id].indexes
      guard let table = tables[id]?.table.estimates, table.rowKey != nil,
        special.keys.isEmpty, special.expressions.isEmpty, special.conditions.isEmpty
      else { return false }
      let indexed = Set(table.indexes.flatMap(\.parts).map { $0.column - 1 })
      let isSearched = search(id, after: []) != nil
      let unknown = conjuncts.filter { !Self.isKnown($0, besideSearch: isSearched && $0.relations == [id]) }
      for value in unknown + sorted
      where value.contains(intoQueries: false, { table.column($0).map(indexed.contains) == true }) {
        return false
      }
    }
    return true
  }

  /// - Parameter besideSearch: other conditions find the table's rows by an index, as the range that comes with LIKE does.
  private static func isKnown(_ conjunct: TypedExpression, besideSearch: Bool) -> Bool {
    switch conjunct {
    case .call(let call) where call.signature.isNativeComparison:
      call.arguments.allSatisfy {
        $0.relations.isEmpty || $0.type.equalityCollation == $0.unwrapped.type.sqliteCollation
      }
    case .call: besideSearch
    case .inList(_, let items, _): items.allSatisfy(\.relations.isEmpty)
    case .isNull, .not: true
    default: false
    }
  }

  /// Of equally good orders, the one nearest to that of FROM.
  func cheapestOrder(from first: Int? = nil) -> [Int] {
    let starts = inner.contains { $0 == first } ? inner.filter { $0 == first } : Array(inner.prefix(Self.maximumTables))
    return (starts.map(order).min { $0.cost < $1.cost }?.order ?? []) + padded
  }

  /// nil if the best order depends on the sizes.
  func orderWithSubquery() -> [Int]? {
    guard let id = subquery,
      conjuncts.contains(where: { BreakTies.isJoinOfColumns($0) && $0.relations.contains(id) })
    else { return nil }
    let tables = inner.filter { $0 != id }
    let joined = conjuncts.filter { $0.relations.contains(id) }.flatMap(\.children)
    let searchesTable = tables.compactMap { TableEstimates($0, shards.rangeTable, shards.image) }.contains { table in
      let columns = joined.compactMap(table.column)
      return table.indexes.flatMap(\.parts).contains { columns.contains($0.column - 1) }
    }
    guard searchesTable else { return tables.map(order).min { $0.cost < $1.cost }.map { $0.order + padded } }
    // All rows of a stored subquery are computed anyway, and any other start would scan a table.
    guard tables.allSatisfy({ search($0, after: []) == nil }),
      tables.contains(where: { search($0, after: [id])?.conditions.first?.kind.isPoint == true })
    else { return nil }
    return cheapestOrder(from: id)
  }

  private func order(from first: Int) -> (order: [Int], cost: Double) {
    var (order, rows, cost) = ([Int](), 1.0, 0.0)
    var open = [first]
    while let next = open.map({ step(to: $0, after: order, rows: rows) }).min(by: { $0.cost < $1.cost }) {
      (rows, cost) = (next.rows, cost + next.cost)
      order.append(next.id)
      open = inner.filter { !order.contains($0) }
    }
    return (order, cost)
  }

  private func search(_ id: Int, after earlier: [Int]) -> AccessPath? {
    tables[id]?.search(before: Set(inner + padded).subtracting(earlier))
  }

  private func step(to id: Int, after earlier: [Int], rows: Double) -> (id: Int, rows: Double, cost: Double) {
    let later = Set(inner).subtracting(earlier + [id])
    let usable = conjuncts.filter { $0.relations.contains(id) && $0.relations.isDisjoint(with: later) }
    var (found, setup) = (Self.rowsPerKey, 0.0)
    let path = search(id, after: earlier)
    if let path, path.rowKeys != nil || path.conditions[0].kind.isPoint {
      if path.table.estimates.isAnalyzed { found = min(max(found, path.rows), Self.tableRows / 50) }
      if path.isUnique, path.rows == 1 { found = 1 }
    } else {
      found = Self.tableRows / [1, 4, 64][min(2, path?.conditions.count ?? 0)]
      let isJoined =
        tables[id]?.conditions.contains { $0.kind.isPoint && !$0.needs.isEmpty && $0.needs.isSubset(of: earlier) }
        ?? usable.contains { !$0.relations.isDisjoint(with: earlier) }
      if isJoined { (found, setup) = (Self.rowsPerKey, found * Self.indexingCost) }
    }
    let passed = usable.filter { $0.relations == [id] }.reduce(rows * found) { rows, _ in rows * Self.filterShare }
    return (id, passed, setup + rows * (Self.searchCost + found))
  }
}
