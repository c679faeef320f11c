import AdvisoryLocking
import EventLoop
import LocalSQL
import LoopPeers
import Metadata
import NameLookup
import PreparedStatements
import RowStreams
import SQLPlan
import SQLRoutines
import SQLTree
import SQLTypes
import SessionModel
import Settings
import ShardClient
import StorageModel
import SystemCatalog
import TableLocking

/// A client's session, independent of its protocol. It holds the state between statements and takes each statement from
/// its text to its result. The work is done by types with one job each: `plans`, `runner`, `transactions`,
/// `settingCommands`, `catalog`, `expressions`, and the node's `DefinitionRunner`.
///
/// Confined to the loop. The protocol's session makes one call at a time, except for `cancel` and `close`.
@LoopActor
package final class ComputeSession: SessionBackend, CatalogUser {
  package let services: ExecutionServices
  package var dialect: any Dialect
  /// The authenticated role.
  package let login: RoleDefinition
  /// The role in whose name statements run: see SET ROLE.
  package private(set) var user: String
  package private(set) var roleID: ObjectID
  package var isSuperuser: Bool {
    let index = services.metadata.catalogIndex
    if knownSuperuser.index != index || knownSuperuser.role != roleID {
      knownSuperuser = (index, roleID, services.metadata.image.roles[roleID]?.isSuperuser == true)
    }
    return knownSuperuser.value
  }
  private var knownSuperuser: (index: UInt64, role: ObjectID?, value: Bool) = (0, nil, false)
  /// The tables whose changes subscribers can apply, as of an index of the catalog.
  var identified: (index: UInt64, updated: Set<ObjectID>, deleted: Set<ObjectID>) = (0, [], [])
  package var knownPrivileges: KnownPrivileges = (nil, nil, [:])
  package let database: String
  package let databaseID: ObjectID
  /// The same, nil for the first database, as schemas have it.
  package var otherDatabaseID: ObjectID? { databaseID == WellKnown.firstDatabase ? nil : databaseID }
  /// The session as the metadata log knows it.
  package let reference: SessionReference
  package let epoch: SessionEpoch
  /// It has logged in while the loop was fenced, perhaps against an old catalog. So it never runs a statement.
  var hasStaleLogin = false
  package var temporary = TemporaryObjects() {
    didSet {
      cachedInfo = nil
      conversionIndex = nil
      seenCatalog = SeenCatalog()
    }
  }
  var seenCatalog = SeenCatalog()
  package weak var client: (any SessionClient)?
  /// MySQL's `foreign_key_checks`.
  package var checksForeignKeys = true
  /// The materialized view that the running statement fills.
  package var filledView: ObjectID?
  package var settings = SessionSettings() {
    didSet {
      cachedInfo = nil
      (cachedFormats, cachedShardSettings) = (nil, nil)
      statementSettings = StatementSettings(settings)
      settingsVersion += 1
      followRole()
      conversionIndex = nil
    }
  }
  /// The role outside of SECURITY DEFINER functions. It keeps its id, because a new role may take a dropped one's name.
  private var ownRole: (name: String, id: ObjectID)
  private var definer: String?
  package private(set) var statementSettings = StatementSettings(SessionSettings())
  private var settingsVersion: UInt64 = 0
  /// Changes whenever the search path or the role may have changed.
  private(set) var contextVersion: UInt64 = 0
  private var cachedInfo: SessionInfo? { didSet { contextVersion += 1 } }
  private var cachedFormats: ValueFormats?
  private var cachedShardSettings: ShardSession.Settings?
  private var cachedConversion = ConversionContext.standard
  /// The index of the catalog that it knows; nil if it is out of date.
  private var conversionIndex: UInt64?
  private var conversionVersion: UInt64 = 0

  /// The current transaction, implicit or a block.
  package var transaction: SessionTransaction? {
    didSet {
      if (oldValue == nil) == (transaction == nil) { return }
      if transaction == nil { services.counter.gaveBack(.transaction) } else { services.counter.took(.transaction) }
      if transaction == nil, !unheard.isEmpty, channelsBeforeCommit == nil { notifications.deliver() }
    }
  }
  package var commitProgress = CommitProgress.notSent
  /// Remaining statements of a query of several. They run in one transaction, as in a block.
  var statementsLeft = 0
  /// Set by MySQL's dialect.
  package var valueWarnings: ValueWarnings? { didSet { conversionIndex = nil } }
  /// The rows that the last INSERT has not written, because others were in their way.
  package var skippedRows = 0
  /// So many of its next writes on several shards go to one after another: see `ShardWrites`.
  var orderedWrites = 0
  /// Whether the running statement shares its transaction with others.
  package var isInBlock: Bool {
    transaction.map { $0.isBlock || $0.definesInPipeline } == true || statementsLeft > 0 || routines.depth > 0
  }
  package var routines = RoutineState()
  /// LISTEN, and the notifications that wait for the end of the transaction.
  var channels: Set<ExactText> = []
  /// Set while a LISTEN commits, when `channels` already has the new ones.
  var channelsBeforeCommit: Set<ExactText>?
  var unheard: [(pid: Int32, item: Notification)] = []
  /// Ends when other loops have the session's last notifications.
  var lastDelivery: Task<Void, Never>?

  /// The definition that runs, for errors: `CREATE TABLE`.
  package var definitionName = ""
  /// The same for the metadata log.
  package var definitionStatement: SchemaStatement?
  /// The transaction whose definitions were last in the way.
  var holder: GlobalTransactionID?

  /// Statements made by PREPARE.
  package var prepared: [ExactText: PreparedCommand] = [:]
  /// Open cursors of SQL, by name.
  package var cursors: [ExactText: SessionCursor] = [:]
  package var sequences = SessionSequences()
  var activity = SessionActivity()
  /// The scope of the running statement.
  package var scope: StatementScope?
  package private(set) var isClosed = false
  var onClose: (@LoopActor () -> Void)?
  /// Avoids parsing the same text several times in a row.
  var lastRead = LastRead()
  /// SQL functions of the local SQLite that call the session.
  private lazy var functions = SessionFunctions(self)
  package let tableLocks: SessionTableLocks
  /// Made with the first lock.
  private var knownAdvisoryLocks: AdvisoryLocks?
  package var advisoryLocks: AdvisoryLocks {
    if let knownAdvisoryLocks { return knownAdvisoryLocks }
    let locks = AdvisoryLocks(self, services.advisoryLocks)
    knownAdvisoryLocks = locks
    return locks
  }
  /// nil if the session has never had any.
  var usedAdvisoryLocks: AdvisoryLocks? { knownAdvisoryLocks }
  /// When the running statement began: microseconds since 2000-01-01 UTC.
  package var statementMicroseconds: Int64 = 0

  package init(
    services: ExecutionServices, dialect: any Dialect, role: RoleDefinition, database: DatabaseDefinition,
    client: any SessionClient
  ) {
    self.services = services
    self.dialect = dialect
    user = role.name
    roleID = role.id
    (login, ownRole) = (role, (role.name, role.id))
    self.database = database.name
    databaseID = database.id
    reference = services.nextSession()
    epoch = SessionEpoch(services.loop.membership.current)
    tableLocks = SessionTableLocks(reference, epoch, services.loop)
    self.client = client
  }

  private func followRole() {
    // A dropped role gets id 0, which has only the privileges of PUBLIC.
    func id(of role: String) -> ObjectID { image.role(named: role)?.id ?? ObjectID(rawValue: 0) }
    if case let name = settings.role ?? settings.sessionUser ?? login.name, name != ownRole.name {
      ownRole = (name, name == login.name ? login.id : id(of: name))
    }
    let formerDefiner = exchange(&definer, with: settings.definer)
    guard let definer else { return (user, roleID) = ownRole }
    if definer != formerDefiner { (user, roleID) = (definer, id(of: definer)) }
  }

  // MARK: SessionBackend

  package var transactionStatus: TransactionStatus {
    guard let transaction, transaction.isBlock else { return .idle }
    return transaction.hasFailed ? .failed : .inTransaction
  }

  package var isInTransaction: Bool { transaction != nil }

  package func splitStatements(_ sql: String) async throws(SQLError) -> [StatementText] {
    statementsLeft = 0
    let texts = try await plans.split(sql)
    if texts.count > 1 { statementsLeft = texts.count }
    return texts
  }

  package func knownStatement(_ sql: String) -> (any ParsedStatement)? {
    statementsLeft = 0
    return plans.known(sql)
  }

  package func parse(_ sql: String, parameterTypes: [UInt32]) async throws(SQLError) -> any ParsedStatement {
    if !isServed, transaction == nil { try await awaitEpoch() }
    defer { tieLocksToTransaction() }
    return try await plans.command(sql, declaredTypes: parameterTypes) as PreparedCommand
  }

  package func execute(
    _ statement: any ParsedStatement, parameters: [StoredValue], endsTransaction: Bool
  ) async throws(SQLError) -> StatementResult {
    guard let command = statement as? PreparedCommand else {
      throw SQLError(.internalError, "a statement of another session")
    }
    guard let tree = command.tree else { return .empty }
    try transactions.refuseWhereFailed(tree)
    let begun = scope?.rest == nil ? nil : scope
    // COMMIT and ROLLBACK must be able to end a transaction whose epoch has ended.
    if begun == nil, !isServed, transaction == nil || command.kind != .transaction { try await awaitEpoch() }
    if begun == nil { try admitStatement() }
    defer { tieLocksToTransaction() }
    (routines.mayCommit, routines.hasCommitted) = (tree.runsProcedure && !isInBlock, false)
    let scope = begun ?? newScope()
    self.scope = scope
    if begun == nil { began(command, parameters, scope) }
    // A statement that is a transaction of its own is repeated if a move has ended it: the client has seen nothing yet.
    var repeats =
      (transaction == nil || begun != nil && !isInBlock) && endsTransaction
        && ([.select, .insert, .update, .delete].contains(command.kind) || tree.runsProcedure) ? 3 : 0
    let start = AttemptStart(self)
    while true {
      do {
        let result = try await run(command, tree, parameters, scope, endsTransaction: endsTransaction)
        if endsTransaction { try await commit(with: result) }
        if statementsLeft > 0 { statementsLeft -= 1 }
        if case .done(let outcome) = result { scope.run?.outcome = outcome }
        if !result.isUnderWay { finish(scope) }
        return result
      } catch {
        guard repeats > 0, !routines.hasCommitted, error.cause == .tableMoved, (try? await start.restore()) != nil
        else {
          finish(scope)
          throw scope.reason(for: error)
        }
        repeats -= 1
        await transactions.failed()
      }
    }
  }

  /// Table locks end with a transaction. Parsing and EXPLAIN take some without one, and a definition keeps some after it has
  /// committed by itself.
  private func tieLocksToTransaction() { if tableLocks.mark > tableLocks.kept { transactions.beginImplicitly() } }

  /// The checks and the fresh state with which each statement begins, also on the short path.
  func admitStatement() throws(SQLError) {
    try knownAdvisoryLocks?.check()
    knownAdvisoryLocks?.statementBegan()
    statementMicroseconds = services.now
    (sequences.firstOfStatement, sequences.givenInStatement) = (nil, nil)
    commitProgress = .notSent
  }

  package func commitImplicitTransaction() async throws(SQLError) { try await transactions.commitImplicitTransaction() }

  package var hasCommittedEarly: Bool { transaction?.followsEarlyCommit == true && transaction?.isBlock == false }

  package func commitsAtOnce() -> Bool { transactions.commitsAtOnce() }

  package func transactionFailed() async { await transactions.failed() }

  package func cancel() { scope?.cancellation.cancel() }

  package func close() {
    guard !isClosed else { return }
    isClosed = true
    onClose?()
    scope?.cancellation.stop(SQLError(.adminShutdown, "the client has gone"))
    dropRest()
    scope = nil
    // Does not wait for the shards.
    if let transaction { transactions.release(transaction, after: nil) }
    cursorCommands.closeAll()
    knownAdvisoryLocks?.end()
    tableLocks.end()
    temporaryObjects.end()
    prepared = [:]
  }

  // MARK: Running

  /// Commits an implicit transaction after its last statement, before the client is told that the statement succeeded.
  /// If rows are still to be read, `ResultRows` commits after the last one, because reading can still fail.
  private func commit(with result: StatementResult) async throws(SQLError) {
    guard let transaction, !transaction.isBlock, !transaction.shards.written.isEmpty || commitProgress == .confirmed
    else {
      return
    }
    switch result {
    case .copyIn: return
    case .rows(let source), .copyOut(let source, _):
      if let rows = source as? ResultRows, !rows.isInMemory {
        rows.commitsAtEnd = true
        return
      }
    case .empty, .done: break
    }
    try await commitImplicitTransaction()
    if let scope { settle(scope) }
  }

  func run(
    _ command: PreparedCommand, _ tree: Statement, _ parameters: [StoredValue], _ scope: StatementScope,
    endsTransaction: Bool
  ) async throws(SQLError) -> StatementResult {
    if temporary.isOverdue { try await temporaryObjects.catchUp(before: tree) }
    if tree.beginsWithSnapshot {
      try await transactions.takeUtilitySnapshot(scope, isLast: endsTransaction && !tree.runsProcedure)
    }
    switch tree {
    case .select, .insert, .update, .delete, .merge, .call:
      return try await runner.result(of: command, parameters, scope, endsTransaction: endsTransaction)
    case .block(let text):
      transactions.beginStatement(isLast: endsTransaction)
      try await interpreting { try $0.run(block: text) }
      return .done(.command("DO"))
    case .listen, .unlisten, .notify: return .done(.command(try notifications.run(tree)))
    case .transaction(let statement):
      guard let rest = scope.rest.take() else { return .done(.command(try await transactions.run(statement))) }
      // Also if the statement was stopped: the commit may have happened.
      do { return try await rest() } catch {
        guard case .failed(let failure) = error else {
          throw SQLError(.internalError, "a commit has no plan to repeat")
        }
        throw failure
      }
    case .copy(let statement):
      return try await services.utilities.copy(statement, command, scope, in: self, endsTransaction: endsTransaction)
    case .explain(let inner, let options):
      return try await services.utilities.explain(
        inner, options, command, parameters, scope, in: self, endsTransaction: endsTransaction)
    case .prepare, .execute, .deallocate:
      return try await preparedStatements.run(tree, command, scope, endsTransaction: endsTransaction)
    case .cursor(let statement):
      transactions.beginImplicitly()
      transaction?.machine.beginStatement(isLast: true)
      return try await cursorCommands.run(statement, command, parameters, scope)
    case .set, .reset, .setTransaction, .resetAll:
      // Later statements of the query or pipeline share this transaction: they see SET LOCAL, and their failure undoes SET.
      if !endsTransaction { transactions.beginImplicitly() }
      return try await settingCommands.run(tree, scope)
    case .show, .discard: return try await settingCommands.run(tree, scope)
    case .lockTables(let names, let mode, let isNoWait):
      transactions.beginImplicitly()
      let mode = TableLock.Mode(rawValue: mode) ?? .accessExclusive
      try await lockCommands.lockTables(names, mode: mode, isNoWait: isNoWait, text: command.text)
      return .done(.command("LOCK TABLE"))
    case .maintenance(let name): return .done(.command(name))
    case .analyze(let names):
      try await services.maintenance.analyze(catalog.maintainedTables(names, "analyze", text: command.text), in: self)
      return .done(.command("ANALYZE"))
    case .vacuum(let names, let isFull, let analyzes):
      // Earlier statements of a pipeline may hold locks, for which the copy would wait.
      guard !isInBlock, transaction?.shards.written.isEmpty != false else {
        throw SQLError(.activeSQLTransaction, "VACUUM cannot run inside a transaction block")
      }
      let tables = try catalog.maintainedTables(names, "vacuum", text: command.text)
      try await services.maintenance.vacuum(tables, isFull: isFull, in: self)
      if analyzes { try await services.maintenance.analyze(tables, in: self) }
      return .done(.command("VACUUM"))
    case .unsupported(let name, let location):
      throw SQLError(
        .featureNotSupported, "\(name) is not supported", position: command.text.characterPosition(of: location))
    default:
      transactions.beginImplicitly()
      if !endsTransaction { transaction?.machine.expectSeveralSteps() }
      return .done(.command(try await define(tree, command, scope)))
    }
  }

  private func define(_ tree: Statement, _ command: PreparedCommand, _ scope: StatementScope) async throws(SQLError)
    -> String
  {
    let tag = try await services.definitions.run(tree, command, scope, in: self)
    // Not earlier: DDL would fail with 40001 whenever a writer that it has waited for commits.
    if transaction != nil { try await transactions.takeUtilitySnapshot(scope, isLast: true) }
    return tag
  }

  /// The result of the running statement.
  package func rows(
    _ columns: [ResultColumn], _ source: any BatchSource, _ scope: StatementScope,
    outcome: @escaping @Sendable (Int) -> StatementOutcome
  ) -> any RowSource {
    ResultRows(columns: columns, source: source, scope: scope, session: self, outcome: outcome)
  }

  /// Sends a notice unless `client_min_messages` suppresses it.
  package func report(_ notice: SQLNotice) {
    let threshold =
      switch settings.known("client_min_messages") {
      case "error": 4
      case "warning": 3
      case "notice": 2
      case "log": 1
      default: 0
      }
    let level =
      switch notice.severity {
      case .debug: 0
      case .log: 1
      case .notice: 2
      case .warning: 3
      // INFO is always sent.
      case .info, .error, .fatal, .panic: 9
      }
    if level >= threshold { client?.report(notice) }
  }
}

