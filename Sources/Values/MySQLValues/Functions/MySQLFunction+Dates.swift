import SQLTypes

extension MySQLFunction {
  static let dates = fields + sums + makers

  private static let second = MySQLMoment.second
  private static let day = MySQLMoment.dayLength
  /// TO_DAYS of 2000-01-01.
  private static let epochDay: Int64 = 730_485

  private static func ofDate(
    _ names: String, _ signature: String = "m>i",
    _ value: @escaping @Sendable (MySQLMoment, MySQLArguments) -> StoredValue
  ) -> MySQLFunction {
    MySQLFunction(names, signature) { a in a.moment(0).map { value($0, a) } ?? .null }
  }

  private static func timestamp(_ value: Int64?) -> StoredValue {
    StoredValue(value.flatMap { MySQLMoment.range.contains($0) ? $0 : nil })
  }

  private static let fields: [MySQLFunction] = [
    MySQLFunction("year", "m>i") { a in StoredValue(a.moment(0)?.year ?? 0) },
    MySQLFunction("month", "m>i") { a in StoredValue(a.moment(0)?.month ?? 0) },
    MySQLFunction("day,dayofmonth", "m>i") { a in StoredValue(a.moment(0)?.day ?? 0) },
    ofDate("quarter") { date, _ in StoredValue((date.month + 2) / 3) },
    ofDate("dayofweek") { date, _ in StoredValue(date.weekday + 1) },
    ofDate("weekday") { date, _ in StoredValue((date.weekday + 6) % 7) },
    ofDate("dayofyear") { date, _ in StoredValue(CivilCalendar.dayOfYear(days: date.days)) },
    ofDate("week", "m|i>i") { date, a in StoredValue(date.week(mode: a.small(1)).week) },
    ofDate("weekofyear") { date, _ in StoredValue(date.week(mode: 3).week) },
    ofDate("yearweek", "m|i>i") { date, a in
      let (year, week) = date.week(mode: a.small(1) | 2)
      return StoredValue(year * 100 + week)
    },
    ofDate("to_days") { date, _ in .integer(date.days + epochDay) },
    ofDate("to_seconds") { date, _ in .integer((date.timestamp + epochDay * day) / second) },
    ofDate("dayname", "m>t") { date, _ in .text(DateFormat("%W").text(date)) },
    ofDate("monthname", "m>t") { date, _ in .text(DateFormat("%M").text(date)) },
    ofDate("date_format", "mt>t") { date, a in .text(DateFormat(a.text(1)).text(date)) },
    ofDate("last_day", "m>d") { date, _ in
      .integer(date.days + Int64(CivilCalendar.length(ofMonth: date.month, year: date.year) - date.day))
    },
    MySQLFunction("hour", "h>i") { a in .integer(abs(a.time(0)) / second / 3600) },
    MySQLFunction("minute", "h>i") { a in .integer(abs(a.time(0)) / second / 60 % 60) },
    MySQLFunction("second", "h>i") { a in .integer(abs(a.time(0)) / second % 60) },
    MySQLFunction("microsecond", "h>i") { a in .integer(abs(a.time(0)) % second) },
    MySQLFunction("time_format", "ht>t") { a in
      var date = MySQLMoment(timestamp: 0)
      date.time = abs(a.time(0))
      return .text((a.time(0) < 0 ? "-" : "") + DateFormat(a.text(1)).text(date))
    },
    // Microseconds as seconds.
    MySQLFunction("_seconds", "i>n") { a throws(SQLError) in .text(try NumericValue(parsing: "\(a.integer(0))e-6").text)
    },
  ]

