/// Parses intervals: PostgreSQL's verbose form, the SQL standard's, and ISO 8601 durations (manual, 8.5.4).
package enum IntervalInput {
  /// Parses an interval and restricts it to the type's fields, which also determine the meaning of a number without a
  /// unit.
  /// - Parameter style: in the SQL standard's style a leading sign applies to all fields.
  /// - Throws: 22007 for invalid text, 22015 or 22008 if a field is too large.
  package static func parse(
    _ text: String, type: SQLType = .interval, style: IntervalStyle = .postgres
  ) throws(SQLError) -> IntervalValue {
    let sum: IntervalSum
    do throws(DateTimeFailure) {
      sum = try read(text, type, style)
    } catch {
      if case .fieldOverflow = error {
        throw SQLError(.intervalFieldOverflow, "interval field value out of range: \"\(text)\"")
      }
      throw error.sqlError(text, "interval")
    }
    let (months, overflow) = sum.months.addingReportingOverflow(sum.years &* 12)
    guard !overflow, let months = Int32(exactly: months) else { throw IntervalValue.outOfRange }
    return IntervalValue(months: months, days: Int32(sum.days), microseconds: sum.microseconds).fitted(to: type)
  }

  private static func read(
    _ text: String, _ type: SQLType, _ style: IntervalStyle
  ) throws(DateTimeFailure) -> IntervalSum {
    do throws(DateTimeFailure) {
      var reader = IntervalReader(fields: IntervalFields(modifier: type.modifier))
      return try reader.read(DateTimeToken.split(text), isStandard: style == .sqlStandard)
    } catch {
      guard case .badFormat = error else { throw error }
      return try DurationReader.read(text)
    }
  }
}

/// The units used in intervals.
enum IntervalUnit: UInt16 {
  case microsecond = 1
  case millisecond = 2
  case second = 4
  case minute = 8
  case hour = 16
  case day = 32
  case week = 64
  case month = 128
  case year = 256
  case decade = 512
  case century = 1024
  case millennium = 2048

  private static let names = UnitNames<IntervalUnit>([
    .microsecond: ["us", "usec", "usecs", "usecond", "useconds", "microsecon"],
    .millisecond: ["ms", "msec", "msecs", "msecond", "mseconds", "millisecon"],
    .second: ["s", "sec", "secs", "second", "seconds"], .minute: ["m", "min", "mins", "minute", "minutes"],
    .hour: ["h", "hr", "hrs", "hour", "hours"], .day: ["d", "day", "days"], .week: ["w", "week", "weeks"],
    .month: ["mon", "mons", "month", "months"], .year: ["y", "yr", "yrs", "year", "years"],
    .decade: ["dec", "decs", "decade", "decades"], .century: ["c", "cent", "century", "centuries"],
    .millennium: ["mil", "mils", "millennia", "millennium"],
  ])

  init?(_ word: some StringProtocol) {
    guard let unit = Self.names[word] else { return nil }
    self = unit
  }

  /// The meaning of a number without a unit in an interval restricted to fields: the smallest of them.
  init(smallestOf fields: IntervalFields) {
    let units: [(Int32, IntervalUnit)] = [
      (12, .second), (11, .minute), (10, .hour), (3, .day), (1, .month), (2, .year),
    ]
    self = units.first { fields.mask & IntervalFields.bit($0.0) != 0 }?.1 ?? .second
  }
}

/// Adds the parts of an interval, checking their limits.
struct IntervalSum {
  var years = 0
  var months = 0
  var days = 0
  var microseconds: Int64 = 0

  /// Adds a number of units; fractions go to the next smaller fields.
  mutating func add(_ whole: Int, _ fraction: Double, _ unit: IntervalUnit) throws(DateTimeFailure) {
    switch unit {
    case .microsecond: try addTime(whole, fraction, 1)
    case .millisecond: try addTime(whole, fraction, 1000)
    case .second: try addTime(whole, fraction, CivilCalendar.microsecondsPerSecond)
    case .minute: try addTime(whole, fraction, CivilCalendar.microsecondsPerMinute)
    case .hour: try addTime(whole, fraction, CivilCalendar.microsecondsPerHour)
    case .day:
      try IntervalSum.add(whole, 1, to: &days)
      try addFraction(fraction, CivilCalendar.microsecondsPerDay)
    case .week:
      try IntervalSum.add(whole, 7, to: &days)
      try addDays(fraction * 7)
    case .month:
      try IntervalSum.add(whole, 1, to: &months)
      try addDays(fraction * 30)
    case .year: try addYears(whole, fraction, 1)
    case .decade: try addYears(whole, fraction, 10)
    case .century: try addYears(whole, fraction, 100)
    case .millennium: try addYears(whole, fraction, 1000)
    }
  }

  /// Adds to a 32-bit field.
  private static func add(_ value: Int, _ scale: Int, to field: inout Int) throws(DateTimeFailure) {
    guard Int32(exactly: value) != nil, let product = Int32(exactly: value * scale),
      let sum = Int32(exactly: field + Int(product))
    else { throw .fieldOverflow }
    field = Int(sum)
  }

  private mutating func addYears(_ whole: Int, _ fraction: Double, _ scale: Int) throws(DateTimeFailure) {
    try IntervalSum.add(whole, scale, to: &years)
    try IntervalSum.add(Int((fraction * Double(scale) * 12).rounded(.toNearestOrEven)), 1, to: &months)
  }

  private mutating func addDays(_ value: Double) throws(DateTimeFailure) {
    let whole = value.rounded(.towardZero)
    try IntervalSum.add(Int(whole), 1, to: &days)
    try addFraction(value - whole, CivilCalendar.microsecondsPerDay)
  }

