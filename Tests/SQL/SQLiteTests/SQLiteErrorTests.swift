import SQLTypes
import SQLite
import Testing

@Suite("SQLite's errors")
struct SQLiteErrorTests {
  // The codes are those of sqlite.org/rescode.html.
  static let states: [(code: Int32, message: String, sqlState: String)] = [
    (1, "integer overflow", "22003"),
    (1, "parser stack overflow", "54001"),
    (1, "too many columns in result set", "54001"),
    (1, "no such function: f", "XX000"),
    (3, "access permission denied", "58030"),
    (15, "locking protocol", "55P03"),
    (20, "datatype mismatch", "42804"),
    (275, "CHECK constraint failed: c", "23514"),
    (787, "FOREIGN KEY constraint failed", "23503"),
    (1299, "NOT NULL constraint failed: t.a", "23502"),
    (1555, "UNIQUE constraint failed: t.a", "23505"),
    (2067, "UNIQUE constraint failed: t.b", "23505"),
    (2579, "UNIQUE constraint failed: t.rowid", "23505"),
  ]

  @Test("a code has the same SQLSTATE in every database", arguments: states)
  func state(code: Int32, message: String, sqlState: String) {
    let error = SQLiteError(extendedCode: code, message: message)
    #expect(error.sqlError.sqlState.rawValue == sqlState)
    #expect(error.sqlError(in: "the tablet").sqlState.rawValue == sqlState)
  }

  @Test("the message names the database")
  func wording() {
    let error = SQLiteError(extendedCode: 26, message: "file is not a database")
    #expect(error.sqlError(in: "the tablet").message == "the tablet's file is damaged: file is not a database")
  }
}
