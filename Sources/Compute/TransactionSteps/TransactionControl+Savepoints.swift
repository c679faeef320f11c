import Metadata
import SQLTypes
import SessionCore
import Settings
import ShardClient

// SAVEPOINT, RELEASE and ROLLBACK TO. Shards learn of a savepoint with the next write. Only ROLLBACK TO sends requests
// of its own.
extension TransactionControl {
  package func setSavepoint(_ name: String) throws(SQLError) -> String {
    setSavepoint(named: name, in: try block("SAVEPOINT"))
    return "SAVEPOINT"
  }

  /// - Parameter name: nil for a savepoint that no client can name.
  @discardableResult
  package func setSavepoint(named name: String? = nil, in transaction: SessionTransaction) -> Savepoint {
    transaction.setSavepoint(
      named: name, settings: session.settings, metadataIndex: session.services.metadata.imageIndex,
      tableLocks: session.tableLocks.mark)
  }

  /// Sets `StatementScope.startSavepoint`.
  package func markStart(of scope: StatementScope) -> Savepoint? {
    let savepoint = session.transaction.map { setSavepoint(in: $0) }
    scope.startSavepoint = savepoint?.number
    return savepoint
  }

  package func forgetStart(_ savepoint: Savepoint?, of scope: StatementScope) {
    guard let savepoint else { return }
    scope.startSavepoint = nil
    session.transaction?.machine.release(savepoint)
  }

  package func releaseSavepoint(_ name: String) throws(SQLError) -> String {
    let block = try block("RELEASE SAVEPOINT")
    block.machine.release(try block.machine.savepoint(named: name))
    return "RELEASE"
  }

  package func rollBack(toSavepoint name: String) async throws(SQLError) -> String {
    let block = try block("ROLLBACK TO SAVEPOINT")
    try await rollBack(block, to: block.machine.savepoint(named: name))
    return "ROLLBACK"
  }

  /// Undoes everything since the savepoint, which stays open. A failed block can continue.
  package func rollBack(_ transaction: SessionTransaction, to savepoint: Savepoint) async throws(SQLError) {
    let undo = try transaction.machine.beginRollback(to: savepoint)
    let saved = transaction.saved[savepoint.depth]
    switch undo {
    case .restart:
      rollback(transaction, on: transaction.abort())
      transaction.restart(id: session.transactionName())
    case .on(let shards):
      for shard in shards {
        try await self.undo(since: savepoint, in: transaction, on: shard, saved.settings)
        transaction.machine.undone(on: shard, to: savepoint)
      }
    }
    if let definitions = transaction.definitions {
      try await session.appendAtOnce([.transaction(.undoDefinitions(definitions.id, after: saved.metadataIndex))])
    }
    await session.tableLocks.release(to: saved.tableLocks)
    try? await session.usedAdvisoryLocks?.rolledBack(toSavepoint: savepoint.number)
    cursors.rolledBack(toSavepoint: savepoint.number)
    transaction.returned(to: savepoint, saved)
    session.settings.restore(saved.settings)
    session.reportAllSettings()
    if transaction.hasDefined, !saved.hasDefined { session.report(.definitionsStay) }
  }

  /// Undoes writes on a shard.
  package func undo(
    since savepoint: Savepoint, in transaction: SessionTransaction, on shard: ShardID, _ settings: SessionSettings
  ) async throws(SQLError) {
    let request = ShardRequest(
      shardID: shard, metadataIndex: session.services.metadata.schemaIndex, fragments: [],
      session: session.shardSession,
      lockTimeoutMilliseconds: settings.milliseconds("lock_timeout"))
    let header = transaction.machine.header(forUndoOn: shard, to: savepoint)
    transaction.address(request, header, featureLevel: session.services.metadata.featureLevel)
    try await session.inScope { (scope) throws(SQLError) in
      let reader = ShardReader(
        request, shards: session.services.shards, scope: scope.cancellation)
      do throws(ShardFailure) {
        while try await reader.nextAnswer() != nil {}
      } catch {
        try scope.check()
        throw undoFailure(error, shard)
      }
    }
  }

  private func undoFailure(_ error: ShardFailure, _ shard: ShardID) -> SQLError {
    switch error {
    case .unavailable(let reason), .interrupted(let reason):
      SQLError(
        .connectionFailure, "the transaction could not be rolled back to the savepoint",
        detail: "The connection to shard \(shard) was lost: \(reason)", hint: "Roll the whole transaction back.")
    default: commitError(error, shard: shard)
    }
  }

  private func block(_ command: String) throws(SQLError) -> SessionTransaction {
    guard let transaction = session.transaction, transaction.isBlock || !transaction.savepoints.isEmpty else {
      throw SQLError(.noActiveSQLTransaction, "\(command) can only be used in transaction blocks")
    }
    return transaction
  }
}
