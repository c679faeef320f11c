import Metadata
import Queries
import RowStreams
import SQLPlan
import SQLRoutines
import SQLTypes
import SessionCore
import SessionModel

// As in PostgreSQL, each command of a rule runs once for all rows: before an UPDATE or DELETE, and after an INSERT.
extension RowwiseWrite {
  func findRules() -> [ArmedTrigger] {
    guard hasTriggers, let event = plan.events.first, !plan.isHeir else { return [] }
    // As in PostgreSQL, COPY knows no rules.
    if case .rows(.rows, _) = plan.source { return [] }
    let adding = triggers([.row, .rule], event, on: nil)
    // A rule that replaced the action of a foreign key would leave rows without a parent.
    if session.routines.isKeyAction { return adding.filter { !session.image.isFormerRule($0.id) } }
    return (triggers([.row, .rule, .instead], event, on: nil) + adding).sorted { $0.name < $1.name }
  }

  private var insteadRules: [ArmedTrigger] { rules.filter { $0.trigger.kind.contains(.instead) } }
  private var addsToInsert: Bool { plan.search == nil && insteadRules.isEmpty }
  private var isReplaced: Bool { insteadRules.contains { $0.trigger.condition.isEmpty } }
  /// Rows with `LateValues` are complete only just before they are written. Applications may count on the former order.
  private var runsRulesByRow: Bool {
    plan.search?.actions.first?.late != nil || rules.contains { session.image.isFormerRule($0.id) }
  }

  /// Runs the rules of an UPDATE or DELETE, between `begin` and `run`. They also apply to the rows of child tables.
  func runRules(with heirs: [RowwiseWrite]) async throws {
    for heir in heirs {
      (heir.rules, heir.ruleValues) = (rules, ruleValues)
      heir.ruleColumns = plan.table.columns.compactMap { heir.plan.table.columnNumber($0.name).map { $0 - 1 } }
    }
    guard found != nil else { return }
    let all = ([self] + heirs).filter { !$0.runsRulesByRow }
    var changed: Set<ObjectID> = []
    for rule in rules {
      for text in rule.trigger.arguments {
        let rows = emptyRuleRows()
        for write in all {
          try await write.searchAgain(ifItReads: changed)
          guard let found = write.found, let search = write.plan.search else { continue }
          try await write.forEachSlice(of: found, search, keepsRepeated: true) { try await write.add($0, to: rows) }
        }
        changed = try await tablesChanged { try await run(text, of: rule, for: rows) }
      }
    }
    for write in all where !isReplaced { try await write.searchAgain(ifItReads: changed) }
  }

  private func searchAgain(ifItReads changed: Set<ObjectID>) async throws {
    guard let search = plan.search, search.query.relations.contains(where: { changed.contains($0.tableID) }) else {
      return
    }
    found = try await lockedRows(search, parameters)
  }

  /// Returns the changes that no rule takes the place of.
  func passRules(_ changes: [Change]) async throws -> [Change] {
    if addsToInsert { return changes }
    if runsRulesByRow { return try await runRules(forEach: changes) }
    let (replacing, rows) = (insteadRules, try await ruleRows(changes))
    let areReplaced = try await session.interpreting { interpreter in
      try rows.map { row in try replacing.contains { try interpreter.applies(rule: $0, to: row) } }
    }
    if plan.search == nil { try await keepForRules(changes) }
    return zip(changes, areReplaced).filter { !$1 }.map(\.0)
  }

  /// The ALSO rules of an INSERT see its rows as they are written, with their generated columns.
  func noteForRules(written changes: [Change]) async throws {
    guard addsToInsert else { return }
    if runsRulesByRow { _ = try await runRules(forEach: changes) } else { try await keepForRules(changes) }
  }

  /// Runs the rules of an INSERT.
  func runPendingRules() async throws {
    guard let rows = pendingRuleRows.take() else { return }
    for rule in rules { for text in rule.trigger.arguments { try await run(text, of: rule, for: rows) } }
  }

  /// Runs all rules for one row after another, and returns the changes that none takes the place of.
  private func runRules(forEach changes: [Change]) async throws -> [Change] {
    let (rules, rows) = (rules, try await ruleRows(changes))
    let counts = try await session.interpreting { try $0.run(rules, forEach: rows) }
    if isReplaced { outcome.affected += counts.reduce(0) { $0 + ($1 ?? 0) } }
    return zip(changes, counts).filter { $1 == nil }.map(\.0)
  }

  // MARK: Commands

  private func run(_ text: String, of rule: ArmedTrigger, for all: RowStore) async throws {
    let rows = try await rows(of: all, thatMeet: rule)
    if rows.rowCount > 0 { try RuleRows.refuseRepeatedValues(of: plan, by: rule.id, in: session.image) }
    guard let command = try await session.interpreting({ try $0.command(text, of: rule) }) else { return }
    let count = try await run(command, of: rule, for: rows)
    if isReplaced, rule.takesRowCount(from: command) { outcome.affected = count }
  }

  private func run(_ command: NestedStatement, of rule: ArmedTrigger, for rows: RowStore) async throws -> Int {
    if rows.rowCount > 1 {
      let outer = exchange(&session.routines.ruleRows, with: rows)
      defer { session.routines.ruleRows = outer }
      if let count = try await session.interpreting({ try $0.runJoined(command) }) { return count }
    }
    var count = 0
    let source = rows.source()
    while let batch = try await source.next()?.rows {
      count += try await session.interpreting { interpreter in
        try batch.reduce(0) { try $0 + interpreter.run(command, of: rule, for: $1) }
      }
    }
    return count
  }

  // MARK: Rows

  private func rows(of all: RowStore, thatMeet rule: ArmedTrigger) async throws -> RowStore {
    guard !rule.trigger.condition.isEmpty else { return all }
    let (source, rows) = (all.source(), all.emptyCopy())
    while let batch = try await source.next()?.rows {
      let kept = try await session.interpreting { interpreter in
        try batch.filter { try interpreter.applies(rule: rule, to: $0) }
      }
      try await rows.append(RowBatch(columnCount: rows.columnCount, rows: kept))
    }
    return rows
  }

  private func keepForRules(_ changes: [Change]) async throws {
    let rows = pendingRuleRows ?? emptyRuleRows()
    pendingRuleRows = rows
    try await add(changes, to: rows)
  }

  private func emptyRuleRows() -> RowStore { RowStore(columnCount: 2 * ruleColumns.count, session) }

  private func add(_ changes: [Change], to rows: RowStore) async throws {
    try await rows.append(RowBatch(columnCount: rows.columnCount, rows: ruleRows(changes)))
  }

  private func ruleRows(_ changes: [Change]) async throws -> [[StoredValue]] {
    var rows = changes.map { [$0.new, $0.old].flatMap { row in ruleColumns.map { row?[$0] ?? .null } } }
    for generated in ruleValues where !addsToInsert {
      let values = try await writes.expressions.evaluate(rows.map { generated.value.bound($0) })
      for (place, value) in values.enumerated() { rows[place][generated.column] = value }
    }
    return rows
  }
}
