import SQLTypes
import Testing

/// Texts that are read in several ways at once, with what PostgreSQL 15 answered.
@Suite("Text forms that PostgreSQL reads by its own rules")
struct InputRulesTests {
  @Test(
    "a date's or time's parts are told apart by their neighbours",
    arguments: [
      ("Mon Feb 10 17:32:01 1997 PST", SQLType.timestamptz, "1997-02-11 01:32:01+00"),
      ("1997/02/10 17:32:01-0800", .timestamptz, "1997-02-11 01:32:01+00"),
      ("2000-03-15 08:14:01 GMT+8", .timestamptz, "2000-03-15 16:14:01+00"),
      ("2000-03-15 02:14:05 MST+7:00", .timestamptz, "2000-03-15 09:14:05+00"),
      ("Feb 10 5:32PM 1997", .timestamptz, "1997-02-10 17:32:00+00"),
      ("1997.041 17:32:01 UTC", .timestamptz, "1997-02-10 17:32:01+00"),
      ("J2452271+08", .timestamptz, "2001-12-26 16:00:00+00"),
      ("J2452271.5-08", .timestamptz, "2001-12-27 20:00:00+00"),
      ("J2452271T040506.789-08", .timestamptz, "2001-12-27 12:05:06.789+00"),
      ("20011227 040506+08", .timestamptz, "2001-12-26 20:05:06+00"),
      (
        "27.12.2001 04:05:06.789-08", .timestamptz,
        "22008 date/time field value out of range: \"27.12.2001 04:05:06.789-08\""
      ),
      ("2001-12-27 MET DST", .timestamptz, "2001-12-26 22:00:00+00"),
      ("2001-12-27 allballs", .timestamptz, "2001-12-27 00:00:00+00"),
      ("05:06:07 PM", .timestamptz, "22007 invalid input syntax for type timestamp with time zone: \"05:06:07 PM\""),
      ("Wed Jul 11 10:51:14 GMT-4 2001", .timestamptz, "2001-07-11 06:51:14+00"),
      ("y1999m01d08 h04mm05s06", .timestamptz, "1999-01-08 04:05:06+00"),
      ("99 08 Jan", .timestamptz, "22007 invalid input syntax for type timestamp with time zone: \"99 08 Jan\""),
      ("2000-01-01 00:00+16", .timestamptz, "22009 time zone displacement out of range: \"2000-01-01 00:00+16\""),
      ("2000-01-01 00:00+00:00:30", .timestamptz, "1999-12-31 23:59:30+00"),
      ("4714-11-24 00:00:00+00 BC", .timestamptz, "4714-11-24 00:00:00+00 BC"),
      ("4714-11-23 23:59:59+00 BC", .timestamptz, "22008 timestamp out of range: \"4714-11-23 23:59:59+00 BC\""),
      ("294277-01-01 00:00:00+00", .timestamptz, "22008 timestamp out of range: \"294277-01-01 00:00:00+00\""),
      ("+infinity", .timestamptz, "22007 invalid input syntax for type timestamp with time zone: \"+infinity\""),
      (
        "2000-01-01 12:00 pm am", .timestamptz,
        "22007 invalid input syntax for type timestamp with time zone: \"2000-01-01 12:00 pm am\""
      ),
      ("2000-01-01 24:00:00.1", .timestamptz, "22008 date/time field value out of range: \"2000-01-01 24:00:00.1\""),
      ("1900-02-29", .timestamptz, "22008 date/time field value out of range: \"1900-02-29\""),
      ("2000-13-01", .timestamptz, "22008 date/time field value out of range: \"2000-13-01\""),
      ("2000-01-01 00:00:00.9999999", .timestamptz, "2000-01-01 00:00:01+00"),
      (
        "2000-01-01 12:00 foo", .timestamptz,
        "22007 invalid input syntax for type timestamp with time zone: \"2000-01-01 12:00 foo\""
      ),
      ("2000-01-01 00:00 FOO+3", .timestamptz, "2000-01-01 03:00:00+00"),
      ("00:01 PDT", SQLType.timetz, "00:01:00-07"),
      ("11:59:59.99 PM PDT", .timetz, "23:59:59.99-07"),
      ("2003-07-07 15:36:39 PDT", .timetz, "15:36:39-07"),
      ("040506.789+08", .timetz, "04:05:06.789+08"),
      ("040506-08", .timetz, "04:05:06-08"),
      ("04:05 AM", .timetz, "04:05:00+00"),
      ("12 am", .timetz, "22007 invalid input syntax for type time with time zone: \"12 am\""),
      ("23:59:60 PDT", .timetz, "24:00:00-07"),
      ("24:00:00.01", .timetz, "22008 date/time field value out of range: \"24:00:00.01\""),
      ("25:00:00", .timetz, "22008 date/time field value out of range: \"25:00:00\""),
      ("banana", .timetz, "22007 invalid input syntax for type time with time zone: \"banana\""),
      ("01:02:03+04:05:06", .timetz, "01:02:03+04:05:06"),
      ("12:00-16", .timetz, "22009 time zone displacement out of range: \"12:00-16\""),
      ("allballs", .timetz, "00:00:00+00"),
      ("12:00 PST DST", .timetz, "12:00:00-07"),
      ("2000-01-01 04:05", SQLType.time, "04:05:00"),
      ("0405", .time, "04:05:00"),
      ("10", .time, "22007 invalid input syntax for type time: \"10\""),
      ("25:00", .time, "22008 date/time field value out of range: \"25:00\""),
    ])
  func moments(text: String, type: SQLType, expected: String) {
    #expect(echo(text, type) == expected)
  }

