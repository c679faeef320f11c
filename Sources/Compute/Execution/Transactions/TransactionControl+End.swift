import EventLoop
import Metadata
import SQLTypes
import SessionModel

// Releases what a transaction holds, however it has ended.
extension TransactionControl {
  enum Ending {
    case committed
    case rolledBack
    /// A statement of an implicit transaction has failed.
    case statementFailed
    /// Also if its outcome is unknown.
    case commitFailed(SQLError)
  }

  /// Ends a transaction. Returns false if other compute nodes may not know yet what it has defined.
  @discardableResult
  func end(_ transaction: SessionTransaction, _ ending: Ending) async -> Bool {
    let isCommitted = if case .committed = ending { true } else { false }
    forget(transaction, isCommitted: isCommitted)
    if case .commitFailed(let error) = ending {
      session.notifications.abandon(transaction, error)
    } else if let abandoning = transaction.abandoning {
      // The names of what it has defined are free for the next statement.
      try? await session.waiting { () throws(SQLError) in await abandoning.value }
    }
    let isConfirmed = await releaseTableLocks(of: transaction)
    if isCommitted, !transaction.pending.isSilent { await session.notifications.committed(transaction) }
    switch ending {
    case .committed, .rolledBack: await cleanUp()
    // The error may be that a shard or the log is silent, so this must not wait beyond the statement's time.
    case .statementFailed, .commitFailed: try? await session.usedAdvisoryLocks?.transactionEnded()
    }
    return isConfirmed
  }

  /// The part of `end` that needs no waiting.
  func forget(_ transaction: SessionTransaction, isCommitted: Bool) {
    if !isCommitted { rollback(transaction) }
    session.transaction = nil
    session.cursorCommands.transactionEnded(isCommitted: isCommitted)
    // Assigning settings discards cached session state, so this is skipped if nothing can change.
    guard session.settings.belongToTransaction else { return }
    if session.settings.transactionEnded(isCommitted: isCommitted) { session.settingCommands.reportAllSettings() }
  }

  /// Rolls back rows and definitions, without waiting.
  package func rollback(_ transaction: SessionTransaction) {
    leaveShards(of: transaction)
    guard let definitions = transaction.definitions.take() else { return }
    transaction.abandoning = session.services.coordinator.abandon(definitions.id)
  }

  /// Rolls back on all shards but those that commit.
  func leaveShards(of transaction: SessionTransaction, except committing: Set<ShardID> = []) {
    for shard in transaction.shards.joined.subtracting(committing).sorted() {
      session.services.shards.rollback(transaction.id, on: shard)
    }
    transaction.forgetShards()
  }

  /// Before the client hears of the end, every compute node knows what the transaction has defined, or is fenced. False if
  /// that is not certain.
  @discardableResult
  func releaseTableLocks(of transaction: SessionTransaction) async -> Bool {
    await session.tableLocks.release(hasDefined: transaction.definitionCount > 0)
  }

  /// The outcome is final, so a failure is only a warning: an error would say that nothing was committed.
  private func cleanUp() async {
    guard session.usedAdvisoryLocks != nil || !session.temporary.onCommit.isEmpty else { return }
    await session.uninterrupted {
      do throws(SQLError) { try await session.usedAdvisoryLocks?.transactionEnded() } catch {
        session.report(.warning(.warning, "could not release the transaction's advisory locks", detail: error.message))
      }
      do throws(SQLError) { try await session.temporaryObjects.transactionEnded() } catch {
        session.report(
          .warning(.warning, "ON COMMIT actions are put off until the next statement", detail: error.message))
      }
    }
  }
}
