import SQLTypes

/// Unsorted grouping sets begin with their first set. That set can have pages, so it stands in for the whole. A dry run that reads
/// beyond it has read all matching rows. It fails, and the ordinary plan takes over.
struct FirstGroupingSet {
  let rewriter: Rewriter
  let predicates: [Int: [TypedExpression]]
  /// See `MergeSubqueries`.
  let shared: Set<Int>

  func apply(to root: Query) -> Query {
    guard !shared.isEmpty else { return root }
    lazy var stopping = EarlyStops(rewriter: rewriter, predicates: predicates).queries(in: root)
    return rewriter.rewrite(root) { query, _ in
      if let (id, first) = firstSet(of: query), stopping.contains(first) {
        let isOnly = if case .subquery(first) = rewriter.rangeTable[id].source { true } else { false }
        let source = isOnly ? first : marked(first)
        rewriter.rangeTable.replace(id, .subquery(source))
      }
      return nil
    }
  }

  /// The union of grouping sets that the query reads, and its first set. nil unless that set can have pages.
  func firstSet(of query: Query) -> (union: Int, set: Query)? {
    guard !shared.isEmpty, query.orderBy.isEmpty, let id = query.ownRelations.first, !shared.contains(id),
      rewriter.rangeTable[id].name == GroupingSets.name, case .subquery(var first) = rewriter.rangeTable[id].source
    else { return nil }
    while case .setOperation(.union, isAll: true, let left, _) = first.body { first = left }
    guard !shared.isDisjoint(with: first.ownRelations),
      let loops = NestedLoops(
        first, demand: .result(isExistence: false, stopsEarly: true), rewriter, predicates: predicates)
    else { return nil }
    return loops.searches.contains { $0.first?.paging?.isIndexed == true } ? (id, first) : nil
  }

  private func marked(_ part: Query) -> Query {
    RoundMarkers.enclosing(part, before: [], after: [RoundMarkers.call("pg_lookups_fail", [])], &rewriter.rangeTable)
  }
}
