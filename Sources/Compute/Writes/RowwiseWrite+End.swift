import KeyConstraints
import Metadata
import SQLPlan
import SQLRoutines
import SQLTypes

// What follows the rows of a rowwise write: the work of foreign keys, and AFTER triggers.
extension RowwiseWrite {
  /// Leaves that to the end of the statement.
  package func finish() {
    passKeys(to: end)
    for (event, rows) in transitions.take() ?? [:] {
      let key = StatementEnd.TableEvent(table: plan.table.id, event: event)
      end.transitions[key, default: ([], [])].old += rows.old
      end.transitions[key, default: ([], [])].new += rows.new
    }
    if plan.tracksRows { end.tracked.endWrite() }
    if hasTriggers { end.addTriggers(of: self) }
  }

  /// Throws 0A000 if a trigger would miss the rows that the statement has changed in child tables.
  func refuseTransitionTables() throws(SQLError) {
    let armed = plan.events.flatMap { triggers([], $0, on: nil) + triggers(.row, $0, on: nil) }
    guard let first = armed.first(where: { !($0.trigger.oldTable + $0.trigger.newTable).isEmpty }) else { return }
    throw SQLError(
      .featureNotSupported,
      "rows of child tables in the transition tables of trigger \"\(first.name)\" are not supported",
      hint: "Change each table with ONLY, or use partitions.")
  }

  /// PostgreSQL fires the statement triggers of only one UPDATE of a table in WITH, and its plan decides which one.
  func refuseOtherUpdateTriggers() throws(SQLError) {
    guard hasTriggers, !plan.isHeir, !session.routines.isKeyAction, plan.events.contains(.update) else { return }
    let armed = (triggers(.before, .update, on: nil) + triggers([], .update, on: nil)).map(\.id)
    guard let other = end.updateTriggers.updateValue(armed, forKey: plan.table.id), other != armed else { return }
    throw SQLError(
      .featureNotSupported,
      "updates of \"\(plan.table.name)\" in one statement that fire different statement triggers are not supported",
      hint: "Use two statements.")
  }

  /// With MySQL's triggers, a row is finished before the next one begins.
  func finishRowForMySQL() async throws {
    if hasMySQLTriggers { try await finishRows(withKeys: !keepsKeysForEnd) }
  }

  /// Does at once what the rows so far have left for the end.
  func finishRows(withKeys: Bool) async throws {
    let now = StatementEnd(writes, scope)
    if withKeys { passKeys(to: now) }
    try await now.run()
    try await fireRowTriggers()
  }

  private func passKeys(to end: StatementEnd) {
    for event in [Trigger.Kind.delete, .update, .insert] {
      if let keys = keys.removeValue(forKey: event) { end.add(keys) }
    }
  }

  func fireRowTriggers() async throws(SQLError) {
    try await after.take()?.forEachBatch { (rows) throws(SQLError) in try await fireAfter(.row, rows) }
  }

  /// Whether AFTER triggers can tell for which rows the actions of foreign keys have run, and may alternate with them.
  func triggersTakeTurns(withActionsFor keys: CheckedKeys) async throws(SQLError) -> Bool {
    // A row that moves to another partition fires the triggers of other events.
    guard keys.hasChanges, !scope.hasParts || scope.running?.writes.count == 1, !plan.isHeir, plan.companions.isEmpty,
      let after, plan.events == [after.events], after.rowCount == keys.rowCount, !hasMySQLTriggers,
      case let armed = triggers(.row, after.events, on: nil), !armed.isEmpty
    else { return false }
    let actions = PlannedWrite.actions(following: WritePlan.rowwise(plan).writes, in: session.image)
    guard !actions.isEmpty else { return false }
    let functions = Set(armed.map(\.trigger.functionID))
    guard try await session.interpreting({ try $0.mayUseTables(of: actions, from: functions) }),
      KeyActions(writes.keyAccess(scope)).canFollowRows(of: keys)
    else { return false }
    if after.events == .delete,
      session.image.references(to: plan.table.id).allSatisfy({ $0.key.options.onDelete != .noAction })
    {
      return true
    }
    // No trigger may hide a violation. An action may still resolve it, so then all actions come first.
    do { try await end.check(keys) } catch {
      guard error.sqlState.rawValue.hasPrefix("23") else { throw error }
      return false
    }
    return true
  }

  /// In PostgreSQL the actions are AFTER triggers too, and the triggers of a row fire in the order of their names.
  func fireRowTriggers(aroundActionsOf checks: ReferenceChecks) async throws(SQLError) {
    try await after.take()?.forEachBatch { (rows) throws(SQLError) in
      for row in rows {
        guard let old = row.old else { continue }
        var (before, behind, keys) = (row, row, CheckedKeys(checks))
        for armed in triggers(.row, row.event, on: row.tableID) {
          if armed.name < "RI_ConstraintTrigger" {
            behind.skipped.append(armed.id)
          } else {
            before.skipped.append(armed.id)
          }
        }
        keys.add(checks.values(of: row.new ?? old, old: old)[...])
        try await fireAfter(.row, [before])
        try await end.carryOutActions(for: keys)
        try await fireAfter(.row, [behind])
      }
    }
  }

  func fireStatementTriggers(_ events: [Trigger.Kind]) async throws(SQLError) {
    try await fireAfter([], events.reversed().map { AfterRows.Row(event: $0, tableID: plan.table.id) })
  }

  private func fireAfter(_ level: Trigger.Kind, _ rows: [AfterRows.Row]) async throws(SQLError) {
    try await writes.triggers.fireOrDefer(
      rows.map { row in
        var firing = Firing(triggers(level, row.event, on: row.tableID), old: row.old, new: row.new)
        if !row.skipped.isEmpty { firing.triggers.removeAll { row.skipped.contains($0.id) } }
        if let all = end.transitions[.init(table: plan.table.id, event: row.event)] {
          (firing.oldRows, firing.newRows) = all
        }
        return firing
      })
  }
}
