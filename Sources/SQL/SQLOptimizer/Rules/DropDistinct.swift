/// Rows of one table that include its key are distinct already. Without DISTINCT, partitions can apply the LIMIT.
struct DropDistinct: RewriteRule {
  static let settings: [Rule] = [.splitLimit]

  private let rewriter: Rewriter

  init?(_ context: RuleContext) {
    guard context.facts.parts.hasLimit else { return nil }
    rewriter = context.rewriter
  }

  func apply(to query: Query) -> Query? {
    guard query.limit != nil, case .select(var select) = query.body, select.distinct == .all, !select.isGrouped,
      query.ownRelations.count == 1,
      let table = TableEstimates(query.ownRelations[0], rewriter.rangeTable, rewriter.image),
      table.identifiesRow(select.targets, rewriter.rangeTable)
    else { return nil }
    select.distinct = .no
    return query.with(select)
  }
}