// MARK: What statements depend on

extension ComputeSession {
  /// A name for a transaction on the shards.
  func transactionName() -> [UInt8] {
    activity.lastName = knownAdvisoryLocks?.transactionName() ?? services.names.next()
    return activity.lastName ?? []
  }

  /// The catalog, with what the running transaction block has defined.
  package var image: Image {
    let log = services.metadata.image
    guard let definitions = transaction?.definitions else { return visible(log) }
    return visible(definitions.image(log))
  }

  /// Whether the session sees another catalog than others, so that it cannot share plans.
  package var hasOwnCatalog: Bool { transaction?.definitions != nil }

  package var sharedCatalogIndex: UInt64? { hasOwnCatalog ? nil : services.metadata.catalogIndex }

  package var catalog: CatalogLookup { CatalogLookup(self) }

  /// The session's state as planning needs it.
  package var info: SessionInfo {
    if let cachedInfo { return cachedInfo }
    var info = SessionInfo(
      user: user, database: database, searchPath: searchPath.map { $0 == "$user" ? user : $0 },
      processID: client?.processID ?? 0,
      timeZone: settings.known("TimeZone"), settings: settings.all)
    info.timeZones = TimeZoneSource { TimeZones.found($0) }
    cachedInfo = info
    return info
  }

  /// That of `info`, without a copy of the rest.
  var plannedSearchPath: [String] { cachedInfo?.searchPath ?? info.searchPath }

