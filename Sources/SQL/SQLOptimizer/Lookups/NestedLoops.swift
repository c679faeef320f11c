import SQLTypes

/// An order in which one SELECT can read its FROM, so that indexes find each table's rows by the values of the earlier ones.
struct NestedLoops {
  /// How a table could be looked up.
  struct Search {
    var relation: Int
    /// What shards apply beside the table's own conditions.
    var conditions: [TypedExpression]
    /// The conjuncts of the query from which these come.
    var conjuncts: [TypedExpression]
    var first: FirstRows?
    /// An estimate for one lookup, without `first`; nil if the table's size is unknown.
    var rows: Double?
    var findsOneRow = false
    /// See `MembershipTests`.
    var tested: TypedExpression?
    /// For `tested`: finds a row that makes the test NULL.
    var nullTest: TypedExpression?
    /// See `SkippedTables`.
    var isSkipped = false
    /// The conjuncts with subqueries that `conditions` replace. A second copy would double the work at each level of nesting.
    var replaced: [TypedExpression] = []
  }

  /// Which rows of the query's relations may matter.
  enum Demand {
    /// Other queries read the relations too.
    case allRows
    /// - isExistence: only EXISTS reads the query.
    /// - stopsEarly: see `EarlyStops`.
    case result(isExistence: Bool, stopsEarly: Bool)
    /// An outer SELECT reads it in the order of one table.
    case pages(PagedSubquery.Branch)
  }

  /// Only the first rows in each of these orders matter.
  struct FirstRows {
    var orders: [[SortKey]]
    /// Their number is the sum.
    var counts: [PlanParameter]
    /// For min and max.
    var skipsNulls = false
    /// If set, `counts` is only a first guess.
    var paging: Paging?
  }

  /// A condition that shards can apply once the rows of some other relations are known.
  private struct Tie {
    var conjunct: TypedExpression
    var condition: TypedExpression
    var needed: Set<Int>
    /// False if the conjunct only implies the condition.
    var isExact: Bool
  }

  let query: Query
  private(set) var order: [Int] = []
  private(set) var searches: [Search] = []
  private let select: Select
  private let rewriter: Rewriter
  private let predicates: [Int: [TypedExpression]]
  private var stopsEarly = false
  private var pagedTable: Int?
  private var inner: [TypedExpression] = []
  /// The conditions of left joins, by their right sides.
  private var left: [Int: [TypedExpression]] = [:]
  /// The paths of each table under its `ties`, followed by its own conditions; and the table under the latter alone.
  private var tables: [Int: TablePaths] = [:]
  private var filtered: [Int: FilteredTable] = [:]
  private var ties: [Int: [Tie]] = [:]

  init?(_ query: Query, demand: Demand, _ rewriter: Rewriter, predicates: [Int: [TypedExpression]]) {
    guard case .select(let select) = query.body else { return nil }
    (self.query, self.select, self.rewriter, self.predicates) = (query, select, rewriter, predicates)
    if case .result(_, stopsEarly: true) = demand { stopsEarly = true }
    if case .pages(let branch) = demand { pagedTable = branch.table }
    for node in select.from where !flatten(node) { return nil }
    inner += select.condition?.conjuncts ?? []
    var pending = query.ownRelations
    for id in pending {
      guard case .table = rewriter.rangeTable[id].source else { continue }
      let found = conjuncts(on: id).flatMap { ties(of: $0, id) }
      ties[id] = found
      filtered[id] = rewriter.pathPlanner.filtered(id, by: own(id), rewriter.rangeTable)
      tables[id] = filtered[id].flatMap {
        rewriter.pathPlanner.paths(of: $0, after: found.map(\.condition), rewriter.rangeTable)
      }
    }
    let first: FirstRows? =
      if case .result(let isExistence, _) = demand {
        pending.first.flatMap { firstRows(of: $0, before: pending.dropFirst(), isExistence: isExistence) }
      } else { nil }
    while !pending.isEmpty {
      let ready = pending.filter { $0 == pending[0] || !select.isOrdered && !followsEarlierEntries($0) }
      var next = ready.first(where: isStart)
      if next == nil {
        let found = ready.compactMap { search($0, without: Set(pending), first: order.isEmpty ? first : nil) }
        if let best = found.min(by: { $0.rows ?? 1 < $1.rows ?? 1 }) {
          searches.append(best)
          next = best.relation
        }
      }
      let chosen = next ?? ready.min { rank($0) < rank($1) } ?? pending[0]
      order.append(chosen)
      pending.removeAll { $0 == chosen }
    }
    if first == nil, stopsEarly, let paged = order.lazy.compactMap(pagedSearch).first {
      searches = [paged] + searches.filter { $0.relation != paged.relation }
    }
    // The rows of any other join could come in another order for another OFFSET.
    if case .pages(let branch) = demand, order.count == 1 || select.isOrdered || !query.orderBy.isEmpty,
      order[0] == branch.table, !isStart(branch.table),
      let paged = search(branch.table, without: Set(order), first: branch.first)
    {
      searches = [paged] + searches.filter { $0.relation != paged.relation }
    }
  }

