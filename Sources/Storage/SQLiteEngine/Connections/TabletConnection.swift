import CSQLite
import EventLoop
import Metadata
import SQLTypes
import SQLite
import StorageEngine
import StorageModel
import TabletSQL

/// A connection to a tablet's file. If a statement reads several tablets, the files of the others are attached.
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
  }

  let purpose: Purpose
  /// The tablet whose file is the main database.
  let tablet: TabletID
  let handle: OpaquePointer
  /// Set for writers.
  let recorder: ChangeRecorder?
  /// Tablets whose files are attached.
  private(set) var attached: [TabletID] = []
  /// The last log entry in each attached tablet, as the open transaction sees it.
  private(set) var attachedIndexes: [TabletID: UInt64] = [:]
  private var columns: TabletColumns?
  private var locking: RowLocking?
  /// The definitions that the open transaction gives to tablets. Its changes name them by place.
  var definitions: [TabletID: [TabletRedefinition]] = [:]
  /// Whether a transaction has altered a table here: then the connection is not reused.
  private(set) var isRedefined = false
  /// nil once closed.
  private var openDatabase: SQLiteDatabase?
  /// nil: PostgreSQL's functions are not registered.
  private let functions: TabletFunctions?
  /// Savepoints of the open transaction, outermost first, with the length of the recorded changes when each was set.
  private(set) var savepoints: [(number: UInt32, mark: Int)] = []
  /// When it was returned to the pool. Used on the loop only.
  var idleSince: UInt64 = 0
  /// The tablets' `life` in the pool when it was opened. After a drop or replacement the connection is not reused. Used
  /// on the loop only.
  var life: UInt64 = 0
  /// Commits on the loop since the last one on a worker. Used on the loop only.
  var briefCommits = 0

  /// Most files that can be attached to a connection (SQLITE_MAX_ATTACHED in Debian's library).
  static let maximumAttached = 10

  /// Opens an existing tablet's file. Blocks.
  ///
  /// - Parameters:
  ///   - path: nil: a database in memory.
  ///   - hasFunctions: whether statements may call PostgreSQL's functions. Registering these hundreds of functions is
  ///     most of the cost of opening.
  ///   - isAlone: nobody else opens the file before this connection is closed.
  ///   - maximumChangeBytes: most bytes that a writer's transaction may change.
  package init(
    path: String?, tablet: TabletID, purpose: Purpose, hasFunctions: Bool = true, isAlone: Bool = false,
    maximumChangeBytes: Int = .max
  ) throws(EngineFailure) {
    // If the tablet was dropped meanwhile, SQLite would create an empty file.
    guard path.map(FileSystem.exists) ?? true else {
      throw EngineFailure(error: SQLError(.undefinedTable, "tablet \(tablet) does not exist on this shard"))
    }
    let database: SQLiteDatabase
    do throws(SQLiteError) {
      var options = SQLiteDatabase.Options()
      options.cacheKilobytes = 256
      options.busyTimeoutMilliseconds = 10_000
      options.isExclusive = isAlone
      options.statementCacheSize = purpose == .reader ? 16 : 32
      database = try SQLiteDatabase(path.map { .file($0) } ?? .memory, options: options)
      functions = hasFunctions ? try TabletFunctions(database) : nil
    } catch {
      throw EngineFailure(error, tablet: tablet)
    }
    do throws(SQLiteError) { try database.execute(Self.settings(purpose)) } catch {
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
      maximumBytes: maximumChangeBytes)
    self.recorder = recorder
    self.columns = columns
    self.locking = locking
    guard recorder.attach(to: handle) else {
      throw EngineFailure(error: SQLError(.outOfMemory, "out of memory"), tabletID: tablet)
    }
    try execute(ChangeRecorder.triggers(on: TabletSchema.tableName(tablet), columns: columns.names))
  }

  deinit { close() }

  /// Closes it. Blocks: closing the last connection of a file checkpoints its write-ahead log.
  package func close() { openDatabase = nil }

  /// Forgets the prepared statements.
  func forgetStatements() { openDatabase?.forgetStatements() }

  package func database() throws(EngineFailure) -> SQLiteDatabase {
    guard let openDatabase else {
      throw EngineFailure(error: SQLError(.internalError, "the tablet's connection is closed"), tabletID: tablet)
    }
    return openDatabase
  }

  /// Alters a tablet's table within the open transaction. If that fails, the tablet is as before.
  func redefine(_ other: TabletID, as definition: TabletRedefinition) throws(EngineFailure) {
    isRedefined = true
    forgetStatements()
    try run("SAVEPOINT redefinition")
    do throws(EngineFailure) {
      // The recorder's triggers name columns. A rollback brings them back together with the table's definition.
      if recorder != nil { try execute(ChangeRecorder.triggerRemovals) }
      var alteration = TabletAlteration(id: other, table: definition.table, indexes: definition.indexes)
      if other != tablet { alteration.database = "a\(other)" }
      let refusals = try alteration.perform(self)
      // A logged definition was accepted when the transaction ran, or is noted as refused on every replica.
      if purpose != .applier, let reason = refusals.values.min() {
        throw EngineFailure(
          error: SQLError(.featureNotSupported, "the definition of the table is not supported", detail: reason),
          tabletID: other)
      }
      try readSchema()
      if recorder != nil {
        try execute(ChangeRecorder.triggers(on: TabletSchema.tableName(tablet), columns: tableColumns().names))
      }
      try run("RELEASE redefinition")
    } catch {
      if isInTransaction {
        try run("ROLLBACK TO redefinition")
        try run("RELEASE redefinition")
        try readSchema()
      }
      throw error
    }
  }

  /// Follows a change of the tablet's table, or its return to an earlier definition.
  private func readSchema() throws(EngineFailure) {
    forgetStatements()
    columns = nil
    locking = nil
    let present = try tableColumns()
    recorder?.setColumns(count: present.names.count, key: present.key)
  }

  /// The columns of the tablet's table.
  func tableColumns() throws(EngineFailure) -> TabletColumns {
    if let columns { return columns }
    let read = try tableColumns(of: tablet)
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

  /// The columns of an attached tablet's table, or of the connection's own.
  func tableColumns(of tablet: TabletID) throws(EngineFailure) -> TabletColumns {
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
    }
  }

  private static func locking(
    _ database: SQLiteDatabase, _ tablet: TabletID, _ columns: TabletColumns
  ) throws(EngineFailure) -> RowLocking {
    do throws(SQLiteError) { return try RowLocking(database, tablet, columns) } catch {
      throw EngineFailure(error, tablet: tablet)
    }
  }

  /// Interrupts the running statement. Can be called from any thread until the connection is closed.
  func interrupt() { sqlite3_interrupt(handle) }

  /// Whether a transaction is open.
  var isInTransaction: Bool { sqlite3_get_autocommit(handle) == 0 }

  /// Interrupts a statement after a number of steps of SQLite's virtual machine and calls the closure; 0: no limit.
  func limitSteps(_ steps: Int, _ onReached: @escaping () -> Void) {
    guard steps > 0 else {
      openDatabase?.setProgressHandler(everyInstructions: 0, nil)
      return
    }
    openDatabase?.setProgressHandler(everyInstructions: steps) {
      onReached()
      return true
    }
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

  /// The `work_mem` of the session that was set last.
  var workMemoryBytes: Int { functions?.session?.workMemoryBytes ?? 0 }

  /// Sets which rows SKIP LOCKED leaves out.
  func setHeldRows(_ rows: [TabletID: Set<[UInt8]>]) { functions?.setHeldRows(rows) }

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
  package func run(_ sql: String) throws(EngineFailure) {
    let statement = try prepare(sql)
    defer { statement.release() }
    try checked { () throws(SQLiteError) in while try statement.step() {} }
  }

  /// Runs statements that are not worth a place in the cache.
  private func execute(_ statements: [String]) throws(EngineFailure) {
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
    if let full = fullRecorderFailure { return full }
    return EngineFailure(error, tablet: tablet)
  }

  /// Set if the transaction has changed more than it may.
  var fullRecorderFailure: EngineFailure? {
    guard let recorder, recorder.isFull else { return nil }
    return EngineFailure(error: .transactionTooLarge(maximumBytes: recorder.maximumBytes), tabletID: tablet)
  }

  // MARK: Savepoints

  /// Makes the open savepoints those given: sets missing ones and releases the others.
  func setSavepoints(_ numbers: [UInt32]) throws(EngineFailure) {
    let kept = zip(savepoints, numbers).prefix { $0.number == $1 }.count
    if kept < savepoints.count {
      try run("RELEASE level\(kept)")
      savepoints.removeLast(savepoints.count - kept)
    }
    for number in numbers[kept...] {
      try run("SAVEPOINT level\(savepoints.count)")
      savepoints.append((number, recorder?.mark ?? 0))
    }
  }

  /// Rolls back to a savepoint. If it was never set here, nothing was written after it.
  func rollback(toSavepoint number: UInt32) throws(EngineFailure) {
    guard isInTransaction else {
      // The transaction has locked the tablet and not written there: there is nothing to undo.
      guard recorder?.hasChanges == true else { return forgetSavepoints() }
      throw EngineFailure(error: SQLError(.internalError, "the tablet lost its transaction"), tabletID: tablet)
    }
    guard let place = savepoints.firstIndex(where: { $0.number >= number }) else { return }
    try run("ROLLBACK TO level\(place)")
    recorder?.truncate(to: savepoints[place].mark)
    savepoints.removeLast(savepoints.count - place - 1)
    if isRedefined { try readSchema() }
  }

  /// The transaction is over.
  func forgetSavepoints() { savepoints = [] }

  // MARK: Further files

  /// Attaches the files of other tablets for reading. Files attached before stay attached.
  func attach(_ tablets: [TabletID], path: (TabletID) -> String) throws(EngineFailure) {
    for other in tablets where other != tablet && !attached.contains(other) {
      guard attached.count < Self.maximumAttached else {
        throw EngineFailure(
          error: SQLError(
            .featureNotSupported,
            "a statement cannot read more than \(Self.maximumAttached + 1) tablets at once on a shard"))
      }
      let file = "file:\(Self.escaped(path(other)))?mode=rw"
      let sql =
        "ATTACH '\(file.split(separator: "'", omittingEmptySubsequences: false).joined(separator: "''"))' AS a\(other)"
      let database = try database()
      try checked { () throws(SQLiteError) in try database.execute(sql) }
      attached.append(other)
    }
  }

  /// Detaches all attached files. Must be called outside a transaction.
  func detachAll() {
    guard !attached.isEmpty else { return }
    // SQLite would prepare statements over the attached tables again anyway.
    forgetStatements()
    for other in attached { try? openDatabase?.execute("DETACH a\(other)") }
    attached = []
    attachedIndexes = [:]
  }

  /// Attaches other tablets within a transaction and takes snapshots of all new ones at one moment.
  func attachSnapshots(
    of tablets: [TabletID], path: (TabletID) -> String, _ visibility: VisibilityGate
  ) throws(EngineFailure) {
    let new = tablets.filter { $0 != tablet && attachedIndexes[$0] == nil }
    guard !new.isEmpty else { return }
    try attach(new, path: path)
    let found: Result<[TabletID: UInt64], EngineFailure> = visibility.pass {
      do throws(EngineFailure) {
        var indexes: [TabletID: UInt64] = [:]
        for other in new { indexes[other] = try appliedIndex(ofAttached: other) }
        return .success(indexes)
      } catch {
        return .failure(error)
      }
    }
    attachedIndexes.merge(try found.get()) { $1 }
  }

  private func appliedIndex(ofAttached other: TabletID) throws(EngineFailure) -> UInt64 {
    UInt64(try integer("SELECT applied_index FROM a\(other)._kunlog_tablet") ?? 0)
  }

  /// Takes a snapshot of all files now instead of at the first read of each. Returns the last log entry that each
  /// contains.
  @discardableResult
  package func beginSnapshot() throws(EngineFailure) -> [TabletID: UInt64] {
    try run("BEGIN")
    var indexes = [tablet: UInt64(try integer("SELECT applied_index FROM main._kunlog_tablet") ?? 0)]
    for other in attached {
      indexes[other] = try appliedIndex(ofAttached: other)
    }
    return indexes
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
  /// In the table's order, including a hidden key.
  let names: [String]
  /// Indexes of the key columns in `names`.
  let key: [Int]
  /// Inserts a row of all columns.
  let insertText: String

  init(_ database: SQLiteDatabase, _ tablet: TabletID) throws(EngineFailure) {
    let rows: [[StoredValue]]
    do throws(SQLiteError) {
      rows = try database.prepare(
        "SELECT name, pk FROM pragma_table_info('\(TabletSchema.tableName(tablet))') ORDER BY cid"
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
    self.key = key
    let list = names.map(TabletSchema.quoted).joined(separator: ", ")
    let places = (1...names.count).map { "?\($0)" }.joined(separator: ", ")
    let table = TabletSchema.quoted(TabletSchema.tableName(tablet))
    insertText = "INSERT INTO \(table) (\(list)) VALUES (\(places))"
  }
}

extension SQLError {
  /// 54000. The limit exists because changes are kept in memory until they are logged.
  static func transactionTooLarge(maximumBytes: Int) -> SQLError {
    SQLError(
      .programLimitExceeded, "the transaction writes more than \(maximumBytes >> 20) MiB in one shard",
      hint: "Commit in smaller parts.")
  }
}
