// Writes MySQL's literals into a statement without temporary strings.
extension [UInt8] {
  mutating func append(ascii character: Unicode.Scalar) { append(UInt8(ascii: character)) }

  /// The number, filled with leading zeros to `width` digits.
  mutating func append(digits number: UInt64, width: Int = 1) {
    let start = count
    var rest = number
    while rest > 0 || count - start < width {
      append(UInt8(ascii: "0") + UInt8(rest % 10))
      rest /= 10
    }
    var (low, high) = (start, count - 1)
    while low < high {
      swapAt(low, high)
      (low, high) = (low + 1, high - 1)
    }
  }

  mutating func append(integer: Int64) {
    if integer < 0 { append(ascii: "-") }
    append(digits: integer.magnitude)
  }

  /// A finite number. Without an exponent MySQL would read a DECIMAL, which has no -0.
  mutating func append(double: Double) {
    let text = double.description.utf8
    append(contentsOf: text)
    if !text.contains(UInt8(ascii: "e")) { append(contentsOf: "e0".utf8) }
  }

  /// Quotes are doubled, so the literal ends in the same place in every `sql_mode`.
  mutating func append(quoted text: String) {
    var text = text
    append(ascii: "'")
    text.withUTF8 { bytes in
      var start = 0
      for place in bytes.indices where bytes[place] == UInt8(ascii: "'") || bytes[place] == UInt8(ascii: "\\") {
        append(contentsOf: UnsafeBufferPointer(rebasing: bytes[start...place]))
        start = place
      }
      append(contentsOf: UnsafeBufferPointer(rebasing: bytes[start...]))
    }
    append(ascii: "'")
  }

  /// A literal that means the same under every `sql_mode` and character set.
  package mutating func append(hexadecimal bytes: some Sequence<UInt8>, tag: UInt8? = nil) {
    append(contentsOf: "X'".utf8)
    if let tag { append(hexadecimalDigits: tag) }
    // Other targets call this without specializing it, and an array is read much faster than some sequence.
    for byte in Array(bytes) { append(hexadecimalDigits: byte) }
    append(ascii: "'")
  }

  private mutating func append(hexadecimalDigits byte: UInt8) {
    func digit(_ value: UInt8) -> UInt8 { value + (value < 10 ? UInt8(ascii: "0") : UInt8(ascii: "A") - 10) }
    append(digit(byte >> 4))
    append(digit(byte & 15))
  }
}

extension Collection<UInt8> {
  /// The number that these decimal digits spell; nil for other bytes or on overflow.
  var number: UInt64? {
    var number: UInt64 = 0
    for byte in self {
      let digit = byte &- UInt8(ascii: "0")
      let (product, isTooLarge) = number.multipliedReportingOverflow(by: 10)
      let (sum, carries) = product.addingReportingOverflow(UInt64(digit))
      guard digit < 10, !isTooLarge, !carries else { return nil }
      number = sum
    }
    return isEmpty ? nil : number
  }
}
