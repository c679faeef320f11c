import Metadata
import MySQLValues
import SQLTree
import SQLTypes

/// MySQL's functions of dates and times whose result's type depends on the arguments.
struct DateCalls: AnalyzerPart {
  let analyzer: Analyzer

  private static let clocks: [String: SQLType] = [
    "now": .timestamptz, "current_timestamp": .timestamptz, "localtime": .timestamptz, "localtimestamp": .timestamptz,
    "sysdate": .timestamptz, "utc_timestamp": .timestamp,
    "curdate": .date, "current_date": .date, "utc_date": .date, "curtime": .time, "current_time": .time,
    "utc_time": .time,
  ]

  /// Whether this is NOW() or a synonym.
  static func isNow(_ expression: Expression) -> Bool {
    guard case .function(let call) = expression else { return false }
    return clocks[call.name[0]] == .timestamptz && call.name != ["sysdate"]
  }

  /// They return NULL for February 30, even with ALLOW_INVALID_DATES.
  private static let dayCounts = [
    "datediff", "timestampdiff", "to_days", "to_seconds", "dayname", "dayofweek", "weekday", "dayofyear",
  ]

  /// nil for other functions.
  func call(_ name: String, _ a: [TypedExpression]) throws(SQLError) -> TypedExpression? {
    if let type = Self.clocks[name], a.count <= 1 { return try clock(name, type, digits: a.first ?? .integer(0)) }
    guard analyzer.hasRevisedCalls else { return try FormerDateCalls(analyzer: analyzer).call(name, a) }
    func result(digits: Int32) throws(SQLError) -> TypedExpression {
      let value = try typing.mysqlFunction(name, a)
      return try typing.converted(value, to: value.type.with(modifier: digits))
    }
    switch (name, a.count) {
    case ("year", 1) where typing.declaredType(of: a[0])?.name == .year: return typing.retyped(a[0], .int8)
    case ("date", 1): return try dateConversions.cast(a[0], to: .date)
    case ("time", 1): return try dateConversions.cast(a[0], to: .time.with(modifier: digits(a)))
    case ("timestamp", 1): return try dateConversions.cast(a[0], to: .timestamp.with(modifier: digits(a)))
    case ("timestamp", 2):
      return try addingTime(
        a[1], to: dateConversions.cast(a[0], to: .timestamp.with(modifier: digits([a[0]]))), sign: 1)
    case ("addtime", 2), ("subtime", 2): return try addingTime(a[1], to: a[0], sign: name == "addtime" ? 1 : -1)
    case ("_date_add", 4): return try adding(a[1], a[2].literal?.textValue ?? "", to: a[0], sign: a[3])
    case ("add_months", 2): return try adding(a[1], "month", to: a[0], sign: .integer(1))
    case ("timediff", 2): return try result(digits: digits(a))
    case ("convert_tz", 3): return try result(digits: digits([a[0]]))
    case ("sec_to_time", 1), ("maketime", 3): return try result(digits: scale(a[a.count - 1]) ?? 6)
    case ("from_unixtime", 1): return try result(digits: scale(a[0]) ?? -1)
    case ("unix_timestamp", 1), ("time_to_sec", 1): return try seconds(a[0], isTime: name == "time_to_sec")
    case ("str_to_date", 2):
      if case .parameter = a[1] { analyzer.dependencies.needsLiterals = true }
      let type = a[1].unwrapped.literal?.textValue.map { DateFormat($0).resultType } ?? .timestamp.with(modifier: 6)
      let date = try typing.mysqlFunction(
        "_str_to_date", a + type.literals + [.integer(dateConversions.rules.rawValue)], as: type)
      // Unlike a cast's zero date, this one is also NULL in a comparison.
      return typing.retyped(dateConversions.nonzero(date), type)
    case ("last_day", 1) where !a[0].kind.isTemporal && analyzer.hasRevisedDates:
      return try typing.mysqlFunction("_last_day", a)
    case ("greatest", 2...), ("least", 2...): return try extreme(a, sign: name == "least" ? -1 : 1)
    case ("_day_second", 2):
      try requireLevel(FeatureLevel.mysqlFunctions, for: "CAST AS INTERVAL", at: -1)
      return try typing.mysqlFunction(name, a)
    case _ where analyzer.mysql?.contains(.allowInvalidDates) == true && Self.dayCounts.contains(name):
      return try analyzer.inDialect(analyzer.mysql?.subtracting(.allowInvalidDates)) { () throws(SQLError) in
        try typing.mysqlFunction(name, a)
      }
    case ("week", 1): return try typing.mysqlFunction(name, a + [.integer(analyzer.mysqlSettings.weekMode)])
    // The rules follow the mode.
    case ("yearweek", 1) where analyzer.hasMySQLCalendar: return try typing.mysqlFunction(name, a + [.integer(0)])
    case ("extract", 2):
      let unit = a[0].literal?.textValue ?? ""
      if unit == "week" { return try call(unit, [a[1]]) }
      if ["year", "quarter", "month"].contains(unit) { return try typing.mysqlFunction(unit, [a[1]]) }
      return try unit == "year_month"
        ? typing.mysqlFunction("_year_month", [a[1]]) : typing.mysqlFunction("_extract", [a[1], a[0]])
    default: return nil
    }
  }

