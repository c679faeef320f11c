import Coordination
import SQLTypes
import StorageEngine

// A savepoint is set lazily, in a tablet's view just before its next write. So tablets that are not written after it cost
// nothing.
extension SQLiteEngine {
  package func beginRequest(in id: TransactionName) throws(SQLError) { try known(id).isInterrupted = false }

  package func setSavepoint(_ innermost: UInt32?, in id: TransactionName) throws(SQLError) {
    let transaction = try known(id)
    guard innermost != transaction.savepoint else { return }
    transaction.savepoint = innermost
    transaction.lockMarks.set(innermost: innermost, at: tabletLocks.mark(.transaction(id)))
    if innermost == nil { tabletLocks.forgetMarks(.transaction(id)) }
  }

  package func hideChanges(since savepoint: UInt32?, in id: TransactionName) {
    transactions[id]?.hiddenSince = savepoint
  }

  package func setLockTimeout(_ milliseconds: Int, givesWay: Bool, of id: TransactionName) {
    guard let transaction = transactions[id] else { return }
    (transaction.options.lockTimeoutMilliseconds, transaction.options.givesWay) = (milliseconds, givesWay)
  }

  package func endWaitsThatGiveWay() { tabletLocks.endWaitsThatGiveWay() }

  package func interrupt(_ id: TransactionName) {
    guard let transaction = transactions[id] else { return }
    transaction.isInterrupted = true
    tabletLocks.cancel(.transaction(id), error: .canceled)
    transaction.running?.interrupt()
  }

  package func rollback(_ id: TransactionName, toSavepoint savepoint: UInt32) throws(EngineFailure) {
    let transaction = try entered(id)
    defer { transaction.leave() }
    for (tablet, view) in transaction.views {
      let mark = view.own.mark
      view.rollback(toSavepoint: savepoint)
      guard view.own.mark < mark else { continue }
      gapLocks.noteRollback(by: id, in: tablet, to: view.own.mark)
      // Its statements have seen the changes that are gone now, and rows that are no longer locked.
      if transaction.options.isSerializable { transaction.reads.add(nil, of: [tablet]) }
    }
    gapLocks.removeAll(of: id, at: savepoint)
    if let mark = transaction.lockMarks.returnTo(savepoint) { tabletLocks.restoreRows(to: mark, of: .transaction(id)) }
  }
}

extension SQLError {
  static let canceled = SQLError(.queryCanceled, "canceling statement due to user request")
}
