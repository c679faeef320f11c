import SQLTypes

// Aggregates with different ORDER BY over the same rows: each order gets its own subquery, joined by group.
extension SQLWriter {
  /// The query if its aggregates use more than one order, else nil.
  mutating func aggregationByOrder(_ select: Select, _ query: Query) throws(SQLError) -> SQLText? {
    let orders = select.scanOrders(query, rangeTable)
    guard orders.count > 1 else { return nil }
    guard !select.hasWindows else {
      throw SQLError(
        .featureNotSupported, "aggregates with different ORDER BY beside window functions are not supported",
        hint: "Aggregate in a subquery.")
    }
    let own = Set(select.from.flatMap(\.relations))
    var parts = orders.map { _ in [TypedExpression]() }
    func collect(_ expression: TypedExpression) {
      if select.groupBy.contains(expression) { return }
      var place = 0
      switch expression {
      case .aggregate(let call): place = call.dependsOnOrder ? orders.firstIndex(of: call.orderBy) ?? 0 : 0
      case .column(let relation, _, _) where own.contains(relation): break
      default:
        expression.children.forEach(collect)
        if case .subquery(let subquery) = expression { subquery.query.visit { if case .column = $0 { collect($0) } } }
        return
      }
      if !parts[place].contains(expression) { parts[place].append(expression) }
    }
    for output in select.outputs(query) { collect(output) }
    let outer = replacements
    defer { replacements = outer }
    var source: SQLText = ""
    var columns: [TypedExpression: SQLText] = [:]
    let first = orderedSources
    for (place, part) in parts.enumerated() {
      let name: SQLText = "g\(first + place)"
      var group = select
      group.targets = select.groupBy + part
      (group.having, group.distinct) = (nil, .no)
      let shown = group.targets.map { Query.Column(name: "", type: $0.type) }
      let text = try self.select(group, Query(body: .select(group), columns: shown, outputRelation: -1))
      source += place == 0 ? "(\(text)) AS \(name)" : " JOIN (\(text)) AS \(name)"
      for (index, target) in group.targets.enumerated() {
        let column: SQLText = "\(name).c\(index + 1)"
        if columns[target] == nil { columns[target] = column }
      }
      guard place > 0, !select.groupBy.isEmpty else { continue }
      let tests: [SQLText] = select.groupBy.enumerated().map { index, item in
        let other: SQLText = "\(name).c\(index + 1)"
        return "\(groupingKey("g\(first).c\(index + 1)", item.type)) IS "
          + (item.type.groupingFunction == nil ? other : groupingKey(other, item.type))
      }
      source += " ON " + tests.joined(separator: " AND ")
    }
    orderedSources = max(orderedSources, first + parts.count)
    for (target, column) in columns { replacements[target] = column }
    if let having = select.having { source += " WHERE \(try expression(having))" }
    var result = Select(targets: select.targets)
    result.distinct = select.distinct
    return try orderedSelect(result, query, from: source)
  }
}
