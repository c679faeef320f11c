import MySQLClient

/// A connection for looking at a server and changing its role.
struct ServerSession {
  /// The named locks that the wrapper's writing sessions hold.
  static let writerLocks = ["kunlog log", "kunlog lease"] + (0..<4).map { "kunlog tables \($0)" }
  /// The session of a clone holds it.
  static let cloneLock = "kunlog clone"

  let address: MySQLAddress
  let connection: MySQLConnection

  init(_ address: MySQLAddress, silenceSeconds: UInt32) throws(MySQLFailure) {
    self.address = address
    // The server hides the password of a statement from its process list and logs only if it is alone in its text.
    connection = try MySQLConnection(address, silenceSeconds: silenceSeconds, allowsSeveralStatements: false)
    try connection.run("SET SESSION sql_mode = '', SESSION autocommit = 1, SESSION lock_wait_timeout = 1")
  }

  func run(_ statements: String...) throws(MySQLFailure) {
    for statement in statements { try connection.run(statement) }
  }

  /// The first column's values that are not NULL.
  func column(_ sql: String) throws(MySQLFailure) -> [String] { try connection.rows(sql).compactMap { $0[0] } }

  func value(_ sql: String) throws(MySQLFailure) -> String? { try column(sql).first }

  /// The sessions that hold these named locks.
  func holders(of locks: [String]) throws(MySQLFailure) -> [String] {
    let calls = locks.map { "IS_USED_LOCK(\(Self.literal($0)))" }
    return try connection.rows("SELECT " + calls.joined(separator: ", ")).joined().compactMap { $0 }
  }

  static func literal(_ text: String) -> String {
    let bytes = text.utf8.flatMap { [UInt8(ascii: "'"), UInt8(ascii: "\\")].contains($0) ? [$0, $0] : [$0] }
    return "'" + String(decoding: bytes, as: UTF8.self) + "'"
  }
}

extension MySQLFailure {
  static let unknownDatabase: UInt32 = 1049
  static let unknownSession: UInt32 = 1094
  static let unknownTable: UInt32 = 1146
  static let lockWaitTimeout: UInt32 = 1205
  /// A clone is complete, and the server shuts down because no supervisor would restart it.
  static let cannotRestart: UInt32 = 3707

  /// The server has answered something that makes no sense.
  static func unexpected(_ what: String) -> MySQLFailure {
    MySQLFailure(number: 2027, sqlState: "HY000", message: "the server shows \(what)", isConnectionLost: false)
  }
}