  /// The query with FROM in this order. SQLite may lose the arguments of a function in FROM that come from its right.
  var ordered: Query { ordered(for: [], isFixed: false) }

  /// The same without the conjuncts that these lookups replace.
  ///
  /// - Parameter isFixed: SQLite must keep the order. Only then does it read a leading subquery row by row.
  func ordered(for lookups: [Search], isFixed: Bool) -> Query {
    var (select, inner, left) = (select, inner, left)
    for lookup in lookups where order.contains(lookup.relation) {
      if left[lookup.relation] == nil { inner.removeAll(where: lookup.replaced.contains) }
      left[lookup.relation]?.removeAll(where: lookup.replaced.contains)
    }
    (select.from, select.condition) = ([FromNode(joining: order, left: left)], .all(inner))
    if isFixed { select.isOrdered = true }
    return query.with(select)
  }

  /// The query with FROM in another order, which all its plans must keep.
  func fixed(in order: [Int]) -> Query {
    var loops = self
    loops.order = order
    return loops.ordered(for: [], isFixed: true)
  }

  /// Reads a relation after these others. False if it cannot move, or a relation in between may need its values.
  mutating func move(_ id: Int, after others: Set<Int>) -> Bool {
    guard let old = order.firstIndex(of: id), let new = order.lastIndex(where: others.contains) else { return false }
    guard old < new else { return true }
    let (passed, earlier) = (order[old...new], query.ownRelations.prefix { $0 != id })
    let conditions = searches.filter { passed.contains($0.relation) }.flatMap(\.conditions)
    guard passed.allSatisfy({ earlier.contains($0) || !followsEarlierEntries($0) }),
      !conditions.contains(where: { named(by: $0).contains(id) })
    else { return false }
    order.insert(order.remove(at: old), at: new)
    return true
  }

  /// Of many partners that one row has in the last table, at most LIMIT reach the result.
  ///
  /// - Parameter prefixTable: is limited already if join keys find its rows.
  mutating func limitPartners(except prefixTable: Int?) {
    guard query.limit != nil else { return }
    for (place, id) in order.enumerated().dropFirst() {
      guard let table = filtered[id], !searches.contains(where: { $0.relation == id && $0.first != nil }),
        left[id] == nil || !inner.contains(where: { named(by: $0).contains(id) }),
        let first = firstRows(of: id, before: order[(place + 1)...], isExistence: false),
        var found = search(id, without: Set(order[place...]), first: first),
        (found.rows ?? 0) * table.share > TableLookup.fewRows
      else { continue }
      if id == prefixTable, found.conjuncts.allSatisfy(\.isJoinOfColumns) { continue }
      found.first?.orders[0] += rewriter.rangeTable[id].scanOrder
      searches = searches.filter { $0.relation != id } + [found]
    }
  }

  /// The tables in which one row has many partners, and which no LIMIT shortens.
  var multiplyingTables: [Int] {
    searches.filter { search in
      guard search.first == nil, search.relation != order[0], let table = filtered[search.relation] else {
        return false
      }
      return (search.rows ?? 0) * table.share > TableLookup.fewRows
    }.map(\.relation)
  }

