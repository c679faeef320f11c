import SQLTypes

/// The functions of dates and times that begin at feature level 29.
enum DateFunctions {
  static let all = conversions + fields + sums + makers + later

  private static let second = MySQLMoment.second

  /// Their last arguments are the result's type and the `DateRules`.
  private static let conversions: [MySQLFunction] = [
    MySQLFunction("_temporal", "wiii>m") { a throws(SQLError) in
      let (value, type, rules) = (a.value(0), a.type(3), DateRules(rawValue: a.small(5)))
      let result = try rules.converted(value, to: type, a.context).value
      guard !result.isNull || !rules.contains(.strict) else { throw incorrect(a) }
      return result
    },
    // Stored expressions call it from generation 27 on.
    MySQLFunction("_date_order", "viii>h") { a in
      .integer(DateRules(rawValue: a.small(5)).order(a.value(0), as: a.type(3), a.context))
    },
    MySQLFunction("_str_to_date", "ttiii>m") { a throws(SQLError) in
      let (type, rules) = (a.type(2), DateRules(rawValue: a.small(4)))
      let date = DateReader.read(a.text(0), by: DateFormat(a.text(1)), rules)
      let result =
        try type.base == .time
        ? date.map { Int64($0.day) * MySQLMoment.dayLength + $0.time } : rules.moment(date, for: type)?.timestamp
      guard result != nil && date?.isTruncated == false || !rules.contains(.strict) else {
        throw SQLError(
          mysql: result == nil ? 1411 : 1292,
          "Incorrect datetime value: '\(a.text(0).prefix(128))' for function str_to_date")
      }
      return try stored(result, as: type, a.context)
    },
  ]

  private static func incorrect(_ a: MySQLArguments, _ place: Int = 0) -> SQLError {
    SQLError(.invalidDatetimeFormat, "Incorrect datetime value: '\(a.value(place).text(a.context).prefix(128))'")
  }

  /// - Parameter value: a time if the type is one, and otherwise a timestamp.
  private static func stored(_ value: Int64?, as type: SQLType, _ context: ConversionContext) throws(SQLError)
    -> StoredValue
  {
    guard MySQLValue.Kind(type).isTemporal else { return .null }
    return try MySQLValue(StoredValue(value), type.base == .time ? .time : .timestamp).converted(to: type, context)
  }

  /// A function that also takes a date whose month or day is zero.
  private static func ofFields(
    _ names: String, _ signature: String = "w>i",
    _ body: @escaping @Sendable (WrittenDate, MySQLArguments) -> StoredValue
  ) -> MySQLFunction {
    MySQLFunction.withRules(names, signature) { a in
      a.value(0).dateFields(a.context, a.dateRules).map { body($0, a) } ?? .null
    }
  }

  private static func formatted(_ date: WrittenDate, _ text: String) -> StoredValue {
    let format = DateFormat(text)
    let isMissing = date.month == 0 && format.hasField(among: "MbjWawUuVvXx")
    return text.isEmpty || isMissing ? .null : .text(format.text(date.unchecked))
  }

  private static func formatted(time: Int64, _ text: String) -> StoredValue {
    var date = WrittenDate(MySQLMoment(timestamp: .min), hasTime: true)
    date.time = abs(time)
    return StoredValue(formatted(date, text).textValue.map { (time < 0 ? "-" : "") + $0 })
  }

