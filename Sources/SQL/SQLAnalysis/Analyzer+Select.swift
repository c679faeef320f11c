import MySQLParser
import SQLTree
import SQLTypes

// SELECT … FROM … WHERE … GROUP BY … HAVING … ORDER BY, with DISTINCT.
extension Analyzer {
  func select(
    _ core: SelectCore, _ statement: SelectStatement, _ scope: Scope, outer: Scope, keepsUnknown: Bool
  ) throws(SQLError) -> Query {
    if let into = core.into {
      throw unsupported("SELECT INTO", at: into.location, hint: "Use CREATE TABLE and INSERT.")
    }
    scope.windows = core.windows
    let from = try analyzeFrom(core.from, scope, outer: outer)
    (clause, scope.takesAggregates) = (.select, true)
    level.matchesTargets = !core.groupBy.isEmpty || core.distinct != .no
    notes.columnLocations = [:]
    var (targets, columns) = try selectTargets(core.targets, scope)
    let targetLocations = notes.columnLocations
    if !keepsUnknown {
      for index in targets.indices {
        columns[index].isUntypedNull = mysql != nil && literals.isUntypedNull(targets[index])
        targets[index] = try typing.resolveUnknown(targets[index])
        columns[index].type = targets[index].type
      }
    }
    let functions = exchange(&level.setReturningRelations, with: [])
    var condition: TypedExpression?
    if let written = core.condition { condition = try whereCondition(written, over: from, scope) }
    if mysql != nil { scope.outputs = zip(columns, targets).map { Scope.Column(name: $0.name, expression: $1) } }
    notes.columnLocations = [:]
    var having = try havingCondition(core, scope)
    clause = .orderBy
    let orderBy = try statement.orderBy.map { item throws(SQLError) in
      let key = try targetOrInput(item.expression, .orderBy, core, targets, columns, scope)
      return try expressions.sortKey(item, key.assignedValue(in: targets) ?? key)
    }
    let otherLocations = notes.columnLocations
    clause = .groupBy
    var sets = try GroupKeys(analyzer: self).sets(core, targets, columns, scope)
    if mysql != nil, sets.count > 1, sets[0].count < sets.count - 1 {
      sets = try GroupKeys(analyzer: self).rollupOverRepeatedKeys(core, &targets, &having, columns, scope) ?? sets
    }
    var groupBy: [TypedExpression] = []
    for key in sets.joined() where !groupBy.contains(key) { groupBy.append(key) }
    // GROUP BY () creates one group, like an aggregate or HAVING alone.
    if groupBy.isEmpty, !core.groupBy.isEmpty, having == nil { having = .constant(.boolean(true), .bool) }
    expressions.transactionIDs.note(order: orderBy, sets: sets, from: from, where: condition)
    try GroupKeys(analyzer: self).check(groupBy, at: core.groupBy.first.map { location($0) } ?? -1)
    if mysql != nil, sets.count > 1 {
      targets = targets.map { typing.roundingKeys(groupBy, in: $0) }
      having = try GroupKeys(analyzer: self).rollupCondition(having, keys: groupBy, scope)
    }
    if !scope.aggregates.isEmpty { level.hasAggregates = true }
    let writtenHaving = having
    // In MySQL's dialect HAVING alone makes no group.
    if mysql != nil, core.groupBy.isEmpty, !level.hasAggregates, let filter = having {
      (condition, having) = (typing.conjunction((condition?.conjuncts ?? []) + [filter]), nil)
    }
    var select = Select(
      targets: targets, from: from, condition: condition, groupBy: groupBy, having: having,
      hasAggregates: level.hasAggregates, hasWindows: level.hasWindows)
    NotNullResults(select, scope, self)?.mark(&columns, core, isRollup: sets.count > 1)
    select.distinct = try distinct(core, targets, columns, orderBy, scope)
    // Set-returning functions are expanded after groups, windows and DISTINCT ON, unless their results are grouped.
    let isExpandedLate =
      !functions.isEmpty && (select.isGrouped || select.hasWindows || select.picksRows(before: functions, orderBy))
      && groupBy.allSatisfy { $0.relations.isDisjoint(with: functions) }
    if !isExpandedLate { try rangeTable.run(SetFunctions.self) { $0.join(functions, to: &select.from) } }
    if select.isGrouped, mysql?.contains(.onlyFullGroupBy) != false {
      let common = groupBy.filter { key in sets.allSatisfy { $0.contains(key) } }
      let checker = GroupingChecker(analyzer: self, select: select, scope: scope, common: common)
      for target in targets { try checker.check(target, targetLocations) }
      if let having { try checker.check(having, otherLocations) }
      for key in orderBy { try checker.check(key.expression, otherLocations.merging(targetLocations) { a, _ in a }) }
      if isExpandedLate {
        for argument in rangeTable.setFunctions(functions).flatMap(\.arguments) {
          try checker.check(argument, targetLocations)
        }
      }
    }
    var query = Query(body: .select(select), columns: columns, outputRelation: -1)
    query.orderBy = orderBy
    // The parser sorts WITH ROLLUP by its keys, with NULL last.
    if mysql != nil, case .groupingSet(_, statement.orderBy.map(\.expression), _)? = core.groupBy.first,
      orderBy.count == groupBy.count, !orderBy.contains(where: \.nullsFirst)
    {
      query.orderBy = GroupingSets.totalsLast(orderBy, keys: groupBy)
    }
    if orderBy.isEmpty { query.orderBy = try implicitOrder(of: select, statement, scope) }
    VariableDigits(analyzer: self).adjust(&query, &select, scope, sortsGroups: sets.count > 1 || core.sortsGroups)
    CheckedRows(analyzer: self).place(in: &query, &select, sets: &sets, isLimited: statement.limit != nil)
    query = try afterPasses(query, select, scope, sets: sets, functions: functions, isExpandedLate: isExpandedLate)
    return try VariableOrder(analyzer: self).sorted(query, written: select, having: writtenHaving)
  }

