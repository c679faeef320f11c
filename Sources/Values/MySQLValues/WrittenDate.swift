import SQLTypes

/// The fields with which a text begins, if it begins with a date. The day need not exist: `2020-04-31`, `2020-00-00`.
struct WrittenDate {
  var year: Int
  var month: Int
  var day: Int
  /// Microseconds since midnight.
  var time: Int64
  var hasTime: Bool
  /// Whether the time follows a blank or `T`, or all fields are one number. Otherwise the text may be a time alone.
  var isTimeApart: Bool
  /// Whether something else follows, such as a time zone. MySQL ignores it, except in strict writes.
  var isTruncated: Bool
  /// See `DateRules.commonYearZero`.
  var hasCommonYearZero = false

  /// Reads `2024-02-29 13:05:00.5` with any punctuation, and `20240229130500`; years may have two digits.
  init?(_ text: String, _ rules: DateRules = []) {
    var rest = Array(text.utf8).drop(while: isBlank)
    if rest.first == UInt8(ascii: "+") { rest.removeFirst() }
    isTimeApart = rest.prefix(while: isDigit).count > 4 && (!rules.contains(.revised) || Self.isPacked(rest))
    var digits = rest.prefix(while: isDigit)
    if isTimeApart, rules.contains(.revised) { digits = digits.prefix(14) }
    rest.removeFirst(digits.count)
    var fields = [digits]
    if isTimeApart {
      guard let packed = Self.unpacked(digits, &rest),
        rules.contains(.revised) || rest.drop(while: isBlank).first.map(isDigit) != true
      else { return nil }
      fields = packed
    } else {
      while fields.count < 6, let mark = rest.first {
        let isApart = fields.count == 3 && (isBlank(mark) || mark == UInt8(ascii: "T"))
        var next = isApart && isBlank(mark) ? rest.drop(while: isBlank) : rest.dropFirst()
        guard isApart || isPunctuation(mark) else { break }
        guard next.first.map(isDigit) == true else {
          if next.isEmpty { rest = next }
          break
        }
        fields.append(next.takeDigits())
        (rest, isTimeApart) = (next, isTimeApart || isApart)
      }
    }
    let longest = rules.contains(.revised) ? 18 : 9
    guard fields.count >= 3, !fields[0].isEmpty, fields.allSatisfy({ $0.count <= longest }) else { return nil }
    let numbers = (fields.map(number) + [0, 0, 0]).map { Int($0) }
    guard zip(numbers, [9999, 12, 31, 23, 59, 59]).allSatisfy({ $0 <= $1 }) else { return nil }
    (year, month, day, hasTime) = (numbers[0], numbers[1], numbers[2], fields.count > 3)
    if fields[0].count == 2, year + month + day > 0 { year += year < 70 ? 2000 : 1900 }
    time = Int64(numbers[3] * 3600 + numbers[4] * 60 + numbers[5]) * MySQLMoment.second
    let microseconds = fields.count == 6 ? rest.takeFraction(rules) : 0
    isTruncated = !rest.allSatisfy(isBlank)
    hasCommonYearZero = rules.contains(.commonYearZero)
    // See `DateRules.canRound`.
    if hasCommonYearZero, year == 0, month > 0, numbers[4...5] == [59, 59], microseconds == MySQLMoment.second {
      return nil
    }
    add(fraction: microseconds)
  }

  /// A fraction that was rounded to a whole second carries over into the next day, if there is one.
  mutating func add(fraction: Int64) {
    time += fraction
    guard time == MySQLMoment.dayLength else { return }
    time -= 1
    guard let moment, !moment.isZero else { return }
    let next = MySQLMoment(timestamp: moment.timestamp + 1)
    (year, month, day, time) = (next.year, next.month, next.day, next.time)
  }

  /// Whether a text is one number, such as `20240229T130500.5`, with no further field.
  private static func isPacked(_ text: ArraySlice<UInt8>) -> Bool {
    var rest = text.drop(while: isDigit)
    if rest.first == UInt8(ascii: "T") { rest = rest.dropFirst().drop(while: isDigit) }
    if text.count - rest.count >= 12 { _ = rest.takeFraction() }
    return !rest.contains(where: isDigit) && rest.first.map(isPunctuation) != true
  }

