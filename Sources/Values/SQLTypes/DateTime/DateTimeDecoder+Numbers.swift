// Numbers in dates and times: their meaning depends on their width and on the fields already found.
extension DateTimeDecoder {
  // MARK: Dates

  /// A date with punctuation: `1999-01-08`, `1/8/99`, `08-jan-99`.
  mutating func setDate(_ bytes: [UInt8]) throws(DateTimeFailure) -> Fields {
    var parts: [ArraySlice<UInt8>] = []
    var index = 0
    while index < bytes.count {
      while index < bytes.count, !isDigit(bytes[index]), !isLetter(bytes[index]) { index += 1 }
      guard index < bytes.count else { throw .badFormat }
      let start = index
      let isNumber = isDigit(bytes[start])
      while index < bytes.count, isNumber ? isDigit(bytes[index]) : isLetter(bytes[index]) { index += 1 }
      parts.append(bytes[start..<index])
    }
    var known = found
    var fields: Fields = []
    func add(_ field: Fields) throws(DateTimeFailure) {
      guard known.isDisjoint(with: field) else { throw .badFormat }
      known.formUnion(field)
      fields.formUnion(field)
    }
    // A name can only be the month.
    for part in parts where isLetter(part[part.startIndex]) {
      switch DateTimeWords.word(String(decoding: part, as: UTF8.self)) {
      case .month(let number):
        month = number
        hasTextMonth = true
        try add(.month)
      case .ignored: break
      default: throw .badFormat
      }
    }
    for part in parts where isDigit(part[part.startIndex]) { try add(try setNumber(part, known)) }
    guard known.subtracting([.dayOfYear, .zone]) == .date else { throw .badFormat }
    return fields
  }

  mutating func takeNumber(_ token: DateTimeToken) throws(DateTimeFailure) -> Fields {
    let bytes = token.bytes[...]
    if let point = bytes.firstIndex(of: 0x2e) {
      if found.isDisjoint(with: .date) { return try setDate(token.bytes) }
      return point > 2 ? try setConcatenated(bytes, found) : try setNumber(bytes, found)
    }
    // Numbers of six or more digits are a complete date or time, unless both are known.
    if bytes.count >= 6, found.isDisjoint(with: .date) || found.isDisjoint(with: .time) {
      return try setConcatenated(bytes, found)
    }
    return try setNumber(bytes, found)
  }

  mutating func takeNumberOfTime(_ token: DateTimeToken, _ index: Int) throws(DateTimeFailure) -> Fields {
    let bytes = token.bytes[...]
    let known = found.union(.date)
    guard let point = bytes.firstIndex(of: 0x2e) else {
      return bytes.count > 4 ? try setConcatenated(bytes, known) : try setNumber(bytes, known)
    }
    if index == 0, tokens.count >= 2, tokens[tokens.count - 1].kind == .date { return try setDate(token.bytes) }
    guard point > 2 else { throw .badFormat }
    return try setConcatenated(bytes, known)
  }

  /// One number of a date.
  private mutating func setNumber(_ bytes: ArraySlice<UInt8>, _ known: Fields) throws(DateTimeFailure) -> Fields {
    let number = try LeadingInteger(bytes)
    guard number.width > 0 else { throw .badFormat }
    if number.rest.first == 0x2e {
      if number.width > 2 { return try setConcatenated(bytes, known.union(.date)) }
      microsecond = try DateTimeFraction.microseconds(number.rest)
    } else if !number.rest.isEmpty {
      throw .badFormat
    }
    let value = number.value
    let width = bytes.count
    let date = known.intersection(.date)
    if width == 3, date == .year, (1...366).contains(value) {
      dayOfYear = value
      return [.dayOfYear, .month, .day]
    }
    switch date {
    case []: return setFirst(value, width)
    case .year, .day: return setMonth(value)
    case .month: return hasTextMonth && yearComesFirst(width) ? setYear(value, width) : setDay(value)
    case [.year, .month]:
      if hasTextMonth, width >= 3, hasShortYear {
        // The supposed short year is the day.
        day = year
        year = value
        hasShortYear = false
        return .day
      }
      return setDay(value)
    case [.month, .day]: return setYear(value, width)
    case .date: return try setConcatenated(bytes, known)
    default: throw .badFormat
    }
  }

  private func yearComesFirst(_ width: Int) -> Bool { width >= 3 || context.dateOrder == .yearMonthDay }

