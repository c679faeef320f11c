import SQLTypes

/// The type of an InnoDB column, and so the stored values that it holds.
enum ColumnForm: Sendable, Equatable {
  case boolean
  case integer(bytes: Int)
  /// Also holds the values from 2^63 on; see `SQLType.unsignedBigint`.
  case unsignedBigint
  case float
  case double
  case decimal(precision: Int, scale: Int)
  case date
  case datetime
  case time
  /// VARCHAR with a length in characters, or LONGTEXT.
  case text(length: Int?, TextOrder)
  /// VARBINARY or LONGBLOB.
  case bytes(length: Int?)
  case uuid
  /// A value of any storage class, behind a byte that names the class.
  case tagged

  /// Uses only what a shard's log keeps of a type, so that a wrapper and the catalog agree: the stored type, its modifier and its
  /// folding.
  init(_ declared: SQLType) {
    let type = SQLType(oid: declared.stored.oid, modifier: declared.withoutDomain.modifier, collation: declared.folding)
    switch type.oid {
    case SQLType.bool.oid: self = .boolean
    case SQLType.int2.oid: self = .integer(bytes: 2)
    case SQLType.int4.oid: self = .integer(bytes: 4)
    case _ where type == .unsignedBigint: self = .unsignedBigint
    case SQLType.date.oid: self = .date
    case SQLType.time.oid: self = .time
    case SQLType.timestamp.oid, SQLType.timestamptz.oid: self = .datetime
    case _ where type.sqliteColumnType == "INTEGER": self = .integer(bytes: 8)
    case SQLType.float4.oid: self = .float
    case SQLType.float8.oid: self = .double
    case SQLType.uuid.oid: self = .uuid
    case SQLType.interval.oid: self = .bytes(length: 16)
    case SQLType.bytea.oid: self = .bytes(length: nil)
    default:
      // A negative scale means trailing zeros, and a scale above the precision means leading ones.
      if let (precision, scale) = type.numericPrecision, scale <= DecimalText.mostScale,
        case let digits = max(precision, scale, precision - scale), digits <= DecimalText.mostDigits
      {
        self = .decimal(precision: digits, scale: max(0, scale))
      } else {
        self = .text(length: type.characterLength, TextOrder(type))
      }
    }
  }

  /// The type in CREATE TABLE.
  var declaration: String {
    switch self {
    case .boolean: "BOOLEAN"
    case .integer(let bytes): bytes == 2 ? "SMALLINT" : bytes == 4 ? "INT" : "BIGINT"
    case .unsignedBigint: "BIGINT UNSIGNED"
    case .float: "FLOAT"
    case .double: "DOUBLE"
    case .decimal(let precision, let scale): "DECIMAL(\(precision),\(scale))"
    case .date: "DATE"
    case .datetime: "DATETIME(6)"
    case .time: "TIME(6)"
    case .text(let length, let order):
      (length.map { "VARCHAR(\($0))" } ?? "LONGTEXT")
        + (order.name == TextOrder.binaryName ? "" : " COLLATE \(order.name)")
    case .bytes(let length): length.map { "VARBINARY(\($0))" } ?? "LONGBLOB"
    case .uuid: "BINARY(16)"
    case .tagged: "LONGBLOB"
    }
  }

  /// For texts and bytes: the most bytes of one character. Otherwise nil.
  var characterBytes: Int? {
    switch self {
    case .text(_, let order): order.characterBytes
    case .bytes, .tagged: 1
    default: nil
    }
  }

  /// The most bytes of a value in InnoDB; nil for LONGTEXT and LONGBLOB.
  var mostBytes: Int? {
    switch self {
    case .boolean: return 1
    case .integer(let bytes): return bytes
    case .date: return 3
    case .float: return 4
    case .time: return 6
    case .unsignedBigint, .double, .datetime: return 8
    case .uuid: return 16
    case .decimal(let precision, let scale):
      return [precision - scale, scale].reduce(0) { $0 + $1 / 9 * 4 + ($1 % 9 + 1) / 2 }
    case .text(let length, let order): return length.map { $0 * order.characterBytes }
    case .bytes(let length): return length
    case .tagged: return nil
    }
  }

  /// The most bytes that the value takes in InnoDB.
  func bytes(of value: StoredValue) -> Int {
    switch (self, value) {
    case (_, .null): 0
    case (.text, .text(let text)): min(text.utf8.count, mostBytes ?? .max)
    case (.bytes, .blob(let bytes)): bytes.count
    case (.tagged, .text(let text)): 1 + text.utf8.count
    case (.tagged, .blob(let bytes)): 1 + bytes.count
    default: mostBytes ?? 32
    }
  }

  /// The same text or binary type with room for this many bytes, or its long type for nil.
  func resized(toBytes bytes: Int?) -> ColumnForm {
    switch self {
    case .text(_, let order): .text(length: bytes.map { $0 / order.characterBytes }, order)
    case .bytes: .bytes(length: bytes)
    default: self
    }
  }

  /// How MySQL compares its texts; nil if it holds none.
  var order: TextOrder? {
    if case .text(_, let order) = self { order } else { nil }
  }
}
