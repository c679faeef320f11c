import SQLTypes
import SQLite
import Testing

/// Calls everything that SQL can reach with values from the edges of its types: each call must answer, by a value or by an
/// error. What would trap ends the process, hence the run.
@Suite("Extreme arguments")
struct ExtremeArgumentsTests {
  private static let seed: UInt64 = 20_261_218

  @Test("every function, operator and cast answers")
  func scalars() throws {
    let database = try SQLiteDatabase(.memory)
    try PostgresFunctions.register(on: database, context: SessionContext())
    var values = ExtremeValues(seed: Self.seed)
    var calls = 0
    for signature in FunctionCatalog.standard.functions {
      guard [.function, .infixOperator, .prefixOperator].contains(signature.kind) else { continue }
      for _ in 0..<12 {
        let types = values.types(of: signature)
        try answer(database, signature.implementation, types, types.map { values.next($0) }, signature.name)
        calls += 1
      }
    }
    for cast in FunctionCatalog.standard.casts {
      for _ in 0..<12 {
        try answer(database, cast.implementation, [cast.source], [values.next(cast.source)], "cast")
        calls += 1
      }
    }
    #expect(calls > 5000)
  }

  @Test("every aggregate answers, with OVER too")
  func aggregates() throws {
    let database = try SQLiteDatabase(.memory)
    try PostgresFunctions.register(on: database, context: SessionContext())
    var values = ExtremeValues(seed: Self.seed)
    for signature in FunctionCatalog.standard.functions where signature.kind == .aggregate {
      let types = values.types(of: signature)
      let columns = types.indices.map { "c\($0)" }
      let call = signature.implementation.sql(arguments: columns, types: types)
      let rows = (0..<6).map { row in
        "SELECT "
          + ((0..<max(1, types.count)).map { "?\(row * types.count + $0 + 1) AS c\($0)" }).joined(separator: ", ")
      }
      let arguments = (0..<6).flatMap { _ in types.map { values.next($0) } }
      let source = rows.joined(separator: " UNION ALL ")
      for window in ["", " OVER (ROWS BETWEEN 1 PRECEDING AND 1 FOLLOWING)"] {
        try run(database, "SELECT \(call)\(window) FROM (\(source))", arguments, signature.name)
      }
    }
  }

  @Test("every type reads and prints its extreme values again")
  func types() {
    var values = ExtremeValues(seed: Self.seed)
    for entry in TypeTable.entries where entry.category != .pseudo {
      let type = SQLType(oid: entry.oid)
      for modifier in [-1, 0, 4, 5, 65_540, 10_485_764] as [Int32] {
        let value = values.next(type)
        _ = TypeOutput.text(value, as: type.with(modifier: modifier), context: .standard)
        _ = try? BinaryFormat.encode(value, as: type.with(modifier: modifier), context: .standard)
        for text in ExtremeValues.texts {
          _ = try? TypeInput.parse(text, as: type.with(modifier: modifier), context: .standard)
        }
        for bytes in [[], [0], [UInt8](repeating: 255, count: 12), [UInt8](repeating: 0, count: 16)] as [[UInt8]] {
          _ = try? BinaryFormat.decode(bytes, as: type.with(modifier: modifier), context: .standard)
        }
      }
    }
  }

  private func answer(
    _ database: SQLiteDatabase, _ implementation: FunctionImplementation, _ types: [SQLType], _ values: [StoredValue],
    _ name: String
  ) throws {
    let call = implementation.sql(arguments: types.indices.map { "?\($0 + 1)" }, types: types)
    try run(database, "SELECT \(call)", values, name)
  }

  /// Errors of the functions are answers, and so is SQLite's of a value that is too large; any other is a fault of the text.
  private func run(_ database: SQLiteDatabase, _ sql: String, _ values: [StoredValue], _ name: String) throws {
    do throws(SQLiteError) {
      let statement = try database.prepare(sql)
      _ = try statement.all(Array(values.prefix(statement.parameterCount)))
    } catch {
      #expect(error.functionError != nil || error.code == 18, "\(name): \(sql) \(values): \(error)")
    }
  }
}

/// Values from the edges of each type, in an order that the seed gives.
private struct ExtremeValues {
  private var state: UInt64

  init(seed: UInt64) { state = seed }

  private mutating func below(_ count: Int) -> Int {
    state = state &* 6_364_136_223_846_793_005 &+ 1_442_695_040_888_963_407
    return Int(state >> 33) % count
  }

  private mutating func one<Value>(_ values: [Value]) -> Value { values[below(values.count)] }

  /// The types of a call's arguments; those that stand for any become one.
  mutating func types(of signature: FunctionSignature) -> [SQLType] {
    let element = one([SQLType.int4, .text, .numeric, .float8, .timestamptz, .interval, .jsonb])
    var types = signature.argumentTypes.map { type in
      switch type.oid {
      case SQLType.anyarray.oid, SQLType.anycompatiblearray.oid: return element.arrayType ?? .textArray
      case SQLType.anyelement.oid, SQLType.any.oid, SQLType.anynonarray.oid, SQLType.anycompatible.oid: return element
      default: return type
      }
    }
    if signature.isVariadic, let last = types.last { types += Array(repeating: last, count: below(3)) }
    return types
  }

