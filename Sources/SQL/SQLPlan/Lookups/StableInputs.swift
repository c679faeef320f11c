/// Sorts the tables of `PagedSubquery` and `FullJoinStart` by their keys. Their rows then have the same order in pages as in the
/// ordinary plan, which takes over at a large OFFSET.
enum StableInputs {
  static func sort(in root: Query, _ rewriter: Rewriter, predicates: [Int: [TypedExpression]], shared: Set<Int>) {
    for query in EarlyStops(rewriter: rewriter, predicates: predicates).queriesUnderLimit(in: root) {
      let tables =
        PagedSubquery(query, rewriter, shared: shared)?.branches.map(\.table)
        ?? FullJoinStart(query, rewriter, predicates: predicates, shared: shared)?.query.ownRelations ?? []
      let ties = TieKeys(rewriter: rewriter, select: Select(targets: [])) { predicates[$0] ?? [] }
      for id in tables where rewriter.rangeTable[id].scanOrder.isEmpty {
        let keys = ties.keys(id, unread: [id], after: [])
        rewriter.rangeTable.setScanOrder(keys, of: id)
      }
    }
  }
}
