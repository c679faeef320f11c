/// The output style of dates and timestamps (the first half of the setting `DateStyle`).
package enum DateStyle: String, Sendable, CaseIterable {
  /// `1997-12-17 07:37:16-08`.
  case iso = "ISO"
  /// `12/17/1997 07:37:16 PST`.
  case sql = "SQL"
  /// `Wed Dec 17 07:37:16 1997 PST`.
  case postgres = "Postgres"
  /// `17.12.1997 07:37:16 PST`.
  case german = "German"
}

/// Formats dates and times like PostgreSQL; the default style is ISO.
package enum DateTimeText {
  /// A date.
  package static func date(
    _ days: Int64, style: DateStyle = .iso, order: DateOrder = .monthDayYear
  ) -> String {
    if days == CivilCalendar.dateInfinity { return "infinity" }
    if days == CivilCalendar.dateNegativeInfinity { return "-infinity" }
    let (year, month, day) = CivilCalendar.date(days: days)
    var bytes: [UInt8] = []
    append((year, month, day), style, order, to: &bytes)
    if year <= 0 { bytes.append(contentsOf: " BC".utf8) }
    return String(decoding: bytes, as: UTF8.self)
  }

  /// A time of day, in microseconds.
  package static func time(_ microseconds: Int64) -> String {
    var bytes: [UInt8] = []
    append(time: microseconds, to: &bytes)
    return String(decoding: bytes, as: UTF8.self)
  }

  /// A timestamp without zone.
  package static func timestamp(
    _ timestamp: Int64, style: DateStyle = .iso, order: DateOrder = .monthDayYear
  ) -> String {
    text(timestamp, nil, style, order)
  }

  /// A timestamp with time zone, in the zone's local time.
  package static func timestamptz(
    _ instant: Int64, in zone: TimeZoneRule, style: DateStyle = .iso, order: DateOrder = .monthDayYear
  ) -> String {
    if CivilCalendar.isInfinite(instant) { return text(instant, nil, style, order) }
    let local = zone.localTime(at: instant)
    let (wallClock, overflow) = instant.addingReportingOverflow(
      Int64(local.offsetSeconds) * CivilCalendar.microsecondsPerSecond)
    return text(overflow ? instant : wallClock, local, style, order)
  }

  /// An offset from UTC: `+02`, `-03:30`.
  package static func offset(_ seconds: Int) -> String {
    var bytes: [UInt8] = [seconds < 0 ? 0x2d : 0x2b]
    let magnitude = Int(seconds.magnitude)
    appendPadded(magnitude / 3600, 2, to: &bytes)
    if magnitude % 3600 != 0 {
      bytes.append(0x3a)
      appendPadded(magnitude / 60 % 60, 2, to: &bytes)
      if magnitude % 60 != 0 {
        bytes.append(0x3a)
        appendPadded(magnitude % 60, 2, to: &bytes)
      }
    }
    return String(decoding: bytes, as: UTF8.self)
  }

  private static func text(
    _ timestamp: Int64, _ zone: TimeZoneRule.LocalTime?, _ style: DateStyle, _ order: DateOrder
  ) -> String {
    if timestamp == .max { return "infinity" }
    if timestamp == .min { return "-infinity" }
    let (days, microseconds) = CivilCalendar.split(timestamp)
    let date = CivilCalendar.date(days: days)
    var bytes: [UInt8] = []
    bytes.reserveCapacity(32)
    if style == .postgres {
      let weekday = DateTimeWords.weekdayNames[CivilCalendar.weekday(days: days)].prefix(3)
      let month = DateTimeWords.monthNames[date.month - 1].prefix(3)
      var dayBytes: [UInt8] = []
      appendPadded(date.day, 2, to: &dayBytes)
      let day = String(decoding: dayBytes, as: UTF8.self)
      bytes.append(contentsOf: "\(weekday) \(order == .dayMonthYear ? "\(day) \(month)" : "\(month) \(day)") ".utf8)
      append(time: microseconds, to: &bytes)
      bytes.append(0x20)
      appendYear(date.year, to: &bytes)
    } else {
      append(date, style, order, to: &bytes)
      bytes.append(0x20)
      append(time: microseconds, to: &bytes)
    }
    if let zone {
      bytes.append(contentsOf: (style == .iso ? offset(zone.offsetSeconds) : " " + zone.abbreviation).utf8)
    }
    if date.year <= 0 { bytes.append(contentsOf: " BC".utf8) }
    return String(decoding: bytes, as: UTF8.self)
  }

  private static func append(
    _ date: (year: Int, month: Int, day: Int), _ style: DateStyle, _ order: DateOrder, to bytes: inout [UInt8]
  ) {
    let separator: UInt8
    switch style {
    case .iso:
      appendYear(date.year, to: &bytes)
      bytes.append(0x2d)
      appendPadded(date.month, 2, to: &bytes)
      bytes.append(0x2d)
      appendPadded(date.day, 2, to: &bytes)
      return
    case .sql: separator = 0x2f
    case .postgres: separator = 0x2d
    case .german: separator = 0x2e
    }
    let dayFirst = style == .german || order == .dayMonthYear
    appendPadded(dayFirst ? date.day : date.month, 2, to: &bytes)
    bytes.append(separator)
    appendPadded(dayFirst ? date.month : date.day, 2, to: &bytes)
    bytes.append(separator)
    appendYear(date.year, to: &bytes)
  }

  private static func appendYear(_ year: Int, to bytes: inout [UInt8]) {
    appendPadded(year > 0 ? year : 1 - year, 4, to: &bytes)
  }

  static func append(time: Int64, to bytes: inout [UInt8]) {
    // MySQL's dialect stores durations in this type.
    if time < 0 { bytes.append(0x2d) }
    let microseconds = Int64(clamping: time.magnitude)
    appendPadded(Int(microseconds / CivilCalendar.microsecondsPerHour), 2, to: &bytes)
    bytes.append(0x3a)
    appendPadded(Int(microseconds / CivilCalendar.microsecondsPerMinute % 60), 2, to: &bytes)
    bytes.append(0x3a)
    appendPadded(Int(microseconds / CivilCalendar.microsecondsPerSecond % 60), 2, to: &bytes)
    appendFraction(Int(microseconds % CivilCalendar.microsecondsPerSecond), to: &bytes)
  }

  /// The fraction of a second, without trailing zeros.
  static func appendFraction(_ microseconds: Int, to bytes: inout [UInt8]) {
    guard microseconds > 0 else { return }
    bytes.append(0x2e)
    var divisor = 100_000
    var rest = microseconds
    while rest > 0 {
      bytes.append(0x30 + UInt8(rest / divisor))
      rest %= divisor
      divisor /= 10
    }
  }

  /// A non-negative number with leading zeros.
  static func appendPadded(_ value: Int, _ width: Int, to bytes: inout [UInt8]) {
    var digits: [UInt8] = []
    var rest = max(value, 0)
    repeat {
      digits.append(0x30 + UInt8(rest % 10))
      rest /= 10
    } while rest > 0
    while digits.count < width { digits.append(0x30) }
    bytes.append(contentsOf: digits.reversed())
  }
}
