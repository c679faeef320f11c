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
  /// See `DateRules.commonYearZero`.
  var hasCommonYearZero = false

  package static let second = CivilCalendar.microsecondsPerSecond
  package static let dayLength = CivilCalendar.microsecondsPerDay
  /// The timestamps of the years 0 to 9999.
  static let range =
    CivilCalendar.days(year: 0, month: 1, day: 1) * dayLength...CivilCalendar.days(year: 10000, month: 1, day: 1)
    * dayLength - 1
  /// The instants that MariaDB's TIMESTAMP can hold, from 1970 to 2038.
  static let instants =
    1 - CivilCalendar.unixEpochMicroseconds..<(1 << 31) * second - CivilCalendar.unixEpochMicroseconds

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

  /// The date with which a text begins; see `WrittenDate`.
  package init?(_ text: String) {
    guard let moment = WrittenDate(text)?.moment else { return nil }
    self = moment
  }

  package var isZero: Bool { month == 0 }
  package var days: Int64 {
    isZero ? CivilCalendar.dateNegativeInfinity : CivilCalendar.days(year: year, month: month, day: day)
  }
  package var timestamp: Int64 { isZero ? .min : days * Self.dayLength + time }

  /// The stored day of `0000-02-29`, which only PostgreSQL's calendar has.
  static let leapDayOfYearZero = CivilCalendar.days(year: 0, month: 2, day: 29)

  /// The date in the calendar of these rules. A stored `0000-02-29` stays a valid day.
  func following(_ rules: DateRules) -> MySQLMoment {
    var moment = self
    moment.hasCommonYearZero = rules.contains(.commonYearZero) && (year, month, day) != (0, 2, 29)
    return moment
  }

  /// A day's number for differences and weekdays. Without the leap day, all earlier days move up by one.
  func countedDays(year: Int, month: Int, day: Int) -> Int64 {
    CivilCalendar.days(year: year, month: month, day: day) + (hasCommonYearZero && (year, month) < (0, 3) ? 1 : 0)
  }
  var countedDays: Int64 { countedDays(year: year, month: month, day: day) }
  var countedTimestamp: Int64 { countedDays * Self.dayLength + time }
  var dayOfYear: Int64 { countedDays - countedDays(year: year, month: 1, day: 1) + 1 }
  var monthLength: Int {
    hasCommonYearZero && (year, month) == (0, 2) ? 28 : CivilCalendar.length(ofMonth: month, year: year)
  }
  var lastOfMonth: Int64 { CivilCalendar.days(year: year, month: month, day: monthLength) }

  package var dateText: String { "\(padded(year, 4))-\(padded(month))-\(padded(day))" }

  /// - Parameter digits: of the second's fraction; nil: six if there is one.
  package func text(digits: Int?) -> String { dateText + " " + MySQLTime.text(time, digits: digits) }
}

/// MySQL's TIME in microseconds: a time of day, or a duration of up to 838 hours.
package enum MySQLTime {
  package static let limit = 839 * 3600 * MySQLMoment.second - 1

  /// Reads `[-][days ]h:m[:s][.f]`, `hhmmss`, or the time of a date.
  package static func read(_ text: String) -> Int64? { scan(text)?.time }

  /// The same, and whether something else follows.
  static func scan(_ text: String) -> (time: Int64, isTruncated: Bool)? {
    var rest = Array(text.utf8).drop(while: isBlank)
    let leading = rest.prefix(while: isDigit).count
    if rest.count >= 12, leading <= 4 || leading >= 8, let date = WrittenDate(text), date.isTimeApart {
      return date.moment.map { ($0.time, date.isTruncated) }
    }
    let sign: Int64 = rest.first == 0x2d ? -1 : 1
    if sign < 0 { rest.removeFirst() }
    func takeField(after mark: Unicode.Scalar) -> Int64? {
      var next = mark == " " ? rest.drop(while: isBlank) : rest.dropFirst()
      guard rest.first == UInt8(ascii: mark), next.first.map(isDigit) == true else { return nil }
      defer { rest = next }
      return min(number(next.takeDigits()), 9_999_999)
    }
    let first = rest.takeDigits()
    guard (1...7).contains(first.count) else { return nil }
    var numbers = [number(first)]
    let hours = takeField(after: " ")
    if let hours { numbers = [numbers[0] * 24 + hours] }
    while numbers.count < 3, let field = takeField(after: ":") { numbers.append(field) }
    if numbers.count == 1, hours == nil { numbers = [numbers[0] / 10000, numbers[0] / 100 % 100, numbers[0] % 100] }
    numbers += [0, 0]
    guard numbers[1] < 60, numbers[2] < 60 else { return nil }
    let time = (numbers[0] * 3600 + numbers[1] * 60 + numbers[2]) * MySQLMoment.second + rest.takeFraction()
    return (sign * time, !rest.allSatisfy(isBlank))
  }

  package static func text(_ time: Int64, digits: Int?) -> String {
    let (seconds, rest) = time.magnitude.quotientAndRemainder(dividingBy: 1_000_000)
    let count = digits ?? (rest == 0 ? 0 : 6)
    return "\(time < 0 ? "-" : "")\(padded(seconds / 3600)):\(padded(seconds / 60 % 60)):\(padded(seconds % 60))"
      + (count > 0 ? "." + padded(rest, 6).prefix(count) : "")
  }

  static func clamped(_ time: Int64) -> Int64 { min(max(time, -limit), limit) }
}

package func isDigit(_ byte: UInt8) -> Bool { byte &- 0x30 < 10 }

func padded(_ number: some BinaryInteger, _ width: Int = 2) -> String {
  let text = String(number)
  return String(repeating: "0", count: max(0, width - text.utf8.count)) + text
}

/// The value of the first 18 digits.
func number(_ digits: ArraySlice<UInt8>) -> Int64 { digits.prefix(18).reduce(0) { $0 * 10 + Int64($1 - 0x30) } }

/// The microseconds of the digits behind a point.
func fraction(_ digits: ArraySlice<UInt8>) -> Int64 { number((digits + repeatElement(0x30, count: 6)).prefix(6)) }
