import MySQLValues
import RareMySQL
import SQLTypes
import TestChance
import Testing

@Suite struct ValueTests {
  private static let integers = [0, 1, -1, 2, 64, 9999, 1 << 31, -1 << 31, 1 << 57, .max, .min].map {
    StoredValue.integer($0)
  }
  private static let texts = [
    "", " ", "-", "a", "é😀", "%", "\\", "1e400", "1e-99999", "-0.5", "99999999999999999999",
    "9999-12-31 23:59:59.999999", "0000-00-00",
    "0000-01-01", "-838:59:59", " 1 2", "- 1:2", "1.2.3.4", "%Y%j%U%x%D%f%p%", "day_microsecond", "year", "second",
    "+14:00", "$", "$[-9]", "$**.a",
    "$.\"", #"{"a": [1]}"#, "[]", "(+\"a",
  ].map { StoredValue.text($0) }
  private static let doubles = [0, -1.5, 1e308, 1e-308, .infinity, .nan].map { StoredValue.float($0) }
  private static let decimals = ["0", "-1.5", "18446744073709551616", "-0.0000000001", "NaN", "Infinity"].map {
    StoredValue.text($0)
  }
  private static let blobs = [[], [0xff], [UInt8](repeating: 0x39, count: 30)].map { StoredValue.blob($0) }

  @Test("Every function takes extreme arguments, and returns a value of its type or an error")
  func functions() {
    let pools: [Character: [StoredValue]] = [
      "i": Self.integers, "d": Self.integers, "h": Self.integers, "m": Self.integers, "f": Self.doubles,
      "n": Self.decimals, "b": Self.blobs,
    ]
    let types: [(Character, SQLType)] = Array(
      zip("tidhmfnb", [.text, .int8, .date, .time, .timestamp, .float8, .numeric, .bytea]))
    var chance = Chance()
    for function in MySQLFunction.all + RareMySQLFunctions.all where function.sql == nil {
      let forms = (0...5).compactMap(function.letters)
      for _ in 0..<100 * Chance.factor where !forms.isEmpty {
        let values: [StoredValue] = ((function.needsCollation ? ["i"] : []) + chance.pick(forms)).flatMap { letter in
          guard "vw".contains(letter) else { return [chance.pick(pools[letter] ?? Self.texts)] }
          let (pool, type) = chance.pick(types)
          return [chance.pick(pools[pool] ?? Self.texts), .integer(Int64(type.oid)), .integer(-1)]
        }
        guard let result = try? function.call(values, .standard), !result.isNull else { continue }
        #expect((result.integerValue != nil) == "idhm".contains(function.result), "\(function.name) \(values)")
      }
    }
  }

  @Test("Any value that was made to fit a column fits it in strict mode")
  func fitting() throws {
    let pools: [(SQLType, [StoredValue])] =
      [(.text, Self.texts), (.float8, Self.doubles), (.numeric, Self.decimals), (.bytea, Self.blobs)]
      + [.int8, .date, .time, .timestamptz].map { ($0, Self.integers) }
    for name in MySQLType.Name.allCases where name != .json && name != .enumeration {
      let type = MySQLType(name, length: 3)
      #expect(MySQLType(encoded: type.encoded) == type)
      for value in pools.flatMap({ type, values in values.map { MySQLValue($0, type) } }) {
        let fitted = try ColumnFit(type, column: "c", isStrict: false).fitted(value, .standard)
        let again = try? ColumnFit(type, column: "c", isStrict: true).fitted(MySQLValue(fitted, type.stored), .standard)
        #expect(again == fitted, "\(name) \(value.value)")
      }
    }
  }

  @Test("Folded texts are ordered as their keys")
  func folding() {
    #expect(FoldedText.key("Zoë ß  ") == "ZOE S")
    var chance = Chance()
    for _ in 0..<2000 * Chance.factor {
      let pair = [0, 1].map { _ in String(chance.some("aAäb_ \tЯя😀", upTo: 3)) }
      let keys = pair.map { Array(FoldedText.key($0).utf8) }
      let order = Array(pair[0].utf8).withUnsafeBytes { left in
        Array(pair[1].utf8).withUnsafeBytes { FoldedText.compare(left, $0) }
      }
      #expect(order == (keys[0] == keys[1] ? 0 : keys[0].lexicographicallyPrecedes(keys[1]) ? -1 : 1))
    }
  }

  @Test("A file has the same rows wherever its pieces end")
  func pieces() throws {
    var (chance, format) = (Chance(), DelimitedFormat())
    (format.quote, format.lineEnd) = (0x22, [13, 10])
    for _ in 0..<500 * Chance.factor {
      let file = [0x61] + chance.some("aN\\\"\t\r\n".utf8, upTo: 20)
      var (whole, single) = (DelimitedReader(format), DelimitedReader(format))
      let rows = try (file.map { [$0] } + [[]]).flatMap { try single.rows($0) }
      #expect(try whole.rows(file) + whole.rows([]) == rows)
    }
  }
}
