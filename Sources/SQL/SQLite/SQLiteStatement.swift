import CSQLite
import SQLTypes

/// A prepared statement. Confined to the thread of its database.
package final class SQLiteStatement {
  /// Its text.
  package let sql: String
  let handle: OpaquePointer
  /// Whether the text contains more than this statement.
  package let hasRemainder: Bool
  private let database: SQLiteHandle
  /// Whether it has been started and neither finished nor reset.
  package private(set) var isRunning = false
  /// What its user has derived from the text, and keeps as long as the statement.
  package var attachment: AnyObject?

  init(_ database: SQLiteHandle, _ sql: String, isCached: Bool) throws(SQLiteError) {
    var handle: OpaquePointer?
    let flags = isCached ? UInt32(SQLITE_PREPARE_PERSISTENT) : 0
    var text = sql
    let (result, hasRemainder) = text.withUTF8 { buffer in
      buffer.withMemoryRebound(to: CChar.self) { characters in
        var tail: UnsafePointer<CChar>?
        let result = sqlite3_prepare_v3(
          database.pointer, characters.baseAddress, Int32(characters.count), flags, &handle, &tail)
        let end = tail.flatMap { tail in characters.baseAddress.map { tail - $0 } } ?? characters.count
        return (result, characters[end...].contains { $0 > 0x20 && $0 != 0x3b })
      }
    }
    guard result == SQLITE_OK else { throw SQLiteError(handle: database.pointer, result: result) }
    guard let handle else { throw SQLiteError(extendedCode: SQLITE_MISUSE, message: "empty statement") }
    self.sql = sql
    self.hasRemainder = hasRemainder
    self.handle = handle
    self.database = database
  }

  deinit { sqlite3_finalize(handle) }

  /// The number of result columns; 0 for a statement that returns no rows.
  package var columnCount: Int { Int(sqlite3_column_count(handle)) }
  /// The number of parameters.
  package var parameterCount: Int { Int(sqlite3_bind_parameter_count(handle)) }
  /// Whether it does not change the database.
  package var isReadOnly: Bool { sqlite3_stmt_readonly(handle) != 0 }

  /// How often it has gone to the next row while it built automatic indexes, since the last call.
  package func takeAutomaticIndexSteps() -> Int {
    Int(UInt32(bitPattern: sqlite3_stmt_status(handle, SQLITE_STMTSTATUS_AUTOINDEX, 1)))
  }

  /// The name of a column, from 0.
  package func columnName(_ index: Int) -> String {
    sqlite3_column_name(handle, Int32(index)).map { String(cString: $0) } ?? ""
  }

  /// The names of all columns.
  package var columnNames: [String] { (0..<columnCount).map(columnName) }

  /// Resets the statement and binds the first parameters. The others are NULL.
  package func bind(_ values: [StoredValue]) throws(SQLiteError) {
    release()
    for (index, value) in values.enumerated() { try bind(value, at: index + 1) }
  }

  /// Binds one parameter, from 1. The statement must not be running.
  package func bind(_ value: StoredValue, at index: Int) throws(SQLiteError) {
    let result = value.bind(to: handle, at: Int32(index))
    guard result == SQLITE_OK else { throw SQLiteError(handle: database.pointer, result: result) }
  }

  /// Goes to the next row; false at the end.
  package func step() throws(SQLiteError) -> Bool {
    isRunning = true
    let (result, failure) = MemoryBudget.current?.step(handle, of: database.pointer) ?? (sqlite3_step(handle), nil)
    switch result {
    case SQLITE_ROW: return true
    case SQLITE_DONE:
      isRunning = false
      return false
    default:
      let error =
        failure.map { SQLiteError(extendedCode: SQLITE_ERROR, message: SQLErrorText.encode($0)) }
        ?? SQLiteError(handle: database.pointer, result: result)
      reset()
      throw error
    }
  }

  /// The value in a column (from 0) of the current row.
  package func value(_ index: Int) -> StoredValue { StoredValue(column: Int32(index), of: handle) }

  /// The values of the current row.
  package func row() -> [StoredValue] { (0..<Int(sqlite3_data_count(handle))).map(value) }

  /// Appends the current row in the encoding of ``RowCodec``.
  package func appendRow(to bytes: inout [UInt8]) {
    if bytes.isEmpty { bytes.reserveCapacity(96) }
    for index in 0..<sqlite3_data_count(handle) { EncodedValue.append(column: index, of: handle, to: &bytes) }
  }

  /// Binds a value that ``RowCodec`` has encoded to a parameter, counted from 1. The statement must not be running.
  /// - Returns: the value's length; nil if the bytes are no value.
  package func bind(_ bytes: UnsafeRawBufferPointer, at offset: Int, to parameter: Int) -> Int? {
    EncodedValue.bind(bytes, at: offset, to: Int32(parameter), of: handle, isCopied: true)
  }

  /// Binds consecutive values to consecutive parameters, without copying them: the bytes must stay until `release`.
  /// - Returns: the offset after them; nil if the bytes are not so many values.
  package func lend(_ bytes: UnsafeRawBufferPointer, at offset: Int, to parameters: Range<Int>) -> Int? {
    var offset = offset
    for parameter in parameters {
      guard let length = EncodedValue.bind(bytes, at: offset, to: Int32(parameter), of: handle, isCopied: false) else {
        return nil
      }
      offset += length
    }
    return offset
  }

  /// Ends the run and releases SQLite's locks. The parameters stay bound.
  package func reset() {
    sqlite3_reset(handle)
    isRunning = false
  }

  /// Ends the run and releases the parameters.
  package func release() {
    reset()
    sqlite3_clear_bindings(handle)
  }

  /// Binds and runs to the end.
  /// - Returns: all rows.
  package func all(_ parameters: [StoredValue] = []) throws(SQLiteError) -> [[StoredValue]] {
    try bind(parameters)
    var rows: [[StoredValue]] = []
    while try step() { rows.append(row()) }
    reset()
    return rows
  }

  /// Binds and runs to the end, ignoring rows.
  package func run(_ parameters: [StoredValue] = []) throws(SQLiteError) {
    try bind(parameters)
    while try step() {}
    reset()
  }
}
