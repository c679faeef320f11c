/// A range between two bounds, or an empty one.
package struct RangeValue: Sendable, Hashable {
  package struct Bound: Sendable, Hashable {
    /// nil: there is no bound.
    package var value: StoredValue?
    package var isInclusive: Bool
    package init(_ value: StoredValue?, isInclusive: Bool) {
      self.value = value
      self.isInclusive = value != nil && isInclusive
    }
  }

  package var lower: Bound
  package var upper: Bound
  package var isEmpty = false

  package static let empty = RangeValue(
    lower: Bound(nil, isInclusive: false), upper: Bound(nil, isInclusive: false), isEmpty: true)

  package init(lower: Bound, upper: Bound, isEmpty: Bool = false) {
    self.lower = lower
    self.upper = upper
    self.isEmpty = isEmpty
  }

  /// Compares the positions of two bounds. A lower bound that excludes its value is above it, an upper one below it.
  package static func compare(_ left: Bound, isLower: Bool, _ right: Bound, isLower otherIsLower: Bool) -> Int {
    guard let first = left.value, let second = right.value else {
      let ranks = (rank(left, isLower), rank(right, otherIsLower))
      return ranks.0 < ranks.1 ? -1 : ranks.0 > ranks.1 ? 1 : 0
    }
    let order = RangeKey.compare(first, second)
    if order != 0 { return order }
    let sides = (side(left, isLower), side(right, otherIsLower))
    return sides.0 < sides.1 ? -1 : sides.0 > sides.1 ? 1 : 0
  }

  private static func rank(_ bound: Bound, _ isLower: Bool) -> Int { bound.value != nil ? 0 : isLower ? -1 : 1 }
  private static func side(_ bound: Bound, _ isLower: Bool) -> Int { bound.isInclusive ? 0 : isLower ? 1 : -1 }

  // MARK: Relations

  package func contains(_ other: RangeValue) -> Bool {
    if other.isEmpty { return true }
    if isEmpty { return false }
    return Self.compare(lower, isLower: true, other.lower, isLower: true) <= 0
      && Self.compare(upper, isLower: false, other.upper, isLower: false) >= 0
  }

  package func contains(_ value: StoredValue) -> Bool {
    let bound = Bound(value, isInclusive: true)
    return contains(RangeValue(lower: bound, upper: bound))
  }

  package func overlaps(_ other: RangeValue) -> Bool {
    !isEmpty && !other.isEmpty && !isBefore(other) && !other.isBefore(self)
  }

  /// Whether it ends before the other one begins.
  package func isBefore(_ other: RangeValue) -> Bool {
    !isEmpty && !other.isEmpty && Self.compare(upper, isLower: false, other.lower, isLower: true) < 0
  }

  /// Whether nothing lies between them, and they do not overlap.
  package func isAdjacent(to other: RangeValue) -> Bool {
    func meet(_ upper: Bound, _ lower: Bound) -> Bool {
      guard let one = upper.value, let two = lower.value else { return false }
      return RangeKey.compare(one, two) == 0 && upper.isInclusive != lower.isInclusive
    }
    return !isEmpty && !other.isEmpty && (meet(upper, other.lower) || meet(other.upper, lower))
  }

  package func intersection(_ other: RangeValue) -> RangeValue {
    guard overlaps(other) else { return .empty }
    return RangeValue(
      lower: Self.compare(lower, isLower: true, other.lower, isLower: true) >= 0 ? lower : other.lower,
      upper: Self.compare(upper, isLower: false, other.upper, isLower: false) <= 0 ? upper : other.upper)
  }

  /// The smallest range with both.
  package func merged(_ other: RangeValue) -> RangeValue {
    if isEmpty { return other }
    if other.isEmpty { return self }
    return RangeValue(
      lower: Self.compare(lower, isLower: true, other.lower, isLower: true) <= 0 ? lower : other.lower,
      upper: Self.compare(upper, isLower: false, other.upper, isLower: false) >= 0 ? upper : other.upper)
  }

  /// What is left without the other one.
  /// - Throws: 22000 if these are two ranges.
  package func minus(_ other: RangeValue) throws(SQLError) -> RangeValue {
    guard overlaps(other) else { return self }
    let begins = Self.compare(lower, isLower: true, other.lower, isLower: true) < 0
    let ends = Self.compare(upper, isLower: false, other.upper, isLower: false) > 0
    switch (begins, ends) {
    case (true, true):
      throw SQLError(.dataException, "result of range difference would not be contiguous")
    case (true, false):
      return RangeValue(lower: lower, upper: Bound(other.lower.value, isInclusive: !other.lower.isInclusive))
    case (false, true):
      return RangeValue(lower: Bound(other.upper.value, isInclusive: !other.upper.isInclusive), upper: upper)
    case (false, false): return .empty
    }
  }

  // MARK: Stored form

  /// Bytes that sort like the ranges: an empty one first, then by lower and upper bound. At the end are the scales of
  /// numeric bounds, which do not matter to comparisons.
  package var stored: [UInt8] {
    if isEmpty { return [0] }
    var bytes: [UInt8] = [1]
    bytes += lower.value.map { [1] + RangeKey.encode($0) + [lower.isInclusive ? 0 : 1] } ?? [0]
    bytes += upper.value.map { [1] + RangeKey.encode($0) + [upper.isInclusive ? 1 : 0] } ?? [2]
    for case .text(let text)? in [lower.value, upper.value] {
      let scale = text.utf8.lastIndex(of: 0x2e).map { text.utf8.distance(from: $0, to: text.utf8.endIndex) - 1 } ?? 0
      bytes += [UInt8(truncatingIfNeeded: scale >> 8), UInt8(truncatingIfNeeded: scale)]
    }
    return bytes
  }

  /// A stored numrange without the scales of its bounds, so that equal ranges have equal bytes.
  package var numericKey: [UInt8] {
    let scales = [lower.value, upper.value].count { $0 != nil }
    return stored.dropLast(isEmpty ? 0 : 2 * scales)
  }

  package init?(stored bytes: [UInt8]) {
    guard bytes.first == 1 else {
      guard bytes == [0] else { return nil }
      self = .empty
      return
    }
    var rest = bytes.dropFirst()
    func bound(inclusive: UInt8) -> Bound? {
      guard rest.popFirst() == 1 else { return Bound(nil, isInclusive: false) }
      guard let value = RangeKey.decode(&rest), let side = rest.popFirst() else { return nil }
      return Bound(value, isInclusive: side == inclusive)
    }
    guard var lower = bound(inclusive: 0), var upper = bound(inclusive: 1) else { return nil }
    func scaled(_ value: StoredValue?) -> StoredValue? {
      guard case .text(let text)? = value, rest.count >= 2 else { return value }
      let scale = Int(rest.removeFirst()) << 8 | Int(rest.removeFirst())
      guard let number = try? NumericValue(stored: text), number.isFinite, number.scale < scale else { return value }
      return .text(
        NumericValue(
          isNegative: number.isNegative, magnitude: number.magnitude.scaledUp(by: scale - number.scale), scale: scale
        ).text)
    }
    lower.value = scaled(lower.value)
    upper.value = scaled(upper.value)
    self.init(lower: lower, upper: upper)
  }
}

