import SQLTypes

// Entries of FROM that use columns of their neighbours. SQLite allows this only to table-valued functions, so they are
// written as `json_each` over their rows, each packed into a text by `pg_row_pack`.
extension SQLWriter {
  func isPacked(_ relation: Int) -> Bool {
    switch rangeTable[relation].source {
    case .subquery: rangeTable[relation].isLateral
    case .single(let values): rangeTable[relation].isLateral || values.contains { !$0.relations.isEmpty }
    case .setFunction(let function): function.isLateral && (function.repeatsVolatileArguments || !function.isIndexed)
    default: false
    }
  }

  /// A subquery after LATERAL.
  mutating func packed(_ query: Query, _ id: Int) throws(SQLError) -> SQLText {
    let wasRepeated = isRepeated
    isRepeated = true
    defer { isRepeated = wasRepeated }
    // LIMIT makes SQLite keep the order of the subquery.
    let limit: SQLText = query.orderBy.isEmpty || query.limit != nil || query.offset != nil ? "" : " LIMIT -1"
    return "json_each((SELECT json_group_array(\(SQLText.packed(query.columns.indices.map { "c\($0 + 1)" }))) "
      + "FROM (\(try self.query(query))\(limit)))) AS r\(id)"
  }

  /// A function that returns one row.
  mutating func packed(_ values: [TypedExpression], _ id: Int) throws(SQLError) -> SQLText {
    "json_each(json_array(\(SQLText.packed(try list(values))))) AS r\(id)"
  }

  func packedColumn(_ relation: Int, _ index: Int) -> SQLText { "pg_row_value(r\(relation).value, \(index))" }
}
