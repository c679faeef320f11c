import SQLTypes

// SQLite computes all columns before it sorts. So with `LateTargets`, the sorted part becomes a subquery.
extension SQLWriter {
  /// The query with such columns computed last; nil if not needed.
  mutating func selectWithLateTargets(_ select: Select, _ query: Query) throws(SQLError) -> SQLText? {
    guard place == .compute, !query.orderBy.isEmpty || query.offset != nil,
      case let select = markingCounts(of: select, query),
      let late = try LateTargets(select, query, rangeTable, isComputed: { replacements[$0] != nil }),
      late.early != select.targets
    else { return nil }
    var all = query
    (all.limit, all.offset) = (nil, nil)
    let result = try computing(late, of: select, over: all)
    // Rows skipped by OFFSET also advance the sequence, but are not checked.
    let onlyChecks = select.targets.contains(where: \.hasCheck) && !select.targets.contains(where: \.hasVolatileResult)
    guard query.offset != nil, !onlyChecks else { return result + (try limits(query)) }
    return "SELECT \(outputList(query.columns)) FROM (\(result) LIMIT -1)" + (try limits(query))
  }

  /// A queue's query, which tries the advisory locks of its rows in their order until it has enough; nil for other queries. SQLite
  /// would lock all rows before it sorts them.
  mutating func selectTryingLocksLast(_ given: Select, _ query: Query) throws(SQLError) -> SQLText? {
    guard place == .compute, query.limit != nil, !query.orderBy.isEmpty, given.distinct == .no, !given.isGrouped,
      !given.hasWindows, let conjuncts = given.condition?.conjuncts,
      let first = conjuncts.firstIndex(where: \.triesAdvisoryLock),
      // The lock guards the volatile conditions behind it.
      let test = TypedExpression.all(conjuncts[first...].filter(\.isVolatile))
    else { return nil }
    var (select, all) = (given, query)
    select.condition = .all(Array(conjuncts[..<first]) + conjuncts[first...].filter { !$0.isVolatile })
    select.targets.append(test)
    (all.limit, all.offset) = (nil, nil)
    guard let late = try LateTargets(select, query, rangeTable, isComputed: { replacements[$0] != nil }) else {
      return nil
    }
    return try computing(late, of: select, over: all, testsLastTarget: true) + limits(query)
  }

  /// The query with its costly columns computed only for the rows of the LIMIT; nil if it has none. SQLite computes them for each
  /// row that is among the first so far. Those are all rows if it meets them in the opposite order, as for the newest ones.
  mutating func selectWithCostlyTargets(_ select: Select, _ query: Query) throws(SQLError) -> SQLText? {
    guard query.limit != nil, let key = query.orderBy.first, select.distinct == .no, !select.isGrouped,
      place == .storage || select.hasWindows
    else { return nil }
    var costly = select.targets.filter { target in
      !target.unwrapped.isColumn && !target.isWindow && !target.relations.isEmpty
        && !query.orderBy.contains { $0.expression == target }
    }
    if !costly.isEmpty, !select.hasWindows, hasIndex(for: key, select) {
      costly = costly.filter { $0.hasSubquery && !$0.freeRelations(rangeTable).isEmpty }
    }
    guard !costly.isEmpty, !query.isVolatile(rangeTable), QueryWalker.outerRelations(of: query, rangeTable).isEmpty,
      let late = LateTargets(costly: costly, of: select, rangeTable, isComputed: { replacements[$0] != nil }),
      !costly.allSatisfy(late.early.contains)
    else { return nil }
    return try computing(late, of: select, over: query.fenced)
  }

  private func hasIndex(for key: SortKey, _ select: Select) -> Bool {
    guard let id = key.expression.relations.first, let table = paths?.table(id, rangeTable) else { return false }
    return table.givesOrder(of: key, where: select.condition?.conjuncts ?? [], rangeTable)
  }

  /// A SELECT of the targets, from a subquery with the order and the limits of `rows`.
  ///
  /// - Parameter testsLastTarget: the last target is no column, but a condition for the sorted rows.
  private mutating func computing(
    _ late: LateTargets, of select: Select, over rows: Query, testsLastTarget: Bool = false
  )
    throws(SQLError) -> SQLText
  {
    var (inner, first) = (select, rows)
    inner.targets = late.early
    let source: SQLText = "o\(orderedSources)"
    orderedSources += 1
    (first.body, first.commonTables) = (.select(inner), [])
    first.columns = inner.targets.map { Query.Column(name: "", type: $0.type) }
    let text = try self.select(inner, first) + (rows.limit == nil ? " LIMIT -1" : "")
    let outer = replacements
    defer { replacements = outer }
    let own = Set(select.from.flatMap(\.relations))
    replacements = replacements.filter { $0.key.relations.isDisjoint(with: own) }
    for (input, place) in late.inputs { replacements[input] = "\(source).c\(place + 1)" }
    var (columns, condition) = ([SQLText](), "" as SQLText)
    for (index, target) in select.targets.enumerated() {
      let value: SQLText =
        if let place = late.places[index] { "\(source).c\(place + 1)" } else { try expression(target) }
      if testsLastTarget, index == select.targets.count - 1 {
        condition = " WHERE \(value)"
      } else {
        columns.append("\(value) AS c\(index + 1)")
      }
    }
    if columns.isEmpty { columns = ["1 AS c1"] }
    return "SELECT \(columns.joined(separator: ", ")) FROM (\(text)) AS \(source)\(condition)"
  }

  /// Gives the query's `count(*)` a filter that is always true, to tell it from that of a late subquery with variables.
  private func markingCounts(of select: Select, _ query: Query) -> Select {
    guard select.hasAggregates, select.targets.contains(where: { $0.hasSubquery && $0.usesVariable }) else {
      return select
    }
    func marked(_ part: TypedExpression) -> TypedExpression {
      guard replacements[part] == nil else { return part }
      guard case .aggregate(var call) = part else { return part.mapChildren(marked) }
      if part.relations.isEmpty { call.filter = call.filter ?? .constant(.boolean(true), .bool) }
      return .aggregate(call)
    }
    var result = select
    result.targets = select.targets.map {
      $0.isVolatile && !query.orderBy.map(\.expression).contains($0) ? marked($0) : $0
    }
    return result
  }
}

extension TypedExpression {
  var triesAdvisoryLock: Bool {
    contains(intoQueries: false) {
      if case .call(let call) = $0 { call.signature.name.hasPrefix("pg_try_advisory_") } else { false }
    }
  }

  fileprivate var isWindow: Bool { if case .window = self { true } else { false } }
}
