import Glibc
import Metadata
import SQLPlanner
import SQLRoutines
import SQLTypes
import SQLite
import Settings
import Synchronization
import SystemCatalog

/// Tells a blocking function (pg_sleep) to stop.
final class InterruptFlag: Sendable {
  private let flag = Atomic<Bool>(false)

  var isRaised: Bool { flag.load(ordering: .relaxed) }
  func raise() { flag.store(true, ordering: .relaxed) }
  func lower() { flag.store(false, ordering: .relaxed) }
}

/// A connection to an empty database that has PostgreSQL's functions. Large tables and sorts go to temporary files. Confined to one worker thread.
final class LocalConnection {
  let database: SQLiteDatabase
  let session: SessionContext
  let interruptFlag: InterruptFlag
  /// Made for the first routine.
  var knownInterpreter: Interpreter?
  var isInterpreterCurrent = false
  var context: LocalContext? { current.context }
  /// The context of the running statement, for functions that read the catalog or the session.
  private let current = CurrentContext()
  /// A batch of rows ends when it has this size.
  private static let batchBytes = 4 << 20
  /// A larger sort goes to a file.
  private static let sortBytes = 16 << 20
  private var inputs: [String: InputRows] = [:]
  private var cursor: SQLiteStatement?
  private var cursorColumns = 0
  /// The thread belongs to the connection, so it has the budget from `enter` to `leave`.
  private var budget: MemoryBudget? { willSet { MemoryBudget.current = newValue } }

  init(interruptFlag: InterruptFlag) throws(SQLError) {
    self.interruptFlag = interruptFlag
    do {
      database = try SQLiteDatabase(.memory)
      try database.execute("PRAGMA temp_store = FILE; PRAGMA cache_size = \(-Self.sortBytes / 1024)")
      session = SessionContext()
      session.unusedSettings = SettingTable.unusedDefaults
      current.connection = self
      try PostgresFunctions.register(on: database, context: session)
      let lookups = SharedLookups.functions { [current] in current.lookups }
      for function in Self.catalogFunctions(current) + Self.sessionFunctions(current)
        + Self.advisoryFunctions(current) + Self.factFunctions(current) + [Self.sleep(interruptFlag)] + lookups
      {
        try database.register(function, context: session)
      }
    } catch {
      throw error.sqlError
    }
  }

  /// Interrupts the connection; usable from other threads.
  var interrupt: SQLiteInterrupt { database.interrupt }

  /// Sets the context of the statements that follow.
  func enter(_ context: LocalContext) {
    (current.context, isInterpreterCurrent) = (context, false)
    session.conversion = CatalogNames(image: context.image, session: context.session)
      .conversion(transactionTimeMicroseconds: context.transactionTimeMicroseconds)
    session.conversion.warn = context.warnings?.add
    session.noteError = context.warnings?.noted.add
    session.statementTimestamp = context.statementTimeMicroseconds
    session.transactionID = context.transactionNumber
    session.user = context.session.user
    session.sessionUser = context.sessionUser
    session.database = context.session.database
    session.searchPath = context.currentSchemas
    session.backendProcessID = context.session.processID
    session.settings = context.session.settings
    budget = MemoryBudget(workMemoryBytes: context.workMemoryBytes)
    let functions = context.functions
    session.withRandomState = { functions?.withRandomState($0) }
    // A weak reference would slow down every call of a function, which retains the session.
    session.onSetConfig = { [unowned self, unowned session] name, value, isLocal in
      guard let functions else { throw Self.noSession }
      // The rest of the statement reads the new value as the session has normalized it.
      let shown = try functions.setSetting(name, to: value, isLocal: isLocal)
      session.settings[name.lowercased()] = shown
      if name.lowercased() == "timezone", let zone = session.conversion.zone(named: shown) {
        session.conversion.timeZone = zone
      }
      if let context = self.context, context.hasFrozenSettings, knownInterpreter?.isIdle != false {
        _ = try functions.answer(.checkFrozenValues, stamp: context.stamp)
      }
    }
  }

