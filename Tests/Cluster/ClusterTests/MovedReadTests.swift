import Foundation
import Testing

extension SecondLane {
  /// Transactions that used a table before it moved.
  @Suite
  struct MovedReadTests {
    @Test("REPEATABLE READ cannot write a table that has moved since its snapshot; READ COMMITTED goes on")
    func moved() throws {
      let cluster = try Cluster.shared()
      _ = try cluster.query(
        """
        CREATE TABLE moved (id int PRIMARY KEY, v int) WITH (shard = 1);
        CREATE TABLE unmoved (id int PRIMARY KEY, v int) WITH (shard = 2);
        INSERT INTO moved VALUES (1, 10); INSERT INTO unmoved VALUES (1, 20);
        """)
      func session(_ begin: String, moves target: Int, then statement: String) throws -> (
        output: String, errors: String
      ) {
        let move = "\(Program.kunlog) table move moved --to \(target) --data \(cluster.data) > /dev/null"
        let result = try cluster.psql(
          "\\set VERBOSITY verbose\n\(begin);\nSELECT 'a', v FROM moved;\n\\! \(move)\n\(statement);\nSELECT 'b', v FROM unmoved;\nCOMMIT;"
        )
        return (result.output, result.errors)
      }
      let refused = try session("BEGIN ISOLATION LEVEL REPEATABLE READ", moves: 2, then: "UPDATE moved SET v = v + 1")
      #expect(
        refused.errors.contains(
          "40001: could not serialize access: a table has moved to another shard since it was read"),
        "\(refused)")
      #expect(refused.output == "a|10\n", "\(refused)")
      let result = try session("BEGIN", moves: 1, then: "UPDATE moved SET v = v + 1 RETURNING 'now', v")
      #expect(result.errors == "", "\(result)")
      #expect(result.output == "a|10\nnow|11\nb|20\n", "\(result)")
      #expect(
        try cluster.query(
          "SELECT moved.v, unmoved.v, (SELECT relshardid FROM pg_class WHERE relname = 'moved') FROM moved, unmoved")
          == "11|20|1")
    }

    @Test("Reports, exported snapshots and parallel dumps see one moment, beside transfers and moves")
    func snapshots() throws { try Cluster.shared().run(script: "snapshots") }

    @Test("MySQL's snapshot refuses a moved row or piece only if it could show a row twice")
    func displaced() throws { try Cluster.shared().run(script: "displaced") }
  }
}
