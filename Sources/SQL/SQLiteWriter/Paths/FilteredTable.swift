import SQLTypes

/// A table under its own conditions, analysed once for pruning, global indexes, estimates and lookups.
package final class FilteredTable {
  package let estimates: TableEstimates
  package let analysis: ConditionAnalysis
  package let conjuncts: [TypedExpression]
  package let conditions: [KeyCondition]
  let evaluate: Evaluate?
  /// Whether a unique key gives the only row. Nothing else is then worth a look.
  package let findsOneRow: Bool
  /// Otherwise the search that reads the fewest rows, if there is any.
  private var search: AccessPath?

  init(
    _ estimates: TableEstimates, where conjuncts: [TypedExpression], _ analysis: ConditionAnalysis, _ paths: PathPlanner
  ) {
    (self.estimates, self.conjuncts, self.analysis, evaluate) = (estimates, conjuncts, analysis, paths.planner.evaluate)
    conditions = analysis.conditions(of: conjuncts)
    findsOneRow = estimates.hasUniqueKey(within: Set(conditions.lazy.filter(\.needs.isEmpty).compactMap(\.fixedColumn)))
    guard !findsOneRow, !conjuncts.isEmpty, let table = paths.table(analysis.relation, analysis.rangeTable) else {
      return
    }
    search = TablePaths(table, where: conjuncts, reading: nil, analysis.rangeTable, known: conditions).ownSearch
  }

  /// The estimated rows that an index finds; nil if the table is scanned.
  package var searchedRows: Double? { findsOneRow ? 1 : search?.rows }

  package var access: Narrowing.Access {
    guard let search, !search.isUnique else { return searchedRows == nil ? .scanned : .unique }
    // Most rows may lie on one side of a bound.
    let isOpen =
      search.conditions.count == 1 && !search.conditions[0].kind.isPoint && search.conditions[0].kind != .narrow
    return isOpen ? .scanned : .indexed
  }

  /// The columns that have one value, or one of a list.
  package var listedColumns: Set<Int> { Set(conditions.compactMap(\.listedColumn)) }

  /// The share of the rows that meet the conditions.
  package private(set) lazy var share = share(at: conjuncts.indices)

  /// The rows that meet the conditions, and the work to find them.
  package var estimate: RowEstimate {
    if findsOneRow { return RowEstimate(rows: 1, work: Narrowing.Access.unique.cost) }
    let read = search.map { min(1, share(at: $0.sources.sorted()) * Narrowing.Access.indexed.cost) } ?? 1
    return RowEstimate(rows: max(1, estimates.rows * share), work: estimates.rows * read)
  }

  private func share(at places: some Sequence<Int>) -> Double {
    estimates.share(of: conjuncts, at: places, conditions, analysis)
  }
}
