import SQLTypes
import SQLite
import Testing

@Suite("Memory budget")
struct MemoryBudgetTests {
  private static let endless = "WITH RECURSIVE r(n) AS (SELECT 1 UNION ALL SELECT n + 1 FROM r) "

  @Test(
    "A statement over its budget fails with 53200, and its transaction and connection go on",
    arguments: [
      endless + "SELECT pg_string_agg(hex(zeroblob(500000 + n)), ',') FROM r",
      endless + "SELECT hex(zeroblob(2000000 + n)) AS t FROM r ORDER BY t",
    ])
  func exceeds(sql: String) throws {
    let error = try failure(of: sql)
    #expect(error?.sqlState == .outOfMemory)
    #expect(error?.message == "the statement needs more memory than work_mem allows")
  }

  @Test(
    "A value beyond the largest row fails with 54000",
    arguments: [
      "SELECT pg_repeat('ab', 140000000)", "SELECT hex(zeroblob(200000000))",
      "SELECT pg_format(25, '%280000000s', 25, '')",
    ])
  func tooLarge(sql: String) throws { #expect(try failure(of: sql)?.sqlState == .programLimitExceeded) }

  private func failure(of sql: String) throws -> SQLError? {
    let database = try SQLiteDatabase(.memory)
    try PostgresFunctions.register(on: database, context: SessionContext())
    try database.execute("CREATE TABLE t (n); BEGIN; INSERT INTO t VALUES (7)")
    let budget = MemoryBudget(workMemoryBytes: 0)
    MemoryBudget.current = budget
    defer { withExtendedLifetime(budget) { MemoryBudget.current = nil } }
    let error = #expect(throws: SQLiteError.self) { try database.query(sql) }
    #expect(try database.query("SELECT n FROM t") == [[.integer(7)]])
    return error?.sqlError
  }
}
