/// `xid8`. It is stored like the bigint that stood for it before feature level 29, so it has only 63 bits.
struct TransactionIDForm: TypeForm {
  var storedType: SQLType { .int8 }

  private static let tooLarge = SQLError(
    .featureNotSupported, "an xid8 that is negative or above \(Int64.max) is not supported",
    hint: "Use \(Int64.max) for the last transaction.")

  /// The number of an `xid` or `xid8`. As in C, it is hexadecimal after 0x, and octal after 0.
  static func number(_ text: String, type: String) throws(SQLError) -> UInt64 {
    let words = text.lowercased().split(whereSeparator: \.isWhitespace)
    var digits = words.count == 1 ? words[0] : ""
    let isNegative = digits.hasPrefix("-")
    if isNegative || digits.hasPrefix("+") { digits.removeFirst() }
    let radix = digits.hasPrefix("0x") ? 16 : digits.hasPrefix("0") ? 8 : 10
    if radix == 16 { digits.removeFirst(2) }
    guard digits.allSatisfy(\.isHexDigit), let number = UInt64(digits, radix: radix) else {
      throw SQLError(.invalidTextRepresentation, "invalid input syntax for type \(type): \"\(text)\"")
    }
    return isNegative ? 0 &- number : number
  }

  func parse(_ text: String, _ context: ConversionContext) throws(SQLError) -> StoredValue {
    guard let number = Int64(exactly: try Self.number(text, type: "xid8")) else { throw Self.tooLarge }
    return .integer(number)
  }

  func text(_ value: StoredValue, _ context: ConversionContext) -> String { String(value.integerValue ?? 0) }

  func encode(_ value: StoredValue, _ context: ConversionContext) -> [UInt8] {
    BinaryFormat.bigEndian(value.integerValue ?? 0)
  }

  func decode(_ bytes: [UInt8], _ context: ConversionContext) throws(SQLError) -> StoredValue {
    let value = try BinaryFormat.decode(bytes, as: .int8, context: context)
    guard case .integer(0...) = value else { throw Self.tooLarge }
    return value
  }
}