/// Values of ranges as bytes that sort like them: integers of any kind, numeric, floats and bytes.
enum RangeKey {
  static func compare(_ left: StoredValue, _ right: StoredValue) -> Int {
    switch left {
    case .text: ValueOrder.compare(left, right, as: .numeric)
    case .real: ValueOrder.compare(left, right, as: .float8)
    case .blob: ValueOrder.compare(left, right, as: .bytea)
    default: ValueOrder.compare(left, right, as: .int8)
    }
  }

  static func encode(_ value: StoredValue) -> [UInt8] {
    switch value {
    case .integer(let integer):
      let bits = UInt64(bitPattern: integer) ^ (1 << 63)
      return [9] + BinaryFormat.bigEndian(bits)
    case .text(let text): return encode((try? NumericValue(stored: text)) ?? .notANumber)
    case .real(let real):
      // Adding zero turns -0 into 0.
      let bits = (real + 0).bitPattern
      return [8] + BinaryFormat.bigEndian(real < 0 ? ~bits : bits | 1 << 63)
    // A zero is followed by 1 within the bytes, and by 0 at their end.
    case .blob(let bytes): return [10] + bytes.flatMap { $0 == 0 ? [0, 1] : [$0] } + [0, 0]
    case .null: return []
    }
  }

  /// The sign's rank, the power of ten of the first digit, the digits without zeros at either end, and an end mark. All
  /// but the rank are inverted for negative numbers.
  private static func encode(_ value: NumericValue) -> [UInt8] {
    switch value.kind {
    case .negativeInfinity: return [0]
    case .positiveInfinity: return [4]
    case .notANumber: return [5]
    case .finite: break
    }
    if value.isZero { return [2] }
    var digits = value.magnitude.digits
    let exponent = digits.count - value.scale
    while digits.last == 0x30 { digits.removeLast() }
    let bytes = BinaryFormat.bigEndian(UInt32(exponent + (1 << 30))) + digits.map { $0 - 0x2f } + [0]
    return value.isNegative ? [1] + bytes.map { ~$0 } : [3] + bytes
  }

  static func decode(_ rest: inout ArraySlice<UInt8>) -> StoredValue? {
    switch rest.popFirst() {
    case let rank where rank == 8 || rank == 9:
      guard rest.count >= 8 else { return nil }
      let bits = rest.prefix(8).reduce(UInt64(0)) { $0 << 8 | UInt64($1) }
      rest = rest.dropFirst(8)
      if rank == 9 { return .integer(Int64(bitPattern: bits ^ (1 << 63))) }
      return .real(Double(bitPattern: bits >> 63 == 1 ? bits ^ (1 << 63) : ~bits))
    case 10:
      var bytes: [UInt8] = []
      while let byte = rest.popFirst(), byte != 0 || rest.popFirst() == 1 { bytes.append(byte) }
      return .blob(bytes)
    case 0: return .text("-Infinity")
    case 2: return .text("0")
    case 4: return .text("Infinity")
    case 5: return .text("NaN")
    case let rank where rank == 1 || rank == 3:
      let flip: UInt8 = rank == 1 ? 0xff : 0
      guard rest.count >= 4 else { return nil }
      let power = rest.prefix(4).reduce(UInt32(0)) { $0 << 8 | UInt32($1 ^ flip) }
      rest = rest.dropFirst(4)
      var digits: [UInt8] = []
      while let byte = rest.popFirst(), byte ^ flip != 0 { digits.append((byte ^ flip) &+ 0x2f) }
      let exponent = Int(power) - (1 << 30)
      guard abs(exponent) <= NumericValue.maximumIntegerDigits, digits.allSatisfy(isDigit) else { return nil }
      let magnitude = DecimalMagnitude(digits: digits)
      let scale = digits.count - exponent
      let number =
        scale >= 0
        ? NumericValue(isNegative: rank == 1, magnitude: magnitude, scale: scale)
        : NumericValue(isNegative: rank == 1, magnitude: magnitude.scaledUp(by: -scale), scale: 0)
      return .text(number.text)
    default: return nil
    }
  }
}
