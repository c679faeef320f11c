import SQLPlanner
import SQLTypes
import Testing

/// LATERAL, grouping sets, WITH TIES and functions that return rows. The answers are PostgreSQL 15's.
@Suite struct LateralTests {
  private func cluster() throws -> SampleCluster {
    let cluster = try SampleCluster()
    try cluster.run("INSERT INTO customers VALUES (1,'ann','north'),(2,'bob','south'),(3,'cid',NULL),(4,'dee','north')")
    try cluster.run(
      "INSERT INTO orders VALUES (1,1,5.00,'2024-01-01'),(2,2,5.0,'2024-01-02'),(3,1,12.5,'2024-01-03 10:00:00.5'),"
        + "(4,NULL,NULL,NULL),(5,4,1,'2023-01-01')")
    return cluster
  }

  @Test func aLateralSubqueryUsesTheRowsBeforeIt() throws {
    let cluster = try cluster()
    #expect(
      try cluster.run(
        "SELECT c.name, o.total, o.placed FROM customers c LEFT JOIN LATERAL (SELECT total, placed FROM orders "
          + "WHERE customer = c.id ORDER BY total DESC LIMIT 1) o ON true ORDER BY c.id") == [
          ["ann", "12.5", "2024-01-03 10:00:00.5"], ["bob", "5.0", "2024-01-02 00:00:00"], ["cid", "null", "null"],
          ["dee", "1", "2023-01-01 00:00:00"],
        ])
    #expect(
      try cluster.run(
        "SELECT c.id, s.n, u.m FROM customers c, LATERAL (SELECT c.id + 1 AS n) s, abs(c.id - 3) u(m) "
          + "WHERE s.n > 3 ORDER BY 1") == [["3", "4", "0"], ["4", "5", "1"]])
    #expect(throws: SQLError.self) {
      try cluster.run("SELECT * FROM customers c RIGHT JOIN LATERAL (SELECT c.id) s ON true")
    }
  }

  @Test func groupingSetsGiveOneGroupPerSetAndKey() throws {
    let cluster = try cluster()
    #expect(
      try cluster.run(
        "SELECT region, count(*), grouping(region) FROM customers GROUP BY ROLLUP (region) ORDER BY 3, 1") == [
          ["north", "2", "0"], ["south", "1", "0"], ["null", "1", "0"], ["null", "4", "1"],
        ])
    #expect(
      try cluster.run(
        "SELECT region, id % 2, count(*) AS n FROM customers GROUP BY GROUPING SETS ((region), (id % 2), ()) "
          + "HAVING count(*) > 1 ORDER BY n, region, 2") == [
          ["north", "null", "2"], ["null", "0", "2"], ["null", "1", "2"], ["null", "null", "4"],
        ])
    #expect(try cluster.run("SELECT count(*) FROM customers GROUP BY CUBE (region, id)").count == 12)
  }

  @Test func tiesOfTheLastRowAreReturned() throws {
    let cluster = try cluster()
    #expect(
      try cluster.run("SELECT id FROM orders ORDER BY total FETCH FIRST 2 ROWS WITH TIES").sorted { $0[0] < $1[0] } == [
        ["1"], ["2"], ["5"],
      ])
    #expect(
      try cluster.run("SELECT id FROM orders ORDER BY total OFFSET 3 FETCH FIRST 1 ROW WITH TIES") == [["3"]])
  }

  @Test func percentilesAreTakenInOrder() throws {
    let cluster = try cluster()
    #expect(
      try cluster.run(
        "SELECT percentile_cont(0.5) WITHIN GROUP (ORDER BY id), percentile_disc(0.5) WITHIN GROUP (ORDER BY id DESC), "
          + "mode() WITHIN GROUP (ORDER BY region), percentile_disc(ARRAY[0, 1]) WITHIN GROUP (ORDER BY name) "
          + "FROM customers") == [["2.5", "3", "north", "{ann,dee}"]])
  }

  @Test func functionsReturnTheMembersOfDocumentsAndMatches() throws {
    let cluster = try cluster()
    #expect(
      try cluster.run(#"SELECT key, value FROM jsonb_each('{"b": [1], "a": "x"}') ORDER BY 1"#) == [
        ["a", "\"x\""], ["b", "[1]"],
      ])
    #expect(
      try cluster.run(
        #"SELECT a, b FROM jsonb_to_recordset('[{"a": 1, "b": "x"}, {"a": 2}]') AS t(a integer, b text)"#) == [
          ["1", "x"], ["2", "null"],
        ])
    #expect(try cluster.run("SELECT regexp_matches('a1b2', '([a-z])([0-9])', 'g')") == [["{a,1}"], ["{b,2}"]])
    #expect(try cluster.run("SELECT string_to_table('a,b', ',')") == [["a"], ["b"]])
  }
}
