/// The words used in dates.
package enum DateTimeWords {
  /// The meaning of a word in a date or time.
  enum Word: Equatable {
    case month(Int)
    case weekday
    /// `am`, `pm`.
    case meridian(isAfternoon: Bool)
    /// `ad`, `bc`.
    case era(isBeforeChrist: Bool)
    /// `at`, `on`.
    case ignored
    /// The label of the number that follows: `y2001m02d04`, `j2451187`.
    case unit(Unit)
    /// `t` between date and time.
    case isoTime
    /// `dst` after a zone.
    case daylight
    case special(Special)
  }

  enum Unit { case year, month, day, hour, minute, second, julian, other }

  enum Special { case infinity, negativeInfinity, epoch, now, today, tomorrow, yesterday, midnight }

  /// The meaning of a word in lower case, nil for an unknown one.
  static func word(_ text: String) -> Word? { months[text].map { .month($0) } ?? words[text] }

  static let months: [String: Int] = [
    "jan": 1, "january": 1, "feb": 2, "february": 2, "mar": 3, "march": 3, "apr": 4, "april": 4, "may": 5, "jun": 6,
    "june": 6, "jul": 7, "july": 7, "aug": 8, "august": 8, "sep": 9, "sept": 9, "september": 9, "oct": 10,
    "october": 10, "nov": 11, "november": 11, "dec": 12, "december": 12,
  ]

  private static let weekdays = [
    "sun", "sunday", "mon", "monday", "tue", "tues", "tuesday", "wed", "weds", "wednesday", "thu", "thur", "thurs",
    "thursday", "fri", "friday", "sat", "saturday",
  ]

  private static let words: [String: Word] = {
    var words: [String: Word] = [
      "am": .meridian(isAfternoon: false), "pm": .meridian(isAfternoon: true), "ad": .era(isBeforeChrist: false),
      "bc": .era(isBeforeChrist: true), "at": .ignored, "on": .ignored, "t": .isoTime, "dst": .daylight,
      "y": .unit(.year), "m": .unit(.month), "d": .unit(.day), "h": .unit(.hour), "mm": .unit(.minute),
      "s": .unit(.second), "j": .unit(.julian), "jd": .unit(.julian), "julian": .unit(.julian), "dow": .unit(.other),
      "doy": .unit(.other), "isodow": .unit(.other), "isoyear": .unit(.other), "infinity": .special(.infinity),
      "-infinity": .special(.negativeInfinity), "epoch": .special(.epoch), "now": .special(.now),
      "today": .special(.today), "tomorrow": .special(.tomorrow), "yesterday": .special(.yesterday),
      "allballs": .special(.midnight),
    ]
    for weekday in weekdays { words[weekday] = .weekday }
    return words
  }()

  package static let monthNames = [
    "January", "February", "March", "April", "May", "June", "July", "August", "September", "October", "November",
    "December",
  ]

  package static let weekdayNames = ["Sunday", "Monday", "Tuesday", "Wednesday", "Thursday", "Friday", "Saturday"]
}
