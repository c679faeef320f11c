import Foundation
import Testing

extension FirstLane {
  /// Tables that conflict with their log, and replicas that differ.
  @Suite
  struct RepairTests {
    private func command(_ cluster: Cluster, _ arguments: String...) throws -> ProgramResult {
      try Program.run(Program.kunlog, arguments + ["--data", cluster.data])
    }

    /// Changes the file of the table `other` on stopped replicas of shard 1.
    private func byHand(_ cluster: Cluster, _ changes: [Int: String]) throws {
      try cluster.stop()
      for (replica, sql) in changes {
        let file = "\(cluster.data)/storage-1-\(replica)/tablets/tablets/t1*.sqlite"
        _ = try Program.script("edit_tablet", file, sql)
      }
      try cluster.start()
    }

    /// The archive is of a version in which two transactions could enter one value into a partial unique index.
    @Test(
      "A shard whose log conflicts starts and is recovered; replicas that differ are rebuilt from a majority only",
      .turn(2))
    func repair() throws {
      let cluster = try Cluster(archive: Program.folder + "/Clusters/conflicting-log.tar.xz")
      #expect(try cluster.query("SELECT count(*) FROM other") == "100")
      #expect(try cluster.psql("SELECT * FROM card").errors.contains("table \"card\" is set aside"))
      try waitUntil("the status advises the recovery") {
        let status = try command(cluster, "cluster", "status")
        return status.status == 2 && status.output.contains("kunlog table recover public.card")
      }
      let listed = try command(cluster, "table", "recover", "card", "--dry-run").output
      #expect(listed.contains(#"update (id = "2", owner = "7", is_default = "t"): another row has the same owner"#))
      #expect(try command(cluster, "table", "recover", "card").output.contains(listed))
      #expect(try cluster.query("SELECT * FROM card ORDER BY id") == "1|7|t\n2|7|f\n3|8|t")

      try byHand(cluster, [1: "DELETE FROM t1 WHERE id > 2"])
      try cluster.kunlog(["shard", "transfer", "1", "--to", "storage-1-1", "--data", cluster.data])
      let rebuilt = try command(cluster, "shard", "verify")
      #expect(rebuilt.status == 0 && rebuilt.output.contains("It was rebuilt on storage-1-1"), "\(rebuilt)")
      try cluster.kunlog(["shard", "transfer", "1", "--to", "storage-1-1", "--data", cluster.data])
      #expect(try cluster.query("SELECT count(*) FROM other") == "100")

      try byHand(cluster, [2: "DELETE FROM t1 WHERE id > 4", 3: "DELETE FROM t1 WHERE id > 3"])
      let split = try command(cluster, "shard", "verify", "1")
      #expect(split.status == 1 && split.output.contains("nothing was overwritten"), "\(split)")
      #expect(try command(cluster, "shard", "verify", "1").output.contains("storage-1-3 has 3 rows"))

      // With a majority again, the manager repairs it by itself.
      try byHand(cluster, [2: "DELETE FROM t1 WHERE id > 3"])
      try cluster.kunlog(["cluster", "failures", "--verify-every", "1", "--data", cluster.data])
      try waitUntil("the log tells of both rebuilds") {
        try command(cluster, "log", "show", "--kind", "NoteRecorded").output.ranges(of: "It was rebuilt on").count == 2
      }
    }

    @Test("A leader with a flipped bit refuses the row, hands over, and fetches the tablet by itself", .turn(2))
    func fetching() throws {
      let cluster = try Cluster()
      _ = try cluster.query(
        """
        CREATE TABLE still (id int PRIMARY KEY, owner text) WITH (shard = 1); INSERT INTO still VALUES (1, 'the-owner');
        """)
      try cluster.waitUntilReplicasAgree()
      try cluster.stop()
      let file = URL(filePath: "\(cluster.data)/storage-1-1/tablets/tablets/t1.sqlite")
      var bytes = try Data(contentsOf: file)
      bytes[try #require(bytes.firstRange(of: Data("the-owner".utf8))).lowerBound] ^= 1
      try bytes.write(to: file)
      try cluster.start()
      try cluster.kunlog(["shard", "transfer", "1", "--to", "storage-1-1", "--data", cluster.data])
      let first = try cluster.psql("SELECT owner FROM still")
      #expect(first.errors.contains("file is damaged"), "\(first)")
      try waitUntil("it is repaired") {
        text(ofFile: cluster.data + "/log/storage-1-1.log").contains("fetched tablet 1 ")
      }
      #expect(try cluster.query("SELECT owner FROM still") == "the-owner")
    }
  }
}