  /// Gives each row a page of its partners in `multiplyingTables`: see `PageBoundary`. False if no table can have such pages.
  mutating func pagePartners(isExistence: Bool) -> Bool {
    guard case let tables = multiplyingTables, !tables.isEmpty,
      isStart(order[0]) || searches.contains(where: { $0.relation == order[0] })
        || self.tables[order[0]]?.table.estimates.rows ?? 0 <= TableLookup.fewRows,
      Paging.admits(query, select, rewriter.rangeTable),
      QueryWalker.outerRelations(of: query, rewriter.rangeTable).isEmpty
    else { return false }
    for (place, id) in order.enumerated() where tables.contains(id) {
      // EXISTS takes any rows.
      let anyRows = Paging(order: [], boundary: .init(owner: order[0], tests: []))
      // A left join must not pad a row whose partners are on a later page.
      guard left[id] == nil || ties[id]?.filter(\.isExact).map(\.conjunct) == conjuncts(on: id),
        let paging = isExistence && !select.isGrouped && !select.hasWindows && self.tables[order[0]] != nil
          ? anyRows : sortedPartners(at: place),
        let paged = search(id, without: Set(order[place...]), first: FirstRows(paging, of: id, for: query))
      else { continue }
      searches = searches.filter { $0.relation != id } + [paged]
    }
    return multiplyingTables != tables
  }

  /// nil unless the result is sorted by columns of earlier tables, and then by columns of this one.
  private func sortedPartners(at place: Int) -> Paging? {
    let keys = Array(
      resultOrder(through: place).prefix { $0.isMergedColumn(of: order[...place], under: query.orderBy) })
    guard let start = keys.firstIndex(where: { $0.expression.relations == [order[place]] }),
      start > 0 || order[..<place].allSatisfy(hasOneRow),
      windowsFollowRows || select.outputs(query).flatMap(\.windows).allSatisfy({ $0.ignoresLaterRows(by: keys) })
    else { return nil }
    // The first test saves the lookups of the rows behind the boundary.
    let tests = [keys[..<start].map(\.expression), keys.map(\.expression)]
    return Paging(order: keys, boundary: .init(owner: order[0], tests: tests))
  }

  /// The first keys of the result's order. That of nested loops ends with the loop at this place.
  private func resultOrder(through place: Int) -> [SortKey] {
    if case let sorted = Paging.resultOrder(query, select), select.isGrouped || !sorted.isEmpty && !windowsFollowRows {
      return Array(
        sorted.prefix {
          (select.distinct == .no || select.targets.contains($0.expression))
            && (!select.isGrouped || select.groupBy.contains($0.expression))
        })
    }
    guard select.rowOrder.isEmpty, select.isOrdered else { return select.rowOrder }
    return order[...place].prefix { !rewriter.rangeTable[$0].scanOrder.isEmpty || hasOneRow($0) }
      .flatMap { rewriter.rangeTable[$0].scanOrder }
  }

  /// Whether there are windows, which need no later row, and neither they nor ORDER BY change the order of the joined rows.
  private var windowsFollowRows: Bool {
    guard select.hasWindows, !select.isGrouped else { return false }
    let single = order.prefix(while: hasOneRow)
    func varying(_ keys: [SortKey]) -> [SortKey] { keys.filter { !$0.isMergedColumn(of: single) } }
    func isKept(_ keys: [SortKey]) -> Bool { varying(select.rowOrder).starts(with: varying(keys)) }
    return isKept(query.orderBy)
      && select.outputs(query).flatMap(\.windows).allSatisfy { window in
        var unsorted = window
        unsorted.orderBy = []
        return isKept(window.orderBy) && unsorted.ignoresLaterRows(by: [])
      }
  }

  private mutating func flatten(_ node: FromNode) -> Bool {
    switch node {
    case .relation: return true
    case .join(.inner, let first, let second, let condition):
      defer { inner += condition?.conjuncts ?? [] }
      return flatten(first) && flatten(second)
    case .join(.left, let first, .relation(let id), let condition):
      left[id] = condition?.conjuncts ?? []
      return flatten(first)
    case .join: return false
    }
  }

  // MARK: Choosing

  func followsEarlierEntries(_ id: Int) -> Bool {
    if left[id] != nil || rewriter.rangeTable[id].isLateral { return true }
    switch rewriter.rangeTable[id].source {
    case .setFunction(let function): return function.isLateral
    case .lockstep(let functions): return functions.contains(where: \.isLateral)
    case .single(let values): return values.contains { !named(by: $0).isEmpty }
    default: return false
    }
  }

  /// Whether values of other relations could not make it much cheaper.
  private func isStart(_ id: Int) -> Bool {
    guard let table = filtered[id] else { return true }
    return table.access == .unique
      || table.estimates.isAnalyzed && table.searchedRows ?? .infinity <= TableLookup.fewRows
  }

