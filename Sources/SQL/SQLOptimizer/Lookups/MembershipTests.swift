import SQLTypes

/// Finds the tests `value IN (SELECT column FROM table)` that an index answers. Only one row with that value matters, and one with NULL.
struct MembershipTests {
  let rewriter: Rewriter
  let predicates: [Int: [TypedExpression]]

  func searches(in query: Query) -> [NestedLoops.Search] {
    guard case .select(let select) = query.body else { return [] }
    let conjuncts = select.condition?.conjuncts ?? []
    var found: [NestedLoops.Search] = []
    for (place, whole) in (conjuncts + (select.isGrouped ? [] : select.targets)).enumerated() {
      whole.visit(intoQueries: false) { part in
        guard case .subquery(let subquery) = part else { return }
        if let search = search(subquery, in: whole, isFilter: place < conjuncts.count && part == whole) {
          found.append(search)
        }
      }
    }
    return found
  }

  /// - Parameter isFilter: NULL has the effect of false.
  private func search(_ subquery: TypedSubquery, in whole: TypedExpression, isFilter: Bool) -> NestedLoops.Search? {
    let rows = subquery.query
    guard case .compare(let tests, let operators, let isAll) = subquery.kind, tests.count == 1, tests[0].isPushable,
      operators[0].isNativeComparison, operators[0].name == (isAll ? "<>" : "="), case .select(let select) = rows.body,
      !select.isGrouped, select.distinct == .no || select.distinct == .all, rows.limit == nil,
      rows.offset == nil,
      let column = select.targets.first, case .column(let id, let place, _) = column.unwrapped,
      select.from == [.relation(id)], tests[0].type.comparesLike(column.type)
    else { return nil }
    // The searches for NULL have no conditions.
    let conjuncts = select.condition?.conjuncts ?? []
    guard conjuncts.isEmpty || isFilter && !isAll && conjuncts.allSatisfy((predicates[id] ?? []).contains) else {
      return nil
    }
    let ignoresNulls = isFilter && !isAll || rewriter.rangeTable[id].columns[place].isNotNull
    let condition = TypedExpression.inList(column, tests, isNegated: false)
    guard let path = rewriter.paths(of: id, where: [condition])?.search(before: []) else { return nil }
    return NestedLoops.Search(
      relation: id, conditions: [condition], conjuncts: [whole],
      first: NestedLoops.FirstRows(orders: [[]], counts: [.constant(.integer(1))]), rows: path.rows,
      findsOneRow: path.isUnique, tested: tests[0],
      nullTest: ignoresNulls ? nil : .isNull(column, isNegated: false))
  }
}
