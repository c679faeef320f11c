import SQLTypes

/// SQLite uses an index over an expression, or a partial one, only for a statement that has the same text with the same
/// constants. So these are written into the SQL, not passed as parameters.
extension SQLWriter {
  /// A writer for stored definitions: over the bare columns of a relation, with constants in the SQL.
  package init(definitionOver rangeTable: RangeTable, _ relation: Int) {
    self.init(rangeTable: rangeTable, place: .storage, tables: [relation: .bare])
    inlinesConstants = true
  }

  /// The expression as the definition of an index has it.
  package func definitionText(_ expression: TypedExpression, of relation: Int, isKey: Bool = true) -> SQLText? {
    var writer = SQLWriter(definitionOver: rangeTable, relation)
    guard let text = try? writer.expression(expression), writer.parameters.isEmpty else { return nil }
    return isKey ? writer.indexKey(text, expression.type) : text
  }

  /// The expression with its constants, if an index's definition contains it; else nil.
  mutating func indexedExpression(_ whole: TypedExpression) throws(SQLError) -> SQLText? {
    guard hasIndexedExpressions, place == .storage, !inlinesConstants, !isReturning else { return nil }
    switch whole {
    case .constant, .parameter, .column, .and, .or, .subquery, .aggregate, .window: return nil
    default: break
    }
    let relations = whole.relations
    guard relations.count == 1, let relation = relations.first, tables[relation]?.slot != nil,
      case let indexes = rangeTable[relation].indexes, !indexes.expressions.isEmpty || !indexes.conditions.isEmpty
    else { return nil }
    guard whole.contains({ if case .constant = $0 { true } else { false } }),
      let text = definitionText(whole, of: relation, isKey: false)
    else { return nil }
    let isDefined =
      indexes.expressions.contains(indexKey(text, whole.type).plain)
      || indexes.conditions.contains { $0.contains(text.plain) }
    guard isDefined else { return nil }
    inlinesConstants = true
    defer { inlinesConstants = false }
    return try plainExpression(whole)
  }
}
