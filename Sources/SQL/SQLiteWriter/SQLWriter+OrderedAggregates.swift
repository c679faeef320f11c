import SQLTypes

// Aggregates with ORDER BY, which SQLite lacks: an aggregate gets its rows in the order of a subquery in FROM, and the
// sorter for GROUP BY keeps the order of equal keys. LIMIT -1 stops SQLite from flattening the subquery.
extension SQLWriter {
  mutating func orderedAggregation(_ select: Select, _ query: Query, _ order: [SortKey]) throws(SQLError) -> SQLText {
    let source: SQLText = "o\(orderedSources)"
    orderedSources += 1
    let own = Set(select.from.flatMap(\.relations))
    let values = select.targets + [select.having].compactMap(\.self) + select.groupBy + query.orderBy.map(\.expression)
    let used = rangeTable.columns(in: values, of: own)
    var columns: [SQLText] = []
    for (index, column) in used.enumerated() { columns.append("\(try expression(column)) AS x\(index + 1)") }
    if columns.isEmpty { columns = ["1 AS x1"] }
    var inner = Select(targets: [], from: select.from)
    (inner.condition, inner.isOrdered) = (select.condition, select.isOrdered)
    let names = try nameOuterColumns(in: order.map(\.expression), of: inner, &columns)
    let rows = try clauses(inner, plannedSearch(inner, SearchGoal()))
    let keys = try withOuterNames(names) { (writer) throws(SQLError) in try writer.sortList(order) }
    let text: SQLText = "(SELECT \(columns.joined(separator: ", "))\(rows) ORDER BY \(keys) LIMIT -1) AS \(source)"
    let outer = (replacements, aggregateOrder)
    defer { (replacements, aggregateOrder) = outer }
    for (index, column) in used.enumerated() { replacements[column] = "\(source).x\(index + 1)" }
    aggregateOrder = order
    return try orderedSelect(select, query, from: text)
  }
}

extension SQLWriter {
  /// An aggregate with DISTINCT and several arguments, which SQLite does not support: calls a function that removes
  /// duplicates itself. nil if SQLite's DISTINCT works.
  func distinctAggregate(
    _ call: TypedExpression.AggregateCall, _ arguments: [SQLText]
  ) throws(SQLError) -> SQLText? {
    if arguments.count == 1 {
      guard case .sqliteTyped = call.signature.implementation else { return nil }
    }
    let key = call.orderBy.first
    let names = ["array_agg": "pg_array_agg_distinct", "string_agg": "pg_string_agg_distinct"]
    guard let name = names[call.signature.name], let first = call.arguments.first,
      first.type.oid != SQLType.bytea.oid || arguments.count == 1, call.orderBy.count <= 1,
      call.collation != nil || key?.expression.type.collation?.isByCodePoint != false,
      key.map({ $0.expression.unwrapped == first.unwrapped && $0.nullsFirst == $0.isDescending }) ?? true
    else { throw SQLError(.featureNotSupported, "DISTINCT in \(call.signature.name) is not supported here") }
    let isDescending = key?.isDescending == true ? 1 : 0
    let type = first.type.composite == nil ? String(first.type.stored.oid) : first.type.argument
    let collation =
      call.collation.map { ", '\($0)'" } ?? ""
    return
      "\(trusted: name)(\(trusted: type), \(arguments.joined(separator: ", ")), \(isDescending)\(trusted: collation))"
  }
}

extension Select {
  /// The order that its aggregates need, the first if there are several; nil if none.
  package func aggregateOrder(_ query: Query) -> [SortKey]? { aggregateOrders(query).first }
}
