import Metadata

extension QueryPlanner {
  /// The tables of the outermost FROM whose whole primary key an inner join takes from other tables. A new row of such a
  /// table can only join a row that had no partner.
  var tablesJoinedByKey: Set<Int> {
    guard case .select(let select) = query.body else { return [] }
    var (tables, conditions) = ([Int](), select.condition?.conjuncts ?? [])
    func collect(_ node: FromNode) {
      switch node {
      case .relation(let id): tables.append(id)
      case .join(.inner, let left, let right, let condition):
        conditions += condition?.conjuncts ?? []
        [left, right].forEach(collect)
      case .join(.left, let kept, _, _), .join(.right, _, let kept, _): collect(kept)
      case .join: break
      }
    }
    select.from.forEach(collect)
    // Of two tables that share their key, one must drive the join.
    var (joined, driving) = (Set<Int>(), Set<Int>())
    for id in tables where !driving.contains(id) {
      guard case .table(let table) = rangeTable[id].source, let key = image.rowKey(of: table.id) else { continue }
      let values = key.parts.map { Self.values(of: $0.column - 1, of: id, in: conditions) }
      guard values.allSatisfy({ !$0.isEmpty }), !values.allSatisfy({ $0.contains(where: \.relations.isEmpty) })
      else { continue }
      joined.insert(id)
      driving.formUnion(values.flatMap { $0[0].relations })
    }
    return joined
  }

  /// What the conditions say that a column equals, without the table's own columns.
  private static func values(of column: Int, of id: Int, in conditions: [TypedExpression]) -> [TypedExpression] {
    var values: [TypedExpression] = []
    for case .call(let call) in conditions where call.signature.name == "=" && call.arguments.count == 2 {
      for (side, other) in zip(call.arguments, call.arguments.reversed()) where !other.relations.contains(id) {
        if case .column(id, column, _) = side.unwrapped { values.append(other) }
      }
    }
    return values
  }
}