  @Test(
    "an interval's numbers take the unit behind them",
    arguments: [
      ("6 years ago", "-6 years"),
      ("10 years -11 month -12 days +13:14", "9 years 1 mon -12 days +13:14:00"),
      ("1 12:59:10", "1 day 12:59:10"),
      ("-1 2:03", "-1 days +02:03:00"),
      ("1-2 3 4:05:06", "1 year 2 mons 3 days 04:05:06"),
      ("-1-2", "-1 years -2 mons"),
      ("1.5 weeks", "10 days 12:00:00"),
      ("0.1 years", "1 mon"),
      ("1.1 decades", "11 years"),
      ("178956971 years", "22008 interval out of range"),
      ("2147483648 days", "22015 interval field value out of range: \"2147483648 days\""),
      ("9223372036854775807 us", "2562047788:00:54.775807"),
      ("9223372036854775808 us", "22015 interval field value out of range: \"9223372036854775808 us\""),
      ("1.6 us", "00:00:00.000002"),
      ("1 hr 1 hrs", "22007 invalid input syntax for type interval: \"1 hr 1 hrs\""),
      ("5 ago", "22007 invalid input syntax for type interval: \"5 ago\""),
      ("@ 30 eons ago", "22007 invalid input syntax for type interval: \"@ 30 eons ago\""),
      ("04:05 1.5 days", "1 day 04:05:00"),
      ("12:59:61", "22015 interval field value out of range: \"12:59:61\""),
      ("P1.5Y", "1 year 6 mons"),
      ("P1W", "7 days"),
      ("P0001-02-03T04:05:06", "1 year 2 mons 3 days 04:05:06"),
      ("P00010203T040506", "1 year 2 mons 3 days 04:05:06"),
      ("PT10:30", "10:30:00"),
      ("PT1e2S", "00:01:40"),
      ("P1e400Y", "22007 invalid input syntax for type interval: \"P1e400Y\""),
      ("p1y", "22007 invalid input syntax for type interval: \"p1y\""),
      ("P", "22007 invalid input syntax for type interval: \"P\""),
      ("1 yearss", "22007 invalid input syntax for type interval: \"1 yearss\""),
      ("1 microsecon", "00:00:00.000001"),
    ])
  func intervals(text: String, expected: String) {
    #expect(echo(text, .interval) == expected)
  }

