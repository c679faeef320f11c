/// MySQL computes the values of a row as they are written, and plans do so column by column. That shows in user variables.
struct VariableOrder: AnalyzerPart {
  let analyzer: Analyzer

  /// The columns whose values use variables, as they are written; none if a plan's own order gives the same.
  func columns(_ written: some Sequence<Int>, value: (Int) -> TypedExpression?) -> [Int] {
    guard !analyzer.variableUses.assigned.isEmpty else { return [] }
    let columns = written.filter { value($0)?.usesVariable == true }.withoutRepeats
    // A value that another column copies would be computed before the sort.
    return columns != columns.sorted() || !TypedExpression.sharedSites(columns.compactMap(value)).isEmpty ? columns : []
  }

  /// Moves the written columns of VALUES to the front.
  func apply(_ written: [Int], to query: inout Query, _ slots: inout [InsertSlot]) {
    guard case .values(let rows) = query.body else { return }
    let order = written + query.columns.indices.filter { !written.contains($0) }
    query.body = .values(rows.map { row in order.map { row[$0] } })
    query.columns = order.map { query.columns[$0] }
    for (column, slot) in slots.enumerated() {
      if case .source(let index) = slot, let place = order.firstIndex(of: index) { slots[column] = .source(place) }
    }
  }
}
