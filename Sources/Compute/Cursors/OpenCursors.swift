import EventLoop
import SQLTree
import SessionCore

/// A session's cursors of SQL.
@LoopActor
package final class OpenCursors {
  package let session: SessionState
  package var byName: [ExactText: SessionCursor] = [:]
  /// The cursor whose rows a shard may still be sending within the transaction.
  package var occupant: SessionCursor?

  package init(_ session: SessionState) {
    self.session = session
  }

  package func cursor(_ name: String) throws(SQLError) -> SessionCursor {
    guard let cursor = byName[name] else {
      throw SQLError(.invalidCursorName, "cursor \"\(name)\" does not exist")
    }
    return cursor
  }

  /// Lets the transaction send other requests: it stores the `occupant`'s remaining rows, unless the statement only concerns that
  /// cursor or ends it.
  ///
  /// - Parameter statement: nil: a suspended one goes on.
  package func makeRoom(for statement: Statement?, _ scope: StatementScope) async throws(SQLError) {
    guard let cursor = occupant else { return }
    switch statement {
    case .cursor(.fetch(cursor.declaration.name, _, _))?, .cursor(.close)?: return
    case .transaction(let control)? where control.endsBlock: close { $0 === cursor }
    default: try await cursor.reading(for: scope) { () throws(SQLError) in await cursor.storeRemainingRows() }
    }
    occupant = nil
    try scope.check()
  }

  // MARK: Ends

  package var hasUnfinishedHolds: Bool { !byName.isEmpty && byName.values.contains { $0.isUnfinishedHold } }

  /// Reads the cursors WITH HOLD to their end, before COMMIT. Those of FOR loops also outlast a ROLLBACK.
  package func finishHolds(onlyLoops: Bool = false) async throws(SQLError) {
    for cursor in byName.values.sorted(by: { $0.declaration.name < $1.declaration.name })
    where cursor.isUnfinishedHold && (!onlyLoops || cursor.loopStatement != nil) {
      if let failure = cursor.settingsFailure { throw failure }
      try cursor.checkEarlyEffects()
      cursor.earlyEffects = nil
      try await session.inScope { (scope) throws(SQLError) in
        try await cursor.reading(for: scope) { () throws(SQLError) in try await cursor.readToEnd() }
      }
    }
  }

  package func closeAll() {
    for cursor in byName.values { cursor.close() }
    (byName, occupant) = ([:], nil)
  }

  /// Closes the cursors of a transaction that has ended, except those declared WITH HOLD after a commit.
  package func transactionEnded(isCommitted: Bool) {
    close { cursor in
      if let statement = cursor.loopStatement {
        cursor.isCommitted = true
        return statement.cancellation.isOver || cursor.isUnfinishedHold
      }
      if cursor.isCommitted { return false }
      cursor.isCommitted = isCommitted && cursor.declaration.isHeld
      return !cursor.isCommitted
    }
  }

  /// Closes the cursors declared since a savepoint to which the transaction returns.
  package func rolledBack(toSavepoint number: UInt32) { close { !$0.isCommitted && $0.savepoint >= number } }

  private func close(where isOver: (SessionCursor) -> Bool) {
    guard !byName.isEmpty else { return }
    for (name, cursor) in byName where isOver(cursor) {
      cursor.close()
      byName[name] = nil
      if cursor === occupant { occupant = nil }
    }
  }
}

extension TransactionStatement {
  fileprivate var endsBlock: Bool {
    switch kind {
    case .commit, .rollback: true
    default: false
    }
  }
}
