import SQLTypes

/// `to_number`. Each place of the pattern consumes one character, even one that is not a digit.
package struct NumberReader {
  private let pattern: NumberPattern
  private var rest: ArraySlice<UInt8>
  private var sign: Unicode.Scalar?
  private var whole = ""
  /// nil before the point.
  private var fraction: String?

  /// - Throws: 22P02 if there is no number, 22003 if it has too many digits.
  package static func read(_ text: String, _ pattern: NumberPattern) throws(SQLError) -> NumericValue {
    for keyword in [NumberPattern.Keyword.exponent, .roman] where pattern.has(keyword) {
      throw SQLError(.featureNotSupported, "\"\(keyword.rawValue)\" not supported for input")
    }
    var reader = NumberReader(text, pattern)
    for element in pattern.elements { reader.read(element) }
    return try reader.value()
  }

  private init(_ text: String, _ pattern: NumberPattern) { (self.pattern, rest) = (pattern, Array(text.utf8)[...]) }

  private func value() throws(SQLError) -> NumericValue {
    let decimals = fraction ?? ""
    let value = try NumericValue(parsing: "\(sign ?? " ")\(whole)\(decimals.isEmpty ? "" : ".")\(decimals)")
    guard whole.drop(while: { $0 == "0" }).count <= pattern.integerPlaces + pattern.shift else {
      throw SQLError(.numericValueOutOfRange, "numeric field overflow")
    }
    guard pattern.has(.shift) else { return value }
    return try value.multiplied(by: NumericValue(10).power(NumericValue(Int64(-pattern.shift))))
  }

  private mutating func read(_ element: NumberPattern.Element) {
    guard case .keyword(let keyword, _) = element else { return skipCharacter() }
    switch keyword {
    case .nine, .zero: readPlace(isDigit: true)
    case .point, .localPoint: readPlace(isDigit: false)
    case .comma, .localComma: if !pattern.has(.trimmed) { _ = accept(",") }
    case .currency: skipWord(1)
    case .ordinal: if !pattern.hasPoint { skipWord(2) }
    case .minus, .plus, .eitherSign:
      if let found = accept(keyword == .minus ? "-" : keyword == .plus ? "+" : "-+") {
        sign = found
      } else {
        skipWord(1)
      }
    default: break
    }
  }

  private var hasDigits: Bool { !whole.isEmpty || fraction?.isEmpty == false }

  private mutating func readPlace(isDigit: Bool) {
    _ = accept(" ")
    if isDigit, sign == nil, !hasDigits {
      sign = accept(pattern.has(.brackets) ? "-+<" : "-+").map { $0 == "<" ? "-" : $0 }
    }
    switch rest.popFirst().map({ Unicode.Scalar($0) }) {
    case let digit? where ("0"..."9").contains(digit):
      guard fraction?.utf8.count != pattern.fractionPlaces else { return }
      if fraction == nil { whole.unicodeScalars.append(digit) } else { fraction?.unicodeScalars.append(digit) }
    case "." where pattern.hasPoint && fraction == nil: fraction = ""
    case let other:
      if sign == nil, hasDigits, pattern.hasFixedSign, other == "-" || other == "+" { sign = other }
      return
    }
    if sign == nil, hasDigits, pattern.has(.anchoredSign) { sign = accept("-+") }
  }

  private mutating func accept(_ choices: String) -> Unicode.Scalar? {
    rest.first.map(choices.utf8.contains) == true ? Unicode.Scalar(rest.removeFirst()) : nil
  }

  private mutating func skipCharacter() { rest = rest.dropFirst(max(1, (~(rest.first ?? 0)).leadingZeroBitCount)) }

  /// Stops at anything that may belong to the number.
  private mutating func skipWord(_ length: Int) {
    for _ in 0..<length where rest.first.map("0123456789.,+-".utf8.contains) == false { skipCharacter() }
  }
}
