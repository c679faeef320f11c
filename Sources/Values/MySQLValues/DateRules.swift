import SQLTypes

/// How a value becomes a date or time. Functions get the rules as an argument, so stored expressions keep theirs.
package struct DateRules: OptionSet, Sendable {
  package var rawValue: Int
  package init(rawValue: Int) { self.rawValue = rawValue }

  /// An invalid date is an error instead of NULL.
  package static let strict = DateRules(rawValue: 1)
  /// MariaDB would return a date such as `2024-02-00`, which Kunlog cannot represent.
  package static let zeroInDate = DateRules(rawValue: 2)
  /// Unusual texts and numbers are read as in MariaDB.
  package static let revised = DateRules(rawValue: 4)
  /// Extra digits of a second are rounded, not cut off.
  package static let rounding = DateRules(rawValue: 8)
  /// Local times become instants as in MariaDB, not as in PostgreSQL: see `instant(wallClock:in:)`.
  package static let firstInstant = DateRules(rawValue: 16)
  /// The statement has written the conversion.
  package static let cast = DateRules(rawValue: 32)
  /// A column takes only `MySQLMoment.instants`.
  package static let limited = DateRules(rawValue: 64)
  /// The year 0 has no February 29.
  package static let commonYearZero = DateRules(rawValue: 1 << 10)
  /// A comparison of timestamps takes a cast to `date`, and so ignores its time.
  package static let wholeDays = DateRules(rawValue: 1 << 11)

  /// Whether a count of days or seconds can lead to this timestamp. MariaDB cannot count into the year 0.
  func canReach(_ timestamp: Int64) -> Bool {
    !contains(.commonYearZero) || timestamp >= MySQLMoment.range.lowerBound + 366 * MySQLMoment.dayLength
  }

  /// Nor can it round up to the next hour in that year.
  func canRound(_ timestamp: Int64, to rounded: Int64) -> Bool {
    let (start, hour) = (MySQLMoment.range.lowerBound, 3600 * MySQLMoment.second)
    return canReach(timestamp) || (timestamp - start) / hour == (rounded - start) / hour
  }

  /// nil if there is no such day.
  func moment(_ written: WrittenDate?, for type: SQLType) throws(SQLError) -> MySQLMoment? {
    guard let date = written else { return nil }
    let moment = date.moment
    let isTimeOfNoDay = contains(.revised) && moment?.isZero == true && date.time != 0
    guard moment == nil || isTimeOfNoDay else { return moment }
    guard contains(.zeroInDate) else { return nil }
    if isTimeOfNoDay, type == .date { return moment }
    throw SQLError(
      .featureNotSupported,
      "The date '\(isTimeOfNoDay ? date.unchecked.text(digits: nil) : date.unchecked.dateText)' is not supported, "
        + "because its month or day is zero")
  }

  /// A repeated local time means its first instant. One that the clocks have skipped means the end of the gap.
  func instant(wallClock: Int64, in zone: TimeZoneRule) -> (value: Int64, isSkipped: Bool) {
    let last = zone.instant(wallClock: wallClock)
    guard contains(.firstInstant) else { return (last, false) }
    let gap = zone.wallClock(at: last) - wallClock
    guard gap > 0 else {
      let first = wallClock - Int64(zone.localTime(at: last - MySQLMoment.dayLength).offsetSeconds) * MySQLMoment.second
      return (zone.wallClock(at: first) == wallClock ? first : last, false)
    }
    // Bisects the seconds by which `last` is past the gap.
    var (low, high) = (Int64(0), gap / MySQLMoment.second)
    while high - low > 1 {
      let middle = (low + high) / 2
      if zone.wallClock(at: last - middle * MySQLMoment.second) > wallClock { low = middle } else { high = middle }
    }
    return (last - low * MySQLMoment.second, true)
  }

  /// A value in a temporal type.
  struct Conversion {
    /// NULL if the source is no date or time.
    var value = StoredValue.null
    /// Something else follows the date, or the time is out of range.
    var isTruncated = false
    /// The clocks have skipped the local time.
    var isSkipped = false
  }

  func converted(_ source: MySQLValue, to type: SQLType, _ context: ConversionContext) throws(SQLError) -> Conversion {
    guard MySQLValue.Kind(type).isTemporal else { return Conversion() }
    let rules = type == .date ? subtracting(.rounding) : self
    let half = rules.contains(.rounding) ? MySQLValue.step(type) / 2 : 0
    var (result, exact) = (Conversion(), source)
    if type.base == .time {
      guard let read = DateOrTime(source, .time, context, self) else { return result }
      let time = read.time + read.time.signum() * half
      if case .time(let written) = read { result.isTruncated = max(abs(written), abs(time)) > MySQLTime.limit }
      result.value = try MySQLValue(.integer(time), .time).converted(to: type, context)
      return result
    }
    if source.type.oid != type.oid {
      let date = source.dateFields(context, rules)
      guard let moment = try moment(date, for: type) else { return result }
      (exact, result.isTruncated) = (MySQLValue(.integer(moment.timestamp), .timestamp), date?.isTruncated == true)
    }
    if let stamp = exact.value.integerValue, MySQLMoment.range.contains(stamp) {
      var rounded = min(stamp + half, MySQLMoment.range.upperBound)
      guard canRound(stamp, to: rounded) else { return result }
      if type.base == .timestamptz, exact.type.oid != type.oid {
        (rounded, result.isSkipped) = instant(wallClock: rounded, in: context.timeZone)
        exact.type = .timestamptz
      }
      exact.value = .integer(rounded)
    }
    result.value = try exact.converted(to: type, context)
    return result
  }

  /// A value as the date or time that a comparison uses. What cannot be read is the zero date or zero time.
  func compared(_ source: MySQLValue, as type: SQLType, _ missing: MissingDay, _ context: ConversionContext)
    throws(SQLError) -> StoredValue
  {
    if contains(.wholeDays) {
      let rules = subtracting([.wholeDays, .rounding])
      let day = source.fields(context, rules)?.unchecked.dateText ?? ""
      return try rules.compared(.text(day), as: type, missing, context)
    }
    let result =
      try contains(.revised)
      ? subtracting(.zeroInDate).converted(source, to: type, context)
      : Conversion(value: source.converted(to: type, context))
    guard result.value.isNull || result.isSkipped else { return result.value }
    if type.base == .time { return .integer(0) }
    let next: Int64
    if let end = result.value.integerValue {
      next = end - CivilCalendar.split(end).microseconds % MySQLMoment.second
    } else {
      guard let date = contains(.revised) ? source.fields(context, self) : source.writtenDate(context),
        !contains(.cast) || !date.isPossible || contains(.zeroInDate) && (type != .date || date.moment == nil)
      else { return .zero(of: type) }
      next =
        type.base == .timestamptz
        ? instant(wallClock: date.nextTimestamp, in: context.timeZone).value
        : date.nextTimestamp / (type == .date ? MySQLMoment.dayLength : 1)
    }
    if missing == .unequal { return .integer((type == .date ? Int64(Int32.max) : .max) - 1) }
    return .integer(missing == .momentBefore ? next - 1 : next)
  }

  /// The `WrittenDate.order` of a value that a comparison reads as this type.
  func order(_ source: MySQLValue, as type: SQLType, _ context: ConversionContext) -> Int64 {
    guard var date = source.fields(context, type == .date ? subtracting(.rounding) : self),
      !contains(.cast) || contains(.zeroInDate) || date.month > 0 && date.day > 0
    else { return 0 }
    let step = type == .date ? MySQLMoment.dayLength : MySQLValue.step(type)
    let rest = date.time % step
    date.add(fraction: contains(.rounding) && type != .date && 2 * rest >= step ? step - rest : -rest)
    return date.order
  }
}

extension StoredValue {
  /// `0000-00-00` or `00:00:00` in a temporal type.
  package static func zero(of type: SQLType) -> StoredValue {
    .integer(type.base == .time ? 0 : type == .date ? CivilCalendar.dateNegativeInfinity : .min)
  }
}

extension TimeZoneRule {
  /// Whether the clocks have changed so recently that the local time of this instant may be repeated, or stand for a skipped one.
  func hasJustChanged(at instant: Int64) -> Bool {
    guard MySQLMoment.range.contains(instant) else { return false }
    let offset = localTime(at: instant).offsetSeconds
    let change = abs(offset - localTime(at: instant - MySQLMoment.dayLength).offsetSeconds)
    return change > 0 && localTime(at: instant - Int64(change) * MySQLMoment.second).offsetSeconds != offset
  }
}
