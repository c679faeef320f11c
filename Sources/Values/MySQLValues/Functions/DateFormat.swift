import SQLTypes

/// A format of DATE_FORMAT and STR_TO_DATE, such as `%Y-%m-%d`.
package struct DateFormat {
  private var parts: [(character: Character, isField: Bool)] = []

  private static let months = "January February March April May June July August September October November December"
    .split(separator: " ")
  private static let days = "Sunday Monday Tuesday Wednesday Thursday Friday Saturday".split(separator: " ")

  package init(_ format: String) {
    var rest = format.unicodeScalars.map(Character.init)[...]
    while let character = rest.popFirst() {
      switch character == "%" ? rest.popFirst() : nil {
      case "T": parts += DateFormat("%H:%i:%s").parts
      case "r": parts += DateFormat("%h:%i:%s %p").parts
      case let field: parts.append((field ?? character, field != nil && field != "%"))
      }
    }
  }

  package var hasDate: Bool { parts.contains { $0.isField && "YymcMbdeDj".contains($0.character) } }
  package var hasTime: Bool { parts.contains { $0.isField && "HkhIlisSf".contains($0.character) } }

  func text(_ date: MySQLMoment) -> String {
    parts.map { $0.isField ? Self.field($0.character, date) : String($0.character) }.joined()
  }

  private static func field(_ letter: Character, _ date: MySQLMoment) -> String {
    let seconds = date.time / MySQLMoment.second
    let hour = seconds / 3600
    switch letter {
    case "Y": return padded(date.year, 4)
    case "y": return padded(date.year % 100)
    case "m", "c": return padded(date.month, letter == "m" ? 2 : 1)
    case "M", "b": return String(months[date.month - 1].prefix(letter == "M" ? 9 : 3))
    case "d", "e": return padded(date.day, letter == "d" ? 2 : 1)
    case "D": return "\(date.day)" + (date.day / 10 == 1 ? "th" : [1: "st", 2: "nd", 3: "rd"][date.day % 10] ?? "th")
    case "j": return padded(CivilCalendar.dayOfYear(days: date.days), 3)
    case "W", "a": return String(days[date.weekday].prefix(letter == "W" ? 9 : 3))
    case "w": return String(date.weekday)
    case "U", "u": return padded(date.week(mode: letter == "U" ? 0 : 1).week)
    case "V", "v": return padded(date.week(mode: letter == "V" ? 2 : 3).week)
    case "X", "x": return padded(date.week(mode: letter == "X" ? 2 : 3).year, 4)
    case "H", "k": return padded(hour, letter == "H" ? 2 : 1)
    case "h", "I", "l": return padded((hour + 11) % 12 + 1, letter == "l" ? 1 : 2)
    case "i": return padded(seconds / 60 % 60)
    case "s", "S": return padded(seconds % 60)
    case "f": return padded(date.time % MySQLMoment.second, 6)
    case "p": return hour % 24 < 12 ? "AM" : "PM"
    default: return String(letter)
    }
  }

  /// nil if the text does not have the format. A time alone is on 2000-01-01.
  func read(_ text: String) -> MySQLMoment? {
    var rest = Array(text.lowercased().utf8)[...]
    var (year, month, day) = hasDate ? (0, 0, 0) : (2000, 1, 1)
    var (seconds, microseconds) = (0, Int64(0))
    for (letter, isField) in parts where letter != " " {
      rest = rest.drop { $0 == 0x20 }
      if rest.isEmpty { break }
      guard isField else {
        guard rest.starts(with: letter.lowercased().utf8) else { return nil }
        rest.removeFirst(letter.lowercased().utf8.count)
        continue
      }
      let isWord = "MbWap".contains(letter)
      let field =
        isWord
        ? rest.prefix { (0x61...0x7a).contains($0) }
        : rest.prefix(letter == "Y" ? 4 : letter == "f" ? 6 : 2).prefix(while: isDigit)
      guard !field.isEmpty else { return nil }
      rest = rest.dropFirst(field.count + (letter == "D" ? 2 : 0))
      let value = isWord ? 0 : Int(number(field))
      switch letter {
      case "Y", "y": year = field.count > 2 ? value : value + (value < 70 ? 2000 : 1900)
      case "m", "c": month = value
      case "M", "b": month = (Self.months.firstIndex { $0.lowercased().utf8.starts(with: field) } ?? -1) + 1
      case "d", "e", "D": day = value
      case "H", "k": seconds += value * 3600
      case "h", "I", "l": seconds += value % 12 * 3600
      case "p": if field.first == UInt8(ascii: "p") { seconds += 12 * 3600 }
      case "i" where value < 60: seconds += value * 60
      case "s" where value < 60, "S" where value < 60: seconds += value
      case "f": microseconds = fraction(field)
      case "W", "a", "w": break
      default: return nil
      }
    }
    return MySQLMoment(year: year, month: month, day: day, time: Int64(seconds) * MySQLMoment.second + microseconds)
  }
}

extension MySQLMoment {
  /// 0 for Sunday.
  var weekday: Int { CivilCalendar.weekday(days: days) }

  /// The week in one of the eight modes of WEEK. Bit 0: weeks begin on Monday. Bit 1: days before the first week belong
  /// to the last year. If bits 0 and 2 differ, the first week is the first with four days, else the first whole one.
  func week(mode: Int) -> (year: Int, week: Int) {
    func start(_ year: Int) -> Int64 {
      let day = CivilCalendar.days(year: year, month: 1, day: mode & 1 != mode >> 2 & 1 ? 4 : 7)
      return day - Int64((CivilCalendar.weekday(days: day) + 7 - mode & 1) % 7)
    }
    let counted = mode & 2 == 0 ? year : [year + 1, year].first { start($0) <= days } ?? year - 1
    return (counted, Int(days - start(counted) + 7) / 7)
  }
}
