/// Reads the rows of tables as lines.
protocol RowReader: SQLSession {
  /// A row as `load` takes it. Equal rows have equal lines on both servers.
  func line(_ row: [Field], of table: ImportedTable) -> [UInt8]
  /// Passes on the line of each row.
  func scan(_ table: ImportedTable, each: ([UInt8]) throws -> Void) throws
  /// The same for the first copy. As far as the rows allow, the lines are those of COPY, which the cluster loads fastest.
  func export(_ table: ImportedTable, each: ([UInt8], _ isForCopy: Bool) throws -> Void) throws
}
