import SQLTypes

// EXISTS: conditions that only use the enclosing queries are tested once, first; SQLite would test them for each row.
extension SQLWriter {
  mutating func exists(_ query: Query) throws(SQLError) -> SQLText {
    if case .select(let select) = query.body, select.distinct == .all, query.offset != nil {
      // SQLite ignores DISTINCT directly under EXISTS, so OFFSET would count duplicates.
      defer { heaviest += Self.queryWeight }
      return "EXISTS (SELECT 1 FROM (\(try self.query(query))))"
    }
    guard case .select(var select) = query.body, !select.isGrouped, query.limit == nil, query.offset == nil,
      query.commonTables.isEmpty, let condition = select.condition
    else { return try firstRow(query) }
    let own = Set(select.from.flatMap(\.relations))
    var inner: [TypedExpression] = []
    var tests: [SQLText] = []
    for conjunct in condition.conjuncts {
      let relations = QueryWalker.outerRelations(of: conjunct, rangeTable)
      if relations.isEmpty || !relations.isDisjoint(with: own) || conjunct.isVolatile {
        inner.append(conjunct)
      } else {
        tests.append("\(try expression(conjunct)) IS 1")
        // Without it, SQLite would run the volatile rest only once.
        if condition.isVolatile { inner.append(conjunct) }
      }
    }
    guard !tests.isEmpty else { return try firstRow(query) }
    select.condition = inner.count > 1 ? .and(inner) : inner.first
    var rest = query
    rest.body = .select(select)
    return "(\(tests.joined(separator: " AND ")) AND \(try firstRow(rest)))"
  }

  private mutating func firstRow(_ query: Query) throws(SQLError) -> SQLText {
    if case .select = query.body, query.commonTables.isEmpty { wantedRows = .constant(.integer(1), .int8) }
    defer { wantedRows = nil }
    return "EXISTS (\(try self.query(query)))"
  }
}
