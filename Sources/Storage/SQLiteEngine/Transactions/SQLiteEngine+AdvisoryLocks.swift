import Coordination
import Metadata
import SQLTypes
import StorageEngine
import StorageModel

// Advisory locks are row locks of a tablet that does not exist, so they wait, time out and deadlock like others.
extension SQLiteEngine {
  private static let advisoryTablet = TabletID(rawValue: .max)

  /// Takes or releases an advisory lock. 0: it was not free, and the transaction does not wait.
  func advise(
    _ lock: AdvisoryLock, _ wait: LockWait, _ transaction: EngineTransaction
  ) async throws(EngineFailure) -> UInt64 {
    let (tablet, owner) = (Self.advisoryTablet, TabletLocks.Owner.transaction(transaction.id))
    guard !lock.releases else {
      tabletLocks.release([lock.name], of: tablet, by: owner)
      return 1
    }
    try await self.lock(tablet, .shared, transaction)
    let row = TabletLocks.Row(lock.name, lock.isShared ? .share : .update)
    guard wait == .block else { return tabletLocks.tryRow(tablet, row, for: owner) ? 1 : 0 }
    try await self.wait(for: row, tablet, transaction)
    return 1
  }

  package var locks: [TransactionName: TransactionLocks] {
    var all = tabletLocks.all
    for (owner, rows) in tabletLocks.table.lockedRows(of: Self.advisoryTablet) {
      guard let id = owner.transaction else { continue }
      all[id]?.advisoryLocks = rows.map { AdvisoryLock(name: $0.key, isShared: $0.strength == .share) }
    }
    return all
  }
}