  /// The order that MySQL's MATCH or GROUP BY gives to a query without ORDER BY.
  private func implicitOrder(of select: Select, _ statement: SelectStatement, _ scope: Scope) throws(SQLError)
    -> [SortKey]
  {
    let mayRank = statement.limit != nil || statement.locking.isEmpty && !scope.hasOuterItems
    let ranks = mayRank ? MatchRanks(analyzer: self).order(of: select) : []
    guard mysql != nil, ranks.isEmpty else { return ranks }
    return try QueryForms(analyzer: self, scope: scope).orderOfGroups(select)
  }

  private func havingCondition(_ core: SelectCore, _ scope: Scope) throws(SQLError) -> TypedExpression? {
    guard var written = core.having else { return nil }
    let outputs = scope.outputs
    defer { scope.outputs = outputs }
    if mysql != nil { scope.outputs = try namesInHaving(core, scope) }
    clause = .having
    if !changing.variables.isEmpty, core.groupBy.isEmpty { written = written.rereading(changing.variables) }
    return try typing.coerceToBoolean(expressions.analyze(written, scope), clause: "HAVING", at: location(written))
  }

  /// MySQL's HAVING prefers a column of GROUP BY, then the alias of a computed value, then the rest of the select list.
  private func namesInHaving(_ core: SelectCore, _ scope: Scope) throws(SQLError) -> [Scope.Column] {
    clause = .groupBy
    var grouped: [Scope.Column] = []
    for case .column(let name, false, let location) in try groupingSets(core.groupBy)[0] {
      grouped.append(try expressions.column(name, scope, at: location))
    }
    // Two keys with one name leave the choice to the select list.
    return grouped.filter { key in grouped.count { isSameName($0.name, key.name) } == 1 }
      + scope.outputs.filter { if case .column = $0.expression { false } else { true } } + scope.outputs
  }

  private func afterPasses(
    _ query: Query, _ select: Select, _ scope: Scope, sets: [[TypedExpression]], functions: [Int], isExpandedLate: Bool
  ) throws(SQLError) -> Query {
    guard scope.aggregates.isEmpty || sets.count <= 1 && functions.isEmpty else {
      throw unsupported("an aggregate of an outer query that has grouping sets or set-returning functions")
    }
    if sets.count > 1 {
      guard functions.isEmpty else { throw unsupported("a set-returning function with several grouping sets") }
      guard sets.count <= GroupingSets.maximumSets else {
        throw SQLError(.programLimitExceeded, "too many grouping sets present (maximum \(GroupingSets.maximumSets))")
      }
      let sets = planner.onlyChecks ? Array(sets.prefix(2)) : sets
      try planner.budget?.charge(groupingSets: sets.count)
      return try rangeTable.run(GroupingSets.self) { (pass) throws(SQLError) in try pass.combined(query, select, sets) }
    }
    if isExpandedLate {
      return try rangeTable.run(SetFunctions.self) { $0.expandingLate(query, select, functions: functions) }
    }
    return try rangeTable.run(LiftedGroups.self) { [purpose] in
      $0.lifted(
        query, aggregates: scope.aggregates, relation: scope.aggregatesRelation, isForDisplay: purpose == .display)
    }
  }

