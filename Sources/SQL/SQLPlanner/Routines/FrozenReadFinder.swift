import Metadata
import SQLTypes

/// Adds a query's `FrozenReads` to the analyzer. It follows the order in which MySQL and PostgreSQL test rows and run routines.
struct FrozenReadFinder {
  /// The tables and expressions of a SELECT, with its simple views and derived tables merged into it.
  private struct Scan {
    var tables: [ScanCondition] = []
    var queries: [Query] = []
    var relations: Set<Int> = []
    /// The conjuncts of WHERE and ON.
    var tests: [TypedExpression] = []
    /// Those in the ON of outer joins, which only restrict the `nullable` relations.
    var outerTests: [TypedExpression] = []
    var nullable: [Int] = []
    var targets: [TypedExpression]
    var sortKey: TypedExpression?
    var groupKey: TypedExpression?
  }

  private let analyzer: Analyzer
  private let isMySQL: Bool
  /// For the search of a write, which ends before the first row is written: the relation that it changes.
  var target: Int?
  /// The entries of WITH. One is removed while it is visited, because it may be recursive.
  private var commonTables: [Int: Query] = [:]

  /// nil if the statement has no such reads, or if this analysis does not show them.
  init?(_ analyzer: Analyzer) {
    (self.analyzer, isMySQL) = (analyzer, analyzer.mysql != nil)
    let needs = analyzer.dependencies
    guard isMySQL ? analyzer.changing.appliesEverywhere : needs.readsSettings || !needs.volatileRoutines.isEmpty else {
      return nil
    }
  }

  /// - Parameter feedsRoutines: whether routines may run after each row that the query returns.
  /// - Parameter rereads: whether `ScanCondition` applies to the query's user variables if it scans a single table.
  mutating func visit(_ query: Query, feedsRoutines: Bool, rereads: Bool = false) {
    for table in query.commonTables { commonTables[table.id] = table.query }
    switch query.body {
    case .select(let select): visit(select, of: query, feedsRoutines: feedsRoutines, rereads: rereads)
    case .values(let rows):
      var followsRoutine = false
      for row in rows {
        for value in row { visitSubqueries(of: value, followsRoutine: &followsRoutine) }
        if feedsRoutines { followsRoutine = true }
      }
    case .setOperation(let operation, let isAll, let left, let right):
      let streams = feedsRoutines && !isMySQL && operation == .union && isAll && query.orderBy.isEmpty
      visit(left, feedsRoutines: streams)
      visit(right, feedsRoutines: streams)
      if streams || callsRoutine(.subquery(.init(kind: .exists, query: left))) { noteConditions(in: right) }
    }
  }

  private mutating func visit(_ select: Select, of query: Query, feedsRoutines: Bool, rereads: Bool) {
    let scan = merged(select, of: query)
    let calling = scan.targets.filter(callsRoutine)
    let callsInScan =
      (scan.tests + query.orderBy.map(\.expression) + select.groupBy).contains(where: callsRoutine)
      || calling.contains { $0.contains { if case .aggregate = $0 { callsRoutine($0) } else { false } } }
    let sorts = scan.sortKey.map { !isIndexed($0, scan) } ?? false
    let groups = select.isGrouped && scan.groupKey.map { isIndexed($0, scan) } != true
    let streams = !sorts && !groups && !select.hasWindows
    // For groups and sorted joins, MySQL computes the select list while it fills a temporary table.
    let fillsTable = isMySQL && (scan.groupKey != nil || scan.relations.count > 1)
    let callsAfterRow =
      streams && feedsRoutines || (streams || fillsTable) && calling.contains { !$0.hasAggregate }
    let isOneRow = query.limit?.unwrapped.literal == .integer(1) && query.offset == nil || findsOneRow(scan)
    let isInterleaved = callsInScan && !findsOneRow(scan) || callsAfterRow && !isOneRow

    let isPlain = scan.sortKey == nil && scan.groupKey == nil && (select.distinct == .no || !feedsRoutines)
    let seesChanges =
      isMySQL && rereads && ScanCondition(of: select.from, analyzer) != nil && (isPlain || !callsAfterRow)
    var followsRoutine = isInterleaved
    for test in scan.tests {
      // What shards cannot test is tested on the compute node, with the present settings.
      let isLocal =
        !isMySQL && rereads && !feedsRoutines && isPlain && scan.relations.count == 1 && scan.queries.isEmpty
        && (scan.tables.isEmpty || callsRoutine(test))
      if isInterleaved, !(seesChanges || isLocal) || test.hasSubquery, !isComputedOnce(test, scan) {
        noteOperands(of: test)
      }
      visitSubqueries(of: test, followsRoutine: &followsRoutine)
    }
    if !isMySQL { noteReadsAfterFrom(scan) }
    if !isOneRow, !calling.isEmpty { followsRoutine = true }
    for target in scan.targets {
      visitSubqueries(of: target, followsRoutine: &followsRoutine, isOnlyRow: select.from.isEmpty)
    }

    let known = commonTables
    defer { commonTables = known }
    commonTables = known.filter { !scan.queries.contains($0.value) }
    // MySQL stores the rows of a derived table that it cannot merge.
    for inner in scan.queries { visit(inner, feedsRoutines: isInterleaved && !isMySQL) }
  }

