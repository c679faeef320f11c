import SQLTypes

/// Finds the tables that a query may never read: behind `WHERE 1 = 0` or `LIMIT 0`, or in a branch of CASE, COALESCE or OR.
///
/// They become lookups that fetch nothing. If the dry run does read one, the ordinary plan takes over.
struct SkippedTables {
  let rewriter: Rewriter
  let predicates: [Int: [TypedExpression]]

  /// Empty unless the other tables are cheap enough to be fetched twice.
  ///
  /// - Parameter isReduced: whether the ordinary plan fetches only a few rows of the table.
  func searches(in root: Query, isReduced: @escaping (Int) -> Bool) -> [NestedLoops.Search] {
    var (walker, skipped) = (QueryWalker(rangeTable: rewriter.rangeTable), [Int]())
    func note(_ query: Query) {
      let tables = QueryParts(of: query, rewriter.rangeTable).tables
      guard !tables.contains(where: { isSearched($0) || isReduced($0) }),
        QueryWalker.outerRelations(of: query, rewriter.rangeTable).isEmpty
      else { return }
      skipped += tables
    }
    walker.onQuery = { if mayBeEmpty($0) { note($0) } }
    walker.onExpression = { whole in
      whole.visit(intoQueries: false) { part in
        switch part {
        case .caseWhen, .coalesce, .or:
          for branch in part.children.dropFirst() {
            branch.visit(intoQueries: false) { if case .subquery(let subquery) = $0 { note(subquery.query) } }
          }
        default: break
        }
      }
    }
    walker.walk(root)
    guard !skipped.isEmpty,
      QueryParts(of: root, rewriter.rangeTable).tables.allSatisfy({ skipped.contains($0) || isSearched($0) })
    else { return [] }
    return skipped.withoutRepeats.map {
      NestedLoops.Search(relation: $0, conditions: [], conjuncts: [], isSkipped: true)
    }
  }

  private func mayBeEmpty(_ query: Query) -> Bool {
    if query.limit?.planParameter == .constant(.integer(0)) { return true }
    guard case .select(let select) = query.body else { return false }
    return (select.condition?.conjuncts ?? []).contains { $0.relations.isEmpty && $0.isPushable && !Self.isFiller($0) }
  }

  /// Generated SQL often begins with `WHERE 1 = 1` or `WHERE true`.
  private static func isFiller(_ condition: TypedExpression) -> Bool {
    guard case .call(let call) = condition else { return condition.planParameter == .constant(.boolean(true)) }
    return call.signature.name == "=" && call.arguments.first == call.arguments.last
  }

  private func isSearched(_ id: Int) -> Bool {
    guard let own = predicates[id], let index = IndexSearch(id, rewriter.rangeTable, rewriter.image, predicates: own),
      let match = index.best(own)
    else { return false }
    return match.rows <= NestedLoops.fewRows
  }
}
