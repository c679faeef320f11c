import MySQLValues
import SQLTypes
import SessionModel

/// A type as the protocol numbers it.
enum FieldType: UInt8 {
  case oldDecimal = 0, tiny, short, long, float, double, null, timestamp, longLong, medium, date, time, datetime, year
  case bit = 16
  case decimal = 246
  case tinyBlob = 249, mediumBlob, longBlob, blob, varString, string

  init(_ name: MySQLType.Name) {
    self =
      switch name {
      case .tinyint: .tiny
      case .smallint: .short
      case .mediumint: .medium
      case .int: .long
      case .bigint: .longLong
      case .decimal: .decimal
      case .float: .float
      case .double: .double
      case .bit: .bit
      case .year: .year
      case .date: .date
      case .time: .time
      case .datetime: .datetime
      case .timestamp: .timestamp
      case .varchar, .varbinary: .varString
      case .char, .binary, .enumeration, .set, .uuid: .string
      case .tinytext, .text, .mediumtext, .longtext, .tinyblob, .blob, .mediumblob, .longblob, .json: .blob
      }
  }

  var isBlob: Bool { (249...252).contains(rawValue) }

  var integerBytes: Int? {
    switch self {
    case .tiny: 1
    case .short, .year: 2
    case .long, .medium: 4
    case .longLong: 8
    default: nil
    }
  }
}

/// A column of a result.
package struct Field: Sendable {
  /// The table's column that it shows.
  package struct Origin: Sendable {
    package var schema = ""
    package var table = ""
    package var column = ""
    package var isNotNull = false
    package var isAutoIncrement = false
    /// `PRI`, `UNI`, `MUL` or nothing.
    package var key = ""

    package init() {}
  }

  private let stored: SQLType
  private let type: MySQLType
  private let number: FieldType
  /// Its description for the client.
  package private(set) var message: [UInt8] = []

  /// - Parameter declared: nil for an expression.
  package init(
    _ column: ResultColumn, declared: MySQLType? = nil, origin: Origin = Origin(), collation: MySQLCollation = .standard
  ) {
    stored = column.type
    var type = declared ?? MySQLType(showing: stored)
    if declared == nil {

      if stored == .bool { type.name = .int }
      if type.name == .timestamp { type.name = .datetime }
      if type.name == .longtext || type.name == .longblob {
        type = MySQLType(type.isText ? .varchar : .varbinary, length: 16_383)
      }
    }
    (self.type, number) = (type, FieldType(type.name))
    let isText = type.isText || type.name == .json || type.name == .uuid
    let kind = MySQLValue.Kind(type.stored)
    for text in ["def", origin.schema, origin.table, origin.table, column.name, origin.column] {
      message.add(counted: ClientEncoding(collation).bytes(text))
    }
    message.append(12)
    message.add(isText ? collation.number : MySQLCollation.binary.number, bytes: 2)
    message.add(UInt32(clamping: length * (isText ? collation.bytesPerCharacter : 1)), bytes: 4)
    message.append(number.rawValue)
    // From the lowest bit on.
    let flags = [
      origin.isNotNull, origin.key == "PRI", origin.key == "UNI", origin.key == "MUL", number == .blob,
      type.isUnsigned || number == .bit || number == .year, type.isZeroFilled || number == .year,
      isText ? declared?.collation?.name.hasSuffix("_bin") == true && stored.collation != nil : !kind.isNumber,
      type.name == .enumeration, origin.isAutoIncrement, false, type.name == .set,
    ]
    message.add(flags.reversed().reduce(0) { $0 << 1 | ($1 ? 1 : 0) }, bytes: 2)
    // 31: the digits behind the point are not fixed.
    message.add(
      type.scale
        ?? (kind == .double || kind.isTemporal && kind != .date && stored.modifier < 0
          ? 31 : stored.fractionalSecondDigits ?? 0),
      bytes: 3)
  }

  private var length: Int {
    let fraction = type.length.map { $0 > 0 ? $0 + 1 : 0 } ?? 0
    return switch type.name {
    case .decimal: (type.length ?? 10) + (type.scale ?? 0 > 0 ? 2 : 1)
    case .float: 12
    case .double: 22
    case .date, .time: 10 + fraction
    case .datetime, .timestamp: 19 + fraction
    default: type.width ?? type.maximumLength ?? 36
    }
  }

  func addText(_ value: StoredValue, _ format: RowFormat, to row: inout [UInt8]) {
    if case .blob(let bytes) = value, stored.base == .bytea { return row.add(counted: bytes) }
    let typed = MySQLValue(value, stored)
    if number == .bit { return row.add(counted: type.bytes(ofBits: typed)) }
    let text = type.text(of: typed, format.context)
    if format.encoding.isConverted {
      row.add(counted: format.encoding.bytes(text))
    } else {
      row.add(counted: text.utf8)
    }
  }

  func addBinary(_ value: StoredValue, _ format: RowFormat, to row: inout [UInt8]) {
    let typed = MySQLValue(value, stored)
    if let width = number.integerBytes {
      return row.add(typed.value.textValue.flatMap { UInt64($0) } ?? UInt64(bitPattern: typed.integer()), bytes: width)
    }
    var fields: [UInt8] = []
    var time: UInt64
    switch number {
    // Adding 0 removes the sign of negative zero, as MariaDB does.
    case .float: return row.add(Float(typed.double() + 0).bitPattern, bytes: 4)
    case .double: return row.add((typed.double() + 0).bitPattern, bytes: 8)
    case .date, .datetime, .timestamp:
      guard let moment = typed.moment(format.context), !moment.isZero else { return row.append(0) }
      fields.add(moment.year | moment.month << 16 | moment.day << 24, bytes: 4)
      time = moment.time.magnitude
    case .time:
      time = (value.integerValue ?? 0).magnitude
      fields.append(value.integerValue ?? 0 < 0 ? 1 : 0)
      fields.add(time / MySQLMoment.dayLength.magnitude, bytes: 4)
    default: return addText(value, format, to: &row)
    }
    let (seconds, fraction) = time.quotientAndRemainder(dividingBy: 1_000_000)
    if number != .date {
      for part in [seconds / 3600 % 24, seconds / 60 % 60, seconds % 60] { fields.add(part, bytes: 1) }
    }
    if fraction > 0 { fields.add(fraction, bytes: 4) }
    row.add(counted: fields)
  }
}

