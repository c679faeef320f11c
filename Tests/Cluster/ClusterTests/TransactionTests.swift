import Foundation
import Testing

extension SecondLane {
  /// Transactions over both shards, on real processes.
  @Suite
  struct TransactionTests {
    private static let tables = """
      CREATE TABLE a (id int PRIMARY KEY, v int) WITH (shard = 1);
      CREATE TABLE b (id int PRIMARY KEY, v int) WITH (shard = 2);
      INSERT INTO a VALUES (1, 100); INSERT INTO b VALUES (1, 100);
      """

    @Test(
      "psql and the Python drivers write both shards in one transaction, savepoints included; a deadlock ends for one")
    func clients() throws {
      let cluster = try Cluster.shared()
      let before = try cluster.metadataIndex()
      _ = try cluster.query(Self.tables)
      _ = try cluster.query(
        """
        BEGIN; UPDATE a SET v = v - 10; SAVEPOINT s; UPDATE b SET v = v + 1; ROLLBACK TO s; UPDATE b SET v = v + 10; COMMIT;
        BEGIN; UPDATE a SET v = 0; UPDATE b SET v = 0; ROLLBACK;
        """)
      for node in 1...3 { #expect(try cluster.query("SELECT a.v, b.v FROM a, b", node: node) == "90|110") }
      let failed = try cluster.psql("BEGIN; UPDATE a SET v = 5; INSERT INTO b VALUES (1, 1); COMMIT", node: 2)
      #expect(failed.errors.contains("duplicate key value violates unique constraint \"b_pkey\""))
      #expect(try cluster.query("SELECT a.v, b.v FROM a, b") == "90|110")
      let idle = try cluster.psql(
        "SET idle_in_transaction_session_timeout = 200; BEGIN; UPDATE a SET v = 1;\n\\! sleep 1\nCOMMIT")
      #expect(idle.errors.contains("terminating connection due to idle-in-transaction timeout"))
      let long = try cluster.psql(
        "SET transaction_timeout = '1s'; BEGIN; UPDATE a SET v = 2; SELECT pg_sleep(30); COMMIT")
      #expect(long.errors.contains("terminating connection due to transaction timeout"))
      #expect(try cluster.query("SELECT a.v, b.v FROM a, b") == "90|110")
      let output = try Program.script("transactions", "\(cluster.ports.postgres)")
      #expect(
        output.split(separator: "\n") == [
          "asyncpg: both shards, or none", "psycopg: both shards, or none", "a snapshot outlives ROLLBACK TO",
          "deadlock: one of two got 40P01",
        ])
      let events = try cluster.kunlog([
        "log", "show", "--data", cluster.data, "--family", "transactions", "--from", "\(before)",
      ])
      #expect(events.contains("TransactionDecided") && events.contains("commit, shards 1, 2"))
      try waitUntil("the log has forgotten all decisions") {
        try cluster.kunlog(["txn", "list", "--data", cluster.data]) == "no transactions\n"
      }
      #expect(try cluster.query("SELECT count(*) FROM kunlog.transactions") == "0")
    }

    @Test("Snapshots go on with a shard's next leader, also amid their rows", .turn(3))
    func failover() throws { try Cluster().run(script: "failover_snapshots") }

    @Test(
      "The bank: random processes die, the total stays, what was acknowledged is there, nothing is in doubt afterwards",
      .turn(1))
    func bank() throws {
      let cluster = try Cluster()
      let output = try Program.script(
        "bank", "--kunlog", Program.kunlog, "--data", cluster.data, "--port", "\(cluster.ports.postgres)", "--kills",
        "5",
        "--connections", "8")
      struct Report: Codable {
        var acknowledged: Int
        var consistentReads: Int
        var kills: [String]
        var violations: [String]
      }
      let report = try JSONDecoder().decode(Report.self, from: Data(output.utf8))
      #expect(report.violations == [])
      #expect(report.acknowledged > 0 && report.consistentReads > 0 && report.kills.count == 5, "\(output)")
    }
  }
}
