import SQLTypes

// SQLite's parser allows 100 open symbols: thirty nested calls, or a sum of thirty columns. Deeper expressions are
// split: parts become common tables of one row, which later parts refer to.
extension SQLWriter {
  /// The maximum weight of one piece. The rest of the parser's stack is for the enclosing queries.
  private static let maximumWeight = 40

  /// A whole expression, in pieces if deeply nested.
  mutating func expression(_ whole: TypedExpression) throws(SQLError) -> SQLText {
    guard !isNested, !inlinesConstants, !isReturning else { return try plainExpression(whole) }
    isNested = true
    defer { isNested = false }
    guard whole.weight > Self.maximumWeight, !whole.hasAggregate, !whole.hasWindow else {
      return try plainExpression(whole)
    }
    let outer = replacements
    defer { replacements = outer }
    var tables: [SQLText] = []
    _ = try cut(whole, &tables, isWhole: true)
    let text = try plainExpression(whole)
    return tables.isEmpty ? text : "(WITH \(tables.joined(separator: ", ")) SELECT \(text))"
  }

  /// Turns parts that are too heavy into common tables; returns the weight of the rest.
  private mutating func cut(
    _ part: TypedExpression, _ tables: inout [SQLText], isWhole: Bool = false
  ) throws(SQLError) -> Int {
    var heaviest = 0
    for child in part.children { heaviest = max(heaviest, try cut(child, &tables)) }
    let weight = part.ownWeight + heaviest
    if case .row = part { return weight }
    guard weight > Self.maximumWeight, !isWhole else { return weight }
    // SQLite computes a subquery that names no outer column once for all rows.
    if part.isVolatile, part.relations.isEmpty, !rangeTable.entries.isEmpty { return weight }
    let name: SQLText = "x\(nestedTables)"
    nestedTables += 1
    tables.append("\(name)(v) AS (SELECT \(try plainExpression(part)))")
    replacements[part] = "(SELECT v FROM \(name))"
    return 4
  }
}

extension TypedExpression {
  /// The approximate number of symbols that its SQL keeps open around its operands.
  fileprivate var ownWeight: Int {
    switch self {
    case .constant, .parameter, .column, .nextValue, .collate: 0
    case .caseWhen, .subquery, .quantified, .inList, .extreme: 6
    case .call, .element, .array, .coalesce, .distinct, .nullIf: 4
    default: 2
    }
  }

  fileprivate var weight: Int { ownWeight + (children.map(\.weight).max() ?? 0) }

  fileprivate var hasWindow: Bool {
    contains(intoQueries: false) { if case .window = $0 { true } else { false } }
  }
}
