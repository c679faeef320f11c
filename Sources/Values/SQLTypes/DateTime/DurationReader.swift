/// Parses ISO 8601 durations (4.4.3): `P1Y2M3DT4H5M6S`, and the alternative forms `P0001-02-03T04:05:06` and
/// `P00010203T040506`.
struct DurationReader {
  private var scanner: ByteScanner
  private var sum = IntervalSum()
  private var hasField = false

  static func read(_ text: String) throws(DateTimeFailure) -> IntervalSum {
    var reader = DurationReader(scanner: ByteScanner(text))
    guard reader.scanner.accept(0x50), !reader.scanner.isAtEnd else { throw .badFormat }
    if try !reader.readDate() { try reader.readTime() }
    return reader.sum
  }

  private init(scanner: ByteScanner) { self.scanner = scanner }

  private struct Number {
    var whole: Int
    var fraction: Double
    /// The number of digits before the point.
    var width: Int
  }

  private mutating func number() throws(DateTimeFailure) -> Number {
    let start = scanner.index
    _ = scanner.accept(0x2d)
    let width = scanner.digits().count
    let fractionWidth = scanner.accept(0x2e) ? scanner.digits().count : 0
    guard width + fractionWidth > 0 else { throw .badFormat }
    if scanner.peek == 0x65 || scanner.peek == 0x45 {
      scanner.advance()
      if scanner.exponent() == nil { throw .badFormat }
    }
    let text = String(decoding: scanner.bytes[start..<scanner.index], as: UTF8.self)
    guard let value = Double(text), value.isFinite else { throw .badFormat }
    guard abs(value) <= 1e15 else { throw .fieldOverflow }
    let whole = value.rounded(.towardZero)
    return Number(whole: Int(whole), fraction: value - whole, width: width)
  }

  /// Parses up to `T`; returns true if the text ends before it.
  private mutating func readDate() throws(DateTimeFailure) -> Bool {
    while !scanner.isAtEnd {
      if scanner.accept(0x54) { return false }
      let number = try number()
      let unit = scanner.peek
      scanner.advance()
      switch unit {
      case 0x59: try sum.add(number.whole, number.fraction, .year)
      case 0x4d: try sum.add(number.whole, number.fraction, .month)
      case 0x57: try sum.add(number.whole, number.fraction, .week)
      case 0x44: try sum.add(number.whole, number.fraction, .day)
      case nil, 0x54:
        if number.width == 8, !hasField {
          try sum.add(number.whole / 10_000, 0, .year)
          try sum.add(number.whole / 100 % 100, 0, .month)
          try sum.add(number.whole % 100, number.fraction, .day)
        } else {
          if hasField { throw .badFormat }
          try sum.add(number.whole, number.fraction, .year)
        }
        return unit == nil
      case 0x2d: return try readParts(number, [.year, .month, .day], separator: 0x2d)
      default: throw .badFormat
      }
      hasField = true
    }
    return true
  }

  private mutating func readTime() throws(DateTimeFailure) {
    hasField = false
    while !scanner.isAtEnd {
      if scanner.accept(0x54) {
        hasField = false
        continue
      }
      let number = try number()
      let unit = scanner.peek
      scanner.advance()
      switch unit {
      case 0x48: try sum.add(number.whole, number.fraction, .hour)
      case 0x4d: try sum.add(number.whole, number.fraction, .minute)
      case 0x53: try sum.add(number.whole, number.fraction, .second)
      case nil:
        if number.width == 6, !hasField {
          try sum.add(number.whole / 10_000, 0, .hour)
          try sum.add(number.whole / 100 % 100, 0, .minute)
          try sum.add(number.whole % 100, number.fraction, .second)
        } else {
          if hasField { throw .badFormat }
          try sum.add(number.whole, number.fraction, .hour)
        }
      case 0x3a: _ = try readParts(number, [.hour, .minute, .second], separator: 0x3a)
      default: throw .badFormat
      }
      hasField = true
    }
  }

  /// `0001-02-03` or `04:05:06`, after the first number; returns true at the end of the text.
  private mutating func readParts(
    _ first: Number, _ units: [IntervalUnit], separator: UInt8
  ) throws(DateTimeFailure) -> Bool {
    if hasField { throw .badFormat }
    try sum.add(first.whole, first.fraction, units[0])
    for (place, unit) in units.enumerated().dropFirst() {
      let number = try number()
      try sum.add(number.whole, number.fraction, unit)
      if scanner.isAtEnd { return true }
      if separator == 0x2d, scanner.accept(0x54) { return false }
      guard place < units.count - 1, scanner.accept(separator) else { throw .badFormat }
    }
    return false
  }
}
