import SQLTypes

/// Leaves out the branches of a UNION ALL whose constants fail a condition on it, such as the grouping sets that HAVING excludes.
/// One shard's SQLite skips them by itself, but the compute node would fetch their tables.
struct DropBranches {
  let rewriter: Rewriter
  /// See `MergeSubqueries`.
  let shared: Set<Int>

  func apply(to query: Query) {
    guard case .select(let select) = query.body, let condition = select.condition else { return }
    for id in query.ownRelations where !shared.contains(id) {
      guard case .subquery(let union) = rewriter.rangeTable[id].source, case .setOperation = union.body,
        select.from.filterable.contains(id), let rest = Self.remaining(union, as: id, where: condition)
      else { continue }
      rewriter.rangeTable.replace(id, .subquery(rest))
    }
  }

  /// nil if no branch remains.
  ///
  /// - Parameter id: the relation by which the condition names the union's columns.
  static func remaining(_ union: Query, as id: Int, where condition: TypedExpression) -> Query? {
    guard !union.hasTail, union.commonTables.isEmpty else { return union }
    switch union.body {
    case .setOperation(.union, isAll: true, let left, let right)
    where [left, right].allSatisfy({ $0.columns.map(\.type) == union.columns.map(\.type) }):
      let sides = [left, right].compactMap { remaining($0, as: id, where: condition) }
      guard sides.count == 2 else { return sides.first }
      var result = union
      result.body = .setOperation(.union, isAll: true, left: sides[0], right: sides[1])
      return result
    case .select(let select):
      let tests = condition.conjuncts.filter { $0.relations == [id] && $0.isPushable }
      // The column's type decides how its constants compare.
      func filled(_ value: TypedExpression) -> TypedExpression {
        guard case .column(id, let index, let type) = value else { return value.mapChildren(filled) }
        return
          if case .constant(let stored, let own) = select.targets[index].unwrapped,
          own.sqliteColumnType == type.sqliteColumnType
        { .constant(stored, type) } else { value }
      }
      return tests.map(filled).contains(where: fails) ? nil : union
    default: return union
    }
  }

  /// Whether the condition is false or NULL for all rows.
  private static func fails(_ condition: TypedExpression) -> Bool {
    let values = condition.children.map {
      if case .constant(let value, _) = $0.unwrapped { value } else { StoredValue?.none }
    }
    switch condition {
    case .and(let items): return items.contains(where: fails)
    case .or(let items): return items.allSatisfy(fails)
    case .isNull(_, let isNegated): return isNegated && values[0] == .null
    case .inList(let value, let items, isNegated: false): return items.allSatisfy { differ(value, $0) }
    case .call(let call) where call.signature.isNativeEquality: return differ(call.arguments[0], call.arguments[1])
    case .call(let call) where call.signature.isNativeComparison:
      let tests: [String: (Int64, Int64) -> Bool] = ["<>": (!=), "<": (<), "<=": (<=), ">": (>), ">=": (>=)]
      guard let test = tests[call.signature.name], values.count == 2 else { return false }
      guard case .integer(let left)? = values[0], case .integer(let right)? = values[1],
        call.arguments.allSatisfy({ [.int4, .int8].contains($0.type) })
      else { return values.contains(.null) }
      return !test(left, right)
    default: return false
    }
  }

  private static func differ(_ left: TypedExpression, _ right: TypedExpression) -> Bool {
    switch (left.unwrapped, right.unwrapped) {
    case (.constant(.null, _), _), (_, .constant(.null, _)): true
    case (.constant(let first, _), .constant(let second, _))
    where left.type.comparesLike(right.type) && left.type.isMergedAsStored:
      [(first, second), (second, first)].contains {
        [MergeKey(SortKey(ascending: left), column: 0)].isOrderedBefore([$0], [$1])
      }
    default: false
    }
  }
}
