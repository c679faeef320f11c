import SQLTypes

// SQLite's parser allows 100 open symbols: thirty nested calls, a sum of thirty columns, or five scalar subqueries. What is
// deeper is split. Its parts become entries of WITH, whose names SQLite resolves where they are used.
extension SQLWriter {
  /// The open symbols of a query around its expressions.
  static let queryWeight = 8

  /// A whole expression, in pieces if deeply nested.
  package mutating func expression(_ whole: TypedExpression) throws(SQLError) -> SQLText {
    guard !isNested, !inlinesConstants, !isReturning else { return try plainExpression(whole) }
    let (outerWeight, weight) = (exchange(&heaviest, with: 0), whole.weight)
    isNested = true
    defer { (isNested, heaviest) = (false, max(outerWeight, heaviest + min(weight, TypedExpression.maximumWeight))) }
    guard weight > TypedExpression.maximumWeight, !whole.hasAggregate, !whole.hasWindow else {
      return try plainExpression(whole)
    }
    let (outer, outerTables) = (replacements, exchange(&hoisted, with: []))
    defer { (replacements, hoisted) = (outer, outerTables) }
    _ = try cut(whole, isWhole: true)
    let text = try plainExpression(whole)
    guard let tables = hoisted, !tables.isEmpty else { return text }
    return "(WITH \(tables.joined(separator: ", ")) SELECT \(text))"
  }

  /// The SQL of a query that was just written, or a short one that reads it from the nearest WITH.
  mutating func shallow(_ text: SQLText) -> SQLText {
    guard heaviest > TypedExpression.maximumWeight, hoisted != nil else { return text }
    let name: SQLText = "x\(nestedTables)"
    nestedTables += 1
    hoisted?.append("\(name) AS NOT MATERIALIZED (\(text))")
    heaviest = Self.queryWeight
    return "SELECT * FROM \(name)"
  }

  /// Turns parts that are too heavy into common tables; returns the weight of the rest.
  private mutating func cut(_ part: TypedExpression, isWhole: Bool = false) throws(SQLError) -> Int {
    var deepest = 0
    for child in part.children { deepest = max(deepest, try cut(child)) }
    let weight = part.ownWeight + deepest
    if case .row = part { return weight }
    guard weight > TypedExpression.maximumWeight, !isWhole else { return weight }
    // SQLite computes a subquery that names no outer column once for all rows.
    if part.isVolatile, part.relations.isEmpty, !rangeTable.entries.isEmpty { return weight }
    let name: SQLText = "x\(nestedTables)"
    nestedTables += 1
    let value = try plainExpression(part)
    hoisted?.append("\(name)(v) AS (SELECT \(value))")
    replacements[part] = "(SELECT v FROM \(name))"
    return 4
  }
}
