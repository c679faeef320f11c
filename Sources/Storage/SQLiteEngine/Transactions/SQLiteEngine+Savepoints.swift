import Coordination
import SQLTypes
import StorageEngine

// A savepoint is set lazily, in a tablet's view just before its next write. So tablets that are not written after it cost
// nothing.
extension SQLiteEngine {
  package func setSavepoints(_ savepoints: [UInt32]?, in id: TransactionName) throws(SQLError) {
    let transaction = try known(id)
    if let savepoints, savepoints != transaction.savepoints {
      transaction.savepoints = savepoints
      transaction.lockMarks.set(savepoints, at: tabletLocks.mark(.transaction(id)))
      if savepoints.isEmpty { tabletLocks.forgetMarks(.transaction(id)) }
    }
    transaction.isInterrupted = false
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

/// Open savepoints, outermost first, each with a position in something that grows.
struct SavepointMarks {
  private var marks: [(number: UInt32, mark: Int)] = []

  /// Makes the open savepoints those given: sets missing ones at the mark, and releases the others.
  mutating func set(_ numbers: [UInt32], at mark: Int) {
    guard !numbers.isEmpty || !marks.isEmpty else { return }
    let kept = zip(marks, numbers).prefix { $0.number == $1 }.count
    marks.removeLast(marks.count - kept)
    for number in numbers[kept...] { marks.append((number, mark)) }
  }

  /// nil: it was never set, so nothing came after it.
  func mark(of number: UInt32) -> Int? { marks.first { $0.number >= number }?.mark }

  /// Releases the savepoints after this one, and returns its mark. nil: it was never set, so nothing came after it.
  mutating func returnTo(_ number: UInt32) -> Int? {
    guard let place = marks.firstIndex(where: { $0.number >= number }) else { return nil }
    marks.removeLast(marks.count - place - 1)
    return marks[place].mark
  }
}

extension SQLError {
  static let canceled = SQLError(.queryCanceled, "canceling statement due to user request")
}
