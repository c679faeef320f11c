import Foundation
import Testing

extension FirstLane {
  /// The metadata log's own nodes change under a running cluster.
  @Suite
  struct MetaReplacementTests {
    @Test("All meta nodes of a quick start are replaced; every role goes on, restarted processes too", .turn(1))
    func replaceAll() throws {
      let cluster = try Cluster()
      _ = try cluster.query("CREATE TABLE t (id int PRIMARY KEY) WITH (shard = 1)")
      struct Layout: Decodable {
        var clusterId: String
      }
      let decoder = JSONDecoder()
      decoder.keyDecodingStrategy = .convertFromSnakeCase
      let layout = try decoder.decode(
        Layout.self, from: Data(contentsOf: URL(filePath: cluster.data + "/cluster.json")))
      var added: [Program] = []
      for id in 4...6 {
        let port = cluster.ports.spare + id
        let certificates = cluster.data + "/certificates"
        try cluster.kunlog([
          "cert", "node", "--directory", certificates, "--role", "meta", "--name", "meta-\(id)", "--node-id", "\(id)",
        ])
        let arguments = [
          "meta", "--join", "--name", "meta-\(id)", "--node-id", "\(id)", "--cluster-id", layout.clusterId,
          "--listen", "127.0.0.1:\(port)", "--data", cluster.data + "/meta-\(id)",
          "--certificate", certificates + "/meta-\(id).pem", "--key", certificates + "/meta-\(id).key",
          "--authority", certificates + "/ca.pem",
        ]
        added.append(try Program(Program.kunlog, arguments))
        try cluster.kunlog([
          "meta", "member", "replace", "\(id - 3)", "--with", "\(id)=127.0.0.1:\(port)", "--data", cluster.data,
          "--timeout", "60",
        ])
        // The old one finds out, and is not started again.
        try waitUntil("meta-\(id - 3) is stopped") {
          try cluster.process(named: "meta-\(id - 3)").state == "stopped"
        }
        _ = try cluster.query("CREATE TABLE t\(id) (id int PRIMARY KEY) WITH (shard = 1)")
      }
      let members = try cluster.kunlog(["meta", "member", "list", "--data", cluster.data])
      #expect(members.contains("meta-4") && members.contains("meta-6") && !members.contains("meta-3"))
      for victim in ["compute-1", "storage-1-1", "manager-1"] { try cluster.restart(victim) }
      #expect(try cluster.query("CREATE TABLE last (id int PRIMARY KEY); INSERT INTO last VALUES (7)") == "")
      #expect(try cluster.query("SELECT id FROM last", node: 2) == "7")
      for node in added { #expect(node.isRunning, "\(node.errors)") }
      try cluster.stop()
    }
  }
}
