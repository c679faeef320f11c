import SQLTypes

/// An unsorted FULL JOIN begins with the rows of the LEFT JOIN, and grouping sets begin with their first set. That part can have
/// pages, so it stands in for the whole. If a dry run reads beyond it, the run fails, and the ordinary plan takes over.
struct FirstParts {
  let rewriter: Rewriter
  let predicates: [Int: [TypedExpression]]
  /// See `MergeSubqueries`.
  let shared: Set<Int>

  func apply(to root: Query) -> Query {
    lazy var stopping = EarlyStops(rewriter: rewriter, predicates: predicates).queries(in: root)
    return rewriter.rewrite(root) { query, _ in
      if let join = leftJoin(of: query), stopping.contains(query) {
        guard rewriter.table(behind: join.ownRelations[0]) != nil else { return marked(join) }
        return marked(MergeSubqueries(rewriter: rewriter, shared: shared).apply(to: join) ?? join)
      }
      if let (id, first) = firstSet(of: query), stopping.contains(first) {
        let source = marked(first)
        rewriter.rangeTable.replace(id, .subquery(source))
      }
      return nil
    }
  }

  /// The query with left joins. nil unless it joins one table after another, and those joins have many rows.
  func leftJoin(of query: Query) -> Query? {
    guard query.hasRightOrFullJoin, query.orderBy.isEmpty, case .select(var select) = query.body, !select.isGrouped,
      select.targets.flatMap(\.windows).allSatisfy({ $0.ignoresLaterRows(by: []) }),
      select.from.count <= 2, case let from = select.from.compactMap(Self.leftJoins), from.count == select.from.count,
      !select.from.dropFirst().contains(where: \.hasRightOrFullJoin), isPlain(query.ownRelations[0]),
      shared.isDisjoint(with: query.ownRelations), Paging.admits(query, select, rewriter.rangeTable),
      rewriter.colocation(of: query) == nil,
      query.ownRelations.dropFirst().allSatisfy({
        rewriter.table(behind: $0) != nil || tables(in: [.relation($0)]).isEmpty
      })
    else { return nil }
    (select.from, select.isOrdered) = (from, true)
    let preserved = tables(in: from.filterable.map(FromNode.relation))
    let isLarge = preserved.contains { id in
      guard let table = TableEstimates(id, rewriter.rangeTable, rewriter.image) else { return false }
      return table.isAnalyzed
        ? table.rows > Double(FetchSchedule.fewRows) && rewriter.hasManyRows(from, predicates)
        : query.ownRelations.count == 2 && predicates[id] == nil
    }
    return isLarge ? query.with(select) : nil
  }

  private func isPlain(_ id: Int) -> Bool {
    guard case .subquery(let query) = rewriter.rangeTable[id].source else { return true }
    return query.plainBranches != nil && query.orderBy.isEmpty
  }

  private func tables(in from: [FromNode]) -> [Int] {
    QueryParts(of: Query(Select(targets: [], from: from)), rewriter.rangeTable).tables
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

  private static func leftJoins(_ node: FromNode) -> FromNode? {
    guard case .join(let kind, let left, let right, let condition) = node else { return node }
    guard kind != .right, condition?.relations.count ?? 0 > 1, case .relation = right else { return nil }
    return leftJoins(left).map { .join(kind == .full ? .left : kind, $0, right, condition: condition) }
  }

  private func marked(_ part: Query) -> Query {
    Paging.enclosing(part, before: [], after: [Paging.call("pg_lookups_fail", [])], &rewriter.rangeTable)
  }
}
