import Metadata
import SQLTree
import SQLTypes

/// The key and the offsets of a window's RANGE as numbers, which are all that SQLite can measure.
struct RangeMeasure: AnalyzerPart {
  /// The fewest decimal places that RANGE keeps of a numeric.
  private static let scale = 6

  let analyzer: Analyzer
  let key: SortKey
  /// With the offsets as they were written.
  let frame: TypedFrame
  let place: SourceLocation
  /// Whether an input of the window is volatile. A `CalendarFrame` would compute it several times.
  let isVolatile: Bool

  func measured() throws(SQLError) -> (key: TypedExpression, frame: TypedFrame) {
    let (value, type) = (key.expression, key.expression.type.withoutDomain)
    switch type.oid {
    case SQLType.int2.oid, SQLType.int4.oid, SQLType.int8.oid:
      // MariaDB rounds each bound, which is the same as rounding the offset, except for a half.
      for case .constant(.text(let text), _) in frame.offsets.map(\.unwrapped)
      where Double(text)?.truncatingRemainder(dividingBy: 1) == 0.5 {
        throw unsupported("RANGE with the offset \(text) over integers", at: place, hint: "Use a whole number.")
      }
      let whole = try converting { (offset) throws(SQLError) in
        try typing.coerce(offset, to: .int8, .assignment, at: place)
      }
      guard type == .int8, excludesCurrentRow else { return (typing.signed(value), whole) }
      // SQLite rounds a bound below the smallest integer to that integer.
      return (refusing("the key \(Int64.min)", if: "$1 = \(Int64.min)", [value]), whole)
    case SQLType.float4.oid, SQLType.float8.oid:
      let floats = try offsets(as: .float8)
      // SQLite cannot subtract infinity from itself.
      let checked = floats.offsets.reduce(value) { key, offset in
        if case .constant(.real(let number), _) = offset.unwrapped, number.isFinite { return key }
        return refusing("an infinite key and an infinite offset", if: "$2 = 9e999 AND abs($1) = 9e999", [key, offset])
      }
      return (checked, floats)
    case SQLType.numeric.oid:
      let sql = "pg_range_units($1, \(Self.scale))"
      return (try number(sql, value, as: .numeric), try offsets(sql, as: .numeric))
    case SQLType.time.oid: return (value, try offsets(RangeSQL.microseconds(for: type), as: .interval))
    case SQLType.date.oid, SQLType.timestamp.oid, SQLType.timestamptz.oid: return try moments(type)
    case SQLType.interval.oid:
      try requireLevel(FeatureLevel.revisedFunctions, for: "RANGE with an offset over intervals", at: place)
      let sql = "pg_range_interval($1)"
      return (try number(sql, value, as: .interval), try offsets(sql, as: .interval))
    case SQLType.timetz.oid:
      try requireLevel(FeatureLevel.revisedFunctions, for: "RANGE with an offset over times with time zones", at: place)
      return (
        try number("pg_range_timetz($1)", value, as: .timetz), try offsets("pg_range_timetz_offset($1)", as: .interval)
      )
    default: throw unsupported("RANGE with an offset for column type \(type.displayName)", at: place)
    }
  }

  private var excludesCurrentRow: Bool {
    switch (frame.start, frame.end) {
    case (.following, _), (_, .preceding): true
    default: false
    }
  }

  /// The first argument, or an error for a row that meets the condition.
  private func refusing(_ subject: String, if condition: String, _ arguments: [TypedExpression]) -> TypedExpression {
    let refusal = "pg_raise('54000', 'this RANGE is not supported for \(subject)')"
    return typing.call(
      "range", arguments, arguments[0].type, .inline("(CASE WHEN \(condition) THEN \(refusal) ELSE $1 END)"))
  }

  private func moments(_ type: SQLType) throws(SQLError) -> (key: TypedExpression, frame: TypedFrame) {
    var moment = key.expression
    if type.oid == SQLType.date.oid { moment = try typing.coerce(moment, to: .timestamp, .implicit, at: place) }
    let intervals = try offsets(as: .interval)
    var measured = try offsets(RangeSQL.microseconds(for: type), as: .interval)
    if intervals.offsets.contains(where: { $0.intervalConstant?.months ?? 0 != 0 }) {
      let local = try typing.coerce(moment, to: .timestamp, .explicit, at: place)
      if !isVolatile, case .call(let sum) = try typing.operatorCall(["+"], local, intervals.offsets[0], at: place) {
        measured.calendar = CalendarFrame(intervals, over: key, sum: sum.signature)
        return (try number("$1", local, as: .timestamp), measured)
      }
      if let start = months(intervals.start), let end = months(intervals.end) {
        try requireLevel(FeatureLevel.revisedFunctions, for: "RANGE with an offset of months", at: place)
        return (
          try number("pg_range_calendar($1, \(type.oid), \(start), \(end))", local, as: .timestamp),
          try offsets("pg_range_calendar_offset($1)", as: .interval)
        )
      }
    }
    return (excludesCurrentRow ? RangeSQL.withRealInfinity(moment) : moment, measured)
  }

  /// What the bound adds to a row's key; nil unless that is a constant number of months.
  private func months(_ bound: TypedFrame.Bound) -> Int? {
    switch bound {
    case .unboundedPreceding, .currentRow, .unboundedFollowing: return 0
    case .preceding(let offset): return months(.following(offset)).map { -$0 }
    case .following(let offset):
      guard let interval = offset.intervalConstant, interval == IntervalValue(months: interval.months)
      else { return nil }
      return Int(interval.months) * (key.isDescending ? -1 : 1)
    }
  }

  private func number(_ sql: String, _ value: TypedExpression, as type: SQLType) throws(SQLError) -> TypedExpression {
    RangeSQL.inline(sql, [try typing.coerce(value, to: type, .implicit, at: place)])
  }

  private func offsets(_ sql: String? = nil, as type: SQLType) throws(SQLError) -> TypedFrame {
    try converting { (offset) throws(SQLError) in
      guard let sql else { return try typing.coerce(offset, to: type, .implicit, at: place) }
      return try number(sql, offset, as: type)
    }
  }

  private func converting(_ convert: (TypedExpression) throws(SQLError) -> TypedExpression)
    throws(SQLError) -> TypedFrame
  {
    func converted(_ bound: TypedFrame.Bound) throws(SQLError) -> TypedFrame.Bound {
      switch bound {
      case .preceding(let offset): .preceding(try convert(offset))
      case .following(let offset): .following(try convert(offset))
      case .unboundedPreceding, .currentRow, .unboundedFollowing: bound
      }
    }
    return TypedFrame(
      unit: .range, start: try converted(frame.start), end: try converted(frame.end),
      exclusion: frame.exclusion)
  }
}
