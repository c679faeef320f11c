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
    var inner = select
    inner.targets = late.early
    let source: SQLText = "o\(orderedSources)"
    orderedSources += 1
    var first = query
    (first.limit, first.offset) = (nil, nil)
    first.commonTables = []
    first.columns = inner.targets.map { Query.Column(name: "", type: $0.type) }
    let text = try self.select(inner, first)
    let outer = replacements
    let own = Set(select.from.flatMap(\.relations))
    replacements = replacements.filter { $0.key.relations.isDisjoint(with: own) }
    for (input, place) in late.inputs { replacements[input] = "\(source).c\(place + 1)" }
    var columns: [SQLText] = []
    for (index, target) in select.targets.enumerated() {
      let value: SQLText =
        if let place = late.places[index] { "\(source).c\(place + 1)" } else { try expression(target) }
      columns.append("\(value) AS c\(index + 1)")
    }
    replacements = outer
    let result: SQLText = "SELECT \(columns.joined(separator: ", ")) FROM (\(text) LIMIT -1) AS \(source)"
    // Rows skipped by OFFSET also advance the sequence, but are not checked.
    let onlyChecks = select.targets.contains(where: \.hasCheck) && !select.targets.contains(where: \.hasVolatileResult)
    guard query.offset != nil, !onlyChecks else { return result + (try limits(query)) }
    return "SELECT \(outputList(query.columns)) FROM (\(result) LIMIT -1)" + (try limits(query))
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
