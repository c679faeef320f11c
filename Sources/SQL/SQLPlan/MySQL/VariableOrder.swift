import MySQLValues
import SQLTypes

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

  /// In MySQL, a key that reads a variable sees what the select list has assigned for the row that its plan has read before.
  func warn(ofOrder order: [SortKey], groups: [TypedExpression], beside targets: [TypedExpression]) {
    guard !analyzer.variableUses.assigned.isEmpty else { return }
    func assigns(_ value: TypedExpression, _ name: TypedExpression) -> Bool {
      value.contains { $0.operands(of: "_assign")?.dropFirst().first == name }
    }
    let isOpen = (order.map(\.expression) + groups).contains { key in
      key.contains { part in
        guard let name = part.operands(of: "_variable")?.dropFirst().first else { return false }
        return !assigns(key, name) && targets.contains { assigns($0, name) }
      }
    }
    let warning = SQLError(
      mysql: 1287,
      "ORDER BY and GROUP BY do not see what the select list assigns to a variable. Assign it in a subquery")
    if isOpen, !analyzer.warnings.contains(warning) { analyzer.warnings.append(warning) }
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
