import SQLTypes

/// `to_char`. Each type rounds in its own way, and `NumberPrinter` then places the digits.
extension NumberPattern {
  package func format(_ number: NumericValue) throws(SQLError) -> String {
    if has(.roman) { return try roman(number.integer(as: .int4)) }
    if has(.exponent) { return scientific(number, asFloat: false) }
    let shifted = shift == 0 ? number : try number.multiplied(by: Self.powerOfTen(shift))
    let rounded = shifted.rounded(toScale: fractionPlaces)
    return try text(of: rounded, isNegative: rounded.signum < 0)
  }

  package func format(_ number: Int64, width: IntegerWidth) throws(SQLError) -> String {
    let exact = NumericValue(number)
    if has(.exponent) { return scientific(exact, asFloat: width == .int4) }
    if shift > 0, !has(.roman) {
      _ = try (
        Self.powerOfTen(shift).integer(as: width), exact.multiplied(by: Self.powerOfTen(shift)).integer(as: width)
      )
    }
    return try format(exact)
  }

  package func format(_ number: Double, isSingle: Bool) throws(SQLError) -> String {
    if has(.roman) { return try roman(Int64(exactly: number.rounded(.toNearestOrEven)) ?? 0) }
    if has(.exponent) { return scientific(Self.exactly(number), asFloat: true) }
    let factor = Double("1e\(shift)") ?? .infinity
    let exact = Self.exactly(isSingle ? Double(Float(number) * Float(factor)) : number * factor)
    let wholeDigits = Self.roundedToEven(exact, scale: 0).absolute().text.utf8.count
    var pattern = self
    pattern.fractionPlaces = max(0, min(fractionPlaces, (isSingle ? 6 : 15) - wholeDigits))
    return try pattern.text(
      of:
        Self.roundedToEven(exact, scale: pattern.fractionPlaces), isNegative: number.sign == .minus && !number.isNaN)
  }

  private func text(of number: NumericValue, isNegative: Bool) throws(SQLError) -> String {
    var digits = number.absolute().text
    let padding = integerPlaces + shift - digits.utf8.prefix { $0 != UInt8(ascii: ".") }.count
    if padding < 0 { digits = Self.marks(integerPlaces + shift) + "." + Self.marks(fractionPlaces) }
    var printer = NumberPrinter(self, digits: digits, padding: max(0, padding), isNegative: isNegative)
    return try printer.text()
  }

  private func scientific(_ number: NumericValue, asFloat: Bool) -> String {
    guard number.isFinite else { return " " + Self.marks(integerPlaces) + "." + Self.marks(fractionPlaces + 4) }
    let scale = max(0, number.magnitude.digitCount - 1)
    var exponent = number.isZero ? 0 : scale - number.scale
    var mantissa = NumericValue(isNegative: false, magnitude: number.magnitude, scale: scale)
    mantissa = asFloat ? Self.roundedToEven(mantissa, scale: fractionPlaces) : mantissa.rounded(toScale: fractionPlaces)
    // A numeric keeps its exponent: 99.999 is 10.00e+01.
    if asFloat, mantissa == NumericValue(10) {
      (mantissa, exponent) = (NumericValue.one.rounded(toScale: fractionPlaces), exponent + 1)
    }
    let (sign, zero) = (exponent < 0 ? "-" : "+", abs(exponent) < 10 ? "0" : "")
    return "\(number.signum < 0 ? "-" : " ")\(mantissa.text)e\(sign)\(zero)\(abs(exponent))"
  }

  private func roman(_ number: Int64) throws(SQLError) -> String {
    let numerals: [(Int64, String)] = [
      (1000, "M"), (900, "CM"), (500, "D"), (400, "CD"), (100, "C"), (90, "XC"), (50, "L"), (40, "XL"), (10, "X"),
      (9, "IX"), (5, "V"), (4, "IV"), (1, "I"),
    ]
    var (rest, text) = (1...3999).contains(number) ? (number, "") : (0, Self.marks(15))
    for (amount, numeral) in numerals {
      text += String(repeating: numeral, count: Int(rest / amount))
      rest %= amount
    }
    var printer = NumberPrinter(self, digits: text, padding: 15 - text.utf8.count, isNegative: false)
    return try printer.text()
  }

  private static func marks(_ count: Int) -> String { String(repeating: "#", count: count) }

  private static func powerOfTen(_ exponent: Int) -> NumericValue {
    NumericValue(isNegative: false, magnitude: .powerOfTen(exponent), scale: 0)
  }

  private static func exactly(_ number: Double) -> NumericValue {
    number.isFinite ? NumericValue(exactly: number) : NumericValue(rounding: number)
  }

  private static func roundedToEven(_ number: NumericValue, scale: Int) -> NumericValue {
    let exact = number.trimmingScale()
    guard exact.scale == scale + 1, exact.text.utf8.last == UInt8(ascii: "5") else {
      return number.rounded(toScale: scale)
    }
    let lower = number.truncated(toScale: scale)
    return lower.text.utf8.last?.isMultiple(of: 2) == true ? lower : number.rounded(toScale: scale)
  }
}