  /// A select list or RETURNING, with `*` expanded.
  func selectTargets(
    _ targets: [SelectTarget], _ scope: Scope
  ) throws(SQLError) -> ([TypedExpression], [Query.Column]) {
    var typed: [TypedExpression] = []
    var columns: [Query.Column] = []
    defer { scope.earlierOutputs = [] }
    for target in targets {
      if target.alias == nil, case .column = target.expression { noteName { $0.bareTargets.insert(target.location) } }
      if let all = try expressions.expanded(target.expression, scope) {
        let location = self.location(target.expression)
        for column in all {
          typed.append(column.expression)
          notes.columnLocations[column.expression] = notes.columnLocations[column.expression] ?? location
          columns.append(
            Query.Column(
              name: column.name, type: column.expression.type, tableOID: column.tableOID,
              columnNumber: column.columnNumber))
        }
        continue
      }
      var output = Query.Column(name: "", type: .unknown)
      let value: TypedExpression
      if case .column(let name, false, let location) = target.expression {
        let column = try self.expressions.column(name, scope, at: location)
        value = column.expression
        notes.columnLocations[value] = notes.columnLocations[value] ?? location
        output.tableOID = column.tableOID
        output.columnNumber = column.columnNumber
      } else {
        let analyzed = try expressions.analyze(target.expression, scope)
        value = clause == .returning ? analyzed.withAssignedDigits ?? analyzed : analyzed
        if target.alias == nil { noteName { $0.unnamedTargets.append(target) } }
      }
      (output.name, output.type) = (target.alias ?? notes.outputNames.name(of: target.expression), value.type)
      typed.append(value)
      columns.append(output)
      if mysql != nil { scope.earlierOutputs.append(Scope.Column(name: output.name, expression: value)) }
    }
    return (typed, columns)
  }

  private func whereCondition(_ written: Expression, over from: [FromNode], _ scope: Scope) throws(SQLError)
    -> TypedExpression
  {
    func test(_ condition: Expression) throws(SQLError) -> TypedExpression {
      clause = .whereClause
      return try VariableOrder(analyzer: self).condition(
        typing.coerceToBoolean(expressions.analyze(condition, scope), clause: "WHERE", at: location(written)))
    }
    let fixed = try test(written)
    conditions.append(fixed)
    // Only for the statement's own SELECT: the plan decides when a subquery or a join tests its rows.
    guard !changing.variables.isEmpty, let root = scope.parent?.parent, root.parent == nil,
      root.subqueryClause != .values,
      let scan = ScanCondition(of: from, self), case let present = written.rereading(changing.variables),
      present != written
    else { return fixed }
    return try scan.combining(fixed) { () throws(SQLError) in try test(present) }
  }

  /// An item of ORDER BY, GROUP BY or DISTINCT ON: an output column or an expression.
  func targetOrInput(
    _ expression: Expression, _ kind: ClauseKind, _ core: SelectCore, _ targets: [TypedExpression],
    _ columns: [Query.Column], _ scope: Scope
  ) throws(SQLError) -> TypedExpression {
    switch expression {
    case .column(let name, false, let location) where name.count == 1:
      // GROUP BY prefers input columns, the others output columns.
      if kind == .groupBy, scope.items.contains(where: { $0.visibleColumns.contains { isSameName($0.name, name[0]) } })
      {
        break
      }
      var found = columns.indices.filter { isSameName(columns[$0].name, name[0]) }
      // MySQL takes the first expression with that alias, before any column.
      if mysql != nil, let computed = found.first(where: { if case .column = targets[$0] { false } else { true } }) {
        found = [computed]
      }
      guard let first = found.first else { break }
      if found.contains(where: { targets[$0] != targets[first] }) {
        throw failure(.ambiguousColumn, "\(kind.name) \"\(name[0])\" is ambiguous", at: location)
      }
      return try typing.resolveUnknown(targets[first])
    case .constant(.integer(let position), let location):
      guard position >= 1, position <= targets.count else {
        throw failure(
          .invalidColumnReference, "\(kind.name) position \(position) is not in select list", at: location)
      }
      return try typing.resolveUnknown(targets[Int(position) - 1])
    case .constant(let constant, let location) where constant != .null && mysql == nil:
      throw failure(.syntaxError, "non-integer constant in \(kind.name)", at: location)
    default: break
    }
    return try typing.resolveUnknown(expressions.analyze(expression, scope))
  }

  private func distinct(
    _ core: SelectCore, _ targets: [TypedExpression], _ columns: [Query.Column], _ orderBy: [SortKey], _ scope: Scope
  ) throws(SQLError) -> Select.Distinct {
    switch core.distinct {
    case .no: return .no
    case .all:
      for key in orderBy where mysql == nil && !targets.contains(key.expression) {
        throw failure(
          .invalidColumnReference, "for SELECT DISTINCT, ORDER BY expressions must appear in select list")
      }
      for target in targets { try checkEquality(target.type) }
      guard targets.contains(where: { $0.type.groupingFunction != nil }) else { return .all }
      // SQLite's DISTINCT compares the values that it returns, and these are equal by their keys.
      return .on(targets)
    case .on(let expressions):
      clause = .distinctOn
      var keys: [TypedExpression] = []
      for expression in expressions {
        let key = try targetOrInput(expression, .distinctOn, core, targets, columns, scope)
        if !keys.contains(key) { keys.append(key) }
      }
      for key in orderBy.prefix(keys.count) where !keys.contains(key.expression) {
        throw failure(
          .invalidColumnReference, "SELECT DISTINCT ON expressions must match initial ORDER BY expressions",
          at: expressions.first.map { location($0) } ?? -1)
      }
      return .on(keys)
    }
  }
}
