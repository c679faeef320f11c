import Metadata
import Queries
import RowStreams
import SQLAnalysis
import SQLTypes

extension RowwiseWrite {
  /// Repeats the search on the rows from before the statement, and checks their new values: see `SkippedRowChecks`.
  /// The written rows are among them, and pass again.
  func checkSkippedRows(of search: RowwisePlan.Search) async throws {
    guard let checks = search.skippedRowChecks, let start = scope.startSavepoint else { return }
    var (queries, query) = (writes.queries, search.query)
    (queries.hiddenSince, query.rowLocks) = (start, nil)
    queries.shared = try await writes.transactions.snapshot(of: scope.sharedSnapshot(isNeeded: false), scope)
    let isMirror = search.relation?.tablets.first?.copies.isEmpty == false
    let source = try await queries.open(query, parameters, scope, copies: isMirror ? .first : nil)
    let found = try await queries.store(source, query.columnCount, scope)
    try await forEachSlice(of: found, search, skipsTracked: false) { slice in
      var changes = try slice.filter { try isCheckedBeforeSkip($0) }
      for generated in checks.generated {
        let values = try await writes.expressions.evaluate(changes.map { generated.value.bound($0.new ?? []) })
        for (place, value) in values.enumerated() { changes[place].new?[generated.column] = value }
      }
      // A view's CHECK OPTION applies only to written rows.
      for check in plan.checks where check.error.sqlState == .insufficientPrivilege && !changes.isEmpty {
        guard try await rows(check.query, over: given(changes)).isEmpty else { throw check.error }
      }
      let groups = Dictionary(grouping: changes) { $0.leaf?.tableID ?? plan.table.id }
      for (id, group) in groups.sorted(by: { $0.key < $1.key }) {
        try await checkConstraints(of: session.image.tables[id] ?? plan.table, group.compactMap(\.new), checks)
      }
    }
  }

  /// PostgreSQL skips the row unchecked if it has to lock it for a BEFORE trigger, or to delete it from its partition.
  private func isCheckedBeforeSkip(_ change: Change) throws -> Bool {
    guard let id = change.leaf?.tableID, let new = change.new else { return false }
    let triggers = hasTriggers ? session.image.triggers(of: id).compactMap(\.trigger) : []
    if triggers.contains(where: { $0.kind.contains([.before, .row, .update]) }) { return false }
    if id != plan.table.id { return (try? leaf(for: new))?.tableID == id }
    // A row must stay in the partition that the statement names.
    if plan.table.partition != nil { _ = try leaf(for: new) }
    return true
  }

  private func checkConstraints(of table: TableDefinition, _ rows: [[StoredValue]], _ checks: SkippedRowChecks)
    async throws
  {
    let schema = session.image.schemas[table.schemaID]?.name
    for column in table.columns where column.isNotNull {
      guard let number = plan.table.columnNumber(column.name), rows.contains(where: { $0[number - 1].isNull })
      else { continue }
      throw SQLError(
        .notNullViolation,
        "null value in column \"\(column.name)\" of relation \"\(table.name)\" violates not-null constraint",
        schema: schema, table: table.name, column: column.name)
    }
    for check in table.checks.sorted(by: { $0.name < $1.name }) {
      guard let condition = checks.conditions[ExactText(check.expression)],
        try await writes.expressions.evaluate(rows.map { condition.bound($0) }).contains(.boolean(false))
      else { continue }
      throw violation(ofCheck: check.name, table)
    }
  }
}
