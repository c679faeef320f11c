import SQLTypes

/// Functions of bit strings.
enum BitFunctions {
  static let all: [ScalarFunction] = [
    ScalarFunction(modifying: .bit), ScalarFunction(modifying: .varbit),
    combining("and", &), combining("or", |), combining("xor", ^),
    ScalarFunction("pg_bits_get", 2) { a, _ throws(SQLError) in .integer(Int64(bits(a)[try place(a)])) },
    ScalarFunction("pg_bits_set", 3) { a, _ throws(SQLError) in
      guard (0...1).contains(a.integer(2)) else { throw SQLError(.invalidParameterValue, "new bit must be 0 or 1") }
      var all = bits(a)
      all[try place(a)] = UInt8(a.integer(2))
      return stored(all)
    },
    ScalarFunction("pg_bits_shift", 2) { a, _ in
      let all = bits(a)
      return stored(all.indices.map { $0 + Int(a.integer(1)) }.map { all.indices.contains($0) ? all[$0] : 0 })
    },
    // (integer, number of bits)
    ScalarFunction("pg_bits_of", 2) { a, _ in
      stored((0..<a.integer(1)).reversed().map { UInt8(a.integer(0) >> $0 & 1) })
    },
    // (bits, 32 or 64)
    ScalarFunction("pg_bits_to_integer", 2) { a, _ throws(SQLError) in
      let (all, isWide) = (bits(a), a.integer(1) == 64)
      guard all.count <= a.integer(1) else {
        throw SQLError(.numericValueOutOfRange, "\(isWide ? "bigint" : "integer") out of range")
      }
      let value = all.reduce(Int64(0)) { $0 << 1 | Int64($1) }
      return .integer(isWide ? value : Int64(Int32(truncatingIfNeeded: value)))
    },
  ]

  private static func bits(_ a: SQLiteArguments, _ index: Int = 0) -> [UInt8] { a.text(index).utf8.map { $0 & 1 } }
  private static func stored(_ bits: [UInt8]) -> StoredValue {
    .text(String(decoding: bits.map { $0 + 0x30 }, as: UTF8.self))
  }

  private static func place(_ a: SQLiteArguments) throws(SQLError) -> Int {
    let (place, count) = (Int(a.integer(1)), a.utf8(0).count)
    guard (0..<count).contains(place) else {
      throw SQLError(.arraySubscriptError, "bit index \(place) out of valid range (0..\(count - 1))")
    }
    return place
  }

  private static func combining(_ name: String, _ combine: @escaping @Sendable (UInt8, UInt8) -> UInt8)
    -> ScalarFunction
  {
    ScalarFunction("pg_bits_\(name)", 2) { a, _ throws(SQLError) in
      let (left, right) = (bits(a), bits(a, 1))
      guard left.count == right.count else {
        throw SQLError(SQLState(rawValue: "22026"), "cannot \(name.uppercased()) bit strings of different sizes")
      }
      return stored(zip(left, right).map(combine))
    }
  }
}
