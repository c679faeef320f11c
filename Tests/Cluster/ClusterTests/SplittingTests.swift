import Foundation
import Testing

extension SecondLane {
  @Suite struct SplittingTests {
    private func table(_ cluster: Cluster, _ arguments: String...) throws {
      try cluster.kunlog(["table"] + arguments + ["--data", cluster.data])
    }

    private func pieces(of table: String, _ cluster: Cluster) throws -> String {
      try cluster.queryRepeating(
        "SELECT count(*), count(DISTINCT shard) FROM kunlog.pieces WHERE table_name = 'public.\(table)'")
    }

    @Test("Tables are split, spread and merged under load, while an older transaction reads them as they were")
    func underLoad() throws {
      let cluster = try Cluster.shared()
      let report = try Moving.load(cluster, by: "splitting.py", ["--connections", "3"]) {
        try table(cluster, "split", "account", "--at", "-1000", "--at", "500", "--spread")
        #expect(try cluster.refused("table", "split", "account", "--at", "x").contains("is no value of column id"))
        #expect(try cluster.refused("table", "split", "account", "--into", "6").contains("split into ranges"))
        #expect(try cluster.refused("table", "split", "journal", "--at", "1").contains("no primary key"))
        let pipe = Pipe()
        let reader = try cluster.startPsql(node: 2, inputDescriptor: pipe.fileHandleForReading.fileDescriptor)
        let sum = "SELECT count(*), sum(id), (SELECT sum(hits) FROM tally) FROM journal;\n"
        pipe.fileHandleForWriting.write(Data("BEGIN ISOLATION LEVEL REPEATABLE READ;\n\(sum)".utf8))
        try waitUntil("the first answer") { !reader.output.isEmpty }
        for name in ["journal", "tally"] { try table(cluster, "split", name, "--into", "3", "--spread") }
        pipe.fileHandleForWriting.write(Data("\(sum)\\q\n".utf8))
        let answers = try reader.wait()
        let lines = answers.output.split(separator: "\n")
        #expect(lines.count == 2 && lines.first == lines.last, "\(answers)")
        #expect(try ["account", "journal", "tally"].map { try pieces(of: $0, cluster) } == ["3|2", "3|2", "3|2"])
        try Moving.waitForWrites(to: "account", cluster)
        for name in ["journal", "tally"] { try table(cluster, "merge", name) }
      }
      #expect(report.statements > 0)
      #expect(try pieces(of: "journal", cluster) == "0|0")
      try cluster.waitUntilReplicasAgree()
    }

    @Test("A busy table with a serial key is spread by itself, and merged again when it has shrunk", .long)
    func byItself() throws {
      let cluster = try Cluster()
      // All nodes share the cores, so no leader gets busy enough for the default.
      try cluster.kunlog(["rebalance", "--split-load", "2", "--data", cluster.data])
      _ = try cluster.query("CREATE TABLE event (id bigserial PRIMARY KEY, pad text)")
      let script = cluster.data + "/insert.sql"
      try "INSERT INTO event (pad) VALUES (repeat('x', 50))".write(toFile: script, atomically: false, encoding: .utf8)
      try eventually(within: 400, "the table is spread") {
        let load = try Program(
          "/usr/bin/pgbench",
          [
            "-n", "-f", script, "-c", "4", "-T", "20", "-h", "127.0.0.1", "-p", "\(cluster.ports.postgres)", "-U",
            "abc",
            "postgres",
          ],
          environment: ["PGPASSWORD": "abc"])
        #expect(try load.wait().output.contains("number of failed transactions: 0 "))
        return try pieces(of: "event", cluster) == "2|2" ? () : nil
      }
      _ = try cluster.query("TRUNCATE event")
      try eventually(within: 240, "the pieces are merged") { try pieces(of: "event", cluster) == "0|0" ? () : nil }
    }
  }
}
