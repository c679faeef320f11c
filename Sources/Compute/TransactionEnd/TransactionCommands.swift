import CatalogWrites
import Coordination
import Cursors
import EventLoop
import Metadata
import SQLTree
import SQLTypes
import SessionCore
import ShardClient
import TransactionSteps
import Writes

/// Runs COMMIT, ROLLBACK and the other statements about transactions, and ends implicit ones.
@LoopActor
package final class TransactionCommands {
  package let session: SessionState
  package let transactions: TransactionControl
  package let cursors: OpenCursors
  let writes: WriteExecution
  package let catalogWriter: CatalogWriter
  package let notifications: Notifications

  package init(
    _ session: SessionState, _ transactions: TransactionControl, _ cursors: OpenCursors, _ writes: WriteExecution,
    _ catalogWriter: CatalogWriter, _ notifications: Notifications
  ) {
    self.session = session
    self.transactions = transactions
    self.cursors = cursors
    self.writes = writes
    self.catalogWriter = catalogWriter
    self.notifications = notifications
  }

  /// Runs definitions as one: in the running transaction block, or in one of their own.
  package func atomically(_ body: () async throws(SQLError) -> Void) async throws(SQLError) {
    guard !session.isInBlock, session.services.metadata.featureLevel >= FeatureLevel.definitions
    else { return try await body() }
    _ = try await run(TransactionStatement(kind: .begin))
    do {
      try await body()
    } catch {
      _ = try? await run(TransactionStatement(kind: .rollback))
      throw error
    }
    _ = try await run(TransactionStatement(kind: .commit))
  }

  /// Runs the statement and returns the command's name.
  package func run(_ statement: TransactionStatement) async throws(SQLError) -> String {
    switch statement.kind {
    case .begin: return try transactions.begin(statement)
    case .commit: return try await endBlock(statement, wantsCommit: true)
    case .rollback: return try await endBlock(statement, wantsCommit: false)
    case .savepoint(let name): return try transactions.setSavepoint(name)
    case .release(let name): return try transactions.releaseSavepoint(name)
    case .rollbackTo(let name): return try await transactions.rollBack(toSavepoint: name)
    case .setConstraints(let names, let isDeferred): return try await setConstraints(names, isDeferred: isDeferred)
    case .prepare, .commitPrepared, .rollbackPrepared:
      throw SQLError(.featureNotSupported, "PREPARE TRANSACTION is not supported")
    }
  }

  private func endBlock(_ statement: TransactionStatement, wantsCommit: Bool) async throws(SQLError) -> String {
    guard let block = session.transaction, block.isBlock else {
      if statement.isChained {
        throw SQLError(
          .noActiveSQLTransaction,
          "\(wantsCommit ? "COMMIT" : "ROLLBACK") AND CHAIN can only be used in transaction blocks")
      }
      session.report(.warning(.noActiveSQLTransaction, "there is no transaction in progress"))
      // This ends the implicit transaction of earlier statements in the same query. Its later statements share the next one.
      if wantsCommit {
        try await commitImplicitTransaction()
      } else if let implicit = session.transaction {
        await end(implicit, .rolledBack)
      }
      return wantsCommit ? "COMMIT" : "ROLLBACK"
    }
    let commits = wantsCommit && !block.hasFailed
    if commits { try await complete(block) }
    session.transaction = nil
    if commits {
      try await commitAndEnd(block)
    } else {
      await end(block, .rolledBack)
      if block.hasDefined { session.report(.definitionsStay) }
    }
    // A COMMIT that fails leaves the session outside of a transaction, even with AND CHAIN.
    if statement.isChained {
      session.renewEpoch(isChaining: session.routines.depth == 0)
      let next = transactions.makeTransaction()
      next.machine.beginBlock()
      next.machine.chain(after: block.machine.modes)
      session.transaction = next
    }
    return commits ? "COMMIT" : "ROLLBACK"
  }

  package func commitImplicitTransaction() async throws(SQLError) {
    guard let implicit = session.transaction, !implicit.isBlock else { return }
    do throws(SQLError) {
      try await complete(implicit)
      session.transaction = nil
      try await commitAndEnd(implicit)
    } catch { throw implicit.followsEarlyCommit ? error.afterEarlyCommit : error }
  }

  /// The same if nothing has to be waited for. false: nothing was done.
  package func commitsAtOnce() -> Bool {
    if session.transaction == nil { session.endedTransactions += 1 }
    guard let implicit = session.transaction, !implicit.isBlock else { return true }
    guard directCommit(of: implicit) == .nothing else { return false }
    release(implicit, after: .nothing)
    return true
  }

  private func commitAndEnd(_ transaction: SessionTransaction) async throws(SQLError) {
    do {
      try await commit(transaction)
    } catch {
      await end(transaction, .commitFailed(error))
      throw error
    }
    let isConfirmed = await end(transaction, .committed)
    guard isConfirmed || transaction.definitionCount == 0 else {
      throw SQLError(
        .transactionResolutionUnknown,
        "the transaction is committed, but its definitions may not hold on every compute node yet",
        detail: session.epoch.hasEnded
          ? "Its own compute node was fenced." : session.services.loop.fences.unconfirmed.detail,
        hint: "Do not repeat it. The definitions hold once the next one succeeds; see kunlog cluster status.")
    }
  }

  package func failed() async {
    session.statementsLeft = 0
    guard let failed = session.transaction else { return }
    switch failed.machine.statementFailed() {
    case .end: await end(failed, .statementFailed)
    // As in PostgreSQL, what was set since the savepoint ends now: its timeout must not stop ROLLBACK TO.
    case .keep(let savepoint):
      session.settings = failed.saved[savepoint.depth].settings
      try? await session.usedAdvisoryLocks?.rolledBack(toSavepoint: savepoint.number)
    case .abort:
      transactions.rollback(failed)
      await releaseTableLocks(of: failed)
      try? await session.usedAdvisoryLocks?.transactionEnded()
    }
  }

  /// Commits on the written shards and tells the others that the transaction has ended.
  private func commit(_ transaction: SessionTransaction) async throws(SQLError) {
    let (definitions, shards) = (lastingDefinitions(of: transaction), transaction.shards)
    guard let commit = transaction.machine.commit(hasDefinitions: definitions != nil) else { throw Self.cannotCommit }
    transactions.rollback(transaction, on: transaction.end(with: commit))
    guard commit != .nothing else { return }
    let (id, epoch) = (transaction.id, session.epoch.number)
    session.commitProgress = .sent
    try await session.inScope { (scope) throws(SQLError) in
      if case .onePhase(let shard) = commit {
        if transaction.commitRequest == nil { scope.cancellation.count(requests: 1) }
        do throws(ShardFailure) {
          return try await transactions.confirmCommit(id, on: shard, sent: transaction.commitRequest, scope)
        } catch {
          throw transactions.commitError(error, shard: shard)
        }
      }
      scope.cancellation.count(requests: commit.shards.count, twoPhaseCommits: 1)
      try await transactions.awaitCommit(on: commit.shards.subtracting(shards.onlyLocked), scope) {
        [self] () throws(SQLError) in
        try await session.services.coordinator.commit(
          id, on: commit.shards, epoch: epoch, locked: shards.locked, onlyLocked: shards.onlyLocked,
          definitions: definitions,
          failure: self.transactions.commitError)
      }
    }
  }

  /// The id of the definitions that take effect with the commit; nil if there are none.
  private func lastingDefinitions(of transaction: SessionTransaction) -> GlobalTransactionID? {
    guard let definitions = transaction.definitions else { return nil }
    transaction.definitions = nil
    if definitions.isRecorded { return definitions.id }
    session.services.coordinator.abandon(definitions.id)
    return nil
  }
}