  mutating func next(_ type: SQLType) -> StoredValue {
    if below(20) == 0 { return .null }
    switch type.oid {
    case SQLType.bool.oid: return .integer(Int64(below(2)))
    case SQLType.int2.oid: return .integer(one([-32768, 32767, 0, -1, 1]))
    case SQLType.int4.oid: return .integer(one([-2_147_483_648, 2_147_483_647, 0, -1, 1, 2, 7]))
    case SQLType.int8.oid: return .integer(one([.min, .max, 0, -1, 1, 64]))
    case SQLType.float4.oid, SQLType.float8.oid:
      return .float(
        one([
          0, -0.0, 1, -1, 0.5, 1e308, -1e308, Double.leastNonzeroMagnitude, .infinity, -.infinity, .nan, 9.3e18,
          -9.3e18, 2_147_483_648,
        ]))
    case SQLType.numeric.oid: return .text(one(Self.numerics))
    case SQLType.bytea.oid: return .blob(one([[], [0], [255, 0, 92]]))
    case SQLType.uuid.oid: return .blob([UInt8](repeating: 255, count: 16))
    case SQLType.date.oid:
      return .integer(one([-2_451_545, 2_145_031_948, Int64(Int32.max), Int64(Int32.min), 0, -1]))
    case SQLType.time.oid: return .integer(one([0, 86_400_000_000, 1]))
    case SQLType.timetz.oid: return .text(one(["00:00:00+15:59:59", "24:00:00-15:59:59", "12:00:00.000001+00"]))
    case SQLType.timestamp.oid, SQLType.timestamptz.oid:
      return .integer(one([-211_813_488_000_000_000, 9_223_371_331_199_999_999, .max, .min, 0, -1]))
    case SQLType.interval.oid: return .blob(interval().stored)
    case SQLType.json.oid, SQLType.jsonb.oid: return .text(one(Self.documents))
    case SQLType.int2vector.oid, SQLType.oidvector.oid: return .text(one(["", "1 2"]))
    default: break
    }
    if type.sqliteColumnType == "INTEGER" { return .integer(one([0, 1, 4_294_967_295])) }
    if let element = type.elementType { return .text(array(of: element)) }
    return .text(one(Self.texts))
  }

  private mutating func interval() -> IntervalValue {
    IntervalValue(
      months: one([0, .min, .max, 1]), days: one([0, .min, .max, -1]),
      microseconds: one([0, .min, .max, 1, -3_600_000_000]))
  }

  private mutating func array(of element: SQLType) -> String {
    let texts = (0..<4).map { _ in TypeOutput.text(next(element), as: element, context: .standard) }
    switch below(4) {
    case 0: return "{}"
    case 1: return ArrayText.text(texts)
    case 2:
      return ArrayText.text(ArrayText.Elements(dimensions: [2, 2], lowerBounds: [-2_147_483_648, 0], texts: texts))
    default: return ArrayText.text(ArrayText.Elements(texts, lowerBound: 2_147_483_643))
    }
  }

  private static let numerics = [
    "0", "-0.5", "1", "2", "NaN", "Infinity", "-Infinity", "9223372036854775807", "-9223372036854775809", "0.0000001",
    "1" + String(repeating: "0", count: 100), "0." + String(repeating: "0", count: 100) + "1", "12345.678",
  ]

  private static let documents = [
    "null", "0", "-1.5", "\"a\"", "[]", "{}", "{\"a\": [1, {\"b\": null}]}", "[1, [2, \"x\"], {}]",
    String(repeating: "[", count: 300) + String(repeating: "]", count: 300),
  ]

  static let texts = [
    "", "a", "\\", "%", "%*s", "%2147483647s", "(", "[", "{", "{1,2}", "[2147483647:2147483647]={1}", "(a*)*",
    "a{255}{255}",
    "(?:(?:(?:(?:){255}){255}){255}){255}", "((a)\\1)+", "é😀", "PST", "europe/berlin", "infinity", "now", "hour",
    "month",
    "9", "-1", "2147483648", "1e400", "1e-400", "nan", "null", "g", "i", "hex", "base64",
    "YYYY-MM-DD HH24:MI:SS.US TZH",
    "9G999D99S", "RN", "FM9.9EEEE", "9999V99", "J", "CC WW ID", "12:34:56.789-08", "2000-02-30", "P1Y2M3DT4H",
    "5874897-12-31",
    "1 year 2 mons ago", "-2147483648 months", "{\"a\": 1}", "\\x", "\\u", "utf8", String(repeating: "x", count: 3000),
    String(repeating: "(", count: 3000), String(repeating: "{", count: 3000), String(repeating: "9", count: 3000),
  ]
}
