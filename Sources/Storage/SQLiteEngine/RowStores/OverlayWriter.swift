import CSQLite
import SQLTypes
import SQLite
import StorageEngine
import StorageModel
import TabletSQL

/// Runs writes on a `ForkOverlay`. The fork first gets the rows that the statement may change. If a key or a unique value that it
/// has tried to write belongs to a row that the fork lacks, the fork gets that row too, and the statement runs again. So the
/// statement does what it would do in the whole table.
///
/// Confined like its connection.
final class OverlayWriter {
  private static let function = "_kunlog_wants"

  private let overlay: ForkOverlay
  /// The columns of the primary key and of each unique index.
  private let uniqueKeys: [[Int]]
  private let hasHiddenKey: Bool
  private var probe: SearchProbe?
  /// For each unique key: the values that the running statement has tried to write, by `RowCodec`; nil: none runs.
  private var wanted: [Set<[UInt8]>]?

  init(_ overlay: ForkOverlay) throws(SQLiteError) {
    self.overlay = overlay
    let (database, name) = (overlay.database, TabletSchema.tableName(overlay.tablet))
    hasHiddenKey = overlay.columns[0].name == TabletSchema.quoted(TabletSchema.hiddenKeyColumn)
    var keys = [(columns: overlay.access.key, isPartial: false)]
    for index in try database.query(
      "SELECT name, partial FROM pragma_index_list('\(name)') WHERE \"unique\" AND origin <> 'pk'")
    {
      let parts = try database.query("SELECT cid FROM pragma_index_info(?1) ORDER BY seqno", [index[0]])
      // With an expression, no column narrows the search.
      let columns = parts.map { Int($0[0].integerValue ?? -1) }
      keys.append((columns.filter { $0 >= 0 }, index[1] != .integer(0) || columns.contains { $0 < 0 }))
    }
    uniqueKeys = keys.map(\.columns)
    let result = sqlite3_create_function_v2(
      database.pointer, Self.function, -1, SQLITE_UTF8, Unmanaged.passUnretained(self).toOpaque(),
      { context, count, arguments in
        let writer = Unmanaged<OverlayWriter>.fromOpaque(sqlite3_user_data(context)).takeUnretainedValue()
        guard writer.wanted != nil else { return }
        let values = (1..<Int(count)).map { StoredValue(arguments![$0]) }
        if !values.contains(.null) {
          writer.wanted?[Int(sqlite3_value_int(arguments![0]))].insert(RowCodec.encode(values))
        }
      }, nil, nil, nil)
    guard result == SQLITE_OK else { throw SQLiteError(extendedCode: result, message: "cannot add a function") }
    try database.execute(triggers(arePartial: keys.map(\.isPartial)))
  }

  /// - Parameter arePartial: for each unique key, whether other columns decide which rows its index has.
  private func triggers(arePartial: [Bool]) -> String {
    let table = overlay.table
    func calls(isUpdate: Bool) -> String {
      uniqueKeys.enumerated().map { place, key in
        let names = key.map { overlay.columns[$0].name }
        let call = "SELECT \(Self.function)(\((["\(place)"] + names.map { "NEW.\($0)" }).joined(separator: ", ")))"
        // SQLite passes -1 for a hidden key that it is about to choose.
        if !isUpdate, place == 0, hasHiddenKey { return call + " WHERE NEW.\(names[0]) <> -1;" }
        guard isUpdate, !arePartial[place] else { return call + ";" }
        return call + " WHERE \(names.map { "NEW.\($0) IS NOT OLD.\($0)" }.joined(separator: " OR "));"
      }.joined(separator: " ")
    }
    return "CREATE TEMP TRIGGER \(Self.function)_new BEFORE INSERT ON \(table) BEGIN \(calls(isUpdate: false)) END; "
      + "CREATE TEMP TRIGGER \(Self.function)_changed BEFORE UPDATE ON \(table) BEGIN \(calls(isUpdate: true)) END"
  }

  /// Call it within a transaction.
  ///
  /// - Parameter write: runs the statement once.
  func run<Value>(
    _ fragment: ShardFragment, _ session: ShardSession, on connection: TabletConnection,
    write: () throws(EngineFailure) -> Value
  ) throws(EngineFailure) -> Value {
    guard fragment.tablets.count == 1 else {
      throw EngineFailure(error: SQLError(.protocolViolation, "a write on this shard may name only one tablet"))
    }
    let searches = fragment.kind.inserts ? [] : try searches(of: fragment, session)
    try loading(on: connection) { () throws(SQLError) in
      for search in searches { try overlay.load(search) }
      if hasHiddenKey, searches.isEmpty { try overlay.loadLastRow() }
    }
    var asked = uniqueKeys.map { _ in Set<[UInt8]>() }
    while true {
      try connection.run("SAVEPOINT overlay")
      wanted = uniqueKeys.map { _ in [] }
      let result = Result { () throws(EngineFailure) in try write() }
      let tried = zip(wanted.take() ?? [], asked).map { $0.subtracting($1) }
      guard connection.isInTransaction else { return try result.get() }
      let missing = try connection.overlaying { () throws(SQLError) in try missingRows(with: tried) }
      if missing.isEmpty {
        try connection.run("RELEASE overlay")
        return try result.get()
      }
      try connection.execute(["ROLLBACK TO overlay", "RELEASE overlay"])
      connection.recorder?.restart()
      try loading(on: connection) { () throws(SQLError) in for row in missing { try overlay.load(row) } }
      asked = zip(asked, tried).map { $0.union($1) }
    }
  }

  /// Call it with the statement's changes, in the same transaction. Throws if the store cannot hold one of their rows.
  func keep(_ changes: LargeBytes) throws(SQLError) {
    try RowChange.forEach(in: changes) { (change) throws(SQLError) in
      guard let row = try change.wholeRows().new else { return }
      try overlay.version.check(row)
      try overlay.touch(row)
    }
  }

  private func searches(of fragment: ShardFragment, _ session: ShardSession) throws(EngineFailure) -> [RowSearch] {
    let probe = if let probe { probe } else { try SearchProbe(overlay) }
    self.probe = probe
    return try probe.searches(of: fragment, session)
  }

  private func loading(on connection: TabletConnection, _ body: () throws(SQLError) -> Void) throws(EngineFailure) {
    connection.recorder?.isEnabled = false
    defer { connection.recorder?.isEnabled = true }
    try connection.overlaying { () throws(SQLError) in try overlay.withoutChecks(body) }
  }

  /// The rows of the version that have one of these values, and that the fork does not hide.
  private func missingRows(with values: [Set<[UInt8]>]) throws(SQLError) -> [TabletRow] {
    let version = overlay.version
    var missing: [TabletRow] = []
    for (key, tuples) in zip(uniqueKeys, values) {
      // No row has a value that the table cannot hold.
      let possible = tuples.compactMap { try? RowCodec.decode($0) }.filter { zip($0, key).allSatisfy(version.canHold) }
      let isExact = !key.isEmpty && possible.allSatisfy { zip($0, key).allSatisfy(version.canCompare) }
      for search in isExact || possible.isEmpty ? RowSearch.lists(of: possible, in: key) : [RowSearch()] {
        let cursor = version.rows(search)
        while let row = try cursor.next() { if try !overlay.hides(row) { missing.append(row) } }
      }
    }
    return missing
  }
}
