/// Combines a text's tokens into a date, a time of day or both, by PostgreSQL's rules (manual, appendix B.1): each
/// token's meaning depends on what was found before it.
struct DateTimeDecoder {
  /// Whether to read a date (with or without a time) or only a time of day.
  enum Target { case date, timeOfDay }

  /// The result of parsing a text.
  struct Result {
    /// `infinity` and similar values: the other fields are then meaningless.
    var special: DateTimeWords.Special?
    /// Days since 2000-01-01; 0 for a time of day without a date.
    var days: Int64 = 0
    /// The time of day.
    var microseconds: Int64 = 0
    /// The offset of the zone in the text, or otherwise of the session's zone at that time.
    var offsetSeconds = 0
  }

  /// The fields found so far.
  struct Fields: OptionSet {
    let rawValue: UInt32
    static let year = Fields(rawValue: 1)
    static let month = Fields(rawValue: 2)
    static let day = Fields(rawValue: 4)
    static let dayOfYear = Fields(rawValue: 8)
    static let hour = Fields(rawValue: 16)
    static let minute = Fields(rawValue: 32)
    static let second = Fields(rawValue: 64)
    static let fraction = Fields(rawValue: 128)
    static let zone = Fields(rawValue: 256)
    static let daylightZone = Fields(rawValue: 512)
    static let daylightWord = Fields(rawValue: 1024)
    static let meridian = Fields(rawValue: 2048)
    static let era = Fields(rawValue: 4096)
    static let weekday = Fields(rawValue: 8192)
    static let special = Fields(rawValue: 16384)
    static let date: Fields = [.year, .month, .day]
    static let time: Fields = [.hour, .minute, .second, .fraction]
  }

  /// The label before a number: `y2001`, `j2451187`, the `t` before a time.
  enum Label { case unit(DateTimeWords.Unit), time }

  let context: ConversionContext
  let target: Target
  let tokens: [DateTimeToken]
  var found: Fields = []
  var label: Label?
  var year = 0
  var month = 0
  var day = 0
  var dayOfYear = 0
  var hour = 0
  var minute = 0
  var second = 0
  var microsecond = 0
  var hasTextMonth = false
  var hasShortYear = false
  var isJulian = false
  var isBeforeChrist = false
  var isAfternoon: Bool?
  var special: DateTimeWords.Special?
  var offsetSeconds = 0
  var zone: TimeZoneRule?
  /// The abbreviation as written, if its offset depends on the time.
  var abbreviation: String?

  private init(_ tokens: [DateTimeToken], _ target: Target, _ context: ConversionContext) {
    self.tokens = tokens
    self.target = target
    self.context = context
  }

  /// Parses a text.
  static func decode(
    _ text: String, _ target: Target, context: ConversionContext
  ) throws(DateTimeFailure) -> Result {
    let tokens = try DateTimeToken.split(text)
    guard !tokens.isEmpty else { throw .badFormat }
    var decoder = DateTimeDecoder(tokens, target, context)
    for index in tokens.indices {
      guard let fields = try decoder.take(index) else { continue }
      guard decoder.found.isDisjoint(with: fields) else { throw .badFormat }
      decoder.found.formUnion(fields)
    }
    return try decoder.finish()
  }

  /// The fields set by a token, nil for a word without meaning.
  private mutating func take(_ index: Int) throws(DateTimeFailure) -> Fields? {
    let token = tokens[index]
    switch token.kind {
    case .date: return target == .date ? try takeDate(token) : try takeDateOfTime(token, index)
    case .time:
      if target == .date, label != nil { try takeTimeLabel() }
      try setTime(token.bytes[...])
      if target == .date { _ = try checkedTime() }
      return .time
    case .number:
      if let label {
        self.label = nil
        return try takeLabelled(token, label)
      }
      return target == .date ? try takeNumber(token) : try takeNumberOfTime(token, index)
    case .signedNumber:
      offsetSeconds = try ZoneOffset.seconds(token.bytes[...])
      return .zone
    case .word, .signedWord: return try takeWord(token, index)
    }
  }

  /// Consumes the `t` before a time; any other label is an error here.
  private mutating func takeTimeLabel() throws(DateTimeFailure) {
    guard case .time = label else { throw .badFormat }
    label = nil
  }

  // MARK: Dates and zones with punctuation

  private mutating func takeDate(_ token: DateTimeToken) throws(DateTimeFailure) -> Fields {
    if case .unit(.julian) = label {
      label = nil
      let number = try LeadingInteger(token.bytes[...])
      try setJulian(number.value)
      offsetSeconds = try ZoneOffset.seconds(number.rest)
      return Fields.date.union(.time).union(.zone)
    }
    guard label != nil || found.isSuperset(of: [.month, .day]) else { return try setDate(token.bytes) }
    // After a date, this is a zone, or a time in digits with its zone.
    if label == nil, let first = token.bytes.first, !isDigit(first) { return try setZone(token.text) }
    if label != nil { try takeTimeLabel() }
    return try takeTimeWithZone(token, knowingDate: found)
  }

  private mutating func takeDateOfTime(_ token: DateTimeToken, _ index: Int) throws(DateTimeFailure) -> Fields {
    // A date may come first, to determine a zone's daylight saving.
    if index == 0, tokens.count >= 2, tokens[tokens.count - 1].kind == .date || tokens[1].kind == .time {
      return try setDate(token.bytes)
    }
    guard let first = token.bytes.first, isDigit(first) else { return try setZone(token.text) }
    return try takeTimeWithZone(token, knowingDate: found.union(.date))
  }

