import Foundation
import Testing

extension FirstLane {
  /// Moves that keep their source: the way back, on real processes.
  @Suite
  struct MovingBackTests {
    private struct Status: Codable {
      struct Shard: Codable { var leader: String? }
      var shards: [Shard]
    }

    private func show(_ id: Int, _ cluster: Cluster) throws -> String {
      try cluster.kunlog(["migration", "show", "\(id)", "--data", cluster.data])
    }

    private func signal(_ names: [String], _ signal: Int32, _ cluster: Cluster) throws {
      for name in names { kill(try cluster.pid(of: name), signal) }
    }

    @Test(
      "A source that is kept follows what is written after the route: reversed, nothing is lost; completed, its copy is gone",
      .long
    )
    func reverse() throws {
      let cluster = try Cluster()
      let data = ["--data", cluster.data]
      let failover = URL(filePath: cluster.data + "/load-failover")
      let options = ["--seconds", "3600", "--rows", "5000", "--connections", "6", "--failover-file", failover.path]
      let report = try Moving.load(cluster, by: "moving.py", options) {
        let output = try cluster.kunlog(
          [
            "table", "move", "moving", "counter", "--to", "2", "--keep-source", "--max-lag", "500ms", "--throttle",
            "20MiB",
          ] + data)
        #expect(output.contains("is kept current: kunlog migration complete 1, or reverse 1"), "\(output)")
        #expect(try Moving.shard(of: "moving", cluster) == "2")
        let shown = try show(1, cluster)
        #expect(shown.contains("options   lag at most 500ms, 20MiB/s at most, source kept"), "\(shown)")
        #expect(shown.contains("way back  open"), "\(shown)")
        _ = try cluster.query("CREATE INDEX moving_pad ON moving (pad)")
        try Moving.waitForWrites(to: "moving", cluster)
        for id in ["1", "2"] {
          let output = try cluster.kunlog(["migration", "reverse", id] + data)
          #expect(output.contains("migration \(id): reversed"), "\(output)")
        }
        #expect(try Moving.shard(of: "moving", cluster) == "1")
        // Once more, through the death of who follows and of who drives.
        try cluster.kunlog(["table", "move", "moving", "--to", "2", "--keep-source"] + data)
        try cluster.kill("manager-1")
        // A victim may lead its shard. Only the transactions that are open meanwhile may get 40001.
        try Data().write(to: failover)
        for victim in ["storage-1-1", "storage-2-1"] { try cluster.kill(victim) }
        try Moving.waitForWrites(to: "moving", cluster)
        try Data("over".utf8).write(to: failover)
        try cluster.kunlog(["migration", "reverse", "3"] + data)
        try cluster.kunlog(["table", "move", "moving", "--to", "2", "--keep-source", "--no-verify"] + data)
        // All of the source's shard is away for a while; what it missed it takes afterwards.
        let replicas = (1...3).map { "storage-1-\($0)" }
        try signal(replicas, SIGSTOP, cluster)
        Thread.sleep(forTimeInterval: 3)
        try signal(replicas, SIGCONT, cluster)
        try cluster.kunlog(["migration", "reverse", "4"] + data)
        try cluster.kunlog(["table", "move", "moving", "--to", "2", "--keep-source"] + data)
        let refused = try Program.run(Program.kunlog, ["table", "move", "moving", "--to", "1"] + data)
        #expect(refused.errors.contains("or take the table back: kunlog migration reverse 5."), "\(refused.errors)")
        try cluster.kunlog(["migration", "complete", "5"] + data)
      }
      #expect(report.rows > 0)
      try Moving.expectNoOrphans(cluster)
      #expect(
        try cluster.query(
          "SELECT string_agg(state || ' ' || keeps_source, ',' ORDER BY migration) FROM kunlog.migrations")
          == "reversed true,reversed true,reversed true,reversed true,completed true")
      let late = try Program.run(Program.kunlog, ["migration", "reverse", "5"] + data)
      #expect(late.errors.contains("migration 5 has ended: completed"), "\(late.errors)")
    }

    @Test("A step that its shard finishes only after the move is aborted leaves no tablet behind", .long)
    func lateStep() throws {
      let cluster = try Cluster()
      let data = ["--data", cluster.data]
      _ = try cluster.query("CREATE TABLE moving (id int PRIMARY KEY) WITH (shard = 1); INSERT INTO moving VALUES (1)")
      for round in 1...40 {
        let target = try Moving.shard(of: "moving", cluster) == "1" ? 2 : 1
        let status = try cluster.kunlog(["cluster", "status", "--json"] + data)
        let leader = try JSONDecoder().decode(Status.self, from: Data(status.utf8)).shards[target - 1].leader
        let followers = try (1...3).map { "storage-\(target)-\($0)" }.filter { $0 != leader }.map(cluster.pid)
        let manager = try cluster.pid(of: "manager-1")
        try suspend(manager)
        try cluster.kunlog(["table", "move", "moving", "--to", "\(target)", "--no-wait"] + data)
        // Without its followers the target commits the first step late, but for less long than an election takes.
        for follower in followers { kill(follower, SIGSTOP) }
        kill(manager, SIGCONT)
        Thread.detachNewThread {
          Thread.sleep(forTimeInterval: 0.06 + 0.002 * Double(round))
          for follower in followers { kill(follower, SIGCONT) }
        }
        _ = try Program.run(Program.kunlog, ["migration", "abort", "\(round)"] + data)
        try waitUntil("the migration has ended") {
          try Moving.migrations(cluster).allSatisfy { ["completed", "rolled back"].contains($0.state) }
        }
        let other = try Moving.shard(of: "moving", cluster) == "1" ? 2 : 1
        try waitUntil("shard \(other) has no tablet") { try Moving.tabletFiles(cluster, shard: other) == [[], [], []] }
      }
    }