  /// Whether `DateRules` can change the value of a valid text: it has a seventh decimal, or is the zero date with a time.
  static func dependsOnRules(_ text: String) -> Bool {
    if text.utf8.starts(with: "0000-00-00".utf8) { return WrittenDate(text)?.time != 0 }
    guard let point = text.utf8.lastIndex(of: UInt8(ascii: ".")) else { return false }
    return text.utf8[point...].dropFirst(7).first ?? 0 >= UInt8(ascii: "5")
  }

  /// The fields of `20240229130500` or `20240229T130500`.
  private static func unpacked(_ first: ArraySlice<UInt8>, _ rest: inout ArraySlice<UInt8>) -> [ArraySlice<UInt8>]? {
    var digits = Array(first)
    if rest.first == UInt8(ascii: "T") {
      rest.removeFirst()
      digits += rest.takeDigits()
    }
    guard digits.count <= 14 else { return nil }
    let yearDigits = digits.count == 8 || digits.count == 14 ? 4 : 2
    return [digits.prefix(yearDigits)]
      + stride(from: yearDigits, to: digits.count, by: 2).prefix(5).map { digits[$0...].prefix(2) }
  }

  /// nil if there is no such day.
  var moment: MySQLMoment? {
    if hasCommonYearZero, (year, month, day) == (0, 2, 29) { return nil }
    var moment = MySQLMoment(year: year, month: month, day: day, time: time)
    moment?.hasCommonYearZero = hasCommonYearZero
    moment?.hasTime = hasTime
    return moment
  }

  /// The fields as they are, even if there is no such day.
  var unchecked: MySQLMoment {
    var moment = MySQLMoment(timestamp: .min)
    (moment.year, moment.month, moment.day, moment.time) = (year, month, day, time)
    moment.hasCommonYearZero = hasCommonYearZero
    return moment
  }

  /// A number that sorts dates by their fields, whether or not the days exist.
  var order: Int64 { Int64((year * 13 + month) * 32 + day) * MySQLMoment.dayLength + time }

  /// For a day that does not exist, the timestamp of the next one that does.
  var nextTimestamp: Int64 {
    let next = month == 0 ? 1 : day == 0 ? month : month + 1
    return CivilCalendar.days(year: year, month: min(next, 12), day: 1) * MySQLMoment.dayLength
  }
}

/// What a comparison uses in place of a day that does not exist. MySQL compares field by field, so April 31 lies between
/// the last moment of April and the first of May, and equals neither.
package enum MissingDay: Int64, Sendable {
  case unequal, momentBefore, momentAfter

  /// The stand-in that keeps the result of `left symbol right`.
  package init(_ symbol: String, isLeft: Bool) {
    switch symbol {
    case "<", ">=": self = isLeft ? .momentBefore : .momentAfter
    case ">", "<=": self = isLeft ? .momentAfter : .momentBefore
    default: self = .unequal
    }
  }
}

extension MySQLValue {
  /// Whether a text or number is no date or time at all, or has more behind it.
  package func isTruncated(as target: SQLType, _ context: ConversionContext) -> Bool {
    guard !value.isNull, !Kind(type).isTemporal else { return false }
    if Kind(target) == .time { return MySQLTime.scan(text(context))?.isTruncated != false }
    guard let written = writtenDate(context) else { return !Kind(type).isNumber || double(context) != 0 }
    return written.isTruncated && !Kind(type).isNumber
  }

  func writtenDate(_ context: ConversionContext) -> WrittenDate? {
    if Kind(type) == .integer, let number = value.integerValue { return WrittenDate(padded(number, 6)) }
    return WrittenDate(text(context))
  }
}

package func isBlank(_ byte: UInt8) -> Bool { byte == 0x20 || byte &- 9 < 5 }

private func isPunctuation(_ byte: UInt8) -> Bool {
  (0x21...0x7e).contains(byte) && !isDigit(byte) && (byte | 0x20) &- 0x61 >= 26
}

extension ArraySlice<UInt8> {
  /// Removes the digits at the start and returns them.
  mutating func takeDigits() -> ArraySlice<UInt8> {
    let digits = prefix(while: isDigit)
    removeFirst(digits.count)
    return digits
  }

  /// Removes a point with its digits from the start and returns their microseconds.
  mutating func takeFraction(_ rules: DateRules = []) -> Int64 {
    guard first == UInt8(ascii: ".") else { return 0 }
    removeFirst()
    let digits = takeDigits()
    let goesUp = rules.contains(.rounding) && digits.dropFirst(6).first ?? 0 >= UInt8(ascii: "5")
    return fraction(digits) + (goesUp ? 1 : 0)
  }
}
