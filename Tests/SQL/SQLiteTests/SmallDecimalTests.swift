import SQLTypes
import SQLite
import Testing

@Suite("Short numerics")
struct SmallDecimalTests {
  /// Numbers around the limit of 18 digits, some with zeros in front.
  private func numbers(seed: UInt64) -> [String] {
    var state = seed
    func below(_ limit: UInt64) -> UInt64 {
      state = state &* 6_364_136_223_846_793_005 &+ 1_442_695_040_888_963_407
      return (state >> 33) % limit
    }
    func digits(_ most: UInt64) -> String { (0...below(most)).map { _ in String(below(10)) }.joined() }
    return (0..<300).map { _ in (below(3) == 0 ? "-" : "") + digits(20) + (below(3) == 0 ? "" : "." + digits(seed * 3))
    }
  }

  @Test("They are read, added and ordered like long ones", arguments: 1...6 as ClosedRange<UInt64>)
  func likeLongOnes(seed: UInt64) throws {
    let database = try SQLiteDatabase(.memory)
    try PostgresFunctions.register(on: database, context: SessionContext())
    try database.execute("CREATE TABLE t (n TEXT COLLATE PG_NUMERIC)")
    let limited = SQLType.numeric.with(modifier: SQLType.numericModifier(precision: 12, scale: 2))
    var values: [NumericValue] = []
    for text in numbers(seed: seed) {
      let value = try NumericValue(parsing: text)
      #expect(try TypeInput.parse(text, as: .numeric, context: .standard) == .text(value.text))
      #expect(
        (try? TypeInput.parse(text, as: limited, context: .standard))?.textValue
          == (try? value.fitted(to: limited))?.text)
      try database.run("INSERT INTO t VALUES (?1)", [.text(value.text)])
      values.append(value)
    }
    for (left, right) in zip(values, values.reversed()) {
      let results = try [
        left.adding(right), left.subtracting(right), left.multiplied(by: right), left.subtracting(left),
      ]
      #expect(
        try database.query(
          "SELECT pg_numeric_add(?1, ?2), pg_numeric_sub(?1, ?2), pg_numeric_mul(?1, ?2), pg_numeric_sub(?1, ?1)",
          [.text(left.text), .text(right.text)]) == [results.map { .text($0.text) }])
    }
    let sum = try values.reduce(NumericValue.zero) { try $0.adding($1) }
    let squares = try values.reduce(NumericValue.zero) { try $0.adding($1.multiplied(by: $1)) }
    #expect(
      try database.query("SELECT pg_sum_numeric(n), pg_moments_numeric(n) FROM t") == [
        [.text(sum.text), .text("300|\(sum.text)|\(squares.text)")]
      ])
    #expect(
      try database.query("SELECT n FROM t ORDER BY n, rowid")
        == values.sorted { $0.compare($1) < 0 }.map { [.text($0.text)] })
  }
}
