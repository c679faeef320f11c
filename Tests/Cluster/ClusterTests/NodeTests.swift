import Foundation
import Testing

extension FirstLane {
  /// Compute nodes that come and go, and nodes that a manager holds to have failed.
  @Suite
  struct NodeTests {

    /// psql that is fed by hand.
    private final class Session {
      let program: Program
      private let input: FileHandle

      /// Runs the first statements.
      init(_ cluster: Cluster, node: Int, begin statements: String) throws {
        // Other programs must not inherit an end: psql would never see the end of its input.
        var ends: [Int32] = [0, 0]
        try #require(socketpair(AF_UNIX, Int32(SOCK_STREAM.rawValue | SOCK_CLOEXEC.rawValue), 0, &ends) == 0)
        defer { close(ends[0]) }
        input = FileHandle(fileDescriptor: ends[1], closeOnDealloc: true)
        program = try cluster.startPsql(node: node, inputDescriptor: ends[0])
        say(statements + " SELECT 'ready';")
        try waitUntil("the session is ready: \(program.errors)") { program.output.contains("ready") }
      }

      private func say(_ text: String) {
        send(input.fileDescriptor, text + "\n", text.utf8.count + 1, Int32(MSG_NOSIGNAL))
      }

      /// Runs the last statements; answers all errors of the session.
      func end(with statements: String) throws -> String {
        say(statements)
        try input.close()
        return try program.wait().errors
      }
    }

    private func log(_ cluster: Cluster) throws -> String {
      try cluster.kunlog(["log", "show", "--family", "nodes", "--data", cluster.data])
    }

    @Test(
      "A compute node comes in and takes clients; one that leaves lets its sessions end, and ends those that last",
      .turn(1))
    func compute() throws {
      let cluster = try Cluster()
      let data = ["--data", cluster.data]
      _ = try cluster.query("CREATE TABLE t (id int PRIMARY KEY)")
      let added = try cluster.kunlog(["compute", "add"] + data)
      // It gets the seventh port, after three for each protocol.
      #expect(added == "compute-4 takes clients at 127.0.0.1:\(cluster.ports.postgres + 6)\n")
      #expect(try cluster.query("INSERT INTO t VALUES (1); SELECT count(*) FROM t", node: 7) == "1")
      #expect(
        try cluster.refused("compute", "remove", "storage-1-1").contains(
          "storage-1-1 is a storage node. Compute nodes:"))
      #expect(try cluster.refused("compute", "remove", "compute-9").contains("There is no compute node compute-9"))

      let session = try Session(cluster, node: 7, begin: "BEGIN; INSERT INTO t VALUES (2);")
      let removal = try Program(Program.kunlog, ["compute", "remove", "compute-4", "--grace", "60"] + data)
      try waitUntil("compute-4 takes no new clients") {
        try cluster.psql("SELECT 1", node: 7).errors.contains("Connection refused")
      }
      #expect(session.program.isRunning && removal.isRunning)
      #expect(try session.end(with: "INSERT INTO t VALUES (3); COMMIT;") == "")
      #expect(try removal.wait().status == 0, "\(removal.errors)")
      #expect(try cluster.query("SELECT count(*) FROM t") == "3")
      #expect(try cluster.processes().map(\.name).contains("compute-4") == false)
      #expect(try cluster.refused("compute", "remove", "104").contains("Node 104 has already been removed"))

      let lasting = try Session(cluster, node: 3, begin: "BEGIN; INSERT INTO t VALUES (4);")
      try cluster.kunlog(["compute", "remove", "compute-3", "--grace", "1"] + data)
      #expect(try lasting.end(with: "COMMIT;").contains("terminating connection due to administrator command"))
      #expect(try cluster.query("SELECT count(*) FROM t") == "3")
      try cluster.kunlog(["compute", "remove", "compute-2", "--grace", "0"] + data)
      #expect(
        try cluster.refused("compute", "remove", "compute-1").contains(
          "node 101 is the last compute node: nobody would take clients"))
      let history = try log(cluster)
      #expect(history.contains("NodeDrainBegun") && history.contains(", within 60 s"), "\(history)")
      try cluster.stop()
      try cluster.start()
      #expect(try cluster.query("SELECT count(*) FROM t") == "3")
    }

    @Test(
      "A node that does not answer is marked in the log, and marked well once it does; a replica that stays away is replaced",
      .turn(3)
    )
    func failures() throws {
      let cluster = try Cluster()
      let data = ["--data", cluster.data]
      #expect(
        try cluster.kunlog(["cluster", "failures"] + data)
          == "nodes are marked after 10 s; storage nodes are not replaced by themselves\nno node is marked as failed\n")
      _ = try cluster.query(
        "CREATE TABLE t (id int PRIMARY KEY, v text) WITH (shard = 1); "
          + "INSERT INTO t SELECT g, repeat(g::text, 10) FROM generate_series(1, 5000) g")
      try cluster.kunlog(["cluster", "failures", "--mark-after", "2"] + data)
      let pid = try cluster.pid(of: "compute-3")
      try suspend(pid)
      defer { Foundation.kill(pid, SIGCONT) }
      try waitUntil("compute-3 is marked") {
        try Program.run(Program.kunlog, ["cluster", "status"] + data).output.contains(
          "compute-3 has failed: it has not answered for")
      }
      Foundation.kill(pid, SIGCONT)
      try waitUntil("compute-3 is well again") {
        try cluster.kunlog(["cluster", "failures"] + data).contains("no node is marked as failed")
      }

      try cluster.loseDisk(of: "storage-1-2")
      try waitUntil("storage-1-2 is marked") {
        try Program.run(Program.kunlog, ["cluster", "status"] + data).output.contains(
          "Start it, or, where its disk is lost: kunlog storage rebuild storage-1-2")
      }
      try cluster.kunlog(["cluster", "failures", "--replace-after", "3"] + data)
      try waitUntil("storage-1-2 is replaced") {
        let shard = try cluster.kunlog(["shard", "show", "1"] + data)
        return shard.contains("storage-1-4") && !shard.contains("storage-1-2")
      }
      try waitUntil("storage-1-2 is no process any more") {
        try !cluster.processes().map(\.name).contains("storage-1-2")
      }
      try cluster.waitUntilReplicasAgree()
      let history = try log(cluster)
      for event in ["NodeFailed", "NodeReturned", "NodeRemoved"] { #expect(history.contains(event), "\(history)") }
      #expect(
        try cluster.kunlog(["log", "show", "--kind", "NoteRecorded"] + data).contains(
          "storage-1-4 is to take the place of storage-1-2 in shard 1: it has not answered for"))
      #expect(try cluster.query("SELECT count(*) FROM t") == "5000")
    }
  }
}
