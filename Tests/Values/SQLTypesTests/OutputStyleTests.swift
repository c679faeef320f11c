import SQLTypes
import Testing

@Suite("Styles of output")
struct OutputStyleTests {
  @Test(
    "intervals print in the session's style",
    arguments: [
      ("1 day -1 hour", "1 day -01:00:00", "@ 1 day -1 hours", "+0-0 +1 -1:00:00", "P1DT-1H"),
      ("-1 day 1 min", "-1 days +00:01:00", "@ 1 day -1 mins ago", "+0-0 -1 +0:01:00", "P-1DT1M"),
      ("1 year 2 mons", "1 year 2 mons", "@ 1 year 2 mons", "1-2", "P1Y2M"),
      ("-1 year -1 day", "-1 years -1 days", "@ 1 year 1 day ago", "-1-0 -1 +0:00:00", "P-1Y-1D"),
      ("-1.5 sec", "-00:00:01.5", "@ 1.5 secs ago", "-0:00:01.5", "PT-1.5S"),
      ("3 days 04:05:06", "3 days 04:05:06", "@ 3 days 4 hours 5 mins 6 secs", "3 4:05:06", "P3DT4H5M6S"),
      ("0", "00:00:00", "@ 0", "0", "PT0S"),
    ])
  func intervals(text: String, postgres: String, verbose: String, standard: String, iso: String) throws {
    let value = try IntervalInput.parse(text)
    #expect(value.text(style: .postgres) == postgres)
    #expect(value.text(style: .postgresVerbose) == verbose)
    #expect(value.text(style: .sqlStandard) == standard)
    #expect(value.text(style: .iso8601) == iso)
  }

  @Test("a leading sign counts for a whole interval in the SQL standard's style")
  func standardSign() throws {
    #expect(try IntervalInput.parse("-1 2:03", style: .sqlStandard).text == "-1 days -02:03:00")
    #expect(try IntervalInput.parse("-1 +2:03", style: .sqlStandard).text == "-1 days +02:03:00")
  }

  @Test(
    "dates and timestamps print in the session's style and order",
    arguments: [
      (DateStyle.sql, DateOrder.monthDayYear, "01/02/2000", "01/02/2000 03:04:05.6", "01/01/2000 19:04:05.6 PST"),
      (.sql, .dayMonthYear, "02/01/2000", "02/01/2000 03:04:05.6", "01/01/2000 19:04:05.6 PST"),
      (.postgres, .monthDayYear, "01-02-2000", "Sun Jan 02 03:04:05.6 2000", "Sat Jan 01 19:04:05.6 2000 PST"),
      (.postgres, .dayMonthYear, "02-01-2000", "Sun 02 Jan 03:04:05.6 2000", "Sat 01 Jan 19:04:05.6 2000 PST"),
      (.german, .yearMonthDay, "02.01.2000", "02.01.2000 03:04:05.6", "01.01.2000 19:04:05.6 PST"),
    ])
  func dates(style: DateStyle, order: DateOrder, date: String, timestamp: String, instant: String) throws {
    var context = ConversionContext.standard
    context.timeZone = try #require(TimeZoneRule(posix: "PST8PDT"))
    context.dateStyle = style
    context.dateOrder = order
    let value = StoredValue.integer(97_445_600_000)
    #expect(TypeOutput.text(.integer(1), as: .date, context: context) == date)
    #expect(TypeOutput.text(value, as: .timestamp, context: context) == timestamp)
    #expect(TypeOutput.text(value, as: .timestamptz, context: context) == instant)
  }

  @Test("floats are rounded where extra_float_digits asks for it")
  func floats() {
    let cases: [(Double, Int, String)] = [
      (0.30000000000000004, 1, "0.30000000000000004"), (0.30000000000000004, 0, "0.3"),
      (123_456_789.123456789, -10, "1.2346e+08"), (1e14, 0, "100000000000000"), (99.999999, -10, "100"),
    ]
    for (value, digits, expected) in cases {
      #expect(FloatText.text(value, isSingle: false, extraDigits: digits) == expected)
    }
  }

  @Test("elements of arrays are stored alike by all sessions, and print by each one's settings")
  func arrays() throws {
    var context = ConversionContext.standard
    context.timeZone = TimeZoneRule(offsetSeconds: 7200)
    context.intervalStyle = .iso8601
    let moments = try TypeInput.parse("{2000-01-01 00:00}", as: .timestamptzArray, context: context)
    #expect(moments == .text("{\"1999-12-31 22:00:00+00\"}"))
    #expect(TypeOutput.text(moments, as: .timestamptzArray, context: context) == "{\"2000-01-01 00:00:00+02\"}")
    let intervals = try TypeInput.parse("{P1D}", as: .intervalArray, context: context)
    #expect(intervals == .text("{\"1 day\"}"))
    #expect(TypeOutput.text(intervals, as: .intervalArray, context: context) == "{P1D}")
  }
}
