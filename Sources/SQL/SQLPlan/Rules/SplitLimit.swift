/// The first rows of a subquery over several partitions are among the first rows of each.
struct SplitLimit {
  let rewriter: Rewriter

  /// Rows of one table that include its key are distinct already. Without DISTINCT, partitions can apply the LIMIT.
  func droppingDistinct(of query: Query) -> Query? {
    guard query.limit != nil, case .select(var select) = query.body, select.distinct == .all, !select.isGrouped,
      query.ownRelations.count == 1,
      let table = TableEstimates(query.ownRelations[0], rewriter.rangeTable, rewriter.image),
      table.identifiesRow(select.targets, rewriter.rangeTable)
    else { return nil }
    select.distinct = .no
    return query.with(select)
  }

  func apply(to query: Query) -> Query? {
    guard case .select(var select) = query.body, query.limit?.planParameter != nil, query.offset == nil,
      !select.isOrdered, !select.isGrouped, !select.hasWindows, select.distinct == .no, !query.columns.isEmpty,
      !query.isVolatile(rewriter.rangeTable), rewriter.colocation(of: query)?.drivers.isEmpty == false
    else { return nil }
    let keys = query.orderBy.filter { !$0.expression.isRowIndependent }
    select.targets += keys.map(\.expression)
    var each = Query(select)
    (each.orderBy, each.limit) = (keys, query.limit)
    let (node, columns) = rewriter.addIsland(each)
    var all = query.with(Select(targets: Array(columns.prefix(query.columns.count)), from: [node]))
    all.orderBy = zip(keys, columns.suffix(keys.count)).map { $0.by($1) }
    return all
  }
}
