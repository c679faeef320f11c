import SQLPlanner
import SQLTypes
import TabletSQL
import Testing

/// Rows that are looked up by columns without an index: SQLite makes one over a subquery, not over a tablet.
@Suite struct LookupTests {
  private func pushdown(_ sql: String) throws -> String? {
    guard case .query(let plan) = try SampleCatalog.standard.analyze(sql).plan else { return nil }
    guard let sql = plan.pushdown?.sql(plan.relations.compactMap(\.tablets.first)) else { return nil }
    return PathChoice.standardText(of: PathChoice.split(sql))
  }

  @Test func aJoinByKeyReadsTheTabletItself() throws {
    let sql = try pushdown("SELECT 1 FROM customers c JOIN items i ON i.id = c.id")
    #expect(sql?.contains("LIMIT -1") == false)
    // The other way round there is a key.
    #expect(try pushdown("SELECT 1 FROM customers c JOIN items i ON i.qty = c.id")?.contains("LIMIT -1") == false)
  }

  @Test func aJoinWithoutAnIndexReadsASubquery() throws {
    #expect(
      try pushdown("SELECT c.id FROM customers c JOIN items i ON i.name = c.name WHERE i.flag")
        == #"SELECT r0."id" AS c1 FROM "t2" AS r0 JOIN (SELECT r1."name" AS "name", r1."flag" AS "flag" "#
        + #"FROM "t1" AS r1 WHERE r1."flag" LIMIT -1) AS r1 ON (r1."name" = r0."name") WHERE r1."flag""#)
  }

  @Test func aCorrelatedSubqueryWithoutAnIndexReadsASubquery() throws {
    #expect(
      try pushdown("SELECT id FROM customers c WHERE EXISTS (SELECT 1 FROM items i WHERE i.name = c.name)")
        == #"SELECT r0."id" AS c1 FROM "t2" AS r0 WHERE EXISTS (SELECT ?1 AS c1 "#
        + #"FROM (SELECT r1."name" AS "name" FROM "t1" AS r1 LIMIT -1) AS r1 WHERE (r1."name" = r0."name"))"#)
    #expect(
      try pushdown("SELECT id FROM customers c WHERE EXISTS (SELECT 1 FROM items i WHERE i.id = c.id)")?
        .contains("LIMIT -1") == false)
  }

  @Test func expressionsThatAreComparedAreColumnsOfTheSubquery() throws {
    let cluster = try SampleCluster()
    try cluster.run("INSERT INTO customers VALUES (1,'ann','north'),(2,'Bob','south'),(3,'cid',NULL)")
    try cluster.run("INSERT INTO items (name, price) VALUES ('ANN', 1), ('bob', 2), ('zed', 3), (NULL, 4)")
    let sql =
      "SELECT c.id, (SELECT max(price) FROM items i WHERE lower(i.name) = lower(c.name)) FROM customers c ORDER BY 1"
    #expect(try pushdown(sql)?.contains("AS e1") == true)
    #expect(try cluster.run(sql) == [["1", "1.00"], ["2", "2.00"], ["3", "null"]])
    #expect(
      try cluster.run(
        "SELECT c.id, i.id FROM customers c LEFT JOIN items i ON lower(i.name) = lower(c.name) ORDER BY 1")
        == [["1", "1"], ["2", "2"], ["3", "null"]])
    // What is compared has a value for a row without a partner, too.
    #expect(
      try cluster.run(
        "SELECT c.id, i.id FROM customers c LEFT JOIN items i ON coalesce(lower(i.name), '-') = lower(c.name) "
          + "WHERE coalesce(lower(i.name), '-') > '' ORDER BY 1")
        == [["1", "1"], ["2", "2"], ["3", "null"]])
  }

  @Test func conditionsOverOuterTablesAloneAreTestedFirst() throws {
    #expect(
      try pushdown(
        "SELECT id FROM customers c WHERE EXISTS (SELECT 1 FROM items i WHERE i.id = c.id AND c.region = 'x')")
        == #"SELECT r0."id" AS c1 FROM "t2" AS r0 WHERE ((r0."region" = ?1) IS 1 AND EXISTS (SELECT ?2 AS c1 "#
        + #"FROM "t1" AS r1 WHERE (r1."id" = r0."id")))"#)
    let cluster = try SampleCluster()
    try cluster.run("INSERT INTO customers VALUES (1,'ann','north'),(2,'bob','south'),(3,'cid',NULL)")
    #expect(
      try cluster.run(
        "SELECT id FROM customers c WHERE NOT EXISTS (SELECT 1 FROM customers d WHERE c.region = 'north') ORDER BY id")
        == [["2"], ["3"]])
  }
}
