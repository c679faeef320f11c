/// `extract`, `date_trunc` and the `make_…` functions.
package enum DateTimeFields {
  /// A field of a timestamp (or of a date at midnight).
  /// - Parameter offsetSeconds: the zone's offset for a timestamp with time zone, nil for one without.
  /// - Returns: nil if an infinite value has no such field.
  /// - Throws: 22023 for an unknown field, 0A000 for one that the type does not have.
  package static func extract(
    _ field: String, from timestamp: Int64, offsetSeconds: Int?, typeName: String
  ) throws(SQLError) -> NumericValue? {
    guard let unit = DateTimeUnit(field) else { throw unknown(field, typeName) }
    if CivilCalendar.isInfinite(timestamp) { return infinite(unit, isPositive: timestamp > 0) }
    let (days, time) = CivilCalendar.split(timestamp)
    if let value = timeField(unit, time) ?? calendarField(unit, days: days) { return value }
    switch unit {
    case .epoch:
      let instant = Int128(timestamp) - Int128(offsetSeconds ?? 0) * 1_000_000
      return decimal(instant + Int128(CivilCalendar.unixEpochMicroseconds), scale: 6)
    case .julian:
      let whole = NumericValue(days + CivilCalendar.epochJulianDay)
      let part = try NumericValue(time).divided(by: NumericValue(CivilCalendar.microsecondsPerDay))
      return try whole.adding(part)
    default:
      guard let offsetSeconds, let value = zoneField(unit, offsetSeconds) else { throw unsupported(field, typeName) }
      return value
    }
  }

  /// A field of a date. Time fields are not supported, as in PostgreSQL.
  package static func extract(_ field: String, fromDate date: Int64) throws(SQLError) -> NumericValue? {
    guard let unit = DateTimeUnit(field) else { throw unknown(field, "date") }
    if timeField(unit, 0) != nil || zoneField(unit, 0) != nil { throw unsupported(field, "date") }
    if CivilCalendar.isInfinite(date: date) { return infinite(unit, isPositive: date > 0) }
    switch unit {
    case .epoch: return NumericValue((date + CivilCalendar.unixEpochDays) * 86_400)
    case .julian: return NumericValue(date + CivilCalendar.epochJulianDay)
    default: return calendarField(unit, days: date)
    }
  }

  /// A field of a time of day.
  package static func extract(_ field: String, fromTime time: Int64) throws(SQLError) -> NumericValue {
    guard let unit = DateTimeUnit(field) else { throw unknown(field, "time without time zone") }
    if unit == .epoch { return decimal(Int128(time), scale: 6) }
    guard let value = timeField(unit, time) else { throw unsupported(field, "time without time zone") }
    return value
  }

  /// A field of a time of day with zone.
  package static func extract(_ field: String, from time: TimeWithZone) throws(SQLError) -> NumericValue {
    guard let unit = DateTimeUnit(field) else { throw unknown(field, "time with time zone") }
    if unit == .epoch {
      return decimal(Int128(time.microseconds) - Int128(time.offsetSeconds) * 1_000_000, scale: 6)
    }
    guard let value = timeField(unit, time.microseconds) ?? zoneField(unit, time.offsetSeconds) else {
      throw unsupported(field, "time with time zone")
    }
    return value
  }

  /// A field of an interval.
  package static func extract(_ field: String, from interval: IntervalValue) throws(SQLError) -> NumericValue {
    guard let unit = DateTimeUnit(field) else { throw unknown(field, "interval") }
    let years = Int64(interval.months / 12)
    let months = Int64(interval.months % 12)
    switch unit {
    case .hour: return NumericValue(interval.microseconds / CivilCalendar.microsecondsPerHour)
    case .day: return NumericValue(Int64(interval.days))
    case .month: return NumericValue(months)
    case .quarter: return NumericValue(months / 3 + 1)
    case .year: return NumericValue(years)
    case .decade: return NumericValue(years / 10)
    case .century: return NumericValue(years / 100)
    case .millennium: return NumericValue(years / 1000)
    case .epoch:
      // A year has 365.25 days here.
      let seconds = Int128(months * 30 + Int64(interval.days)) * 86_400 + Int128(years) * 31_557_600
      return decimal(seconds * 1_000_000 + Int128(interval.microseconds), scale: 6)
    default:
      guard let value = timeField(unit, interval.microseconds) else { throw unsupported(field, "interval") }
      return value
    }
  }

  /// A number in units of 10^-scale.
  static func decimal(_ value: Int128, scale: Int) -> NumericValue {
    let digits = Array(String(value.magnitude).utf8)
    return NumericValue(isNegative: value < 0, magnitude: DecimalMagnitude(digits: digits), scale: scale)
  }

  private static func timeField(_ unit: DateTimeUnit, _ time: Int64) -> NumericValue? {
    switch unit {
    case .hour: return NumericValue(time / CivilCalendar.microsecondsPerHour)
    case .minute: return NumericValue(time / CivilCalendar.microsecondsPerMinute % 60)
    case .second: return decimal(Int128(time % 60_000_000), scale: 6)
    case .millisecond: return decimal(Int128(time % 60_000_000), scale: 3)
    case .microsecond: return NumericValue(time % 60_000_000)
    default: return nil
    }
  }

  private static func calendarField(_ unit: DateTimeUnit, days: Int64) -> NumericValue? {
    let (year, month, day) = CivilCalendar.date(days: days)
    // There is no year 0: -1 comes before 1.
    let shownYear = year > 0 ? year : year - 1
    let value: Int
    switch unit {
    case .year: value = shownYear
    case .month: value = month
    case .day: value = day
    case .quarter: value = (month - 1) / 3 + 1
    case .week: value = CivilCalendar.isoWeek(days: days).week
    case .isoYear:
      let isoYear = CivilCalendar.isoWeek(days: days).year
      value = isoYear > 0 ? isoYear : isoYear - 1
    case .dayOfWeek: value = CivilCalendar.weekday(days: days)
    case .isoDayOfWeek: value = (CivilCalendar.weekday(days: days) + 6) % 7 + 1
    case .dayOfYear: value = CivilCalendar.dayOfYear(days: days)
    case .decade: value = year >= 0 ? year / 10 : -((8 - (year - 1)) / 10)
    case .century: value = year > 0 ? (year + 99) / 100 : -((99 - (year - 1)) / 100)
    case .millennium: value = year > 0 ? (year + 999) / 1000 : -((999 - (year - 1)) / 1000)
    default: return nil
    }
    return NumericValue(Int64(value))
  }

  private static func zoneField(_ unit: DateTimeUnit, _ offset: Int) -> NumericValue? {
    switch unit {
    case .zone: return NumericValue(Int64(offset))
    case .zoneHour: return NumericValue(Int64(offset / 3600))
    case .zoneMinute: return NumericValue(Int64(offset % 3600 / 60))
    default: return nil
    }
  }

  /// Only fields that increase with time have a value for infinite timestamps.
  private static func infinite(_ unit: DateTimeUnit, isPositive: Bool) -> NumericValue? {
    switch unit {
    case .year, .decade, .century, .millennium, .julian, .isoYear, .epoch:
      return isPositive ? .infinity : .negativeInfinity
    default: return nil
    }
  }

  static func unknown(_ field: String, _ type: String) -> SQLError {
    SQLError(.invalidParameterValue, "unit \"\(lowercaseASCII(field))\" not recognized for type \(type)")
  }

  static func unsupported(_ field: String, _ type: String) -> SQLError {
    SQLError(.featureNotSupported, "unit \"\(lowercaseASCII(field))\" not supported for type \(type)")
  }

  // MARK: Truncation

  /// `date_trunc` of a timestamp.
  package static func truncate(
    _ field: String, _ timestamp: Int64, typeName: String = "timestamp without time zone"
  ) throws(SQLError) -> Int64 {
    if CivilCalendar.isInfinite(timestamp) { return timestamp }
    guard let unit = DateTimeUnit(field) else { throw unknown(field, typeName) }
    if let length = unit.microseconds { return timestamp - floorModulo(timestamp, length) }
    let (days, time) = CivilCalendar.split(timestamp)
    var (year, month, _) = CivilCalendar.date(days: days)
    switch unit {
    case .day: return timestamp - time
    case .week:
      let monday = days - Int64((CivilCalendar.weekday(days: days) + 6) % 7)
      guard let value = CivilCalendar.timestamp(days: monday, microseconds: 0) else {
        throw DateTimeArithmetic.timestampOutOfRange
      }
      return value
    case .month: break
    case .quarter: month = (month - 1) / 3 * 3 + 1
    case .year: month = 1
    case .decade:
      month = 1
      year = year > 0 ? year / 10 * 10 : -((8 - (year - 1)) / 10 * 10)
    case .century:
      month = 1
      year = year > 0 ? (year + 99) / 100 * 100 - 99 : -((99 - (year - 1)) / 100 * 100) + 1
    case .millennium:
      month = 1
      year = year > 0 ? (year + 999) / 1000 * 1000 - 999 : -((999 - (year - 1)) / 1000 * 1000) + 1
    case .dayOfWeek, .isoDayOfWeek, .dayOfYear, .isoYear, .julian, .epoch: throw unknown(field, typeName)
    default: throw unsupported(field, typeName)
    }
    guard
      let value = CivilCalendar.timestamp(
        days: CivilCalendar.days(year: year, month: month, day: 1), microseconds: 0)
    else { throw DateTimeArithmetic.timestampOutOfRange }
    return value
  }

  /// `date_trunc` of an instant, in a zone's local time. Units up to an hour keep their offset, so that an hour
  /// repeated at the end of daylight saving is not changed.
  package static func truncate(_ field: String, _ instant: Int64, in zone: TimeZoneRule) throws(SQLError) -> Int64 {
    let wallClock = zone.wallClock(at: instant)
    let truncated = try truncate(field, wallClock, typeName: "timestamp with time zone")
    if CivilCalendar.isInfinite(instant) { return instant }
    let isTime = DateTimeUnit(field)?.microseconds != nil
    return isTime ? instant - (wallClock - truncated) : zone.instant(wallClock: truncated)
  }

  /// `date_trunc` of an interval.
  package static func truncate(_ field: String, _ interval: IntervalValue) throws(SQLError) -> IntervalValue {
    guard let unit = DateTimeUnit(field) else { throw unknown(field, "interval") }
    var value = interval
    if let length = unit.microseconds {
      value.microseconds = interval.microseconds / length * length
    } else if let length = unit.months {
      value = IntervalValue(months: interval.months / length * length)
    } else if case .day = unit {
      value.microseconds = 0
    } else if case .week = unit {
      throw SQLError(
        .featureNotSupported, "unit \"\(field)\" not supported for type interval",
        detail: "Months usually have fractional weeks.")
    } else if case .zone = unit {
      throw unsupported(field, "interval")
    } else {
      throw unknown(field, "interval")
    }
    return value
  }

  // MARK: Construction

  /// `make_date`; a negative year is BC.
  package static func makeDate(_ year: Int64, _ month: Int64, _ day: Int64) throws(SQLError) -> Int64 {
    let overflow = SQLError(
      .datetimeFieldOverflow, "date field value out of range: \(year)-\(padded(month))-\(padded(day))")
    guard (-5_874_898...5_874_898).contains(year), year != 0, (1...12).contains(month) else { throw overflow }
    let astronomical = Int(year < 0 ? year + 1 : year)
    guard day >= 1, day <= CivilCalendar.length(ofMonth: Int(month), year: astronomical) else { throw overflow }
    let days = CivilCalendar.days(year: astronomical, month: Int(month), day: Int(day))
    guard CivilCalendar.dateRange.contains(days) else { throw overflow }
    return days
  }

  /// `make_time`.
  package static func makeTime(_ hour: Int64, _ minute: Int64, _ second: Double) throws(SQLError) -> Int64 {
    let overflow = SQLError(
      .datetimeFieldOverflow,
      "time field value out of range: \(hour):\(padded(minute)):\(second < 10 ? "0" : "")\(FloatText.text(second))")
    guard (0...24).contains(hour), (0...59).contains(minute), second >= 0, second <= 60 else { throw overflow }
    let total = (hour * 60 + minute) * 60_000_000 + Int64((second * 1_000_000).rounded(.toNearestOrEven))
    guard total <= CivilCalendar.microsecondsPerDay else { throw overflow }
    return total
  }

  private static func padded(_ value: Int64) -> String { value >= 0 && value < 10 ? "0\(value)" : "\(value)" }
}
