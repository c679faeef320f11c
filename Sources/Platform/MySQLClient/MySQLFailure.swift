/// An error of a MySQL server or of the connection to it.
package struct MySQLFailure: Error, Sendable, Equatable, CustomStringConvertible {
  /// MySQL's error number. 2000 to 2999 are the client library's.
  package var number: UInt32
  package var sqlState: String
  package var message: String
  /// The connection is of no more use, and a statement that was sent may or may not have run.
  package var isConnectionLost: Bool

  package init(number: UInt32, sqlState: String, message: String, isConnectionLost: Bool) {
    (self.number, self.sqlState, self.message, self.isConnectionLost) = (number, sqlState, message, isConnectionLost)
  }

  package var description: String { "\(message) (\(number))" }

  static func lost(_ number: UInt32, _ message: String) -> MySQLFailure {
    MySQLFailure(number: number, sqlState: "HY000", message: message, isConnectionLost: true)
  }

  static let interrupted = lost(2013, "the connection was interrupted")

  /// The address demands TLS, and the server has none.
  package static let noTLS = lost(2026, "the server offers no TLS")
}
