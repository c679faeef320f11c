import SQLTypes
import SQLite
import Testing

@Suite("Brief work")
struct BriefWorkTests {
  @Test(
    "Only statements within the limits run, and the limits end with the work",
    arguments: [
      ("SELECT pg_int4_add(1, 2)", true), ("SELECT pg_numeric_sqrt('2')", false),
      ("SELECT length(hex(zeroblob(20000)))", false),
      ("WITH RECURSIVE s(n) AS (SELECT 1 UNION ALL SELECT n + 1 FROM s WHERE n < 5000) SELECT max(n) FROM s", false),
    ])
  func limits(sql: String, isBrief: Bool) throws {
    let (database, context) = (try SQLiteDatabase(.memory), SessionContext())
    try PostgresFunctions.register(on: database, context: context)
    var hasRun = false
    database.briefly(steps: 1000, context: context) { hasRun = (try? database.query(sql)) != nil }
    #expect(hasRun == isBrief)
    #expect(try database.query(sql).count == 1)
  }
}
