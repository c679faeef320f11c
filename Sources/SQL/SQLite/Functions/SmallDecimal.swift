import CSQLite
import SQLTypes

/// A stored numeric of at most 18 digits, which most are. Arithmetic and comparisons of these need no allocation.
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

  init(_ integer: Int64) { units = integer }

  init?(text: String) {
    var text = text
    guard let value = text.withUTF8({ SmallDecimal(UnsafeRawBufferPointer($0)) }) else { return nil }
    self = value
  }

  /// nil if it has too many digits.
  init?(units: Int128, scale: Int) {
    guard let small = Int64(exactly: units), scale <= Self.maximumDigits else { return nil }
    (self.units, self.scale) = (small, scale)
  }

  func adding(_ other: SmallDecimal, sign: Int128) -> SmallDecimal? {
    let common = max(scale, other.scale)
    return SmallDecimal(units: units(atScale: common) &+ sign &* other.units(atScale: common), scale: common)
  }

  func multiplied(by other: SmallDecimal) -> SmallDecimal? {
    SmallDecimal(units: Int128(units) &* Int128(other.units), scale: scale + other.scale)
  }

  /// Gives its stored text to the body. A zero byte follows it.
  @inline(__always)
  private func withText<Result>(_ body: (UnsafeBufferPointer<UInt8>) -> Result) -> Result {
    withUnsafeTemporaryAllocation(of: UInt8.self, capacity: 24) { buffer in
      var (start, rest, written) = (buffer.count, units.magnitude, 0)
      func prepend(_ byte: UInt8) {
        start -= 1
        buffer[start] = byte
      }
      prepend(0)
      while rest > 0 || written <= scale {
        if written == scale, scale > 0 { prepend(UInt8(ascii: ".")) }
        prepend(UInt8(ascii: "0") &+ UInt8(truncatingIfNeeded: rest % 10))
        (rest, written) = (rest / 10, written + 1)
      }
      if units < 0 { prepend(UInt8(ascii: "-")) }
      return body(UnsafeBufferPointer(rebasing: buffer[start..<(buffer.count - 1)]))
    }
  }

  var text: String { withText { String(decoding: $0, as: UTF8.self) } }

  /// Makes it the result of a function's call. With the zero byte, SQLite need not copy it again for the next function.
  func setResult(of context: OpaquePointer?) {
    withText {
      sqlite3_result_text(
        context, UnsafeRawPointer($0.baseAddress)?.assumingMemoryBound(to: CChar.self), -1, sqliteTransient)
    }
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
