import SQLTypes

/// An argument that can be a date or a time. The form of a text or number tells which it is.
enum DateOrTime {
  case date(WrittenDate)
  /// Microseconds, which may exceed the range of TIME.
  case time(Int64)

  /// How ambiguous forms are read.
  enum Preference {
    /// The number 20240229 is a date, but a text needs a time of day to be one.
    case time
    /// The number 20240229 is 2024 hours.
    case duration
    /// Like `duration`, but a text is a date if it can be one, and digits alone are no time.
    case day

    /// Whether the time of a day such as February 30 can be read.
    fileprivate func takesAnyDay(_ rules: DateRules) -> Bool { self == .time && rules.contains(.revised) }
  }

  /// The hours of the years 1 to 9999.
  private static let maximumHours: Int64 = 87_649_415

  init?(_ value: MySQLValue, _ preference: Preference, _ context: ConversionContext, _ rules: DateRules = []) {
    let kind = MySQLValue.Kind(value.type)
    let number = kind.isNumber ? value.splitNumber(context, rules) : nil
    let datesFrom = preference == .time ? 10_000_000 : (Self.maximumHours + 1) * 10000
    if kind == .time {
      self = .time(MySQLTime.clamped(value.value.integerValue ?? 0))
    } else if let number, number.isNegative || !(datesFrom...99_991_231_235_959).contains(number.whole) {
      let overflows = preference == .time && number.whole > 8_385_959
      var fields = Self.unpacked(number.whole)
      if overflows { fields = rules.contains(.revised) && number.whole < 1 << 56 ? [839] + fields[1...] : [839, 0, 0] }
      guard let time = Self.time(fields, number.microseconds) else { return nil }
      self = .time(number.isNegative ? -time : time)
    } else if kind.isNumber || kind.isTemporal {
      guard let date = value.fields(context, rules), date.isPossible || preference.takesAnyDay(rules) else {
        return nil
      }
      self = .date(date)
    } else {
      guard let read = Self.read(value.text(context), preference, rules) else { return nil }
      self = read
    }
  }

  /// As a TIME.
  var time: Int64 {
    switch self {
    case .date(let date): date.time
    case .time(let time): MySQLTime.clamped(time)
    }
  }

  private static func read(_ text: String, _ preference: Preference, _ rules: DateRules) -> DateOrTime? {
    var rest = Array(text.utf8).drop(while: isBlank)
    let isNegative = rest.first == UInt8(ascii: "-")
    if isNegative || rest.first == UInt8(ascii: "+") { rest = rest.dropFirst().drop(while: isBlank) }
    var date: DateOrTime? {
      WrittenDate(text, rules).flatMap { $0.isPossible || preference.takesAnyDay(rules) ? .date($0) : nil }
    }
    if hasDateAndTime(rest) { return date }
    let first = rest.takeDigits()
    let mayBeDate = preference == .day || first.count >= 12 || rest.first == UInt8(ascii: "T")
    if mayBeDate, rest.first != UInt8(ascii: ":"), let date { return date }
    guard !first.isEmpty else { return nil }
    var fields = [min(number(first.drop { $0 == 0x30 }), 1 << 50)]
    var hours = rest.drop(while: isBlank)
    let hasDays = hours.first.map(isDigit) == true && hours.dropFirst().first.map(isBlank) == false
    if hasDays {
      fields = [fields[0] * 24 + number(hours.takeDigits())]
      rest = hours
    }
    while fields.count < 3, rest.first == UInt8(ascii: ":"), rest.dropFirst().first.map(isDigit) == true {
      rest.removeFirst()
      fields.append(number(rest.takeDigits()))
    }
    if fields.count == 1, !hasDays {
      guard preference != .day, fields[0] <= UInt32.max else { return nil }
      fields = unpacked(fields[0])
    }
    if preference == .time { fields[0] = min(fields[0], maximumHours) }
    guard let time = time(fields + [0, 0], rest.takeFraction(rules)) else { return nil }
    let exponent = rest.dropFirst().drop { "+-".utf8.contains($0) }
    if rest.first.map("eE".utf8.contains) == true, exponent.first.map(isDigit) == true { return nil }
    return .time(isNegative ? -time : time)
  }

