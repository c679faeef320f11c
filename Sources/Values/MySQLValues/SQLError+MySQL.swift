import SQLTypes

extension SQLError {
  /// An error that only MySQL's clients can meet. Its SQLSTATE is `M` and MySQL's number, until it is sent.
  package init(mysql number: Int, _ message: String) { self.init(SQLState(rawValue: "M\(number)"), message) }

  /// The error for bytes that were to be a text.
  package init(invalidUTF8 bytes: [UInt8]) {
    self.init(
      mysql: 1300, "Invalid utf8mb4 character string: '\(ByteaText.hexadecimal(Array(bytes.prefix(32))).uppercased())'")
  }

  /// The warning for NULL in a NOT NULL column.
  package init(nullIn column: String) { self.init(mysql: 1048, "Column '\(column)' cannot be null") }

  /// The error or warning for a NOT NULL column that has neither a value nor a default.
  package init(noDefaultFor column: String) { self.init(mysql: 1364, "Field '\(column)' doesn't have a default value") }

  /// What SIGNAL raises. Clients of both protocols get its SQLSTATE.
  package init(signal state: String, number: Int, _ message: String) {
    self.init(SQLState(rawValue: state), message)
    routine = Self.signalPrefix + String(number)
  }

  private static let signalPrefix = "SIGNAL "

  /// The MYSQL_ERRNO of an error that SIGNAL has raised.
  package var signalNumber: Int? {
    routine.flatMap { $0.hasPrefix(Self.signalPrefix) ? Int($0.dropFirst(Self.signalPrefix.count)) : nil }
  }

  /// The number, if the error was made with one.
  package var mysqlNumber: Int? { sqlState.rawValue.first == "M" ? Int(sqlState.rawValue.dropFirst()) : nil }
}

extension SQLState {
  /// A tablet would have to make a value fit, and cannot warn. The session repeats the statement row by row.
  package static let valueNeedsWarning = SQLState(rawValue: "22K01")

  /// A tablet has a row with the value that AUTO_INCREMENT has generated. The session repeats the statement.
  package static let generatedValueTaken = SQLState(rawValue: "23K01")
}
