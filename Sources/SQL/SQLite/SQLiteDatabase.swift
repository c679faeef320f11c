import CSQLite
import SQLTypes

/// Owns the connection's C object. Closes it when neither the database nor any statement uses it any more.
final class SQLiteHandle {
  let pointer: OpaquePointer

  init(_ pointer: OpaquePointer) { self.pointer = pointer }

  deinit { sqlite3_close_v2(pointer) }
}

/// Interrupts the running statement of a connection, from any thread.
package struct SQLiteInterrupt: @unchecked Sendable {
  // Unchecked: sqlite3_interrupt may be called from any thread while the connection is open, and `handle` keeps it
  // open.
  private let handle: SQLiteHandle

  init(_ handle: SQLiteHandle) { self.handle = handle }

  /// Makes the running statement, if any, fail with an error whose `isInterrupted` is true.
  package func interrupt() { sqlite3_interrupt(handle.pointer) }
}

/// A connection to a database file or to a database in memory.
///
/// Not thread-safe: SQLite is opened without mutexes. Use the database and its statements on one thread at a time. Only
/// ``SQLiteInterrupt`` may be used on other threads.
package final class SQLiteDatabase {
  /// Where the database is.
  package enum Location: Sendable, Hashable {
    case memory
    case file(String)
  }

  /// What other connections do with the file until this one is closed.
  package enum Sharing: Sendable {
    case shared
    /// Nothing. SQLite then needs no shared-memory file for the write-ahead log, and opens the database even if the disk is full.
    case exclusive
    /// Nothing, and this one only reads. SQLite takes no locks, and ignores a write-ahead log.
    case immutable
  }

  /// How it is opened.
  package struct Options: Sendable {
    /// The page cache, in KiB.
    package var cacheKilobytes = 512
    /// Whether writes are refused.
    package var isReadOnly = false
    /// Whether SQLite syncs (`PRAGMA synchronous`): 0 never, 1 at checkpoints, 2 at each commit.
    package var synchronous = 0
    /// The journal mode of a database in a file.
    package var journalMode = "WAL"
    /// The write-ahead log is checkpointed at this many pages; 0: never.
    package var checkpointPages = 1000
    /// How long to wait for another connection's lock.
    package var busyTimeoutMilliseconds = 5000
    package var sharing = Sharing.shared
    /// How many prepared statements are kept.
    package var statementCacheSize = 64
    /// The name of SQLite's VFS. With unix-excl the process locks a file once, instead of with several system calls for
    /// each statement.
    package var fileSystem = "unix-excl"

    /// The defaults.
    package init() {}
  }

  let handle: SQLiteHandle
  let options: Options
  private var cache: StatementCache
  private var progressHandler: ProgressHandler?
  /// Set if functions are registered on demand.
  var neededFunctions: NeededFunctions?

  /// Settings of the library. Read it before any other use of SQLite.
  package static let isConfigured = [kunlog_sqlite3_disable_memory_statistics(), MemoryBudget.installAllocator()]
    .allSatisfy { $0 == SQLITE_OK }

  /// Opens the database; creates it if there is none.
  package init(_ location: Location, options: Options = Options()) throws(SQLiteError) {
    _ = Self.isConfigured
    var pointer: OpaquePointer?
    let path: String
    switch location {
    case .memory: path = ":memory:"
    case .file(let file) where options.sharing == .immutable:
      let escaped = file.unicodeScalars.map {
        "%?#".unicodeScalars.contains($0) ? "%" + String($0.value, radix: 16) : "\($0)"
      }
      path = "file:\(file.hasPrefix("/") ? "//" : "")\(escaped.joined())?immutable=1"
    case .file(let file): path = file
    }
    var access = options.isReadOnly ? SQLITE_OPEN_READONLY : SQLITE_OPEN_READWRITE | SQLITE_OPEN_CREATE
    if options.sharing == .immutable { access = SQLITE_OPEN_READONLY | SQLITE_OPEN_URI }
    let flags = access | SQLITE_OPEN_NOMUTEX | SQLITE_OPEN_EXRESCODE
    let result = sqlite3_open_v2(path, &pointer, flags, options.fileSystem)
    guard let pointer else { throw SQLiteError(handle: nil, result: result) }
    handle = SQLiteHandle(pointer)
    self.options = options
    cache = StatementCache(capacity: options.statementCacheSize)
    guard result == SQLITE_OK else { throw SQLiteError(handle: pointer, result: result) }
    sqlite3_busy_timeout(pointer, Int32(clamping: options.busyTimeoutMilliseconds))
    // An unknown name in double quotes is an error, not a string.
    _ = kunlog_sqlite3_db_config_flag(pointer, SQLITE_DBCONFIG_DQS_DML, 0)
    _ = kunlog_sqlite3_db_config_flag(pointer, SQLITE_DBCONFIG_DQS_DDL, 0)
    _ = kunlog_sqlite3_db_config_lookaside(pointer, 128, 64)
    // Bloom filters (0x00080000): SQLite 3.38 to 3.40 put the length of a text into them, also under a collation that holds
    // texts of different lengths equal, and so lose rows of joins. Values of expressions from an index (0x01000000): the
    // unmatched rows of a RIGHT or FULL JOIN get those of another row, in 3.40.1 and 3.46.1.
    kunlog_sqlite3_disable_optimizations(pointer, 0x0008_0000 | 0x0100_0000)
    if options.sharing != .immutable { try configure(location, options) }
  }

  private func configure(_ location: Location, _ options: Options) throws(SQLiteError) {
    // Must come first: any other setting reads the file.
    if case .file = location, options.sharing == .exclusive { try execute("PRAGMA locking_mode = EXCLUSIVE") }
    try execute("PRAGMA cache_size = \(-options.cacheKilobytes); PRAGMA temp_store = MEMORY")
    if case .file = location {
      // Must come before the journal mode, whose change would be synced.
      try execute("PRAGMA synchronous = \(options.synchronous)")
      if !options.isReadOnly { try execute("PRAGMA journal_mode = \(options.journalMode)") }
      try execute("PRAGMA wal_autocheckpoint = \(options.checkpointPages)")
    }
  }

  /// Forgets the cached statements.
  package func forgetStatements() { cache.removeAll() }

  /// Interrupts statements from other threads.
  package var interrupt: SQLiteInterrupt { SQLiteInterrupt(handle) }

  /// Runs statements separated by semicolons, without parameters; rows are ignored.
  package func execute(_ sql: String) throws(SQLiteError) {
    try neededFunctions?.register(namedIn: sql, on: self)
    let result = sqlite3_exec(handle.pointer, sql, nil, nil, nil)
    guard result == SQLITE_OK else { throw SQLiteError(handle: handle.pointer, result: result) }
  }

  /// Prepares a statement without caching it.
  package func prepare(_ sql: String) throws(SQLiteError) -> SQLiteStatement {
    try neededFunctions?.register(namedIn: sql, on: self)
    return try SQLiteStatement(handle, sql, isCached: false)
  }

  /// The statement with that text from the cache, reset. If it is running, a new one.
  package func statement(_ sql: String) throws(SQLiteError) -> SQLiteStatement {
    if let cached = cache[sql] {
      if cached.isRunning { return try SQLiteStatement(handle, sql, isCached: false) }
      cached.reset()
      return cached
    }
    try neededFunctions?.register(namedIn: sql, on: self)
    let statement = try SQLiteStatement(handle, sql, isCached: true)
    cache.insert(statement)
    return statement
  }

  /// The statement with that text, if it is in the cache and not running.
  package func preparedStatement(_ sql: String) -> SQLiteStatement? {
    guard let cached = cache[sql], !cached.isRunning else { return nil }
    return cached
  }

  /// Runs a (cached) statement to the end.
  /// - Returns: all rows.
  @discardableResult
  package func query(_ sql: String, _ parameters: [StoredValue] = []) throws(SQLiteError) -> [[StoredValue]] {
    try statement(sql).all(parameters)
  }

  /// Runs a (cached) statement to the end, ignoring rows.
  /// - Returns: the number of rows that an INSERT, UPDATE or DELETE has changed.
  @discardableResult
  package func run(_ sql: String, _ parameters: [StoredValue] = []) throws(SQLiteError) -> Int {
    try statement(sql).run(parameters)
    return changes
  }

  /// Rows changed by the last INSERT, UPDATE or DELETE.
  package var changes: Int { Int(sqlite3_changes64(handle.pointer)) }
  /// The declared type and the collation of a table's column.
  package func column(_ name: String, of table: String) throws(SQLiteError) -> (type: String, collation: String) {
    var (type, collation): (UnsafePointer<CChar>?, UnsafePointer<CChar>?)
    let result = sqlite3_table_column_metadata(handle.pointer, "main", table, name, &type, &collation, nil, nil, nil)
    guard result == SQLITE_OK else { throw SQLiteError(handle: handle.pointer, result: result) }
    return (type.map { String(cString: $0) } ?? "", collation.map { String(cString: $0) } ?? "")
  }

  /// Whether a transaction is open.
  package var isInTransaction: Bool { sqlite3_get_autocommit(handle.pointer) == 0 }

  /// The database as the bytes of a file, including changes of the open transaction; nil: out of memory.
  package func serialized() -> [UInt8]? {
    var size: sqlite3_int64 = 0
    guard let bytes = sqlite3_serialize(handle.pointer, "main", &size, 0) else { return nil }
    defer { sqlite3_free(bytes) }
    return Array(UnsafeBufferPointer(start: bytes, count: Int(size)))
  }

  /// Calls the body regularly, after a number of instructions of SQLite's virtual machine. If it returns true, the
  /// statement is interrupted. nil removes the handler.
  package func setProgressHandler(everyInstructions count: Int, _ body: (() -> Bool)?) {
    guard let body else {
      sqlite3_progress_handler(handle.pointer, 0, nil, nil)
      progressHandler = nil
      return
    }
    let handler = ProgressHandler(body)
    progressHandler = handler
    sqlite3_progress_handler(
      handle.pointer, Int32(clamping: count),
      { context in Unmanaged<ProgressHandler>.fromOpaque(context!).takeUnretainedValue().body() ? 1 : 0 },
      Unmanaged.passUnretained(handler).toOpaque())
  }

  /// Runs the body in a transaction, which is rolled back if it throws.
  package func transaction<T>(_ body: () throws -> T) throws -> T {
    try execute("BEGIN IMMEDIATE")
    do {
      let value = try body()
      try execute("COMMIT")
      return value
    } catch {
      if isInTransaction { try? execute("ROLLBACK") }
      throw error
    }
  }
}

