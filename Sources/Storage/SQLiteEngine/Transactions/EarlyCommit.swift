import Coordination
import EventLoop
import Metadata
import StorageEngine

/// Makes a decided commit part of its tablets' histories while their files still lack it (`TabletHistory.ahead`).
@LoopActor
struct EarlyCommit {
  let engine: SQLiteEngine
  let transaction: EngineTransaction
  let changesets: [TabletChangeset]

  /// New forks may have to apply the changes, so they must be small. What waits for more than rows goes on waiting for the entry, and
  /// would only wait longer. A `RowStore` keeps its own locks on the rows until the entry.
  var isPossible: Bool {
    engine.rowStore == nil && transaction.isSealed && transaction.doom == nil && !transaction.isAdopted
      && !transaction.options.isSerializable
      && changesets.allSatisfy {
        $0.definitions.isEmpty && $0.bytes.inMemory != nil && $0.bytes.count <= SQLiteEngine.briefChangeBytes
      }
      && transaction.locked.allSatisfy {
        engine.tabletLocks.table.mode(of: .transaction(transaction.id), on: $0) ?? .shared <= .shared
      }
  }

  func show(preparedAt index: UInt64) {
    for changeset in changesets {
      guard let history = try? engine.history(of: changeset.tabletID) else { continue }
      let view = transaction.views[history.tablet]
      let fork = transaction.views[history.tablet]?.forkAfterCommit(history)
      engine.history.addAhead(changeset, of: transaction.id, preparedAt: index, to: history, view: view)
      history.shownFork = fork
    }
    engine.endViews(of: transaction)
    for tablet in transaction.locked.sorted() {
      engine.tabletLocks.releaseRows(of: tablet, by: .transaction(transaction.id))
    }
  }
}

extension SQLiteEngine {
  package func mayShow(_ id: TransactionName, _ changesets: [TabletChangeset]) -> Bool {
    transactions[id].map { EarlyCommit(engine: self, transaction: $0, changesets: changesets).isPossible } == true
  }

  package func show(_ id: TransactionName, _ changesets: [TabletChangeset], preparedAt index: UInt64) {
    transactions[id].map { EarlyCommit(engine: self, transaction: $0, changesets: changesets) }?.show(preparedAt: index)
  }
}
