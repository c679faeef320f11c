import SQLTypes

/// What `DateReader` has found in a text, and the date and time that it stands for.
package struct DateFields {
  /// Names count from 1: Sunday, AM and AD are 1.
  enum Part {
    case year, month, day, dayOfYear, week, weekOfMonth, weekday, quarter, century, era, julianDay
    case hour, minute, second, millisecond, microsecond, secondOfDay, meridiem, zoneHour, zoneMinute
  }

  private let text: String
  /// As in PostgreSQL, 0 counts as absent.
  private var parts: [Part: Int] = [:]
  private var usesISOWeeks: Bool?
  var hasShortYear = false
  var is12Hour = false
  var roundingMicroseconds = 1
  /// nil if the text has no zone.
  var zoneSign: Int?

  init(text: String) { self.text = text }

  private subscript(part: Part) -> Int { parts[part] ?? 0 }
  private var overflow: SQLError { SQLError(.datetimeFieldOverflow, "date/time field value out of range: \"\(text)\"") }

  mutating func set(_ part: Part, to value: Int, by field: DateTimeTemplate.Field) throws(SQLError) {
    if [.year, .month, .day, .dayOfYear, .week, .weekOfMonth].contains(part) || ["d", "id"].contains(field.name) {
      let isISO = field.name.first == "i"
      guard usesISOWeeks != !isISO else {
        throw SQLError(
          .invalidDatetimeFormat, "invalid combination of date conventions",
          hint: "Do not mix Gregorian and ISO week date conventions in a formatting template.")
      }
      usesISOWeeks = isISO
    }
    try check(part, equals: value, by: field)
    if value != 0 { parts[part] = value }
  }

  func check(_ part: Part, equals value: Int, by field: DateTimeTemplate.Field) throws(SQLError) {
    guard parts[part] ?? value == value else {
      throw SQLError(.invalidDatetimeFormat, "conflicting values for \"\(field.written)\" field in formatting string")
    }
  }

  /// Microseconds since 2000-01-01 UTC. The zone applies if the text has none.
  package func instant(in zone: TimeZoneRule) throws(SQLError) -> Int64 {
    guard let wallClock = try CivilCalendar.timestamp(days: days(), microseconds: time()) else {
      throw SQLError(.datetimeFieldOverflow, "timestamp out of range")
    }
    guard let zoneSign else { return zone.instant(wallClock: wallClock) }
    return wallClock - Int64(zoneSign * (self[.zoneHour] * 60 + self[.zoneMinute]))
      * CivilCalendar.microsecondsPerMinute
  }

  /// Days since 2000-01-01. The time must be valid too.
  package func days() throws(SQLError) -> Int64 {
    _ = try time()
    var date = (year: year, month: 1, day: 1)
    var dayOfYear = parts[.dayOfYear]
    if let julian = parts[.julianDay] { date = CivilCalendar.date(days: Int64(julian) - CivilCalendar.epochJulianDay) }
    func isoDate(_ offset: Int) -> (Int, Int, Int) {
      CivilCalendar.date(days: CivilCalendar.isoWeekStart(year: date.year) + Int64(offset))
    }
    if let week = parts[.week], usesISOWeeks == true {
      date = isoDate((week - 1) * 7 + (parts[.weekday].map { $0 > 1 ? $0 - 2 : 6 } ?? 0))
    } else if let week = parts[.week] {
      dayOfYear = week * 7 - 6
    }
    (date.month, date.day) = (
      parts[.month] ?? date.month, parts[.weekOfMonth].map { $0 * 7 - 6 } ?? parts[.day] ?? date.day
    )
    if let dayOfYear, date.month <= 1 || date.day <= 1 {
      guard date.year != 0 || self[.era] == 2 else {
        throw SQLError(.invalidDatetimeFormat, "cannot calculate day of year without year information")
      }
      if usesISOWeeks == true {
        date = isoDate(dayOfYear - 1)
      } else {
        let found = CivilCalendar.date(
          days: CivilCalendar.days(year: date.year, month: 1, day: 1) + Int64(dayOfYear - 1))
        guard found.year == date.year else { throw overflow }
        (date.month, date.day) = (date.month > 1 ? date.month : found.month, date.day > 1 ? date.day : found.day)
      }
    }
    guard (1...12).contains(date.month),
      (1...CivilCalendar.length(ofMonth: date.month, year: date.year)).contains(date.day)
    else { throw overflow }
    let days = CivilCalendar.days(year: date.year, month: date.month, day: date.day)
    guard CivilCalendar.dateRange.contains(days) else {
      throw SQLError(.datetimeFieldOverflow, "date out of range: \"\(text)\"")
    }
    return days
  }

  /// 0 is 1 BC.
  private var year: Int {
    let sign = self[.era] == 2 ? -1 : 1
    var written = self[.year] * sign
    if let century = parts[.century].map({ $0 * sign }) {
      if parts[.year] == nil {
        written = century * 100 - (century > 0 ? 99 : 0)
      } else if hasShortYear {
        written = century * 100 - century.signum() * ((100 - self[.year] % 100) % 100)
      }
    }
    return written < 0 ? written + 1 : written
  }

  private func time() throws(SQLError) -> Int64 {
    var hour = parts[.hour] ?? self[.secondOfDay] / 3600
    let (minute, second) = (parts[.minute] ?? self[.secondOfDay] / 60 % 60, parts[.second] ?? self[.secondOfDay] % 60)
    if is12Hour {
      guard (1...12).contains(hour) else {
        throw SQLError(
          .invalidDatetimeFormat, "hour \"\(hour)\" is invalid for the 12-hour clock",
          hint: "Use the 24-hour clock, or give an hour between 1 and 12.")
      }
      hour = hour % 12 + (self[.meridiem] == 2 ? 12 : 0)
    }
    let fraction = self[.millisecond] * 1000 + self[.microsecond]
    guard (0..<24).contains(hour), (0..<60).contains(minute), (0..<60).contains(second),
      (0..<1_000_000).contains(fraction)
    else { throw overflow }
    guard (0..<16).contains(self[.zoneHour]), (0..<60).contains(self[.zoneMinute]) else {
      throw SQLError(.invalidTimeZoneDisplacementValue, "time zone displacement out of range: \"\(text)\"")
    }
    let seconds: Int = (hour * 60 + minute) * 60 + second
    let rounded: Int = (fraction + roundingMicroseconds / 2) / roundingMicroseconds * roundingMicroseconds
    return Int64(seconds * 1_000_000 + rounded)
  }
}