  private mutating func addTime(_ whole: Int, _ fraction: Double, _ unit: Int64) throws(DateTimeFailure) {
    let (product, first) = Int64(whole).multipliedReportingOverflow(by: unit)
    let (sum, second) = microseconds.addingReportingOverflow(product)
    if first || second { throw .fieldOverflow }
    microseconds = sum
    try addFraction(fraction, unit)
  }

  private mutating func addFraction(_ fraction: Double, _ unit: Int64) throws(DateTimeFailure) {
    let scaled = fraction * Double(unit)
    var whole = Int64(scaled)
    let rest = scaled - Double(whole)
    if rest > 0.5 { whole += 1 } else if rest < -0.5 { whole -= 1 }
    let (sum, overflow) = microseconds.addingReportingOverflow(whole)
    if overflow { throw .fieldOverflow }
    microseconds = sum
  }
}

/// Parses the verbose and the SQL standard's form.
private struct IntervalReader {
  private let fields: IntervalFields
  private var sum = IntervalSum()
  private var unit: IntervalUnit?
  /// The units found: none may be repeated. A time consists of hours, minutes and seconds.
  private var found: UInt16 = 0
  private var isAgo = false
  private var isNegative = false

  private static let seconds: UInt16 = 7
  private static let time: UInt16 = 31

  init(fields: IntervalFields) { self.fields = fields }

  mutating func read(_ tokens: [DateTimeToken], isStandard: Bool) throws(DateTimeFailure) -> IntervalSum {
    func isSigned(_ token: DateTimeToken) -> Bool { token.bytes[0] == 0x2d || token.bytes[0] == 0x2b }
    // In the standard's style, `-1 1:00` is negative as a whole if there is no other sign.
    isNegative = isStandard && tokens.first?.bytes[0] == 0x2d && !tokens.dropFirst().contains(where: isSigned)
    // Backwards, so that a unit is known before its number.
    for token in tokens.reversed() {
      let given = try take(token)
      if found & given != 0 { throw .badFormat }
      found |= given
    }
    if found == 0 { throw .badFormat }
    guard isAgo else { return sum }
    if sum.microseconds == .min || [sum.days, sum.months, sum.years].contains(Int(Int32.min)) { throw .fieldOverflow }
    return IntervalSum(
      years: -sum.years, months: -sum.months, days: -sum.days, microseconds: -sum.microseconds)
  }

  private mutating func take(_ token: DateTimeToken) throws(DateTimeFailure) -> UInt16 {
    switch token.kind {
    case .time:
      try setTime(token.bytes[...], isNegative: false)
      return Self.time
    case .signedNumber:
      if token.bytes.contains(0x3a), (try? setTime(token.bytes.dropFirst(), isNegative: token.bytes[0] == 0x2d)) != nil
      {
        return Self.time
      }
      return try takeNumber(token.bytes[...])
    case .date, .number: return try takeNumber(token.bytes[...])
    case .word, .signedWord:
      if token.text == "ago" {
        isAgo = true
        unit = nil
        return 0
      }
      guard let unit = IntervalUnit(token.text) else { throw .badFormat }
      self.unit = unit
      return 0
    }
  }

  private mutating func setTime(_ bytes: ArraySlice<UInt8>, isNegative: Bool) throws(DateTimeFailure) {
    let range = fields.mask & (IntervalFields.bit(10) | IntervalFields.bit(11) | IntervalFields.bit(12))
    let isMinuteToSecond = fields != .full && range == IntervalFields.bit(11) | IntervalFields.bit(12)
    let time = try ClockTime(bytes, minutesFirst: isMinuteToSecond)
    var total = IntervalSum()
    try total.add(time.hour, 0, .hour)
    try total.add(time.minute, 0, .minute)
    try total.add(time.second, 0, .second)
    try total.add(time.microsecond, 0, .microsecond)
    sum.microseconds = isNegative || self.isNegative ? -total.microseconds : total.microseconds
    // In `1 2:03` the number before a time is in days.
    unit = .day
  }

  private mutating func takeNumber(_ bytes: ArraySlice<UInt8>) throws(DateTimeFailure) -> UInt16 {
    let number = try LeadingInteger(bytes, isWide: true)
    let isSigned = bytes.first == 0x2d
    var whole = number.value
    var fraction = 0.0
    if isAgo, self.unit == nil { throw .badFormat }
    var unit = self.unit ?? IntervalUnit(smallestOf: fields)
    if number.rest.first == 0x2d {
      // Years and months: `1-2`.
      let months = try LeadingInteger(number.rest.dropFirst())
      guard (0..<12).contains(months.value) else { throw .fieldOverflow }
      guard months.rest.isEmpty else { throw .badFormat }
      let (product, overflow) = whole.multipliedReportingOverflow(by: 12)
      if overflow || abs(product) > Int(Int32.max) { throw .fieldOverflow }
      whole = product + (isSigned ? -months.value : months.value)
      unit = .month
    } else if number.rest.first == 0x2e {
      fraction = try DateTimeFraction.value(number.rest)
      if isSigned { fraction = -fraction }
    } else if !number.rest.isEmpty {
      throw .badFormat
    }
    if isNegative {
      whole = whole > 0 ? -whole : whole
      fraction = fraction > 0 ? -fraction : fraction
    }
    // In `1 2 hours` the number before the hours is in days.
    self.unit = unit == .hour ? .day : unit
    try sum.add(whole, fraction, unit)
    return unit == .second && fraction != 0 ? Self.seconds : unit.rawValue
  }
}
