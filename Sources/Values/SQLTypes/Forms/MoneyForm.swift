/// `money` as in the locale C, stored in cents.
struct MoneyForm: TypeForm {
  var storedType: SQLType { .int8 }

  func parse(_ text: String, _ context: ConversionContext) throws(SQLError) -> StoredValue {
    if context.modes.contains(.otherMoney), !meansSame(text, in: context.modes) {
      try context.modes.refuse(.otherMoney, "reading money")
    }
    func isPartOfNumber(_ byte: UInt8) -> Bool {
      isDigit(byte) || byte == UInt8(ascii: ".") || byte == UInt8(ascii: ",")
    }
    let head = text.utf8.prefix { !isPartOfNumber($0) }
    let number = text.utf8[head.endIndex...].prefix(while: isPartOfNumber)
    let tail = text.utf8[number.endIndex...]
    let parts = number.filter { $0 != UInt8(ascii: ",") }.split(
      separator: UInt8(ascii: "."), omittingEmptySubsequences: false)
    guard head.allSatisfy({ isSpace($0) || "$+-(".utf8.contains($0) }),
      tail.allSatisfy({ isSpace($0) || "$+-)".utf8.contains($0) }), parts.count <= 2
    else { throw SQLError(.invalidTextRepresentation, "invalid input syntax for type money: \"\(text)\"") }
    let fraction = Array(parts.dropFirst().joined()) + "000".utf8
    let cents = Int128(String(decoding: parts[0] + fraction.prefix(2), as: UTF8.self)).map {
      $0 + (fraction[2] >= UInt8(ascii: "5") ? 1 : 0)
    }
    let isNegative = text.utf8.contains { "-(".utf8.contains($0) }
    guard parts[0].count < 30, let value = cents.flatMap({ Int64(exactly: isNegative ? -$0 : $0) }) else {
      throw SQLError(.numericValueOutOfRange, "value \"\(text)\" is out of range for type money")
    }
    return .integer(value)
  }

  /// Whether the session's locale cannot read another amount than the locale C does.
  private func meansSame(_ text: String, in modes: SessionModes) -> Bool {
    let marks = modes.contains(.moneyWithPoint) ? "-." : "-"
    if modes.contains(.moneyInCents), text.utf8.allSatisfy({ isDigit($0) || marks.utf8.contains($0) }) { return true }
    // Dumps have the format of the locale C.
    return (try? parse(text, .standard)).map { self.text($0, .standard) } == text
  }

  func text(_ value: StoredValue, _ context: ConversionContext) -> String {
    let cents = value.integerValue ?? 0
    var (whole, text) = (cents.magnitude / 100, "." + String(cents.magnitude % 100 + 100).dropFirst())
    while whole >= 1000 { (whole, text) = (whole / 1000, "," + String(whole % 1000 + 1000).dropFirst() + text) }
    return "\(cents < 0 ? "-" : "")$\(whole)\(text)"
  }

  func encode(_ value: StoredValue, _ context: ConversionContext) -> [UInt8] {
    BinaryFormat.bigEndian(value.integerValue ?? 0)
  }

  func decode(_ bytes: [UInt8], _ context: ConversionContext) throws(SQLError) -> StoredValue {
    try BinaryFormat.decode(bytes, as: .int8, context: context)
  }
}
