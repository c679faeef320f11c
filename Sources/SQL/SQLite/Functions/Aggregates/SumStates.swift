import SQLTypes

/// `sum` of integers: bigint for the small ones, numeric (wide) for bigint.
final class IntegerSum: AggregateState {
  private let isWide: Bool
  private let emptyIsZero: Bool
  private var sum: Int128 = 0
  private var count = 0

  init(isWide: Bool, emptyIsZero: Bool) {
    self.isWide = isWide
    self.emptyIsZero = emptyIsZero
  }

  func step(_ arguments: SQLiteArguments) {
    if arguments.isNull(0) { return }
    sum += Int128(arguments.integer(0))
    count += 1
  }

  func inverse(_ arguments: SQLiteArguments) {
    if arguments.isNull(0) { return }
    sum -= Int128(arguments.integer(0))
    count -= 1
  }

  func value() throws(SQLError) -> StoredValue {
    if count == 0, !emptyIsZero { return .null }
    if isWide { return .text(String(sum)) }
    guard let narrow = Int64(exactly: sum) else { throw IntegerWidth.int8.outOfRange }
    return .integer(narrow)
  }
}

/// A sum of numerics from which values can be removed. NaN and infinities are counted separately.
struct NumericTotal {
  private(set) var count = 0
  private var sum = NumericValue.zero
  private var nans = 0
  private var infinities = 0
  private var negativeInfinities = 0

  /// The part of the sum that came from small values, in units of 10^-scale; nil if none has.
  private var small: (units: Int128, scale: Int)?
  /// Whether anything else has been added.
  private var hasLarge = false
  /// How many values have each scale, besides the latest run of values with one scale.
  private var scales: [Int: Int] = [:]
  private var run = (scale: 0, count: 0)

  private mutating func note(scale: Int, sign: Int) {
    if scale != run.scale {
      if run.count != 0 { scales[run.scale, default: 0] += run.count }
      run = (scale, 0)
    }
    run.count += sign
  }

  /// The largest scale of the values that are left, if values of several scales have come.
  var scale: Int? {
    scales.isEmpty ? nil : scales.merging([run.scale: run.count], uniquingKeysWith: +).filter { $1 > 0 }.keys.max()
  }

  /// Adds a numeric or the value of a formula, unless it is NULL.
  mutating func add(_ arguments: SQLiteArguments, sign: Int) throws(SQLError) {
    if let value = arguments.smallValue { return try add(value, sign: sign) }
    if !arguments.hasNull { try add(arguments.numericValue, sign: sign) }
  }

  mutating func add(_ value: SmallDecimal, sign: Int) throws(SQLError) {
    note(scale: value.scale, sign: sign)
    let scale = max(value.scale, small?.scale ?? 0)
    try add(units: value.units(atScale: scale), scale: scale, sign: sign)
  }

  /// Adds `units` / 10^`scale`, of at most 36 digits.
  mutating func add(units: Int128, scale: Int, sign: Int) throws(SQLError) {
    if let present = small, present.scale != scale || present.units.magnitude >> 126 != 0 {
      sum = try finite
      (small, hasLarge) = (nil, true)
    }
    count += sign
    small = ((small?.units ?? 0) + (sign > 0 ? units : -units), scale)
  }

  private var finite: NumericValue {
    get throws(SQLError) {
      guard let small else { return sum }
      let digits = String(small.units.magnitude)
      let padded = String(repeating: "0", count: max(0, small.scale + 1 - digits.count)) + digits
      let fraction = small.scale > 0 ? ".\(padded.suffix(small.scale))" : ""
      return try sum.adding(
        NumericValue(stored: "\(small.units < 0 ? "-" : "")\(padded.dropLast(small.scale))\(fraction)"))
    }
  }

  mutating func add(_ value: NumericValue, sign: Int) throws(SQLError) {
    (count, hasLarge) = (count + sign, true)
    switch value.kind {
    case .notANumber: nans += sign
    case .positiveInfinity: infinities += sign
    case .negativeInfinity: negativeInfinities += sign
    case .finite:
      note(scale: value.scale, sign: sign)
      sum = sign > 0 ? try sum.adding(value) : try sum.subtracting(value)
    }
  }

  /// The total in stored form.
  var text: String {
    get throws(SQLError) {
      guard !hasLarge, let small, let value = SmallDecimal(units: small.units, scale: small.scale) else {
        return try total.text
      }
      return value.text
    }
  }

  var total: NumericValue {
    get throws(SQLError) {
      if nans > 0 || (infinities > 0 && negativeInfinities > 0) { return .notANumber }
      return infinities > 0 ? .infinity : negativeInfinities > 0 ? .negativeInfinity : try finite
    }
  }
}

/// `sum` of numerics.
final class NumericSum: AggregateState {
  private var state = NumericTotal()

