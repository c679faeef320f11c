import EventLoop
import Metadata
import SQLTypes
import SessionModel

// SAVEPOINT, RELEASE and ROLLBACK TO. Shards learn of a savepoint with the next write. Only ROLLBACK TO sends requests
// of its own.
extension TransactionControl {
  package func setSavepoint(_ name: String) throws(SQLError) -> String {
    try block("SAVEPOINT").setSavepoint(
      name, settings: session.settings, metadataIndex: session.services.metadata.imageIndex,
      tableLocks: session.tableLocks.mark)
    return "SAVEPOINT"
  }

  /// Sets a savepoint that no client can name, and returns its name.
  @discardableResult
  func setHiddenSavepoint(in transaction: SessionTransaction) -> String {
    let name = "\(RoutineRequests.savepointPrefix)\(transaction.savepoints.count + 1)"
    transaction.setSavepoint(
      name, settings: session.settings, metadataIndex: session.services.metadata.imageIndex,
      tableLocks: session.tableLocks.mark)
    return name
  }

  /// Releases a hidden savepoint. Unlike RELEASE, that keeps a read-only mode that was set since.
  func forgetSavepoint(_ name: String) {
    guard let transaction = session.transaction,
      let place = transaction.savepoints.lastIndex(where: { $0.name == name })
    else { return }
    transaction.savepoints.removeSubrange(place...)
  }

  /// Sets `StatementScope.startSavepoint`. Returns the number of savepoints before it.
  func markStart(of scope: StatementScope) -> Int {
    guard let transaction = session.transaction else { return 0 }
    setHiddenSavepoint(in: transaction)
    scope.startSavepoint = transaction.savepoints.last?.number
    return transaction.savepoints.count - 1
  }

  func forgetStart(of scope: StatementScope, depth: Int) {
    scope.startSavepoint = nil
    if let transaction = session.transaction, transaction.savepoints.count > depth {
      transaction.savepoints.removeSubrange(depth...)
    }
  }

  package func releaseSavepoint(_ name: String) throws(SQLError) -> String {
    let block = try block("RELEASE SAVEPOINT")
    let place = try place(of: name, in: block)
    block.isReadOnly = block.savepoints[place].isReadOnly
    block.savepoints.removeSubrange(place...)
    return "RELEASE"
  }

  /// Undoes everything since the savepoint, which stays open. A failed block can continue.
  package func rollBack(toSavepoint name: String) async throws(SQLError) -> String {
    let block = try block("ROLLBACK TO SAVEPOINT")
    let place = try place(of: name, in: block)
    let savepoint = block.savepoints[place]
    block.savepoints.removeSubrange((place + 1)...)
    block.unfinishedRollback = min(block.unfinishedRollback ?? .max, savepoint.number)
    switch block.shards.undo(to: savepoint.shards, keepsSnapshot: block.isRepeatableRead) {
    case .restart:
      leaveShards(of: block)
      block.restart(id: session.transactionName())
    case .on(let shards):
      for shard in shards {
        try await undo(since: savepoint, in: block, on: shard)
        block.shards.undone(on: shard, to: savepoint.shards)
      }
    }
    if let definitions = block.definitions {
      try await session.appendAtOnce([
        .transaction(.undoDefinitions(definitions.id, after: savepoint.metadataIndex))
      ])
    }
    await session.tableLocks.release(to: savepoint.tableLocks)
    try? await session.usedAdvisoryLocks?.rolledBack(toSavepoint: savepoint.number)
    session.cursorCommands.rolledBack(toSavepoint: savepoint.number)
    block.returned(to: savepoint)
    if block.unfinishedRollback == savepoint.number { block.unfinishedRollback = nil }
    block.hasFailed = false
    block.isReadOnly = savepoint.isReadOnly
    session.settings = savepoint.settings
    session.settingCommands.reportAllSettings()
    if block.hasDefined, !savepoint.hasDefined {
      session.report(
        .warning(
          .warning, "definitions are not undone by ROLLBACK",
          detail: "Some DDL, such as that on roles and databases, takes effect at once."))
    }
    return "ROLLBACK"
  }

  /// Undoes writes on a shard.
  func undo(
    since savepoint: Savepoint, in block: SessionTransaction, on shard: ShardID
  ) async throws(SQLError) {
    let isContinuation = savepoint.shards.continuesUndo(on: shard, keepsSnapshot: block.isRepeatableRead)
    var request = ShardRequest(
      shardID: shard, metadataIndex: session.services.metadata.schemaIndex, transactionID: block.id,
      isContinuation: isContinuation, fragments: [], session: session.shardSession)
    request.isRepeatableRead = block.isRepeatableRead
    request.isSerializable = block.isSerializable
    request.lockTimeoutMilliseconds = savepoint.settings.milliseconds("lock_timeout")
    if isContinuation { request.rollbackToSavepoint = savepoint.number }
    request.savepoints = block.savepoints.map(\.number).filter { $0 <= savepoint.number }
    try await session.inScope { (scope) throws(SQLError) in
      let reader = ShardReader(
        request, shards: session.services.shards, scope: scope)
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

  private func place(of name: String, in block: SessionTransaction) throws(SQLError) -> Int {
    guard let place = block.savepoints.lastIndex(where: { $0.name == name }) else {
      throw SQLError(.invalidSavepointSpecification, "savepoint \"\(name)\" does not exist")
    }
    return place
  }
}
