import KeyConstraints
import Metadata
import SQLAnalysis
import SQLRoutines
import SQLTypes

// What follows the rows of a rowwise write: the work of foreign keys, and AFTER triggers.
extension RowwiseWrite {
  /// Leaves that to the end of the statement.
  package func finish(with companions: ArraySlice<RowwiseWrite> = []) {
    for write in [self] + companions {
      let rows = write.after.take().map { [$0] } ?? []
      end.add(WrittenRows(keys: write.takeKeys(), write: rows.isEmpty ? nil : write, after: rows))
      if write.plan.tracksRows { end.tracked.endWrite() }
    }
    for write in [self] + companions where write.hasTriggers && !write.plan.isHeir {
      end.addStatementTriggers(of: write)
    }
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
    if withKeys { try await finishKeys() }
    try await fireRowTriggers()
  }

  func finishKeys() async throws {
    let now = StatementEnd(writes, scope)
    now.add(WrittenRows(keys: takeKeys()))
    try await now.run()
  }

  private func takeKeys() -> [CheckedKeys] {
    [Trigger.Kind.delete, .update, .insert].compactMap { keys.removeValue(forKey: $0) }
  }

  func findQueuedRowTriggers() -> [ArmedTrigger] {
    guard hasTriggers, !hasMySQLTriggers else { return [] }
    let mayMove = plan.table.partitioning != nil && plan.events.contains(.update) && plan.insertion != nil
    let events = mayMove ? [.insert, .update, .delete] : plan.events
    return session.image.family(of: plan.table.id).flatMap { table in
      events.flatMap { triggers(.row, $0, on: table.id) }
    }
  }

  func checks(of event: Trigger.Kind, _ step: AfterRows.MoveStep?) -> ReferenceChecks? {
    event == .insert ? plan.insertion?.checks : plan.changes[step == nil ? event : .update]?.checks
  }

  /// The foreign keys whose values an update has left as they were. InnoDB still checks them if the row's key has changed.
  func keptReferences(from old: [StoredValue]?, to new: [StoredValue]?) -> [ObjectID] {
    guard let old, let new, plan.changes[.update]?.checks?.referencing.isEmpty == false else { return [] }
    let rowKey = session.dialect.writesNewestRows ? session.image.rowKey(of: plan.table.id)?.keyColumns ?? [] : []
    return session.image.foreignKeys(of: plan.table.id).map(\.key).filter { key in
      (key.columns + rowKey).allSatisfy { old[$0 - 1] == new[$0 - 1] }
    }.map(\.id)
  }

  /// What one entry of `after` means for foreign keys.
  func keys(of row: AfterRows.Row) -> CheckedKeys? {
    guard let checks = checks(of: row.event, row.step), let written = row.new ?? row.old else { return nil }
    var keys = CheckedKeys(checks)
    keys.add(checks.values(of: written, old: row.old ?? written)[...], kept: keptReferences(from: row.old, to: row.new))
    return row.step == nil || row.step == .arrival ? keys : keys.onlyChanges(deleted: row.step == .departure)
  }

  private func fireRowTriggers() async throws(SQLError) {
    try await after.take()?.forEachBatch { (rows) throws(SQLError) in try await fireAfter(.row, rows) }
  }

  /// In PostgreSQL foreign keys are AFTER triggers too, and the triggers of a row fire in the order of their names.
  func fireTriggers(of row: AfterRows.Row, beforeKeys: Bool) async throws(SQLError) {
    var part = row
    part.skipped += triggers(.row, row.event, on: row.tableID)
      .filter { ($0.name < "RI_ConstraintTrigger_a") != beforeKeys }.map(\.id)
    try await fireAfter(.row, [part])
  }

  func fireStatementTriggers() async throws(SQLError) {
    let events = plan.events.filter { groups[$0]?.lastWrite == ObjectIdentifier(self) }
    try await fireAfter([], events.reversed().map { AfterRows.Row(event: $0, tableID: plan.table.id) })
  }

  func fireAfter(_ level: Trigger.Kind, _ rows: [AfterRows.Row]) async throws(SQLError) {
    var firings: [Firing] = []
    for row in rows where row.step != .keyChange {
      var firing = Firing(
        triggers(level, row.event, on: row.tableID), old: row.old, new: row.event == .delete ? nil : row.new)
      if !row.skipped.isEmpty { firing.triggers.removeAll { row.skipped.contains($0.id) } }
      if let group = groups[row.event],
        firing.triggers.contains(where: { !$0.trigger.oldTable.isEmpty || !$0.trigger.newTable.isEmpty })
      {
        (firing.oldRows, firing.newRows) = group.rows
        group.isClosed = true
      }
      if !firing.triggers.isEmpty { firings.append(firing) }
    }
    try await writes.triggers.fireOrDefer(firings)
  }
}
