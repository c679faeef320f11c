import SQLTypes

/// A column of a result as clients see it.
package struct ResultColumn: Sendable, Equatable {
  /// The column's name.
  package var name: String
  /// Its type with modifier.
  package var type: SQLType
  /// OID of its table; 0 for an expression.
  package var tableOID: UInt32
  /// Its number in that table (`attnum`); 0 for an expression.
  package var columnNumber: Int16
  /// An encoded `MySQLType`, for an expression whose `type` does not say everything.
  package var mysqlType: String?
  /// For routines: the type with its domain, if it may have one.
  package var declared: SQLType?

  /// A column. Without a table it belongs to an expression.
  package init(name: String, type: SQLType, tableOID: UInt32 = 0, columnNumber: Int16 = 0) {
    self.name = name
    self.type = type
    self.tableOID = tableOID
    self.columnNumber = columnNumber
  }
}
