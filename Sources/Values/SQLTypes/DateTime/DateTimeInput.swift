/// Parses dates and times.
package enum DateTimeInput {
  /// Parses a date, in days since 2000-01-01.
  /// - Throws: 22007, 22008, 22009 or 22023, in PostgreSQL's words.
  package static func date(_ text: String, context: ConversionContext) throws(SQLError) -> Int64 {
    let result = try decode(text, .date, "date", context)
    switch result.special {
    case .infinity: return CivilCalendar.dateInfinity
    case .negativeInfinity: return CivilCalendar.dateNegativeInfinity
    case .epoch: return -CivilCalendar.unixEpochDays
    default: break
    }
    guard CivilCalendar.dateRange.contains(result.days) else {
      throw SQLError(.datetimeFieldOverflow, "date out of range: \"\(text)\"")
    }
    return result.days
  }

  /// Parses a time of day, in microseconds.
  package static func time(_ text: String, digits: Int?, context: ConversionContext) throws(SQLError) -> Int64 {
    round(try decode(text, .timeOfDay, "time", context).microseconds, digits: digits)
  }

  /// Parses a time of day with its offset; without a zone, that of the session applies.
  package static func timetz(
    _ text: String, digits: Int?, context: ConversionContext
  ) throws(SQLError) -> TimeWithZone {
    let result = try decode(text, .timeOfDay, "time with time zone", context)
    return TimeWithZone(
      microseconds: round(result.microseconds, digits: digits), offsetSeconds: result.offsetSeconds)
  }

  /// Parses a timestamp without time zone; a zone in the text is ignored.
  package static func timestamp(_ text: String, digits: Int?, context: ConversionContext) throws(SQLError) -> Int64 {
    let result = try decode(text, .date, "timestamp", context)
    if let special = infinite(result) { return special }
    return round(try wallClock(result, text), digits: digits)
  }

  /// Parses a timestamp with time zone; without a zone, that of the session applies.
  package static func timestamptz(
    _ text: String, digits: Int?, context: ConversionContext
  ) throws(SQLError) -> Int64 {
    let result = try decode(text, .date, "timestamp with time zone", context)
    if let special = infinite(result) { return special }
    // The local time may be outside the range of timestamps.
    let instant =
      Int128(result.days) * Int128(CivilCalendar.microsecondsPerDay) + Int128(result.microseconds)
      - Int128(result.offsetSeconds) * Int128(CivilCalendar.microsecondsPerSecond)
    guard let instant = Int64(exactly: instant), CivilCalendar.timestampRange.contains(instant) else {
      throw outOfRange(text)
    }
    return round(instant, digits: digits)
  }

  /// Rounds to a number of fractional second digits. If the result overflows, the value does not change.
  package static func round(_ microseconds: Int64, digits: Int?) -> Int64 {
    guard let digits, digits < 6, !CivilCalendar.isInfinite(microseconds) else { return microseconds }
    var unit: Int64 = 1
    for _ in max(digits, 0)..<6 { unit *= 10 }
    let rest = microseconds % unit
    let whole = microseconds - rest
    guard rest.magnitude * 2 >= unit.magnitude else { return whole }
    let (rounded, overflow) = whole.addingReportingOverflow(rest < 0 ? -unit : unit)
    return overflow ? microseconds : rounded
  }

  private static func infinite(_ result: DateTimeDecoder.Result) -> Int64? {
    switch result.special {
    case .infinity: return .max
    case .negativeInfinity: return .min
    case .epoch: return -CivilCalendar.unixEpochMicroseconds
    default: return nil
    }
  }

  private static func wallClock(_ result: DateTimeDecoder.Result, _ text: String) throws(SQLError) -> Int64 {
    guard let value = CivilCalendar.timestamp(days: result.days, microseconds: result.microseconds) else {
      throw outOfRange(text)
    }
    return value
  }

  private static func decode(
    _ text: String, _ target: DateTimeDecoder.Target, _ type: String, _ context: ConversionContext
  ) throws(SQLError) -> DateTimeDecoder.Result {
    if target == .date, let moment = CanonicalMoment(text) {
      var result = DateTimeDecoder.Result(days: moment.days, microseconds: moment.microseconds)
      if let offset = moment.offsetSeconds {
        result.offsetSeconds = offset
      } else if type == "timestamp with time zone" {
        let wallClock = CivilCalendar.timestamp(days: moment.days, microseconds: moment.microseconds) ?? 0
        result.offsetSeconds = context.timeZone.offsetSeconds(wallClock: wallClock)
      }
      return result
    }
    do throws(DateTimeFailure) {
      return try DateTimeDecoder.decode(text, target, context: context)
    } catch {
      throw error.sqlError(text, type)
    }
  }

  private static func outOfRange(_ text: String) -> SQLError {
    SQLError(.datetimeFieldOverflow, "timestamp out of range: \"\(text)\"")
  }
}

extension DateTimeFailure {
  /// The error in PostgreSQL's words.
  func sqlError(_ text: String, _ type: String) -> SQLError {
    switch self {
    case .badFormat: SQLError(.invalidDatetimeFormat, "invalid input syntax for type \(type): \"\(text)\"")
    case .fieldOverflow: SQLError(.datetimeFieldOverflow, "date/time field value out of range: \"\(text)\"")
    case .monthDayOverflow:
      SQLError(
        .datetimeFieldOverflow, "date/time field value out of range: \"\(text)\"",
        hint: "Perhaps you need a different \"datestyle\" setting.")
    case .zoneOverflow:
      SQLError(.invalidTimeZoneDisplacementValue, "time zone displacement out of range: \"\(text)\"")
    case .unknownZone(let zone): SQLError(.invalidParameterValue, "time zone \"\(zone)\" not recognized")
    }
  }
}
