import MySQLValues
import SQLTypes

/// The value of a dynamic column, in MariaDB's encoding. Fields of bits are listed from the lowest.
package struct DynamicValue {
  package enum Kind: UInt8 {
    /// As few bytes as possible; the sign is bit 0 (zigzag encoding).
    case signed
    case unsigned
    case double
    /// The number of a collation in groups of 7 bits, then the bytes.
    case string
    /// See `PackedDecimal`.
    case decimal
    /// A date, then a time.
    case datetime
    /// Day (5 bits), month (4) and year (15).
    case date
    /// Microseconds (20 bits), seconds (6), minutes (6), hours (10) and sign. The short form has no microseconds, and its sign is bit 23.
    case time
    /// A nested `DynamicRecord`.
    case record
  }

  let kind: Kind
  let bytes: ArraySlice<UInt8>

  init(_ kind: Kind, _ bytes: some Sequence<UInt8>) { (self.kind, self.bytes) = (kind, ArraySlice(bytes)) }

  // MARK: Writing

  /// - Parameter value: of the type that the kind stands for; the bits of an integer, the bytes of a string.
  init(_ value: MySQLValue, as kind: Kind, collation: Int, _ context: ConversionContext) throws(SQLError) {
    switch kind {
    case .signed, .unsigned:
      let number = value.integer(context)
      let bits = kind == .signed ? number << 1 ^ number >> 63 : number
      self.init(kind, littleEndian(bits, width: 8 - bits.leadingZeroBitCount / 8))
    case .double: self.init(kind, littleEndian(value.double(context).bitPattern, width: 8))
    case .decimal: self.init(kind, try PackedDecimal.bytes(value.converted(to: .numeric, context).textValue ?? ""))
    case .string:
      // A parameter, or a column from before feature level 29, may have characters that its character set lacks.
      let isNarrow = MySQLCollation.all.first { $0.number == collation }?.bytesPerCharacter == 3
      if value.type == .latin1Literal && MySQLLatin1.text(value.bytes(context)) != value.text()
        || isNarrow && value.value.textValue?.utf8.contains(where: { $0 >= 0xf0 }) == true
      {
        self.init(kind, [UInt8(MySQLCollation.standard.number)] + value.text().utf8)
        return
      }
      let groups = collation < 0x80 ? [collation] : [collation | 0x80, collation >> 7]
      self.init(kind, groups.map(UInt8.init(truncatingIfNeeded:)) + value.bytes(context))
    case .date, .datetime:
      let moment = value.moment(context) ?? MySQLMoment(timestamp: .min)
      let date = littleEndian(moment.year * 512 + moment.month * 32 + moment.day, width: 3)
      self.init(kind, kind == .date ? date : date + Self.bytes(ofTime: moment.time))
    case .time: self.init(kind, Self.bytes(ofTime: value.value.integerValue ?? 0))
    case .record: self.init(kind, value.bytes(context))
    }
  }

  private static func bytes(ofTime time: Int64) -> [UInt8] {
    let (seconds, microseconds) = time.magnitude.quotientAndRemainder(dividingBy: 1_000_000)
    let fields: [UInt64] = [microseconds, seconds % 60, seconds / 60 % 60, seconds / 3600, time < 0 ? 1 : 0]
    return littleEndian(zip(fields, [0, 20, 26, 32, 42]).map { $0 << $1 }.reduce(0, |), width: 6)
  }

  /// With the short form of a time, if it has no microseconds. Only records with names use it.
  var shortened: DynamicValue {
    let bits = bytes.suffix(6).littleEndian
    guard kind == .time || kind == .datetime, bits & 0xfffff == 0 else { return self }
    let (clock, sign) = (bits >> 20 & 0x3fffff, bits >> 42)
    return DynamicValue(kind, bytes.dropLast(6) + littleEndian(clock | sign << 23, width: 3))
  }

  // MARK: Reading

  /// A date is a text, because it may have zeros. A string is bytes; see `text`.
  func decoded() throws(SQLError) -> MySQLValue {
    let bits = bytes.prefix(8).littleEndian
    switch (kind, bytes.count) {
    case (.signed, ...8): return .integer(Int64(bits >> 1) ^ -Int64(bits & 1))
    case (.unsigned, ...8): return MySQLValue(.text(String(bits)), .unsignedInteger)
    case (.double, 8) where Double(bitPattern: bits).isFinite:
      return MySQLValue(.float(Double(bitPattern: bits)), .float8)
    case (.decimal, _): return MySQLValue(.text(try PackedDecimal.text(bytes)), .numeric)
    case (.string, 1...): return MySQLValue(.blob(Array(bytes.drop { $0 >= 0x80 }.dropFirst())), .bytea)
    case (.record, _): return MySQLValue(.blob(Array(bytes)), .bytea)
    case (.time, 3), (.time, 6): return MySQLValue(.integer(try Self.time(bytes)), .time)
    case (.date, 3), (.datetime, 6), (.datetime, 9):
      var moment = MySQLMoment(timestamp: .min)
      (moment.year, moment.month, moment.day) = (Int(bits >> 9 & 0x7fff), Int(bits >> 5 & 15), Int(bits & 31))
      moment.time = try Self.time(bytes.dropFirst(3))
      guard moment.year <= 9999, moment.month <= 12 else { throw DynamicRecord.malformed }
      return .text(kind == .date ? moment.dateText : moment.text(digits: nil))
    default: throw DynamicRecord.malformed
    }
  }

  private static func time(_ bytes: ArraySlice<UInt8>) throws(SQLError) -> Int64 {
    let bits = Int64(bytes.littleEndian) << (bytes.count == 3 ? 20 : 0)
    func field(_ start: Int, _ width: Int) -> Int64 { (bits >> start) % (1 << width) }
    let (microseconds, seconds, minutes, hours) = (field(0, 20), field(20, 6), field(26, 6), field(32, 10))
    guard microseconds < MySQLMoment.second, seconds < 60, minutes < 60 else { throw DynamicRecord.malformed }
    let time = ((hours * 60 + minutes) * 60 + seconds) * MySQLMoment.second + microseconds
    return field(42, 2) == 0 ? time : -time
  }

  /// The numbers of MariaDB's collations of utf8mb3 and utf8mb4, and of latin1 and ascii.
  private static let utf8: [ClosedRange<Int>] = [
    33...33, 45...46, 83...83, 192...323, 576...610, 1057...1057, 1069...1070, 1107...1107, 1216...1270, 2048...2559,
  ]
  private static let latin1 = [5, 8, 11, 15, 31, 47, 48, 49, 65, 94, 1032, 1035, 1071, 1089]

  /// Its characters; nil if it is binary.
  func text() throws(SQLError) -> String? {
    let value = try decoded()
    guard let content = value.value.blobValue else { return value.text() }
    let collation = bytes.dropLast(content.count).reversed().reduce(0) { $0 << 7 | Int($1 & 0x7f) }
    if kind == .record || collation == MySQLCollation.binary.number { return nil }
    if Self.latin1.contains(collation) { return MySQLLatin1.text(content) }
    guard Self.utf8.contains(where: { $0.contains(collation) }) else {
      throw SQLError(
        .featureNotSupported, "The character set of a dynamic column (collation \(collation)) is not supported",
        hint: "Read the column AS BINARY.")
    }
    return String(validating: content, as: UTF8.self) ?? ColumnFit.repaired(content)
  }
}