  /// `040506-08`.
  private mutating func takeTimeWithZone(
    _ token: DateTimeToken, knowingDate found: Fields
  ) throws(DateTimeFailure) -> Fields {
    guard !found.isSuperset(of: .time), let hyphen = token.bytes.firstIndex(of: 0x2d) else { throw .badFormat }
    offsetSeconds = try ZoneOffset.seconds(token.bytes[hyphen...])
    return try setConcatenated(token.bytes[..<hyphen], found).union(.zone)
  }

  private mutating func setZone(_ name: String) throws(DateTimeFailure) -> Fields {
    guard let rule = context.zone(named: name) else { throw .unknownZone(name) }
    zone = rule
    return .zone
  }

  // MARK: Words

  private mutating func takeWord(_ token: DateTimeToken, _ index: Int) throws(DateTimeFailure) -> Fields? {
    let text = token.text
    if let abbreviation = ZoneAbbreviation.named(text, in: context.modes) {
      return try setAbbreviation(abbreviation, text)
    }
    guard let word = DateTimeWords.word(text) else {
      // It may be the full name of a zone, without punctuation.
      guard let rule = context.zone(named: text) else {
        throw ZoneAbbreviation.plainZones.contains(text) ? .unknownZone(text) : .badFormat
      }
      zone = rule
      return .zone
    }
    switch word {
    case .month(let number):
      guard target == .date else { throw .badFormat }
      let wasDay = found.contains(.month) && !hasTextMonth && !found.contains(.day) && (1...31).contains(month)
      // A number before the name, taken for the month, is the day.
      if wasDay { day = month }
      hasTextMonth = true
      month = number
      return wasDay ? .day : .month
    case .weekday:
      guard target == .date else { throw .badFormat }
      return .weekday
    case .meridian(let isAfternoon):
      self.isAfternoon = isAfternoon
      return .meridian
    case .era(let isBeforeChrist):
      self.isBeforeChrist = isBeforeChrist
      return .era
    case .ignored: return nil
    case .unit(let unit):
      label = .unit(unit)
      return []
    case .isoTime:
      guard target == .timeOfDay || found.isSuperset(of: .date), tokens.indices.contains(index + 1),
        [.number, .time, .date].contains(tokens[index + 1].kind)
      else { throw .badFormat }
      label = .time
      return []
    case .daylight:
      offsetSeconds += 3600
      return [.daylightWord, .daylightZone]
    case .special(let special): return try takeSpecial(special)
    }
  }

  private mutating func setAbbreviation(
    _ abbreviation: ZoneAbbreviation, _ text: String
  ) throws(DateTimeFailure) -> Fields {
    switch abbreviation {
    case .fixed(let seconds, let isDaylightSaving):
      offsetSeconds = seconds
      return isDaylightSaving ? [.zone, .daylightZone] : .zone
    case .varying(let name):
      _ = try setZone(name)
      self.abbreviation = text
      return .zone
    }
  }

  private mutating func takeSpecial(_ special: DateTimeWords.Special) throws(DateTimeFailure) -> Fields {
    let now = context.timeZone.wallClock(at: context.transactionTimestamp)
    let (today, time) = CivilCalendar.split(now)
    switch special {
    case .midnight:
      offsetSeconds = 0
      return [.time, .zone]
    case .now:
      setTime(microseconds: time)
      if target == .timeOfDay { return .time }
      setDay(today)
      offsetSeconds = context.timeZone.localTime(at: context.transactionTimestamp).offsetSeconds
      return [.date, .time, .zone]
    default: break
    }
    guard target == .date else { throw .badFormat }
    switch special {
    case .today: setDay(today)
    case .tomorrow: setDay(today + 1)
    case .yesterday: setDay(today - 1)
    default:
      // Any date next to it is ignored.
      self.special = special
      return .special
    }
    return .date
  }

  // MARK: Result

  private mutating func finish() throws(DateTimeFailure) -> Result {
    if special != nil { return Result(special: special) }
    var result = Result()
    if found.contains(.year) || found.contains(.month) || found.contains(.day) || found.contains(.dayOfYear) {
      result.days = try checkedDate()
    }
    if let isAfternoon {
      if hour > 12 { throw .fieldOverflow }
      if hour == 12, !isAfternoon { hour = 0 } else if hour != 12, isAfternoon { hour += 12 }
    }
    guard found.isSuperset(of: target == .date ? .date : .time) else { throw .badFormat }
    result.microseconds = try checkedTime()
    result.offsetSeconds = try resolvedOffset(result)
    return result
  }

  private func resolvedOffset(_ result: Result) throws(DateTimeFailure) -> Int {
    let hasDate = found.isSuperset(of: .date)
    if !hasDate, !found.isDisjoint(with: .date), zone != nil || !found.contains(.zone) { throw .badFormat }
    if zone != nil || !found.contains(.zone), found.contains(.daylightWord) { throw .badFormat }
    var days = result.days
    if !hasDate {
      // The offset of a full name depends on the date; an abbreviation and the session's zone use today's.
      if let zone, abbreviation == nil {
        guard let offset = zone.fixedOffsetSeconds else { throw .badFormat }
        return offset
      }
      days = CivilCalendar.split(context.timeZone.wallClock(at: context.transactionTimestamp)).days
    }
    let wallClock = CivilCalendar.timestamp(days: days, microseconds: result.microseconds) ?? 0
    if let zone, let abbreviation { return zone.offsetSeconds(abbreviation: abbreviation, wallClock: wallClock) }
    if let zone { return zone.offsetSeconds(wallClock: wallClock) }
    return found.contains(.zone) ? offsetSeconds : context.timeZone.offsetSeconds(wallClock: wallClock)
  }
}
