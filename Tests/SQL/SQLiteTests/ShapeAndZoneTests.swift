import SQLite
import Testing

/// Calls whose result hangs on a value's written form, on an array's shape or on a zone's clock, with what PostgreSQL 15
/// answered.
@Suite("Forms, shapes and zones")
struct ShapeAndZoneTests {
  @Test(
    "zones are found in any letter case, by abbreviation and by definition",
    arguments: [
      ("PST", "2000-07-01", "2000-06-30 16:00:00"), ("pst8pdt", "2000-07-01", "2000-06-30 17:00:00"),
      ("europe/BERLIN", "2026-07-01", "2026-07-01 02:00:00"), ("+02:00", "2000-01-01", "1999-12-31 22:00:00"),
      ("-7", "2000-01-01", "2000-01-01 07:00:00"), ("foo+3", "2000-01-01", "1999-12-31 21:00:00"),
      ("<+05:30>-05:30", "2000-01-01", "2000-01-01 05:30:00"), ("MSK", "2012-01-01", "2012-01-01 04:00:00"),
      ("MSK", "2000-01-01", "2000-01-01 03:00:00"), ("Europe/Berlin", "1800-01-01", "1800-01-01 00:53:28"),
      ("foo", "2000-01-01", "22023 time zone \"foo\" not recognized"),
      ("../UTC", "2000-01-01", "22023 time zone \"../UTC\" not recognized"),
    ])
  func zones(name: String, instant: String, expected: String) throws {
    let call = "pg_out(1114, pg_timezone_timestamptz('\(name)', pg_in(1184, '\(instant)', -1)), -1)"
    #expect(try evaluate(call) == expected)
  }

  @Test("an hour that comes twice is not taken for the other one")
  func truncation() throws {
    func hour(_ instant: String, _ unit: String) throws -> String {
      try evaluate(
        "pg_out(1184, pg_date_trunc_timestamptz('\(unit)', pg_in(1184, '\(instant)', -1), 'Europe/Berlin'), -1)")
    }
    #expect(try hour("2026-10-25 00:30+00", "hour") == "2026-10-25 00:00:00+00")
    #expect(try hour("2026-10-25 01:30+00", "hour") == "2026-10-25 01:00:00+00")
    #expect(try hour("2026-10-25 01:30+00", "day") == "2026-10-24 22:00:00+00")
  }

  @Test(
    "times with zone compare by their instant and move with their zone",
    arguments: [
      ("pg_in(1266, '12:00+02', -1) COLLATE PG_TIMETZ < pg_in(1266, '11:00+01', -1)", "1"),
      ("pg_in(1266, '12:00+02', -1) = pg_in(1266, '11:00+01', -1)", "0"),
      ("pg_timezone_timetz(pg_in(1266, '12:00+02', -1), 'UTC')", "10:00:00+00"),
      ("pg_timetz_add(pg_in(1266, '12:00+02', -1), pg_in(1186, '13 hours', -1))", "01:00:00+02"),
      (
        "pg_out(1184, pg_date_timetz(pg_in(1082, '2000-01-01', -1), pg_in(1266, '12:00+02', -1)), -1)",
        "2000-01-01 10:00:00+00"
      ),
      ("pg_extract_timetz('epoch', '12:00:00+02')", "36000.000000"),
      ("pg_extract_timetz('day', '12:00:00+02')", "0A000 unit \"day\" not supported for type time with time zone"),
    ])
  func timesWithZone(sql: String, expected: String) throws {
    #expect(try evaluate(sql) == expected)
  }