  /// The settings that affect how values are printed.
  var formats: ValueFormats {
    if let cachedFormats { return cachedFormats }
    let formats = ValueFormats(info.settings)
    cachedFormats = formats
    return formats
  }

  package var conversionContext: ConversionContext {
    var (context, version) = (cachedConversion, conversionVersion)
    update(&context, &version)
    return context
  }

  package func update(_ context: inout ConversionContext, _ version: inout UInt64) {
    let index = sharedCatalogIndex
    if index == nil || index != conversionIndex {
      cachedConversion = CatalogNames(image: image, session: info).conversion(
        transactionTimeMicroseconds: 0, formats: formats)
      cachedConversion.warn = valueWarnings?.add
      (conversionIndex, conversionVersion) = (index, conversionVersion + 1)
    }
    if version != conversionVersion { (context, version) = (cachedConversion, conversionVersion) }
    context.transactionTimestamp = transactionMicroseconds
  }

  var moment: BriefExpressions.Moment { (conversionContext, statementMicroseconds) }

  /// The result of now(): microseconds since 2000-01-01 UTC.
  var transactionMicroseconds: Int64 { transaction?.startMicroseconds ?? statementMicroseconds }

  /// The session's state for functions that run on shards.
  package var shardSession: ShardSession {
    if cachedShardSettings?.epoch != epoch.number { cachedShardSettings = nil }
    let shared =
      cachedShardSettings
      ?? ShardSession.Settings(
        timeZone: info.timeZone, user: user,
        sessionUser: settings.role != nil || settings.isInFunction ? settings.sessionUser ?? "" : "",
        database: database,
        formats: formats, workMemoryBytes: statementSettings.workMemoryBytes, epoch: epoch.number)
    cachedShardSettings = shared
    return ShardSession(
      transactionTimeMicroseconds: transactionMicroseconds, statementTimeMicroseconds: statementMicroseconds, shared)
  }

