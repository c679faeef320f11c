import EventLoop
import RowStreams
import SQLPlan

/// MySQL's DELETE from a table to which its own cascades lead back. InnoDB cascades after each row, so the statement never meets
/// the rows that this removes: they do not count, are not returned, and fire no triggers.
@LoopActor
struct CascadingDelete {
  /// Each row takes several requests. If only the count could tell, more rows than this are deleted together.
  private static let maximumCountedRows = 1000

  private let write: RowwiseWrite
  private let search: RowwisePlan.Search
  private let found: RowStore

  /// nil if the rows can be deleted together.
  init?(_ write: RowwiseWrite, _ search: RowwisePlan.Search, _ found: RowStore) {
    guard search.cascadesToItself, write.session.checksForeignKeys, found.rowCount > 1,
      found.rowCount <= Self.maximumCountedRows || search.isLimited || write.hasTriggers || write.plan.returning != nil
    else { return nil }
    (self.write, self.search, self.found) = (write, search, found)
  }

  func run() async throws {
    write.keepsKeysForEnd = false
    var (rows, remaining) = (found, found.rowCount)
    while rows.rowCount > 0 {
      let before = remaining
      try await write.forEachSlice(of: rows, search) { changes in
        for change in changes where remaining > 0 {
          guard try await exists(change) else { continue }
          remaining -= 1
          try await write.apply([change])
          try await write.finishRows(withKeys: true)
        }
      }
      // Other rows take the places within the LIMIT of those that are gone.
      guard search.isLimited, remaining > 0, remaining < before else { return }
      rows = try await write.lockedRows(search, write.parameters)
    }
  }

  private func exists(_ change: RowwiseWrite.Change) async throws -> Bool {
    guard let target = search.rowLocks?.targets.first, let leaf = change.leaf else { return true }
    let lookup = WriteFragment(
      fragment: target.lookup(in: leaf), rows: [change.key], kind: .rowLocks, strength: target.strength)
    var outcome = WriteOutcome(columnCount: 0)
    try await write.session.writes.shards(write.scope).send([lookup], &outcome)
    return outcome.lookedUp > 0
  }
}
