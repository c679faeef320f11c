import SQLite
import Testing

@Suite("Aggregates over pairs and arrays")
struct PairAggregatesTests {
  private static let pairs = "(SELECT 2.5 AS b, 1.0 AS a UNION ALL SELECT 3.5, 2.0 UNION ALL SELECT 9.25, 4.0)"

  @Test(
    "regression and correlation are PostgreSQL's",
    arguments: [
      ("regr_sxx", "4.666666666666666"), ("regr_syy", "26.541666666666664"), ("regr_sxy", "10.916666666666666"),
      ("regr_avgx", "2.3333333333333335"), ("regr_avgy", "5.083333333333333"), ("regr_r2", "0.9621551917470286"),
      ("regr_slope", "2.3392857142857144"), ("regr_intercept", "-0.375"), ("covar_pop", "3.638888888888889"),
      ("covar_samp", "5.458333333333333"), ("corr", "0.9808950972183664"), ("regr_count", "3"),
    ])
  func regression(name: String, expected: String) throws {
    #expect(try evaluate("pg_\(name)(b, a) FROM \(Self.pairs)") == expected)
  }

  @Test("one pair has no slope, and none has no average")
  func fewPairs() throws {
    #expect(try evaluate("pg_regr_slope(1.0, 2.0)") == "NULL")
    #expect(try evaluate("pg_covar_samp(1.0, 2.0)") == "NULL")
    #expect(try evaluate("pg_covar_pop(1.0, 2.0)") == "0")
    #expect(try evaluate("pg_regr_avgx(NULL, 2.0)") == "NULL")
  }

  @Test("arrays are gathered into one with a dimension more")
  func arrays() throws {
    let rows = "(SELECT '{1,2}' AS a UNION ALL SELECT '{3,4}')"
    #expect(try evaluate("pg_array_agg_array(1007, a) FROM \(rows)") == "{{1,2},{3,4}}")
    #expect(
      try evaluate("pg_array_agg_array(1007, a) FROM (SELECT '{1,2}' AS a UNION ALL SELECT '{3}')")
        == "2202E cannot accumulate arrays of different dimensionality")
  }
}