  /// Drops the statement's tables, cursor and context. Returns false if that failed; the connection cannot be used
  /// again then.
  @discardableResult
  func leave() -> Bool {
    cursor?.reset()
    cursor = nil
    for name in inputs.keys { database.removeInput(name) }
    inputs = [:]
    (current.context, current.lookups) = (nil, nil)
    budget = nil
    session.onSetConfig = nil
    return !database.isInTransaction
  }

  func evaluate(_ scalar: LocalScalar) throws(SQLError) -> StoredValue {
    do {
      let rows = try database.query("SELECT " + scalar.sql, scalar.values)
      guard let value = rows.first?.first else { throw SQLError(.internalError, "a scalar without a value") }
      return value
    } catch let error as SQLiteError {
      throw error.sqlError
    } catch {
      throw error as? SQLError ?? SQLError(.internalError, "\(error)")
    }
  }

  /// Runs all statements but the last, prepares the last, and rolls back.
  func attempt(_ statements: [String]) throws(SQLError) {
    do throws(SQLiteError) {
      try database.execute("BEGIN")
      defer { try? database.execute("ROLLBACK") }
      for statement in statements.dropLast() { try database.execute(statement) }
      if let last = statements.last { _ = try database.prepare(last) }
    } catch {
      throw error.sqlError
    }
  }

  func create(_ input: BoundInput) throws(SQLError) {
    let rows = InputRows(columnCount: input.columnCount, searchesRanges: input.searchesRanges)
    do { try database.addInput(input.table, declaration: input.createSQL, rows) } catch { throw error.sqlError }
    inputs[input.table] = rows
  }

  func attach(_ lookups: SharedLookups) { current.lookups = lookups }

  func clear(_ table: String) { inputs[table]?.removeAll() }

  func reorder(_ table: String, by sql: String) throws(SQLError) {
    let query: SQLiteStatement
    do { query = try database.prepare(sql) } catch { throw error.sqlError }
    try inputs[table]?.reorder(by: query)
  }

  func load(_ table: String, rowCount: Int, values: [UInt8]) throws(SQLError) {
    try inputs[table]?.append(values, rowCount: rowCount)
  }

  func query(_ sql: String, _ values: [StoredValue], columnCount: Int) throws(SQLError) {
    do {
      let statement = try database.prepare(sql)
      // SQLite may have fewer parameters than values: the SQL omits arguments that do not affect the result.
      try statement.bind(Array(values.prefix(statement.parameterCount)))
      cursor = statement
      cursorColumns = columnCount
    } catch {
      throw error.sqlError
    }
  }

  func next(maximumRows: Int) throws(SQLError) -> LocalRows {
    var rows = LocalRows()
    var bytes = 0
    do {
      while let cursor, rows.count < maximumRows, bytes < Self.batchBytes {
        guard try cursor.step() else {
          self.cursor = nil
          break
        }
        for column in 0..<cursorColumns {
          let value = cursor.value(column)
          bytes += value.memoryBytes
          rows.values.append(value)
        }
        rows.count += 1
      }
    } catch {
      self.cursor = nil
      throw error.sqlError
    }
    rows.areLast = cursor == nil
    return rows
  }

  // MARK: Functions

  static let noSession = SQLError(.featureNotSupported, "this function needs a session")

  /// The context of the running statement.
  ///
  /// Unchecked because it is confined to the connection's worker thread: only functions that SQLite calls there use it.
  private final class CurrentContext: @unchecked Sendable {
    var context: LocalContext? { didSet { sizes = nil } }
    var lookups: SharedLookups?
    weak var connection: LocalConnection?
    /// The sizes of tablets, once the statement has asked for one.
    private var sizes: [ShardID: [TabletID: UInt64]]?

