import Foundation
import Testing

extension SecondLane {
  /// Disk space that comes back, on real processes.
  @Suite
  struct DiskSpaceTests {
    /// Of each replica of shard 1, in MiB.
    private func sizes(of folder: String, _ cluster: Cluster) throws -> [Int] {
      try (1...3).map { replica in
        let path = "\(cluster.data)/storage-1-\(replica)/\(folder)"
        return Int(try Program.run("/usr/bin/du", ["-sm", "--apparent-size", path]).output.prefix { $0.isNumber })
          ?? .max
      }
    }

    private func fill(_ table: String, rows: Int, _ cluster: Cluster) throws {
      _ = try cluster.query(
        """
        CREATE TABLE \(table) (id int PRIMARY KEY, n int, v text) WITH (shard = 1);
        INSERT INTO \(table) SELECT g, 0, md5(g::text) || md5(g || 'a') || md5(g || 'b') || md5(g || 'c') || md5(g || 'd')
          || md5(g || 'e') FROM generate_series(1, \(rows)) g
        """)
    }

    @Test func `VACUUM shrinks a table beside an older snapshot and an open writer`() throws {
      let cluster = try Cluster.shared()
      try fill("sparse", rows: 20_000, cluster)
      func size() throws -> Int { try Int(cluster.query("SELECT pg_relation_size('sparse')")) ?? 0 }
      let vacuum = "\\! psql -XAtq -h 127.0.0.1 -p \(cluster.ports.postgres + 1) -U abc postgres -c"
      let output = try cluster.query(
        """
        BEGIN ISOLATION LEVEL REPEATABLE READ;
        UPDATE sparse SET n = 7 WHERE id = 5;
        \(vacuum) 'DELETE FROM sparse WHERE id % 5 > 0' -c 'VACUUM sparse' 2>&1
        SELECT count(*), sum(n) FROM sparse;
        UPDATE sparse SET n = 1 WHERE id = 10;
        COMMIT;
        SELECT count(*), sum(n) FROM sparse
        """)
      #expect(output == "20000|7\n4000|8")
      #expect(try (700_000...1_100_000).contains(size()))
    }

    @Test("Log, snapshots and files shrink by themselves after a load, DELETE, TRUNCATE and DROP", .long)
    func byItself() throws {
      let cluster = try Cluster()
      for table in ["deleted", "truncated", "dropped"] { try fill(table, rows: 250_000, cluster) }
      // 160 MiB of tablets, half of that as a snapshot, and a log of two files; 20 MiB are reserved.
      try waitUntil("the log is short") { try sizes(of: ".", cluster).allSatisfy { $0 < 330 } }
      _ = try cluster.query("DELETE FROM deleted WHERE id % 10 > 0; TRUNCATE truncated; DROP TABLE dropped")
      try waitUntil("the files are small") { try sizes(of: "tablets/tablets", cluster).allSatisfy { $0 < 16 } }
      try waitUntil("all is small") { try sizes(of: ".", cluster).allSatisfy { $0 < 110 } }

      // A new replica gets the compressed snapshot, and a restart needs no older log.
      try cluster.kunlog(["storage", "rebuild", "storage-1-3", "--data", cluster.data])
      for name in ["storage-1-1", "storage-1-2"] { try cluster.restart(name) }
      #expect(try cluster.queryRepeating("SELECT count(*), sum(id) FROM deleted") == "25000|3125125000")
      try cluster.waitUntilReplicasAgree()
    }
  }
}
