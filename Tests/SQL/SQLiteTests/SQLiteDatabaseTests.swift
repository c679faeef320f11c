import SQLTypes
import SQLite
import Testing

@Suite("A connection")
struct SQLiteDatabaseTests {
  @Test("values come back as they were bound")
  func roundTrip() throws {
    let database = try SQLiteDatabase(.memory)
    let row: [StoredValue] = [
      .null, .integer(.min), .real(0.1), .text(""), .text("a\u{0}b"), .text("żółć"), .blob([]), .blob([0, 255]),
    ]
    #expect(try database.query("SELECT ?, ?, ?, ?, ?, ?, ?, ?", row) == [row])
  }

  @Test("a violated constraint tells its kind")
  func constraint() throws {
    let database = try SQLiteDatabase(.memory)
    try database.execute("CREATE TABLE t (a INTEGER PRIMARY KEY, b TEXT UNIQUE NOT NULL)")
    #expect(try database.run("INSERT INTO t VALUES (1, 'x')") == 1)
    let error = #expect(throws: SQLiteError.self) { try database.run("INSERT INTO t VALUES (2, 'x')") }
    #expect(error?.sqlError.sqlState == .uniqueViolation)
    #expect(error?.message == "UNIQUE constraint failed: t.b")
    let missing = #expect(throws: SQLiteError.self) { try database.run("INSERT INTO t VALUES (2, NULL)") }
    #expect(missing?.sqlError.sqlState == .notNullViolation)
  }

  @Test("a function's error arrives with its SQLSTATE and cause")
  func functionError() throws {
    let database = try SQLiteDatabase(.memory)
    let function = ScalarFunction("boom", 0) { _, _ throws(SQLError) in
      throw SQLError(.divisionByZero, "division by zero", hint: "Do not.").caused(by: .tableMoved)
    }
    try database.register(function, context: SessionContext())
    let error = #expect(throws: SQLiteError.self) { try database.query("SELECT boom()") }
    #expect(error?.sqlError == SQLError(.divisionByZero, "division by zero", hint: "Do not."))
    #expect(error?.sqlError.cause == .tableMoved)
  }

  @Test("a progress handler ends a statement")
  func progressHandler() throws {
    let database = try SQLiteDatabase(.memory)
    database.setProgressHandler(everyInstructions: 1000) { true }
    let error = #expect(throws: SQLiteError.self) {
      try database.query("WITH RECURSIVE c(x) AS (SELECT 1 UNION ALL SELECT x + 1 FROM c) SELECT count(*) FROM c")
    }
    #expect(error?.isInterrupted == true)
    #expect(error?.sqlError.sqlState == .queryCanceled)
  }

  @Test("a name in double quotes is never a string")
  func doubleQuotes() throws {
    let database = try SQLiteDatabase(.memory)
    #expect(throws: SQLiteError.self) { try database.query("SELECT \"nothing\"") }
  }

  @Test("a running statement's text can be run again")
  func nestedStatements() throws {
    let database = try SQLiteDatabase(.memory)
    let outer = try database.statement("VALUES (1), (2)")
    #expect(try outer.step())
    let inner = try database.statement("VALUES (1), (2)")
    #expect(try inner.all() == [[.integer(1)], [.integer(2)]])
    #expect(try outer.step())
    #expect(outer.row() == [.integer(2)])
  }
}
