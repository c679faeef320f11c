import SQLTypes

/// A stored numeric of at most 18 digits, which most are. Sums and comparisons of these need no allocation.
struct SmallDecimal {
  static let maximumDigits = 18
  /// The value is `units` / 10^`scale`.
  private(set) var units: Int64 = 0
  private(set) var scale = 0

  /// nil for a longer number, NaN and the infinities.
  init?(_ text: UnsafeRawBufferPointer) {
    guard !text.isEmpty, text.count <= Self.maximumDigits else { return nil }
    let isNegative = text[0] == UInt8(ascii: "-")
    for place in (isNegative ? 1 : 0)..<text.count {
      let digit = text[place] &- UInt8(ascii: "0")
      if digit < 10 {
        units = units &* 10 &+ Int64(digit)
      } else if text[place] == UInt8(ascii: "."), scale == 0 {
        scale = text.count - place - 1
      } else {
        return nil
      }
    }
    if isNegative { units = -units }
  }

  /// The units at a scale that is not smaller than its own.
  func units(atScale wanted: Int) -> Int128 {
    var factor: Int64 = 1
    for _ in scale..<wanted { factor &*= 10 }
    return Int128(units) &* Int128(factor)
  }

  /// -1, 0, 1.
  func compare(_ other: SmallDecimal) -> Int {
    let common = max(scale, other.scale)
    return Int((units(atScale: common) - other.units(atScale: common)).signum())
  }
}
