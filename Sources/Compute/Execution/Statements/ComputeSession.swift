import CatalogWrites
import Cursors
import EventLoop
import Metadata
import PlanAdmission
import Planning
import PreparedStatements
import Queries
import Running
import SQLTree
import SQLTypes
import SessionCommands
import SessionCore
import SessionModel
import TableLocking
import TransactionEnd
import TransactionSteps
import WriteRequests
import Writes

/// A client's session, independent of its protocol. It assembles the types that do the work, each with those that it uses, and passes
/// each statement to one of them.
///
/// Confined to the loop. The protocol's session makes one call at a time, except for `cancel` and `close`.
@LoopActor
package final class ComputeSession: SessionBackend {
  package let host: SessionHost
  package let state: SessionState
  package let cursors: OpenCursors
  package let transactions: TransactionControl
  package let lockCommands: TableLockCommands
  package let admission: Admission
  package let plans: StatementPlans
  package let expressions: ExpressionEvaluation
  package let writer: ShardWriter
  package let queries: QueryExecution
  package let writes: WriteExecution
  package let catalogWriter: CatalogWriter
  let notifications: Notifications
  package let transactionCommands: TransactionCommands
  package let runner: StatementRunner
  private let functions = SessionFunctions()
  var onClose: (@LoopActor () -> Void)?

  package init(
    host: SessionHost, dialect: any Dialect, role: RoleDefinition, database: DatabaseDefinition,
    client: any SessionClient
  ) {
    self.host = host
    state = SessionState(
      services: host.services, dialect: dialect, role: role, database: database, client: client, functions: functions)
    cursors = OpenCursors(state)
    transactions = TransactionControl(state, cursors)
    lockCommands = TableLockCommands(state)
    admission = Admission(state, transactions, lockCommands, cursors)
    plans = StatementPlans(state, transactions, lockCommands, cursors)
    expressions = ExpressionEvaluation(state, admission)
    writer = ShardWriter(state, transactions, admission)
    queries = QueryEngine(state, transactions, admission, expressions, writer, functions).queries
    writes = WriteExecution(state, transactions, lockCommands, admission, plans, expressions, queries, writer)
    catalogWriter = CatalogWriter(state, transactions, lockCommands, writer)
    notifications = Notifications(state, transactions)
    transactionCommands = TransactionCommands(state, transactions, cursors, writes, catalogWriter, notifications)
    runner = StatementRunner(
      state, transactions, cursors, lockCommands, admission, plans, expressions, queries, writer, writes,
      transactionCommands,
      StatementLog(state, plans) { host.maintenance.count($0, in: $1) })
    functions.session = self
  }

  deinit { functions.session = nil }

  package var settingCommands: SettingCommands { SettingCommands(runner) }
  package var preparedStatements: PreparedStatementCommands { PreparedStatementCommands(runner) }

  // MARK: SessionBackend

  package var ruleResults: [RuleResult]? {
    get { state.routines.ruleResults }
    set { state.routines.ruleResults = newValue }
  }

  package var transactionStatus: TransactionStatus {
    guard let transaction, transaction.isBlock else { return .idle }
    return transaction.hasFailed ? .failed : .inTransaction
  }

  package var isInTransaction: Bool { transaction != nil }

  package func splitStatements(_ sql: String) async throws(SQLError) -> [StatementText] {
    state.statementsLeft = 0
    let texts = try await plans.split(sql)
    if texts.count > 1 { state.statementsLeft = texts.count }
    return texts
  }

  package func knownStatement(_ sql: String) -> (any ParsedStatement)? {
    state.statementsLeft = 0
    return plans.known(sql)
  }

  package func parse(_ sql: String, parameterTypes: [UInt32]) async throws(SQLError) -> any ParsedStatement {
    if !state.isServed, transaction == nil { try await state.awaitEpoch() }
    defer { tieLocksToTransaction() }
    let command: PreparedCommand = try await plans.command(sql, declaredTypes: parameterTypes)
    (command.preparedMicroseconds, command.preparedInTransaction) = (services.now, state.endedTransactions)
    return command
  }

  package func execute(
    _ statement: any ParsedStatement, parameters: [StoredValue], endsTransaction: Bool
  ) async throws(SQLError) -> StatementResult {
    guard let command = statement as? PreparedCommand else {
      throw SQLError(.internalError, "a statement of another session")
    }
    guard let tree = command.tree else { return .empty }
    try transactions.refuseWhereFailed(tree)
    let begun = state.scope?.rest == nil ? nil : state.scope
    // COMMIT and ROLLBACK must be able to end a transaction whose epoch has ended.
    if begun == nil, !state.isServed, transaction == nil || command.kind != .transaction {
      try await state.awaitEpoch()
    }
    if begun == nil { try state.admitStatement() }
    defer { tieLocksToTransaction() }
    (state.routines.mayCommit, state.routines.hasCommitted) = (tree.runsProcedure && !state.isInBlock, false)
    let scope = begun ?? state.begin(command, parameters)
    // A statement that is a transaction of its own is repeated if the cluster has ended it: the client has seen nothing yet.
    var repeats =
      (transaction == nil || begun != nil && !state.isInBlock) && endsTransaction
        && ([.select, .insert, .update, .delete].contains(command.kind) || tree.runsProcedure) ? 3 : 0
    let (start, notices) = (AttemptStart(state), state.routines.notices)
    while true {
      do {
        let result = try await run(command, tree, parameters, scope, endsTransaction: endsTransaction)
        if endsTransaction { try await runner.commit(with: result) }
        if state.statementsLeft > 0 { state.statementsLeft -= 1 }
        if case .done(let outcome) = result { scope.run?.outcome = outcome }
        if !result.isUnderWay { runner.finish(scope) }
        return result
      } catch {
        guard repeats > 0, !state.routines.hasCommitted, error.isCausedByCluster, (try? await start.restore()) != nil
        else {
          runner.finish(scope)
          throw scope.reason(for: error)
        }
        repeats -= 1
        await transactionCommands.failed()
        if state.routines.notices == notices { state.giveBackStatementValues() }
      }
    }
  }

  /// Table locks end with a transaction. Parsing and EXPLAIN take some without one, and a definition keeps some after it has
  /// committed by itself.
  private func tieLocksToTransaction() {
    if state.tableLocks.mark > state.tableLocks.kept { transactions.beginImplicitly() }
  }

  package func runShort(
    _ statement: any ParsedStatement, parameters: [StoredValue], endsTransaction: Bool,
    then: @escaping @LoopActor (ShortAnswer) -> Void
  ) -> ShortAnswer? {
    runner.runShort(statement, parameters: parameters, endsTransaction: endsTransaction, then: then)
  }

  package func runsTogether(_ statement: any ParsedStatement) -> Bool {
    // The audit has a line for each run.
    PipelinedWrites(statement, runner) != nil && state.currentAudit == nil && cursors.occupant == nil
  }

  package func audit(refusal: SQLError, in text: String?) { state.currentAudit?.refused(refusal.message, in: text) }

  package func executeTogether(_ statement: any ParsedStatement, runs: [[StoredValue]]) async throws(SQLError)
    -> [ShortAnswer]?
  {
    try await runner.executeTogether(statement, runs: runs)
  }

  package var conversionContext: ConversionContext { state.conversionContext }

  package func update(_ context: inout ConversionContext, _ version: inout UInt64) { state.update(&context, &version) }

  package func cursorColumns(_ name: String) -> [ResultColumn]? { cursors.byName[name]?.columns }

  package var hasCursors: Bool { !cursors.byName.isEmpty }

  package var commitProgress: CommitProgress {
    get { state.commitProgress }
    set { state.commitProgress = newValue }
  }

  package func commitImplicitTransaction() async throws(SQLError) {
    try await transactionCommands.commitImplicitTransaction()
  }

  package var hasCommittedEarly: Bool { transaction?.followsEarlyCommit == true && transaction?.isBlock == false }

  package func commitsAtOnce() -> Bool { transactionCommands.commitsAtOnce() }

  package func transactionFailed() async { await transactionCommands.failed() }

  package func cancel() { state.scope?.cancellation.cancel() }

  package func close() {
    guard !state.isClosed else { return }
    state.isClosed = true
    onClose?()
    state.scope?.cancellation.stop(SQLError(.adminShutdown, "the client has gone"))
    runner.dropRest()
    state.scope = nil
    // Does not wait for the shards.
    if let transaction { transactionCommands.release(transaction, after: nil) }
    cursors.closeAll()
    state.usedAdvisoryLocks?.end()
    state.tableLocks.end()
    temporaryObjects.end()
    plans.prepared = [:]
    state.client = nil
  }

  // MARK: Running

  func run(
    _ command: PreparedCommand, _ tree: Statement, _ parameters: [StoredValue], _ scope: StatementScope,
    endsTransaction: Bool
  ) async throws(SQLError) -> StatementResult {
    if cursors.occupant != nil { try await cursors.makeRoom(for: tree, scope) }
    if state.temporary.isOverdue { try await temporaryObjects.catchUp(before: tree) }
    if tree.beginsWithSnapshot {
      try await transactions.takeUtilitySnapshot(scope, isLast: endsTransaction && !tree.runsProcedure)
    }
    switch tree {
    case .select, .insert, .update, .delete, .merge, .call:
      return try await runner.result(of: command, parameters, scope, endsTransaction: endsTransaction)
    case .block(let text):
      transactions.beginStatement(isLast: endsTransaction)
      try await state.interpreting { try $0.run(block: text) }
      return .done(.command("DO"))
    case .listen, .unlisten, .notify: return .done(.command(try notifications.run(tree)))
    case .transaction(let statement):
      guard let rest = scope.rest.take() else { return .done(.command(try await transactionCommands.run(statement))) }
      // Also if the statement was stopped: the commit may have happened.
      do { return try await rest() } catch {
        guard case .failed(let failure) = error else {
          throw SQLError(.internalError, "a commit has no plan to repeat")
        }
        throw failure
      }
    case .copy(let statement):
      return try await host.utilities.copy(statement, command, scope, in: self, endsTransaction: endsTransaction)
    case .explain(let inner, let options):
      return try await host.utilities.explain(
        inner, options, command, parameters, scope, in: self, endsTransaction: endsTransaction)
    case .prepare, .execute, .deallocate:
      return try await preparedStatements.run(tree, command, scope, endsTransaction: endsTransaction)
    case .cursor(let statement):
      transactions.beginImplicitly()
      transaction?.machine.beginStatement(isLast: true)
      return try await CursorCommands(runner).run(statement, command, parameters, scope)
    case .set, .reset, .setTransaction, .resetAll:
      // Later statements of the query or pipeline share this transaction: they see SET LOCAL, and their failure undoes SET.
      if !endsTransaction { transactions.beginImplicitly() }
      return try await settingCommands.run(tree, scope)
    case .show, .discard: return try await settingCommands.run(tree, scope)
    case .lockTables(let names, let mode, let isNoWait):
      transactions.beginImplicitly()
      let mode = TableLock.Mode(rawValue: mode) ?? .accessExclusive
      try await LockCommand(state, lockCommands, writer).run(names, mode: mode, isNoWait: isNoWait, text: command.text)
      return .done(.command("LOCK TABLE"))
    case .maintenance(let name): return .done(.command(name))
    case .analyze(let names):
      try await host.maintenance.analyze(catalog.maintainedTables(names, "analyze", text: command.text), in: self)
      return .done(.command("ANALYZE"))
    case .vacuum(let names, let isFull, let analyzes):
      // Earlier statements of a pipeline may hold locks, for which the copy would wait.
      guard !state.isInBlock, transaction?.shards.written.isEmpty != false else {
        throw SQLError(.activeSQLTransaction, "VACUUM cannot run inside a transaction block")
      }
      let tables = try catalog.maintainedTables(names, "vacuum", text: command.text)
      try await host.maintenance.maintain(tables, isFull ? .vacuumFull : .vacuum, in: self)
      if analyzes { try await host.maintenance.analyze(tables, in: self) }
      return .done(.command("VACUUM"))
    case .unsupported(let name, let location):
      throw SQLError(
        .featureNotSupported, "\(name) is not supported", position: command.text.characterPosition(of: location))
    default:
      transactions.beginImplicitly()
      if !endsTransaction { transaction?.machine.expectSeveralSteps() }
      return try await define(tree, command, scope, isLast: endsTransaction)
    }
  }

  private func define(_ tree: Statement, _ command: PreparedCommand, _ scope: StatementScope, isLast: Bool)
    async throws(SQLError)
    -> StatementResult
  {
    let tag = try await transactions.defining(tree, isLast: isLast, scope) { () throws(SQLError) in
      try await host.definitions.run(tree, command, scope, in: self)
    }
    return .done(.command(tag))
  }

  /// How long the client may be silent now, and the error when that time is over.
  package var idleLimit: (milliseconds: Int, error: SQLError)? {
    let isOpen = transactionStatus != .idle
    let limit =
      isOpen ? state.statementSettings.idleInTransactionMilliseconds : state.statementSettings.idleMilliseconds
    guard limit > 0 else { return nil }
    return (
      limit,
      isOpen
        ? SQLError(
          .idleInTransactionTimeout, "terminating connection due to idle-in-transaction timeout")
        : SQLError(.idleSessionTimeout, "terminating connection due to idle-session timeout")
    )
  }
}

extension StatementResult {
  /// Whether rows are still to be sent or received.
  fileprivate var isUnderWay: Bool {
    switch self {
    case .rows, .copyOut, .copyIn: true
    case .empty, .done: false
    }
  }
}
