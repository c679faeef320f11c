import SQLTypes
import StorageEngine

// A savepoint is set lazily, in a tablet's view just before its next write. So tablets that are not written after it cost
// nothing.
extension SQLiteEngine {
  package func setSavepoints(_ savepoints: [UInt32]?, in id: TransactionID) throws(SQLError) {
    let transaction = try known(id)
    if let savepoints { transaction.savepoints = savepoints }
    transaction.isInterrupted = false
  }

  package func setLockTimeout(_ milliseconds: Int, of id: TransactionID) {
    transactions[id]?.options.lockTimeoutMilliseconds = milliseconds
  }

  package func interrupt(_ id: TransactionID) {
    guard let transaction = transactions[id] else { return }
    transaction.isInterrupted = true
    tabletLocks.cancel(.transaction(id), error: .canceled)
    transaction.running?.interrupt()
  }

  package func rollback(_ id: TransactionID, toSavepoint savepoint: UInt32) throws(EngineFailure) {
    let transaction = try entered(id)
    defer { transaction.leave() }
    for view in transaction.views.values {
      let mark = view.own.mark
      view.rollback(toSavepoint: savepoint)
      // They have seen the changes that are gone now.
      if view.own.mark < mark { transaction.reads.forgetStatements() }
    }
  }
}

extension SQLError {
  static let canceled = SQLError(.queryCanceled, "canceling statement due to user request")
}