/// How the rows of one result are written.
package struct RowFormat {
  package let fields: [Field]
  let isBinary: Bool
  let context: ConversionContext
  let encoding: ClientEncoding

  /// - Parameter isBinary: for a prepared statement.
  package init(_ fields: [Field], isBinary: Bool, context: ConversionContext, encoding: ClientEncoding) {
    (self.fields, self.isBinary, self.context, self.encoding) = (fields, isBinary, context, encoding)
  }

  package func message(_ values: ArraySlice<StoredValue>) -> [UInt8] {
    // A binary row begins with a zero and a bit for each NULL, after two unused ones.
    var row = [UInt8](repeating: 0, count: isBinary ? 1 + (fields.count + 9) / 8 : 0)
    for (place, value) in zip(fields.indices, values) {
      switch (value.isNull, isBinary) {
      case (true, true): row[1 + (place + 2) / 8] |= 1 << ((place + 2) % 8)
      case (true, false): row.append(0xfb)
      case (false, true): fields[place].addBinary(value, self, to: &row)
      case (false, false): fields[place].addText(value, self, to: &row)
      }
    }
    return row
  }
}

extension ClientEncoding {
  /// MySQL's latin1 is Windows' code page 1252. The other known character sets are parts of UTF-8.
  package init(_ collation: MySQLCollation) {
    self = collation.name.hasPrefix("latin1") ? (try? ClientEncoding(named: "WIN1252")) ?? .utf8 : .utf8
  }

  /// Characters that it does not have become `?`.
  func bytes(_ text: String) -> [UInt8] { isConverted ? MySQLLatin1.bytes(text) : Array(text.utf8) }
}
