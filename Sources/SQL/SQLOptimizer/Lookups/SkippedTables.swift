import SQLTypes

/// Finds the tables that a query may never read: behind `WHERE 1 = 0` or `LIMIT 0`, in a branch of CASE, COALESCE or OR, or
/// behind a search that may find no row.
///
/// They become lookups that fetch nothing. If the dry run does read one, the ordinary plan takes over.
struct SkippedTables {
  let rewriter: Rewriter
  let predicates: [Int: [TypedExpression]]
  /// Whether the ordinary plan fetches only a few rows of the table.
  let isReduced: (Int) -> Bool

  /// Empty unless the other tables are cheap enough to be fetched twice.
  func searches(in root: Query, _ loops: [NestedLoops]) -> [NestedLoops.Search] {
    let guarded = behindConditions(in: root)
    return (guarded.isEmpty ? behindSearches(in: root, loops) : guarded).map {
      NestedLoops.Search(relation: $0, conditions: [], conjuncts: [], isSkipped: true)
    }
  }

  /// The large tables that the ordinary plan fetches whole, if all of them are in SELECTs that begin with a search.
  private func behindSearches(in root: Query, _ loops: [NestedLoops]) -> [Int] {
    let found = Set(loops.flatMap(\.searches).map(\.relation))
    guard !predicates.isEmpty, loops.flatMap(\.order).contains(where: { !found.contains($0) && isScanned($0) }),
      case let guards = loops.filter({ isSearched($0.order[0]) }), !guards.isEmpty
    else { return [] }
    let tables = QueryParts(of: root, rewriter.rangeTable).tables
    let filters = PredicateCollector(rangeTable: rewriter.rangeTable, query: root, rules: []).filters
    let links = JoinLinks(rangeTable: rewriter.rangeTable, query: root, filters: filters).links
    var whole = tables.filter { isLarge($0) && !isSearched($0) }
    while let link = links.first(where: { whole.contains($0.column.relation) && !whole.contains($0.source.relation) }) {
      whole.removeAll { $0 == link.column.relation }
    }
    let guarded = guards.flatMap { QueryParts(of: $0.query, rewriter.rangeTable).tables }
    // `loops` lacks the joins in which no table can be a lookup.
    let usable = Set(guarded).intersection(loops.flatMap(\.order))
    return whole.allSatisfy { usable.contains($0) && isScanned($0) } ? whole : []
  }

  private func isLarge(_ id: Int) -> Bool {
    guard let table = TableEstimates(id, rewriter.rangeTable, rewriter.image) else { return false }
    return table.isAnalyzed && table.rows > Double(FetchSchedule.fewRows)
  }

  private func isScanned(_ id: Int) -> Bool { isLarge(id) && searchedRows(id) == nil && !isReduced(id) }

  private func behindConditions(in root: Query) -> [Int] {
    let walker = QueryWalker(rangeTable: rewriter.rangeTable)
    var skipped: [Int] = []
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
    return skipped.withoutRepeats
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

  private func isSearched(_ id: Int) -> Bool { searchedRows(id) ?? .infinity <= TableLookup.fewRows }

  private func searchedRows(_ id: Int) -> Double? {
    predicates[id].flatMap { rewriter.pathPlanner.filtered(id, by: $0, rewriter.rangeTable)?.searchedRows }
  }
}
