import Metadata
import SQLTree
import SQLTypes

extension QueryPlan {
  /// See `ReadLock.needsRepeatableRead`.
  var lockingOnlyRepeatableReads: QueryPlan {
    var plan = self
    for place in readLocks.indices { plan.readLocks[place].needsRepeatableRead = true }
    return plan
  }
}

/// Plans the shared locks that InnoDB takes on the rows which a write only reads.
///
/// InnoDB locks every row that an index leads it to, even one that fails the rest of the condition. Guards such as
/// `EXISTS (… WHERE id = 1 AND stock < 5)` rely on that. So this follows nested loops: each table gets a query with the conditions
/// on its indexed columns, and with the keys that an earlier table supplies. No query joins tables, so none multiplies rows.
struct ReadLockPlanner {
  /// For the relations of enclosing loops: the conditions that their rows meet.
  private typealias Loops = [Int: [TypedExpression]]

  /// A condition `own = other`, whose second operand comes from the relation `source`.
  private struct Link {
    var own: TypedExpression
    var other: TypedExpression
    var equality: FunctionSignature
    var source: Int
  }

  /// How a relation's rows are found.
  private struct Lookup {
    /// The conditions that an index can serve.
    var keys: [TypedExpression]
    var filters: [TypedExpression]
    var isUnique: Bool

    var rank: Int { isUnique ? 3 : !keys.isEmpty ? 2 : !filters.isEmpty ? 1 : 0 }
  }

  private static let maximumRowsOfWholeTable: Int64 = 10_000

  private var planner: Planner
  private let paths: PathPlanner
  private let rangeTable: RangeTable
  private let origins: EntryOrigins
  /// The relation that an UPDATE or DELETE changes.
  private let target: Int?
  /// The table that an INSERT writes.
  private var insertedTable: ObjectID?
  private var commonTables: [CommonTableQuery] = []
  /// The relations that have their lock, or need none.
  private var locked: Set<Int>
  private var locks: [ReadLock] = []

  /// The locks in the order in which to take them; none in PostgreSQL's dialect.
  ///
  /// - Parameter locked: the relations whose rows the query locks itself.
  static func plan(
    _ query: Query, _ analyzer: Analyzer, locked: [Int] = [], target: Int? = nil, insertingInto table: ObjectID? = nil
  ) throws(SQLError)
    -> [ReadLock]
  {
    guard analyzer.mysql != nil, analyzer.planner.image.featureLevel >= FeatureLevel.rowLocks,
      !QueryParts(of: query, analyzer.rangeTable).tables.allSatisfy(locked.contains)
    else { return [] }
    var own = ReadLockPlanner(analyzer, locked: Set(locked), target: target)
    own.insertedTable = table
    try own.visit(query, within: [:])
    return own.locks
  }

  private init(_ analyzer: Analyzer, locked: Set<Int>, target: Int?) {
    (planner, rangeTable, origins) = (analyzer.planner, analyzer.rangeTable, analyzer.origins)
    (self.locked, self.target, paths) = (locked, target, PathPlanner(analyzer.planner))
    planner.earlierRows = nil
  }

  // MARK: Queries

  /// - Parameter required: given the select list, the conditions that the enclosing query has on it.
  private mutating func visit(
    _ query: Query, within outer: Loops, required: ([TypedExpression]) -> [TypedExpression] = { _ in [] }
  ) throws(SQLError) {
    for table in query.withoutUnusedTables(rangeTable).commonTables {
      try visit(table.query, within: outer)
      let (isNew, whole) = (!commonTables.contains { $0.id == table.id }, Self.exists(table.query))
      if isNew, canRepeat(whole, recursing: table.id), relations(whole).isEmpty { commonTables.append(table) }
    }
    let isLimited = query.limit != nil || query.offset != nil
    switch query.body {
    case .values: for subquery in subqueries(of: query) { try visit(subquery, within: outer) }
    case .setOperation(_, _, let left, let right):
      for part in [left, right] { try visit(part, within: outer) { isLimited ? [] : required($0) } }
    case .select(let select):
      try visit(select, of: query, within: outer, isLimited || select.hasWindows ? [] : required(select.targets))
    }
  }

