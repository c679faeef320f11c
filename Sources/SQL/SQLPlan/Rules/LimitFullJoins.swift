import SQLTypes

/// Under LIMIT, an unsorted FULL JOIN over shards becomes the union of `SplitFullJoins`, but with separate relations in each part.
/// Each part can then have pages, and the second one is fetched only if the query reaches it (`LaterBranches`).
struct LimitFullJoins {
  /// Each one copies its sides.
  private static let maximumJoins = 4

  let rewriter: Rewriter
  let root: Query

  static func apply(to given: Query, _ rewriter: Rewriter) -> Query {
    let original = rewriter.rangeTable
    var root = CommonTableMoves(rewriter: rewriter).inlining(in: given)
    for _ in 0..<maximumJoins {
      let (rule, count) = (LimitFullJoins(rewriter: rewriter, root: root), rewriter.rangeTable.entries.count)
      // A change makes `rule.root` stale, so each pass makes only one.
      root = rewriter.rewrite(root) { query, _ in
        rewriter.rangeTable.entries.count == count ? rule.apply(to: query) : nil
      }
      if rewriter.rangeTable.entries.count == count { break }
    }
    guard rewriter.rangeTable.entries.count == original.entries.count else { return root }
    rewriter.rangeTable = original
    return given
  }

  private func apply(to query: Query) -> Query? {
    guard query.hasRightOrFullJoin, query.orderBy.isEmpty, case .select(let select) = query.body, !select.isGrouped,
      select.targets.flatMap(\.windows).allSatisfy({ $0.ignoresLaterRows(by: []) }),
      EarlyStops(rewriter: rewriter, predicates: [:]).queries(in: root).contains(query),
      case let parts = QueryParts(of: root, rewriter.rangeTable), !parts.identifiesRows(rewriter.rangeTable),
      rewriter.colocation(of: query) == nil, let join = candidate(select.from[0])
    else { return nil }
    let columns = rewriter.columns(of: join, among: parts.usedColumns)
    guard var union = SplitFullJoins.union(of: join, columns, isOrdered: false) else { return nil }
    union = union.mapParts { rewriter.rangeTable.copy($0) }
    return rewriter.replace(join, in: query, bySubquery: rewriter.rangeTable.add(union, name: ""), returning: columns)
  }

  /// The FULL JOIN with which FROM begins.
  private func candidate(_ node: FromNode) -> FromNode? {
    guard case .join(let kind, let left, _, _) = node, kind != .right else { return nil }
    let (rangeTable, rows) = (rewriter.rangeTable, Query(Select(targets: [], from: [node])))
    guard kind == .full, QueryParts(of: rows, rangeTable).tables.contains(where: mayBeLarge),
      root.sharedRelations(rangeTable).isDisjoint(with: node.relations), rangeTable.canCopy(rows),
      !rows.isVolatile(rangeTable), QueryWalker.outerRelations(of: rows, rangeTable).isEmpty
    else { return candidate(left) }
    return node
  }

  private func mayBeLarge(_ id: Int) -> Bool {
    guard let table = TableEstimates(id, rewriter.rangeTable, rewriter.image) else { return false }
    return !table.isAnalyzed || table.rows > Double(FetchSchedule.fewRows)
  }
}
