import SQLTypes

/// Moves `subquery.column = value` into a subquery of FROM that cannot be merged, such as a grouped view or a table with row
/// security. The value can then be the argument of a lookup.
struct SubqueryKeys {
  let rewriter: Rewriter
  /// See `MergeSubqueries`.
  let shared: Set<Int>

  func apply(to query: Query) -> Query? {
    guard case .select(var select) = query.body, let conjuncts = select.condition?.conjuncts,
      shared.isDisjoint(with: query.ownRelations)
    else { return nil }
    let rest = conjuncts.filter { !move($0, into: select.from) }
    guard rest.count < conjuncts.count else { return nil }
    select.condition = .all(rest)
    return query.with(select)
  }

  private func move(_ conjunct: TypedExpression, into from: [FromNode]) -> Bool {
    guard case .call(let call) = conjunct, call.signature.isNativeEquality, !conjunct.hasAggregate,
      !conjunct.isVolatile(rewriter.rangeTable)
    else { return false }
    for (own, value) in zip(call.arguments, call.arguments.reversed()) {
      guard case .column(let id, let index, let type) = own.unwrapped, from.filterable.contains(id),
        case .subquery(let inner) = rewriter.rangeTable[id].source, case .select(var select) = inner.body,
        type.comparesLike(own.type), type.comparesLike(value.type), admitsKey(index, inner, select),
        !inner.isVolatile(rewriter.rangeTable),
        QueryWalker.outerRelations(of: value, rewriter.rangeTable).isDisjoint(with: from.flatMap(\.relations))
      else { continue }
      select.condition = .all((select.condition?.conjuncts ?? []) + [conjunct.substituting(id, select.targets)])
      rewriter.rangeTable.replace(id, .subquery(inner.with(select)))
      return true
    }
    return false
  }

  /// Comparing a plain column cannot fail, so it tells nothing about the rows that a policy hides.
  private func admitsKey(_ index: Int, _ query: Query, _ select: Select) -> Bool {
    if case .on = select.distinct { return false }
    guard index < select.targets.count, case .column = select.targets[index] else { return false }
    return query.limit == nil && (query.offset == nil || query.offset == .constant(.integer(0), .int8))
      && !select.hasWindows && (!select.isGrouped || select.groupBy.contains(select.targets[index]))
  }
}
