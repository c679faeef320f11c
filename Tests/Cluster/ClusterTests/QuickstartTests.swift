import Foundation
import Testing

extension SecondLane {
  /// The quick start as a newcomer meets it: real processes, Debian's psql.
  @Suite
  struct QuickstartTests {
    static let seedTables = """
      CREATE TABLE testtable1 (id int primary key);
      CREATE TABLE testtable (id int primary key, name char(8)) partition by hash(id);
      CREATE TABLE  testtable_p1  PARTITION OF testtable FOR VALUES WITH (MODULUS 4, REMAINDER 0);
      CREATE TABLE  testtable_p2  PARTITION OF testtable FOR VALUES WITH (MODULUS 4, REMAINDER 1);
      CREATE TABLE  testtable_p3  PARTITION OF testtable FOR VALUES WITH (MODULUS 4, REMAINDER 2);
      CREATE TABLE  testtable_p4  PARTITION OF testtable FOR VALUES WITH (MODULUS 4, REMAINDER 3);
      """

    @Test("The seed's steps run verbatim, and ten thousand rows are there at every compute node at once", .turn(2))
    func seed() throws {
      let cluster = try Cluster()
      #expect(try cluster.query(Self.seedTables) == "")
      // Verbatim: the pattern ends in a blank, so it matches nothing.
      #expect(
        try cluster.query("select relname,relshardid from pg_class where  reltype<>0 and relname like '%testtable% ';")
          == "")
      let distribution = try cluster.query(
        "select relname,relshardid from pg_class where reltype<>0 and relname like '%testtable%' order by relname;")
      let rows = distribution.split(separator: "\n").map { $0.split(separator: "|").map(String.init) }
      #expect(
        rows.map(\.first) == [
          "testtable", "testtable1", "testtable_p1", "testtable_p2", "testtable_p3", "testtable_p4",
        ])
      #expect(Set(rows.filter { $0[0].hasPrefix("testtable_p") }.map { $0[1] }) == ["1", "2"])