  private static let fields: [MySQLFunction] = [
    ofFields("year") { date, _ in StoredValue(date.year) },
    ofFields("quarter") { date, _ in StoredValue((date.month + 2) / 3) },
    ofFields("month") { date, _ in StoredValue(date.month) },
    ofFields("day,dayofmonth") { date, _ in StoredValue(date.day) },
    ofFields("monthname", "w>t") { date, _ in formatted(date, "%M") },
    ofFields("date_format", "wt>t") { date, a in
      a.type(1).base == .time ? formatted(time: a.time(0), a.text(3)) : formatted(date, a.text(3))
    }.countingDays,
    MySQLFunction("time_format", "ht>t") { a in
      DateFormat(a.text(1)).hasField(among: "YymcdeD") ? .null : formatted(time: a.time(0), a.text(1))
    },
    MySQLFunction("week", "m|i>i", acceptsNull: true) { a in
      a[0].isNull ? .null : StoredValue(a.moment(0)?.week(mode: a.wrapped(1)).week)
    }.countingDays,
    MySQLFunction("yearweek", "m|i>i", acceptsNull: true) { a in
      guard !a[0].isNull, let (year, week) = a.moment(0)?.week(mode: a.wrapped(1) | 2) else { return .null }
      return StoredValue((year * 100 + week) % (1 << 32))
    }.countingDays,
    ofFields("_year_month") { date, _ in StoredValue(date.year * 100 + date.month) },
    // EXTRACT with a unit from DAY to MICROSECOND. The hours of a time carry over into days.
    MySQLFunction.withRules("_extract", "wt>i") { a in
      let time: Int64
      let isPacked = !a.text(3).hasPrefix("day") && a[0].textValue.flatMap { Double($0) } != nil
      switch a.dateOrTime(0, isPacked ? .duration : .day) {
      case nil: return .null
      case .date(let date): time = Int64(date.day) * MySQLMoment.dayLength + date.time
      case .time(let duration): time = duration
      }
      let digits = MySQLInterval.fields(a.text(3)).reduce(Int64(0)) { digits, field in
        switch field {
        case "day": time / MySQLMoment.dayLength
        case "hour": digits * 100 + time / second / 3600 % 24
        case "minute": digits * 100 + time / second / 60 % 60
        case "second": digits * 100 + time / second % 60
        default: digits * second + time % second
        }
      }
      return .integer(digits)
    },
  ]

  /// From the arguments 3 to 5: amount, unit, and 1 or -1.
  private static func interval(_ a: MySQLArguments) -> MySQLInterval? {
    if a.dateRules.contains(.revised), a.text(4).hasSuffix("_microsecond"),
      a.text(3).split(whereSeparator: { !$0.isNumber }).contains(where: { UInt64($0) == nil })
    {
      return nil
    }
    let amount = StoredValue.text(String(a.text(3).drop(while: \.isWhitespace)))
    return MySQLInterval(MySQLArguments(values: [.null, amount, a[4], a[5]], context: a.context))
  }

  private static func sum(_ date: WrittenDate, _ interval: MySQLInterval?) -> Int64? {
    guard let moment = date.moment, !moment.isZero else { return nil }
    return MySQLFunction.timestamp(interval?.added(to: moment)).integerValue
  }

  /// The first argument and its sum with the interval.
  private static func sum(_ a: MySQLArguments) throws(SQLError) -> (start: WrittenDate, end: Int64)? {
    let date = a.value(0).dateFields(a.context, a.dateRules)
    if let date, let end = sum(date, interval(a)) { return (date, end) }
    guard a.dateRules.contains(.strict), interval(a) != nil else { return nil }
    throw date?.moment?.isZero == false
      ? SQLError(mysql: 1441, "Datetime function: datetime field overflow") : incorrect(a)
  }