  private mutating func setFirst(_ value: Int, _ width: Int) -> Fields {
    if yearComesFirst(width) { return setYear(value, width) }
    return context.dateOrder == .dayMonthYear ? setDay(value) : setMonth(value)
  }

  private mutating func setYear(_ value: Int, _ width: Int) -> Fields {
    year = value
    hasShortYear = width <= 2
    return .year
  }

  private mutating func setMonth(_ value: Int) -> Fields {
    month = value
    return .month
  }

  private mutating func setDay(_ value: Int) -> Fields {
    day = value
    return .day
  }

  /// `20011223`, `040506`, `0405`, `040506.789`.
  mutating func setConcatenated(_ bytes: ArraySlice<UInt8>, _ known: Fields) throws(DateTimeFailure) -> Fields {
    var digits = bytes
    // Out-of-range numbers are reported later, since other errors take precedence.
    func number(_ part: ArraySlice<UInt8>) -> Int { (try? LeadingInteger(part).value) ?? Int(Int32.max) }
    if let point = bytes.firstIndex(of: 0x2e) {
      microsecond = try DateTimeFraction.microseconds(bytes[point...])
      digits = bytes[..<point]
    } else if !known.isSuperset(of: .date), digits.count >= 6 {
      let yearWidth = digits.count - 4
      year = number(digits.prefix(yearWidth))
      month = number(digits.dropFirst(yearWidth).prefix(2))
      day = number(digits.suffix(2))
      if yearWidth == 2 { hasShortYear = true }
      return .date
    }
    guard !known.isSuperset(of: .time), digits.count == 6 || digits.count == 4 else { throw .badFormat }
    hour = number(digits.prefix(2))
    minute = number(digits.dropFirst(2).prefix(2))
    second = digits.count == 6 ? number(digits.suffix(2)) : 0
    return .time
  }

  /// A number after its label, as in `y2001m02d04`.
  mutating func takeLabelled(_ token: DateTimeToken, _ label: Label) throws(DateTimeFailure) -> Fields {
    let number = try LeadingInteger(token.bytes[...])
    let hasFraction = number.rest.first == 0x2e
    guard hasFraction || number.rest.isEmpty else { throw .badFormat }
    guard case .unit(let unit) = label else {
      let fields = try setConcatenated(token.bytes[...], found.union(.date))
      guard fields == .time else { throw .badFormat }
      return fields
    }
    if hasFraction, unit != .julian, unit != .second { throw .badFormat }
    let value = number.value
    switch unit {
    case .year:
      year = value
      return .year
    case .month:
      guard found.contains(.month), found.contains(.hour) else { return setMonth(value) }
      minute = value
      return .minute
    case .day: return setDay(value)
    case .hour:
      hour = value
      return .hour
    case .minute:
      minute = value
      return .minute
    case .second:
      second = value
      if hasFraction { microsecond = try DateTimeFraction.microseconds(number.rest) }
      return hasFraction ? [.second, .fraction] : .second
    case .julian:
      try setJulian(value)
      guard hasFraction else { return .date }
      let part = try DateTimeFraction.value(number.rest) * Double(CivilCalendar.microsecondsPerDay)
      setTime(microseconds: Int64(part))
      return [.date, .time]
    case .other: throw .badFormat
    }
  }

  mutating func setJulian(_ value: Int) throws(DateTimeFailure) {
    if value < 0 { throw .fieldOverflow }
    setDay(Int64(value) - CivilCalendar.epochJulianDay)
    isJulian = true
  }

  mutating func setDay(_ days: Int64) {
    (year, month, day) = CivilCalendar.date(days: days)
    isJulian = true
  }

  func checkedDate() throws(DateTimeFailure) -> Int64 {
    var year = year
    if found.contains(.year), !isJulian {
      if isBeforeChrist || !hasShortYear {
        if year <= 0 { throw .fieldOverflow }
        if isBeforeChrist { year = 1 - year }
      } else {
        year += year < 70 ? 2000 : year < 100 ? 1900 : 0
      }
    }
    if found.contains(.dayOfYear) {
      return CivilCalendar.days(year: year, month: 1, day: 1) + Int64(dayOfYear) - 1
    }
    if found.contains(.month), !(1...12).contains(month) { throw .monthDayOverflow }
    if found.contains(.day), !(1...31).contains(day) { throw .monthDayOverflow }
    guard found.isSuperset(of: .date) else { return 0 }
    if day > CivilCalendar.length(ofMonth: month, year: year) { throw .fieldOverflow }
    return CivilCalendar.days(year: year, month: month, day: day)
  }

