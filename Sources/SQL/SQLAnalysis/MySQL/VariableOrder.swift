import MySQLValues
import SQLTypes

/// MySQL computes the values of a row as they are written, and plans do so column by column. That shows in user variables.
package struct VariableOrder: AnalyzerPart {
  package let analyzer: Analyzer

  package init(analyzer: Analyzer) { self.analyzer = analyzer }

  /// The columns whose values use variables, as they are written; none if a plan's own order gives the same.
  package func columns(_ written: some Sequence<Int>, value: (Int) -> TypedExpression?) -> [Int] {
    guard analyzer.variableUses.assigns else { return [] }
    let columns = written.filter { value($0)?.usesVariable == true }.withoutRepeats
    // A value that another column copies would be computed before the sort.
    return columns != columns.sorted() || !TypedExpression.sharedSites(columns.compactMap(value)).isEmpty ? columns : []
  }

  /// Adds a subquery in FROM to the range table.
  func addToFrom(_ query: Query, name: String, isLateral: Bool) -> Int {
    let uses = analyzer.variableUses
    if uses.assigns, QueryWalker.outerRelations(of: query, analyzer.rangeTable).isEmpty {
      analyzer.variableUses.settled.formUnion(
        query.variables(of: "_assign").subtracting(uses.reassigned).subtracting(analyzer.changing.variables))
    }
    // Without the fence, outer conditions and join keys would remove rows before they are numbered.
    let assigns = uses.assigns && query.assignsInRows
    return analyzer.rangeTable.add(
      assigns ? query.fenced : query, name: name, isLateral: isLateral, isMaterialized: assigns)
  }

  /// Whether variables make a subquery in the select list or in SET run for each outer row.
  func repeats(_ query: Query) -> Bool {
    let uses = analyzer.variableUses
    guard uses.assigns || !uses.read.isEmpty, !analyzer.changing.appliesEverywhere,
      [.select, .updateSource, .aggregateArgument].contains(analyzer.clause)
    else { return false }
    return assignsAgain(query) || !query.variables(of: "_variable").isSubset(of: uses.settled)
  }

  /// Whether a second run could change a variable.
  private func assignsAgain(_ query: Query) -> Bool {
    let changed = analyzer.variableUses.reassigned.union(analyzer.changing.variables)
    return !query.variables(of: "_assign").isDisjoint(with: changed.union(query.variables(of: "_variable")))
  }

  /// MySQL tests a constant part of WHERE once, and the other parts with their subqueries for each row.
  package func condition(_ condition: TypedExpression) throws(SQLError) -> TypedExpression {
    guard analyzer.variableUses.assigns, condition.usesVariable else { return condition }
    let tests = try condition.conjuncts.map { (test) throws(SQLError) -> TypedExpression in
      var column: TypedExpression?
      test.visit(intoQueries: false) { if case .column = $0 { column = $0 } }
      if let column { return try repeatingAssignments(in: test, for: column) }
      let varies = test.contains { $0.volatileSite != nil && $0.operands(of: "_assign") == nil }
      guard !varies, !test.hasSubquery, !test.variablesAssignedByRow.isDisjoint(with: analyzer.variableUses.reassigned)
      else { return test }
      return .subquery(.init(kind: .scalar, query: Query(Select(targets: [test], from: [])), isVolatile: true))
    }
    return tests.count == 1 ? tests[0] : .and(tests)
  }

  private func repeatingAssignments(in test: TypedExpression, for column: TypedExpression) throws(SQLError)
    -> TypedExpression
  {
    var carried: Set<String> = []
    func repeated(_ part: TypedExpression) -> TypedExpression {
      guard case .subquery(let subquery) = part, subquery.kind == .scalar else { return part.mapChildren(repeated) }
      let query = subquery.query
      let own = query.variables(of: "_assign").intersection(query.variables(of: "_variable"))
      guard !own.isEmpty || query.assignsInRows && assignsAgain(query),
        QueryWalker.outerRelations(of: query, analyzer.rangeTable).isEmpty
      else { return part }
      if query.assignsInRows { carried.formUnion(own) }
      return RepeatedSubqueries(analyzer: analyzer).repeating(subquery, forEach: column)
    }
    let result = repeated(test)
    // MariaDB runs it once for the key of an index and again for the row, so neither one run nor a scan gives its rows.
    guard let name = carried.min(), test.operands(of: "=")?.contains(where: { $0.unwrapped == column }) == true else {
      return result
    }
    throw SQLError(
      .featureNotSupported,
      "a subquery that reads and assigns \"\(name)\" cannot give the value that WHERE searches for",
      hint: "Run the subquery first, with SET.")
  }

  /// MySQL computes the select list for the first row of each group, so an assignment there decides the groups of later rows.
  private func check(groups: [TypedExpression], beside targets: [TypedExpression]) throws(SQLError) {
    let assigned = Set(targets.flatMap(\.variablesAssignedByRow)).subtracting(groups.flatMap(\.variablesAssignedByRow))
    guard let name = assigned.intersection(groups.flatMap(\.readVariables)).min() else { return }
    throw SQLError(
      .featureNotSupported, "GROUP BY cannot read \"\(name)\" while the select list assigns it",
      hint: "Assign it in a subquery, and group by that column.")
  }

  /// If a sort key shares a variable with the select list, MySQL computes whole rows before it sorts them.
  ///
  /// - Parameter written: the SELECT before ROLLUP is expanded.
  func sorted(_ query: Query, written: Select, having: TypedExpression?) throws(SQLError) -> Query {
    guard analyzer.variableUses.assigns, case .select(var select) = query.body else { return query }
    try check(groups: written.groupBy, beside: written.targets)
    let sharesVariable = query.orderBy.map(\.expression).filter { !select.groupBy.contains($0) }.contains { key in
      let assigned = select.targets.contains(key) ? key.variablesAssignedByRow : []
      return select.targets.contains { target in
        Set(target.volatileSites).isDisjoint(with: key.volatileSites) && target != key
          && !(target.variablesAssignedByRow.isDisjoint(with: key.readVariables)
            && assigned.isDisjoint(with: target.readVariables))
      }
    }
    guard !select.from.isEmpty else { return query }
    let test = sharesVariable ? having.flatMap { remove(having: $0, from: &select) } : nil
    startWithInitialValues(&select)
    return sharesVariable ? sortingComputedRows(of: query, select, having: test) : query.with(select)
  }

  /// MySQL runs `(SELECT @n := 0)` in FROM before a neighbour that counts with `@n`.
  package func startWithInitialValues(_ select: inout Select) {
    guard analyzer.variableUses.assigns else { return }
    let all = select.from.flatMap(\.relations)
    let counters = all.compactMap { analyzer.query(ofRelation: $0) }.filter(\.assignsInRows)
    let read = Set(counters.flatMap { $0.variables(of: "_variable") })
    let first = all.filter { id in
      guard let query = analyzer.query(ofRelation: id), !analyzer.rangeTable[id].isLateral else { return false }
      return !query.assignsInRows && !query.variables(of: "_assign").isDisjoint(with: read)
    }
    guard !first.isEmpty, select.from.filterable.isSuperset(of: first),
      !select.from.contains(where: \.hasRightOrFullJoin),
      let (inner, left) = select.joinConditions
    else { return }
    select.from = [FromNode(joining: first + all.filter { !first.contains($0) }, left: left)]
    (select.condition, select.isOrdered) = (.all(inner), true)
  }

  /// Takes HAVING out if it is to test the computed rows. Without groups, it has become the end of WHERE.
  private func remove(having: TypedExpression, from select: inout Select) -> TypedExpression? {
    guard !select.hasWindows, !having.hasSubquery else { return nil }
    if select.isGrouped {
      guard select.having == having, having.usesVariable else { return nil }
      select.having = nil
    } else if select.condition == having {
      select.condition = nil
    } else {
      guard let tests = select.condition?.conjuncts, Array(tests.suffix(having.conjuncts.count)) == having.conjuncts
      else { return nil }
      select.condition = .all(Array(tests.dropLast(having.conjuncts.count)))
    }
    return having
  }

  private func sortingComputedRows(of query: Query, _ select: Select, having: TypedExpression?) -> Query {
    // Keys that are not in the select list are computed before it.
    let hidden = query.orderBy.map(\.expression).filter { !select.targets.contains($0) }
    let values = hidden + select.targets
    var rows = select
    (rows.targets, rows.distinct) = (hidden.map(\.withOwnSites) + select.targets, .no)
    func place(_ part: TypedExpression) -> Int? {
      rows.targets.firstIndex { $0 == part && $0.volatileSites == part.volatileSites }
    }
    // HAVING reads an alias from its column. Its other parts get columns of their own.
    let sites = Set(select.targets.flatMap(\.volatileSites))
    func addColumns(_ part: TypedExpression) -> TypedExpression {
      guard place(part) == nil, part.planParameter == nil else { return part }
      let isAggregate = if case .aggregate = part { true } else { false }
      guard isAggregate || sites.isDisjoint(with: part.volatileSites) else { return part.mapChildren(addColumns) }
      rows.targets.append(part)
      return part
    }
    _ = having.map(addColumns)
    var computed = Query(rows)
    // A hidden column for unrounded digits would read its variables before the row assigns them.
    computed.isTemptable = true
    let relation = analyzer.rangeTable.add(having == nil ? computed : computed.fenced, name: "")
    func overColumns(_ part: TypedExpression) -> TypedExpression {
      guard part.planParameter == nil else { return part }
      return place(part).map { .column(relation: relation, index: $0, part.type) } ?? part.mapChildren(overColumns)
    }
    let columns = values.enumerated().map { TypedExpression.column(relation: relation, index: $0, $1.type) }
    var outer = Select(distinct: select.distinct, targets: Array(columns[hidden.count...]), from: [.relation(relation)])
    outer.condition = having.map(overColumns)
    if case .on = outer.distinct { outer.distinct = .on(outer.targets) }
    var result = query.with(outer)
    result.orderBy = query.orderBy.map { key in
      // Two reads of a variable are equal expressions, but an alias names one of them.
      let equal = values.indices.filter { values[$0] == key.expression }
      return key.by(columns[equal.first { values[$0].volatileSites == key.expression.volatileSites } ?? equal[0]])
    }
    return result
  }

  /// Moves the written columns of VALUES to the front.
  package func apply(_ written: [Int], to query: inout Query, _ slots: inout [InsertSlot]) {
    guard case .values(let rows) = query.body else { return }
    let order = written + query.columns.indices.filter { !written.contains($0) }
    query.body = .values(rows.map { row in order.map { row[$0] } })
    query.columns = order.map { query.columns[$0] }
    for (column, slot) in slots.enumerated() {
      if case .source(let index) = slot, let place = order.firstIndex(of: index) { slots[column] = .source(place) }
    }
  }
}

