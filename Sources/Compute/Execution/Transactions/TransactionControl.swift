import Cancellation
import Coordination
import EventLoop
import Metadata
import SQLTree
import SQLTypes
import SessionModel
import Settings
import ShardClient
import TransactionModel

/// BEGIN, COMMIT and ROLLBACK, and how transactions end on the shards.
@LoopActor
package struct TransactionControl {
  let session: ComputeSession

  /// Opens an implicit transaction if there is none.
  package func beginImplicitly() {
    guard session.transaction == nil else { return }
    session.transaction = makeTransaction()
  }

  /// Called before each statement that reads or writes rows. Returns whether a rollback would undo nothing but that statement.
  ///
  /// - Parameter isLast: outside of a block, the transaction ends with it.
  @discardableResult
  func beginStatement(isLast: Bool) -> Bool {
    beginImplicitly()
    guard let transaction = session.transaction else { return false }
    transaction.statements += 1
    return transaction.machine.beginStatement(isLast: isLast)
  }

  /// Those of the running transaction, or else of the next one.
  var modes: TransactionModes { session.transaction?.machine.modes ?? defaultModes }

  private var defaultModes: TransactionModes {
    var modes = session.statementSettings.transactionModes
    modes.isolation = inDialect(modes.isolation)
    return modes
  }

  private func inDialect(_ level: Isolation) -> Isolation {
    level == .repeatableRead && session.dialect.writesNewestRows ? .innoDBRepeatableRead : level
  }

  private func makeTransaction() -> SessionTransaction {
    session.renewEpoch()
    let now = session.services.now
    let transaction = SessionTransaction(
      id: session.transactionName(), defaultModes, startMicroseconds: now,
      number: session.services.names.nextNumber(atMicroseconds: now))
    transaction.replicaReading = session.statementSettings.replicaReading
    return transaction
  }

  /// Runs the statement and returns the command's name.
  package func run(_ statement: TransactionStatement) async throws(SQLError) -> String {
    switch statement.kind {
    case .begin: return try begin(statement)
    case .commit: return try await endBlock(statement, wantsCommit: true)
    case .rollback: return try await endBlock(statement, wantsCommit: false)
    case .savepoint(let name): return try setSavepoint(name)
    case .release(let name): return try releaseSavepoint(name)
    case .rollbackTo(let name): return try await rollBack(toSavepoint: name)
    case .setConstraints(let names, let isDeferred): return try await setConstraints(names, isDeferred: isDeferred)
    case .prepare, .commitPrepared, .rollbackPrepared:
      throw SQLError(.featureNotSupported, "PREPARE TRANSACTION is not supported")
    }
  }

  package func begin(_ statement: TransactionStatement) throws(SQLError) -> String {
    let name = statement.isStart ? "START TRANSACTION" : "BEGIN"
    if let transaction = session.transaction, transaction.isBlock {
      session.report(.warning(.activeSQLTransaction, "there is already a transaction in progress"))
      try apply(statement.options, to: transaction)
      return name
    }
    let block = session.transaction ?? makeTransaction()
    try apply(statement.options, to: block)
    block.machine.beginBlock()
    session.transaction = block
    return name
  }

  /// Applies ISOLATION LEVEL, READ ONLY and DEFERRABLE of BEGIN and SET TRANSACTION.
  package func apply(_ options: [DefinitionOption], to transaction: SessionTransaction) throws(SQLError) {
    for option in options {
      switch (option.name, option.value) {
      case ("transaction_isolation", .string(let level)):
        try transaction.machine.setIsolation(inDialect(Self.isolation(level)))
      case ("transaction_read_only", .integer(let flag)): try transaction.machine.setReadOnly(flag != 0)
      case ("transaction_deferrable", .integer(let flag)): try transaction.machine.setDeferrable(flag != 0)
      default: break
      }
    }
  }

  @discardableResult
  static func isolation(_ name: String) throws(SQLError) -> Isolation {
    guard let level = Isolation(name: name.lowercased()) else {
      throw SQLError(.invalidParameterValue, "invalid value for parameter \"transaction_isolation\": \"\(name)\"")
    }
    return level
  }

  static let failedBlock = SQLError(
    .inFailedSQLTransaction, "current transaction is aborted, commands ignored until end of transaction block")

  /// In a failed block, throws 25P02 for everything except the end of the block or ROLLBACK TO.
  func refuseWhereFailed(_ tree: Statement) throws(SQLError) {
    guard session.transaction?.hasFailed == true else { return }
    if case .transaction(let statement) = tree {
      switch statement.kind {
      case .commit, .rollback, .rollbackTo: return
      default: break
      }
    }
    throw Self.failedBlock
  }

  /// - Parameter relation: what the command changes. A read-only transaction may change temporary ones.
  package func checkWritable(_ command: String, on relation: ObjectID? = nil) throws(SQLError) {
    if let name = session.statementSettings.replicaReading?.settingName {
      throw SQLError(
        .readOnlySQLTransaction, "cannot execute \(command) while \(name) is set",
        hint: "To write, first: SET \(name) = \(name == ReplicaReading.momentName ? "''" : "0")")
    }
    try followSettings()
    guard modes.isReadOnly else { return }
    if let schema = relation.flatMap(session.image.relation)?.schemaID, schema == session.temporary.schemaID { return }
    throw SQLError(.readOnlySQLTransaction, "cannot execute \(command) in a read-only transaction")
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
      let next = makeTransaction()
      next.machine.beginBlock()
      next.machine.chain(after: block.machine.modes)
      session.transaction = next
    }
    return commits ? "COMMIT" : "ROLLBACK"
  }

  func commitImplicitTransaction() async throws(SQLError) {
    guard let implicit = session.transaction, !implicit.isBlock else { return }
    do throws(SQLError) {
      try await complete(implicit)
      session.transaction = nil
      try await commitAndEnd(implicit)
    } catch { throw implicit.followsEarlyCommit ? error.afterEarlyCommit : error }
  }

  /// The same if nothing has to be waited for. false: nothing was done.
  func commitsAtOnce() -> Bool {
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

  func failed() async {
    session.statementsLeft = 0
    guard let failed = session.transaction else { return }
    switch failed.machine.statementFailed() {
    case .end: await end(failed, .statementFailed)
    // As in PostgreSQL, what was set since the savepoint ends now: its timeout must not stop ROLLBACK TO.
    case .keep(let savepoint):
      session.settings = failed.saved[savepoint.depth].settings
      try? await session.usedAdvisoryLocks?.rolledBack(toSavepoint: savepoint.number)
    case .abort:
      rollback(failed)
      await releaseTableLocks(of: failed)
      try? await session.usedAdvisoryLocks?.transactionEnded()
    }
  }

  /// Commits on the written shards and tells the others that the transaction has ended.
  private func commit(_ transaction: SessionTransaction) async throws(SQLError) {
    let (definitions, shards) = (lastingDefinitions(of: transaction), transaction.shards)
    guard let commit = transaction.machine.commit(hasDefinitions: definitions != nil) else { throw Self.cannotCommit }
    rollback(transaction, on: transaction.machine.end(with: commit))
    guard commit != .nothing else { return }
    let (id, epoch) = (transaction.id, session.epoch.number)
    session.commitProgress = .sent
    try await session.inScope { (scope) throws(SQLError) in
      if case .onePhase(let shard) = commit {
        do throws(ShardFailure) {
          return try await confirmCommit(id, on: shard, sent: transaction.commitRequest, scope)
        } catch {
          throw commitError(error, shard: shard)
        }
      }
      try await awaitCommit(on: commit.shards.subtracting(shards.onlyLocked), scope) { () throws(SQLError) in
        try await session.services.coordinator.commit(
          id, on: commit.shards, epoch: epoch, locked: shards.locked, onlyLocked: shards.onlyLocked,
          definitions: definitions,
          failure: self.commitError)
      }
    }
  }

  /// Waits for a commit in two phases, which goes on if the statement is stopped.
  func awaitCommit(
    on written: Set<ShardID>, _ scope: StatementScope, _ commit: @escaping @LoopActor () async throws(SQLError) -> Void
  ) async throws(SQLError) {
    session.epoch.commitSent()
    let answer = await scope.cancellation.answer(graceMilliseconds: CancellationScope.graceMilliseconds) {
      () async -> Result<Void, SQLError> in
      defer { session.epoch.commitEnded() }
      do throws(SQLError) {
        try await commit()
        return .success(try await self.awaitFullsync(on: written))
      } catch {
        return .failure(error)
      }
    }
    guard let answer else { throw scope.cancellation.unknownOutcome(Self.whetherCommitted, of: "the cluster") }
    try answer.get()
  }

  /// After the decision, so that no locks are held while a follower is late.
  private func awaitFullsync(on shards: Set<ShardID>) async throws(SQLError) {
    for shard in shards.sorted() where session.image.shards[shard]?.fullsync.level ?? 0 > 0 {
      do { try await session.services.shards.confirm(on: shard) } catch {
        throw commitError(error, shard: shard).asUnknownCommit
      }
    }
  }

  /// Commits on one shard, or finds out whether a commit happened there. Stops waiting when the statement is stopped,
  /// because a shard without a majority can neither commit nor roll back.
  ///
  /// - Parameter sent: the request that has already asked for the commit.
  func confirmCommit(_ id: [UInt8], on shard: ShardID, sent: ShardReader?, _ scope: StatementScope)
    async throws(ShardFailure)
  {
    let (shards, epoch) = (session.services.shards, session.epoch)
    // The question is sent a moment later, and the session may be closed in between.
    epoch.commitSent()
    let answer = await scope.cancellation.answer(graceMilliseconds: CancellationScope.graceMilliseconds) {
      () async -> Result<Void, ShardFailure> in
      defer { epoch.commitEnded() }
      do throws(ShardFailure) {
        if let commit = sent?.sentCommit { return .success(try await commit.confirm()) }
        guard sent == nil, epoch.number > 0 else { return .success(try await shards.commit(id, on: shard)) }
        return .success(try await shards.commit(id, on: shard, by: epoch))
      } catch {
        return .failure(error)
      }
    }
    guard let answer else {
      throw .statement(scope.cancellation.unknownOutcome(Self.whetherCommitted, of: "shard \(shard)"), nil)
    }
    try answer.get()
  }

  private static let whetherCommitted = "whether the transaction was committed"

  /// The client's error for a failed commit.
  func commitError(_ failure: ShardFailure, shard: ShardID) -> SQLError {
    switch failure {
    case .statement(let error, _): return error
    case .transactionLost:
      return SQLError(
        .serializationFailure, "the transaction was rolled back because the leader of shard \(shard) changed",
        hint: "Repeat the transaction.")
    case .staleRoute:
      return SQLError(
        .serializationFailure, "the transaction was rolled back because a table moved", hint: "Repeat the transaction.")
    case .unavailable(let reason), .interrupted(let reason):
      return .unknownCommit("The connection to shard \(shard) was lost: \(reason)")
    case .cancelled: return SQLError(.queryCanceled, "canceling statement due to user request")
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

extension SQLNotice {
  static let definitionsStay = SQLNotice.warning(
    .warning, "definitions are not undone by ROLLBACK",
    detail: "Some DDL, such as that on roles and databases, takes effect at once.")
}

extension ComputeSession {
  package var transactions: TransactionControl { TransactionControl(session: self) }
}