  private static let sums: [MySQLFunction] = [
    MySQLFunction.withRules("_add", "wtti>m") { a throws(SQLError) in StoredValue(try sum(a)?.end) }.countingDays,
    MySQLFunction.withRules("_add_to_time", "wtti>h") { a throws(SQLError) in
      guard let interval = interval(a), interval.months == 0 else { return .null }
      let sum = a.time(0) + interval.microseconds
      guard abs(sum) > MySQLTime.limit else { return .integer(sum) }
      guard a.dateRules.contains(.strict) else { return .null }
      throw SQLError(mysql: 1441, "Datetime function: time field overflow")
    },
    // The last argument is the least number of digits of the fraction.
    MySQLFunction.withRules("_add_to_text", "wttii>t") { a throws(SQLError) in
      guard let (date, end) = try Self.sum(a) else { return .null }
      let sum = MySQLMoment(timestamp: end)
      guard date.hasTime || !MySQLInterval.isOfDays(a.text(4)) else { return .text(sum.dateText) }
      let written = MySQLValue.Kind(a.type(1)).isNumber ? 0 : a.value(0).writtenFractionDigits
      return .text(sum.text(digits: max(a.small(6), written)))
    },
    // The last arguments are 1 or -1, and the digits of the fraction or -1.
    MySQLFunction.withRules("_add_time", "wwii>t") { a in
      guard case .time(let duration)? = a.dateOrTime(3, .duration),
        let start = a.dateOrTime(0, .time)
      else { return .null }
      let (amount, digits) = (duration * a.integer(6).signum(), a.small(7) < 0 ? nil : a.small(7))
      guard case .date(let date) = start else {
        return .text(MySQLTime.text(MySQLTime.clamped(start.time + amount), digits: digits))
      }
      let end = sum(date, MySQLInterval(microseconds: amount))
      return StoredValue(end.map { MySQLMoment(timestamp: $0).text(digits: digits) })
    }.countingDays,
    MySQLFunction.withRules("timediff", "ww>h") { a in
      switch (a.dateOrTime(0, .time), a.dateOrTime(3, .time)) {
      case (.date(let one), .date(let other)) where one.hasTime == other.hasTime:
        let stamps = [one, other].map {
          $0.month == 0 ? MySQLMoment.range.lowerBound + $0.time : $0.unchecked.countedTimestamp
        }
        return .integer(MySQLTime.clamped(stamps[0] - stamps[1]))
      case (.time(let one), .time(let other)):
        return .integer(MySQLTime.clamped(MySQLTime.clamped(one) - MySQLTime.clamped(other)))
      default: return .null
      }
    }.countingDays,
    MySQLFunction("_date_number", "t>n") { a in .text(MySQLValue(a[0], .timestamp).decimal(a.context).value.text) },
    // Microseconds, the digits to keep, the name of the function, and whether it is a time, which has a sign.
    MySQLFunction("_round_time", "iiti>m") { a in
      let (value, isTime) = (a.integer(0), a.integer(3) != 0)
      guard MySQLMoment.range.contains(value) else { return a[0] }
      let step = (min(6, max(0, a.small(1)))..<6).reduce(Int64(1)) { step, _ in step * 10 }
      let (rest, isNegative) = ((value % step + step) % step, isTime && value < 0)
      let goesUp =
        switch a.text(2) {
        case "round": isNegative ? 2 * rest > step : 2 * rest >= step
        case "truncate": isNegative
        default: a.text(2) != "floor"
        }
      let result = value - rest + (goesUp && rest > 0 ? step : 0)
      guard a.dateRules.canRound(value, to: result) else { return .null }
      return isTime ? .integer(MySQLTime.clamped(result) / step * step) : MySQLFunction.timestamp(result)
    }.countingDays,
    MySQLFunction("period_add", "ii>i") { a in
      let sum = Int(UInt32(truncatingIfNeeded: months(ofPeriod: a.small(0)) + a.wrapped(1)))
      return StoredValue(a.small(0) == 0 || sum == 0 ? 0 : fullYear(sum / 12) * 100 + sum % 12 + 1)
    },
    MySQLFunction("period_diff", "ii>i") { a in
      StoredValue(months(ofPeriod: a.small(0)) - months(ofPeriod: a.small(1)))
    },
  ]

  private static func fullYear(_ year: Int) -> Int { year < 70 ? year + 2000 : year < 100 ? year + 1900 : year }

  private static func months(ofPeriod period: Int) -> Int {
    (1...999_912).contains(period) ? fullYear(period / 100) * 12 + period % 100 - 1 : 0
  }

  /// The formats of GET_FORMAT for a date, a time, and both.
  private static let formats = [
    "usa": ("%m.%d.%Y", "%h:%i:%s %p", "%Y-%m-%d %H.%i.%s"), "eur": ("%d.%m.%Y", "%H.%i.%s", "%Y-%m-%d %H.%i.%s"),
    "iso": ("%Y-%m-%d", "%H:%i:%s", "%Y-%m-%d %H:%i:%s"), "jis": ("%Y-%m-%d", "%H:%i:%s", "%Y-%m-%d %H:%i:%s"),
    "internal": ("%Y%m%d", "%H%i%s", "%Y%m%d%H%i%s"),
  ]