  private mutating func visit(_ select: Select, of query: Query, within outer: Loops, _ required: [TypedExpression])
    throws(SQLError)
  {
    let conditions = conditions(of: select, required)
    var (loops, pending) = (outer, query.ownRelations)
    var early = outer
    for id in pending where table(id) != nil {
      let found = lookup(id, conditions[id, default: []].filter { !$0.hasSubquery }, outer)
      if !found.keys.isEmpty { early[id] = found.keys + found.filters }
      // InnoDB has the changed row before it runs a subquery. The opposite order would deadlock with those who expect that.
      if id == target, found.isUnique { locks.append(ReadLock(rows: try locking(id, rows(of: id, found.keys)))) }
    }
    // These subqueries may supply keys, so their rows are locked first.
    let all = subqueries(of: query)
    let areEarly = all.map { relations(Self.exists($0.query)).isDisjoint(with: pending) }
    for (subquery, isEarly) in zip(all, areEarly) where isEarly { try visit(subquery, within: early) }
    while let id = next(of: pending, conditions, loops) {
      pending.removeAll { $0 == id }
      let own = conditions[id, default: []]
      let found = lookup(id, own, loops)
      if case .subquery(let inner) = rangeTable[id].source {
        if locked.contains(id) { locked.formUnion(inner.ownRelations) }
        let passed = own.filter { !$0.hasSubquery && ($0.cannotFail || !rangeTable.barriers.contains(id)) }
        try visit(inner, within: loops) { [width = rangeTable[id].columns.count] values in
          values.count == width ? passed.map { $0.substituting(id, values) } : []
        }
      } else if let table = table(id), planner.image.schemas[table.schemaID]?.session == nil, locked.insert(id).inserted
      {
        let first = found.isUnique ? nil : firstRows(of: query, select)
        // Each `INSERT … SELECT max(k) + 1` would wait for the other's predicate lock, so they take turns.
        let takesTurns = table.id == insertedTable && (select.isGrouped || first?.orderBy.isEmpty == false)
        try lock(id, first, found, guards: own.filter { relations($0).isEmpty }, isExclusive: takesTurns)
      }
      let whole = Self.exists(rows(of: id, []))
      if canRepeat(whole), relations(whole).isEmpty { loops[id] = found.keys + found.filters }
    }
    for (subquery, isEarly) in zip(all, areEarly) where !isEarly { try visit(subquery, within: loops) }
  }

  private mutating func visit(_ subquery: TypedSubquery, within loops: Loops) throws(SQLError) {
    var query = subquery.query
    if case .exists = subquery.kind, stopsAtFirstKey(query) { query.limit = .constant(.integer(1), .int8) }
    try visit(query, within: loops) { values in
      guard case .compare(let tests, let operators, isAll: false) = subquery.kind else { return [] }
      return zip(operators, zip(tests, values)).map {
        .call(.init(signature: $0, arguments: [$1.0, $1.1], type: .bool))
      }
    }
  }

  /// Whether the first row that an index leads to settles EXISTS. With other conditions, the rows that fail them need locks too.
  private func stopsAtFirstKey(_ query: Query) -> Bool {
    guard query.limit == nil, case .select(let select) = query.body, !select.isGrouped, query.ownRelations.count == 1,
      let id = query.ownRelations.first
    else { return false }
    let own = (select.condition?.conjuncts ?? []).filter { !columns($0, of: id).isEmpty }
    guard let table = paths.paths(of: id, where: own, rangeTable) else { return false }
    return own.isEmpty || table.paths(before: []).contains { $0.sources.count == own.count }
  }

  private func subqueries(of query: Query) -> [TypedSubquery] {
    var found: [TypedSubquery] = []
    for expression in query.ownExpressions {
      expression.visit(intoQueries: false) { if case .subquery(let subquery) = $0 { found.append(subquery) } }
    }
    return found
  }

  // MARK: Conditions