  // MARK: Times

  /// `hh:mm`, `hh:mm:ss`, `hh:mm:ss.ffffff`, and `mm:ss.ffffff`.
  mutating func setTime(_ bytes: ArraySlice<UInt8>) throws(DateTimeFailure) {
    let time = try ClockTime(bytes, minutesFirst: false)
    guard let hour = Int32(exactly: time.hour) else { throw .fieldOverflow }
    (self.hour, minute, second, microsecond) = (Int(hour), time.minute, time.second, time.microsecond)
  }

  mutating func setTime(microseconds: Int64) {
    let seconds = Int(microseconds / CivilCalendar.microsecondsPerSecond)
    (hour, minute, second) = (seconds / 3600, seconds / 60 % 60, seconds % 60)
    microsecond = Int(microseconds % CivilCalendar.microsecondsPerSecond)
  }

  /// The time of day; 24:00:00 and a second of 60 are allowed.
  func checkedTime() throws(DateTimeFailure) -> Int64 {
    guard (0...24).contains(hour), (0..<60).contains(minute), (0...60).contains(second) else { throw .fieldOverflow }
    let total = Int64((hour * 60 + minute) * 60 + second) * CivilCalendar.microsecondsPerSecond + Int64(microsecond)
    guard total <= CivilCalendar.microsecondsPerDay else { throw .fieldOverflow }
    return total
  }
}

/// Hours, minutes and seconds separated by colons. The hour is unlimited: in an interval it can be large.
struct ClockTime {
  var hour: Int
  var minute: Int
  var second = 0
  var microsecond = 0

  /// - Parameter minutesFirst: whether two numbers are minutes and seconds; with a fraction they always are.
  init(_ bytes: ArraySlice<UInt8>, minutesFirst: Bool) throws(DateTimeFailure) {
    let first = try LeadingInteger(bytes, isWide: true)
    guard first.rest.first == 0x3a else { throw .badFormat }
    let next = try LeadingInteger(first.rest.dropFirst())
    hour = first.value
    minute = next.value
    switch next.rest.first {
    case nil: if minutesFirst { try shift() }
    case 0x2e:
      microsecond = try DateTimeFraction.microseconds(next.rest)
      try shift()
    case 0x3a:
      let last = try LeadingInteger(next.rest.dropFirst())
      second = last.value
      if last.rest.first == 0x2e {
        microsecond = try DateTimeFraction.microseconds(last.rest)
      } else if !last.rest.isEmpty {
        throw .badFormat
      }
    default: throw .badFormat
    }
    guard hour >= 0, (0..<60).contains(minute), (0...60).contains(second) else { throw .fieldOverflow }
  }

  private mutating func shift() throws(DateTimeFailure) {
    if hour > Int(Int32.max) { throw .fieldOverflow }
    (hour, minute, second) = (0, hour, minute)
  }
}

/// A numeric time zone offset.
enum ZoneOffset {
  /// `+hh`, `+hhmm`, `+hh:mm`, `+hh:mm:ss` in seconds east of UTC.
  static func seconds(_ bytes: ArraySlice<UInt8>) throws(DateTimeFailure) -> Int {
    guard bytes.first == 0x2b || bytes.first == 0x2d else { throw .badFormat }
    let digits = bytes.dropFirst()
    let first = try LeadingInteger(digits, overflow: .zoneOverflow)
    var parts = [first.value, 0, 0]
    var rest = first.rest
    if rest.isEmpty, bytes.count > 3 { parts = [first.value / 100, first.value % 100, 0] }
    for place in 1...2 where rest.first == 0x3a {
      let next = try LeadingInteger(rest.dropFirst(), overflow: .zoneOverflow)
      parts[place] = next.value
      rest = next.rest
    }
    guard (0...15).contains(parts[0]), (0..<60).contains(parts[1]), (0..<60).contains(parts[2]) else {
      throw .zoneOverflow
    }
    guard rest.isEmpty else { throw .badFormat }
    let seconds = (parts[0] * 60 + parts[1]) * 60 + parts[2]
    return bytes.first == 0x2d ? -seconds : seconds
  }
}
