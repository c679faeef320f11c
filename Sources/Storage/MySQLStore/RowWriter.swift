import MySQLClient
import SQLTypes
import StorageEngine

/// Turns row changes into statements by key, and checks that each change has met its row.
///
/// It gathers many changes into each statement, because a replica flushes its relay log to disk twice for every statement.
struct RowWriter {
  /// The text around a list of rows.
  struct Statement: Hashable {
    let start: String
    var end = ""
    /// What MySQL counts for each row.
    var affectedRows = 1

    /// Without the hint, or in the form for several tables, MySQL may scan, and wait for the rows of prepared branches.
    static func deletion(from table: String, key: String) -> Statement {
      Statement(start: "DELETE /*+ INDEX(t PRIMARY) */ FROM \(table) AS t WHERE \(key) IN (", end: ")")
    }
  }

  private static let batchBytes = 512 << 10

  private let connection: MySQLConnection
  private let connections: StoreConnections
  /// Complete statements.
  private var sql: [UInt8] = []
  /// The statements that take further rows, with their lists. Deletions come first.
  private var open: [(statement: Statement, list: [UInt8])] = []
  private var openBytes = 0
  /// For each table, the keys that open statements insert or update.
  private var openKeys: [String: Set<[UInt8]>] = [:]
  private var expectedRows = 0

  init(_ connection: MySQLConnection, _ connections: StoreConnections) {
    (self.connection, self.connections) = (connection, connections)
  }

  /// Adds a statement that writes so many rows, after all earlier changes.
  mutating func add(_ statement: String, rows: Int = 0) {
    closeStatements()
    sql.append(sql: sql.isEmpty ? statement : ";" + statement)
    expectedRows += rows
  }

  /// Adds a row that no other change concerns.
  mutating func add(_ row: [UInt8], to statement: Statement) throws(RowStoreFailure) {
    append(row, to: statement)
    try flushIfFull()
  }

  mutating func add(_ changes: LargeBytes, to table: String, _ shape: TableShape) throws(RowStoreFailure) {
    var failure: RowStoreFailure?
    do throws(SQLError) {
      try RowChange.forEach(in: changes) { (change) throws(SQLError) in
        try append(change, table, shape)
        do throws(RowStoreFailure) { try flushIfFull() } catch {
          failure = error
          throw error.error
        }
      }
    } catch {
      throw failure ?? .refused(error)
    }
  }

  mutating func insert(_ row: TabletRow, into table: String, _ shape: TableShape) throws(RowStoreFailure) {
    do throws(SQLError) { try appendInsert(row, table, shape) } catch { throw .refused(error) }
    try flushIfFull()
  }

  /// Sends what is left.
  mutating func flush() throws(RowStoreFailure) {
    closeStatements()
    guard !sql.isEmpty else { return }
    let (text, expected) = (exchange(&sql, with: []), exchange(&expectedRows, with: 0))
    let met = try connections.attempting { [connection] () throws(MySQLFailure) in try connection.run(text) }
    guard met != expected else { return }
    throw .refused(
      SQLError(
        .dataCorrupted, "MySQL lacks rows that are to be changed; has another program written to Kunlog's tables?"))
  }

  private mutating func flushIfFull() throws(RowStoreFailure) {
    if sql.count + openBytes >= Self.batchBytes { try flush() }
  }

  private mutating func closeStatements() {
    for (statement, list) in exchange(&open, with: []) {
      sql.append(sql: sql.isEmpty ? statement.start : ";" + statement.start)
      sql += list
      sql.append(sql: statement.end)
    }
    (openBytes, openKeys) = (0, [:])
  }

  private mutating func append(_ row: [UInt8], to statement: Statement, isDeletion: Bool = false) {
    if let place = open.firstIndex(where: { $0.statement == statement }) {
      open[place].list.append(UInt8(ascii: ","))
      open[place].list += row
    } else {
      open.insert((statement, row), at: isDeletion ? 0 : open.count)
      openBytes += statement.start.utf8.count + statement.end.utf8.count
    }
    openBytes += row.count
    expectedRows += statement.affectedRows
  }

  // MARK: Changes

  private mutating func append(_ change: RowChange, _ table: String, _ shape: TableShape) throws(SQLError) {
    guard (change.old ?? change.new)?.count == shape.table.columns.count else {
      throw SQLError(.internalError, "a change has other columns than its table")
    }
    guard let old = change.old else { return try appendInsert((change.new ?? []).map { $0 ?? .null }, table, shape) }
    let known = old.map { $0 ?? .null }
    if openKeys[table]?.contains(shape.access.key(of: known)) == true { closeStatements() }
    guard let new = change.new else { return try appendDelete(known, table, shape) }
    // The log may repeat a value. Bytes also tell 0 from -0.
    let changed = shape.places.filter { column in
      new[column].map { RowCodec.encode([$0]) != RowCodec.encode([known[column]]) } == true
    }
    guard changed.contains(where: shape.table.key.contains) else {
      return try appendUpdate(changed, to: zip(new, known).map { $0 ?? $1 }, table, shape)
    }
    try appendDelete(known, table, shape)
    try appendInsert(change.wholeRows().new ?? [], table, shape)
  }

  private mutating func appendInsert(_ row: TabletRow, _ table: String, _ shape: TableShape) throws(SQLError) {
    try shape.check(row)
    append(
      try shape.values(shape.places, of: row), to: Statement(start: "INSERT INTO \(table) \(shape.columnList) VALUES "))
    openKeys[table, default: []].insert(shape.access.key(of: row))
  }

  private mutating func appendDelete(_ row: TabletRow, _ table: String, _ shape: TableShape) throws(SQLError) {
    let key = shape.table.key
    var tuple: [UInt8] = []
    try shape.appendTuple(key.map { row[$0] }, of: key, to: &tuple)
    append(tuple, to: .deletion(from: table, key: shape.list(key)), isDeletion: true)
  }

  /// MySQL's UPDATE takes one list of values. This form takes many, and counts a changed row twice and a missing row once.
  private mutating func appendUpdate(_ changed: [Int], to row: TabletRow, _ table: String, _ shape: TableShape)
    throws(SQLError)
  {
    guard !changed.isEmpty else { return }
    let (columns, assignments) = (
      shape.table.key + changed, changed.map { "\(shape[$0].name) = VALUES(\(shape[$0].name))" }
    )
    let statement = Statement(
      start: "INSERT INTO \(table) \(shape.list(columns)) VALUES ",
      end: " ON DUPLICATE KEY UPDATE " + assignments.joined(separator: ", "), affectedRows: 2)
    append(try shape.values(columns, of: row), to: statement)
    openKeys[table, default: []].insert(shape.access.key(of: row))
  }
}
