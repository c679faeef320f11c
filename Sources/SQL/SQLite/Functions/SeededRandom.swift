import CSQLite
import SQLTypes

/// MySQL's `RAND(seed)`. A constant seed starts one series for each run of the statement, and any other seed starts one for each row.
/// That is also how long SQLite keeps the first argument's auxiliary data. The seed is the last argument.
struct SeededRandom {
  private static let modulus: UInt64 = 0x3fff_ffff

  static let function = ScalarFunction(
    ScalarFunction("mysql_rand", -1, isStrict: false, isDeterministic: false) { a, _ throws(SQLError) in
      var series = SeededRandom(seed: a.integer(a.count - 1))
      return .real(series.next())
    }
  ) { context, count, values in
    let kept = sqlite3_get_auxdata(context, 0)?.assumingMemoryBound(to: SeededRandom.self)
    let series = kept ?? .allocate(capacity: 1)
    if kept == nil { series.initialize(to: SeededRandom(seed: sqlite3_value_int64(values![Int(count) - 1]))) }
    sqlite3_result_double(context, series.pointee.next())
    // SQLite may free it at once.
    if kept == nil { sqlite3_set_auxdata(context, 0, series) { $0?.deallocate() } }
    return true
  }

  private var value: UInt64
  private var increment: UInt64

  private init(seed: Int64) {
    let bits = UInt32(truncatingIfNeeded: seed)
    value = UInt64(bits &* 0x1_0001 &+ 55_555_555) % Self.modulus
    increment = UInt64(bits &* 0x1000_0001) % Self.modulus
  }

  private mutating func next() -> Double {
    value = (value * 3 + increment) % Self.modulus
    increment = (value + increment + 33) % Self.modulus
    return Double(value) / Double(Self.modulus)
  }
}