  @Test(
    "arrays keep their bounds and dimensions, and numbers and documents their form",
    arguments: [
      ("{{1,2},{3,4}}", SQLType.int4Array, "{{1,2},{3,4}}"),
      ("[0:1]={1,2}", .int4Array, "[0:1]={1,2}"),
      ("[2]={1,2}", .int4Array, "{1,2}"),
      ("[-1:0][2:3]={{1,2},{3,4}}", .int4Array, "[-1:0][2:3]={{1,2},{3,4}}"),
      ("[0:1]={1,2,3}", .int4Array, "22P02 malformed array literal: \"[0:1]={1,2,3}\""),
      ("[1:0]={1}", .int4Array, "2202E upper bound cannot be less than lower bound"),
      ("[1:2]{1,2}", .int4Array, "22P02 malformed array literal: \"[1:2]{1,2}\""),
      ("{1,{2}}", .int4Array, "22P02 malformed array literal: \"{1,{2}}\""),
      ("{{1,2},{3}}", .int4Array, "22P02 malformed array literal: \"{{1,2},{3}}\""),
      ("{{},{}}", .int4Array, "22P02 malformed array literal: \"{{},{}}\""),
      ("{{{{{{{1}}}}}}}", .int4Array, "54000 number of array dimensions (7) exceeds the maximum allowed (6)"),
      ("{NULL,null}", .int4Array, "{NULL,NULL}"),
      ("{1,,2}", .int4Array, "22P02 malformed array literal: \"{1,,2}\""),
      ("{1 2}", .int4Array, "22P02 invalid input syntax for type integer: \"1 2\""),
      ("{a b, c d }", SQLType.textArray, "{\"a b\",\"c d\"}"),
      ("{\"a b\",\"c\\\"d\",\"e\\\\f\"}", .textArray, "{\"a b\",\"c\\\"d\",\"e\\\\f\"}"),
      ("{a\\,b}", .textArray, "{\"a,b\"}"),
      ("{n\\ull,\"null\",NULL}", .textArray, "{\"null\",\"null\",NULL}"),
      ("{a\"b\"}", .textArray, "22P02 malformed array literal: \"{a\"b\"}\""),
      ("{\\ a\\ }", .textArray, "{\" a \"}"),
      ("{\"a\"b}", .textArray, "22P02 malformed array literal: \"{\"a\"b}\""),
      ("+nan", SQLType.numeric, "22P02 invalid input syntax for type numeric: \"+nan\""),
      ("1e-16384", .numeric, "22003 value overflows numeric format"),
      ("0x10", .numeric, "22P02 invalid input syntax for type numeric: \"0x10\""),
      ("0x1F", SQLType.float8, "31"),
      ("1e23", .float8, "9.999999999999999e+22"),
      ("1e400", .float8, "22003 \"1e400\" is out of range for type double precision"),
      ("-1", SQLType.oid, "4294967295"),
      ("4294967296", .oid, "22003 value \"4294967296\" is out of range for type oid"),
      ("999999999999.5", SQLType.int2, "22003 value \"999999999999.5\" is out of range for type smallint"),
      ("12.5", .int2, "22P02 invalid input syntax for type smallint: \"12.5\""),
      ("{\"a\" : 1.50, \"a\":\"\\u0000\"}", SQLType.json, "{\"a\" : 1.50, \"a\":\"\\u0000\"}"),
      ("[1,]", .json, "22P02 invalid input syntax for type json"),
      ("01", .json, "22P02 invalid input syntax for type json"),
      ("\"\\u0000\"", SQLType.jsonb, "22P05 unsupported Unicode escape sequence"),
      ("\"\\ud83d\"", .jsonb, "22P02 invalid input syntax for type json"),
      ("1e2", .jsonb, "100"),
    ])
  func values(text: String, type: SQLType, expected: String) {
    #expect(echo(text, type) == expected)
  }

  @Test("the type's fields say what a number without unit means")
  func intervalFields() throws {
    let cases: [(String, Int32, String)] = [
      ("1", 4, "1 year"), ("90", 8, "90 days"), ("1", 2, "1 mon"), ("1 2", 1032, "1 day 02:00:00"),
      ("1:2", 6144, "00:01:02"), ("1 2:03:04", 3080, "1 day 02:03:00"), ("1-6", 4, "1 year"),
    ]
    for (text, mask, expected) in cases {
      #expect(echo(text, SQLType.interval.with(modifier: mask << 16 | 0xffff)) == expected)
    }
  }
}
