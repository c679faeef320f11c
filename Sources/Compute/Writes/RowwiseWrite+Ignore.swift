import KeyConstraints
import Metadata
import SQLAnalysis
import SQLTypes
import SessionCore
import ShardClient
import WriteRequests

// MySQL's IGNORE. Rows are written and checked under a savepoint, after their BEFORE triggers and before their AFTER triggers.
extension RowwiseWrite {
  /// The foreign keys that refer to their own table.
  var ownKeys: [ForeignKeyDefinition] { plan.table.foreignKeys.filter { $0.referencedTableID == plan.table.id } }

  /// With IGNORE, a row without a partition fails only when it is sent.
  func proposedLeaf(for row: [StoredValue]) throws -> TabletTarget? {
    plan.skipping == nil ? try leaf(for: row) : try? leaf(for: row)
  }

  func storeSkippingViolations(_ changes: [Change]) async throws {
    guard !changes.isEmpty else { return }
    if changes.count == 1 || isSafeBatch(changes), let written = try await attempt(changes) {
      return try await record(written)
    }
    guard changes.count > 1 else { return }
    try await storeSkippingViolations(Array(changes[..<(changes.count / 2)]))
    try await storeSkippingViolations(Array(changes[(changes.count / 2)...]))
  }

  func checkAtOnce(_ written: [Change]) async throws {
    try await check(.written, written)
    for change in written where change.event == .delete && writes.checksForeignKeys {
      try refuseOwnReference(change.old ?? [])
    }
    try await finishKeys()
  }

  /// InnoDB keeps a row that refers to itself.
  private func refuseOwnReference(_ row: [StoredValue]) throws(SQLError) {
    for key in ownKeys where [.noAction, .restrict].contains(key.options.onDelete) {
      let sides = [key.columns, key.referencedColumns].map {
        KeyColumns(key.referencedColumns, of: plan.table).identity($0.map { row[$0 - 1] })
      }
      guard sides[0] == sides[1], !sides[0].contains(.null) else { continue }
      throw SQLError(.foreignKeyViolation, "the row refers to itself", table: plan.table.name, constraint: key.name)
        .caused(by: .stillReferenced)
    }
  }

  /// Writes one row, or several that stay in their tablets. nil: IGNORE has undone that, and has warned if it was one row.
  func attempt(_ given: [Change]) async throws -> [Change]? {
    guard plan.skipping != nil, session.transaction != nil else { return try await write(given) }
    let offered = outcome.offered
    let written = try await writes.transactions.attempt(expecting: { isIgnored($0, given[0].event) }) {
      () -> [Change]? in
      var changes = given
      try setDestinations(of: &changes)
      return try await changes[0].destination == nil ? write(changes) : move(changes)
    }
    guard case .undone(let cause?) = written else { return written.value }
    (keys, outcome.offered) = ([:], offered)
    guard given.count == 1 else { return nil }
    session.valueWarnings?.add(cause)
    if countsAsFound(cause, given[0].event) { outcome.affected += Int(plan.counting?.unchanged ?? 1) }
    return nil
  }

  private func isIgnored(_ error: SQLError, _ event: Trigger.Kind) -> Bool {
    // The search has applied LIMIT, so no further row can take the place of one that does not count.
    [.uniqueViolation, .foreignKeyViolation, .checkViolation, SQLState(rawValue: "44000")].contains(error.sqlState)
      && (plan.search?.isLimited != true || countsAsFound(error, event))
  }

  private func countsAsFound(_ error: SQLError, _ event: Trigger.Kind) -> Bool {
    event == .update
      && ([.uniqueViolation, .foreignKeyViolation].contains(error.sqlState)
        || [.noPartition, .otherPartition].contains(error.cause))
  }

  /// Whether the rows pass together only if they pass one by one.
  private func isSafeBatch(_ changes: [Change]) -> Bool {
    // A trigger may move an updated row, or shift its keys.
    guard changes[0].event == .insert else { return plan.skipping == .inBatches && !hasTriggers }
    return !writes.checksForeignKeys || !ownKeys.contains { refersAhead(changes.compactMap(\.new), by: $0) }
  }

  /// Whether a row may refer to a later one.
  private func refersAhead(_ rows: [[StoredValue]], by key: ForeignKeyDefinition) -> Bool {
    if (key.columns + key.referencedColumns).contains(where: { plan.table.columns[$0 - 1].isGenerated }) { return true }
    let parent = KeyColumns(key.referencedColumns, of: plan.table)
    var wanted: Set<[StoredValue]> = []
    return rows.contains { row in
      defer { wanted.insert(parent.identity(key.columns.map { row[$0 - 1] })) }
      return wanted.contains(parent.identity(key.referencedColumns.map { row[$0 - 1] }))
    }
  }
}
