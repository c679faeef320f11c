import SQLTypes

/// Integers for the keys and offsets of RANGE in a window. What has no exact one is refused.
enum FrameFunctions {
  private static let microsecondsPerDay: Int64 = 86_400_000_000

  static let all: [ScalarFunction] = [
    // (numeric, scale)
    ScalarFunction("pg_range_units", 2) { a, _ throws(SQLError) in
      let scale = Int(a.integer(1))
      guard let value = SmallDecimal(text: try a.numeric(0).trimmingScale().text), value.scale <= scale,
        let units = Int64(exactly: value.units(atScale: scale)), units.magnitude < 1 << 62
      else {
        throw SQLError(
          .programLimitExceeded, "RANGE with an offset is not supported for the numeric \(a.text(0))",
          hint:
            "Round it to \(scale) decimal places and \(18 - scale) digits before them, or cast it to double precision.")
      }
      return .integer(units)
    },
    // (interval, the key's type)
    ScalarFunction("pg_range_microseconds", 2) { a, context throws(SQLError) in
      let (offset, type) = (try a.interval(0), a.type(1))
      if type == .time { return .integer(offset.microseconds) }
      guard offset.months == 0 else {
        throw SQLError(
          .programLimitExceeded, "RANGE with an offset of months or years is not supported", hint: "Give it in days.")
      }
      guard offset.days == 0 || type != .timestamptz || context.conversion.timeZone.isFixed else {
        throw SQLError(
          .programLimitExceeded, "RANGE with an offset of days is not supported in a time zone whose clocks change",
          hint: "Give it in hours, or cast the column to timestamp.")
      }
      return .integer(Int64(clamping: Int128(offset.days) * Int128(microsecondsPerDay) + Int128(offset.microseconds)))
    },
  ]
}
