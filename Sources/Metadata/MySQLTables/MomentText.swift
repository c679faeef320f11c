import SQLTypes

/// Stored dates, timestamps and times as MySQL writes them. `-infinity` is the zero date, as in Kunlog's MySQL dialect.
enum MomentText {
  private static let dayLength = CivilCalendar.microsecondsPerDay
  private static let days =
    CivilCalendar.days(year: 0, month: 1, day: 1)...CivilCalendar.days(year: 9999, month: 12, day: 31)
  /// MySQL's year 0 is no leap year.
  private static let missingDay = CivilCalendar.days(year: 0, month: 2, day: 29)
  private static let longestTime = 839 * CivilCalendar.microsecondsPerHour - CivilCalendar.microsecondsPerSecond

  static func holds(date: Int64) -> Bool { date == CivilCalendar.dateNegativeInfinity || holds(day: date) }

  static func holds(timestamp: Int64) -> Bool {
    timestamp == .min
      || CivilCalendar.timestampRange.contains(timestamp) && holds(day: CivilCalendar.split(timestamp).days)
  }

  static func holds(time: Int64) -> Bool { time.magnitude <= longestTime }

  private static func holds(day: Int64) -> Bool { days.contains(day) && day != missingDay }

  static func append(date: Int64, to sql: inout [UInt8]) {
    let (year, month, day) = date == CivilCalendar.dateNegativeInfinity ? (0, 0, 0) : CivilCalendar.date(days: date)
    sql.append(digits: UInt64(year), width: 4)
    sql.append(ascii: "-")
    sql.append(digits: UInt64(month), width: 2)
    sql.append(ascii: "-")
    sql.append(digits: UInt64(day), width: 2)
  }

  static func append(timestamp: Int64, to sql: inout [UInt8]) {
    let (date, time) = timestamp == .min ? (CivilCalendar.dateNegativeInfinity, 0) : CivilCalendar.split(timestamp)
    append(date: date, to: &sql)
    sql.append(ascii: " ")
    append(time: time, to: &sql)
  }

  static func append(time: Int64, to sql: inout [UInt8]) {
    if time < 0 { sql.append(ascii: "-") }
    let (seconds, fraction) = time.magnitude.quotientAndRemainder(dividingBy: 1_000_000)
    sql.append(digits: seconds / 3600, width: 2)
    sql.append(ascii: ":")
    sql.append(digits: seconds / 60 % 60, width: 2)
    sql.append(ascii: ":")
    sql.append(digits: seconds % 60, width: 2)
    sql.append(ascii: ".")
    sql.append(digits: fraction, width: 6)
  }

  /// Reads `2024-02-29`.
  static func date(_ text: Slice<UnsafeRawBufferPointer>) -> Int64? {
    guard text.count == 10, let year = text.prefix(4).number, let month = text.dropFirst(5).prefix(2).number,
      let day = text.suffix(2).number
    else { return nil }
    if year + month + day == 0 { return CivilCalendar.dateNegativeInfinity }
    guard (1...12).contains(month), day >= 1, day <= CivilCalendar.length(ofMonth: Int(month), year: Int(year)) else {
      return nil
    }
    return CivilCalendar.days(year: Int(year), month: Int(month), day: Int(day))
  }

  /// Reads `2024-02-29 12:00:00.000000`.
  static func timestamp(_ text: Slice<UnsafeRawBufferPointer>) -> Int64? {
    guard text.count == 26, let date = date(text.prefix(10)), let time = time(text.suffix(15)) else { return nil }
    guard date == CivilCalendar.dateNegativeInfinity else { return date * dayLength + time }
    return time == 0 ? .min : nil
  }

  /// Reads `-838:59:59.000000`.
  static func time(_ text: Slice<UnsafeRawBufferPointer>) -> Int64? {
    let isNegative = text.first == UInt8(ascii: "-")
    guard (15...17).contains(text.count), let hours = text.dropFirst(isNegative ? 1 : 0).dropLast(13).number,
      let minutes = text.suffix(12).prefix(2).number, let seconds = text.suffix(9).prefix(2).number,
      let fraction = text.suffix(6).number
    else { return nil }
    let time = Int64(((hours * 60 + minutes) * 60 + seconds) * 1_000_000 + fraction)
    return isNegative ? -time : time
  }
}
