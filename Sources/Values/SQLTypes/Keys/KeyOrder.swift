/// Orders the keys by which rows of several shards are merged, and gives equal keys one form.
package enum KeyOrder {
  package enum Comparison: Sendable, Hashable {
    /// As SQLite orders integers, reals, text and blobs.
    case stored
    case numeric
    /// Texts without regard to letter case.
    case lowercase
    case lowercaseASCII
    /// Texts without their trailing blanks.
    case trimmed
    case folded(TextCollation)
  }

  /// Negative, zero or positive. Nulls are equal to each other and sort last.
  package static func compare(_ left: StoredValue, _ right: StoredValue, by comparison: Comparison) -> Int {
    switch (comparison, left, right) {
    case (.lowercase, .text(let left), .text(let right)):
      compare(.text(TextFunctions.lower(left)), .text(TextFunctions.lower(right)), isNumeric: false)
    case (.lowercaseASCII, _, _):
      compare(normalized(left, .asciiCitext), normalized(right, .asciiCitext), isNumeric: false)
    case (.trimmed, _, _): compare(normalized(left, .bpchar), normalized(right, .bpchar), isNumeric: false)
    case (.folded(let collation), .text(let left), .text(let right)):
      compare(.text(collation.key(left)), .text(collation.key(right)), isNumeric: false)
    default: compare(left, right, isNumeric: comparison == .numeric)
    }
  }

  private static func compare(_ left: StoredValue, _ right: StoredValue, isNumeric: Bool) -> Int {
    switch (left, right) {
    case (.null, .null): return 0
    case (.null, _): return 1
    case (_, .null): return -1
    case (.text(let left), .text(let right)) where isNumeric: return compareDecimal(left, right)
    case (.integer(let left), .integer(let right)): return order(left, right)
    case (.text(var left), .text(var right)): return compareBytes(&left, &right)
    case (.blob(let left), .blob(let right)): return compareBytes(left, right)
    case (.real, .real), (.real, .integer), (.integer, .real): return order(real(left), real(right))
    default: return order(rank(left), rank(right))
    }
  }

  /// The same stored form for all equal values.
  package static func normalized(_ value: StoredValue, _ type: SQLType) -> StoredValue {
    switch (value, type.stored.oid) {
    case (.text(let text), _) where type.isFolded: return .text(type.folding?.equalityKey(text) ?? text)
    case (.text(let text), SQLType.bpchar.oid): return .text(CharacterLength.trimmingTrailingBlanks(text))
    case (.text(let text), SQLType.citext.oid): return .text(TextFunctions.lower(text))
    case (.text(let text), SQLType.asciiCitext.oid): return .text(lowercaseASCII(text))
    case (.text(let text), SQLType.numeric.oid): return .text(normalizedDecimal(text))
    case (.text(let text), SQLType.jsonb.oid): return .text(normalizedDocument(text))
    case (.blob(let bytes), SQLType.interval.oid):
      guard let key = intervalMicroseconds(bytes) else { return value }
      return .blob([UInt8]("\(key)".utf8))
    case (.real(let real), _) where real == 0: return .real(0)
    default: return value
    }
  }

  private static func rank(_ value: StoredValue) -> Int {
    switch value {
    case .integer, .real: 0
    case .text: 1
    case .blob: 2
    case .null: 3
    }
  }

  private static func real(_ value: StoredValue) -> Double {
    switch value {
    case .integer(let integer): Double(integer)
    case .real(let real): real
    default: 0
    }
  }

  private static func order<Value: Comparable>(_ left: Value, _ right: Value) -> Int {
    left < right ? -1 : left > right ? 1 : 0
  }

  private static func compareBytes(_ left: inout String, _ right: inout String) -> Int {
    left.withUTF8 { left in right.withUTF8 { right in compareBytes(left, right) } }
  }

  private static func compareBytes(_ left: some Collection<UInt8>, _ right: some Collection<UInt8>) -> Int {
    if left.elementsEqual(right) { return 0 }
    return left.lexicographicallyPrecedes(right) ? -1 : 1
  }

  /// A stored interval in microseconds, with months of 30 days as in PostgreSQL's comparison; nil if malformed.
  private static func intervalMicroseconds(_ bytes: [UInt8]) -> Int128? {
    guard bytes.count == 16 else { return nil }
    func signed(_ range: Range<Int>) -> Int128 {
      var value: UInt64 = 0
      for byte in bytes[range] { value = value << 8 | UInt64(byte) }
      // The sign bit is flipped so that the bytes sort in numeric order.
      let bias: Int128 = range.count == 4 ? 1 << 31 : 1 << 63
      return Int128(value) - bias
    }
    let days = signed(0..<4) * 30 + signed(4..<8)
    return days * 86_400_000_000 + signed(8..<16)
  }

  /// jsonb's canonical text without the zeros at the ends of fractions.
  private static func normalizedDocument(_ text: String) -> String {
    var result: [UInt8] = []
    var (isInString, isEscaped, isInFraction) = (false, false, false)
    func endFraction() {
      while result.last == UInt8(ascii: "0") { result.removeLast() }
      if result.last == UInt8(ascii: ".") { result.removeLast() }
      isInFraction = false
    }
    for byte in text.utf8 {
      if isInFraction, !(UInt8(ascii: "0")...UInt8(ascii: "9")).contains(byte) { endFraction() }
      if byte == UInt8(ascii: "\""), !isEscaped { isInString.toggle() }
      isEscaped = byte == UInt8(ascii: "\\") && !isEscaped
      if byte == UInt8(ascii: "."), !isInString { isInFraction = true }
      result.append(byte)
    }
    if isInFraction { endFraction() }
    return String(decoding: result, as: UTF8.self)
  }

  // Decimals as text: [-]digits[.digits], 'NaN', 'Infinity', '-Infinity'.

  private static func normalizedDecimal(_ text: String) -> String {
    var text = text
    if text.utf8.contains(UInt8(ascii: ".")) {
      while text.hasSuffix("0") { text.removeLast() }
      if text.hasSuffix(".") { text.removeLast() }
    }
    return text == "-0" ? "0" : text
  }

  private static func compareDecimal(_ left: String, _ right: String) -> Int {
    let left = Decimal(normalizedDecimal(left))
    let right = Decimal(normalizedDecimal(right))
    if left.kind != right.kind { return order(left.kind, right.kind) }
    guard left.kind == 0 else { return 0 }
    if left.isNegative != right.isNegative { return left.isNegative ? -1 : 1 }
    let magnitude = left.compareMagnitude(right)
    return left.isNegative ? -magnitude : magnitude
  }

  private struct Decimal {
    /// -1: -Infinity, 0: a number, 1: Infinity, 2: NaN.
    var kind: Int
    var isNegative: Bool
    var whole: Substring.UTF8View
    var fraction: Substring.UTF8View

    init(_ text: String) {
      kind = text == "NaN" ? 2 : text == "Infinity" ? 1 : text == "-Infinity" ? -1 : 0
      isNegative = text.hasPrefix("-")
      let digits = isNegative ? text.dropFirst() : text[...]
      let parts = digits.split(separator: ".", maxSplits: 1, omittingEmptySubsequences: false)
      whole = parts[0].drop { $0 == "0" }.utf8
      fraction = (parts.count > 1 ? parts[1] : "").utf8
    }

    func compareMagnitude(_ other: Decimal) -> Int {
      if whole.count != other.whole.count { return whole.count < other.whole.count ? -1 : 1 }
      let order = KeyOrder.compareBytes(whole, other.whole)
      return order != 0 ? order : KeyOrder.compareBytes(fraction, other.fraction)
    }
  }
}
