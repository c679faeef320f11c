import SQLTypes

// Built-in volatile functions such as random() may filter and sort the rows of the outermost SELECT. Dry runs ignore these clauses
// and the LIMIT, so they make every lookup that the final run can need.
extension Query {
  /// Replaces those clauses, and volatile columns. nil if other rows in a dry run could lead to fewer lookups.
  ///
  /// - Parameter replace: also gets the value for a dry run.
  func replacingVolatileClauses(_ replace: (TypedExpression, StoredValue) -> TypedExpression) -> Query? {
    guard case .select(var select) = body, select.distinct == .no, !select.hasWindows,
      SharedValues(select, self) == nil,
      limit == nil || !commonTables.contains(where: \.isRecursive)
    else { return nil }
    if select.isGrouped {
      let outputs = select.outputs(self)
      // These can stop at the first row that matches.
      let hasExtreme = outputs.flatMap(\.aggregates).contains { ["min", "max"].contains($0.signature.name) }
      guard !outputs.contains(where: \.hasSubquery), !hasExtreme || !select.groupBy.isEmpty else { return nil }
    }
    func value(_ part: TypedExpression, dry: StoredValue = .null) -> TypedExpression {
      part.isVolatile && !part.mustStayLocal && !part.hasSubquery && !part.hasAggregate ? replace(part, dry) : part
    }
    func filter(_ condition: TypedExpression?) -> TypedExpression? {
      .all((condition?.conjuncts ?? []).map { value($0, dry: .boolean(true)) })
    }
    func joins(_ node: FromNode) -> FromNode {
      switch node {
      case .join(.inner, let left, let right, let condition):
        .join(.inner, joins(left), joins(right), condition: filter(condition))
      case .join(.left, let left, let right, let condition): .join(.left, joins(left), right, condition: condition)
      default: node
      }
    }
    (select.from, select.condition) = (select.from.map(joins), filter(select.condition))
    select.targets = select.targets.map { value($0) }
    var result = with(select)
    for place in orderBy.indices { result.orderBy[place].expression = value(orderBy[place].expression) }
    guard [limit, offset].allSatisfy({ $0?.isPushable != false }) else { return nil }
    (result.limit, result.offset) = (limit.map { replace($0, .null) }, offset.map { replace($0, .null) })
    return result
  }
}
