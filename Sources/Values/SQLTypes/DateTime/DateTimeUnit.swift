/// The fields supported by `extract` and `date_trunc`.
enum DateTimeUnit {
  case microsecond, millisecond, second, minute, hour
  case day, week, month, quarter, year, decade, century, millennium
  case dayOfWeek, isoDayOfWeek, dayOfYear, isoYear, julian
  case epoch
  case zone, zoneHour, zoneMinute

  /// From a name in any letter case, of which only the first ten letters matter; nil for an unknown one.
  init?(_ name: String) {
    let word = lowercaseASCII(name)
    if let unit = IntervalUnit(word) {
      self = DateTimeUnit(unit)
      return
    }
    switch word.prefix(10) {
    case "qtr", "quarter": self = .quarter
    case "dow": self = .dayOfWeek
    case "isodow": self = .isoDayOfWeek
    case "doy": self = .dayOfYear
    case "isoyear": self = .isoYear
    case "j", "jd", "julian": self = .julian
    case "epoch": self = .epoch
    case "timezone": self = .zone
    case "timezone_h": self = .zoneHour
    case "timezone_m": self = .zoneMinute
    default: return nil
    }
  }

  private init(_ unit: IntervalUnit) {
    switch unit {
    case .microsecond: self = .microsecond
    case .millisecond: self = .millisecond
    case .second: self = .second
    case .minute: self = .minute
    case .hour: self = .hour
    case .day: self = .day
    case .week: self = .week
    case .month: self = .month
    case .year: self = .year
    case .decade: self = .decade
    case .century: self = .century
    case .millennium: self = .millennium
    }
  }

  /// The length of a time unit in microseconds, nil for others.
  var microseconds: Int64? {
    switch self {
    case .microsecond: return 1
    case .millisecond: return 1000
    case .second: return CivilCalendar.microsecondsPerSecond
    case .minute: return CivilCalendar.microsecondsPerMinute
    case .hour: return CivilCalendar.microsecondsPerHour
    default: return nil
    }
  }

  /// The length of a unit in months, nil for shorter ones.
  var months: Int32? {
    switch self {
    case .month: return 1
    case .quarter: return 3
    case .year: return 12
    case .decade: return 120
    case .century: return 1200
    case .millennium: return 12_000
    default: return nil
    }
  }
}
