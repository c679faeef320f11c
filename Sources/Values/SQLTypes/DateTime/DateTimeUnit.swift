/// The fields supported by `extract` and `date_trunc`.
enum DateTimeUnit {
  case microsecond, millisecond, second, minute, hour
  case day, week, month, quarter, year, decade, century, millennium
  case dayOfWeek, isoDayOfWeek, dayOfYear, isoYear, julian
  case epoch
  case zone, zoneHour, zoneMinute

  /// Besides those of intervals.
  private static let names = UnitNames<DateTimeUnit>([
    .quarter: ["qtr", "quarter"], .dayOfWeek: ["dow"], .isoDayOfWeek: ["isodow"], .dayOfYear: ["doy"],
    .isoYear: ["isoyear"], .julian: ["j", "jd", "julian"], .epoch: ["epoch"], .zone: ["timezone"],
    .zoneHour: ["timezone_h"], .zoneMinute: ["timezone_m"],
  ])

  init?(_ name: String) {
    guard let unit = IntervalUnit(name).map(DateTimeUnit.init) ?? Self.names[name] else { return nil }
    self = unit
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

/// Finds a unit by its name in any letter case, of which only the first ten letters matter. Queries ask for each row, and
/// comparing numbers is much quicker than comparing texts.
struct UnitNames<Unit: Hashable & Sendable>: Sendable {
  private let keys: [UInt128]
  private let units: [Unit]

  init(_ names: [Unit: [String]]) {
    let pairs = names.flatMap { unit, words in words.map { (key: Self.key($0), unit: unit) } }
    (keys, units) = (pairs.map(\.key), pairs.map(\.unit))
  }

  subscript(name: some StringProtocol) -> Unit? { keys.firstIndex(of: Self.key(name)).map { units[$0] } }

  private static func key(_ name: some StringProtocol) -> UInt128 {
    var key: UInt128 = 1
    for byte in name.utf8 where key >> 80 == 0 { key = key << 8 | UInt128(lowercase(byte)) }
    return key
  }
}
