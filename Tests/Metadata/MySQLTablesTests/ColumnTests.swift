import Metadata
import MySQLTables
import SQLTypes
import TestChance
import Testing

struct ColumnTests {
  @Test func valuesBecomeMySQLsLiterals() throws {
    let examples: [(SQLType, StoredValue, String)] = [
      (.bool, .integer(1), "1"), (.int8, .integer(.min), "-9223372036854775808"), (.int4, .null, "NULL"),
      (.unsignedBigint, StoredValue(unsigned: 1 << 63), "9223372036854775808"), (.float8, .real(-0.0), "-0.0e0"),
      (.float8, .real(1e300), "1e+300"), (.numeric(5, 2), .text("-0.50"), "-0.50"), (.numeric, .text("NaN"), "'NaN'"),
      (.date, .integer(-1), "'1999-12-31'"), (.date, .integer(CivilCalendar.dateNegativeInfinity), "'0000-00-00'"),
      (.timestamptz, .integer(-1), "'1999-12-31 23:59:59.999999'"), (.time, .integer(-500_000), "'-00:00:00.500000'"),
      (.text, .text(#"it's \ é"#), #"'it''s \\ é'"#), (.bytea, .blob([0, 0xAF]), "X'00AF'"),
    ]
    for (type, value, literal) in examples { #expect(try type.column().literal(value) == literal) }
  }

  @Test func aRefusalNamesTheValueTheColumnAndTheReason() throws {
    let calendar = "MySQL's calendar has only the years 0 to 9999, without 0000-02-29"
    let examples: [(SQLType, StoredValue, shown: String, reason: String)] = [
      (.float8, .text("NaN"), "NaN", "DOUBLE holds only finite numbers"),
      (.float4, .real(-.infinity), "-Infinity", "FLOAT holds only finite numbers"),
      (.float4, .real(0.1), "0.1", "FLOAT would round it"),
      (.numeric(5, 2), .text("NaN"), "NaN", "DECIMAL(5,2) holds only finite numbers"),
      (.numeric(5, 2), .text("1.5"), "1.5", "DECIMAL(5,2) would change its scale"),
      (.numeric(5, 2), .text("1000.00"), "1000.00", "it is out of range for DECIMAL(5,2)"),
      (.int2, .integer(32768), "32768", "it is out of range for SMALLINT"),
      (.int4, .text("1"), "1", "it is not a value of INT"),
      (.date, .integer(2_921_940), "10000-01-01", calendar), (.timestamp, .integer(.max), "infinity", calendar),
      (.time, .integer(3_020_399_500_000), "838:59:59.500000", "TIME ends at 838:59:59"),
      (.varchar(2), .text("äbc"), "äbc", "it is longer than the 2 characters that the column has room for"),
      (.varchar(2, .latin1), .text("Ω"), "Ω", "latin1 lacks U+03A9"),
      (
        .text, .text(String(repeating: "x", count: 15 << 20 + 1)), String(repeating: "x", count: 40) + "...",
        "it is longer than 15 MB"
      ),
    ]
    for (type, value, shown, reason) in examples {
      let error = #expect(throws: SQLError.self) { try type.column().check(value) }
      #expect(error?.sqlState == .featureNotSupported)
      #expect(error?.message == "a MySQL shard cannot store '\(shown)' in column \"v\": \(reason)")
    }
  }

  @Test func aSearchIsDroppedIfMySQLMightCompareOtherwise() throws {
    let examples: [(SQLType, StoredValue, String?)] = [
      (.int2, .integer(1 << 40), "1099511627776"), (.int4, .real(2), "2"), (.int4, .real(2.5), nil),
      (.int4, .text("2"), nil),
      (.float8, .integer(2), "2.0e0"), (.float8, .integer(1 << 53 + 1), nil), (.text, .integer(1), nil),
      (.numeric(5, 2), .text("1.5"), "1.5"), (.numeric(5, 2), .text("NaN"), nil),
      (.numeric(5, 0), .text("10.00"), "10"), (.numeric(5, 2), .text("-0.001"), nil), (.numeric, .text("1"), nil),
      (.date, .integer(CivilCalendar.dateInfinity), nil), (.varchar(1), .text("ab"), "'ab'"),
      (.citext, .text("a"), nil),
    ]
    for (type, value, literal) in examples { #expect(try type.column().searchLiteral(value) == literal) }
  }

  @Test func valuesAreComparedAsInTheTablet() throws {
    let examples: [(SQLType, StoredValue, StoredValue, Int)] = [
      (.int4, .null, .integer(.min), -1), (.int8, .integer(1 << 53 + 1), .real(0x1p53), 1),
      (.float8, .real(-0.0), .real(0), 0),
      (.unsignedBigint, StoredValue(unsigned: .max), .integer(.max), 1),
      (.numeric(5, 2), .text("9.00"), .text("10"), -1),
      (.text, .text("é"), .text("e\u{301}"), 1), (.varchar(9, .general), .text("É "), .text("e"), 0),
      (.varchar(9, .padded), .text("a\t"), .text("a"), -1), (.bytea, .blob([1]), .blob([1, 0]), -1),
    ]
    for (type, left, right, order) in examples { #expect(try type.column().compare(left, right) == order) }
  }

  @Test func aResultThatKunlogCannotHaveWrittenIsAnError() throws {
    for (type, text) in [
      (SQLType.date, Array("2024-00-15".utf8)), (.text, [0xFF]), (.int8, Array("9223372036854775808".utf8)),
    ] {
      let error = #expect(throws: SQLError.self) { try text.withUnsafeBytes { try type.column().value(from: $0) } }
      #expect(error?.sqlState == .dataCorrupted)
    }
  }

  @Test(arguments: SQLType.samples)
  func anAcceptedValueIsReadBackFromItsLiteralAndCanBeSearched(_ type: SQLType) throws {
    var chance = Chance(seed: UInt64(type.oid))
    let column = try type.column()
    let values = (0..<300 * Chance.factor).map { _ in chance.value(like: type) }.filter(column.accepts)
    #expect(values.count > 20)
    for value in values {
      #expect(
        try Self.result(of: column.literal(value)).withUnsafeBytes { try column.value(from: $0) }.bits == value.bits)
      #expect(try column.searchLiteral(value) == (column.isSearchable ? column.literal(value) : nil))
    }
  }

  @Test func theColumnOfAnIndexValueKeepsEveryStorageClass() throws {
    var sample = Sample([("id", .int4)], key: [1])
    sample.table.setValueNumbers([1])
    let column = try #require(try sample.mapped().columns[1])
    for value in [
      StoredValue.integer(.min), .real(-0.0), .real(.infinity), .text("1"), .text(""), .blob([]), .blob([0xFF]),
    ] {
      #expect(
        try Self.result(of: column.literal(value)).withUnsafeBytes { try column.value(from: $0) }.bits == value.bits)
    }
  }

  /// What a server would return for a literal.
  private static func result(of literal: String) -> [UInt8] {
    let bytes = Array(literal.utf8)
    if bytes.first == UInt8(ascii: "X") {
      return stride(from: 2, to: bytes.count - 1, by: 2).compactMap {
        UInt8(String(decoding: bytes[$0...$0 + 1], as: UTF8.self), radix: 16)
      }
    }
    guard bytes.first == UInt8(ascii: "'") else { return bytes }
    let inner = String(decoding: bytes.dropFirst().dropLast(), as: UTF8.self)
    return Array(inner.replacing("''", with: "'").replacing("\\\\", with: "\\").utf8)
  }
}