    /// The size of all tablets of these tables.
    func size(of tables: some Sequence<ObjectID>) throws(SQLError) -> StoredValue {
      guard let context, let functions = context.functions else { throw LocalConnection.noSession }
      let known: [ShardID: [TabletID: UInt64]]
      if let sizes { known = sizes } else { known = try functions.tabletSizes() }
      sizes = known
      var total: UInt64 = 0
      for tablet in tables.flatMap({ context.image.tabletsOfTable[$0] ?? [] }) {
        guard let shard = context.image.tablets[tablet]?.shardID else { continue }
        guard let ofShard = known[shard] else {
          throw SQLError(
            .connectionFailure, "the size is unknown, because shard \(shard) does not answer",
            hint: "Repeat the statement once the shard is back; see kunlog cluster status.")
        }
        // A tablet that is just moving may be on another shard.
        total += ofShard[tablet] ?? known.values.compactMap { $0[tablet] }.max() ?? 0
      }
      return .integer(Int64(clamping: total))
    }
  }

  private static func catalogFunctions(_ current: CurrentContext) -> [ScalarFunction] {
    CatalogFunctions.sqliteNames.map { name in
      ScalarFunction(name, -1, isStrict: false, isDeterministic: false) { (arguments, session) throws(SQLError) in
        guard let context = current.context else { throw noSession }
        let value = try CatalogFunctions.evaluate(name, arguments.all, in: context.catalog)
        return session.conversion.modes.contains(.quotesAllIdentifiers)
          ? QuotedDefinitions.result(value, of: name) : value
      }
    }
  }

  private static func sessionFunctions(_ current: CurrentContext) -> [ScalarFunction] {
    [
      function("pg_nextval", 1, current) { (arguments, functions) throws(SQLError) in
        .integer(try functions.nextValue(oid(arguments[0])))
      },
      function("pg_currval", 1, current) { (arguments, functions) throws(SQLError) in
        .integer(try functions.currentValue(oid(arguments[0])))
      },
      function("pg_lastval", 0, current) { (_, functions) throws(SQLError) in .integer(try functions.lastValue()) },
      function("pg_setval", -1, current) { (arguments, functions) throws(SQLError) in
        guard arguments.count > 1, let value = arguments[1].integerValue else { return .null }
        let isCalled = arguments.count < 3 || arguments[2] != .integer(0)
        return .integer(try functions.setValue(oid(arguments[0]), to: value, isCalled: isCalled))
      },
      // An index is in the file of its table.
      ScalarFunction("pg_relation_bytes", -1, isStrict: true, isDeterministic: false) {
        (arguments, _) throws(SQLError) in
        let id = ObjectID(rawValue: oid(arguments[0]))
        guard current.context?.image.relation(id) != nil else { return .null }
        let fork = arguments.count > 1 ? arguments[1].textValue : "main"
        return try current.size(of: fork == "main" ? [id] : [])
      },
      ScalarFunction("pg_database_bytes", 1, isStrict: true, isDeterministic: false) {
        (arguments, _) throws(SQLError) in
        guard let context = current.context else { throw noSession }
        let image = context.image
        let name = arguments[0].textValue ?? image.databases[ObjectID(rawValue: oid(arguments[0]))]?.name
        guard let name else { return .null }
        guard let database = image.databases.values.first(where: { $0.name == name }) else {
          throw SQLError(.invalidCatalogName, "database \"\(name)\" does not exist")
        }
        return try current.size(of: context.functions?.tables(in: database.id) ?? [])
      },
      ScalarFunction("pg_routine", -1, isStrict: false, isDeterministic: false) {
        (arguments, session) throws(SQLError) in
        guard let connection = current.connection else { throw noSession }
        // MySQL's warnings are those of the last run, so its routines run again.
        let isShared = connection.knownInterpreter?.isIdle != false && current.context?.warnings == nil
        let (lookups, call) = (isShared ? current.lookups : nil, arguments.all)
        if let known = lookups?.use({ $0.result(ofRoutine: call) }) { return known }
        // The routine's expressions use the same places.
        let kept = session.keptValues
        defer { session.keptValues = kept }
        let caller = UInt32(truncatingIfNeeded: arguments.integer(0) >> 32)
        let result = try connection.call(
          ObjectID(rawValue: oid(arguments[0])), by: caller == 0 ? nil : ObjectID(rawValue: caller),
          asSet: arguments[1] == .integer(1), types: arguments.type(2),
          collation: arguments.integer(3) == 0 ? nil : TextCollation(oid: UInt16(clamping: arguments.integer(3))),
          call.dropFirst(4))
        lookups?.use { $0.note(result, ofRoutine: call) }
        return result
      },
      ScalarFunction("pg_notify", 2, isStrict: false, isDeterministic: false) { (arguments, _) throws(SQLError) in
        guard let functions = current.context?.functions else { throw noSession }
        return try functions.call("pg_notify", arguments.all)
      },
      ScalarFunction("mysql_session", -1, isStrict: false, isDeterministic: false) { (arguments, _) throws(SQLError) in
        guard let functions = current.context?.functions else { throw noSession }
        return try functions.mysqlCall(arguments.all)
      },
    ]
      + SessionFunctionNames.general.map { name in
        // NULL stands for no limit.
        function(name, -1, current, isStrict: !name.hasPrefix("pg_logical_slot_")) {
          (arguments, functions) throws(SQLError) in try functions.call(name, arguments)
        }
      }
  }

