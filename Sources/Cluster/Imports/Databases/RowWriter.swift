/// Writes the rows of a copy, and the changes that follow it.
protocol RowWriter: SQLSession {
  /// Makes this connection write rows as they are given, without triggers and foreign keys.
  func becomeWriter() throws
  /// Takes a lock that lasts as long as the connection. If another session has it, asks the server to end that one and returns false.
  func seizeLock(_ name: String) throws -> Bool
  /// What follows the table's name in an UPDATE or DELETE of one row with exactly these values.
  func condition(forOneOf row: [Field], in table: ImportedTable) -> [UInt8]
  /// Begins a transaction that checks constraints as late as possible.
  func beginChanges() throws
  /// Runs the body with the actions of foreign keys.
  func withForeignKeys(_ body: () throws -> Void) throws
  /// Inserts lines, which follow each other without a separator.
  func load(_ lines: [UInt8], into table: ImportedTable) throws
  /// Throws if the last statement has adjusted a value to its column.
  func checkValuesWereKept(in table: ImportedTable) throws
  /// How many bytes `load` takes best.
  var loadBytes: Int { get }
  func dropDatabase(_ name: String) throws
}
