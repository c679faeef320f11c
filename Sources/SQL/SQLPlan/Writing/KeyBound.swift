import SQLTypes

/// `a > 1 OR (a = 1 AND b >= 2)` on the first columns of a primary key, with which MySQL's tools walk through a table.
///
/// SQLite would search by `a` alone. For `(a, b) >= (1, 2)`, it searches by both columns.
struct KeyBound {
  /// For each side of the OR, its equalities and then its inequality.
  private let sides: [[TypedExpression.Call]]

  init?(_ condition: TypedExpression, _ rangeTable: RangeTable) {
    guard case .or = condition, case let relations = condition.relations, relations.count == 1,
      let relation = relations.first,
      case let key = rangeTable[relation].indexes.compoundKey, !key.isEmpty
    else { return nil }
    var sides: [[TypedExpression.Call]] = []
    for side in Self.disjuncts(condition).map(\.conjuncts) {
      let calls = zip(side, key).compactMap { term, column -> TypedExpression.Call? in
        guard case .call(let call) = term, call.arguments.count == 2,
          case .column(_, column, _) = call.arguments[0].unwrapped,
          call.arguments[1].planParameter != nil
        else { return nil }
        return call
      }
      guard calls.count == side.count, calls.count == sides.count + 1 else { return nil }
      sides.append(calls)
    }
    self.sides = sides
  }

  private static func disjuncts(_ condition: TypedExpression) -> [TypedExpression] {
    if case .or(let items) = condition { items.flatMap(disjuncts) } else { [condition] }
  }

  /// A comparison of rows that the condition implies; nil unless it compares as the key does.
  func sql(_ writer: inout SQLWriter) throws(SQLError) -> SQLText? {
    guard let last = sides.last, let sign = last.last?.signature.name, ["<", "<=", ">", ">="].contains(sign) else {
      return nil
    }
    let (columns, values) = (
      try writer.list(last.map { $0.arguments[0] }), try writer.list(last.map { $0.arguments[1] })
    )
    let types = last.map(\.arguments[0].unwrapped.type)
    guard types.allSatisfy({ $0.sqliteKeyFunction == nil }) else { return nil }
    // Each literal of a shared plan is a parameter of its own, so the sides may have different values for one column.
    var bounds = values.map { [$0] }
    for side in sides {
      for (place, call) in side.enumerated() {
        let wanted = place < side.count - 1 ? "=" : side.count < last.count ? String(sign.prefix(1)) : sign
        let value = try writer.expression(call.arguments[1])
        let plain: SQLText = "(\(writer.indexKey(columns[place], types[place])) \(trusted: wanted) \(value))"
        guard try writer.expression(.call(call)) == plain else { return nil }
        if !bounds[place].contains(value) { bounds[place].append(value) }
      }
    }
    let widest = zip(bounds, types).map { values, type -> SQLText in
      guard values.count > 1 else { return writer.indexKey(values[0], type) }
      let known = values.map { writer.indexKey(.call("coalesce", [$0] + values), type) }
      return .call(sign.hasPrefix(">") ? "min" : "max", known)
    }
    return "(\(columns.joined(separator: ", "))) \(trusted: sign) (\(widest.joined(separator: ", ")))"
  }
}