  /// Stored expressions call these from generation 25 on.
  private static let later: [MySQLFunction] = [
    MySQLFunction.withRules("_last_day", "w>d") { a in
      guard let date = a.value(0).dateFields(a.context, a.dateRules.subtracting(.rounding)), date.month > 0,
        date.day > 0 || a.dateRules.contains(.zeroInDate)
      else { return .null }
      return .integer(date.unchecked.lastOfMonth)
    },
    // CAST(… AS INTERVAL DAY_SECOND(n)).
    MySQLFunction.withRules("_day_second", "wi>t") { a in
      let isPacked = a[0].textValue.flatMap { Double($0) } != nil
      guard case .time(let time)? = a.dateOrTime(0, isPacked ? .duration : .day) else { return .null }
      let (days, rest) = abs(time).quotientAndRemainder(dividingBy: MySQLMoment.dayLength)
      return .text((time < 0 ? "-" : "") + (days > 0 ? "\(days) " : "") + MySQLTime.text(rest, digits: a.small(3)))
    },
    // 1 for GREATEST or -1 for LEAST, the `DateRules`, the result's type, and the values. What is no date is the zero date.
    MySQLFunction("_extreme_date", "iiii*v>m") { a throws(SQLError) in
      let rules = DateRules(rawValue: a.small(1))
      let dates = try stride(from: 4, to: a.count, by: 3).map { place throws(SQLError) in
        let date = a.value(place).fields(a.context, rules)
        if rules.contains(.strict), date?.isTruncated != false { throw incorrect(a, place) }
        return date ?? WrittenDate(MySQLMoment(timestamp: .min), hasTime: true)
      }.sorted { $0.order < $1.order }
      guard let date = a.small(0) < 0 ? dates.first : dates.last, date.isPossible else { return .null }
      return try stored(rules.moment(date, for: a.type(2))?.timestamp, as: a.type(2), a.context)
    },
    // A constant beside a YEAR column: the year that the column would store for it, or else its number.
    MySQLFunction("_compared_year", "v>i") { a in
      let value = a.value(0)
      if MySQLValue.Kind(value.type) == .time { return .integer(0) }
      if MySQLValue.Kind(value.type).isTemporal { return StoredValue(value.moment(a.context)?.year) }
      let fit = ColumnFit(MySQLType(.year), column: "", isStrict: true)
      let number = MySQLValue.integer(value.integer(a.context))
      return (try? fit.fitted(value, a.context)) ?? (try? fit.fitted(number, a.context)) ?? number.value
    },
  ]

  private static let makers: [MySQLFunction] = [
    MySQLFunction("from_days", "i>d") { a in
      guard a.integer(0) != 0 else { return .null }
      let isValid = (366...3_652_424).contains(a.integer(0))
      return .integer(isValid ? a.integer(0) - MySQLFunction.epochDay : CivilCalendar.dateNegativeInfinity)
    },
    MySQLFunction("makedate", "ii>d") { a in
      guard (0...9999).contains(a.small(0)), a.small(1) > 0 else { return .null }
      let days = CivilCalendar.days(year: fullYear(a.small(0)), month: 1, day: 1) + Int64(a.small(1) - 1)
      return days <= MySQLMoment.range.upperBound / MySQLMoment.dayLength ? .integer(days) : .null
    },
    MySQLFunction.withRules("sec_to_time", "n>h") { a in
      .integer(MySQLTime.clamped(a.microseconds(0) ?? (a.decimal(0).isNegative ? .min : .max)))
    },
    MySQLFunction.withRules("convert_tz", "mtt>m") { a in
      guard let date = a.moment(0), !a.text(1).allSatisfy(\.isNumber), !a.text(2).allSatisfy(\.isNumber),
        let from = a.context.zone(mysqlName: a.text(1)), let to = a.context.zone(mysqlName: a.text(2))
      else { return .null }
      // A time before 1970 is not converted.
      let instant = a.dateRules.instant(wallClock: date.timestamp, in: from).value
      let first = (a.dateRules.contains(.revised) ? second : 0) - CivilCalendar.unixEpochMicroseconds
      return instant < first ? a[0] : MySQLFunction.timestamp(to.wallClock(at: instant))
    },
    MySQLFunction("get_format", "tt>t") { a in
      guard let (date, time, both) = formats[a.text(1).lowercased()] else { return .null }
      return .text(a.text(0) == "date" ? date : a.text(0) == "time" ? time : both)
    },
  ]
}