  func step(_ arguments: SQLiteArguments) throws(SQLError) {
    try state.add(arguments, sign: 1)
  }

  func inverse(_ arguments: SQLiteArguments) throws(SQLError) {
    try state.add(arguments, sign: -1)
  }

  func value() throws(SQLError) -> StoredValue {
    guard state.count > 0 else { return .null }
    let text = try state.text
    guard let scale = state.scale, let point = text.utf8.firstIndex(of: UInt8(ascii: ".")) else { return .text(text) }
    // Values that have left the window's frame leave zeros behind.
    return .text(String(text[..<point] + text[point...].prefix(scale == 0 ? 0 : scale + 1)))
  }
}

/// `sum` of floats, added in order like PostgreSQL. Once a row leaves a window frame, an exact expansion is used
/// (Shewchuk, Adaptive Precision Floating-Point Arithmetic, 1997), from which values can be removed.
final class FloatSum: AggregateState {
  private let narrow: (Double) -> Double
  private var sum = 0.0
  private var count = 0
  private var exact = ExactFloatSum()
  private var isMoving = false

  init(_ narrow: @escaping (Double) -> Double) { self.narrow = narrow }

  func step(_ arguments: SQLiteArguments) throws(SQLError) {
    if arguments.isNull(0) { return }
    let value = arguments.double(0)
    let next = narrow(count == 0 ? value : sum + value)
    if next.isInfinite, sum.isFinite, value.isFinite { throw FloatFunctions.overflow }
    sum = next
    count += 1
    exact.add(value, sign: 1)
  }

  func inverse(_ arguments: SQLiteArguments) {
    if arguments.isNull(0) { return }
    exact.add(arguments.double(0), sign: -1)
    count -= 1
    isMoving = true
  }

  func value() -> StoredValue { count == 0 ? .null : .float(isMoving ? narrow(exact.total) : sum) }
}

/// An exact sum of doubles, as a list of non-overlapping parts.
struct ExactFloatSum {
  private var parts: [Double] = []
  private var nans = 0
  private var infinities = 0
  private var negativeInfinities = 0

  mutating func add(_ value: Double, sign: Int) {
    guard value.isFinite else {
      if value.isNaN { nans += sign } else if value > 0 { infinities += sign } else { negativeInfinities += sign }
      return
    }
    var x = sign > 0 ? value : -value
    var kept = 0
    for place in parts.indices {
      let part = parts[place]
      let (big, small) = abs(x) >= abs(part) ? (x, part) : (part, x)
      let high = big + small
      let low = small - (high - big)
      if low != 0 {
        parts[kept] = low
        kept += 1
      }
      x = high
    }
    parts.removeLast(parts.count - kept)
    parts.append(x)
  }

  var total: Double {
    if nans > 0 || (infinities > 0 && negativeInfinities > 0) { return .nan }
    if infinities > 0 { return .infinity }
    if negativeInfinities > 0 { return -.infinity }
    return parts.reduce(0, +)
  }
}

/// `sum` and `avg` of intervals.
final class IntervalSum: AggregateState {
  private let isAverage: Bool
  private var sum = IntervalValue()
  private var count = 0

  init(isAverage: Bool) { self.isAverage = isAverage }

  func step(_ arguments: SQLiteArguments) throws(SQLError) {
    if arguments.isNull(0) { return }
    sum = try sum.adding(arguments.interval(0))
    count += 1
  }

  func inverse(_ arguments: SQLiteArguments) throws(SQLError) {
    if arguments.isNull(0) { return }
    sum = try sum.subtracting(arguments.interval(0))
    count -= 1
  }

  func value() throws(SQLError) -> StoredValue {
    if count == 0 { return .null }
    return .interval(isAverage ? try sum.divided(by: Double(count)) : sum)
  }
}

/// `bit_and`, `bit_or`, `bit_xor`. Counts how many values have each bit set.
final class BitCounts: AggregateState {
  private var bits = [Int](repeating: 0, count: 64)
  private var count = 0
  private let isSet: (Int, Int) -> Bool

  init(_ isSet: @escaping (Int, Int) -> Bool) { self.isSet = isSet }

  func step(_ arguments: SQLiteArguments) { add(arguments, 1) }

  func inverse(_ arguments: SQLiteArguments) { add(arguments, -1) }

  private func add(_ arguments: SQLiteArguments, _ sign: Int) {
    if arguments.isNull(0) { return }
    count += sign
    let value = UInt64(bitPattern: arguments.integer(0))
    for place in 0..<64 where value >> UInt64(place) & 1 == 1 { bits[place] += sign }
  }

  func value() -> StoredValue {
    if count == 0 { return .null }
    var result: UInt64 = 0
    for place in 0..<64 where isSet(bits[place], count) { result |= 1 << UInt64(place) }
    return .integer(Int64(bitPattern: result))
  }
}
