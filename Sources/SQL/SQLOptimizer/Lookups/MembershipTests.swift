import SQLTypes

/// Finds the tests `value IN (SELECT column FROM table)` that an index answers. Only one row with that value matters, and one with NULL.
struct MembershipTests {
  let rewriter: Rewriter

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
      select.condition == nil, !select.isGrouped, select.distinct == .no, rows.limit == nil, rows.offset == nil,
      let column = select.targets.first, case .column(let id, let place, _) = column.unwrapped,
      select.from == [.relation(id)], tests[0].type.comparesLike(column.type)
    else { return nil }
    let ignoresNulls = isFilter && !isAll || rewriter.rangeTable[id].columns[place].isNotNull
    let condition = TypedExpression.inList(column, tests, isNegated: false)
    guard rewriter.paths(of: id, where: [condition])?.search(before: []) != nil else { return nil }
    return NestedLoops.Search(
      relation: id, conditions: [condition], conjuncts: [whole],
      first: NestedLoops.FirstRows(orders: [[]], counts: [.constant(.integer(1))]), rows: 1, tested: tests[0],
      nullTest: ignoresNulls ? nil : .isNull(column, isNegated: false))
  }
}
