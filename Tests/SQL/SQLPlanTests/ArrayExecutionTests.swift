import SQLPlanner
import SQLTypes
import Testing

/// Arrays and functions that give rows; the answers are PostgreSQL 15's.
@Suite struct ArrayExecutionTests {
  private func cluster() throws -> SampleCluster {
    let cluster = try SampleCluster()
    try cluster.run("INSERT INTO customers VALUES (1,'ann','north'),(2,'bob','south'),(3,'cid',NULL),(4,'dee','north')")
    try cluster.run("INSERT INTO orders VALUES (1,1,5.00),(2,2,5.0),(3,1,12.5),(4,NULL,NULL),(5,4,1)")
    return cluster
  }

  @Test(arguments: [
    ("SELECT * FROM unnest(ARRAY[1,2], ARRAY['a','b','c'])", [["1", "a"], ["2", "b"], ["null", "c"]]),
    (
      "SELECT * FROM unnest(ARRAY[1,2], ARRAY['a','b']) WITH ORDINALITY AS t(x, y, n) ORDER BY x DESC",
      [["2", "b", "2"], ["1", "a", "1"]]
    ),
    (
      "SELECT * FROM unnest(ARRAY['p',NULL,'q']) WITH ORDINALITY AS t(v, n)",
      [["p", "1"], ["null", "2"], ["q", "3"]]
    ),
    ("SELECT * FROM unnest('{{1,2},{3,NULL}}'::int[])", [["1"], ["2"], ["3"], ["null"]]),
    (
      "SELECT * FROM ROWS FROM (generate_series(1,3), unnest(ARRAY[1.50,2]))",
      [["1", "1.50"], ["2", "2"], ["3", "null"]]
    ),
    ("SELECT * FROM generate_series(5, 6) WITH ORDINALITY", [["5", "1"], ["6", "2"]]),
    (
      "SELECT c.id, u.a, u.b FROM customers c, unnest(ARRAY[c.id, 7], ARRAY[c.name]) u(a,b) WHERE c.id < 3 ORDER BY 1,2",
      [["1", "1", "ann"], ["1", "7", "null"], ["2", "2", "bob"], ["2", "7", "null"]]
    ),
    (
      "SELECT c.id, u FROM customers c, unnest(ARRAY[c.name, c.region]) u WHERE c.id > 2 ORDER BY c.id, u",
      [["3", "cid"], ["3", "null"], ["4", "dee"], ["4", "north"]]
    ),
  ])
  func arraysBecomeRows(sql: String, rows: [[String]]) throws { #expect(try cluster().run(sql) == rows) }

  @Test(arguments: [
    ("SELECT id FROM customers WHERE id = ANY('{4,2,NULL}'::int[]) ORDER BY 1", [["2"], ["4"]]),
    ("SELECT id FROM customers WHERE id <> ALL('{4,2}'::int[]) ORDER BY 1", [["1"], ["3"]]),
    ("SELECT id FROM customers WHERE id <> ALL('{4,2,NULL}'::int[]) ORDER BY 1", []),
    ("SELECT id FROM orders WHERE total = ANY('{5,1.0}'::numeric[]) ORDER BY 1", [["1"], ["2"], ["5"]]),
    (
      "SELECT id FROM customers WHERE name = ANY((SELECT array_agg(name) FROM customers WHERE id < 3)::text[]) ORDER BY 1",
      [["1"], ["2"]]
    ),
    (
      "SELECT 1 = ANY('{}'::int[]), 1 = ANY(NULL::int[]), 1 <> ALL('{}'::int[]), 2 > ALL('{1,NULL}'::int[]), "
        + "2 > ANY('{1,NULL}'::int[]), 'abc' LIKE ANY('{x,a%}'::text[]), 3 = ANY(ARRAY[[1,2],[3,4]])",
      [["f", "null", "t", "null", "t", "t", "t"]]
    ),
  ])
  func valuesAreComparedWithElements(sql: String, rows: [[String]]) throws { #expect(try cluster().run(sql) == rows) }

  @Test(arguments: [
    (
      "SELECT region, count(*), generate_series(1, count(*)) g FROM customers GROUP BY region ORDER BY region, g DESC",
      [["north", "2", "2"], ["north", "2", "1"], ["south", "1", "1"], ["null", "1", "1"]]
    ),
    (
      "SELECT id, row_number() OVER (ORDER BY id), unnest(ARRAY['a','b']) FROM customers WHERE id < 3 ORDER BY 1, 3",
      [["1", "1", "a"], ["1", "1", "b"], ["2", "2", "a"], ["2", "2", "b"]]
    ),
    ("SELECT max(id) + generate_series(1,2) FROM customers", [["5"], ["6"]]),
    ("SELECT generate_series(1,2), count(*) FROM customers", [["1", "4"], ["2", "4"]]),
  ])
  func functionsGiveRowsAfterGroupsAndWindows(sql: String, rows: [[String]]) throws {
    #expect(try cluster().run(sql) == rows)
  }

  @Test func aLongListOfConstantsIsOneParameter() throws {
    let list = (2...300).map(String.init).joined(separator: ", ")
    let cluster = try cluster()
    #expect(try cluster.run("SELECT id FROM customers WHERE id IN (\(list)) ORDER BY id") == [["2"], ["3"], ["4"]])
    #expect(try cluster.run("SELECT id FROM customers WHERE id NOT IN (\(list))") == [["1"]])
    guard
      case .query(let plan) = try SampleCatalog.standard.analyze("SELECT 1 FROM customers WHERE id IN (\(list))").plan
    else { throw SQLError(.internalError, "no query") }
    #expect(plan.pushdown?.parameters.count == 2)
  }

  @Test func arraysMayHoldArrays() throws {
    #expect(
      try cluster().run(
        "SELECT ARRAY[['a','bc'],['d','e']]::text[]::varchar[], ARRAY[[1,2],[3,4]], (ARRAY[[1,2],[3,4]])[2][1], "
          + "(ARRAY[[1,2],[3,4]])[3][1], (ARRAY[1,2])[2], ARRAY[ARRAY[1,2], ARRAY[3,4]]::text[]")
        == [["{{a,bc},{d,e}}", "{{1,2},{3,4}}", "3", "null", "2", "{{1,2},{3,4}}"]])
    #expect(throws: SQLError.self) { try cluster().run("SELECT ARRAY[[1,2],[3]]") }
  }

  @Test func extremesTakeAggregatesAndSkipNulls() throws {
    let cluster = try cluster()
    #expect(
      try cluster.run(
        "SELECT greatest(min(id), 3), least(max(total), 2.5, count(*)), greatest(max(total), 12.50), "
          + "coalesce(sum(id), 0), CASE WHEN count(*) > 2 THEN 'many' END FROM orders")
        == [["3", "2.5", "12.5", "15", "many"]])
    #expect(
      try cluster.run("SELECT id, greatest(total, 5, customer), least(total, NULL) FROM orders ORDER BY id") == [
        ["1", "5.00", "5.00"], ["2", "5.0", "5.0"], ["3", "12.5", "12.5"], ["4", "5", "null"], ["5", "5", "1"],
      ])
    #expect(
      try cluster.run(
        "SELECT greatest(NULL, NULL), greatest(interval '1 day', NULL, interval '25 hours'), least('b', 'a', 'c')")
        == [["null", "25:00:00", "a"]])
  }

  @Test func intervalsAreReadByTheirFields() throws {
    #expect(
      try cluster().run(
        "SELECT interval '3' month, interval '90' day, interval '1' year, interval '10:20' minute to second, "
          + "'3'::interval day, interval '1.5' second, interval '5 days 4:05:06.789' day to second(1)")
        == [["3 mons", "90 days", "1 year", "00:10:20", "3 days", "00:00:01.5", "5 days 04:05:06.8"]])
  }

  @Test func argumentsMayBeNamed() throws {
    #expect(
      try cluster().run("SELECT make_interval(days => 1), make_interval(secs => 1.5), make_interval(1, hours => 2)")
        == [["1 day", "00:00:01.5", "1 year 02:00:00"]])
    #expect(throws: SQLError.self) { try cluster().run("SELECT make_interval(day => 1)") }
  }
}
