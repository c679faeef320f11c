import CSQLite
import EventLoop
import Metadata
import SQLTypes
import SQLite
import StorageEngine
import StorageModel
import Synchronization
import TabletSQL

/// A connection to a tablet's file, or to a fork of it. If a statement reads several tablets, forks of the others are
/// attached.
///
/// Unchecked: SQLite is opened without mutexes. The pool gives a connection to one user at a time, who runs at most one
/// job with it on a worker, and the queues between loop and workers order the accesses. Only `interrupt` may be called
/// meanwhile, which SQLite allows.
package final class TabletConnection: @unchecked Sendable {
  /// What the connection is used for. The pool keeps the purposes apart.
  package enum Purpose: Hashable {
    case reader
    /// Runs writes and records what they change.
    case writer
    /// Applies recorded changes. CHECK constraints are off: they were checked when the statement ran.
    case applier
    /// Runs a `BulkLoad`: it checks constraints, records nothing, and cannot roll back.
    case loader
    /// Runs queries on forks whose committed rows are in a `RowStore`.
    case merger
  }

  /// When it registers PostgreSQL's functions. Registering all of them is most of the cost of opening and closing it.
  package enum Registration {
    case never
    /// Only if no other connection changes the schema while this one is open, and no database is attached later.
    case asNeeded
    case all
  }

  let purpose: Purpose
  /// The tablet whose file is the main database.
  let tablet: TabletID
  let handle: OpaquePointer
  /// Set for writers.
  let recorder: ChangeRecorder?
  /// What shows it its forks, the main one first; empty if it has the tablet's file.
  let handles: [ForkHandle]
  let schemas: ForkSchemas
  private(set) var overlays: ConnectionOverlays?
  /// Every write runs them, so they stay outside of the cache.
  private var control: (begin: SQLiteStatement, commit: SQLiteStatement)?
  private var columns: TabletColumns?
  private var locking: RowLocking?
  let places = RowLocking.Places()
  /// The definitions that changes which are applied name by place.
  var definitions: [TabletRedefinition] = []
  /// It is not reused, as after a transaction has altered a table here.
  var isSpent = false
  /// nil once closed.
  private var openDatabase: SQLiteDatabase?
  /// nil: PostgreSQL's functions are not registered.
  private let functions: TabletFunctions?
  /// When it was returned to the pool. Used on the loop only.
  var idleSince: UInt64 = 0
  /// The tablet's `life` in the pool when it was opened. After a drop or replacement the connection is not reused. Used
  /// on the loop only.
  var life: UInt64 = 0
  /// Set by its first commit to the tablet's file.
  var log: WriteAheadLog?
  /// Set for connections to forks, which run all fragments.
  var scanCounters: ScanCounters?
  /// Set by its first fragment for EXPLAIN ANALYZE.
  var rowMeter: RowMeter?

  private let isInterrupted = Atomic(false)

  /// Steps of SQLite's virtual machine between two calls of the progress handler.
  private static let stepsPerTick = 5000
  /// Most files that can be attached to a connection (SQLITE_MAX_ATTACHED in Debian's library).
  static let maximumAttached = 10

  /// Opens an existing tablet's file. Blocks.
  ///
  /// - Parameter path: nil: a database in memory.
  package convenience init(
    path: String?, tablet: TabletID, purpose: Purpose, functions: Registration = .all,
    sharing: SQLiteDatabase.Sharing = .shared
  ) throws(EngineFailure) {
    // If the tablet was dropped meanwhile, SQLite would create an empty file.
    guard path.map(FileSystem.exists) ?? true else {
      throw EngineFailure(error: SQLError(.undefinedTable, "tablet \(tablet) does not exist on this shard"))
    }
    var options = Self.options(purpose)
    (options.sharing, options.fileSystem) = (sharing, WatchedFiles.name)
    let database: SQLiteDatabase
    do throws(SQLiteError) { database = try SQLiteDatabase(path.map { .file($0) } ?? .memory, options: options) } catch
    {
      throw EngineFailure(error, tablet: tablet)
    }
    try self.init(database, tablet, purpose, functions, nil, handles: [], schemas: ForkSchemas([]))
  }

  /// Opens the first fork and attaches the others. Blocks.
  convenience init(_ forks: [Fork], purpose: Purpose, spill: SpillStore) throws(EngineFailure) {
    guard forks.count <= Self.maximumAttached + 1 else {
      throw EngineFailure(
        error: SQLError(
          .featureNotSupported,
          "a statement cannot read more than \(Self.maximumAttached + 1) tablets at once on a shard"))
    }
    var options = Self.options(purpose)
    (options.journalMode, options.fileSystem) = (purpose == .loader ? "OFF" : "DELETE", ForkHandle.fileSystem)
    let handles = forks.map { ForkHandle($0.file, version: $0.version) }
    let opened = ForkHandle.offering(handles) {
      Result { () throws(SQLiteError) in
        let database = try SQLiteDatabase(.file(handles[0].name), options: options)
        for (fork, handle) in zip(forks, handles).dropFirst() {
          try database.execute("ATTACH '\(handle.name)' AS a\(fork.tablet)")
        }
        return database
      }
    }
    try self.init(
      opened.mapError { EngineFailure($0, tablet: forks[0].tablet) }.get(), forks[0].tablet, purpose,
      .asNeeded,
      spill, handles: handles, schemas: ForkSchemas(forks))
    let database = try database()
    overlays = try checked { () throws(SQLiteError) in
      try ConnectionOverlays(forks, handles, purpose: purpose, database)
    }
  }

  static let cacheKilobytes = 256
  static let busyMilliseconds = 10_000

  func setCache(bytes: Int = cacheKilobytes << 10) throws(EngineFailure) {
    try execute(["PRAGMA cache_size = -\(bytes >> 10)"])
  }

  private static func options(_ purpose: Purpose) -> SQLiteDatabase.Options {
    var options = SQLiteDatabase.Options()
    options.cacheKilobytes = cacheKilobytes
    options.busyTimeoutMilliseconds = busyMilliseconds
    options.statementCacheSize = 32
    return options
  }

  private init(
    _ database: SQLiteDatabase, _ tablet: TabletID, _ purpose: Purpose, _ registration: Registration,
    _ spill: SpillStore?,
    handles: [ForkHandle], schemas: ForkSchemas
  ) throws(EngineFailure) {
    (self.handles, self.schemas) = (handles, schemas)
    do throws(SQLiteError) {
      functions = registration == .never ? nil : try TabletFunctions(database, asNeeded: registration == .asNeeded)
      try database.execute(Self.settings(purpose))
    } catch {
      throw EngineFailure(error, tablet: tablet)
    }
    handle = database.pointer
    openDatabase = database
    self.tablet = tablet
    self.purpose = purpose
    guard purpose == .writer else {
      recorder = nil
      return
    }
    let columns = try TabletColumns(database, tablet)
    let locking = try Self.locking(database, tablet, columns)
    let recorder = ChangeRecorder(
      columnCount: columns.names.count, keyColumns: columns.key, columnGroups: locking.columnGroups,
      plainColumns: locking.plainColumns, spill: spill)
    self.recorder = recorder
    self.columns = columns
    self.locking = locking
    guard recorder.attach(to: handle) else {
      throw EngineFailure(error: SQLError(.outOfMemory, "out of memory"), tabletID: tablet)
    }
    try execute(
      ChangeRecorder.triggers(on: TabletSchema.tableName(tablet), columns: columns.names))
  }

  deinit { close() }

  /// Closes it. Blocks: closing the last connection of a file checkpoints its write-ahead log.
  package func close() { (log, control, openDatabase, overlays) = (nil, nil, nil, nil) }

  /// Forgets the prepared statements.
  func forgetStatements() { openDatabase?.forgetStatements() }

  package func database() throws(EngineFailure) -> SQLiteDatabase {
    guard let openDatabase else {
      throw EngineFailure(error: SQLError(.internalError, "the tablet's connection is closed"), tabletID: tablet)
    }
    return openDatabase
  }

  var isOnForks: Bool { !handles.isEmpty }

  /// Alters the tablet's table within the open transaction of an applier.
  func redefine(as definition: TabletRedefinition) throws(EngineFailure) -> SchemaEffect {
    try overlaying { () throws(SQLError) in try overlays?.main.prepare(for: definition) }
    let alteration = TabletAlteration(id: tablet, table: definition.table, indexes: definition.indexes)
    let (effect, refusals) = try changeSchema { () throws(EngineFailure) in try alteration.perform(self) }
    // In the log, a refused definition is noted on every replica.
    guard isOnForks, let reason = refusals.values.min() else { return effect }
    throw EngineFailure(
      error: SQLError(.featureNotSupported, "the definition of the table is not supported", detail: reason),
      tabletID: tablet)
  }

  /// Runs statements that change the schema, and forgets what was read of it.
  func changeSchema<Value>(_ body: () throws(EngineFailure) -> Value) throws(EngineFailure) -> Value {
    isSpent = true
    forgetStatements()
    defer {
      forgetStatements()
      (columns, locking) = (nil, nil)
    }
    return try body()
  }

  /// The columns of the tablet's table.
  func tableColumns() throws(EngineFailure) -> TabletColumns {
    if let columns { return columns }
    let read = try readColumns()
    columns = read
    return read
  }

  /// How changes of the tablet's table are locked. Read once, like the columns.
  func rowLocking() throws(EngineFailure) -> RowLocking {
    if let locking { return locking }
    let read = try Self.locking(database(), tablet, tableColumns())
    locking = read
    return read
  }

  /// The columns as they are now, also within a transaction that alters the table.
  func readColumns() throws(EngineFailure) -> TabletColumns {
    try TabletColumns(database(), tablet)
  }

  private static func settings(_ purpose: Purpose) -> String {
    // Large sorts go to files, not to memory.
    let common = "PRAGMA temp_store=FILE; PRAGMA secure_delete=OFF; PRAGMA journal_size_limit=4194304;"
    return switch purpose {
    case .reader: common + "PRAGMA query_only=ON;"
    // Without recursive triggers, none fires for the rows that REPLACE deletes.
    case .writer: common + "PRAGMA recursive_triggers=ON;"
    case .applier: common + "PRAGMA ignore_check_constraints=ON;"
    case .loader, .merger: common
    }
  }

  private static func locking(
    _ database: SQLiteDatabase, _ tablet: TabletID, _ columns: TabletColumns
  ) throws(EngineFailure) -> RowLocking {
    do throws(SQLiteError) { return try RowLocking(database, tablet, columns) } catch {
      throw EngineFailure(error, tablet: tablet)
    }
  }

  /// Interrupts the present job, also if its statement has not begun yet. Can be called from any thread until the
  /// connection is closed.
  func interrupt() {
    isInterrupted.store(true, ordering: .relaxed)
    sqlite3_interrupt(handle)
  }

  /// Call it before a job is queued.
  func forgetInterrupt() { isInterrupted.store(false, ordering: .relaxed) }

  /// Runs a job. SQLite forgets an interrupt that comes while no statement runs, so its statements ask for one.
  func interruptibly<Value>(_ job: () -> Value) -> Value {
    openDatabase?.setProgressHandler(everyInstructions: Self.stepsPerTick) { [unowned self] in
      isInterrupted.load(ordering: .relaxed)
    }
    defer { openDatabase?.setProgressHandler(everyInstructions: 0, nil) }
    return job()
  }

  /// Whether a transaction is open.
  var isInTransaction: Bool { sqlite3_get_autocommit(handle) == 0 }

  /// Runs the body in a transaction, which is committed unless it throws.
  ///
  /// - Parameter commits: false: the transaction may be open already, and stays so unless the body throws.
  func inTransaction<Value>(commits: Bool = true, _ body: () throws(EngineFailure) -> Value) throws(EngineFailure)
    -> Value
  {
    guard handles.first?.file?.isDamaged != true else {
      throw EngineFailure(error: SQLError(.diskFull, "there is no space for the transaction's pages"), tabletID: tablet)
    }
    var staysOpen = false
    defer { if staysOpen { recorder?.reset() } else { rollBack() } }
    if commits || !isInTransaction { try run(controlStatements().begin) }
    let value = try body()
    staysOpen = !commits
    if staysOpen { return value }
    do throws(EngineFailure) { try run(controlStatements().commit) } catch {
      // The progress handler is also called after the last step.
      guard error.error.sqlState == .queryCanceled, !isInTransaction else { throw error }
    }
    return value
  }

  private func controlStatements() throws(EngineFailure) -> (begin: SQLiteStatement, commit: SQLiteStatement) {
    if let control { return control }
    let database = try database()
    let prepared = try checked { () throws(SQLiteError) in
      (try database.prepare("BEGIN"), try database.prepare("COMMIT"))
    }
    control = prepared
    return prepared
  }

  /// Ends the open transaction, if any, and resets the connection for its next user.
  func rollBack() {
    // An interrupt may hit the first try.
    for _ in 0..<2 where isInTransaction { try? run("ROLLBACK") }
    if isInTransaction { handles.first?.file?.isDamaged = true }
    recorder?.reset()
    definitions = []
  }

  /// Runs the body within the limits of brief work; nil if the connection is closed.
  func briefly<Result>(steps: Int, _ body: () -> Result?) -> Result? {
    var result: Result?
    openDatabase?.briefly(steps: steps, context: functions?.context) { result = body() }
    return result
  }

  /// Rows changed by the last INSERT, UPDATE or DELETE.
  var changes: Int { openDatabase?.changes ?? 0 }

  /// Sets what now(), current_user and similar functions return.
  func setSession(_ session: ShardSession) { functions?.setSession(session) }

  /// Runs queries that the client has not asked for, so it gets none of their warnings.
  func withoutWarnings<Value>(_ body: () throws(EngineFailure) -> Value) throws(EngineFailure) -> Value {
    let noteError = functions?.context.noteError.take()
    defer { functions?.context.noteError = noteError }
    return try body()
  }

  /// That of the session that was set last.
  var scanWatch: ScanWatch { functions?.scanWatch ?? .hidden }

  var isBrief: Bool { functions?.context.isBrief == true }

  /// The `work_mem` of the session that was set last.
  var workMemoryBytes: Int { functions?.settings?.workMemoryBytes ?? 0 }

  /// Sets which rows SKIP LOCKED leaves out.
  func setHeldRows(_ rows: HeldRows?) { functions?.setHeldRows(rows) }

  // MARK: Statements

  /// A prepared statement, from the cache if possible. Call its `release` after use.
  func prepare(_ sql: String) throws(EngineFailure) -> SQLiteStatement {
    let database = try database()
    let statement: SQLiteStatement
    do throws(SQLiteError) { statement = try database.statement(sql) } catch {
      guard error.code == SQLITE_MISUSE else { throw failure(error) }
      throw notOneStatement
    }
    guard !statement.hasRemainder else { throw notOneStatement }
    return statement
  }

  /// The statement if it is prepared already.
  func preparedStatement(_ sql: String) -> SQLiteStatement? { openDatabase?.preparedStatement(sql) }

  private var notOneStatement: EngineFailure {
    EngineFailure(error: SQLError(.protocolViolation, "a fragment must be exactly one statement"), tabletID: tablet)
  }

  /// Runs a statement without parameters and ignores its rows.
  package func run(_ sql: String) throws(EngineFailure) { try run(prepare(sql)) }

  private func run(_ statement: SQLiteStatement) throws(EngineFailure) {
    defer { statement.reset() }
    try checked { () throws(SQLiteError) in while try statement.step() {} }
  }

  /// Runs statements that are not worth a place in the cache.
  func execute(_ statements: [String]) throws(EngineFailure) {
    let database = try database()
    try checked { () throws(SQLiteError) in try database.execute(statements.joined(separator: "; ")) }
  }

  /// Runs a statement without parameters and returns its rows.
  func rows(_ sql: String) throws(EngineFailure) -> [[StoredValue]] {
    let statement = try prepare(sql)
    defer { statement.release() }
    return try checked { () throws(SQLiteError) in try statement.all() }
  }

  /// Runs a statement with integer parameters. Returns the first column of the first row if it is an integer.
  @discardableResult
  func integer(_ sql: String, _ parameters: Int64...) throws(EngineFailure) -> Int64? {
    let statement = try prepare(sql)
    defer { statement.release() }
    return try checked { () throws(SQLiteError) in
      for (place, value) in parameters.enumerated() { try statement.bind(.integer(value), at: place + 1) }
      return try statement.step() ? statement.value(0).integerValue : nil
    }
  }

  /// Converts the errors of SQLite calls.
  func checked<Result>(_ body: () throws(SQLiteError) -> Result) throws(EngineFailure) -> Result {
    do throws(SQLiteError) { return try body() } catch { throw failure(error) }
  }

  /// Converts an error of this connection.
  private func failure(_ error: SQLiteError) -> EngineFailure {
    recorderFailure ?? EngineFailure(error, tablet: tablet)
  }

  /// Set if changes could not be recorded.
  var recorderFailure: EngineFailure? { recorder?.failure.map { EngineFailure(error: $0, tabletID: tablet) } }

  /// The last entry of the shard's log that the tablet contains.
  func appliedIndex() throws(EngineFailure) -> UInt64 {
    UInt64(try integer("SELECT applied_index FROM main._kunlog_tablet") ?? 0)
  }

  /// Begins a read transaction, which takes its snapshot now.
  package func beginSnapshot() throws(EngineFailure) {
    try run("BEGIN")
    _ = try appliedIndex()
  }

  /// Escapes a path for a `file:` URI.
  static func escaped(_ path: String) -> String {
    var result = ""
    for byte in path.utf8 {
      switch byte {
      case UInt8(ascii: "%"), UInt8(ascii: "?"), UInt8(ascii: "#"), 0x80...:
        result += "%" + String(byte, radix: 16, uppercase: true)
      default: result.unicodeScalars.append(Unicode.Scalar(byte))
      }
    }
    return result
  }
}

