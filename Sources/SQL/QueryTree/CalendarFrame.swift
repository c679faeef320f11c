import Metadata
import SQLTree
import SQLTypes

/// A RANGE frame with months in an offset. SQLite needs the same offset for all rows, but a number of months has only a few
/// lengths in days. So each length gets a window, and each row takes its result from the one that fits its date.
package struct CalendarFrame: Hashable {
  private typealias Call = TypedExpression.WindowCall

  /// A bound with months.
  private struct Side: Hashable {
    var isStart: Bool
    var isPreceding: Bool
    var offset: IntervalValue
    /// 1 if the offset is added to the key, else -1.
    var sign: Int32
  }

  private static let microsecondsPerDay: Int64 = 86_400_000_000
  private static let framelessFunctions = [
    "row_number", "rank", "dense_rank", "percent_rank", "cume_dist", "ntile", "lag", "lead",
  ]

  private var sides: [Side] = []
  private let keyType: SQLType
  /// `timestamp + interval`.
  private let sum: FunctionSignature

  package init(_ intervals: TypedFrame, over key: SortKey, sum: FunctionSignature) {
    (keyType, self.sum) = (key.expression.type.withoutDomain, sum)
    for (bound, isStart) in [(intervals.start, true), (intervals.end, false)] {
      switch bound {
      case .preceding(let value), .following(let value):
        guard let offset = value.intervalConstant, offset.months != 0 else { continue }
        let isPreceding = bound == .preceding(value)
        sides.append(
          Side(
            isStart: isStart, isPreceding: isPreceding, offset: offset, sign: isPreceding == key.isDescending ? 1 : -1))
      case .unboundedPreceding, .currentRow, .unboundedFollowing: break
      }
    }
  }

  /// The call's result, from windows with fixed offsets. Its key is a local timestamp.
  package func expanding(_ call: TypedExpression.WindowCall) throws(SQLError) -> TypedExpression {
    let key = call.orderBy[0].expression
    var branches: [TypedExpression.TypedBranch] = []
    for lengths in lengthsInDays {
      var (fixed, tests) = (call, [TypedExpression]())
      fixed.frame?.calendar = nil
      fixed.orderBy[0].expression = RangeSQL.withRealInfinity(key)
      for (side, days) in zip(sides, lengths) {
        let bound = try bound(side, days: days)
        if side.isStart { fixed.frame?.start = bound } else { fixed.frame?.end = bound }
        let shifted = shifted(key, by: IntervalValue(months: side.offset.months), side)
        tests.append(
          RangeSQL.inline(
            "(($1 - $2) / \(Self.microsecondsPerDay) = \(days * Int64(side.sign)))", [shifted, key], .bool))
      }
      if Self.framelessFunctions.contains(call.signature.name) { return .window(fixed) }
      var result = TypedExpression.window(fixed)
      for (side, days) in zip(sides, lengths) where keyType.oid != SQLType.date.oid {
        let refusal = RangeSQL.inline("pg_raise('54000', '\(Self.retreatMessage)')", [], call.type)
        let test = try retreats(side, days: days, key: key, in: fixed)
        result = .caseWhen([.init(condition: test, result: refusal)], otherwise: result, call.type)
      }
      branches.append(.init(condition: .and(tests), result: result))
    }
    // Any window suits a key that is NULL or infinite.
    let last = branches.removeLast().result
    return branches.isEmpty ? last : .caseWhen(branches, otherwise: last, call.type)
  }

  /// The lengths that the months of the sides can have together. The calendar repeats after 400 years.
  private var lengthsInDays: [[Int64]] {
    func days(_ months: Int, _ day: Int) -> Int64 {
      let month = (months % 12 + 12) % 12
      let year = (months - month) / 12
      return CivilCalendar.days(
        year: year, month: month + 1, day: min(day, CivilCalendar.length(ofMonth: month + 1, year: year)))
    }
    // Offsets of a few years meet all their cases around a century without a leap day.
    let reach = (sides.map { abs(Int($0.offset.months)) }.max() ?? 0) / 12 + 5
    let years = reach < 50 ? 100 - reach..<100 + reach + 1 : 0..<400
    var found: [[Int64]] = []
    for months in years.lowerBound * 12..<years.upperBound * 12 {
      for day in 28...CivilCalendar.length(ofMonth: months % 12 + 1, year: months / 12) {
        let lengths = sides.map {
          (days(months + Int($0.sign) * Int($0.offset.months), day) - days(months, day)) * Int64($0.sign)
        }
        if !found.contains(lengths) { found.append(lengths) }
      }
    }
    return found
  }

  /// - Parameter isBeyond: the bound is one microsecond further in the window's order.
  private func bound(_ side: Side, days: Int64, isBeyond: Bool = false) throws(SQLError) -> TypedFrame.Bound {
    var offset = IntervalValue(
      days: Int32(clamping: days + Int64(side.offset.days)), microseconds: side.offset.microseconds)
    if side.offset.comparisonMicroseconds < 0 {
      // The executor raises PostgreSQL's error.
      offset = IntervalValue(days: -1)
    } else if offset.comparisonMicroseconds <= 0 {
      throw SQLError(
        .programLimitExceeded, "RANGE is not supported with an offset that is positive only in some months")
    }
    let sql = "(\(RangeSQL.microseconds(for: keyType)) + \(isBeyond ? side.isPreceding ? -1 : 1 : 0))"
    let value = RangeSQL.inline(sql, [.constant(.blob(offset.stored), .interval)])
    return side.isPreceding ? .preceding(value) : .following(value)
  }

  private func shifted(_ key: TypedExpression, by offset: IntervalValue, _ side: Side) -> TypedExpression {
    let signed = IntervalValue(
      months: offset.months &* side.sign, days: offset.days &* side.sign,
      microseconds: offset.microseconds &* Int64(side.sign))
    return .call(.init(signature: sum, arguments: [key, .constant(.blob(signed.stored), .interval)], type: .timestamp))
  }

  // MARK: Bounds that move back

  private static let retreatMessage =
    "RANGE with an offset of months is not supported if the frame moves back at the end of a month; order the window by a date"

  /// A month before 31 March 01:00 is earlier than a month before 30 March 23:00. PostgreSQL never moves a bound back, so its
  /// frame is another one if a row lies between the two.
  private func retreats(_ side: Side, days: Int64, key: TypedExpression, in fixed: Call) throws(SQLError)
    -> TypedExpression
  {
    func window(_ name: String, of value: TypedExpression, _ frame: TypedFrame?) -> TypedExpression {
      let signature = FunctionSignature(
        kind: .window, name: name, argumentTypes: [.int8], resultType: .int8, implementation: .sqlite(name))
      return .window(
        Call(
          signature: signature, arguments: [value], isStar: false, filter: nil, partitionBy: fixed.partitionBy,
          orderBy: fixed.orderBy, frame: frame, type: .int8))
    }
    var behind = fixed.frame
    behind?.exclusion = .none
    if !side.isStart {
      behind = TypedFrame(
        unit: .range, start: try bound(side, days: days, isBeyond: true), end: .unboundedFollowing, exclusion: .none)
    }
    let (own, isDescending) = (shifted(key, by: side.offset, side), fixed.orderBy[0].isDescending)
    let (furthest, before) = (window(isDescending ? "min" : "max", of: own, nil), isDescending ? ">" : "<")
    return RangeSQL.inline(
      "($1 \(before) $2 AND $3 \(before)\(side.isStart ? "" : "=") $4)",
      [own, furthest, window("first_value", of: key, behind), furthest], .bool)
  }
}

extension TypedExpression {
  /// Only for an expression of type `interval`.
  package var intervalConstant: IntervalValue? {
    if case .constant(.blob(let bytes), _) = unwrapped { try? IntervalValue(stored: bytes) } else { nil }
  }
}

/// The SQL that compares the keys of a RANGE frame.
package enum RangeSQL {
  /// The SQL that measures an interval without months, for a key of this type.
  package static func microseconds(for type: SQLType) -> String { "pg_range_microseconds($1, \(type.oid))" }

  /// No offset leads away from infinity, which is stored as an integer.
  package static func withRealInfinity(_ moment: TypedExpression) -> TypedExpression {
    inline("(CASE $1 WHEN \(Int64.max) THEN 9e999 WHEN \(Int64.min) THEN -9e999 ELSE $1 END)", [moment])
  }

  package static func inline(_ sql: String, _ arguments: [TypedExpression], _ type: SQLType = .int8) -> TypedExpression
  {
    let signature = FunctionSignature(
      kind: .function, name: "range", argumentTypes: arguments.map(\.type), resultType: type, volatility: .stable,
      implementation: .inline(sql))
    return .call(TypedExpression.Call(signature: signature, arguments: arguments, type: type))
  }
}
