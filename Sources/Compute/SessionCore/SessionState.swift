import CatalogAccess
import AdvisoryLocking
import EventLoop
import LocalSQL
import LoopPeers
import Metadata
import NameLookup
import SQLPlanner
import SQLTypes
import SessionModel
import Settings
import ShardClient
import StorageModel
import SystemCatalog

/// What all steps of a session's statements share: its role, settings and view of the catalog, its transaction and locks, and the
/// running statement. It runs nothing itself, and leads to nothing that does.
@LoopActor
package final class SessionState: CatalogUser {
  package let services: ExecutionServices
  package var dialect: any Dialect
  /// The authenticated role.
  package let login: RoleDefinition
  /// Set if no client has logged in, and the node only uses that role's privileges.
  package var task: ClusterTask?
  /// Set if it writes the new database of CREATE DATABASE … TEMPLATE.
  package var fillsDatabaseCopy = false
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
  package var knownPrivileges: KnownPrivileges = (nil, nil, [:])
  package let database: String
  package let databaseID: ObjectID
  /// The same, nil for the first database, as schemas have it.
  package var otherDatabaseID: ObjectID? { databaseID == WellKnown.firstDatabase ? nil : databaseID }
  /// The session as the metadata log knows it.
  package let reference: SessionReference
  package let epoch: SessionEpoch
  /// It has logged in while the loop was fenced, perhaps against an old catalog. So it never runs a statement.
  package var hasStaleLogin = false
  package var temporary = TemporaryObjects() {
    didSet {
      cachedInfo = nil
      conversionIndex = nil
      seenCatalog = SeenCatalog()
    }
  }
  var seenCatalog = SeenCatalog()
  var knownFacts: CatalogFacts?
  /// Retained until the session is closed. A weak reference would slow down every retain of the client.
  package var client: (any SessionClient)?
  package var mysqlSettings = MySQLSettings() { didSet { cachedInfo = nil } }
  package var settings = SessionSettings() {
    didSet {
      cachedInfo = nil
      (cachedFormats, cachedShardSettings) = (nil, nil)
      statementSettings.follow(settings)
      watchTransaction()
      settingsVersion += 1
      followRole()
      conversionIndex = nil
    }
  }
  /// The role outside of SECURITY DEFINER functions. It keeps its id, because a new role may take a dropped one's name.
  package private(set) var ownRole: (name: String, id: ObjectID)
  private var definer: String?
  package private(set) var statementSettings = StatementSettings(SessionSettings())
  /// Counts SET, RESET and `set_config`.
  package var settingChanges = 0
  /// Counts `currval` and `lastval` by sequence.
  package var sequenceReads: [ObjectID: Int] = [:]
  private(set) var settingsVersion: UInt64 = 0
  /// Changes whenever the search path or the role may have changed.
  package private(set) var contextVersion: UInt64 = 0
  private var cachedInfo: SessionInfo? { didSet { contextVersion += 1 } }
  /// The index of the catalog at which the search path of `cachedInfo` was last checked.
  private var pathIndex: UInt64?
  private var cachedFormats: ValueFormats?
  private var cachedShardSettings: ShardSession.Settings?
  package var scanWatch = ScanWatch.counted { didSet { cachedShardSettings = nil } }
  private var cachedConversion = ConversionContext.standard
  /// The index of the catalog that it knows; nil if it is out of date.
  private var conversionIndex: UInt64?
  private var conversionVersion: UInt64 = 0

  /// Grows with the end of each transaction, also of one that has only prepared statements.
  package var endedTransactions = 0
  /// The current transaction, implicit or a block.
  package var transaction: SessionTransaction? {
    didSet {
      watchTransaction(isNew: oldValue != nil && oldValue !== transaction)
      if (oldValue == nil) == (transaction == nil) { return }
      if transaction == nil { services.counter.gaveBack(.transaction) } else { services.counter.took(.transaction) }
      if transaction == nil, !unheard.isEmpty, channelsBeforeCommit == nil { deliverNotifications() }
    }
  }
  package var commitProgress = CommitProgress.notSent
  /// Remaining statements of a query of several. They run in one transaction, as in a block.
  package var statementsLeft = 0
  /// Set by MySQL's dialect.
  package var valueWarnings: ValueWarnings? { didSet { conversionIndex = nil } }
  /// Whether the running statement shares its transaction with others.
  package var isInBlock: Bool {
    transaction.map { $0.isBlock || $0.definesInPipeline } == true || statementsLeft > 0 || routines.depth > 0
  }
  package var routines = RoutineState()
  /// LISTEN, and the notifications that wait for the end of the transaction.
  package var channels: Set<ExactText> = []
  /// Set while a LISTEN commits, when `channels` already has the new ones.
  package var channelsBeforeCommit: Set<ExactText>?
  var unheard: [(pid: Int32, item: Notification)] = []

  /// The definition that runs, for errors: `CREATE TABLE`.
  package var definitionName = ""
  /// The same for the metadata log.
  package var definitionStatement: SchemaStatement?
  /// ALTER TABLE reads and rewrites all rows, without policies and triggers.
  package var isAltering: Bool { definitionStatement != nil && definitionName == "ALTER TABLE" }

  package var sequences = SessionSequences()
  /// The claim of the client's statement, followed by those of `LastingEffects`.
  package var sequenceClaims: [SequenceCache.Claim]
  /// The sequences that the client's statement has used, with the state of currval and lastval before the first use.
  package internal(set) var claimedSequences: [(id: ObjectID, value: Int64?, last: ObjectID?)] = []
  package var activity = SessionActivity()
  package var auditState = AuditState()
  /// The scope of the running statement.
  package var scope: StatementScope? { didSet { watchTransaction() } }
  var transactionTimer: LoopTimer?
  package var isClosed = false
  /// SQL functions of the local SQLite that call the session.
  package let functions: any LocalSessionFunctions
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
  package var usedAdvisoryLocks: AdvisoryLocks? { knownAdvisoryLocks }
  /// When the running statement began: microseconds since 2000-01-01 UTC.
  package var statementMicroseconds: Int64 = 0
  /// MySQL's `SET timestamp`: the time that statements see instead of the clock's.
  package var fixedMicroseconds: Int64?

  package init(
    services: ExecutionServices, dialect: any Dialect, role: RoleDefinition, database: DatabaseDefinition,
    client: any SessionClient, functions: any LocalSessionFunctions
  ) {
    (self.services, self.functions) = (services, functions)
    self.dialect = dialect
    sequenceClaims = [services.sequences.newClaim()]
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

  /// Whether a statement can begin without waiting for an epoch or for overdue ON COMMIT actions.
  ///
  /// The lease must hold at some moment after the statement's arrival, and a shared reading of the clock is such a moment.
  package var isReady: Bool { !temporary.isOverdue && isServed(at: Loop.roughlyNow) }

  /// The checks and the fresh state with which each statement begins, also on the short path.
  package func admitStatement() throws(SQLError) {
    try knownAdvisoryLocks?.check()
    knownAdvisoryLocks?.statementBegan()
    followAuditSettings()
    statementMicroseconds = services.now
    (sequences.firstOfStatement, sequences.givenInStatement) = (nil, nil)
    sequenceClaims[0] = services.sequences.newClaim()
    if !claimedSequences.isEmpty { claimedSequences.removeAll(keepingCapacity: true) }
    commitProgress = .notSent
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

  /// Sends all reported settings to the client.
  package func reportAllSettings() {
    for name in SettingTable.reportedNames {
      client?.reportSetting(name: name, value: settings.known(name))
    }
  }
}

// MARK: What statements depend on

extension SessionState {
  /// A name for a transaction on the shards.
  package func transactionName() -> [UInt8] {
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
    followPrivileges()
    if let cachedInfo { return cachedInfo }
    var info = SessionInfo(
      user: user, database: database, searchPath: searchPath, processID: client?.processID ?? 0,
      timeZone: settings.known("TimeZone"), settings: settings.all)
    info.timeZones = TimeZoneSource { TimeZones.found($0) }
    info.mysql = mysqlSettings
    cachedInfo = info
    return info
  }

  /// That of `info`, without a copy of the rest.
  package var plannedSearchPath: [String] {
    followPrivileges()
    return cachedInfo?.searchPath ?? info.searchPath
  }

  /// GRANT and REVOKE can change the search path.
  private func followPrivileges() {
    guard case let index = sharedCatalogIndex, index == nil || index != pathIndex else { return }
    pathIndex = index
    if let known = cachedInfo?.searchPath, known != searchPath { cachedInfo = nil }
  }

  /// The settings that affect how values are printed.
  package var formats: ValueFormats {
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

  package var moment: BriefExpressions.Moment { (conversionContext, fixedMicroseconds ?? statementMicroseconds) }

  /// The result of now(): microseconds since 2000-01-01 UTC.
  package var transactionMicroseconds: Int64 {
    fixedMicroseconds ?? transaction?.startMicroseconds ?? statementMicroseconds
  }

  /// The session's state for functions that run on shards.
  package var shardSession: ShardSession {
    if cachedShardSettings?.epoch != epoch.number { cachedShardSettings = nil }
    let shared =
      cachedShardSettings
      ?? ShardSession.Settings(
        timeZone: info.timeZone, user: user,
        sessionUser: settings.role != nil || settings.isInFunction ? settings.sessionUser ?? "" : "",
        database: database,
        formats: formats, workMemoryBytes: statementSettings.workMemoryBytes, epoch: epoch.number, scanWatch: scanWatch)
    cachedShardSettings = shared
    var session = ShardSession(
      transactionTimeMicroseconds: transactionMicroseconds,
      statementTimeMicroseconds: fixedMicroseconds ?? statementMicroseconds, shared)
    session.noteError = valueWarnings?.noted.add
    return session
  }

  package var callGraph: CallGraph { CallGraph(image, CatalogText.parse) }

  /// The catalog as the session's statements read it.
  package var catalogView: CatalogView {
    var view = CatalogView(image: image, session: info, parse: CatalogText.parse)
    (view.temporarySchema, view.nodeStartMicroseconds) = (temporary.schemaID, Int64(clamping: services.incarnation))
    view.unusedSettings = SettingTable.unusedDefaults
    view.settingColumns = { [defaults = settings.defaults] in
      SettingTable.definitions[$0]?.catalogColumns(value: $1, resetValue: defaults[ExactText($0)]) ?? [:]
    }
    return view
  }

  /// The session's state for functions that run in the compute node's SQLite.
  package var localContext: LocalContext {
    let catalog = catalogView
    let schemas = usableSchemas.filter { catalog.image.schema(named: $0) != nil }
    var context = LocalContext(
      catalog: catalog, functions: functions, sessionUser: settings.sessionUser ?? user, currentSchemas: schemas,
      transactionTimeMicroseconds: transactionMicroseconds,
      statementTimeMicroseconds: fixedMicroseconds ?? statementMicroseconds,
      transactionNumber: transaction?.number ?? 0)
    context.stamp = stamp
    if let frozen = scope?.frozenValues {
      (context.hasFrozenVariables, context.hasFrozenSettings) = (frozen.hasVariables, !frozen.hasVariables)
    }
    context.warnings = valueWarnings
    context.workMemoryBytes = statementSettings.workMemoryBytes
    return context
  }

  /// Makes a waiting interpreter read the session again: another statement has run, at another time.
  package func noteNewContext() { settingsVersion += 1 }

  /// Changes when `localContext` does.
  package var stamp: UInt64 { settingsVersion &+ services.metadata.catalogIndex &+ UInt64(transaction?.number ?? 0) }

  /// The catalog as this session sees it, from an image of the whole cluster.
  func visible(_ image: Image) -> Image {
    guard temporary.schemaID != nil || image.databases.count > 1 || otherDatabaseID != nil else { return image }
    return seenCatalog.of(image, from: databaseID, temporarySchema: temporary.schemaID)
  }

  /// The schemas searched for a name: the temporary one first, unless the setting names it.
  package var searchPath: [String] {
    let path = usableSchemas
    guard let id = temporary.schemaID, let schema = services.metadata.image.schemas[id], !path.contains("pg_temp")
    else { return path }
    return [schema.name] + path
  }

  /// The names in the setting `search_path`, without the schemas that the role may not use.
  package var usableSchemas: [String] {
    let names = settings.searchPath.map { $0 == "$user" ? user : $0 }
    guard checksUsageAtLookup else { return names }
    let image = image
    return names.filter { image.schema(named: $0).map { image.mayUse(schema: $0.id, as: roleID) } ?? true }
  }

  package var checksUsageAtLookup: Bool { !isSuperuser && !fillsDatabaseCopy && dialect.checksUsageAtLookup }
}
