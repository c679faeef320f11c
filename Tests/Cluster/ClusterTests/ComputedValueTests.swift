import Foundation
import Testing

extension FirstLane {
  @Suite
  struct ComputedValueTests {
    @Test(
      "The values of a function that is falsely declared IMMUTABLE are the same on all replicas, and after a move and a split",
      .turn(2)
    )
    func falseDeclaration() throws {
      let cluster = try Cluster()
      let data = ["--data", cluster.data]
      for sql in [
        "CREATE FUNCTION dice(x int) RETURNS float8 LANGUAGE plpgsql IMMUTABLE AS 'BEGIN RETURN random(); END'",
        "CREATE TABLE roll (id int PRIMARY KEY, n int, shown float8 GENERATED ALWAYS AS (dice(n)) STORED) WITH (shard = 1)",
        "INSERT INTO roll SELECT i, i FROM generate_series(1, 100) AS i",
        "CREATE INDEX ON roll (dice(n))",
        "INSERT INTO roll SELECT i, i FROM generate_series(101, 200) AS i",
        "UPDATE roll SET n = -n WHERE id % 3 = 0",
      ] { _ = try cluster.query(sql) }
      let rows = "SELECT id, shown FROM roll WHERE dice(n) >= 0 ORDER BY dice(n)"
      let first = try cluster.query(rows)
      #expect(first.split(separator: "\n").count == 200)
      for step in [
        ["shard", "transfer", "1", "--to", "storage-1-2"], ["table", "move", "roll", "--to", "2"],
        ["table", "split", "roll", "--into", "2", "--spread"],
      ] {
        try cluster.kunlog(step + data)
        #expect(try cluster.query(rows) == first, "\(step)")
        let verified = try Program.run(Program.kunlog, ["shard", "verify"] + data)
        #expect(verified.status == 0 && !verified.output.contains("rebuilt"), "\(verified)")
      }
    }
  }
}