  private static func factFunctions(_ current: CurrentContext) -> [ScalarFunction] {
    let transactionNumber = ScalarFunction("pg_txid_current", 0) { _, session in
      current.context?.functions?.noteShown(transactionNumber: session.transactionID)
      return .integer(session.transactionID)
    }
    return [transactionNumber]
      + SessionFunctionNames.facts.map { name in
        ScalarFunction(name, 0) { (_, _) throws(SQLError) in try current.context?.functions?.call(name, []) ?? .null }
      }
  }

  private static func advisoryFunctions(_ current: CurrentContext) -> [ScalarFunction] {
    SessionFunctionNames.advisory.map { name in
      function(name, -1, current) { (arguments, functions) throws(SQLError) in
        let isDone = try functions.advisoryLock(name, arguments)
        return SessionFunctionNames.returnsNothing(name) ? .text("") : .integer(isDone ? 1 : 0)
      }
    }
  }

  private static func function(
    _ name: String, _ count: Int, _ current: CurrentContext, isStrict: Bool = true,
    _ body: @escaping @Sendable ([StoredValue], any LocalSessionFunctions) throws(SQLError) -> StoredValue
  ) -> ScalarFunction {
    ScalarFunction(name, count, isStrict: isStrict, isDeterministic: false) { (arguments, _) throws(SQLError) in
      guard let functions = current.context?.functions else { throw noSession }
      return try body(arguments.all, functions)
    }
  }

  /// pg_sleep, in short steps so that it can be interrupted. It blocks only its statement's thread.
  private static func sleep(_ flag: InterruptFlag) -> ScalarFunction {
    ScalarFunction("pg_sleep", 1, isStrict: true, isDeterministic: false) { (arguments, _) throws(SQLError) in
      let seconds = arguments.double(0)
      guard seconds > 0 else { return .text("") }
      var remaining = min(seconds, 1e9)
      while remaining > 0 {
        if flag.isRaised { throw SQLError(.queryCanceled, "canceling statement due to user request") }
        let step = min(remaining, 0.02)
        usleep(UInt32(step * 1_000_000))
        remaining -= step
      }
      return .text("")
    }
  }

  private static func oid(_ value: StoredValue) -> UInt32 { UInt32(truncatingIfNeeded: value.integerValue ?? 0) }
}