/// Keeps a progress handler's closure alive for SQLite.
private final class ProgressHandler {
  let body: () -> Bool

  init(_ body: @escaping () -> Bool) { self.body = body }
}

/// Prepared statements by text. The least recently used one is removed first.
private struct StatementCache {
  private let capacity: Int
  private var statements: [ExactText: (statement: SQLiteStatement, lastUse: UInt64)] = [:]
  private var clock: UInt64 = 0
  /// The most recently used one, with the caller's copy of its text, which is compared in constant time.
  private var last: (sql: String, statement: SQLiteStatement)?

  init(capacity: Int) { self.capacity = capacity }

  subscript(sql: String) -> SQLiteStatement? {
    mutating get {
      if let last, last.sql._isIdentical(to: sql) { return last.statement }
      clock += 1
      guard let index = statements.index(forKey: ExactText(sql)) else { return nil }
      statements.values[index].lastUse = clock
      let statement = statements.values[index].statement
      last = (sql, statement)
      return statement
    }
  }

  mutating func insert(_ statement: SQLiteStatement) {
    guard capacity > 0 else { return }
    if statements.count >= capacity, let oldest = statements.min(by: { $0.value.lastUse < $1.value.lastUse }) {
      statements[oldest.key] = nil
    }
    clock += 1
    statements[statement.sql] = (statement, clock)
    last = nil
  }

  mutating func removeAll() { (statements, last) = ([:], nil) }
}