      // Each commit waits for disks, so only the first thousand rows have a statement of their own.
      let inserts = (1...10_000).map { id in
        (id <= 1000 || id % 100 == 1 ? "INSERT INTO testtable VALUES " : "") + "(\(id), 'n\(id % 1000)')"
          + (id <= 1000 || id % 100 == 0 ? ";" : ",")
      }
      #expect(try cluster.query(inserts.joined(separator: "\n")) == "")
      for node in 1...3 {
        #expect(
          try cluster.query("SELECT count(*), min(id), max(id), sum(id) FROM testtable", node: node)
            == "10000|1|10000|50005000")
      }
      #expect(try cluster.query("SELECT length(name), name FROM testtable WHERE id = 7") == "2|n7      ")
      #expect(try cluster.query(#"\dt"#).contains("public|testtable_p3|table|abc"))
    }

    @Test("What was acknowledged survives kill -9 of one process of each role in turn, and each comes back", .turn(2))
    func killOne() throws {
      let cluster = try Cluster(failsOverQuickly: true)
      _ = try cluster.query("CREATE TABLE t (id int PRIMARY KEY, v text) WITH (shard = 1)")
      var acknowledged = 0
      for victim in ["meta-1", "storage-1-1", "compute-1", "manager-1", "meta-2", "storage-1-2"] {
        let pid = try cluster.kill(victim)
        // Another compute node goes on inserting; a statement that fails was not acknowledged and is sent again.
        for _ in 0..<20 {
          let next = acknowledged + 1
          _ = try cluster.queryRepeating("INSERT INTO t VALUES (\(next), '\(victim)') ON CONFLICT DO NOTHING", node: 2)
          acknowledged = next
        }
        try cluster.waitUntilBack(victim, after: pid)
      }
      #expect(try cluster.query("SELECT count(*), max(id) FROM t", node: 1) == "\(acknowledged)|\(acknowledged)")
      #expect(
        try Program.run(Program.kunlog, ["cluster", "status", "--data", cluster.data]).output.contains("storage-1-1"))

      // One of them leads when it falls silent. The statement that waits for it goes to the next leader, and counts once.
      for replica in 1...3 {
        let pid = try cluster.pid(of: "storage-1-\(replica)")
        try suspend(pid)
        defer { kill(pid, SIGCONT) }
        #expect(try cluster.psql("INSERT INTO t VALUES (-\(replica), 'silent')").status == 0)
      }
      #expect(try cluster.query("SELECT count(*) FROM t WHERE v = 'silent'") == "3")
    }

    @Test("What was acknowledged survives kill -9 of all processes at once", .turn(2))
    func killAll() throws {
      let cluster = try Cluster()
      _ = try cluster.query(
        "CREATE TABLE a (id int PRIMARY KEY) WITH (shard = 1); CREATE TABLE b (id int PRIMARY KEY) WITH (shard = 2)")
      _ = try cluster.query((1...200).map { "INSERT INTO a VALUES (\($0)); INSERT INTO b VALUES (\($0));" }.joined())
      let supervisor = try #require(
        Int32(
          String(contentsOfFile: cluster.data + "/run/supervisor.pid", encoding: .utf8).trimmingCharacters(
            in: .newlines))
      )
      let pids = [supervisor] + (try cluster.processes().compactMap(\.pid))
      #expect(pids.count == 14)
      for pid in pids { kill(pid, SIGKILL) }
      try waitUntil("all are gone") { try cluster.processes().allSatisfy { $0.pid == nil } }
      try cluster.start()
      #expect(try cluster.query("SELECT (SELECT count(*) FROM a), (SELECT count(*) FROM b)") == "200|200")
    }

    @Test("A given password replaces the default, and stays at the next start", .turn(2))
    func password() throws {
      let cluster = try Cluster()
      let start = ["quickstart", "--data", cluster.data, "--detach"]
      try cluster.stop()
      #expect(try cluster.refused("quickstart", "--password-file", "/dev/null").contains("must contain a password"))
      let greeting = try Program.run(Program.kunlog, start, environment: ["KUNLOG_PASSWORD": "open sesame"]).output
      #expect(greeting.contains("# with your password"))
      try cluster.stop()
      try cluster.start()
      #expect(try cluster.psql("SELECT 1").errors.contains("password authentication failed"))
      let address = "postgresql://abc:open%20sesame@127.0.0.1:\(cluster.ports.postgres)/postgres"
      #expect(try Program.run("/usr/bin/psql", ["-XAtc", "SELECT 1", address]).output == "1\n")
    }

    @Test("A compute node that starts with an empty directory serves the whole catalog")
    func emptyCompute() throws {
      let cluster = try Cluster()
      _ = try cluster.query(
        "CREATE TABLE t (id serial PRIMARY KEY, v text); CREATE VIEW w AS SELECT v FROM t; INSERT INTO t (v) VALUES ('x')"
      )
      try cluster.waitUntilBack("compute-3", after: try cluster.loseDisk(of: "compute-3"))
      #expect(try cluster.query("SELECT v FROM w", node: 3) == "x")
      #expect(try cluster.query("INSERT INTO t (v) VALUES ('y') RETURNING v", node: 3) == "y")
    }

    @Test(
      "Drivers create, insert with parameters and read every type back; generated statements get the answers of PostgreSQL 15",
      .turn(1)
    )
    func drivers() throws {
      let cluster = try Cluster.shared()
      let output = try Program.script("drivers", "\(cluster.ports.postgres)")
      #expect(
        output.split(separator: "\n") == [
          "asyncpg: every type went there and back", "psycopg: every type went there and back",
          "sqlalchemy: every type went there and back",
        ])
      let answers = try Program.run(
        Program.root + "/tools/compat",
        ["--port", "\(cluster.ports.postgres)", "--layouts", "partitions", "--generated", "300", "--seconds", "15"])
      #expect(answers.status == 0, "\(answers.output)\(answers.errors)")
    }

    @Test("MySQL's clients share rows and locks with PostgreSQL's, and a dump goes to MariaDB and back", .turn(3))
    func mysql() throws {
      let cluster = try Cluster.shared()
      try Program.script("mysql_clients", "\(cluster.ports.postgres)")
      let answers = try Program.run(
        Program.root + "/tools/compat", ["--mysql", "--port", "\(cluster.ports.postgres + 3)"])
      #expect(answers.status == 0, "\(answers.output)\(answers.errors)")
    }
  }
}