  @Test(
    "arrays keep their bounds and dimensions",
    arguments: [
      ("pg_array_append(1007, '[3:4]={1,2}', 23, 9)", "[3:5]={1,2,9}"),
      ("pg_array_prepend(23, 0, 1007, '[3:4]={1,2}')", "[3:5]={0,1,2}"),
      ("pg_array_append(1007, '{{1,2}}', 23, 1)", "22000 argument must be empty or one-dimensional array"),
      ("pg_array_cat(1007, '{1,2}', 1007, '{{3,4}}')", "{{1,2},{3,4}}"),
      ("pg_array_cat(1007, '{1}', 1007, '{{3,4}}')", "2202E cannot concatenate incompatible arrays"),
      ("pg_array_position(1007, '[3:4]={1,2}', 23, 2)", "4"),
      ("pg_array_remove(1007, '[3:4]={1,2}', 23, 2)", "[3:3]={1}"),
      ("pg_array_lower('[0:1]={1,2}', 1)", "0"), ("pg_array_dims('[0:1][2:3]={{1,2},{3,4}}')", "[0:1][2:3]"),
      ("pg_array_subscript(23, '[0:1][2:3]={{1,2},{3,4}}', 1, 2)", "3"),
      ("pg_array_subscript(23, '[0:1]={1,2}', 2)", "NULL"), ("pg_array_build(1007, '{1,2}', '{3,4}')", "{{1,2},{3,4}}"),
      (
        "pg_array_build(1007, '{1,2}', '{3}')",
        "2202E multidimensional arrays must have array expressions with matching dimensions"
      ), ("pg_cast_array(25, 1043, '{{a,bc},{d,e}}')", "{{a,bc},{d,e}}"),
      ("pg_trim_array('[0:2]={1,2,3}', 1)", "{1,2}"),
      ("pg_array_eq(1007, '[0:1]={1,2}', 1007, '{1,2}')", "0"), ("pg_array_lt(1007, '{9}', 1007, '{10}')", "1"),
    ])
  func arrays(sql: String, expected: String) throws {
    #expect(try evaluate(sql) == expected)
  }

  @Test(
    "what is taken out of json stays as it is written",
    arguments: [
      (#"pg_json_field('  {"a" :  [1 ,2 ] , "a": {"x" :1.0}}', 'a')"#, #"{"x" :1.0}"#),
      (#"pg_json_path_text('{"a":{"b":1}}', '{a}')"#, #"{"b":1}"#),
      (#"pg_json_element('[1, {"b" : 2}]', -1)"#, #"{"b" : 2}"#),
      (#"pg_json_field_text('{"a": "x\u0041"}', 'a')"#, "xA"), (#"pg_json_field_text('{"a":null}', 'a')"#, "NULL"),
      (
        #"pg_json_strip_nulls('{"a" : 1.0, "b": null, "c": [1, null, {"d":null}], "e":null}')"#,
        #"{"a":1.0,"c":[1,null,{}]}"#
      ), (#"'{"p": 1}' COLLATE PG_JSONB_ORDER < '{"aa": 0}'"#, "0"), ("'[]' COLLATE PG_JSONB_ORDER < '1'", "1"),
      ("'[[]]' COLLATE PG_JSONB_ORDER < '[1]'", "0"), ("pg_to_json(1007, '{{1,2},{3,4}}')", "[[1,2],[3,4]]"),
      ("pg_array_to_json(1007, '{{1,2},{3,4}}', 16, 1)", "[[1,2],\n [3,4]]"),
    ])
  func json(sql: String, expected: String) throws {
    #expect(try evaluate(sql) == expected)
  }

  @Test(
    "arguments out of range are errors",
    arguments: [
      ("pg_regexp_substr('abc','a',1,1,'',-1)", "22023 invalid value for parameter \"subexpr\": -1"),
      ("pg_regexp_instr('abc','a',1,1,2)", "22023 invalid value for parameter \"endoption\": 2"),
      ("pg_regexp_instr('abc','a',1,0)", "22023 invalid value for parameter \"n\": 0"),
      ("pg_regexp_count('abc','a',1,'g')", "22023 regexp_count() does not support the \"global\" option"),
      ("pg_to_timestamp_epoch(1e15)", "22008 timestamp out of range: \"1e+15\""),
      ("pg_width_bucket_float8(0, -1.7e308, 1.7e308, 5)", "3"),
      ("pg_chr(1114112)", "54000 requested character too large for encoding: 1114112"),
      ("pg_overlay('abcdef','xx',2147483647,1)", "22003 integer out of range"),
      (
        "pg_format(25, '%*s', 20, -9223372036854775807 - 1)",
        "22003 value \"-9223372036854775808\" is out of range for type integer"
      ),
      ("pg_unistr('\\d83d\\dc04')", "🐄"), ("pg_unistr('\\d83d')", "42601 invalid Unicode surrogate pair"),
      ("pg_in(23, char(1) || 'x', -1)", "22P02 invalid input syntax for type integer: \"x\""),
    ])
  func ranges(sql: String, expected: String) throws {
    #expect(try evaluate(sql) == expected)
  }
}