  /// By relation: the conditions without which its rows are of no use.
  private func conditions(of select: Select, _ required: [TypedExpression]) -> [Int: [TypedExpression]] {
    var found: [Int: [TypedExpression]] = [:]
    func add(_ conditions: [TypedExpression], to nodes: [FromNode]) {
      let (usable, nullable) = (conditions.filter(isUsable), nodes.flatMap(\.nullableRelations))
      for id in nodes.flatMap(\.relations) where !nullable.contains(id) { found[id, default: []] += usable }
    }
    add((select.condition?.conjuncts ?? []) + required, to: select.from)
    for node in select.from {
      _ = node.mapConditions { condition, filtered in
        add(condition.conjuncts, to: filtered)
        return condition
      }
    }
    return found
  }

  /// A correlated subquery cannot narrow a lock, because its own rows are not locked yet.
  private func isUsable(_ condition: TypedExpression) -> Bool {
    canRepeat(condition)
      && !condition.contains(intoQueries: false) {
        switch $0 {
        case .aggregate, .window: true
        case .subquery(let subquery): !relations(Self.exists(subquery.query)).isEmpty
        default: false
        }
      }
  }

  /// Whether a lock's query can compute it too, without effects and with the same result.
  private func canRepeat(_ expression: TypedExpression, recursing own: Int? = nil) -> Bool {
    let walker = QueryWalker(rangeTable: rangeTable)
    var can = true
    walker.onExpression = { if $0.isVolatile || $0.callsRoutine { can = false } }
    walker.onQuery = { if !$0.commonTables.isEmpty { can = false } }
    walker.onRelation = { id in
      guard case .commonTable(let table) = rangeTable[id].source else { return }
      if table != own, !commonTables.contains(where: { $0.id == table }) { can = false }
    }
    walker.walk(expression)
    return can
  }

  /// The relation with the best lookup. Among equals, one that no other relation's keys would lead to.
  private func next(of pending: [Int], _ conditions: [Int: [TypedExpression]], _ loops: Loops) -> Int? {
    let all = loops.merging(pending.map { ($0, []) }) { known, _ in known }
    let ranks = pending.map { id in
      (lookup(id, conditions[id] ?? [], loops).rank, -lookup(id, conditions[id] ?? [], all).rank)
    }
    return zip(pending, ranks).max { $0.1 < $1.1 }?.0
  }

  private func lookup(_ id: Int, _ conditions: [TypedExpression], _ loops: Loops) -> Lookup {
    let table = TableEstimates(id, rangeTable, planner.image)
    let local = conditions.filter { relations($0) == [id] }
    let links = conditions.compactMap { link($0, to: id, loops) }
    let fixed = ConditionAnalysis(relation: id, rangeTable: rangeTable).fixedColumns(by: local)
      .union(links.flatMap { columns($0.own, of: id) })
    let unique = table?.uniqueKey(within: fixed)
    let indexed = unique.map { Set($0.parts.map { $0.column - 1 }) } ?? table?.indexedColumns ?? []
    func isKey(_ value: TypedExpression) -> Bool { columns(value, of: id).isSubset(of: indexed) }
    var found = Lookup(keys: local.filter(isKey), filters: local.filter { !isKey($0) }, isUnique: unique != nil)
    // Only one source: a relation can stand only once in a query, and two sources may share a third.
    if let source = links.first(where: { isKey($0.own) })?.source {
      found.keys.append(semiJoin(links.filter { $0.source == source && isKey($0.own) }, loops))
    } else if let source = links.first?.source {
      found.filters.append(semiJoin(links.filter { $0.source == source }, loops))
    }
    return found
  }

  private func link(_ condition: TypedExpression, to id: Int, _ loops: Loops) -> Link? {
    guard case .call(let call) = condition, call.signature.name == "=", call.signature.isNativeComparison,
      call.arguments.count == 2, !condition.hasSubquery,
      let side = call.arguments.firstIndex(where: { $0.relations == [id] }),
      case let other = call.arguments[1 - side], other.relations.count == 1,
      let source = other.relations.first, source != id, loops[source] != nil
    else { return nil }
    return Link(own: call.arguments[side], other: other, equality: call.signature, source: source)
  }

