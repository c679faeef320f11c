import SQLTypes

/// Reads the fields of `to_date` and `to_timestamp` (PostgreSQL 15 manual, 9.8).
package struct DateReader {
  private typealias Field = DateTimeTemplate.Field

  private let text: [Unicode.Scalar]
  private var rest: ArraySlice<Unicode.Scalar>
  private var fields: DateFields
  /// After `FX`, each character of the template consumes exactly one.
  private var isExact = false
  /// The characters skipped since the last field, minus those that the template has.
  private var surplus = 0

  /// - Throws: 22007, 22008, 0A000.
  package static func read(_ text: String, _ template: DateTimeTemplate) throws(SQLError) -> DateFields {
    var reader = DateReader(text)
    for (place, node) in template.nodes.enumerated() where !reader.rest.isEmpty {
      if case .field(let field) = node {
        try reader.read(field, before: template.nodes.dropFirst(place + 1).first)
      } else {
        if place == 0 { reader.skipSpaces() }
        reader.skip(node)
      }
    }
    return reader.fields
  }

  private init(_ given: String) {
    text = Array(given.unicodeScalars)
    (rest, fields) = (text[...], DateFields(text: given))
  }

  private mutating func skipSpaces() {
    while !isExact, rest.first?.isSpace == true { (rest, surplus) = (rest.dropFirst(), surplus + 1) }
  }

  private mutating func skip(_ node: DateTimeTemplate.Node) {
    if case .literal(let literal) = node {
      for _ in literal.unicodeScalars { if !isExact, surplus > 0 { surplus -= 1 } else { rest = rest.dropFirst() } }
    } else if let next = rest.first, isExact || next.isASCII && !next.isDigit && !next.properties.isAlphabetic {
      rest.removeFirst()
    } else {
      surplus -= 1
    }
  }

  /// By pattern: the part of the date, and the number of digits if a number follows directly.
  private static let numbers: [String: (part: DateFields.Part, width: Int)] = [
    "hh": (.hour, 2), "hh12": (.hour, 2), "hh24": (.hour, 2), "mi": (.minute, 2), "ss": (.second, 2),
    "ms": (.millisecond, 3), "us": (.microsecond, 6), "ff1": (.microsecond, 1), "ff2": (.microsecond, 2),
    "ff3": (.microsecond, 3), "ff4": (.microsecond, 4), "ff5": (.microsecond, 5), "ff6": (.microsecond, 6),
    "ssss": (.secondOfDay, 4), "sssss": (.secondOfDay, 5), "tzh": (.zoneHour, 2), "tzm": (.zoneMinute, 2),
    "mm": (.month, 2), "dd": (.day, 2), "ddd": (.dayOfYear, 3), "iddd": (.dayOfYear, 3), "d": (.weekday, 1),
    "id": (.weekday, 1), "ww": (.week, 2), "iw": (.week, 2), "w": (.weekOfMonth, 1), "q": (.quarter, 1),
    "cc": (.century, 2), "j": (.julianDay, 1), "yyyy": (.year, 4), "yyy": (.year, 3), "yy": (.year, 2), "y": (.year, 1),
    "iyyy": (.year, 4), "iyy": (.year, 3), "iy": (.year, 2), "i": (.year, 1), "y,yyy": (.year, 4),
  ]

  private mutating func read(_ field: Field, before next: DateTimeTemplate.Node?) throws(SQLError) {
    if field.name == "fx" { isExact = true }
    guard field.name != "fx", !field.name.isEmpty else { return }
    skipSpaces()
    if let (part, width) = Self.numbers[field.name] {
      let touchesNumber =
        switch next {
        case .field(let other): other.name != "tzh" && Self.numbers[other.name] != nil
        case .literal(let literal): literal.unicodeScalars.first?.isDigit == true
        default: false
        }
      try readNumber(field, part, width: width, isFixed: touchesNumber && !field.isTrimmed && field.ordinal == nil)
      if field.ordinal != nil, part != .zoneHour, part != .zoneMinute { rest = rest.dropFirst(2) }
    } else {
      try readWord(field)
    }
    surplus = 0
    skipSpaces()
  }

  private mutating func readNumber(_ field: Field, _ part: DateFields.Part, width: Int, isFixed: Bool) throws(SQLError)
  {
    if part == .zoneHour {
      // A separator of the template may have consumed the sign.
      let hasSign = ["+", "-", " "].contains(rest.first)
      fields.zoneSign = (hasSign ? rest.removeFirst() : surplus > 0 ? text[rest.startIndex - 1] : "+") == "-" ? -1 : 1
    }
    let start = rest.startIndex
    var value = try integer(field, width: isFixed && field.name != "y,yyy" ? width : nil)
    if field.name != "y,yyy" { try fields.check(part, equals: value, by: field) }
    let length = rest.startIndex - start
    func scaled(_ number: Int, from digits: Int, to wanted: Int) -> Int {
      (min(digits, wanted)..<wanted).reduce(number) { number, _ in number * 10 }
    }
    switch part {
    case .year where field.name == "y,yyy":
      guard rest.popFirst() == "," else { throw invalid(field) }
      value = value * 1000 + (try integer(field, width: rest.prefix(3).prefix(while: \.isDigit).count))
    case .year:
      fields.hasShortYear = width <= 2
      // The year that is nearest to 2020.
      if width < 4, length < 4 { value += (70..<100).contains(value) ? 1900 : value < 520 ? 2000 : 1000 }
    case .hour where field.name != "hh24": fields.is12Hour = true
    case .millisecond: value = scaled(value, from: length, to: 3)
    case .microsecond:
      (value, fields.roundingMicroseconds) = (scaled(value, from: length, to: 6), scaled(1, from: width, to: 6))
    case .weekday where field.name == "id": value = value < 7 ? value + 1 : 1
    case .zoneMinute: fields.zoneSign = fields.zoneSign ?? 1
    default: break
    }
    try fields.set(part, to: value, by: field)
  }

  private mutating func integer(_ field: Field, width: Int?) throws(SQLError) -> Int {
    rest = rest.drop(while: \.isSpace)
    let available = rest.prefix(width ?? rest.count)
    let digits = available.dropFirst(["+", "-"].contains(available.first) ? 1 : 0).prefix(while: \.isDigit)
    let number = rest[..<digits.endIndex]
    guard !digits.isEmpty, number.count == width ?? number.count else { throw invalid(field) }
    guard let value = Int32(String(String.UnicodeScalarView(number))) else {
      throw SQLError(.datetimeFieldOverflow, "value for \"\(field.written)\" in source string is out of range")
    }
    rest.removeFirst(number.count)
    return Int(value)
  }

  private mutating func readWord(_ field: Field) throws(SQLError) {
    let (part, words): (DateFields.Part, [String]) =
      switch field.name {
      case "month": (.month, DateTimeWords.monthNames)
      case "mon": (.month, DateTimeWords.monthNames.map { String($0.prefix(3)) })
      case "rm": (.month, ["i", "ii", "iii", "iv", "v", "vi", "vii", "viii", "ix", "x", "xi", "xii"])
      case "day": (.weekday, DateTimeWords.weekdayNames)
      case "dy": (.weekday, DateTimeWords.weekdayNames.map { String($0.prefix(3)) })
      case "am", "pm": (.meridiem, ["am", "pm"])
      case "a.m.", "p.m.": (.meridiem, ["a.m.", "p.m."])
      case "ad", "bc": (.era, ["ad", "bc"])
      case "a.d.", "b.c.": (.era, ["a.d.", "b.c."])
      default:
        throw SQLError(.featureNotSupported, "formatting field \"\(field.written)\" is only supported in to_char")
      }
    // Of two numerals that match, the later one is longer.
    let ahead = String(String.UnicodeScalarView(rest.prefix(9))).lowercased().utf8
    guard let index = words.lastIndex(where: { ahead.starts(with: $0.lowercased().utf8) }) else { throw invalid(field) }
    rest = rest.dropFirst(words[index].utf8.count)
    if part == .meridiem { fields.is12Hour = true }
    try fields.set(part, to: index + 1, by: field)
  }

  private func invalid(_ field: Field) -> SQLError {
    let word = rest.prefix(Self.numbers[field.name]?.width ?? rest.count).prefix { !$0.isSpace }
    return SQLError(
      .invalidDatetimeFormat, "invalid value \"\(String(String.UnicodeScalarView(word)))\" for \"\(field.written)\"")
  }
}

extension Unicode.Scalar {
  fileprivate var isDigit: Bool { (0x30...0x39).contains(value) }
  fileprivate var isSpace: Bool { self == " " || (9...13).contains(value) }
}
