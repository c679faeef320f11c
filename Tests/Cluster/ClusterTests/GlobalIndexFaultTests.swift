import Foundation
import Testing

extension FirstLane {
  /// Global indexes that meet duplicates, whose builds fail, or whose tables are damaged.
  @Suite
  struct GlobalIndexFaultTests {
    private func split(_ cluster: Cluster, isGlobal: Bool) throws {
      _ = try cluster.query(
        """
        CREATE TABLE account (id int PRIMARY KEY, email text);
        INSERT INTO account SELECT g, 'User' || g FROM generate_series(1, 100) g;
        CREATE UNIQUE INDEX mail ON account (lower(email)) WITH (global = \(isGlobal))
        """)
      try cluster.kunlog(["table", "split", "account", "--at", "50", "--spread", "--data", cluster.data])
    }

    private func expectRollback(_ cluster: Cluster, because reason: String) throws {
      try waitUntil("the entries are gone") {
        try cluster.query("SELECT state, pieces FROM kunlog.global_indexes") == "failed|"
      }
      #expect(try cluster.kunlog(["migration", "list", "--data", cluster.data]).contains(reason))
      #expect(try cluster.query("SELECT remark FROM kunlog.migrations WHERE state = 'failed'").contains(reason))
      #expect(try cluster.psql("INSERT INTO account VALUES (101, 'USER2')").errors.contains("duplicate key"))
    }

    private func buildAgain(_ cluster: Cluster) throws {
      _ = try cluster.query("ALTER INDEX mail SET (global = true)")
      try waitUntil("it is built") { try cluster.query("SELECT state FROM kunlog.global_indexes") == "readable" }
      #expect(try cluster.kunlog(["shard", "verify", "--data", cluster.data]).contains("mail: agrees with its table"))
    }

    @Test("Entries follow equal rows through a split, and a duplicate names the first key that it violates", .turn(3))
    func uniqueKeys() throws { try Cluster().run(script: "unique_keys") }

    @Test("Foreign keys hold while rows change their pieces, and single writes do not deadlock", .turn(3))
    func movingKeys() throws { try Cluster().run(script: "moving_keys") }

    @Test("A family's global indexes last through DDL and a restore, and show in no dump or stream", .long)
    func families() throws { try Cluster().run(script: "families") }

    @Test("shard verify finds a row that differs from its entry, and its duplicate rolls the rebuild back", .long)
    func duplicate() throws {
      let cluster = try Cluster()
      try split(cluster, isGlobal: true)
      let tablet = try cluster.query("SELECT tablet FROM kunlog.pieces WHERE bound = '50 <= id'")
      try cluster.stop()
      let files = "\(cluster.data)/storage-*/tablets/tablets/t\(tablet)*.sqlite"
      _ = try Program.script("edit_tablet", files, "UPDATE t\(tablet) SET email = 'USER1' WHERE id = 100")
      try cluster.start()
      let found = try Program.run(Program.kunlog, ["shard", "verify", "--data", cluster.data])
      #expect(found.status == 1 && found.output.contains("entries do not match"), "\(found)")
      try expectRollback(cluster, because: "23505 two rows have the same key")
      _ = try cluster.query("DELETE FROM account WHERE id = 100")
      try buildAgain(cluster)
    }

    @Test(
      "A build is rolled back before it fills a disk", .long,
      .enabled(if: SmallDisk.missing == nil, Comment(rawValue: SmallDisk.missing ?? "")))
    func fullDisk() throws {
      try SmallDisk.underShard2 { cluster, disks in
        try split(cluster, isGlobal: false)
        try disks["storage-2-3"]?.fill(leavingMegabytes: 30)
        _ = try cluster.query("ALTER INDEX mail SET (global = true)")
        try expectRollback(cluster, because: "53100 the disk of storage-2-3")
        try disks["storage-2-3"]?.empty()
        try buildAgain(cluster)
      }
    }
  }
}