  /// - Parameter isOnlyRow: whether routines can only have run earlier in the same row, so before a subquery's first run.
  private mutating func visitSubqueries(of value: TypedExpression, followsRoutine: inout Bool, isOnlyRow: Bool = false)
  {
    for child in value.children { visitSubqueries(of: child, followsRoutine: &followsRoutine, isOnlyRow: isOnlyRow) }
    if case .subquery(let subquery) = value {
      visit(subquery.query, feedsRoutines: false)
      if followsRoutine, runsAgain(subquery.query) || isOnlyRow && readsTable(subquery.query) {
        noteConditions(in: subquery.query)
      }
    }
    if !followsRoutine { followsRoutine = callsRoutine(value) }
  }

  // MARK: The shape of a scan

  private func merged(_ select: Select, of query: Query) -> Scan {
    var scan = Scan(targets: select.targets, sortKey: query.orderBy.first?.expression, groupKey: select.groupBy.first)
    var pending = [select]
    while let next = pending.popLast() {
      scan.tests += next.conditions.flatMap(\.conjuncts)
      scan.outerTests += next.from.filter { !$0.nullableRelations.isEmpty }.flatMap(\.conditions).flatMap(\.conjuncts)
      scan.nullable += next.from.flatMap(\.nullableRelations)
      for id in next.from.flatMap(\.relations) {
        let inner = definition(of: id)
        guard let inner, case .select(let body) = inner.body, inner.limit == nil, inner.commonTables.isEmpty,
          inner.orderBy.isEmpty || isMySQL, !body.isGrouped, !body.hasWindows, body.distinct == .no,
          !body.from.isEmpty, body.targets.count == analyzer.rangeTable[id].columns.count
        else {
          scan.relations.insert(id)
          if let inner { scan.queries.append(inner) }
          if let table = ScanCondition(of: [.relation(id)], analyzer) { scan.tables.append(table) }
          continue
        }
        func resolved(_ value: TypedExpression) -> TypedExpression { value.substituting(id, body.targets) }
        (scan.tests, scan.targets) = (scan.tests.map(resolved), scan.targets.map(resolved))
        (scan.sortKey, scan.groupKey) = (scan.sortKey.map(resolved), scan.groupKey.map(resolved))
        scan.outerTests = scan.outerTests.map(resolved)
        pending.append(body)
      }
    }
    return scan
  }

  private func definition(of relation: Int) -> Query? {
    switch analyzer.rangeTable[relation].source {
    case .subquery(let query): query
    case .commonTable(let id): commonTables[id]
    default: nil
    }
  }

  private func isIndexed(_ key: TypedExpression, _ scan: Scan) -> Bool {
    scan.tables.contains { $0.indexed.isIndexed(key) }
  }

  /// Whether the conditions give a unique key of each table or of the changed one, directly or through the other tables.
  private func findsOneRow(_ scan: Scan) -> Bool {
    var open = scan.relations
    func isGiven(_ column: TypedExpression) -> Bool {
      scan.tests.contains { test in
        guard case .call(let call) = test, call.signature.name == "=" else { return false }
        if scan.outerTests.contains(test), column.relations.isDisjoint(with: scan.nullable) { return false }
        return call.arguments.filter { !$0.relations.isDisjoint(with: open) }.map(\.unwrapped) == [column]
      }
    }
    func hasGivenKey(_ table: ScanCondition) -> Bool {
      let columns = table.table.columns.indices.map { analyzer.writes.column($0, of: table.relation) }
      return table.estimates.hasUniqueKey(among: columns.filter(isGiven))
    }
    while let table = scan.tables.first(where: hasGivenKey) {
      if table.relation == target, !scan.nullable.contains(table.relation) { return true }
      open.remove(table.relation)
    }
    return open.isEmpty
  }

  /// A condition without columns is tested once, and so are the keys of an index scan. MySQL tests ranges again.
  private func isComputedOnce(_ test: TypedExpression, _ scan: Scan) -> Bool {
    if test.hasSubquery { return false }
    if test.relations.isEmpty { return true }
    guard scan.tables.contains(where: { $0.indexed.isSearchable(by: test, analyzer.rangeTable) }) else { return false }
    if case .call(let call) = test, call.signature.name == "=" { return true }
    return !isMySQL
  }

