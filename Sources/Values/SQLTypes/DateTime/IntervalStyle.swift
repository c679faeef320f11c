/// The output style of intervals (the setting `IntervalStyle`).
package enum IntervalStyle: String, Sendable, CaseIterable {
  /// `1 year 2 mons -3 days +04:05:06`.
  case postgres
  /// `@ 1 year 2 mons 3 days 4 hours 5 mins 6 secs ago`.
  case postgresVerbose = "postgres_verbose"
  /// `1-2`, `3 4:05:06`, `+1-2 -3 +4:05:06`.
  case sqlStandard = "sql_standard"
  /// `P1Y2M3DT4H5M6S`.
  case iso8601 = "iso_8601"
}

extension IntervalValue {
  /// The value as printed by PostgreSQL with `IntervalStyle` postgres.
  package var text: String { text(style: .postgres) }

  /// The value as printed by PostgreSQL in a style.
  package func text(style: IntervalStyle) -> String {
    var printer = IntervalPrinter(self)
    switch style {
    case .postgres: printer.printPostgres()
    case .postgresVerbose: printer.printVerbose()
    case .sqlStandard: printer.printStandard()
    case .iso8601: printer.printDuration()
    }
    return printer.result
  }
}

private struct IntervalPrinter {
  private(set) var result = ""
  private let years: Int
  private let months: Int
  private let days: Int
  private let microseconds: Int64
  private let hours: Int
  private let minutes: Int
  private let seconds: Int
  private let fraction: Int

  init(_ value: IntervalValue) {
    years = Int(value.months / 12)
    months = Int(value.months % 12)
    days = Int(value.days)
    microseconds = value.microseconds
    // The parts of the time without its sign.
    let magnitude = value.microseconds.magnitude
    hours = Int(magnitude / 3_600_000_000)
    minutes = Int(magnitude / 60_000_000 % 60)
    seconds = Int(magnitude / 1_000_000 % 60)
    fraction = Int(magnitude % 1_000_000)
  }

  private func padded(_ value: Int) -> String { value < 10 ? "0\(value)" : "\(value)" }

  private func secondText(isPadded: Bool) -> String {
    var bytes = Array((isPadded ? padded(seconds) : "\(seconds)").utf8)
    DateTimeText.appendFraction(fraction, to: &bytes)
    return String(decoding: bytes, as: UTF8.self)
  }

  mutating func printPostgres() {
    var wasNegative = false
    for (value, unit) in [(years, "year"), (months, "mon"), (days, "day")] where value != 0 {
      if !result.isEmpty { result += " " }
      result += "\(wasNegative && value > 0 ? "+" : "")\(value) \(unit)\(value == 1 ? "" : "s")"
      wasNegative = value < 0
    }
    guard result.isEmpty || microseconds != 0 else { return }
    if !result.isEmpty { result += " " }
    result += microseconds < 0 ? "-" : wasNegative ? "+" : ""
    result += "\(padded(hours)):\(padded(minutes)):\(secondText(isPadded: true))"
  }

  /// The first part determines whether the whole is `ago`; parts with the opposite sign then have a minus.
  mutating func printVerbose() {
    result = "@"
    var isAgo: Bool?
    func direction(_ isNegative: Bool) -> String {
      guard let isAgo else {
        isAgo = isNegative
        return ""
      }
      return isAgo == isNegative ? "" : "-"
    }
    let isPast = microseconds < 0
    let parts = [
      (years, "year", years < 0), (months, "mon", months < 0), (days, "day", days < 0), (hours, "hour", isPast),
      (minutes, "min", isPast),
    ]
    for (value, unit, isNegative) in parts where value != 0 {
      let sign = direction(isNegative)
      let isOne = abs(value) == 1 && sign.isEmpty
      result += " \(sign)\(abs(value)) \(unit)\(isOne ? "" : "s")"
    }
    if seconds != 0 || fraction != 0 {
      let sign = direction(isPast)
      result += " \(sign)\(secondText(isPadded: false)) sec\(seconds != 1 || fraction != 0 ? "s" : "")"
    }
    if isAgo == nil { result += " 0" }
    if isAgo == true { result += " ago" }
  }

  mutating func printStandard() {
    let signs = [years, months, days, Int(microseconds.signum())]
    let hasNegative = signs.contains { $0 < 0 }
    let hasPositive = signs.contains { $0 > 0 }
    guard hasNegative || hasPositive else {
      result = "0"
      return
    }
    let hasYears = years != 0 || months != 0
    let time = "\(hours):\(padded(minutes)):\(secondText(isPadded: true))"
    if hasNegative && hasPositive || hasYears && (days != 0 || microseconds != 0) {
      // The standard has no such values: each part has its own sign.
      result =
        "\(years < 0 || months < 0 ? "-" : "+")\(abs(years))-\(abs(months)) \(days < 0 ? "-" : "+")\(abs(days)) "
        + "\(microseconds < 0 ? "-" : "+")\(time)"
      return
    }
    if hasNegative { result = "-" }
    result += hasYears ? "\(abs(years))-\(abs(months))" : days != 0 ? "\(abs(days)) \(time)" : time
  }

  mutating func printDuration() {
    result = "P"
    for (value, unit) in [(years, "Y"), (months, "M"), (days, "D")] where value != 0 { result += "\(value)\(unit)" }
    if microseconds != 0 {
      let sign = microseconds < 0 ? "-" : ""
      result += "T"
      if hours != 0 { result += "\(sign)\(hours)H" }
      if minutes != 0 { result += "\(sign)\(minutes)M" }
      if seconds != 0 || fraction != 0 { result += "\(sign)\(secondText(isPadded: false))S" }
    }
    if result == "P" { result = "PT0S" }
  }
}
