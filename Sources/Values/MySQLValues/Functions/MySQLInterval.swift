import SQLTypes

/// `INTERVAL 3 DAY`, `INTERVAL '1:30' HOUR_MINUTE`.
package struct MySQLInterval {
  var months: Int64 = 0
  var microseconds: Int64 = 0
  /// Whether its unit is a month or longer, even if the amount is zero.
  var isOfMonths = false

  static let units: [String: MySQLInterval] = [
    "year": .init(months: 12), "quarter": .init(months: 3), "month": .init(months: 1),
    "week": .init(microseconds: 7 * MySQLMoment.dayLength), "day": .init(microseconds: MySQLMoment.dayLength),
    "hour": .init(microseconds: 3_600_000_000), "minute": .init(microseconds: 60_000_000),
    "second": .init(microseconds: 1_000_000), "microsecond": .init(microseconds: 1),
  ]

  /// The fields of a unit, such as hour, minute and second for `hour_second`; empty if it is none.
  package static func fields(_ unit: String) -> [String] {
    if units[unit] != nil { return [unit] }
    if unit == "year_month" { return ["year", "month"] }
    let order = ["day", "hour", "minute", "second", "microsecond"]
    let ends = unit.split(separator: "_").compactMap { order.firstIndex(of: String($0)) }
    return ends.count == 2 && ends[0] < ends[1] ? Array(order[ends[0]...ends[1]]) : []
  }

  /// Whether a date stays one when the unit is added.
  package static func isOfDays(_ unit: String) -> Bool {
    fields(unit).allSatisfy { units[$0]!.microseconds % MySQLMoment.dayLength == 0 }
  }

  func added(to date: MySQLMoment) -> Int64? {
    let month = date.year * 12 + date.month - 1 + Int(months)
    guard month >= 0, var sum = MySQLMoment(year: month / 12, month: month % 12 + 1, day: 1, time: date.time) else {
      return nil
    }
    sum.hasCommonYearZero = date.hasCommonYearZero
    sum.day = min(date.day, sum.monthLength)
    if isOfMonths { return sum.timestamp }
    let end = sum.countedTimestamp + microseconds
    return !date.hasCommonYearZero || DateRules.commonYearZero.canReach(end) ? end : nil
  }
}

extension MySQLInterval {
  /// From the arguments 1 to 3: amount, unit, sign. nil if no date can take it.
  init?(_ a: MySQLArguments) {
    var fields = Self.fields(a.text(2))
    var sign = a.integer(3).signum()
    var amounts: [Int64?]
    isOfMonths = fields.contains { Self.units[$0]?.microseconds == 0 }
    if fields == ["second"] {
      (fields, amounts) = (["microsecond"], [a.microseconds(1)])
    } else if fields.count == 1 {
      amounts = [a.decimal(1).rounded(toScale: 0).int64Value]
    } else {
      let digits = Array(a.text(1).utf8).split { !isDigit($0) }
      amounts = digits.map(number)
      if fields.last == "microsecond", let last = digits.last { amounts[amounts.count - 1] = fraction(last) }
      if a.text(1).hasPrefix("-") { sign = -sign }
    }
    guard amounts.count <= fields.count else { return nil }
    for (field, amount) in zip(fields.reversed(), amounts.reversed()) {
      guard let amount, let unit = Self.units[field], amount.magnitude < (1 << 59) / max(unit.microseconds, unit.months)
      else { return nil }
      months += sign * amount * unit.months
      microseconds += sign * amount * unit.microseconds
    }
  }
}
