import SQLTypes

/// A column of a table map, which knows how its values are logged.
struct BinlogField: Sendable {
  private var type: UInt8
  /// What the type needs: lengths or digits.
  private var first = 0
  private var second = 0
  private let column: BinlogColumn

  init(_ type: UInt8, _ details: inout ByteCursor, _ column: BinlogColumn) throws(FormatError) {
    (self.type, self.column) = (type, column)
    switch type {
    case 1, 2, 3, 8, 9, 10, 13: break
    case 4, 5, 17, 18, 19, 245, 252: first = Int(try details.byte())
    case 15: first = Int(try details.littleEndian(2))
    case 16, 246: (first, second) = (Int(try details.byte()), Int(try details.byte()))
    case 254:
      // The real type, into which two bits of a long CHAR's length are folded.
      let real = try details.byte()
      self.type = real | 0x30
      first = Int(try details.byte()) | Int(~real & 0x30) << 4
    default:
      throw FormatError("the binlog has a column of the unsupported type \(type); rebuild tables from before MySQL 5.6")
    }
    guard ![17, 18, 19, 245, 252].contains(type) || first <= 6 else { throw FormatError("a table map is damaged") }
  }

  func value(_ body: inout ByteCursor) throws(FormatError) -> [UInt8] {
    switch type {
    case 15, 254:
      let bytes = try body.take(Int(body.littleEndian(first > 255 ? 2 : 1)))
      return bytes + [UInt8](repeating: 0, count: max(0, column.fixedBytes - bytes.count))
    case 252: return Array(try body.take(Int(body.littleEndian(first))))
    default: return Array(try text(&body).utf8)
    }
  }

  private func text(_ body: inout ByteCursor) throws(FormatError) -> String {
    switch type {
    case 1, 2, 3, 8, 9:
      let count = type == 9 ? 3 : type == 3 ? 4 : Int(type)
      let number = try body.littleEndian(count)
      return column.isUnsigned ? "\(number)" : "\(Int64(bitPattern: number << (64 - 8 * count)) >> (64 - 8 * count))"
    case 4: return "\(Double(Float(bitPattern: UInt32(try body.littleEndian(4)))))"
    case 5: return "\(Double(bitPattern: try body.littleEndian(8)))"
    case 10:
      let date = try body.littleEndian(3)
      return Self.date(date >> 9, date >> 5 & 15, date & 31)
    case 13:
      let year = try body.littleEndian(1)
      return year == 0 ? "0" : "\(1900 + year)"
    case 16: return "\(try body.bigEndian(min(8, second + (first + 7) / 8)))"
    case 17:
      let (seconds, rest) = (try body.bigEndian(4), try body.bigEndian(fractionBytes))
      return (seconds == 0 && rest == 0 ? Self.datetime(0) : Self.timestamp(seconds)) + fraction(rest)
    case 18: return Self.datetime(try body.bigEndian(5) & (1 << 39 - 1)) + fraction(try body.bigEndian(fractionBytes))
    case 19:
      let bits = 8 * fractionBytes
      let number = Int64(try body.bigEndian(3 + fractionBytes)) - 0x80_0000 << bits
      return (number < 0 ? "-" : "") + Self.time(number.magnitude >> bits)
        + fraction(number.magnitude & (1 << bits - 1))
    case 245: return try BinaryJSON.text(body.take(Int(body.littleEndian(first))))
    case 246: return try Self.decimal(&body, precision: first, scale: second)
    case 247:
      let number = try body.littleEndian(min(first, 2))
      guard number <= column.labels.count else { throw FormatError("an ENUM has more labels than at the snapshot") }
      return number == 0 ? "" : column.labels[Int(number) - 1]
    case 248:
      let bits = try body.littleEndian(min(first, 8))
      return column.labels.enumerated().filter { bits >> $0.offset & 1 == 1 }.map(\.element).joined(separator: ",")
    default: throw FormatError("the binlog has a column of the unsupported type \(type)")
    }
  }

  // MARK: Times

  private var fractionBytes: Int { (first + 1) / 2 }

  /// Each byte holds two digits.
  private func fraction(_ number: UInt64) -> String {
    first == 0 ? "" : "." + Self.padded(number, 2 * fractionBytes).prefix(first)
  }

  static func padded(_ number: UInt64, _ digits: Int) -> String {
    let text = "\(number)"
    return String(repeating: "0", count: max(0, digits - text.utf8.count)) + text
  }

  private static func date(_ year: UInt64, _ month: UInt64, _ day: UInt64) -> String {
    "\(padded(year, 4))-\(padded(month, 2))-\(padded(day, 2))"
  }

  /// Hours, and six bits each of minutes and seconds.
  static func time(_ packed: UInt64) -> String {
    "\(padded(packed >> 12, 2)):\(padded(packed >> 6 & 63, 2)):\(padded(packed & 63, 2))"
  }

  static func datetime(_ packed: UInt64) -> String {
    date((packed >> 22) / 13, (packed >> 22) % 13, packed >> 17 & 31) + " " + time(packed & (1 << 17 - 1))
  }

  private static func timestamp(_ seconds: UInt64) -> String {
    let (year, month, day) = CivilCalendar.date(days: Int64(seconds / 86_400) - 10_957)
    return date(UInt64(year), UInt64(month), UInt64(day)) + " "
      + time((seconds % 86_400 / 3600) << 12 | (seconds % 3600 / 60) << 6 | seconds % 60)
  }

  // MARK: Decimals

  /// Groups of nine digits in four bytes, with shorter ones at both ends. The first bit is set unless it is negative, and then
  /// all bits are inverted.
  static func decimal(_ body: inout ByteCursor, precision: Int, scale: Int) throws(FormatError) -> String {
    guard precision > 0, scale <= precision else { throw FormatError("a table map is damaged") }
    let whole = [(precision - scale) % 9] + [Int](repeating: 9, count: (precision - scale) / 9)
    let groups = (whole + [Int](repeating: 9, count: scale / 9) + [scale % 9]).filter { $0 > 0 }
    let lengths = groups.map { [0, 1, 1, 2, 2, 3, 3, 4, 4, 4][$0] }
    var bytes = Array(try body.take(lengths.reduce(0, +)))
    let isNegative = bytes[0] & 0x80 == 0
    bytes[0] ^= 0x80
    var cursor = ByteCursor((isNegative ? bytes.map { ~$0 } : bytes)[...])
    var digits = ""
    for (count, length) in zip(groups, lengths) { digits += padded(try cursor.bigEndian(length), count) }
    let before = digits.dropLast(scale).drop { $0 == "0" }
    return (isNegative ? "-" : "") + (before.isEmpty ? "0" : before) + (scale > 0 ? "." + digits.suffix(scale) : "")
  }
}
