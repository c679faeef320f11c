import SQLTypes
import SQLite
import TestChance
import Testing

@Suite("The inputs of a compute node's query")
struct InputRowsTests {
  private static let columns = "(n INTEGER, x REAL, word TEXT, price TEXT COLLATE PG_NUMERIC, bytes BLOB)"
  private static let values: [[StoredValue]] = [
    [.null, .integer(0), .integer(1), .integer(-1), .integer(2), .integer(.min)],
    [.null, .real(0), .real(-0.0), .real(1), .real(1.5), .text("NaN")],
    [.null, .text(""), .text("1"), .text("a"), .text("A"), .text("é\0x")],
    [.null, .text("1"), .text("1.0"), .text("1.00"), .text("-2.5"), .text("NaN")],
    [.null, .blob([]), .blob([0]), .blob([49])],
  ]

  private func database() throws -> SQLiteDatabase {
    let database = try SQLiteDatabase(.memory)
    try PostgresFunctions.register(on: database, context: SessionContext())
    return database
  }

  @Test("Joins with them give what joins with tables give", arguments: 1...5 as ClosedRange<UInt64>)
  func likeTables(seed: UInt64) throws {
    var chance = Chance(seed: seed)
    let (inputs, tables) = (try database(), try database())
    for name in ["a", "b"] {
      let rows = (0..<40).map { _ in Self.values.map { chance.pick($0) } }
      let input = InputRows(columnCount: 5)
      for part in [rows[..<7], rows[7...]] { try input.append(part.flatMap(RowCodec.encode), rowCount: part.count) }
      try inputs.addInput(name, declaration: "CREATE TABLE \(name) \(Self.columns)", input)
      try tables.execute("CREATE TABLE \(name) \(Self.columns)")
      for row in rows { try tables.run("INSERT INTO \(name) VALUES (?, ?, ?, ?, ?)", row) }
    }
    let conditions = [
      "a.n = b.n", "a.n = b.x", "a.x = b.x", "a.x IS b.x", "a.word = b.word", "a.word = b.n", "a.price = b.price",
      "a.price COLLATE BINARY = b.price", "a.bytes = b.bytes", "a.n IN (b.n, 2)", "(a.n = b.n OR a.word = b.word)",
    ]
    for _ in 0..<60 {
      let condition = (0...chance.pick([0, 1])).map { _ in chance.pick(conditions) }.joined(separator: " AND ")
      let join = chance.pick(["JOIN", "LEFT JOIN", "FULL JOIN"])
      for sql in [
        "SELECT count(*), count(a.n), total(length(b.word)) FROM a \(join) b ON \(condition)",
        "SELECT (SELECT count(*) FROM b WHERE \(condition)) FROM a",
      ] {
        #expect(try inputs.query(sql) == tables.query(sql), "\(sql)")
      }
    }
  }

  @Test("A join on a range reads few rows, in their order", arguments: ["n", "x", "price"])
  func ranges(column: String) throws {
    let (database, input) = (try database(), InputRows(columnCount: 5, searchesRanges: true))
    for number in (1...2000).reversed() {
      let row: [StoredValue] = [.integer(Int64(number)), .real(Double(number) / 2), .null, .text("\(number).5"), .null]
      try input.append(RowCodec.encode(number == 98 ? row.map { _ in .null } : row), rowCount: 1)
    }
    try database.addInput("a", declaration: "CREATE TABLE a \(Self.columns)", input)
    let join =
      "FROM a low CROSS JOIN a high ON high.n = low.n + 3 "
      + "LEFT JOIN a b ON b.\(column) > low.\(column) AND b.\(column) <= high.\(column)"
    #expect(
      try database.query("SELECT count(*), group_concat(b.n) FILTER (WHERE low.n = 97) \(join)")
        == [[.integer(5983), .text("100,99")]])
    let step = try database.query("EXPLAIN QUERY PLAN SELECT b.n \(join)").last?.last?.textValue
    #expect(step?.hasPrefix("SCAN b VIRTUAL TABLE INDEX -") == true)
  }

  @Test("Rows beyond the budget go to a file, and are found there")
  func spills() throws {
    let budget = MemoryBudget(workMemoryBytes: 0)
    MemoryBudget.current = budget
    defer { withExtendedLifetime(budget) { MemoryBudget.current = nil } }
    let (database, input) = (try database(), InputRows(columnCount: 2))
    let filler = StoredValue.blob(Array(repeating: 7, count: 1 << 20))
    for number in 0..<300 { try input.append(RowCodec.encode([.integer(Int64(number)), filler]), rowCount: 1) }
    try database.addInput("a", declaration: "CREATE TABLE a (n INTEGER, filler BLOB)", input)
    let sql =
      "SELECT count(*), sum(length(b.filler)), min(hex(substr(b.filler, -1))) FROM a JOIN a b ON b.n = a.n + 290"
    #expect(try database.query(sql) == [[.integer(10), .integer(10 << 20), .text("07")]])
  }

  @Test("Damaged rows are refused")
  func damaged() {
    let error = #expect(throws: SQLError.self) {
      try InputRows(columnCount: 1).append([3, 9, 0, 0, 0, 65], rowCount: 1)
    }
    #expect(error?.sqlState == .dataCorrupted)
  }
}
