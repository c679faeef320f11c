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
    // The plus keeps SQLite from searching by the value, for which it would make one more call.
    if unrepeatableCalls?.areCompared(by: expression) == true { text = "(+(\(text)))" }
    if !replayedSites.isEmpty, case .call(let call) = expression,
      let number = replayedSites[ObjectIdentifier(call.site)]
    {
      text = SQLText.call("pg_replay", [text, "\(number)"] + (try list(call.arguments)))
    }
    guard !places.isEmpty, let site = expression.volatileSite, let place = places[site] else { return text }
    return "(CASE WHEN pg_is_kept(\(place)) THEN pg_kept(\(place)) ELSE pg_keep(\(place), \(text)) END)"
  }

  private mutating func wholeExpression(_ expression: TypedExpression) throws(SQLError) -> SQLText {
    let sites = inlinesConstants ? [] : expression.repeatedSites
    let first = keptCount
    keptCount += sites.count
    keptPlaces = Dictionary(uniqueKeysWithValues: zip(sites, first...))
    defer { keptPlaces = nil }
    let text = try plainExpression(expression)
    return sites.isEmpty ? text : "(CASE WHEN pg_forget(\(first), \(sites.count)) THEN \(text) END)"
  }

  /// A query in FROM. SQLite must not merge a volatile one with the outer query, which would repeat its expressions.
  mutating func source(_ query: Query) throws(SQLError) -> SQLText {
    var isVolatile = false
    query.visit { if !isVolatile, $0.volatileSite != nil { isVolatile = true } }
    return try self.query(isVolatile ? query.fenced : query)
  }

  /// What follows AS in WITH. A volatile query runs once, also if a subquery reads it for each outer row.
  mutating func definition(of table: CommonTableQuery, in query: Query) throws(SQLError) -> SQLText {
    guard !table.isRecursive, table.isMaterialized || table.query.isVolatile(rangeTable) else {
      let query = isRepeated ? table.query : table.countingRecursion
      return "(\(try table.isRecursive ? queryInPlace(query, isRecursive: true) : self.query(query)))"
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
