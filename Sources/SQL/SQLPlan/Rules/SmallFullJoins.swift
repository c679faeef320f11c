import SQLTypes

/// Under LIMIT, `small FULL JOIN large` becomes the union of `SplitFullJoins`, but with separate relations in each part.
/// Keys then find the partners in the large table, and pages its other rows. `FirstParts` serves a large left side.
struct SmallFullJoins {
  let rewriter: Rewriter
  let root: Query

  func apply(to query: Query) -> Query? {
    guard query.hasRightOrFullJoin, query.orderBy.isEmpty, case .select(let select) = query.body, !select.isGrouped,
      EarlyStops(rewriter: rewriter, predicates: [:]).queries(in: root).contains(query),
      case let parts = QueryParts(of: root, rewriter.rangeTable), !parts.identifiesRows(rewriter.rangeTable),
      let join = candidate(select.from[0])
    else { return nil }
    let columns = rewriter.columns(of: join, among: parts.usedColumns)
    guard var union = SplitFullJoins.union(of: join, columns, isOrdered: false) else { return nil }
    union = union.mapParts { rewriter.rangeTable.copy($0) }
    return rewriter.replace(join, in: query, bySubquery: rewriter.rangeTable.add(union, name: ""), returning: columns)
  }

  /// The FULL JOIN with which FROM begins.
  private func candidate(_ node: FromNode) -> FromNode? {
    guard case .join(let kind, let left, let right, _) = node, kind != .right else { return nil }
    guard kind == .full else { return candidate(left) }
    func rows(_ node: FromNode) -> Query { Query(Select(targets: [], from: [node])) }
    let rangeTable = rewriter.rangeTable
    let collector = PredicateCollector(rangeTable: rangeTable, query: root, rules: rewriter.rules)
    guard !rewriter.hasManyRows([left], collector.predicates), rewriter.hasManyRows([right], collector.predicates),
      rewriter.readsPieces(rows(right)), collector.shared.isDisjoint(with: node.relations),
      rangeTable.canCopy(rows(node)), !rows(node).isVolatile(rangeTable),
      QueryWalker.outerRelations(of: rows(node), rangeTable).isEmpty
    else { return candidate(left) }
    return node
  }
}