    @Test("Rows that are larger than a log entry move, and their changes follow", .long)
    func largeRows() throws {
      let cluster = try Cluster()
      let data = ["--data", cluster.data]
      _ = try cluster.query("CREATE TABLE moving (id int PRIMARY KEY, v text) WITH (shard = 1)")
      _ = try cluster.query("INSERT INTO moving VALUES (1, repeat('a', 17000000)), (2, 'small')")
      try cluster.kunlog(["table", "move", "moving", "--to", "2", "--keep-source"] + data)
      _ = try cluster.query("UPDATE moving SET v = v || 'b'")
      try cluster.kunlog(["migration", "reverse", "1"] + data)
      #expect(try Moving.shard(of: "moving", cluster) == "1")
      #expect(
        try cluster.query("SELECT count(*) FROM moving WHERE v IN (repeat('a', 17000000) || 'b', 'smallb')") == "2")
    }

    @Test("A large table gets its indexes after its rows, in a move and in a split")
    func lateIndexes() throws {
      let cluster = try Cluster()
      let data = ["--data", cluster.data]
      _ = try cluster.query(
        """
        CREATE TABLE moving (id int PRIMARY KEY, n int, tags int[], v text, UNIQUE (id, n)) WITH (shard = 1);
        CREATE INDEX ON moving USING gin (tags);
        CREATE INDEX ON moving (n) WHERE n > 5;
        """)
      _ = try cluster.query(
        "INSERT INTO moving SELECT g, g % 10, ARRAY[g % 100], repeat('a', 20000) FROM generate_series(1, 2000) g")
      for command in [["move", "moving", "--to", "2"], ["split", "moving", "--into", "2"]] {
        try cluster.kunlog(["table"] + command + data)
        #expect(try cluster.query("SELECT count(*) FROM moving WHERE tags @> '{7}'") == "20")
        #expect(try cluster.query("SELECT count(*) FROM moving WHERE n = 7") == "200")
        try cluster.kunlog(["shard", "verify", "2"] + data)
      }
      let logs = try (1...3).map {
        try String(contentsOfFile: "\(cluster.data)/log/storage-2-\($0).log", encoding: .utf8)
      }
      #expect(logs.joined().ranges(of: "building index moving_").count >= 9)
    }

    @Test("TRUNCATE and indexes reach the kept copy, DROP TABLE ends the move, and a way back is called off")
    func definitions() throws {
      let cluster = try Cluster()
      let data = ["--data", cluster.data]
      _ = try cluster.query(
        """
        CREATE TABLE moving (id int PRIMARY KEY, v text) WITH (shard = 1);
        CREATE TABLE gone (id int PRIMARY KEY) WITH (shard = 1);
        INSERT INTO moving SELECT g, 'old' FROM generate_series(1, 1000) g;
        """)
      try cluster.kunlog(["table", "move", "moving", "gone", "--to", "2", "--keep-source"] + data)
      _ = try cluster.query("TRUNCATE moving; CREATE INDEX moving_v ON moving (v)")
      _ = try cluster.query("INSERT INTO moving SELECT g, 'new' FROM generate_series(1, 10) g; DROP TABLE gone")
      try cluster.kunlog(["migration", "reverse", "1"] + data)
      #expect(try Moving.shard(of: "moving", cluster) == "1")
      #expect(try cluster.query("SELECT count(*), min(v), max(v) FROM moving") == "10|new|new")
      #expect(try cluster.query("SELECT count(*) FROM moving WHERE v = 'new'") == "10")
      #expect(try Moving.migrations(cluster).map(\.state).sorted() == ["abandoned", "reversed"])
      for shard in 1...2 {
        let expected = shard == 1 ? ["t1.sqlite"] : []
        try waitUntil("shard \(shard) has \(expected)") {
          try Moving.tabletFiles(cluster, shard: shard) == [expected, expected, expected]
        }
      }
      let bare = try Program.run(Program.kunlog, ["table", "move", "moving", "--to", "2", "--max-lag", "never"] + data)
      #expect(bare.status != 0 && bare.errors.contains("--max-lag"), "\(bare.errors)")
    }
  }
}
