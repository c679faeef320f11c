import SQLTypes
import SQLite
import Testing

struct CollationKeyTests {
  private static let numbers = [
    "0", "0.00", "-0.0", "1", "1.0", "1.000", "10", "10.0", "0.1", "0.10", "-1", "-1.0", "100000000000000000000001",
    "100000000000000000000001.00", "100000000000000000000002",
  ]
  private static let values: [String: [StoredValue]] = [
    "BINARY": [
      .real(0), .real(-0.0), .integer(0), .real(1.5), .integer(1), .real(1), .real(1e300), .text("1"), .blob([49]),
    ],
    "PG_NUMERIC": (numbers + ["NaN", "Infinity", "-Infinity"]).map { .text($0) },
    "PG_JSONB": numbers.flatMap { [$0, "[\($0)]", "\"\($0)\"", "{\"a\": [null, \($0)]}"] }.map { .text($0) },
    "PG_CITEXT": ["a", "A", "a ", "é", "É", "e\u{301}", "ß", "SS", "İ", "i"].map { .text($0) },
    "FOLDED": ["a", "A", "a ", "é", "É", "e", "ß", "SS", "s"].map { .text($0) },
  ]

  @Test("Two values have the same key exactly if SQLite takes them for equal", arguments: values.keys.sorted())
  func agrees(collation: String) throws {
    let database = try SQLiteDatabase(.memory)
    try PostgresFunctions.register(on: database, context: SessionContext())
    let values = try #require(Self.values[collation])
    for left in values {
      for right in values {
        let isEqual = try database.query("SELECT ?1 = ?2 COLLATE \(collation)", [left, right]) == [[.integer(1)]]
        let keys = [left, right].map { RowCodec.encode([CollationKey.key($0, collation: collation)]) }
        #expect((keys[0] == keys[1]) == isEqual, "\(left), \(right)")
      }
    }
  }
}