  /// The least is the best table to begin with.
  private func rank(_ id: Int) -> (Int, Double) {
    guard let table = filtered[id] else { return (0, 0) }
    if let rows = table.searchedRows { return (0, rows) }
    if id == pagedTable { return (1, 0) }
    let readsAll = query.limit == nil && !stopsEarly && pagedTable == nil
    if readsAll, table.estimates.isAnalyzed, table.estimates.rows <= TableLookup.fewRows {
      return (0, table.estimates.rows)
    }
    let sorted =
      query.orderBy.first?.expression ?? select.groupBy.first
      ?? (Paging.resultOrder(query, select).isEmpty ? select.rowOrder.first?.expression : nil)
    if query.limit != nil || stopsEarly, sorted?.relations == [id] { return (1, 0) }
    return (search(id, without: [], first: nil) == nil ? 2 : 3, table.estimate.rows)
  }

  private func search(_ id: Int, without unknown: Set<Int>, first: FirstRows?) -> Search? {
    guard let table = tables[id], let all = ties[id] else { return nil }
    let places = all.indices.filter { all[$0].needed.isDisjoint(with: unknown) }
    let (usable, path) = (places.map { all[$0] }, table.search(before: unknown))
    var used = places.filter { path?.sources.contains($0) == true }.map { all[$0] }
    // An equality without an index is better left to the compute node's hash table.
    let isHashed = table.conditions.contains { places.contains($0.source) && $0.kind.isPoint && !$0.isImplied }
    guard !used.isEmpty || first != nil && !isHashed else { return nil }
    let conjuncts = (used.isEmpty ? usable : used).map(\.conjunct)
    if first != nil { used = usable }
    return Search(
      relation: id, conditions: used.map(\.condition), conjuncts: conjuncts, first: first,
      rows: table.table.likelyRows(of: path), findsOneRow: table.findsOneRow(before: unknown),
      replaced: used.filter(\.isExact).map(\.conjunct).filter(\.hasSubquery))
  }

  private func pagedSearch(_ id: Int) -> Search? {
    guard !isStart(id), left[id] == nil, let table = tables[id]?.table,
      var paging = Paging(query, select, table, rewriter.rangeTable)
    else { return nil }
    let earlier = order.prefix { $0 != id }
    paging.isInnerLoop = paging.followsLoops && !earlier.isEmpty
    // Join keys would fetch all partners of the subquery's rows, so a table without statistics counts as large.
    let isAssumedLarge =
      !table.knowsSize && select.isOrdered && earlier.count == 1 && hasLimit(order[0]) && !hasOneRow(id)
    guard earlier.isEmpty || table.knowsSize || isAssumedLarge || paging.isInnerLoop && conjuncts(on: id).isEmpty,
      paging.order.isEmpty || paging.isInnerLoop || earlier.allSatisfy(hasOneRow)
    else { return nil }
    var found = search(id, without: Set(order).subtracting(earlier), first: FirstRows(paging, of: id, for: query))
    if isAssumedLarge { found?.rows = .infinity }
    return found?.rows ?? .infinity > TableLookup.fewRows ? found : nil
  }

  private func hasLimit(_ id: Int) -> Bool {
    if case .subquery(let source) = rewriter.rangeTable[id].source { source.limit != nil } else { false }
  }

  private func hasOneRow(_ id: Int) -> Bool {
    searches.first { $0.relation == id }?.findsOneRow == true
      || tables[id].map { $0.findsOneRow(before: $0.partners) } == true
  }

  // MARK: Conditions

  private func own(_ id: Int) -> [TypedExpression] { predicates[id] ?? [] }

  private func named(by value: TypedExpression) -> Set<Int> {
    QueryWalker.outerRelations(of: value, rewriter.rangeTable)
  }

  func conjuncts(on id: Int) -> [TypedExpression] {
    (left[id] ?? inner).filter { named(by: $0).contains(id) && !own(id).contains($0) }
  }

  private func ties(of conjunct: TypedExpression, _ id: Int) -> [Tie] {
    var (conditions, isExact) = ([withArrays(conjunct)], true)
    if case .subquery(let subquery) = conjunct, case .compare(let tests, let operators, isAll: false) = subquery.kind,
      tests.count > 1, operators.allSatisfy(\.isNativeEquality)
    {
      conditions = tests.indices.compactMap { membership(tests[$0], operators[$0], column: $0, of: subquery.query) }
      isExact = false
    }
    return conditions.filter { named(by: $0).contains(id) && isPushable($0, id) }.map {
      Tie(conjunct: conjunct, condition: $0, needed: named(by: $0).subtracting([id]), isExact: isExact)
    }
  }

