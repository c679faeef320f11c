import Metadata
import SQLTypes

extension RowwisePlanner {
  /// For the search of UPDATE, DELETE or MERGE.
  func noteFrozenReads(
    _ actions: [Action], from: [FromNode], where condition: TypedExpression?, isSorted: Bool, limit: TypedExpression?
  ) {
    analyzer.noteFormatReads(
      in: Query(Select(targets: actions.flatMap { $0.values.values }, from: from, condition: condition)))
    guard conflictClause == nil, analyzer.steps.isStepwise || analyzer.steps.searchChangesSettings,
      var finder = FrozenReadFinder(analyzer)
    else { return }
    let isMySQL = analyzer.mysql != nil
    // Late conditions and values read the present values, except in MySQL's subqueries and joins.
    let late = isMySQL ? actions.compactMap(\.lateCondition) : []
    let values = actions.flatMap { $0.values.sorted { $0.key < $1.key }.map(\.value) }
    let tests = ([condition].compactMap(\.self) + late + actions.compactMap(\.condition)).flatMap(\.conjuncts)
    // MySQL finds all rows before it sorts them.
    let testsFirst = isMySQL && isSorted && late.isEmpty
    let targets = isMySQL || !analyzer.steps.isStepwise ? values : []
    var query = Query(Select(targets: targets, from: from, condition: testsFirst ? nil : .all(tests)))
    (query.commonTables, query.limit) = (commonTables, limit)
    finder.target = target.relation
    let feedsRoutines = analyzer.steps.isStepwise || returning.values.contains(where: finder.callsRoutine)
    finder.visit(query, feedsRoutines: feedsRoutines, rereads: limit == nil)

    analyzer.frozenReads.searchCount += 1
    analyzer.frozenReads.recheck = nil
    guard !analyzer.frozenReads.isEmpty, analyzer.frozenReads.searchCount == 1, !target.isView,
      actions[0].condition == nil, analyzer.planner.earlierRows?.changed.isEmpty != false
    else { return }
    // A function could change what a later subquery reads for the same row.
    if isMySQL, values.contains(where: \.callsRoutine), values.contains(where: \.hasSubquery) { return }
    let computed = values + others + actions.compactMap(\.lateCondition)
    let usesOwnRow = computed.allSatisfy { $0.relations.isSubset(of: [target.relation]) }
    analyzer.frozenReads.recheck = recheck(from: from, where: .all(tests), coversValues: !isMySQL && usesOwnRow)
  }

  /// nil if a second search could have effects, or would depend on the rows written so far.
  private func recheck(from: [FromNode], where condition: TypedExpression?, coversValues: Bool) -> FrozenReads.Recheck?
  {
    var query = Query(Select(targets: identity, from: from, condition: condition))
    query.commonTables = commonTables
    query.limit = .constant(.integer(Int64(FrozenReads.Recheck.maximumRows + 1)), .int8)
    var isRepeatable = true
    let walker = QueryWalker(rangeTable: analyzer.rangeTable)
    walker.onRelation = { id in
      guard id != self.target.relation, case .table(let other) = self.analyzer.rangeTable[id].source else { return }
      if other.id == self.table.id { isRepeatable = false }
    }
    walker.onExpression = { expression in
      expression.visit(intoQueries: false) { part in
        if case .nextValue = part { isRepeatable = false }
        guard case .call(let call) = part, call.signature.name != "_variable" else { return }
        if call.signature.volatility == .volatile || call.isRoutine && self.analyzer.mysql != nil {
          isRepeatable = false
        }
      }
    }
    walker.walk(query)
    guard isRepeatable,
      let plan = try? QueryPlanner(rangeTable: analyzer.rangeTable, planner: analyzer.planner, query: query).plan()
    else { return nil }
    return FrozenReads.Recheck(query: plan, coversValues: coversValues)
  }
}

extension Analyzer {
  /// Shards and precomputed parameters convert values by the settings that the statement began with, whatever its `set_config` does.
  fileprivate func noteFormatReads(in query: @autoclosure () -> Query) {
    guard steps.searchChangesSettings, mysql == nil else { return }
    let walker = QueryWalker(rangeTable: rangeTable)
    var names: Set<String> = []
    walker.onExpression = { $0.visit(intoQueries: false) { names.formUnion($0.formatSettings) } }
    walker.walk(query())
    frozenReads.settings += names.sorted().map { .constant(.text($0)) }
  }

  /// For a SELECT statement.
  func noteFrozenReads(of query: Query) {
    noteFormatReads(in: query)
    guard dependencies.runsRoutines || steps.searchChangesSettings, var finder = FrozenReadFinder(self) else { return }
    finder.visit(query, feedsRoutines: false, rereads: true)
  }

  /// For the source of an INSERT.
  func noteFrozenReads(of query: Query, insertedInto table: TableDefinition) {
    noteFormatReads(in: query)
    guard steps.isStepwise || steps.searchChangesSettings, var finder = FrozenReadFinder(self) else { return }
    // MySQL finishes a SELECT from the written table before it inserts a row.
    var readsTarget = false
    let walker = QueryWalker(rangeTable: rangeTable)
    walker.onRelation = {
      if case .table(let read) = self.rangeTable[$0].source, read.id == table.id { readsTarget = true }
    }
    if mysql != nil, case .select = query.body { walker.walk(query) }
    finder.visit(query, feedsRoutines: steps.isStepwise && !readsTarget, rereads: true)
  }
}

extension TypedExpression {
  /// The settings by which this operation may convert its operands.
  var formatSettings: [String] {
    let types = ([self] + children).map(\.type.withoutDomain.base)
    let usesZone = types.contains(.timestamptz) && types.contains { $0 != .timestamptz && $0 != .bool }
    var names = usesZone ? ["timezone"] : []
    guard case .call(let call) = self, !call.isRoutine, types.contains(where: { $0.category == .string }),
      call.isCast || call.signature.argumentTypes.contains(where: { $0.category == .pseudo })
    else { return names }
    let formats: [(String, [SQLType])] = [
      ("datestyle", [.date, .timestamp, .timestamptz]), ("intervalstyle", [.interval]), ("bytea_output", [.bytea]),
      ("extra_float_digits", [.float4, .float8]),
    ]
    for (name, affected) in formats where types.contains(where: { $0.hasPart { affected.contains($0.base) } }) {
      names.append(name)
    }
    return names
  }
}
