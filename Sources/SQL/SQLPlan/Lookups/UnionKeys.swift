import SQLTypes

/// Copies the conditions of an inner join into the branches of a UNION ALL, which becomes LATERAL. Their tables can then be lookups.
struct UnionKeys {
  let rewriter: Rewriter
  /// See `MergeSubqueries`.
  let shared: Set<Int>
  let predicates: [Int: [TypedExpression]]

  func apply(to query: Query) -> Query {
    shared.isDisjoint(with: query.ownRelations) ? query.ownRelations.reduce(query) { joining($1, in: $0) ?? $0 } : query
  }

  private func joining(_ id: Int, in query: Query) -> Query? {
    guard case .subquery(let union) = rewriter.rangeTable[id].source, case .setOperation = union.body,
      var loops = NestedLoops(query, isExistence: false, needsAllRows: true, rewriter, predicates: predicates)
    else { return nil }
    let keys = loops.conjuncts(on: id).filter {
      $0.isPushable && $0.relations.count > 1 && adding([$0], on: id, to: union) != nil
    }
    guard !keys.isEmpty, !keys.contains(where: isJoinKey), let narrowed = adding(keys, on: id, to: union),
      loops.move(id, after: Set(keys.flatMap(\.relations)))
    else { return nil }
    rewriter.rangeTable.replace(id, .subquery(narrowed))
    rewriter.rangeTable.makeLateral(id)
    return loops.ordered
  }

  /// The ordinary plan sends all values of such a condition at once.
  private func isJoinKey(_ condition: TypedExpression) -> Bool {
    guard case .call(let call) = condition, call.signature.isNativeEquality else { return false }
    return call.arguments.allSatisfy { if case .column = $0.unwrapped { true } else { false } }
  }

  /// nil unless each branch has an index for the conditions. Any other branch would be scanned once for each outer row.
  private func adding(_ keys: [TypedExpression], on id: Int, to query: Query) -> Query? {
    guard query.limit == nil, query.offset == nil else { return nil }
    if case .setOperation(.union, isAll: true, let left, let right) = query.body {
      guard let left = adding(keys, on: id, to: left), let right = adding(keys, on: id, to: right) else { return nil }
      var result = query
      result.body = .setOperation(.union, isAll: true, left: left, right: right)
      return result
    }
    guard case .select(var select) = query.body, select.distinct == .no, !select.isGrouped, !select.hasWindows else {
      return nil
    }
    for case .column(_, let index, let type) in rewriter.rangeTable.columns(in: keys, of: [id]) {
      guard index < select.targets.count, select.targets[index].isPushable,
        select.targets[index].type.comparesLike(type)
      else { return nil }
    }
    let conditions = keys.map { $0.substituting(id, select.targets) }
    let isIndexed = select.from.filterable.contains {
      IndexSearch($0, rewriter.rangeTable, rewriter.image, predicates: predicates[$0] ?? [])?.best(conditions) != nil
    }
    select.condition = .all((select.condition?.conjuncts ?? []) + conditions)
    return isIndexed ? query.with(select) : nil
  }
}