/// The columns of a tablet's table, read from its file.
struct TabletColumns {
  /// The SQL that applies changes, as far as it has been needed.
  final class Texts {
    var delete: String?
    var bulk: BulkInsert?
    /// By the numbers of the changed columns.
    var updates: [[Int]: String] = [:]
  }

  /// By the declared type. A column without one is like BLOB.
  enum Affinity: String { case integer = "INTEGER", real = "REAL", text = "TEXT", blob = "BLOB" }

  let texts = Texts()
  /// In the table's order, including a hidden key.
  let names: [String]
  let affinities: [Affinity]
  /// Indexes of the key columns in `names`, ascending.
  let key: [Int]
  /// The same in the order of PRIMARY KEY.
  let keyParts: [Int]
  /// Inserts a row of all columns.
  let insertText: String

  init(_ database: SQLiteDatabase, _ tablet: TabletID) throws(EngineFailure) {
    let rows: [[StoredValue]]
    do throws(SQLiteError) {
      rows = try database.prepare(
        "SELECT name, pk, type FROM pragma_table_info('\(TabletSchema.tableName(tablet))') ORDER BY cid"
      ).all()
    } catch {
      throw EngineFailure(error, tablet: tablet)
    }
    let names = rows.map { $0[0].textValue ?? "" }
    let key = rows.indices.filter { rows[$0][1].integerValue ?? 0 > 0 }
    guard !key.isEmpty else {
      throw EngineFailure(
        error: SQLError(.dataCorrupted, "the file of tablet \(tablet) does not contain its table"), tabletID: tablet)
    }
    self.names = names
    affinities = rows.map {
      $0[2] == .text(TabletSchema.heapKeyType) ? .integer : $0[2].textValue.flatMap(Affinity.init) ?? .blob
    }
    self.key = key
    keyParts = key.sorted { rows[$0][1].integerValue ?? 0 < rows[$1][1].integerValue ?? 0 }
    insertText = Self.insertText(tablet, names[...])
  }

  /// Other columns get the value that rows have which are older than they are.
  static func insertText(_ tablet: TabletID, _ names: ArraySlice<String>) -> String {
    let list = names.map(TabletSchema.quoted).joined(separator: ", ")
    let places = (1...names.count).map { "?\($0)" }.joined(separator: ", ")
    return "INSERT INTO \(TabletSchema.quoted(TabletSchema.tableName(tablet))) (\(list)) VALUES (\(places))"
  }
}