  /// The catalog as the session's statements read it.
  package var catalogView: CatalogView { CatalogView(image: image, session: info, parse: CatalogText.parse) }

  /// The session's state for functions that run in the compute node's SQLite.
  package var localContext: LocalContext {
    let catalog = catalogView
    let schemas = settings.searchPath.map { $0 == "$user" ? user : $0 }.filter {
      catalog.image.schema(named: $0) != nil
    }
    var context = LocalContext(
      catalog: catalog, functions: functions, sessionUser: settings.sessionUser ?? user, currentSchemas: schemas,
      transactionTimeMicroseconds: transactionMicroseconds, statementTimeMicroseconds: statementMicroseconds,
      transactionNumber: transaction?.number ?? 0)
    context.stamp = stamp
    context.warnings = valueWarnings
    context.workMemoryBytes = statementSettings.workMemoryBytes
    return context
  }

  /// Makes a waiting interpreter read the session again: another statement has run, at another time.
  func noteNewContext() { settingsVersion += 1 }

  /// Changes when `localContext` does.
  var stamp: UInt64 { settingsVersion &+ services.metadata.catalogIndex &+ UInt64(transaction?.number ?? 0) }

  /// How long the client may be silent now, and the error when that time is over.
  package var idleLimit: (milliseconds: Int, error: SQLError)? {
    let isOpen = transactionStatus != .idle
    let limit = isOpen ? statementSettings.idleInTransactionMilliseconds : statementSettings.idleMilliseconds
    guard limit > 0 else { return nil }
    return (
      limit,
      isOpen
        ? SQLError(
          SQLState(rawValue: "25P03"), "terminating connection due to idle-in-transaction timeout")
        : SQLError(SQLState(rawValue: "57P05"), "terminating connection due to idle-session timeout")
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
