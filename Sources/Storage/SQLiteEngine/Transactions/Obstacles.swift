import Coordination
import EventLoop
import Metadata
import StorageEngine

/// Makes an insert wait if an open transaction may take away the row that is in its way.
@LoopActor
struct Obstacles {
  /// It waits for a transaction with more changes than this, without looking at them.
  private static let examinedBytes = 256 << 10

  let engine: SQLiteEngine
  let transaction: EngineTransaction

  /// Waits for the first of the rows or unique values that another transaction has changed; false if there is none. Who has
  /// only locked a row is not waited for.
  func waitForWriter(of rows: [TabletLocks.Row], _ tablet: TabletID) async throws(EngineFailure) -> Bool {
    let owner = TabletLocks.Owner.transaction(transaction.id)
    let held = rows.filter { engine.tabletLocks.table.isHeld(tablet, $0, againstOwner: owner) }
    guard !held.isEmpty else { return false }
    for other in engine.tabletLocks.table.holders(of: tablet) where other != owner {
      let locked = held.filter { engine.tabletLocks.table.hasLocked(tablet, $0, other) }
      guard !locked.isEmpty,
        let row = try await first(
          of: locked, changedBy: other.transaction.flatMap { engine.transactions[$0] }, in: tablet)
      else { continue }
      try await engine.wait(for: row, tablet, transaction)
      return true
    }
    return false
  }

  private func first(
    of rows: [TabletLocks.Row], changedBy other: EngineTransaction?, in tablet: TabletID
  ) async throws(EngineFailure) -> TabletLocks.Row? {
    // One that commits may have given its changes to the log.
    guard let other, !other.isSealed else { return rows.first }
    guard let own = other.views[tablet]?.own, own.mark > 0 else { return nil }
    guard own.all.count <= Self.examinedBytes, own.definitions.isEmpty else { return rows.first }
    var changed = ChangedRows()
    changed.add(try await engine.locks(of: own.all, in: tablet).rows, highestHiddenKey: 0)
    return rows.first(where: changed.conflicts)
  }
}
