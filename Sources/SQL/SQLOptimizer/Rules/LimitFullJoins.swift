import SQLTypes

/// Under LIMIT, an unsorted FULL JOIN over shards becomes the union of `SplitFullJoins`, but with separate relations in each part.
/// Each part can then have pages, and the second one is fetched only if the query reaches it (`LaterBranches`).
struct LimitFullJoins: RewriteRule {
  static let settings: [Rule] = [.splitFullJoins, .lookUpRows]
  static let scope = RuleScope.root
  /// Each one copies its sides.
  private static let maximumJoins = 4

  private let rewriter: Rewriter

  init?(_ context: RuleContext) {
    guard context.facts.hasRightOrFullJoin, !context.facts.isMySQL else { return nil }
    rewriter = context.rewriter
  }

  func apply(to given: Query) -> Query? {
    let original = rewriter.rangeTable
    var root = CommonTableMoves(rewriter: rewriter).inlining(in: given)
    for _ in 0..<Self.maximumJoins {
      let (before, count) = (root, rewriter.rangeTable.entries.count)
      // A change makes `before` stale, so each pass makes only one.
      root = rewriter.rewrite(root) { query, _ in
        rewriter.rangeTable.entries.count == count ? splitting(query, in: before) : nil
      }
      if rewriter.rangeTable.entries.count == count { break }
    }
    guard rewriter.rangeTable.entries.count == original.entries.count else { return root }
    rewriter.rangeTable = original
    return nil
  }

  private func splitting(_ query: Query, in root: Query) -> Query? {
    guard query.hasRightOrFullJoin, query.orderBy.isEmpty, case .select(let select) = query.body, !select.isGrouped,
      select.targets.flatMap(\.windows).allSatisfy({ $0.ignoresLaterRows(by: []) }),
      EarlyStops(rewriter: rewriter, predicates: [:]).queries(in: root).contains(query),
      case let parts = QueryParts(of: root, rewriter.rangeTable), !parts.identifiesRows(rewriter.rangeTable),
      rewriter.colocation(of: query) == nil, let join = candidate(select.from[0], in: root)
    else { return nil }
    let columns = rewriter.columns(of: join, among: parts.usedColumns)
    guard var union = SplitFullJoins.union(of: join, columns, isOrdered: false) else { return nil }
    union = union.mapParts { rewriter.rangeTable.copy($0) }
    return rewriter.replace(join, in: query, bySubquery: rewriter.rangeTable.add(union, name: ""), returning: columns)
  }

  /// The FULL JOIN with which FROM begins.
  private func candidate(_ node: FromNode, in root: Query) -> FromNode? {
    guard case .join(let kind, let left, _, _) = node, kind != .right else { return nil }
    let (rangeTable, rows) = (rewriter.rangeTable, Query(Select(targets: [], from: [node])))
    guard kind == .full, QueryParts(of: rows, rangeTable).tables.contains(where: mayBeLarge),
      root.sharedRelations(rangeTable).isDisjoint(with: node.relations), rangeTable.canCopy(rows),
      !rows.isVolatile(rangeTable), QueryWalker.outerRelations(of: rows, rangeTable).isEmpty
    else { return candidate(left, in: root) }
    return node
  }

  private func mayBeLarge(_ id: Int) -> Bool {
    guard let table = TableEstimates(id, rewriter.rangeTable, rewriter.image) else { return false }
    return !table.isAnalyzed || table.rows > Double(FetchSchedule.fewRows)
  }
}
