import CommandSupport
import Deployment
import EventLoop
import Glibc
import Metadata
import MySQLClient
import Testing

@Suite
struct MySQLShardTests {
  private func failure(_ body: () throws -> Any) -> String {
    do { return "accepted: \(try body())" } catch { return "\(error)" }
  }

  private func withFile(_ text: String, permissions: UInt32 = 0o600, _ body: (String) throws -> Void) throws {
    let path = "/tmp/kunlog-server-file-\(UInt64.random(in: 0...UInt64.max))"
    try FileSystem.write(path, Array(text.utf8))
    defer { unlink(path) }
    chmod(path, permissions)
    try body(path)
  }

  @Test(
    "A password in a URL is refused, and the error does not repeat it",
    arguments: [
      "mysql://u:secret@a", "mysql://u:se@cret@a:1", "mysql://u@a?password=secret", "mysql://u:secret@a/db",
      "u:secret@a", "mysql://u:secret@a?x=1",
    ])
  func password(url: String) {
    let text = failure { try MySQLServerURL(url) }
    #expect(!text.hasPrefix("accepted") && !text.contains("cret"))
  }

  @Test("A shard has one to seven different servers")
  func lists() {
    #expect(failure { try MySQLServerURL.list([]) } == "A shard has 1 to 7 servers.")
    #expect(
      failure { try MySQLServerURL.list(["mysql://u@a", "mysql://v@a:3306"]) } == "The server a:3306 is given twice.")
  }

  @Test("A wrapper's file has the URL and the password, which may contain anything but a line break")
  func serverFile() throws {
    try withFile("mysql://kunlog@db1:3307\r\n p@ss:wörd \r\n") { path in
      let address = try MySQLServerFile.read(path)
      #expect(address == MySQLAddress(host: "db1", port: 3307, user: "kunlog", password: " p@ss:wörd "))
    }
    try withFile("mysql://kunlog@db1\n") { path in
      #expect(failure { try MySQLServerFile.read(path) }.contains("must have two lines"))
    }
    try withFile("mysql://kunlog@db1\nsecret\n", permissions: 0o640) { path in
      #expect(failure { try MySQLServerFile.read(path) }.hasSuffix("chmod 600 \(path)"))
    }
  }

  @Test("A described MySQL shard has a wrapper on each machine, whose command line names only a file")
  func description() throws {
    var description = ClusterDescription()
    description.machines = ["a": Endpoint(host: "10.0.0.1", port: 6000), "b": Endpoint(host: "10.0.0.2", port: 6000)]
    description.shards[1] = .init(
      machines: ["b", "a"], shardClass: "mysql", servers: try MySQLServerURL.list(["mysql://k@db-b", "mysql://k@db-a"]))
    let layout = try description.layout(from: .empty())
    #expect(layout.processes.map(\.name) == ["storage-1-b", "storage-1-a"])
    #expect(layout.processes.map(\.mysqlServer?.description) == ["mysql://k@db-b:3306", "mysql://k@db-a:3306"])
    let words = NodeCommandLine(layout: layout, directory: ClusterDirectory(path: "/nonexistent"))
      .arguments(for: layout.processes[0], parent: 1)
    #expect(Array(words.suffix(2)) == ["--mysql-server-file", "/nonexistent/mysql/storage-1-b.server"])
    #expect(!words.contains("--member"))
  }
}
