import Foundation
import Testing

extension FirstLane {
  /// Replicas of a running shard that come, go and are made anew.
  @Suite
  struct ReplicaTests {
    private struct Members: Codable {
      struct Member: Codable {
        var id: UInt64
        var name: String
        var standing: String
        var isLeader: Bool
        var isAlive: Bool?
      }
      var members: [Member]
    }

    private func members(_ cluster: Cluster, shard: Int = 1) throws -> [Members.Member] {
      let decoder = JSONDecoder()
      decoder.keyDecodingStrategy = .convertFromSnakeCase
      let text = try cluster.kunlog(["storage", "list", "--shard", "\(shard)", "--data", cluster.data, "--json"])
      return try decoder.decode(Members.self, from: Data(text.utf8)).members
    }

    private func leader(_ cluster: Cluster) throws -> String {
      try eventually("shard 1 has a leader") { try members(cluster).first { $0.isLeader }?.name }
    }

    @Test(
      "A replica comes in under load, the leader dies and is taken out, another dies: nothing is lost, replicas are alike",
      .long
    )
    func growth() throws {
      let cluster = try Cluster()
      let data = ["--data", cluster.data]
      let report = try Moving.load(cluster, connections: 8, kills: true) {
        let added = try cluster.kunlog(["storage", "add", "--shard", "1"] + data)
        #expect(
          added.contains(
            "storage-1-4 is a replica of shard 1; its replicas are storage-1-1, storage-1-2, storage-1-3, storage-1-4"))
        #expect(try members(cluster).map(\.standing) == ["voter", "voter", "voter", "voter"])
        let first = try leader(cluster)
        try cluster.kill(first)
        let removed = try cluster.kunlog(["storage", "remove", first] + data)
        #expect(removed.contains("\(first) is removed; the replicas of shard 1 are"))
        #expect(removed.contains("\(first) has ended; its files are in \(cluster.data)/removed"))
        // Of the three that are left the new one is needed for each majority in which another one is missing.
        try cluster.kill(try #require(try members(cluster).first { $0.name != "storage-1-4" && !$0.isLeader }).name)
        try cluster.kunlog(["storage", "add", "--shard", "shard1"] + data)
        #expect(try members(cluster).count == 4)
        try cluster.kill(try leader(cluster))
        try cluster.kunlog(["storage", "remove", "storage-1-4"] + data)
      }
      print("growth: \(report)")
      #expect(report.rows > 0)
      #expect(try members(cluster).count == 3)
      let history = try cluster.kunlog(["log", "show", "--family", "shards"] + data)
      #expect(history.contains("ReplicaAdded") && history.contains("ReplicaRemoved"), "\(history)")
      try cluster.waitUntilReplicasAgree()
      let rows = try cluster.query("SELECT count(*) FROM moving")
      try cluster.stop()
      try cluster.start()
      #expect(try cluster.query("SELECT count(*) FROM moving") == rows)
      #expect(try members(cluster).count == 3)
    }

    @Test(
      "A replica whose disk is lost is made anew from the others; what would lose the majority is refused, with what to do",
      .turn(1)
    )
    func rebuild() throws {
      let cluster = try Cluster(failsOverQuickly: true)
      let data = ["--data", cluster.data]
      _ = try cluster.query(
        "CREATE TABLE t (id int PRIMARY KEY, v text) WITH (shard = 1); CREATE INDEX t_v ON t (v); "
          + "INSERT INTO t SELECT g, repeat(g::text, 20) FROM generate_series(1, 20000) g")
      try cluster.loseDisk(of: "storage-1-2")
      _ = try cluster.query("UPDATE t SET v = 'new' WHERE id <= 100")
      let rebuilt = try cluster.kunlog(["storage", "rebuild", "12"] + data)
      #expect(
        rebuilt.contains(
          "storage-1-4 is in the place of storage-1-2; the replicas of shard 1 are storage-1-1, storage-1-3, storage-1-4"
        ))
      #expect(try members(cluster).map(\.name) == ["storage-1-1", "storage-1-3", "storage-1-4"])
      try cluster.waitUntilReplicasAgree()
      _ = try cluster.query("INSERT INTO t SELECT g, 'later' FROM generate_series(30001, 30100) g")
      try cluster.waitUntilReplicasAgree()

      #expect(try cluster.refused("storage", "remove", "12").contains("Node 12 has already been removed"))
      #expect(
        try cluster.refused("storage", "remove", "99").contains(
          "There is no storage node 99. Storage nodes: storage-1-1 (11)"))
      #expect(try cluster.refused("storage", "remove", "compute-1").contains("compute-1 is a compute node"))
      #expect(try cluster.refused("storage", "add", "--shard", "7").contains("7"))
      #expect(
        try cluster.refused("storage", "add", "--shard", "1", "--member", "11=127.0.0.1:\(cluster.ports.node + 3)")
          .contains(
            "Node 11 is a replica of shard 1 already"))
      #expect(
        try cluster.refused("storage", "add", "--shard", "1", "--member", "21=127.0.0.1:\(cluster.ports.node + 6)")
          .contains(
            "Node 21 is a replica of shard 2 already"))
      try FileManager.default.createDirectory(
        atPath: cluster.data + "/storage-1-5/log", withIntermediateDirectories: true)
      #expect(try cluster.refused("storage", "add", "--shard", "1").contains("storage-1-5 is not empty"))

      // One that does not answer: of two that would be left, one could be reached.
      let silent = try #require(try members(cluster).first { !$0.isLeader }).name
      let pid = try cluster.pid(of: silent)
      try suspend(pid)
      defer { Foundation.kill(pid, SIGCONT) }
      let other = try #require(try members(cluster).first { !$0.isLeader && $0.name != silent }).name
      try waitUntil("the leader misses \(silent)") {
        try members(cluster).contains { $0.name == silent && $0.isAlive == false }
      }
      let refusal = try cluster.refused("storage", "remove", other)
      #expect(
        refusal.contains("Of the 2 voters that there would be, only 1 could be reached: the group would stop"),
        "\(refusal)")
      #expect(refusal.contains("Bring them back first"))
      let second = try cluster.pid(of: other)
      try suspend(second)
      defer { Foundation.kill(second, SIGCONT) }
      try waitUntil("shard 1 has no quorum") {
        try cluster.refused("storage", "rebuild", silent, "--timeout", "2").contains(
          "Shard 1 has no leader: 1 of 3 voters answer")
      }
    }
  }
}
