import SQLTypes

// A volatile call runs once each time its expression is computed, however often the SQL names it. The first copy that
// SQLite reaches keeps the value in a numbered place, the others read it, and the whole expression first empties its places.
extension SQLWriter {
  /// An expression in one piece; call `expression` instead.
  mutating func plainExpression(_ expression: TypedExpression) throws(SQLError) -> SQLText {
    if let replacement = replacements[expression] { return replacement }
    guard let places = keptPlaces else { return try wholeExpression(expression) }
    defer { keptPlaces = places }
    switch expression {
    case .aggregate, .window: keptPlaces = nil
    default: break
    }
    var text = try operation(expression)
    // SQLite would compute the value once and search by it. With the plus, neither an index nor a virtual table gets the term.
    if isInVolatileExpression, expression.isComparison, isUnrepeatable(expression) { text = "(+(\(text)))" }
    if !replayedSites.isEmpty, case .call(let call) = expression,
      let number = replayedSites[ObjectIdentifier(call.site)]
    {
      text = SQLText.call("pg_replay", [text, "\(number)"] + (try list(call.arguments)))
    }
    guard !places.isEmpty, let site = expression.volatileSite, let place = places[site] else { return text }
    return "(CASE WHEN pg_is_kept(\(place)) THEN pg_kept(\(place)) ELSE pg_keep(\(place), \(text)) END)"
  }

  private mutating func wholeExpression(_ expression: TypedExpression) throws(SQLError) -> SQLText {
    let wasVolatile = exchange(&isInVolatileExpression, with: !inlinesConstants && expression.isVolatile)
    let sites = isInVolatileExpression ? expression.repeatedSites : []
    let first = keptCount
    keptCount += sites.count
    keptPlaces = Dictionary(uniqueKeysWithValues: zip(sites, first...))
    defer { (keptPlaces, isInVolatileExpression) = (nil, wasVolatile) }
    let text = try plainExpression(expression)
    return sites.isEmpty ? text : "(CASE WHEN pg_forget(\(first), \(sites.count)) THEN \(text) END)"
  }

  func isUnrepeatable(_ value: TypedExpression) -> Bool {
    UnrepeatableCalls.occur(in: value, routines: unrepeatableCalls)
  }

  /// SQLite would test `random() < 0.1` once for each row of a join's first table. So such conditions become a last entry of FROM,
  /// which is computed for each joined row. nil if the SELECT has none.
  mutating func testingJoinedRows(_ given: Select) -> Select? {
    guard place == .storage || unrepeatableCalls != nil, case let own = given.from.flatMap(\.relations), own.count > 1
    else { return nil }
    var (select, tests) = (given, [TypedExpression]())
    func rest(of condition: TypedExpression?) -> TypedExpression? {
      guard let condition, isUnrepeatable(condition) else { return condition }
      let late = condition.conjuncts.filter {
        isUnrepeatable($0) && !$0.hasSubquery && $0.relations.isDisjoint(with: own)
      }
      tests += late
      return .all(condition.conjuncts.filter { !late.contains($0) })
    }
    if select.from.count == 1, case .join(.inner, let left, let right, let condition) = select.from[0] {
      select.from = [.join(.inner, left, right, condition: rest(of: condition))]
    }
    let others = rest(of: select.condition)
    guard let test = TypedExpression.all(tests) else { return nil }
    let relation = rangeTable.add(perRow: [test])
    select.from.append(select.from.removeLast().followed(by: relation))
    // Without IS TRUE, SQLite would make an inner join of it, which may come first.
    let passes = TypedExpression.booleanTest(.column(relation: relation, index: 0, .bool), .isTrue)
    select.condition = .all((others?.conjuncts ?? []) + [passes])
    return select
  }

  /// A query in FROM. SQLite must not merge a volatile one with the outer query, which would repeat its expressions.
  mutating func source(_ query: Query) throws(SQLError) -> SQLText {
    var isVolatile = false
    query.visit { if !isVolatile, $0.volatileSite != nil { isVolatile = true } }
    return try isVolatile ? self.query(query.fenced) : estimated(query)
  }

  /// SQLite 3.40 expects one row from windows over groups, and so would join them without an index. An empty operand adds to that
  /// estimate.
  private mutating func estimated(_ query: Query) throws(SQLError) -> SQLText {
    let text = try self.query(query)
    guard case .select(let select) = query.body, select.hasWindows, !select.groupBy.isEmpty, !query.hasTail,
      select.distinct == .no, !query.columns.isEmpty
    else { return text }
    let nulls = query.columns.map { _ -> SQLText in "NULL" }.joined(separator: ", ")
    return "\(text) UNION ALL SELECT \(nulls) FROM json_each('[]'), json_each('[]')"
  }

  /// What follows AS in WITH. A volatile query runs once, also if a subquery reads it for each outer row.
  mutating func definition(of table: CommonTableQuery, in query: Query) throws(SQLError) -> SQLText {
    guard !table.isRecursive, table.isMaterialized || table.query.isVolatile(rangeTable) else {
      let query = isRepeated ? table.query : table.countingRecursion
      return "(\(try table.isRecursive ? queryInPlace(query, isRecursive: true) : estimated(query)))"
    }
    // SQLite stores a table that is named twice. One that only the main FROM names is read as far as it is needed.
    if case .select(let select) = query.body, !table.query.assignsInRows {
      for id in select.from.flatMap(\.relations) {
        if case .commonTable(table.id) = rangeTable[id].source { return "(\(try self.query(table.query.fenced)))" }
      }
    }
    return "MATERIALIZED (\(try self.query(table.query)))"
  }
}

extension TypedExpression {
  /// Whether its SQL may be a term that SQLite can search by.
  fileprivate var isComparison: Bool {
    switch self {
    case .call(let call): call.type == .bool && call.arguments.count > 1
    case .inList, .distinct: true
    default: false
    }
  }
}
