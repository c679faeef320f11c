import SQLTypes

extension MySQLFunction {
  static let dates = (days + sums).map(\.countingDays) + times + makers

  static let second = MySQLMoment.second
  private static let day = MySQLMoment.dayLength
  /// TO_DAYS of 2000-01-01.
  static let epochDay: Int64 = 730_485

  static func ofDate(
    _ names: String, _ signature: String = "m>i",
    _ value: @escaping @Sendable (MySQLMoment, MySQLArguments) -> StoredValue
  ) -> MySQLFunction {
    MySQLFunction(names, signature) { a in a.moment(0).map { value($0, a) } ?? .null }
  }

  /// A function whose arguments are followed by `DateRules`, except in stored expressions of a generation below 25.
  static func withRules(_ names: String, _ signature: String, _ body: @escaping Body) -> MySQLFunction {
    var function = MySQLFunction(names, signature, body).readingRules
    function.takesDateRules = true
    return function
  }

  /// The same function with `countsDays`.
  var countingDays: MySQLFunction {
    var function = takesDateRules ? self : readingRules
    function.countsDays = true
    return function
  }

  private var readingRules: MySQLFunction {
    let count = signature.dropLast(2).filter(\.isLetter).reduce(0) { $0 + ($1 == "w" ? 3 : 1) }
    var function = self
    function.body = { [body] given throws(SQLError) in
      var a = given
      a.dateRules = DateRules(rawValue: a.small(count))
      return try body?(a) ?? .null
    }
    return function
  }

  static func timestamp(_ value: Int64?) -> StoredValue {
    StoredValue(value.flatMap { MySQLMoment.range.contains($0) ? $0 : nil })
  }

  private static let days: [MySQLFunction] = [
    ofDate("dayofweek") { date, _ in StoredValue(date.weekday + 1) },
    ofDate("weekday") { date, _ in StoredValue((date.weekday + 6) % 7) },
    ofDate("dayofyear") { date, _ in StoredValue(date.dayOfYear) },
    ofDate("weekofyear") { date, _ in StoredValue(date.week(mode: 3).week) },
    ofDate("to_days") { date, _ in .integer(date.countedDays + epochDay) },
    ofDate("to_seconds") { date, _ in .integer((date.countedTimestamp + epochDay * day) / second) },
    ofDate("dayname", "m>t") { date, _ in .text(DateFormat("%W").text(date)) },
    ofDate("last_day", "m>d") { date, _ in .integer(date.lastOfMonth) },
  ]

  private static let times: [MySQLFunction] = [
    MySQLFunction("hour", "h>i") { a in .integer(abs(a.time(0)) / second / 3600) },
    MySQLFunction("minute", "h>i") { a in .integer(abs(a.time(0)) / second / 60 % 60) },
    MySQLFunction("second", "h>i") { a in .integer(abs(a.time(0)) / second % 60) },
    MySQLFunction("microsecond", "h>i") { a in .integer(abs(a.time(0)) % second) },
    // Microseconds as seconds.
    MySQLFunction("_seconds", "i>n") { a throws(SQLError) in .text(try NumericValue(parsing: "\(a.integer(0))e-6").text)
    },
  ]

  private static let sums: [MySQLFunction] = [
    ofDate("datediff", "mm>i") { date, a in StoredValue(a.moment(1).map { date.countedDays - $0.countedDays }) },
    MySQLFunction("timestampdiff", "tmm>i") { a in
      guard let start = a.moment(1), let end = a.moment(2), let unit = MySQLInterval.units[a.text(0)] else {
        return .null
      }
      guard unit.months > 0 else {
        return .integer((end.countedTimestamp - start.countedTimestamp) / unit.microseconds)
      }
      var months = (end.year - start.year) * 12 + end.month - start.month
      if months > 0, (end.day, end.time) < (start.day, start.time) { months -= 1 }
      if months < 0 && (start.day, start.time) < (end.day, end.time) { months += 1 }
      return .integer(Int64(months) / unit.months)
    },
  ]

  private static let makers: [MySQLFunction] = [
    withRules("maketime", "iin>h") { a in
      guard (0..<60).contains(a.small(1)), let seconds = a.microseconds(2), seconds >= 0,
        a.decimal(2) < NumericValue(60)
      else {
        return .null
      }
      let time = Int64(min(999, abs(a.small(0))) * 60 + a.small(1)) * 60 * second + seconds
      return .integer(MySQLTime.clamped(a.small(0) < 0 ? -time : time))
    },
    withRules("from_unixtime", "n>m") { a in
      guard let since = a.microseconds(0), since >= 0,
        let instant = timestamp(since - CivilCalendar.unixEpochMicroseconds).integerValue
      else { return .null }
      return timestamp(a.context.timeZone.wallClock(at: instant))
    },
  ]
}

extension MySQLArguments {
  /// An argument of seconds.
  func microseconds(_ place: Int) -> Int64? {
    guard let exact = try? decimal(place).multiplied(by: NumericValue(1_000_000)) else { return nil }
    return (dateRules.contains(.rounding) ? exact.rounded(toScale: 0) : exact.truncated(toScale: 0)).int64Value
  }

  func dateOrTime(_ place: Int, _ preference: DateOrTime.Preference) -> DateOrTime? {
    DateOrTime(value(place), preference, context, dateRules)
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