  /// The same condition with `membership` for each IN of one column, also within OR.
  func withArrays(_ condition: TypedExpression) -> TypedExpression {
    switch condition {
    case .and, .or: return condition.mapChildren(withArrays)
    case .subquery(let subquery):
      guard case .compare(let tests, let operators, isAll: false) = subquery.kind, tests.count == 1,
        operators[0].isNativeEquality
      else { return condition }
      return membership(tests[0], operators[0], column: 0, of: subquery.query) ?? condition
    default: return condition
    }
  }

  /// IN as `= ANY (ARRAY(…))`, so that the subquery is one value. Only for types whose values an array keeps exactly.
  private func membership(_ test: TypedExpression, _ equality: FunctionSignature, column: Int, of rows: Query)
    -> TypedExpression?
  {
    let type = rows.columns[column].type
    let exact: [SQLType] = [
      .int2, .int4, .int8, .xid8, .numeric, .text, .varchar, .uuid, .mysqlUUID, .date, .timestamp, .timestamptz,
    ]
    guard exact.contains(where: { $0.oid == type.oid }), type != .unsignedBigint, test.type.comparesLike(type),
      let array = type.base.arrayType
    else { return nil }
    var values = rows
    if rows.columns.count > 1 {
      let id = rewriter.rangeTable.add(rows, name: "")
      values = Query(Select(targets: [.column(relation: id, index: column, type)], from: [.relation(id)]))
    }
    return .quantified(
      equality, isAll: false, test, array: .subquery(TypedSubquery(kind: .array(array), query: values)))
  }

  /// Whether shards can compute it from the relation's row and the arguments of a lookup.
  func isPushable(_ value: TypedExpression, _ id: Int) -> Bool {
    var arguments = LookupArguments(relation: id, rangeTable: rewriter.rangeTable)
    return !value.hasAggregate && !value.isVolatile(rewriter.rangeTable) && arguments.extract(from: value).isPushable
  }

  /// For one row of the earlier tables. nil unless shards can apply all conditions on the table, and only left joins follow, which
  /// lose no row.
  private func firstRows(of id: Int, before joined: ArraySlice<Int>, isExistence: Bool) -> FirstRows? {
    guard joined.allSatisfy({ left[$0] != nil }), let ties = ties[id],
      !select.hasWindows,
      ties.filter(\.isExact).map(\.conjunct) == conjuncts(on: id),
      (inner + query.orderBy.map(\.expression)).allSatisfy({
        !$0.isVolatile(rewriter.rangeTable) && named(by: $0).isDisjoint(with: joined)
      })
    else { return nil }
    if select.isGrouped { return query.ownRelations == [id] ? extremes(id) : nil }
    let keys = query.orderBy.filter { named(by: $0.expression).contains(id) }
    guard select.distinct == .no, let limit = isExistence ? .constant(.integer(1)) : query.limit?.planParameter,
      let offset = query.offset == nil ? .constant(.integer(0)) : query.offset?.planParameter,
      keys.allSatisfy({ isPushable($0.expression, id) })
    else { return nil }
    return FirstRows(orders: [keys], counts: [limit, offset])
  }

  private func extremes(_ id: Int) -> FirstRows? {
    let outputs = select.outputs(query)
    var (orders, results) = ([[SortKey]](), [TypedExpression: TypedExpression]())
    for call in outputs.flatMap(\.aggregates).withoutRepeats {
      guard var key = call.extremeOrder, case .column(id, _, _) = key.expression.unwrapped else { return nil }
      key.nullsFirst = !key.isDescending
      orders.append([key])
      results[.aggregate(call)] = .constant(.null, call.type)
    }
    // MySQL's dialect allows columns outside of aggregates.
    guard select.groupBy.isEmpty, !orders.isEmpty,
      !outputs.contains(where: { named(by: $0.replacing(results)).contains(id) })
    else { return nil }
    return FirstRows(orders: orders, counts: [.constant(.integer(1))], skipsNulls: true)
  }
}

extension NestedLoops.FirstRows {
  /// Pages of a table, whose first size is the query's LIMIT.
  init(_ paging: Paging, of table: Int, for query: Query) {
    self.init(
      orders: [paging.order.filter { $0.expression.relations.contains(table) }],
      counts: [query.limit, query.offset].compactMap { $0?.planParameter }, paging: paging)
  }
}
