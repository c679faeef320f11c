/// The first rows of a subquery over several partitions are among the first rows of each.
struct SplitLimit: RewriteRule {
  static let settings: [Rule] = [.splitLimit]

  private let rewriter: Rewriter

  init(_ context: RuleContext) { rewriter = context.rewriter }

  func apply(to query: Query) -> Query? {
    guard case .select(var select) = query.body, query.limit?.planParameter != nil, query.offset == nil,
      !select.isOrdered, !select.isGrouped, !select.hasWindows, select.distinct == .no, !query.columns.isEmpty,
      !query.isVolatile(rewriter.rangeTable), rewriter.colocation(of: query)?.drivers.isEmpty == false,
      !rewriter.identifiesRows(query)
    else { return nil }
    let keys = query.orderBy.filter { !$0.expression.isRowIndependent }
    select.targets += keys.map(\.expression)
    var each = Query(select)
    (each.orderBy, each.limit) = (keys, query.limit)
    let (node, columns) = rewriter.addIsland(each)
    rewriter.hasPushedQuery = true
    var all = query.with(Select(targets: Array(columns.prefix(query.columns.count)), from: [node]))
    all.orderBy = zip(keys, columns.suffix(keys.count)).map { $0.by($1) }
    return all
  }
}