  private func clock(_ name: String, _ type: SQLType, digits: TypedExpression) throws(SQLError) -> TypedExpression {
    guard let digits = digits.literal?.integerValue, (0...6).contains(digits) else {
      throw SQLError(mysql: 1426, "The precision of '\(name)' is a number from 0 to 6")
    }
    let now = try typing.builtIn(name == "sysdate" ? "clock_timestamp" : "statement_timestamp")
    let value = try typing.converted(
      name.hasPrefix("utc_") ? typing.retyped(now, .timestamp) : now,
      to: type == .date ? type : type.with(modifier: Int32(digits)))
    // It stays an instant for `timestamp` columns, but clients and CREATE TABLE … SELECT see a `datetime`.
    return typing.declaring(value, as: type == .timestamptz ? MySQLType(.datetime, length: Int(digits)) : nil)
  }

  /// GREATEST or LEAST of dates and of other values that may be no valid dates; nil for other arguments.
  private func extreme(_ a: [TypedExpression], sign: Int) throws(SQLError) -> TypedExpression? {
    let (temporal, others) = (a.filter(\.kind.isTemporal), a.filter { !$0.kind.isTemporal })
    let areValid = others.allSatisfy { value in
      value.type == .unknown
        && value.literal.map { MySQLValue($0, .unknown).exactly(as: .timestamp, .standard) != nil } != false
    }
    guard temporal.contains(where: { $0.kind != .time }), !areValid, analyzer.hasRevisedDates else { return nil }
    let type = temporal.allSatisfy { $0.kind == .date } ? .date : withFraction(.timestamp, of: a)
    let arguments =
      [.integer(sign), .integer(dateConversions.rules.rawValue)] + type.literals + a.map(dateConversions.unmarked)
    return dateConversions.nonzero(try typing.mysqlFunction("_extreme_date", arguments, as: type))
  }

  // MARK: Sums

  private func adding(_ amount: TypedExpression, _ unit: String, to start: TypedExpression, sign: TypedExpression)
    throws(SQLError) -> TypedExpression
  {
    let amount = try unit == "second" && amount.kind.isTemporal ? typing.number(amount) : amount
    let isWhole = unit != "second" && MySQLInterval.fields(unit).count == 1
    let a = [start, try isWhole ? typing.converted(amount, to: .int8) : amount, .text(unit), sign]
    let own = unit.hasSuffix("microsecond") ? 6 : unit == "second" ? scale(amount) ?? 6 : 0
    guard start.kind.isTemporal else {
      let least = max(own, digits([start]))
      return dateText(
        try typing.mysqlFunction("_add_to_text", a + [.integer(Int(least))]), digits: Self.most([own, digits([start])]))
    }
    let type = start.kind == .time ? SQLType.time : .timestamp
    let sum = try typing.mysqlFunction(
      type == .time ? "_add_to_time" : "_add", a, as: type.with(modifier: Self.most([own, digits([start])])))
    return try start.kind == .date && MySQLInterval.isOfDays(unit) ? typing.converted(sum, to: .date) : sum
  }

  private func addingTime(_ amount: TypedExpression, to start: TypedExpression, sign: Int) throws(SQLError)
    -> TypedExpression
  {
    let digits = start.kind.isTemporal || scale(start) != nil ? digits([start, amount]) : -1
    let sum = try typing.mysqlFunction("_add_time", [start, amount, .integer(sign), .integer(Int(digits))])
    guard start.kind.isTemporal else { return dateText(sum, digits: digits) }
    return try typing.converted(sum, to: (start.kind == .time ? SQLType.time : .timestamp).with(modifier: digits))
  }

  /// Marks a text that counts as a date or time in arithmetic.
  private func dateText(_ text: TypedExpression, digits: Int32) -> TypedExpression {
    let double = digits >= 0 && analyzer.hasRevisedDates ? MySQLType.double(scales: [Int(digits)]) : nil
    return typing.call("_date_text", [typing.declaring(text, as: double)], text.type, .inline("$1"))
  }

