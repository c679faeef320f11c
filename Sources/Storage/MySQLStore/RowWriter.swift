import MySQLClient
import SQLTypes
import StorageEngine

/// Turns row changes into statements by key, and sends many of them at a time. It checks that each has met its row.
struct RowWriter {
  /// A statement that takes further rows.
  private enum OpenStatement: Equatable {
    case insert(into: String)
    case delete(from: String)
  }

  private static let batchBytes = 512 << 10

  private let connection: MySQLConnection
  private let connections: StoreConnections
  private var sql: [UInt8] = []
  private var open: OpenStatement?
  private var expectedRows = 0

  init(_ connection: MySQLConnection, _ connections: StoreConnections) {
    (self.connection, self.connections) = (connection, connections)
  }

  /// Adds a statement that writes so many rows.
  mutating func add(_ statement: some Sequence<UInt8>, rows: Int = 0) throws(RowStoreFailure) {
    begin()
    sql += statement
    try wrote(rows)
  }

  mutating func add(_ changes: LargeBytes, to table: String, _ shape: TableShape) throws(RowStoreFailure) {
    var failure: RowStoreFailure?
    do throws(SQLError) {
      try RowChange.forEach(in: changes) { (change) throws(SQLError) in
        let rows = try append(change, table, shape)
        do throws(RowStoreFailure) { try wrote(rows) } catch {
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
    try wrote(1)
  }

  /// Sends what is left.
  mutating func flush() throws(RowStoreFailure) {
    end()
    guard !sql.isEmpty else { return }
    let (text, expected) = (exchange(&sql, with: []), exchange(&expectedRows, with: 0))
    let met = try connections.attempting { [connection] () throws(MySQLFailure) in try connection.run(text) }
    guard met != expected else { return }
    throw .refused(
      SQLError(
        .dataCorrupted,
        "MySQL has \(met) of the \(expected) rows that are to be written; has another program changed them?"))
  }

  private mutating func wrote(_ rows: Int) throws(RowStoreFailure) {
    expectedRows += rows
    if sql.count >= Self.batchBytes { try flush() }
  }

  private mutating func end() { if case .delete = open.take() { sql.append(sql: ")") } }

  private mutating func begin() {
    end()
    if !sql.isEmpty { sql.append(sql: ";") }
  }

  /// Returns the number of rows that it writes.
  private mutating func append(_ change: RowChange, _ table: String, _ shape: TableShape) throws(SQLError) -> Int {
    guard (change.old ?? change.new)?.count == shape.table.columns.count else {
      throw SQLError(.internalError, "a change has other columns than its table")
    }
    guard let old = change.old else {
      try appendInsert((change.new ?? []).map { $0 ?? .null }, table, shape)
      return 1
    }
    let (key, names) = (shape.table.key.map { old[$0] ?? .null }, shape.table.key.map { shape[$0].name })
    guard let new = change.new else {
      if open == .delete(from: table) {
        sql.append(sql: ", ")
      } else {
        begin()
        sql.append(sql: "DELETE FROM \(table) WHERE (\(names.joined(separator: ", "))) IN (")
        open = .delete(from: table)
      }
      try shape.appendTuple(key, of: shape.table.key, to: &sql)
      return 1
    }
    guard case let changed = new.indices.filter({ new[$0] != nil && shape.table.columns[$0] != nil }), !changed.isEmpty
    else { return 0 }
    begin()
    for column in changed {
      sql.append(sql: (column == changed[0] ? "UPDATE \(table) SET " : ", ") + shape[column].name + " = ")
      try shape[column].appendLiteral(new[column]!, to: &sql)
    }
    for (place, column) in shape.table.key.enumerated() {
      sql.append(sql: (place == 0 ? " WHERE " : " AND ") + names[place] + " = ")
      try shape[column].appendComparedLiteral(key[place], to: &sql)
    }
    return 1
  }

  private mutating func appendInsert(_ row: TabletRow, _ table: String, _ shape: TableShape) throws(SQLError) {
    if open == .insert(into: table) {
      sql.append(sql: ", ")
    } else {
      begin()
      sql.append(sql: "INSERT INTO \(table) \(shape.columnList) VALUES ")
      open = .insert(into: table)
    }
    try shape.appendValues(of: row, to: &sql)
  }
}

extension TableShape {
  var columnList: String { "(\(table.columns.compactMap { $0?.name }.joined(separator: ", ")))" }

  /// Appends an element of a list after VALUES. Throws if the table cannot hold the row.
  func appendValues(of row: TabletRow, to sql: inout [UInt8]) throws(SQLError) {
    try check(row)
    var separator = "("
    for case (let column?, let value) in zip(table.columns, row) {
      sql.append(sql: exchange(&separator, with: ", "))
      try column.appendLiteral(value, to: &sql)
    }
    sql.append(sql: ")")
  }
}
