import Foundation
import Testing

extension FirstLane {
  /// Commits that wait for more followers than a majority, on real processes.
  @Suite
  struct FullsyncTests {
    private struct Status: Codable {
      struct Shard: Codable {
        var leader: String?
        var replicas: [String]
      }
      var shards: [Shard]
      var outages: [String]
    }

    private func status(_ cluster: Cluster) throws -> Status {
      let text = try Program.run(Program.kunlog, ["cluster", "status", "--json", "--data", cluster.data]).output
      return try JSONDecoder().decode(Status.self, from: Data(text.utf8))
    }

    @Test func `With level 2 and a frozen follower no commit is confirmed; with level 1 all are`() throws {
      let cluster = try Cluster()
      let set = ["shard", "set", "1", "--data", cluster.data, "--fullsync-consistency-level"]
      _ = try cluster.query(
        "CREATE TABLE a (id int PRIMARY KEY) WITH (shard = 1); CREATE TABLE b (id int PRIMARY KEY) WITH (shard = 2)")
      func commits(_ id: Int) -> [String] {
        [
          "INSERT INTO a VALUES (\(id)) RETURNING id", "BEGIN; INSERT INTO a VALUES (\(id + 1)); COMMIT",
          "BEGIN; INSERT INTO b VALUES (\(id)); INSERT INTO a VALUES (\(id + 2)); COMMIT",
        ]
      }
      #expect(
        try cluster.refused("shard", "set", "1", "--fullsync-consistency-level", "3").contains(
          "fullsync level 3 is above the 2 followers of shard 1"))
      #expect(try cluster.kunlog(set + ["2"]) == "shard 1 has fullsync level 2, timeout 10000 ms\n")
      for sql in commits(10) { _ = try cluster.query(sql) }
      let shard = try status(cluster).shards[0]
      let follower = try #require(shard.replicas.first { $0 != shard.leader })
      #expect(try cluster.refused("storage", "remove", follower).contains("its fullsync level is 2"))

      try cluster.kunlog(set + ["2", "--fullsync-timeout", "200ms"])
      let pid = try cluster.pid(of: follower)
      try suspend(pid)
      defer { kill(pid, SIGCONT) }
      for sql in commits(20) {
        let errors = try cluster.psql("\\set VERBOSITY verbose\n" + sql).errors
        #expect(errors.contains("08007") && errors.contains("It waits for \(follower)."), "\(sql): \(errors)")
      }
      // Reads and other shards do not wait.
      #expect(try cluster.query("INSERT INTO b VALUES (1); SELECT count(*) FROM a") == "6")
      #expect(
        try status(cluster).outages.contains { $0.contains("its fullsync level is 2, and it waits for \(follower)") })

      #expect(try cluster.kunlog(set + ["1"]) == "shard 1 has fullsync level 1, timeout 200 ms\n")
      for sql in commits(30) { _ = try cluster.query(sql) }

      // A commit that waits is confirmed when the follower is back.
      try cluster.kunlog(set + ["2", "--fullsync-timeout", "2m"])
      let waiting = try cluster.startPsql(node: 1, input: "INSERT INTO a VALUES (40)")
      try waitUntil("it is logged") { try cluster.query("SELECT max(id) FROM a", node: 2) == "40" }
      kill(pid, SIGCONT)
      #expect(try waiting.wait().status == 0)
    }
  }
}