  private func semiJoin(_ links: [Link], _ loops: Loops) -> TypedExpression {
    let source = links[0].source
    let keys = Select(targets: links.map(\.other), from: [.relation(source)], condition: .all(loops[source] ?? []))
    return .subquery(
      TypedSubquery(kind: .compare(links.map(\.own), links.map(\.equality), isAll: false), query: Query(keys)))
  }

  // MARK: Locks

  /// The rows at which a query of one table stops, because of LIMIT, MIN or MAX; nil if it reads on.
  private func firstRows(of query: Query, _ select: Select) -> Query? {
    guard query.ownRelations.count == 1, let id = query.ownRelations.first, select.groupBy.isEmpty, !select.hasWindows,
      select.distinct == .no, query.offset == nil, let table = paths.table(id, rangeTable)
    else { return nil }
    let conditions = select.condition?.conjuncts ?? []
    var first = rows(of: id, conditions)
    (first.orderBy, first.limit) = (query.orderBy, query.limit)
    if select.isGrouped {
      let calls = Set(query.ownExpressions.flatMap(\.aggregates))
      guard calls.count == 1, let call = calls.first, ["min", "max"].contains(call.signature.name),
        let value = call.arguments.first, table.isIndexed(value)
      else { return nil }
      let isMaximum = call.signature.name == "max"
      first = rows(of: id, conditions + [.isNull(value, isNegated: true)])
      first.orderBy = [SortKey(expression: value, isDescending: isMaximum, nullsFirst: !isMaximum)]
      first.limit = .constant(.integer(1), .int8)
    }
    return first.limit != nil && isUsable(Self.exists(first)) ? first : nil
  }

  /// - Parameter guards: conditions without columns. If one is false, no row is read.
  private mutating func lock(
    _ id: Int, _ first: Query?, _ found: Lookup, guards: [TypedExpression], isExclusive: Bool
  )
    throws(SQLError)
  {
    var query = first ?? rows(of: id, found.keys + guards)
    var lock = ReadLock(rows: try locking(id, query, isExclusive: isExclusive))
    if first == nil, found.keys.isEmpty {
      if !found.filters.isEmpty {
        lock.matchingRows = try locking(id, rows(of: id, found.filters + guards), isExclusive: isExclusive)
      }
      query.commonTables = commonTables
      query.limit = .constant(.integer(1), .int8)
      query.offset = .constant(.integer(Self.maximumRowsOfWholeTable), .int8)
      lock.sizeProbe = try QueryPlanner(rangeTable: rangeTable, planner: planner, query: query).plan()
    }
    locks.append(lock)
  }

  private func locking(_ id: Int, _ rows: Query, isExclusive: Bool = false) throws(SQLError) -> QueryPlan {
    // Another analyzer: these locks need no privilege, and their hidden columns are not the statement's.
    let analyzer = Analyzer(planner: planner, text: nil)
    (analyzer.rangeTable, analyzer.mysql) = (rangeTable, [])
    var query = rows
    query.commonTables = commonTables
    // Two statements that each share a row which they are about to change would deadlock.
    let strength: RowLockStrength = isExclusive || table(id)?.id == target.flatMap(table)?.id ? .noKeyUpdate : .share
    return try LockPlanner(analyzer: analyzer).plan(
      query, locking: [LockingClause(strength: strength, wait: .block, relations: [])])
  }

  private func rows(of id: Int, _ conditions: [TypedExpression]) -> Query {
    Query(Select(targets: [.constant(.null, .int4)], from: [.relation(id)], condition: .all(conditions)))
  }

  private func table(_ id: Int) -> TableDefinition? {
    if case .table(let table) = rangeTable[id].source { table } else { nil }
  }

  private func relations(_ value: TypedExpression) -> Set<Int> { QueryWalker.outerRelations(of: value, rangeTable) }

  private func columns(_ value: TypedExpression, of id: Int) -> Set<Int> {
    var found: Set<Int> = []
    value.visit { if case .column(id, let index, _) = $0 { found.insert(index) } }
    return found
  }

  private static func exists(_ query: Query) -> TypedExpression {
    .subquery(TypedSubquery(kind: .exists, query: query))
  }
}
