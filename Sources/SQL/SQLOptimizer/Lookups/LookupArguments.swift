/// The values that the compute node computes for a lookup. They are $1, $2 … in the SQL of its shards.
struct LookupArguments {
  let relation: Int
  let rangeTable: RangeTable
  var values: [TypedExpression] = []

  /// The expression with parameters in place of the largest parts that do not depend on the table's row.
  mutating func extract(from value: TypedExpression) -> TypedExpression {
    switch value {
    // Their form decides how they are compared.
    case .collate, .row: break
    case _ where QueryWalker.outerRelations(of: value, rangeTable).contains(relation): break
    default:
      let isVariable = value.contains {
        switch $0 {
        case .column, .parameter, .subquery: true
        default: false
        }
      }
      guard isVariable else { return value }
      if !values.contains(value) { values.append(value) }
      return .parameter((values.firstIndex(of: value) ?? 0) + 1, value.type)
    }
    return value.mapChildren { extract(from: $0) }
  }
}
