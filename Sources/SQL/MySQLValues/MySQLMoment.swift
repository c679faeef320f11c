import SQLTypes

/// A date with a time of day, as MySQL reads and writes it. The zero date is stored as `-infinity`.
package struct MySQLMoment: Sendable, Equatable {
  package var year = 0
  package var month = 0
  package var day = 0
  /// Microseconds since midnight.
  package var time: Int64 = 0
  /// Whether the text that it was read from had a time.
  package var hasTime = false

  package static let second = CivilCalendar.microsecondsPerSecond
  package static let dayLength = CivilCalendar.microsecondsPerDay
  /// The timestamps of the years 0 to 9999.
  static let range =
    CivilCalendar.days(year: 0, month: 1, day: 1) * dayLength...CivilCalendar.days(year: 10000, month: 1, day: 1)
    * dayLength - 1

  package init(timestamp: Int64) {
    guard timestamp != .min else { return }
    let (days, time) = CivilCalendar.split(min(max(timestamp, Self.range.lowerBound), Self.range.upperBound))
    (year, month, day) = CivilCalendar.date(days: days)
    self.time = time
  }

  /// nil if there is no such day.
  package init?(year: Int, month: Int, day: Int, time: Int64 = 0) {
    (self.year, self.month, self.day, self.time) = (year, month, day, time)
    guard (0..<Self.dayLength).contains(time) else { return nil }
    if year == 0, month == 0, day == 0 { return }
    guard (0...9999).contains(year), (1...12).contains(month),
      (1...CivilCalendar.length(ofMonth: month, year: year)).contains(day)
    else { return nil }
  }

  /// Reads `2024-02-29 13:05:00.5` with any punctuation, and `20240229130500`; years may have two digits.
  package init?(_ text: String) {
    let bytes = Array(text.utf8.drop { $0 == 0x20 })
    guard bytes.first.map(isDigit) == true, !bytes.contains(where: { (0x61...0x7a).contains($0 | 0x20) && $0 != 0x54 })
    else { return nil }
    var fields = bytes.split { !isDigit($0) }
    if fields[0].count > 4 {
      let first = fields[0]
      guard [6, 8, 10, 12, 14].contains(first.count) else { return nil }
      let yearDigits = first.count == 8 || first.count == 14 ? 4 : 2
      fields[0...0] = ArraySlice(
        [first.prefix(yearDigits)] + stride(from: yearDigits, to: first.count, by: 2).map { first[$0..<$0 + 2] })
    }
    guard (3...7).contains(fields.count), fields.prefix(6).allSatisfy({ $0.count <= 4 }) else { return nil }
    let numbers = (fields.prefix(6).map(number) + [0, 0, 0]).map { Int($0) }
    guard numbers[4] < 60, numbers[5] < 60 else { return nil }
    var year = numbers[0]
    if fields[0].count == 2, numbers[1] > 0 { year += year < 70 ? 2000 : 1900 }
    let seconds = Int64(numbers[3] * 3600 + numbers[4] * 60 + numbers[5])
    self.init(
      year: year, month: numbers[1], day: numbers[2],
      time: seconds * Self.second + (fields.count == 7 ? fraction(fields[6]) : 0))
    hasTime = fields.count > 3
  }

  package var isZero: Bool { month == 0 }
  package var days: Int64 {
    isZero ? CivilCalendar.dateNegativeInfinity : CivilCalendar.days(year: year, month: month, day: day)
  }
  package var timestamp: Int64 { isZero ? .min : days * Self.dayLength + time }

  package var dateText: String { "\(padded(year, 4))-\(padded(month))-\(padded(day))" }

  /// - Parameter digits: of the second's fraction; nil: six if there is one.
  package func text(digits: Int?) -> String { dateText + " " + MySQLTime.text(time, digits: digits) }
}

/// MySQL's TIME in microseconds: a time of day, or a duration of up to 838 hours.
package enum MySQLTime {
  package static let limit = 839 * 3600 * MySQLMoment.second - 1

  /// Reads `[-][days ]h:m[:s][.f]`, `hhmmss`, or the time of a date.
  package static func read(_ text: String) -> Int64? {
    var bytes = Array(text.utf8).drop { $0 == 0x20 }
    if bytes.count >= 12, bytes.dropFirst().contains(0x2d) || !bytes.prefix(12).contains(where: { !isDigit($0) }) {
      return MySQLMoment(text)?.time
    }
    let sign: Int64 = bytes.first == 0x2d ? -1 : 1
    if sign < 0 { bytes.removeFirst() }
    let whole = bytes.prefix { $0 != 0x2e }
    let fields = whole.split { $0 == 0x20 || $0 == 0x3a }
    guard (1...4).contains(fields.count), fields.allSatisfy({ $0.count <= 7 && $0.allSatisfy(isDigit) }) else {
      return nil
    }
    var numbers = fields.map(number)
    if numbers.count == 1 {
      numbers = [numbers[0] / 10000, numbers[0] / 100 % 100, numbers[0] % 100]
    } else if whole[fields[0].endIndex] == 0x20 {
      numbers[0...1] = [numbers[0] * 24 + numbers[1]]
    }
    numbers += [0, 0]
    guard numbers[1] < 60, numbers[2] < 60 else { return nil }
    let seconds = numbers[0] * 3600 + numbers[1] * 60 + numbers[2]
    return sign * (seconds * MySQLMoment.second + fraction(bytes[whole.endIndex...].dropFirst().prefix(while: isDigit)))
  }

  package static func text(_ time: Int64, digits: Int?) -> String {
    let (seconds, rest) = time.magnitude.quotientAndRemainder(dividingBy: 1_000_000)
    let count = digits ?? (rest == 0 ? 0 : 6)
    return "\(time < 0 ? "-" : "")\(padded(seconds / 3600)):\(padded(seconds / 60 % 60)):\(padded(seconds % 60))"
      + (count > 0 ? "." + padded(rest, 6).prefix(count) : "")
  }

  static func clamped(_ time: Int64) -> Int64 { min(max(time, -limit), limit) }
}

func isDigit(_ byte: UInt8) -> Bool { byte &- 0x30 < 10 }

func padded(_ number: some BinaryInteger, _ width: Int = 2) -> String {
  let text = String(number)
  return String(repeating: "0", count: max(0, width - text.utf8.count)) + text
}

/// The value of the first 18 digits.
func number(_ digits: ArraySlice<UInt8>) -> Int64 { digits.prefix(18).reduce(0) { $0 * 10 + Int64($1 - 0x30) } }

/// The microseconds of the digits behind a point.
func fraction(_ digits: ArraySlice<UInt8>) -> Int64 { number((digits + repeatElement(0x30, count: 6)).prefix(6)) }