  /// The type that such a text has in arithmetic, if its scale is fixed.
  func doubleType(ofText value: TypedExpression) -> MySQLType? {
    value.operands(of: "_date_text")?.first.flatMap(typing.declaredType)
  }

  /// The digits of such a text as a decimal; nil for other values.
  func number(ofText value: TypedExpression) throws(SQLError) -> TypedExpression? {
    guard let text = value.operands(of: "_date_text")?.first else { return nil }
    return try typing.mysqlFunction("_date_number", [text.operands(of: "declared")?.first ?? text])
  }

  /// ROUND, TRUNCATE, FLOOR or CEILING of a time or timestamp; nil for other calls.
  func rounding(_ name: String, _ a: [TypedExpression]) throws(SQLError) -> TypedExpression? {
    guard a[0].kind == .time || a[0].kind == .moment else { return nil }
    if a[0].type.base == .timestamptz, analyzer.hasRevisedDates {
      return try rounding(
        name, [typing.converted(a[0], to: .timestamp.with(modifier: a[0].type.modifier))] + a.dropFirst())
    }
    let wanted = try typing.converted(a.count > 1 ? a[1] : .integer(0), to: .int8)
    let digits = wanted.literal?.integerValue.map { Int32(min(6, max(0, $0))) } ?? a[0].type.modifier
    let arguments = [typing.retyped(a[0], .int8), wanted, .text(name), .integer(a[0].kind == .time ? 1 : 0)]
    return try typing.mysqlFunction("_round_time", arguments, as: a[0].type.with(modifier: digits))
  }

  /// TIME_TO_SEC or UNIX_TIMESTAMP.
  private func seconds(_ source: TypedExpression, isTime: Bool) throws(SQLError) -> TypedExpression {
    let (digits, epoch) = (digits([source]), CivilCalendar.unixEpochMicroseconds)
    var value = try typing.converted(source, to: isTime ? .time.with(modifier: digits) : .timestamptz)
    if !isTime {
      if case .column = source, source.type.base == .timestamptz, analyzer.hasRevisedDates {
        // Such a column stores the zero date as the second 0.
        let zero = TypedExpression.constant(.zero(of: .timestamptz), .timestamptz)
        value = typing.call(
          "zero_as_epoch", [value, zero], .int8, .inline("(CASE $1 WHEN $2 THEN -\(epoch) ELSE $1 END)"))
      }
      value = typing.call(
        "unix_timestamp", [value], .int8, .inline("(CASE WHEN $1 >= -\(epoch) THEN $1 + \(epoch) END)"))
    }
    return try typing.converted(
      typing.apply("_seconds", [value], .numeric), to: digits == 0 ? .int8 : .decimal([digits < 0 ? 6 : Int(digits)]))
  }

  // MARK: Fractions of seconds

  /// A time or timestamp type with as many digits of a second as any of the values.
  func withFraction(_ type: SQLType, of values: [TypedExpression]) -> SQLType {
    hasFraction(type) ? type.with(modifier: digits(values)) : type
  }

  func hasFraction(_ type: SQLType) -> Bool {
    [.time, .moment].contains(MySQLValue.Kind(type)) && analyzer.hasRevisedCalls
  }

  /// The digits of a second's fraction in a result that is computed from these dates or times; -1 if they are not known.
  private func digits(_ values: [TypedExpression]) -> Int32 {
    Self.most(
      values.map { value in
        if value.isNullLiteral { return 0 }
        guard value.kind == .text, value.relations.isEmpty else { return scale(value) ?? 6 }
        if case .parameter = value, analyzer.clause == .select { analyzer.dependencies.needsLiterals = true }
        return value.unwrapped.literal.map { Int32(MySQLValue($0, .text).writtenFractionDigits) } ?? -1
      })
  }

  /// The same for a number of seconds; nil for a text, and for a double without a fixed scale.
  private func scale(_ value: TypedExpression) -> Int32? {
    if value.kind.isTemporal { return value.kind == .date ? 0 : value.type.modifier }
    if value.kind == .decimal, value.scale == nil { analyzer.dependencies.needsUnknownScale = true }
    return typing.scale(of: value).map { Int32(min(6, $0)) }
  }

  private static func most(_ digits: [Int32]) -> Int32 {
    digits.contains(-1) && !digits.contains(6) ? -1 : digits.max() ?? 0
  }
}

extension AnalyzerPart {
  var dates: DateCalls { DateCalls(analyzer: analyzer) }
}
