import SQLTypes

/// Reads a text by the format of STR_TO_DATE. Fields that the text lacks are zero.
struct DateReader {
  private var rest: ArraySlice<UInt8>
  private let rules: DateRules
  private var zero: MySQLMoment { MySQLMoment(timestamp: .min).following(rules) }
  /// By the format's letter. Of several letters for one field, such as `%m` and `%b`, only one is used.
  private var fields: [Character: Int] = [:]

  static func read(_ text: String, by format: DateFormat, _ rules: DateRules) -> WrittenDate? {
    var reader = DateReader(rest: Array(text.utf8)[...], rules: rules)
    for (letter, isField) in format.parts where isField || !letter.isWhitespace {
      reader.rest = reader.rest.drop(while: isBlank)
      if reader.rest.isEmpty { break }
      guard isField ? reader.take(field: letter) : reader.take(literal: letter) else { return nil }
    }
    return reader.date
  }

  private mutating func take(literal: Character) -> Bool {
    defer { rest = rest.dropFirst(literal.utf8.count) }
    return rest.starts(with: literal.utf8)
  }

  private static func isLetter(_ byte: UInt8) -> Bool { (byte | 0x20) &- 0x61 < 26 }

  private mutating func take(field letter: Character) -> Bool {
    switch letter {
    case "M", "b": return take("m", among: DateFormat.months.map { $0.prefix(letter == "M" ? 9 : 3) }, from: 1)
    case "W", "a": return take("w", among: DateFormat.days.map { $0.prefix(letter == "W" ? 9 : 3) }, from: 0)
    case "p":
      fields["p"] = ["am", "pm"].firstIndex(of: String(decoding: rest.prefix(2), as: UTF8.self).lowercased())
      rest = rest.dropFirst(2)
      return fields["p"] != nil && fields["h"] != nil
    case ".": rest = rest.drop { !isBlank($0) && !isDigit($0) && !Self.isLetter($0) }
    case "@": rest = rest.drop(while: Self.isLetter)
    case "#": rest = rest.drop(while: isDigit)
    default: return take(digitsOf: letter)
    }
    return true
  }

  /// A name can be abbreviated as long as it is unique.
  private mutating func take(_ field: Character, among names: [Substring], from first: Int) -> Bool {
    let word = rest.prefix(while: Self.isLetter).map { $0 | 0x20 }
    let places = names.indices.filter { names[$0].lowercased().utf8.starts(with: word) }
    rest.removeFirst(word.count)
    fields[field] = places.first.map { $0 + first }
    return places.count == 1
  }

  private static let widths: [Character: Int] = ["Y": 4, "X": 4, "x": 4, "f": 6, "j": 3, "w": 1]
  private static let synonyms: [Character: Character] = [
    "y": "Y", "c": "m", "e": "d", "D": "d", "k": "H", "I": "h", "l": "h", "S": "s",
  ]

  private mutating func take(digitsOf letter: Character) -> Bool {
    let digits = rest.prefix(Self.widths[letter] ?? 2).prefix(while: isDigit)
    rest = rest.dropFirst(digits.count + (letter == "D" ? 2 : 0))
    let field = Self.synonyms[letter] ?? letter
    let value = Int(field == "f" ? fraction(digits) : number(digits))
    fields[field] = field == "Y" && digits.count <= 2 ? value + (value < 70 ? 2000 : 1900) : value
    return !digits.isEmpty && "YmdHhisfjwUuVvXx".contains(field)
  }

  private subscript(field: Character) -> Int { fields[field] ?? 0 }

  private var date: WrittenDate? {
    guard (1...12).contains(fields["h"] ?? 1), zip("mdHisw", [12, 31, 23, 59, 59, 6]).allSatisfy({ self[$0] <= $1 })
    else { return nil }
    var date = WrittenDate(zero, hasTime: true)
    (date.year, date.month, date.day) = (self["Y"], self["m"], self["d"])
    if self["j"] > 0 {
      let days = zero.countedDays(year: self["Y"], month: 1, day: 1) + Int64(self["j"] - 1)
      guard rules.canReach(days * MySQLMoment.dayLength) else { return nil }
      (date.year, date.month, date.day) = CivilCalendar.date(days: days)
    }
    if let week = "UuVv".first(where: { fields[$0] != nil }), fields["w"] != nil {
      guard let days = day(inWeek: week), rules.canReach(days * MySQLMoment.dayLength) else { return nil }
      (date.year, date.month, date.day) = CivilCalendar.date(days: days)
    }
    let hour = fields["h"].map { $0 % 12 + 12 * self["p"] } ?? self["H"]
    date.time = Int64(hour * 3600 + self["i"] * 60 + self["s"]) * MySQLMoment.second + Int64(self["f"])
    date.isTruncated = !rest.allSatisfy(isBlank)
    return date.isPossible ? date : nil
  }

  /// `%V` needs the year `%X`, and `%v` needs `%x`. With the capital letters, weeks begin on Sunday.
  private func day(inWeek week: Character) -> Int64? {
    let yearField: Character = week == "V" ? "X" : week == "v" ? "x" : "Y"
    guard let year = fields[yearField], (yearField == "Y" ? 0...53 : 1...53).contains(self[week]) else { return nil }
    let mode = week.isUppercase ? 0 : 1
    return zero.startOfFirstWeek(year, mode: mode) + Int64((self[week] - 1) * 7 + (self["w"] + 7 - mode) % 7)
  }
}

extension DateFormat {
  /// The type that STR_TO_DATE returns. Days without a month count as hours of a time.
  package var resultType: SQLType {
    guard hasField(among: "HkhIlisSf") else { return .date }
    let type: SQLType = hasField(among: "YyXxmcMbjUuVvWaw") ? .timestamp : .time
    return type.with(modifier: hasField(among: "f") ? 6 : 0)
  }
}
