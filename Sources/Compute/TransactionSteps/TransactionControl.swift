import Cancellation
import Coordination
import Cursors
import EventLoop
import Metadata
import SQLTree
import SQLTypes
import SessionCore
import SessionModel
import Settings
import ShardClient
import TransactionModel

/// Begins a session's transactions, and does what their statements need: snapshots, savepoints, a commit with a write's own requests.
/// `TransactionCommands` ends them.
@LoopActor
package final class TransactionControl {
  package let session: SessionState
  package let cursors: OpenCursors

  package init(_ session: SessionState, _ cursors: OpenCursors) {
    self.session = session
    self.cursors = cursors
  }

  /// Opens an implicit transaction if there is none.
  package func beginImplicitly(atMicroseconds start: Int64? = nil) {
    guard session.transaction == nil else { return }
    session.transaction = makeTransaction(atMicroseconds: start)
  }

  /// Called before each statement that reads or writes rows. Returns whether a rollback would undo nothing but that statement.
  ///
  /// - Parameter isLast: outside of a block, the transaction ends with it.
  @discardableResult
  package func beginStatement(isLast: Bool) -> Bool {
    beginImplicitly()
    return session.transaction?.beginStatement(isLast: isLast) ?? false
  }

  /// Those of the running transaction, or else of the next one.
  package var modes: TransactionModes { session.transaction?.machine.modes ?? defaultModes }

  private var defaultModes: TransactionModes {
    var modes = session.statementSettings.transactionModes
    modes.isolation = inDialect(modes.isolation)
    return modes
  }

  private func inDialect(_ level: Isolation) -> Isolation {
    level == .repeatableRead && session.dialect.writesNewestRows ? .innoDBRepeatableRead : level
  }

  package func makeTransaction(atMicroseconds start: Int64? = nil) -> SessionTransaction {
    session.renewEpoch()
    let now = start ?? session.services.now
    let transaction = SessionTransaction(
      id: session.transactionName(), defaultModes, startMicroseconds: now,
      number: session.services.names.nextNumber(atMicroseconds: now))
    transaction.replicaReading = session.statementSettings.replicaReading
    return transaction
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
    block.beginBlock()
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
  package static func isolation(_ name: String) throws(SQLError) -> Isolation {
    guard let level = Isolation(name: name.lowercased()) else {
      throw SQLError(.invalidParameterValue, "invalid value for parameter \"transaction_isolation\": \"\(name)\"")
    }
    return level
  }

  package static let failedBlock = SQLError(
    .inFailedSQLTransaction, "current transaction is aborted, commands ignored until end of transaction block")

  /// In a failed block, throws 25P02 for everything except the end of the block or ROLLBACK TO.
  package func refuseWhereFailed(_ tree: Statement) throws(SQLError) {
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

  /// Rolls back rows and definitions, without waiting.
  package func rollback(_ transaction: SessionTransaction) {
    rollback(transaction, on: transaction.abort())
    guard let definitions = transaction.definitions.take() else { return }
    transaction.abandoning = session.services.coordinator.abandon(definitions.id)
  }

  package func rollback(_ transaction: SessionTransaction, on shards: [ShardID]) {
    for shard in shards { session.services.shards.rollback(transaction.id, on: shard) }
  }

  /// Waits for a commit in two phases, which goes on if the statement is stopped.
  package func awaitCommit(
    on written: Set<ShardID>, _ scope: StatementScope, _ commit: @escaping @LoopActor () async throws(SQLError) -> Void
  ) async throws(SQLError) {
    session.epoch.commitSent()
    let answer = await scope.cancellation.answer(graceMilliseconds: CancellationScope.graceMilliseconds) {
      [self] () async -> Result<Void, SQLError> in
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
  package func confirmCommit(_ id: [UInt8], on shard: ShardID, sent: ShardReader?, _ scope: StatementScope)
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
  package func commitError(_ failure: ShardFailure, shard: ShardID) -> SQLError {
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
}

extension SQLNotice {
  package static let definitionsStay = SQLNotice.warning(
    .warning, "definitions are not undone by ROLLBACK",
    detail: "Some DDL, such as that on roles and databases, takes effect at once.")
}