  private func readsTable(_ query: Query) -> Bool {
    var found = false
    let walker = QueryWalker(rangeTable: analyzer.rangeTable)
    walker.onRelation = { if case .table = analyzer.rangeTable[$0].source { found = true } }
    walker.walk(query)
    return found
  }

  /// PostgreSQL runs a subquery once unless it names outer columns.
  private func runsAgain(_ subquery: Query) -> Bool {
    isMySQL || !QueryWalker.outerRelations(of: subquery, analyzer.rangeTable).isEmpty
  }

  /// Whether the value calls `set_config`, or a routine that may change a setting or one of the statement's variables.
  func callsRoutine(_ value: TypedExpression) -> Bool {
    let image = analyzer.planner.image
    return calls(in: value).contains { call in
      guard call.isRoutine else { return !isMySQL && call.signature.name == "set_config" }
      guard isMySQL else { return call.signature.volatility == .volatile }
      let reach = ProgramReach(
        of: image.functions(named: call.signature.name).map(\.id), in: analyzer.planner.callGraph)
      return !reach.assignedVariables.isDisjoint(with: analyzer.changing.variables)
    }
  }

  private func calls(in value: TypedExpression) -> [TypedExpression.Call] {
    var found: [TypedExpression.Call] = []
    let walker = QueryWalker(rangeTable: analyzer.rangeTable)
    walker.onExpression = { $0.visit(intoQueries: false) { if case .call(let call) = $0 { found.append(call) } } }
    walker.walk(value)
    return found
  }

  // MARK: Reads

  /// In `FROM set_config(…), t`, PostgreSQL makes the call before it scans the table. Here the shards have tested their rows by then.
  private func noteReadsAfterFrom(_ scan: Scan) {
    let values = scan.relations.flatMap { id -> [TypedExpression] in
      if case .single(let values) = analyzer.rangeTable[id].source { return values }
      guard case .select(let select)? = definition(of: id)?.body, select.from.isEmpty else { return [] }
      return select.targets
    }
    guard values.contains(where: { $0.relations.isEmpty && callsRoutine($0) }) else { return }
    for test in scan.tests where !callsRoutine(test) && scan.tables.contains(where: { test.relations == [$0.relation] })
    {
      noteOperands(of: test)
    }
  }

  private func noteConditions(in query: Query) {
    let walker = QueryWalker(rangeTable: analyzer.rangeTable)
    walker.onQuery = { query in
      guard case .select(let select) = query.body else { return }
      let tests = select.conditions + [select.having].compactMap(\.self)
      for call in tests.flatMap(calls) { note(call) }
    }
    walker.walk(query)
  }

  /// MySQL computes arithmetic and the lists of IN only once if they name no column.
  private func noteOperands(of value: TypedExpression) {
    switch value {
    case .subquery(let subquery) where runsAgain(subquery.query): for call in calls(in: value) { note(call) }
    case .inList(let tested, let items, _) where isMySQL && items.count > 1 && items.allSatisfy(\.relations.isEmpty):
      return noteOperands(of: tested)
    case .call(let call):
      if isMySQL, call.signature.kind == .infixOperator, value.relations.isEmpty, !value.hasSubquery { return }
      note(call)
    default: break
    }
    for child in value.children { noteOperands(of: child) }
  }

  private func note(_ call: TypedExpression.Call) {
    if isMySQL {
      guard !call.isRoutine, call.signature.name == "_variable", let name = call.arguments[1].literal?.textValue,
        analyzer.changing.variables.contains(name)
      else { return }
      analyzer.frozenReads.variables.insert(name)
    } else if call.isRoutine {
      guard target != nil || call.arguments.allSatisfy(\.relations.isEmpty) else { return }
      let graph = analyzer.planner.callGraph
      for function in graph.image.functions(named: call.signature.name).flatMap(graph.functions(reachedFrom:)) {
        guard let names = graph.settings(readBy: function) else { return analyzer.frozenReads.hasAllSettings = true }
        analyzer.frozenReads.settings += names.sorted().map { .constant(.text($0)) }
      }
    } else if call.signature.name == "current_setting", call.signature.volatility != .volatile {
      let name = call.arguments[0]
      guard name.relations.isEmpty, !name.isVolatile, !name.callsRoutine, !name.hasSubquery,
        let parameter = try? analyzer.writes.rowParameter(name)
      else { return analyzer.frozenReads.hasAllSettings = true }
      analyzer.frozenReads.settings.append(parameter)
    } else if !analyzer.dependencies.volatileRoutines.isEmpty {
      analyzer.frozenReads.settings += TypedExpression.call(call).formatSettings.map { .constant(.text($0)) }
    }
  }
}