  /// Whether three numbers are followed by `T`, or by a blank and a fourth.
  private static func hasDateAndTime(_ text: ArraySlice<UInt8>) -> Bool {
    var rest = text
    for place in 0..<3 {
      guard !rest.takeDigits().isEmpty, place == 2 || rest.popFirst().map(isBlank) == false else { return false }
    }
    return rest.first == UInt8(ascii: "T") || rest.drop(while: isBlank).first.map(isDigit) == true
  }

  private static func unpacked(_ digits: Int64) -> [Int64] { [digits / 10000, digits / 100 % 100, digits % 100] }

  private static func time(_ fields: [Int64], _ microseconds: Int64) -> Int64? {
    guard fields[0] <= maximumHours, fields[1] < 60, fields[2] < 60 else { return nil }
    let seconds = fields[0] * 3600 + fields[1] * 60 + fields[2]
    return min(seconds * MySQLMoment.second + microseconds, (maximumHours + 1) * 3600 * MySQLMoment.second - 1)
  }
}

extension WrittenDate {
  init(_ moment: MySQLMoment, hasTime: Bool) {
    (year, month, day, time) = (moment.year, moment.month, moment.day, moment.time)
    (self.hasTime, isTimeApart, isTruncated) = (hasTime, hasTime, false)
    hasCommonYearZero = moment.hasCommonYearZero
  }

  /// Whether the day exists, or its month or day is zero.
  var isPossible: Bool { month == 0 || day == 0 || moment != nil }
}

extension MySQLValue {
  /// The value as a date whose month or day may be zero.
  func dateFields(_ context: ConversionContext, _ rules: DateRules = []) -> WrittenDate? {
    fields(context, rules).flatMap { $0.isPossible ? $0 : nil }
  }

  /// The same, but the day may also be past the end of its month.
  func fields(_ context: ConversionContext, _ rules: DateRules) -> WrittenDate? {
    let kind = Kind(type)
    if kind.isTemporal { return moment(context).map { WrittenDate($0.following(rules), hasTime: kind != .date) } }
    guard kind.isNumber else { return WrittenDate(text(context), rules) }
    // YYMMDD and YYMMDDhhmmss have lost their leading zeros.
    let (isNegative, whole, microseconds) = splitNumber(context, rules)
    guard !isNegative, !(1...100).contains(whole), !(991_232...10_000_100).contains(whole),
      !rules.contains(.revised) || !(100_000_000..<101_000_000).contains(whole)
    else { return nil }
    var date = WrittenDate(padded(whole, whole < 100_000_000 ? 6 : whole < 1_000_000_000_000 ? 12 : 14))
    if date?.hasTime == true { date?.add(fraction: microseconds) }
    return date
  }

  /// A number's sign, its whole part up to 18 digits, and six digits of its fraction.
  func splitNumber(_ context: ConversionContext, _ rules: DateRules = []) -> (
    isNegative: Bool, whole: Int64, microseconds: Int64
  ) {
    let value = decimal(context).value
    var digits = Array(value.absolute().text.utf8)[...]
    return (value.isNegative, number(digits.takeDigits()), digits.takeFraction(rules))
  }

  /// Whether a text can follow the keyword `date`, `time` or `timestamp`.
  package func isLiteral(after keyword: String) -> Bool {
    guard keyword == "time" else {
      return dateFields(.standard, .commonYearZero).map { !$0.isTruncated && $0.hasTime == (keyword == "timestamp") }
        ?? false
    }
    guard case .time(let time)? = DateOrTime(self, .time, .standard) else { return false }
    return abs(time) <= MySQLTime.limit && MySQLTime.scan(text())?.isTruncated != true
  }

  /// The digits of a second's fraction that a text has written; 6 if it is neither a date nor a time.
  package var writtenFractionDigits: Int {
    let parts = Array(text().utf8).split(separator: UInt8(ascii: "."))
    guard let read = (parts.count == 2 ? nil : DateOrTime(self, .day, .standard)) ?? DateOrTime(self, .time, .standard)
    else { return 6 }
    let time = if case .time(let time) = read { time } else { read.time }
    let digits = parts.dropFirst().last?.prefix(while: isDigit) ?? []
    return fraction(digits[...]) == abs(time) % MySQLMoment.second ? min(6, digits.count) : 0
  }
}
