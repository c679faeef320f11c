/// A double as a text for a column that is too narrow for all its digits.
struct NarrowDouble {
  private let sign: String
  /// The exact value is 0.`digits` times ten to the power of `point`.
  private var digits: [Int]
  private var point: Int

  /// The nearest number that has at most `width` characters; nil if there is none.
  ///
  /// - Parameter precision: the most digits that the value's type shows.
  static func text(_ value: Double, width: Int, precision: Int) -> String? {
    guard value.isNormal, case let exact = NarrowDouble(value) else { return nil }
    let candidates = (1...precision).reversed().map(exact.rounded)
    let scientific = candidates.lazy.map(\.scientific).first { $0.utf8.count <= width }
    guard exact.point >= -2, exact.sign.utf8.count + exact.point <= width else { return scientific }
    let fixed = (0...precision).reversed().lazy.filter { $0 >= min(exact.point, precision) }.map {
      exact.rounded(to: $0).fixed
    }
    return fixed.first { $0.utf8.count <= width && ($0 != exact.sign + "0" || exact.point == 0) }
      ?? (exact.point < 0 ? scientific : nil)
  }

  private init(_ value: Double) {
    let power = Int(value.exponent) - Double.significandBitCount
    var reversed = String(value.significandBitPattern | 1 << Double.significandBitCount).utf8.reversed().map {
      Int($0) - 48
    }
    for _ in 0..<abs(power) {
      var carry = 0
      for place in reversed.indices {
        (carry, reversed[place]) = (reversed[place] * (power < 0 ? 5 : 2) + carry).quotientAndRemainder(dividingBy: 10)
      }
      if carry > 0 { reversed.append(carry) }
    }
    (sign, digits, point) = (value < 0 ? "-" : "", reversed.reversed(), reversed.count + min(0, power))
  }

  /// A tie goes to the even digit.
  private func rounded(to count: Int) -> NarrowDouble {
    var result = self
    result.digits = Array(digits.prefix(count))
    let (next, hasMore) = (digits.dropFirst(count).first ?? 0, digits.dropFirst(count + 1).contains { $0 > 0 })
    if next > 5 || next == 5 && (hasMore || (result.digits.last ?? 0) % 2 == 1) {
      while result.digits.last == 9 { result.digits.removeLast() }
      if result.digits.isEmpty { result.point += 1 }
      result.digits.append((result.digits.popLast() ?? 0) + 1)
    }
    while result.digits.last == 0 { result.digits.removeLast() }
    return result
  }

  private func text(pointAt point: Int) -> String {
    guard !digits.isEmpty else { return sign + "0" }
    let all =
      String(repeating: "0", count: max(0, 1 - point)) + digits.map(String.init).joined()
      + String(repeating: "0", count: max(0, point - digits.count))
    let fraction = all.dropFirst(max(1, point))
    return "\(sign)\(all.prefix(max(1, point)))\(fraction.isEmpty ? "" : ".")\(fraction)"
  }

  private var fixed: String { text(pointAt: point) }
  private var scientific: String { text(pointAt: 1) + "e\(point - 1)" }
}
