import SQLTypes

/// A format of DATE_FORMAT and STR_TO_DATE, such as `%Y-%m-%d`.
package struct DateFormat {
  private(set) var parts: [(character: Character, isField: Bool)] = []

  static let months = "January February March April May June July August September October November December"
    .split(separator: " ")
  static let days = "Sunday Monday Tuesday Wednesday Thursday Friday Saturday".split(separator: " ")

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

  func hasField(among letters: String) -> Bool { parts.contains { $0.isField && letters.contains($0.character) } }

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
    case "j": return padded(date.dayOfYear, 3)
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
}

extension MySQLMoment {
  /// 0 for Sunday.
  var weekday: Int { CivilCalendar.weekday(days: countedDays) }

  /// The week in one of the eight modes of WEEK. Bit 0: weeks begin on Monday. Bit 1: days before the first week belong
  /// to the last year. If bits 0 and 2 differ, the first week is the first with four days, else the first whole one.
  func week(mode: Int) -> (year: Int, week: Int) {
    func start(_ year: Int) -> Int64 { startOfFirstWeek(year, mode: mode) }
    let counted = mode & 2 == 0 ? year : [year + 1, year].first { start($0) <= countedDays } ?? year - 1
    // MariaDB's year is unsigned, so the one before 0 is 2^32 - 1.
    return (hasCommonYearZero ? counted & 0xffff_ffff : counted, Int(countedDays - start(counted) + 7) / 7)
  }

  func startOfFirstWeek(_ year: Int, mode: Int) -> Int64 {
    let day = countedDays(year: year, month: 1, day: mode & 1 != mode >> 2 & 1 ? 4 : 7)
    return day - Int64((CivilCalendar.weekday(days: day) + 7 - mode & 1) % 7)
  }
}
