import SQLTypes

/// Integers for the keys and offsets of RANGE in a window. What has no exact one is refused.
enum FrameFunctions {
  private static let microsecondsPerDay: Int64 = 86_400_000_000
  /// `pg_range_calendar` gives each month this many days, so that adding a month adds a constant.
  private static let longestMonthDays = 31

  static let all: [ScalarFunction] = [
    // (numeric, scale)
    ScalarFunction("pg_range_units", 2) { a, _ throws(SQLError) in
      let scale = Int(a.integer(1))
      guard let value = SmallDecimal(text: try a.numeric(0).trimmingScale().text), value.scale <= scale,
        let units = Int64(exactly: value.units(atScale: scale)), units.magnitude < 1 << 62
      else {
        throw SQLError(
          .programLimitExceeded, "RANGE with an offset is not supported for the numeric \(a.text(0))",
          hint:
            "Round it to \(scale) decimal places and \(18 - scale) digits before them, or cast it to double precision.")
      }
      return .integer(units)
    },
    // (interval, the key's type)
    ScalarFunction("pg_range_microseconds", 2) { a, context throws(SQLError) in
      let (offset, type) = (try a.interval(0), a.type(1))
      if type == .time { return .integer(offset.microseconds) }
      guard offset.months == 0 else {
        throw SQLError(
          .programLimitExceeded, "RANGE with this offset of months or years is not supported",
          hint: "Give the offset in days, or as a constant in a window without volatile functions.")
      }
      guard offset.days == 0 || type != .timestamptz || context.conversion.timeZone.isFixed else {
        throw SQLError(
          .programLimitExceeded, "RANGE with an offset of days is not supported in a time zone whose clocks change",
          hint: "Give it in hours, or cast the column to timestamp.")
      }
      return .integer(Int64(clamping: Int128(offset.days) * Int128(microsecondsPerDay) + Int128(offset.microseconds)))
    },
    ScalarFunction("pg_range_interval", 1) { a, _ throws(SQLError) in try exact(a.interval(0).comparisonMicroseconds) },
    ScalarFunction("pg_range_timetz", 1) { a, _ throws(SQLError) in
      .integer(try TimeWithZone(stored: a.text(0)).comparisonKey)
    },
    ScalarFunction("pg_range_timetz_offset", 1) { a, _ throws(SQLError) in
      // No two times are three days apart.
      let microseconds = max(-1, min(try a.interval(0).microseconds, 3 * microsecondsPerDay))
      return .integer(TimeWithZone(microseconds: microseconds, offsetSeconds: 0).comparisonKey)
    },
    // (local timestamp, the key's type, the months that the start adds to it, those of the end)
    ScalarFunction("pg_range_calendar", 4) { a, context throws(SQLError) in
      guard a.type(1) != .timestamptz || context.conversion.timeZone.isFixed else {
        throw SQLError(
          .programLimitExceeded, "RANGE with an offset of months is not supported in a time zone whose clocks change",
          hint: "Cast the column to timestamp.")
      }
      return try calendarPlace(of: a.integer(0), shifts: [Int(a.integer(2)), Int(a.integer(3))])
    },
    ScalarFunction("pg_range_calendar_offset", 1) { a, _ throws(SQLError) in
      try exact(Int128(a.interval(0).months) * Int128(longestMonthDays) * Int128(microsecondsPerDay))
    },
  ]

  private static func calendarPlace(of timestamp: Int64, shifts: [Int]) throws(SQLError) -> StoredValue {
    if CivilCalendar.isInfinite(timestamp) { return .real(timestamp < 0 ? -.infinity : .infinity) }
    let (days, time) = CivilCalendar.split(timestamp)
    let date = CivilCalendar.date(days: days)
    let months = date.year * 12 + date.month - 1
    for shifted in shifts.map({ months + $0 }) {
      let month = (shifted % 12 + 12) % 12
      guard date.day > CivilCalendar.length(ofMonth: month + 1, year: (shifted - month) / 12) else { continue }
      throw SQLError(
        .programLimitExceeded,
        "RANGE with an offset of months is not supported from day \(date.day) into a month without that day",
        hint: "Order the window by date_trunc('month', …), or give the offset in days.")
    }
    return try exact(Int128(months * longestMonthDays + date.day) * Int128(microsecondsPerDay) + Int128(time))
  }

  /// The sum of two such numbers cannot overflow.
  private static func exact(_ microseconds: Int128) throws(SQLError) -> StoredValue {
    guard microseconds.magnitude < 1 << 62 else {
      throw SQLError(.programLimitExceeded, "RANGE with an offset is not supported beyond 140,000 years")
    }
    return .integer(Int64(microseconds))
  }
}
