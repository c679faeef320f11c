import SQLTypes

/// A double that is rounded for a string column, because not all of its digits fit.
struct ShortenedDouble {
  /// It may still be too long.
  let text: String
  /// Whether the column is too short for a useful result.
  let isCut: Bool

  /// - Parameter written: the usual text of the value, which is not zero.
  init(_ value: Double, written: String, width: Int) throws(SQLError) {
    let (sign, room) = value < 0 ? ("-", width - 1) : ("", width)
    let (digits, exponent) = Self.parts(try NumericValue(parsing: written))
    let mantissaRoom = room - "e\(exponent)".count
    let fitsWithExponent = digits.count + min(1, digits.count - 1) <= mantissaRoom
    let fixedLength = digits.count > exponent + 1 ? digits.count + 1 - min(0, exponent) : exponent + 1
    let showsOnlyZeros = room <= 1 - exponent && mantissaRoom > 0
    if (-3..<min(15, max(0, room))).contains(exponent), fixedLength <= room || !fitsWithExponent, !showsOnlyZeros {
      var fixed = MySQLValue.text(abs(value), scale: max(0, room - max(0, exponent) - 2))
      while fixed.contains("."), fixed.last == "0" || fixed.last == "." { fixed.removeLast() }
      // Rounding can add a digit.
      if fixed.count <= max(1, room) {
        (text, isCut) = (fixed == "0" ? fixed : sign + fixed, fixed == "0" && room < 2)
        return
      }
    }
    let count = max(1, mantissaRoom - 1)
    let (kept, power) = fitsWithExponent ? (digits, exponent) : Self.rounded(abs(value), toDigits: count)
    text = "\(sign)\(kept.prefix(1))\(kept.count > 1 ? "." : "")\(kept.dropFirst())e\(power)"
    isCut = !fitsWithExponent && mantissaRoom < 2 && power != room
  }

  /// The significant digits, and the power of ten of the first.
  private static func parts(_ number: NumericValue) -> (digits: Substring, exponent: Int) {
    var digits = number.text.filter(\.isNumber).drop { $0 == "0" }
    let exponent = digits.count - number.text.drop { $0 != "." }.dropFirst().count - 1
    while digits.last == "0" { digits.removeLast() }
    return (digits, exponent)
  }

  /// A tie goes to the even digit.
  private static func rounded(_ value: Double, toDigits count: Int) -> (digits: Substring, exponent: Int) {
    let exact = NumericValue(exactly: value)
    let (digits, exponent) = parts(exact)
    let staysEven = digits.dropFirst(count) == "5" && digits.prefix(count).utf8.last?.isMultiple(of: 2) == true
    let scale = count - 1 - exponent
    return parts(staysEven ? exact.truncated(toScale: scale) : exact.rounded(toScale: scale))
  }
}
