import SQLTypes

/// Orders an inner join on a shard if equalities lead through all its tables by their indexes, and to few rows.
///
/// SQLite expects about ten rows for the first columns of any index. So with keys such as (tenant, id) it may begin with all rows
/// of a tenant, and in a subquery it does so for each outer row. Joins without such an index are left to it.
struct OrderLookups {
  /// Whatever SQLite would have chosen, reading so many rows cannot be much slower.
  private static let fewRows = 1000.0

  let rewriter: Rewriter

  func apply(to query: Query) -> Query? {
    let rangeTable = rewriter.rangeTable
    guard let join = InnerJoin(query, rangeTable, rewriter.image),
      join.tables.values.contains(where: { !Self.coarseColumns($0).isEmpty })
    else { return nil }
    let conjuncts = join.conjuncts.filter { !$0.hasSubquery }
    let tables = query.ownRelations.compactMap { rewriter.pathPlanner.table($0, rangeTable) }.map { table in
      let conditions = ConditionAnalysis(relation: table.relation, rangeTable: rangeTable).conditions(of: conjuncts)
      return TablePaths(
        table, where: conjuncts, reading: nil, rangeTable, known: conditions.filter { $0.fixedColumn != nil })
    }
    guard
      tables.contains(where: { !$0.fixedColumns(before: []).isDisjoint(with: Self.coarseColumns($0.table.estimates)) }),
      let best = tables.compactMap({ order(from: $0, tables) }).min(by: { $0.rowsRead < $1.rowsRead }),
      best.rowsRead <= Self.fewRows
    else { return nil }
    return query.with(join.ordered(best.order))
  }

  /// The first of several columns of an index, if they have many rows for each value.
  private static func coarseColumns(_ table: TableEstimates) -> [Int] {
    let leading = table.indexes.filter { $0.parts.count > 1 }.map { $0.parts[0].column - 1 }
    return leading.filter { table.rows / table.spread($0) > fewRows }
  }

  /// Adds the table with the fewest rows to read until all are joined. nil if no index leads to one.
  private func order(from first: TablePaths, _ tables: [TablePaths]) -> (order: [Int], rowsRead: Double)? {
    var (order, rows, rowsRead) = ([Int](), 1.0, 0.0)
    while case let unknown = Set(tables.map(\.table.relation)).subtracting(order), !unknown.isEmpty {
      let open = order.isEmpty ? [first] : tables.filter { unknown.contains($0.table.relation) }
      let paths = open.flatMap { table in table.paths(before: unknown).map { (table, $0) } }
      guard let (table, path) = paths.min(by: { $0.1.rows < $1.1.rows }) else { return nil }
      let (fixed, estimates) = (table.fixedColumns(before: unknown).sorted(), table.table.estimates)
      rowsRead += rows * path.rows
      if !path.isUnique { rows *= max(1, fixed.map(estimates.spread).reduce(estimates.rows, /)) }
      order.append(path.relation)
    }
    return (order, rowsRead)
  }
}

extension OrderLookups: RewriteRule {
  static let settings: [Rule] = [.orderJoins]

  init?(_ context: RuleContext) {
    guard context.facts.parts.tables.count > 1 else { return nil }
    self.init(rewriter: context.rewriter)
  }
}
