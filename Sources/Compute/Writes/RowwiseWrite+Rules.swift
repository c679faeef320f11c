import SQLTypes

// Rules run for each row, before all triggers of rows; those that add to an INSERT run after its rows are written.
extension RowwiseWrite {
  /// Runs the rules, and returns the changes that none has taken the place of.
  func passRules(_ changes: [Change], areWritten: Bool) async throws -> [Change] {
    guard let event = changes.first?.event, !plan.isHeir, !session.routines.isKeyAction else { return changes }
    // As in PostgreSQL, COPY knows no rules.
    if case .rows(.rows, _) = plan.source { return changes }
    let rules = (triggers([.row, .rule, .instead], event, on: nil) + triggers([.row, .rule], event, on: nil)).filter {
      areWritten == (event == .insert && !$0.trigger.kind.contains(.instead))
    }.sorted { $0.name < $1.name }
    guard !rules.isEmpty else { return changes }
    let rows = changes.map { (old: $0.old, new: $0.new) }
    let counts = try await session.interpreting { interpreter in
      try rows.map { row in try rules.map { try interpreter.apply($0, old: row.old, new: row.new) } }
    }
    return zip(changes, counts).filter { _, counts in
      let replacing = zip(rules, counts).filter { $0.trigger.kind.contains(.instead) && $1 != nil }
      if replacing.contains(where: { $0.0.trigger.condition.isEmpty }) {
        outcome.affected += replacing.last { $1 != 0 }?.1 ?? 0
      }
      return replacing.isEmpty
    }.map(\.0)
  }
}