extension TypedExpression {
  fileprivate var readVariables: Set<String> { variables { $0.operands(of: "_variable") } }

  /// Without the assignments of aggregates, which MySQL makes after the sort.
  fileprivate var variablesAssignedByRow: Set<String> {
    variables { $0.hasAggregate ? nil : $0.operands(of: "_assign") }
  }

  fileprivate func variables(_ operands: (TypedExpression) -> [TypedExpression]?) -> Set<String> {
    var names: Set<String> = []
    visit { if let name = operands($0)?.dropFirst().first?.literal?.textValue { names.insert(name) } }
    return names
  }

  /// A copy that reads and assigns its variables again; see `CallSite`.
  fileprivate var withOwnSites: TypedExpression {
    guard usesVariable else { return self }
    switch mapChildren(\.withOwnSites) {
    case .call(let call):
      return .call(
        .init(signature: call.signature, arguments: call.arguments, type: call.type, declared: call.declared))
    case .subquery(let inner):
      return .subquery(.init(kind: inner.kind, query: inner.query, isVolatile: inner.isVolatile))
    case let other: return other
    }
  }
}

extension Query {
  /// Whether it assigns variables for several rows. In FROM, MySQL computes all of them before the outer query reads the first.
  package var assignsInRows: Bool {
    if case .select(let select) = body, select.from.isEmpty { return false }
    return !variables(of: "_assign").isEmpty
  }

  fileprivate func variables(of function: String) -> Set<String> {
    TypedExpression.subquery(.init(kind: .exists, query: self)).variables { $0.operands(of: function) }
  }
}
