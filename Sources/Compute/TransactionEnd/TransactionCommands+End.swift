import EventLoop
import SQLPlanner
import SQLTypes
import SessionCore
import TransactionModel
import TransactionSteps

// The end of a transaction. All that it can owe or hold is in two lists, `Duty` and `Holding`. The short path applies where neither has anything to do.
extension TransactionCommands {
  package enum Ending {
    case committed
    case rolledBack
    /// A statement of an implicit transaction has failed.
    case statementFailed
    /// Also if its outcome is unknown.
    case commitFailed(SQLError)
  }

  /// What can be released only by waiting for other nodes, in this order.
  private enum Holding: CaseIterable {
    case definitions, tableLocks, notifications, advisoryLocks, temporaryObjects
  }

  private func has(_ holding: Holding, _ transaction: SessionTransaction) -> Bool {
    switch holding {
    case .definitions: transaction.abandoning != nil
    case .tableLocks: transaction.definitionCount > 0 || !session.tableLocks.areAllHere
    case .notifications: !transaction.pending.isSilent
    case .advisoryLocks: session.usedAdvisoryLocks != nil
    case .temporaryObjects: !session.temporary.onCommit.isEmpty
    }
  }

  /// Its commit, if that and `release` are all that its end needs.
  package func directCommit(of transaction: SessionTransaction) -> TransactionShards.Commit? {
    transactions.owesNothing(transaction) && !Holding.allCases.contains { has($0, transaction) }
      ? transaction.machine.commit() : nil
  }

  package static let cannotCommit = SQLError(
    .serializationFailure, "the transaction was rolled back because a ROLLBACK TO has failed",
    hint: "Repeat the transaction.")

  /// Does what the transaction owes before its commit. If that fails, the transaction is rolled back and has ended.
  func complete(_ transaction: SessionTransaction) async throws(SQLError) {
    // The short path has found nothing to do here, and has sent the commit.
    guard transaction.commitRequest == nil else { return }
    do throws(SQLError) {
      guard transaction.machine.commit() != nil else { throw Self.cannotCommit }
      if transaction.hasPlaceholders,
        let table = session.image.tables.values.filter(\.hasPlaceholder).min(by: { $0.id < $1.id })
      {
        throw .withoutColumns(table.name)
      }
      if !hasTakenEffect(transaction) {
        if session.epoch.hasEnded { throw .fenced }
        try session.tableLocks.checkNotExpired()
      }
      for duty in TransactionControl.Duty.allCases where transactions.owes(duty, transaction) {
        switch duty {
        case .triggersAndCursors:
          // Each can leave more work for the other.
          while transactions.owes(duty, transaction) {
            try await writes.triggers.fire(writes.triggers.takePending(of: transaction))
            if transaction.pending.triggers.isEmpty { try await cursors.finishHolds() }
          }
        case .deferredKeys: try await writes.checkDeferredKeys()
        case .alteredTablets: try await catalogWriter.defineTablets(transaction)
        case .announcement: try await notifications.announce(transaction)
        }
      }
    } catch {
      let failure = hasTakenEffect(transaction) && !transaction.pending.isSilent ? error.asUnknownCommit : error
      await end(transaction, .commitFailed(failure))
      throw failure
    }
  }

  /// Whether the statement of an implicit transaction has committed by itself, so that it is too late to refuse the commit.
  private func hasTakenEffect(_ transaction: SessionTransaction) -> Bool {
    !transaction.isBlock && transaction.shards.written.isEmpty && transaction.definitions == nil
      && (session.commitProgress == .confirmed || transaction.hasDefined)
  }

  /// Ends a transaction, however it has ended. Returns false if other compute nodes may not know yet what it has defined.
  @discardableResult
  package func end(_ transaction: SessionTransaction, _ ending: Ending) async -> Bool {
    if case .committed = ending { release(transaction, after: .nothing) } else { release(transaction, after: nil) }
    if case .commitFailed(let error) = ending { notifications.abandon(transaction, error) }
    var isConfirmed = true
    for holding in Holding.allCases where has(holding, transaction) {
      switch (holding, ending) {
      case (.definitions, .rolledBack), (.definitions, .statementFailed):
        // The names of what it has defined are free for the next statement.
        try? await session.waiting { () throws(SQLError) in _ = await transaction.abandoning?.value }
      case (.tableLocks, _): isConfirmed = await releaseTableLocks(of: transaction)
      case (.notifications, .committed): await notifications.committed(transaction)
      case (.advisoryLocks, .committed), (.advisoryLocks, .rolledBack):
        await warning(
          "could not release the transaction's advisory locks", ifFails: session.advisoryLocks.transactionEnded)
      // The error may be that a shard or the log is silent, so this must not wait beyond the statement's time.
      case (.advisoryLocks, _): try? await session.advisoryLocks.transactionEnded()
      case (.temporaryObjects, .committed), (.temporaryObjects, .rolledBack):
        await warning(
          "ON COMMIT actions are put off until the next statement",
          ifFails: catalogWriter.temporaryObjects.transactionEnded)
      case (.definitions, _), (.notifications, _), (.temporaryObjects, _): break
      }
    }
    return isConfirmed
  }

  /// The part of `end` that needs no waiting.
  ///
  /// - Parameter commit: what the shards have committed; nil after a rollback.
  package func release(_ transaction: SessionTransaction, after commit: TransactionShards.Commit?) {
    if commit == nil { transactions.rollback(transaction) }
    transactions.rollback(transaction, on: transaction.end(with: commit ?? .nothing))
    session.transaction = nil
    session.endedTransactions += 1
    cursors.transactionEnded(isCommitted: commit != nil)
    if !has(.tableLocks, transaction) { session.tableLocks.releaseSoon() }
    // Assigning settings discards cached session state, so this is skipped if nothing can change.
    guard session.statementSettings.belongToTransaction, !session.isClosed else { return }
    if session.settings.transactionEnded(isCommitted: commit != nil) { session.reportAllSettings() }
  }

  /// Before the client hears of the end, every compute node knows what the transaction has defined, or is fenced. False if
  /// that is not certain.
  @discardableResult
  func releaseTableLocks(of transaction: SessionTransaction) async -> Bool {
    await session.tableLocks.release(hasDefined: transaction.definitionCount > 0)
  }

  /// The outcome is final, so a failure is only a warning: an error would say that nothing was committed.
  private func warning(_ message: String, ifFails step: @LoopActor () async throws(SQLError) -> Void) async {
    await session.uninterrupted {
      do throws(SQLError) { try await step() } catch {
        session.report(.warning(.warning, message, detail: error.message))
      }
    }
  }
}
