import SQLPlanner
import Testing

/// Conditions within a subquery over the outer query's columns alone; the answers are PostgreSQL 15's.
@Suite struct OuterConditionTests {
  private func cluster() throws -> SampleCluster {
    let cluster = try SampleCluster()
    try cluster.run("INSERT INTO customers VALUES (1,'ann','north'),(2,'bob','south'),(3,'cid',NULL)")
    try cluster.run("INSERT INTO orders VALUES (1,1,5.00,'2024-01-01'),(2,2,7,'2024-01-02')")
    return cluster
  }

  @Test("Rows for which a subquery finds nothing stay, though its condition is over their own columns")
  func rowsStay() throws {
    let cluster = try cluster()
    #expect(
      try cluster.run(
        "SELECT id FROM customers c WHERE NOT EXISTS (SELECT 1 FROM orders WHERE c.region = 'north') ORDER BY 1")
        == [["2"], ["3"]])
    #expect(
      try cluster.run(
        "SELECT id FROM customers c WHERE 1 NOT IN (SELECT id FROM orders WHERE c.region = 'north') ORDER BY 1")
        == [["2"], ["3"]])
    #expect(
      try cluster.run("SELECT id, (SELECT max(id) FROM orders WHERE c.region = 'south') FROM customers c ORDER BY 1")
        == [["1", "null"], ["2", "2"], ["3", "null"]])
  }

  @Test("A constant that a subquery compares its own column with does not filter the outer table")
  func derivedConditions() throws {
    #expect(
      try cluster().run(
        """
        SELECT id FROM customers c
        WHERE NOT EXISTS (SELECT 1 FROM orders o WHERE o.customer = c.id AND o.customer = 1) ORDER BY 1
        """) == [["2"], ["3"]])
  }

  @Test("A condition of one query of a UNION ALL holds beside another one with a RIGHT or FULL JOIN")
  func unionWithRightJoin() throws {
    let cluster = try cluster()
    for join in ["RIGHT", "FULL"] {
      #expect(
        try cluster.run(
          """
          SELECT id FROM orders WHERE id > 99
          UNION ALL SELECT c.id FROM orders o \(join) JOIN customers c ON o.customer = c.id ORDER BY 1
          """) == [["1"], ["2"], ["3"]])
    }
  }
}
