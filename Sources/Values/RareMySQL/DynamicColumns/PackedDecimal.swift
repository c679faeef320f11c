import MySQLValues
import SQLTypes

/// A dynamic column's decimal: the numbers of digits before and after the point, then MySQL's binary DECIMAL. Zero has no bytes.
///
/// Groups of up to nine digits are big-endian integers. A negative number inverts all bits, and every number the first.
enum PackedDecimal {
  private static let maximumDigits = 81

  private static func groups(whole: Int, scale: Int) -> [(digits: Int, width: Int)] {
    let full = [Int](repeating: 9, count: whole / 9 + scale / 9)
    return ([whole % 9] + full + [scale % 9]).filter { $0 > 0 }.map { ($0, min(4, ($0 + 1) / 2)) }
  }

  static func bytes(_ text: String) throws(SQLError) -> [UInt8] {
    var digits = text.utf8.filter(isDigit)[...]
    guard (1...maximumDigits).contains(digits.count) else { throw DynamicRecord.illegalArgument }
    if digits.allSatisfy({ $0 == 0x30 }) { return [] }
    let scale = text.drop { $0 != "." }.dropFirst().count
    var bytes = [UInt8(digits.count - scale), UInt8(scale)]
    for (count, width) in groups(whole: digits.count - scale, scale: scale) {
      let group = digits.prefix(count).reduce(0) { $0 * 10 + Int($1 - 0x30) }
      digits.removeFirst(count)
      bytes += littleEndian(text.first == "-" ? ~group : group, width: width).reversed()
    }
    bytes[2] ^= 0x80
    return bytes
  }

  static func text(_ packed: ArraySlice<UInt8>) throws(SQLError) -> String {
    var rest = packed
    guard let whole = rest.popFirst() else { return "0" }
    guard let scale = rest.popFirst(), let first = rest.first else { throw DynamicRecord.malformed }
    rest[rest.startIndex] ^= 0x80
    var digits = first < 0x80 ? "-0" : "0"
    for (count, width) in groups(whole: Int(whole), scale: Int(scale)) {
      let group = String(rest.prefix(width).reduce(0) { $0 << 8 | Int(first < 0x80 ? ~$1 : $1) })
      guard rest.count >= width, group.count <= count else { throw DynamicRecord.malformed }
      digits += String(repeating: "0", count: count - group.count) + group
      rest.removeFirst(width)
    }
    guard rest.isEmpty else { throw DynamicRecord.malformed }
    return try NumericValue(parsing: "\(digits)e-\(scale)").text
  }
}
