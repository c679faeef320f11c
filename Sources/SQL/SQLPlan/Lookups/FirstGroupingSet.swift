import SQLTypes

/// Unsorted grouping sets begin with their first set. That set can have pages, so it stands in for the whole. A dry run that reads
/// beyond it has read all matching rows. It fails, and the ordinary plan takes over.
struct FirstGroupingSet {
  private static let maximumCopies = 16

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

  /// A condition such as `HAVING key IS NULL` may leave few rows of the first set, and many of the next.
  /// Each set then gets relations of its own, with their own conditions and pages.
  static func separatingSets(of query: Query, _ rewriter: Rewriter) {
    guard query.limit != nil, query.orderBy.isEmpty, case .select(let select) = query.body,
      let condition = select.condition,
      let id = query.ownRelations.first, rewriter.rangeTable[id].name == GroupingSets.name,
      case .subquery(let sets) = rewriter.rangeTable[id].source, rewriter.readsPieces(sets),
      testsKeys(condition, of: sets, id), rewriter.rangeTable.canCopy(sets)
    else { return }
    var rangeTable = rewriter.rangeTable
    func separate(_ part: Query) -> Query {
      if case .select = part.body { rangeTable.copy(part) } else { part.mapParts(separate) }
    }
    let union = separate(sets)
    rangeTable.replace(id, .subquery(union))
    if rangeTable.entries.count - rewriter.rangeTable.entries.count <= maximumCopies {
      rewriter.rangeTable = rangeTable
    }
  }

  private static func testsKeys(_ condition: TypedExpression, of sets: Query, _ id: Int) -> Bool {
    if case .setOperation(_, _, let left, _) = sets.body { return testsKeys(condition, of: left, id) }
    guard case .select(let set) = sets.body else { return false }
    return condition.conjuncts.contains { $0.isPushable && !$0.substituting(id, set.targets).hasAggregate }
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
