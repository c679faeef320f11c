/// The shape of a decimal number in its canonical text, which Kunlog and MySQL share: `-12.50`, `0.5`.
struct DecimalText {
  /// The limits of MySQL's DECIMAL.
  static let mostDigits = 65
  static let mostScale = 30

  /// The digits before the point, without a single zero.
  let wholeDigits: Int
  let scale: Int

  /// nil for any other text, such as `NaN`, `007` or `-0`.
  init?(_ text: String) {
    var (whole, scale, isNegative, isZero, beginsWithZero) = (0, Int?.none, false, true, false)
    for (place, byte) in text.utf8.enumerated() {
      switch byte {
      case UInt8(ascii: "-") where place == 0: isNegative = true
      case UInt8(ascii: ".") where scale == nil: scale = 0
      case UInt8(ascii: "0")...UInt8(ascii: "9"):
        if byte != UInt8(ascii: "0") { isZero = false } else if whole == 0 { beginsWithZero = true }
        if let digits = scale { scale = digits + 1 } else { whole += 1 }
      default: return nil
      }
    }
    guard whole > 0, scale != 0, !(isNegative && isZero), !beginsWithZero || whole == 1 else { return nil }
    (wholeDigits, self.scale) = (beginsWithZero ? 0 : whole, scale ?? 0)
  }
}
