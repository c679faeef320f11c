import Metadata
import MySQLTables
import SQLTypes
import TestChance

/// A table `t` with its indexes.
struct Sample {
  var table: TableDefinition
  var indexes: [IndexDefinition] = []

  /// - Parameter key: column numbers from 1.
  init(_ columns: [(name: String, type: SQLType)], key: [Int] = []) {
    let id = ObjectID(rawValue: 1)
    table = TableDefinition(
      id: id, schemaID: id, name: "t", ownerID: id,
      columns: columns.map { ColumnDefinition(name: $0.name, type: $0.type) })
    guard !key.isEmpty else { return }
    self = indexed("t_pkey", key) { ($0.constraint, $0.isUnique) = (.primaryKey, true) }
  }

  func indexed(_ name: String, _ columns: [Int], _ change: (inout IndexDefinition) -> Void = { _ in }) -> Sample {
    var index = IndexDefinition(
      id: ObjectID(rawValue: 100 + UInt32(indexes.count)), schemaID: table.id, name: name, tableID: table.id,
      parts: columns.map { IndexDefinition.Part(column: $0) }, isUnique: false)
    change(&index)
    var sample = self
    sample.indexes.append(index)
    return sample
  }

  func mapped() throws(SQLError) -> MySQLTable { try MySQLTable(table, indexes: indexes) }
}

extension SQLType {
  static func varchar(_ length: Int, _ collation: TextCollation? = nil) -> SQLType {
    varchar.with(modifier: lengthModifier(length)).with(collation: collation)
  }

  static func numeric(_ precision: Int, _ scale: Int) -> SQLType {
    numeric.with(modifier: numericModifier(precision: precision, scale: scale))
  }

  /// One for each kind of MySQL column.
  static let samples: [SQLType] = [
    .bool, .int2, .int4, .int8, .unsignedBigint, .float4, .float8, .numeric(5, 2), .numeric(65, 30), .numeric(65, 0),
    .numeric(3, 3), .numeric(3, -2), .numeric(2, 4), .numeric, .date, .time, .timestamp, .timestamptz, .uuid, .interval,
    .bytea, .text, .varchar(3), .varchar(700), .bpchar.with(modifier: blanksModifier), .varchar(3, .general),
    .text.with(collation: .general), .text.with(collation: .padded), .varchar(3, .latin1), .jsonb, .citext,
  ]

  /// A column of this type in a table without a key.
  func column() throws -> MySQLColumn {
    guard let column = try Sample([("v", self)]).mapped().columns[1] else {
      throw SQLError(.internalError, "no column")
    }
    return column
  }
}

extension MySQLColumn {
  func literal(_ value: StoredValue) throws(SQLError) -> String {
    var sql: [UInt8] = []
    try appendLiteral(value, to: &sql)
    return String(decoding: sql, as: UTF8.self)
  }

  func searchLiteral(_ value: StoredValue) -> String? {
    var sql: [UInt8] = []
    return appendSearchLiteral(value, to: &sql) || !sql.isEmpty ? String(decoding: sql, as: UTF8.self) : nil
  }

  func accepts(_ value: StoredValue) -> Bool { (try? check(value)) != nil }
}

extension StoredValue {
  /// Tells -0 from 0, and texts with different bytes.
  var bits: [UInt8] { RowCodec.encode([self]) }
}

extension Chance {
  /// A value of the type's storage class, often at or beyond a limit of its column.
  mutating func value(like type: SQLType) -> StoredValue {
    let day = CivilCalendar.microsecondsPerDay
    switch type.base {
    case .date: return .integer(days())
    case .timestamp, .timestamptz:
      return .integer(next() % 10 == 0 ? pick([.min, .max]) : days() &* day &+ pick([0, 1, day - 1, pick(0..<day)]))
    case .time:
      return .integer(pick([1, -1]) * pick([0, 1, day, 3_020_399_000_000, 3_020_399_000_001, pick(0..<35 * day)]))
    case .float4, .float8:
      let edges: [Double] = [
        0, 1, 0.1, .infinity, .leastNonzeroMagnitude, .greatestFiniteMagnitude, 16_777_217, 1e15, 1e-15,
      ]
      let number =
        pick([1, -1]) * pick([pick(edges), Double(bitPattern: next()), Double(number()) / Double(number() | 1)])
      return .float(type == .float4 && next() % 4 > 0 ? Double(Float(number)) : number)
    case .numeric: return .text(decimal(type.numericPrecision ?? (20, 5)))
    case .uuid, .interval: return .blob((0..<pick([16, 16, 16, 15, 17])).map { _ in pick([0, 0, 0, 0, 0x20, 0xFF]) })
    case .bytea:
      return .blob([UInt8](repeating: 7, count: pick([0, 0, 1019])) + some([0, 0x20, 0x27, 0x5C, 0xFF], upTo: 3))
    case _ where type == .unsignedBigint:
      return flag() ? StoredValue(unsigned: pick([next(), .max, 1 << 63])) : integer()
    case _ where type.sqliteColumnType == "INTEGER": return integer()
    default:
      let start = String(repeating: "a", count: type.characterLength ?? .max < 255 ? 0 : pick([0, 0, 254]))
      return .text(start + text(of: Self.characters, upTo: 4))
    }
  }

  /// Signs of literals, characters around the blank, and letters that some collations take for equal.
  static let characters = "\0\t\n\u{1A} '\"\\%_aAbsSß\u{A0}äÄe\u{301}é€\u{81}ÿ\u{FFFD}\u{FFFF}😀𝔸\u{10FFFF}"

  mutating func text(of characters: String, upTo count: Int) -> String {
    String(String.UnicodeScalarView(some(Array(characters.unicodeScalars), upTo: count)))
  }

  private mutating func integer() -> StoredValue {
    .integer(pick([1, -1]) &* (Int64(1) << pick([0, 1, 7, 15, 31, 53, 63, pick(0...63)])) &+ pick(-1...1))
  }

  private mutating func days() -> Int64 {
    let (first, last): (Int64, Int64) = (-730_485, 2_921_939)
    let edges = [CivilCalendar.dateInfinity, CivilCalendar.dateNegativeInfinity]
    return pick([
      pick([first, first + 59, first + 366, last, 0]) + pick(-1...1), pick(first...last), pick(edges + [0]),
    ])
  }

  private mutating func decimal(_ shape: (precision: Int, scale: Int)) -> String {
    let digit = pick(["0123456789", "9", "0", "01"])
    func digits(_ count: Int) -> String { String((0..<max(0, count)).map { _ in pick(digit) }) }
    let whole = digits(pick([0, 1, shape.precision - shape.scale, shape.precision - shape.scale + 1])).drop {
      $0 == "0"
    }
    let fraction = digits(max(0, shape.scale) + pick([0, 0, 0, 0, 1, 3, -1]))
    let text = pick(["", "-"]) + (whole.isEmpty ? "0" : whole) + (fraction.isEmpty ? "" : "." + fraction)
    return next() % 20 == 0 ? pick(["NaN", "Infinity"]) : text
  }
}
