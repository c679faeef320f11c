/// The templates of `to_char`, `to_date` and `to_timestamp` for dates and times (manual, 9.8, tables 9.27 and 9.28).
package struct DateTimeTemplate: Sendable {
  /// An element of a template.
  package enum Node: Sendable {
    case field(Field)
    /// A character that is neither a letter nor a digit: on input it matches any separators.
    case separator(String)
    case literal(String)
  }

  /// A pattern with its modifiers.
  package struct Field: Sendable {
    package var name: String
    /// As written: `Month`, `MONTH`, `month`.
    package var written: String
    /// `FM`: no padding.
    package var isTrimmed: Bool
    package var ordinal: Bool?
    /// Whether digits follow immediately on input, so that this field has a fixed width.
    var isFixedWidth = false
    /// `TM` before the name of a month or a day.
    var isTranslated = false
  }

  /// Longest first.
  private static let names = [
    "sssss", "month", "y,yyy", "ssss", "yyyy", "iyyy", "hh24", "hh12", "a.m.", "p.m.", "b.c.", "a.d.", "iddd", "mon",
    "day", "ddd", "yyy", "iyy", "tzh", "tzm", "ff1", "ff2", "ff3", "ff4", "ff5", "ff6", "hh", "mi", "ss", "ms", "us",
    "am", "pm", "yy", "iy", "bc", "ad", "mm", "dy", "dd", "id", "ww", "iw", "cc", "rm", "tz", "of", "y", "i", "d", "w",
    "q", "j",
  ]

  static let numeric: Set<String> = [
    "sssss", "ssss", "y,yyy", "yyyy", "iyyy", "hh24", "hh12", "iddd", "ddd", "yyy", "iyy", "ff1", "ff2", "ff3", "ff4",
    "ff5", "ff6", "hh", "mi", "ss", "ms", "us", "yy", "iy", "mm", "dd", "id", "ww", "iw", "cc", "y", "i", "d", "w", "q",
    "j",
  ]

  package let nodes: [Node]

  /// Whether it depends on `lc_time`.
  package var translatesNames: Bool {
    nodes.contains { if case .field(let field) = $0 { field.isTranslated } else { false } }
  }

  /// Parses a template; anything but a pattern is literal text.
  ///
  /// - Parameter isRevised: false for the rules before feature level 29, which ignore `TM` and letter case.
  package init(_ text: String, isRevised: Bool = false) {
    var nodes: [Node] = []
    var scanner = ByteScanner(text)
    while let byte = scanner.peek {
      if byte == 0x22 || byte == 0x5c {
        nodes.append(.literal(NumberTemplate.quoted(&scanner)))
      } else if let field = isRevised ? Self.field(&scanner) : Self.formerField(&scanner) {
        nodes.append(.field(field))
      } else {
        var bytes = [byte]
        scanner.advance()
        while let next = scanner.peek, next & 0xc0 == 0x80 {
          bytes.append(next)
          scanner.advance()
        }
        let character = String(decoding: bytes, as: UTF8.self)
        nodes.append(isLetter(byte) || isDigit(byte) || byte >= 0x80 ? .literal(character) : .separator(character))
      }
    }
    for index in nodes.indices.dropLast() {
      if case .field(var field) = nodes[index], case .field(let next) = nodes[index + 1],
        DateTimeTemplate.numeric.contains(field.name), DateTimeTemplate.numeric.contains(next.name)
      {
        field.isFixedWidth = true
        nodes[index] = .field(field)
      }
    }
    self.nodes = nodes
  }

  private static let words = ["month", "mon", "day", "dy"]

  private static func field(_ scanner: inout ByteScanner) -> Field? {
    // Letter case cannot be mixed, except in `Month` and the like.
    func accept(_ name: String) -> String? {
      let start = scanner.index
      guard scanner.accept(name) else { return nil }
      let written = scanner.bytes[start..<scanner.index]
      if written.allSatisfy({ $0 < 0x61 })
        || written.dropFirst(words.contains(name) ? 1 : 0).allSatisfy({ lowercase($0) == $0 })
      {
        return String(decoding: written, as: UTF8.self)
      }
      scanner.index = start
      return nil
    }
    let isTrimmed = accept("fm") != nil
    let hasTM = !isTrimmed && accept("tm") != nil
    for name in names {
      guard let written = accept(name) else { continue }
      let (ordinal, isTranslated) = (accept("th").map { $0 == "TH" }, hasTM && words.contains(name))
      if ordinal == nil, scanner.peek == UInt8(ascii: "S") { _ = accept("sp") }
      return Field(
        name: name, written: written, isTrimmed: isTrimmed || isTranslated, ordinal: ordinal, isTranslated: isTranslated
      )
    }
    if let written = accept("fx") { return Field(name: "fx", written: written, isTrimmed: true, ordinal: nil) }
    return isTrimmed || hasTM ? Field(name: "", written: "", isTrimmed: true, ordinal: nil) : nil
  }

  private static func formerField(_ scanner: inout ByteScanner) -> Field? {
    let start = scanner.index
    var isTrimmed = false
    while true {
      if scanner.accept("fm") {
        isTrimmed = true
      } else if !scanner.accept("fx"), !scanner.accept("tm") {
        break
      }
    }
    let begin = scanner.index
    guard let name = names.first(where: { scanner.accept($0) }) else {
      if begin > start { return Field(name: "", written: "", isTrimmed: true, ordinal: nil) }
      scanner.index = start
      return nil
    }
    let written = String(decoding: scanner.bytes[begin..<scanner.index], as: UTF8.self)
    var ordinal: Bool?
    if let byte = scanner.peek, scanner.accept("th") { ordinal = byte == 0x54 }
    return Field(name: name, written: written, isTrimmed: isTrimmed, ordinal: ordinal)
  }
}

/// The values that a template can print.
package struct DateTimeParts: Sendable {
  var year = 0
  var month = 1
  var day = 1
  /// Days since 2000-01-01; nil for an interval.
  var days: Int64?
  var hour: Int64 = 0
  var minute: Int64 = 0
  var second: Int64 = 0
  var microsecond: Int64 = 0
  var offsetSeconds: Int?
  var zoneName: String?

  /// From a timestamp, in the local time of its zone if it has one.
  package init(timestamp: Int64, zone: TimeZoneRule.LocalTime? = nil) {
    let (days, time) = CivilCalendar.split(timestamp)
    (year, month, day) = CivilCalendar.date(days: days)
    self.days = days
    setTime(time)
    offsetSeconds = zone?.offsetSeconds
    zoneName = zone?.abbreviation
  }

  /// From an interval.
  package init(_ interval: IntervalValue) {
    year = Int(interval.months / 12)
    month = Int(interval.months % 12)
    day = Int(interval.days)
    setTime(interval.microseconds)
  }

  private mutating func setTime(_ time: Int64) {
    hour = time / CivilCalendar.microsecondsPerHour
    minute = time / CivilCalendar.microsecondsPerMinute % 60
    second = time / CivilCalendar.microsecondsPerSecond % 60
    microsecond = time % CivilCalendar.microsecondsPerSecond
  }
}
