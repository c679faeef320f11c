import SQLTypes

extension SQLError {
  /// An error that only MySQL's clients can meet. Its SQLSTATE is `M` and MySQL's number, until it is sent.
  package init(mysql number: Int, _ message: String) { self.init(SQLState(rawValue: "M\(number)"), message) }

  /// The number, if the error was made with one.
  package var mysqlNumber: Int? { sqlState.rawValue.first == "M" ? Int(sqlState.rawValue.dropFirst()) : nil }
}
