import Coordination
import Metadata
import TransactionModel

/// SAVEPOINT, RELEASE and ROLLBACK TO. The client names each savepoint after its depth, and picks any open one.
extension SimulatedSessions {
  func setSavepoint(_ transaction: SimulatedTransaction) {
    transaction.machine.setSavepoint(named: "\(transaction.savepoints.count)")
    transaction.savepoints.append(cluster.history.writeCount(transaction.name))
    next(transaction)
  }

  func releaseSavepoint(_ transaction: SimulatedTransaction) {
    guard !transaction.savepoints.isEmpty else { return next(transaction) }
    let depth = cluster.chance.below(transaction.savepoints.count)
    transaction.savepoints.removeSubrange(depth...)
    do {
      transaction.machine.release(try transaction.machine.savepoint(named: "\(depth)"))
      next(transaction)
    } catch { cluster.judge("\(transaction.name) cannot release an open savepoint: \(error)") }
  }

  func rollBackToSavepoint(_ transaction: SimulatedTransaction) {
    guard !transaction.savepoints.isEmpty else { return next(transaction) }
    let depth = cluster.chance.below(transaction.savepoints.count)
    transaction.savepoints.removeSubrange((depth + 1)...)
    cluster.history.undo(transaction.name, keeping: transaction.savepoints[depth])
    do {
      let savepoint = try transaction.machine.savepoint(named: "\(depth)")
      switch try transaction.machine.beginRollback(to: savepoint) {
      case .restart:
        rollBack(transaction, on: transaction.machine.abort())
        let former = transaction.rename()
        cluster.history.renamed(former, to: transaction.name)
        transaction.paths.insert(.restart)
        undo(transaction, to: savepoint, on: [])
      case .on(let written): undo(transaction, to: savepoint, on: written[...])
      }
    } catch { cluster.judge("\(transaction.name) cannot return to an open savepoint: \(error)") }
  }

  private func undo(
    _ transaction: SimulatedTransaction, to savepoint: TransactionMachine.Savepoint, on left: ArraySlice<ShardID>
  ) {
    guard let shard = left.first else {
      if transaction.machine.state == .failed { transaction.paths.insert(.failedStatement) }
      transaction.machine.finishRollback(to: savepoint)
      return proceed(transaction)
    }
    var statement = statement(transaction, Cells.shard(shard), [])
    statement.header = transaction.machine.header(forUndoOn: shard, to: savepoint)
    send(statement, to: Cells.shard(shard), transaction) { answer in
      guard case .cells = answer else {
        transaction.paths.insert(.failedUndo)
        // A routine may catch the error, so that the block has not failed when COMMIT comes.
        return cluster.chance.below(2) == 0 ? commit(transaction) : fail(transaction)
      }
      transaction.paths.insert(.undo)
      transaction.machine.undone(on: shard, to: savepoint)
      undo(transaction, to: savepoint, on: left.dropFirst())
    }
  }
}
