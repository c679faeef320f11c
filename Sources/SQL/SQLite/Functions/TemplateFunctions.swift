import RareFunctions
import SQLTypes

/// `to_char`, `to_number`, `to_date`, `to_timestamp`.
enum TemplateFunctions {
  static let all = numbers + formerNumbers + dates(isRevised: true) + dates(isRevised: false)

  private static func dates(isRevised: Bool) -> [ScalarFunction] {
    func function(
      _ name: String,
      _ body: @escaping @Sendable (SQLiteArguments, DateTimeTemplate, TimeZoneRule) throws(SQLError) -> StoredValue
    ) -> ScalarFunction {
      ScalarFunction("pg_to_\(name)\(isRevised ? "_24" : "")", 2) { a, context throws(SQLError) in
        let template = DateTimeTemplate(a.text(1), isRevised: isRevised)
        if isRevised, template.translatesNames { try context.conversion.modes.refuse(.otherTimes, "the prefix TM") }
        return try body(a, template, context.conversion.timeZone)
      }
    }
    return [
      function("char_timestamp") { a, template, _ throws(SQLError) in
        let timestamp = a.integer(0)
        if CivilCalendar.isInfinite(timestamp) || a.text(1).isEmpty { return .null }
        return .text(try template.format(DateTimeParts(timestamp: timestamp)))
      },
      function("char_timestamptz") { a, template, zone throws(SQLError) in
        let instant = a.integer(0)
        if CivilCalendar.isInfinite(instant) || a.text(1).isEmpty { return .null }
        let parts = DateTimeParts(timestamp: zone.wallClock(at: instant), zone: zone.localTime(at: instant))
        return .text(try template.format(parts))
      },
      function("char_interval") { a, template, _ throws(SQLError) in
        a.text(1).isEmpty ? .null : .text(try template.format(DateTimeParts(a.interval(0))))
      },
      function("date") { a, template, _ throws(SQLError) in
        .integer(try isRevised ? DateReader.read(a.text(0), template).days() : template.parseDate(a.text(0)))
      },
      function("timestamp") { a, template, zone throws(SQLError) in
        .integer(
          try isRevised
            ? DateReader.read(a.text(0), template).instant(in: zone) : template.parseTimestamp(a.text(0), in: zone))
      },
    ]
  }

  private static func number(
    _ name: String, _ body: @escaping @Sendable (SQLiteArguments, NumberPattern) throws(SQLError) -> String?
  ) -> ScalarFunction {
    ScalarFunction("pg_to_\(name)_24", 2) { a, context throws(SQLError) in
      .optional(try body(a, NumberPattern(a.text(1), modes: context.conversion.modes)))
    }
  }

  private static let numbers = [
    number("char_numeric") { a, pattern throws(SQLError) in try pattern.format(a.numeric(0)) },
    number("char_int4") { a, pattern throws(SQLError) in try pattern.format(a.integer(0), width: .int4) },
    number("char_int8") { a, pattern throws(SQLError) in try pattern.format(a.integer(0), width: .int8) },
    number("char_float4") { a, pattern throws(SQLError) in try pattern.format(a.double(0), isSingle: true) },
    number("char_float8") { a, pattern throws(SQLError) in try pattern.format(a.double(0), isSingle: false) },
    number("number") { a, pattern throws(SQLError) in
      a.text(1).isEmpty ? nil : try NumberReader.read(a.text(0), pattern).text
    },
  ]

  private static let formerNumbers: [ScalarFunction] = [
    ScalarFunction("pg_to_char_numeric", 2) { a, _ throws(SQLError) in
      .text(try NumberTemplate(a.text(1)).format(a.numeric(0)))
    },
    ScalarFunction("pg_to_char_float8", 2) { a, _ throws(SQLError) in
      .text(try NumberTemplate(a.text(1)).format(NumericValue(rounding: a.double(0))))
    },
    ScalarFunction("pg_to_char_float4", 2) { a, _ throws(SQLError) in
      .text(try NumberTemplate(a.text(1)).format(NumericValue(rounding: Float(a.double(0)))))
    },
    ScalarFunction("pg_to_number", 2) { a, _ throws(SQLError) in
      a.text(1).isEmpty ? .null : .numeric(try NumberTemplate(a.text(1)).parse(a.text(0)))
    },
  ]
}
