import MySQLValues
import SQLTree
import SQLTypes

/// `DateCalls` before feature level 29, which stored expressions still use.
struct FormerDateCalls: AnalyzerPart {
  let analyzer: Analyzer

  func call(_ name: String, _ a: [TypedExpression]) throws(SQLError) -> TypedExpression? {
    switch (name, a.count) {
    case ("date", 1): return try typing.converted(a[0], to: .date)
    case ("time", 1): return try typing.converted(a[0], to: .time.with(modifier: a[0].fractionDigits))
    case ("_date_add", 4):
      let unit = a[2].literal?.textValue ?? ""
      guard a[0].kind.isTemporal else { return try typing.mysqlFunction("_add_to_text", a) }
      let sum = try typing.mysqlFunction(a[0].kind == .time ? "_add_to_time" : "_add", a)
      if a[0].kind == .date, MySQLInterval.isOfDays(unit) { return try typing.converted(sum, to: .date) }
      return typing.retyped(
        sum,
        sum.type.with(
          modifier: unit.hasSuffix("microsecond") ? 6 : unit == "second" && !a[1].isInteger ? -1 : a[0].fractionDigits))
    case ("addtime", 2), ("subtime", 2):
      let sum = try typing.mysqlFunction("_add_time", a + [.integer(name == "addtime" ? 1 : -1)])
      return a[0].kind.isTemporal ? try typing.converted(sum, to: a[0].kind == .time ? .time : .timestamp) : sum
    case ("unix_timestamp", 1), ("time_to_sec", 1):
      let isTime = name == "time_to_sec"
      let epoch = CivilCalendar.unixEpochMicroseconds
      let value = try typing.converted(a[0], to: isTime ? .time : .timestamptz)
      let seconds = try typing.apply(
        "_seconds",
        [
          isTime
            ? value : typing.call(name, [value], .int8, .inline("(CASE WHEN $1 >= -\(epoch) THEN $1 + \(epoch) END)"))
        ],
        .numeric)
      let digits = Int(a[0].fractionDigits)
      return try typing.converted(seconds, to: digits == 0 ? .int8 : .decimal([digits < 0 ? 6 : digits]))
    case ("str_to_date", 2):
      let value = try typing.mysqlFunction("_read_date", a)
      guard let format = a[1].literal?.textValue.map(DateFormat.init), format.hasDate != format.hasTime else {
        return value
      }
      return try typing.converted(value, to: format.hasDate ? .date : .time)
    case ("extract", 2):
      var digits: TypedExpression?
      for field in MySQLInterval.fields(a[0].literal?.textValue ?? "") {
        let part = try typing.mysqlFunction(field, [a[1]])
        digits =
          if let digits {
            try typing.arithmetic(
              "+", typing.arithmetic("*", digits, .integer(field == "microsecond" ? 1_000_000 : 100)), part)
          } else { part }
      }
      return digits
    default: return nil
    }
  }
}

extension TypedExpression {
  /// The digits of a second's fraction; -1 if they are not known.
  fileprivate var fractionDigits: Int32 {
    if let text = literal?.textValue { return Int32(min(6, text.drop { $0 != "." }.dropFirst().count)) }
    return kind == .date || kind == .integer ? 0 : kind.isTemporal ? type.modifier : -1
  }
}
