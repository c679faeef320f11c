import Foundation
import Testing

extension FirstLane {
  /// Storage nodes that start where there is no space.
  @Suite(.enabled(if: SmallDisk.missing == nil, Comment(rawValue: SmallDisk.missing ?? "")))
  struct FullDiskStartTests {
    private struct Replicas: Codable {
      struct Member: Codable {
        var name: String
        var isLeader: Bool
        var isAlive: Bool?
        var lag: UInt64?
        var free: UInt64?
        enum CodingKeys: String, CodingKey {
          case name, lag
          case isLeader = "is_leader"
          case isAlive = "is_alive"
          case free = "disk_free_bytes"
        }
      }
      var members: [Member]
    }

    private func replicas(_ cluster: Cluster) throws -> [Replicas.Member] {
      let text = try cluster.kunlog(["storage", "list", "--shard", "2", "--data", cluster.data, "--json"])
      return try JSONDecoder().decode(Replicas.self, from: Data(text.utf8)).members
    }

    private func log(_ cluster: Cluster, _ name: String) throws -> String {
      try String(contentsOfFile: "\(cluster.data)/log/\(name).log", encoding: .utf8)
    }

    @Test(
      "A replica starts on a full disk, takes part, and catches up when there is space; a shard of such reads", .turn(3)
    )
    func start() throws {
      try SmallDisk.underShard2 { cluster, disks in
        _ = try cluster.query("CREATE TABLE small (id int PRIMARY KEY, pad text) WITH (shard = 2)")
        _ = try cluster.query("INSERT INTO small SELECT g, repeat('disk', 1000) FROM generate_series(1, 100) AS s (g)")
        let follower = try #require(try replicas(cluster).first { !$0.isLeader }?.name)
        try disks[follower]?.fill()
        let begin = try log(cluster, follower).count
        try cluster.restart(follower)
        try waitUntil("\(follower) takes part on its full disk") {
          try replicas(cluster).contains { $0.name == follower && $0.isAlive == true && $0.lag == 0 }
        }
        // What was set aside is used up too.
        try disks[follower]?.fill()
        try cluster.restart(follower)
        let again = try cluster.pid(of: follower)
        try waitUntil("\(follower) takes part without any space") {
          try replicas(cluster).contains { $0.name == follower && $0.isAlive == true && ($0.free ?? .max) < 1 << 20 }
        }
        _ = try cluster.query(
          "INSERT INTO small SELECT g, repeat('disk', 1000) FROM generate_series(101, 200) AS s (g)")
        #expect(try cluster.process(named: follower).pid == again, "it goes on")
        let said = String(try log(cluster, follower).dropFirst(begin))
        #expect(said.contains("is full: what the shard has logged already is applied in the space"), "\(said)")
        #expect(!said.contains("cannot start"), "\(said)")
        try disks[follower]?.empty()
        try waitUntil("\(follower) has all") {
          try replicas(cluster).allSatisfy { $0.isAlive == true && $0.lag == 0 }
        }
        try startAll(cluster, disks)
      }
    }

    /// Nobody of the shard has space.
    private func startAll(_ cluster: Cluster, _ disks: [String: SmallDisk]) throws {
      for disk in disks.values { try disk.fill() }
      for name in disks.keys.sorted() { try cluster.restart(name) }
      #expect(try cluster.queryRepeating("SELECT count(*) FROM small") == "200")
      for disk in disks.values { try disk.empty() }
      _ = try cluster.queryRepeating("INSERT INTO small VALUES (201, 'x') ON CONFLICT DO NOTHING")
      #expect(try cluster.query("SELECT count(*), sum(length(pad)) FROM small") == "201|800001")
    }
  }
}