  private static let sums: [MySQLFunction] = [
    // A value, an amount, its unit, and 1 or -1.
    ofDate("_add", "mtti>m") { date, a in timestamp(MySQLInterval(a)?.added(to: date)) },
    MySQLFunction("_add_to_time", "htti>h") { a in
      StoredValue(MySQLInterval(a).map { MySQLTime.clamped(a.time(0) + $0.microseconds) })
    },
    MySQLFunction("_add_to_text", "ttti>t") { a in
      guard let date = MySQLMoment(a.text(0)), !date.isZero,
        let sum = timestamp(MySQLInterval(a)?.added(to: date)).integerValue
      else { return .null }
      let result = MySQLMoment(timestamp: sum)
      return .text(date.hasTime || !MySQLInterval.isOfDays(a.text(2)) ? result.text(digits: nil) : result.dateText)
    },
    ofDate("datediff", "mm>i") { date, a in StoredValue(a.moment(1).map { date.days - $0.days }) },
    MySQLFunction("timestampdiff", "tmm>i") { a in
      guard let start = a.moment(1), let end = a.moment(2), let unit = MySQLInterval.units[a.text(0)] else {
        return .null
      }
      guard unit.months > 0 else { return .integer((end.timestamp - start.timestamp) / unit.microseconds) }
      var months = (end.year - start.year) * 12 + end.month - start.month
      if months > 0, (end.day, end.time) < (start.day, start.time) { months -= 1 }
      if months < 0 && (start.day, start.time) < (end.day, end.time) { months += 1 }
      return .integer(Int64(months) / unit.months)
    },
    MySQLFunction("timediff", "tt>h") { a in
      switch (dated(a.text(0)), dated(a.text(1))) {
      case (let one?, let other?): return .integer(MySQLTime.clamped(one - other))
      case (nil, nil):
        guard let one = MySQLTime.read(a.text(0)), let other = MySQLTime.read(a.text(1)) else { return .null }
        return .integer(MySQLTime.clamped(one - other))
      default: return .null
      }
    },
    MySQLFunction("_add_time", "thi>t") { a in
      let amount = a.time(1) * a.integer(2).signum()
      if let date = dated(a.text(0)) { return .text(MySQLMoment(timestamp: date + amount).text(digits: nil)) }
      return StoredValue(MySQLTime.read(a.text(0)).map { MySQLTime.text(MySQLTime.clamped($0 + amount), digits: nil) })
    },
    MySQLFunction("period_add", "ii>i") { a in
      let sum = months(ofPeriod: a.small(0)) + a.small(1)
      return StoredValue(sum / 12 * 100 + sum % 12 + 1)
    },
    MySQLFunction("period_diff", "ii>i") { a in StoredValue(months(ofPeriod: a.small(0)) - months(ofPeriod: a.small(1)))
    },
  ]

  /// The timestamp of a text with a date; nil for a time alone.
  private static func dated(_ text: String) -> Int64? {
    guard text.dropFirst().contains("-"), let date = MySQLMoment(text), !date.isZero else { return nil }
    return date.timestamp
  }

  private static func months(ofPeriod period: Int) -> Int {
    let year = period / 100
    return (year < 70 ? year + 2000 : year < 100 ? year + 1900 : year) * 12 + period % 100 - 1
  }

  private static let makers: [MySQLFunction] = [
    ofDate("timestamp", "m|h>m") { date, a in timestamp(date.timestamp + a.time(1)) },
    MySQLFunction("from_days", "i>d") { a in
      (366...3_652_424).contains(a.integer(0)) ? .integer(a.integer(0) - epochDay) : .null
    },
    MySQLFunction("makedate", "ii>d") { a in
      guard let first = MySQLMoment(year: a.small(0), month: 1, day: 1), (1...3_652_424).contains(a.small(1)) else {
        return .null
      }
      return .integer(first.days + a.integer(1) - 1)
    },
    MySQLFunction("maketime", "iin>h") { a in
      guard (0..<60).contains(a.small(1)), let seconds = a.microseconds(2), (0..<60 * second).contains(seconds) else {
        return .null
      }
      let time = Int64(min(999, abs(a.small(0))) * 60 + a.small(1)) * 60 * second + seconds
      return .integer(MySQLTime.clamped(a.small(0) < 0 ? -time : time))
    },
    MySQLFunction("sec_to_time", "n>h") { a in StoredValue(a.microseconds(0).map(MySQLTime.clamped)) },
    MySQLFunction("from_unixtime", "n>m") { a in
      guard let since = a.microseconds(0), since >= 0,
        let instant = timestamp(since - CivilCalendar.unixEpochMicroseconds).integerValue
      else { return .null }
      return timestamp(a.context.timeZone.wallClock(at: instant))
    },
    ofDate("convert_tz", "mtt>m") { date, a in
      guard let from = a.context.zone(mysqlName: a.text(1)), let to = a.context.zone(mysqlName: a.text(2)) else {
        return .null
      }
      return timestamp(to.wallClock(at: from.instant(wallClock: date.timestamp)))
    },
    MySQLFunction("_read_date", "tt>m") { a in timestamp(DateFormat(a.text(1)).read(a.text(0))?.timestamp) },
  ]
}

extension MySQLArguments {
  /// An argument of seconds.
  func microseconds(_ place: Int) -> Int64? {
    try? decimal(place).multiplied(by: NumericValue(1_000_000)).truncated(toScale: 0).int64Value
  }
}

extension ConversionContext {
  /// A zone by its name, or by an offset such as `+02:00`. `SYSTEM` is UTC.
  package func zone(mysqlName name: String) -> TimeZoneRule? {
    if ["SYSTEM", "UTC"].contains(name.uppercased()) { return .utc }
    guard name.first == "+" || name.first == "-" else { return findTimeZone(name) }
    guard name.contains(":"), let time = MySQLTime.read(String(name.dropFirst())),
      (0...14 * 3600).contains(time / MySQLMoment.second)
    else { return nil }
    return TimeZoneRule(offsetSeconds: Int(time / MySQLMoment.second) * (name.first == "-" ? -1 : 1))
  }
}
