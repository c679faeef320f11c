import EventLoop
import MySQLClient
import MySQLTables
import TestAddresses
import TestMySQL
import Testing

/// The promises of `MySQLTable` on a real server. `KUNLOG_FUZZ=2` tries every character in every collation.
@Suite(.enabled(if: TestMySQLServer.program != nil, "needs MySQL 8.4; tools/mysql-server installs it"))
struct ServerTests {
  /// One test, because a server takes seconds to start.
  @Test func mysqlStoresAndComparesValuesAsTabletsDo() async throws {
    let port = await TestAddress.newPort()
    let thread = WorkerThread(name: "client")
    defer { thread.shutdown() }
    let failures = try await thread.run {
      let server = try TestMySQLServer(
        host: TestAddress.host, port: port,
        options: ["skip-log-bin", "performance-schema=OFF", "innodb-flush-log-at-trx-commit=0"])
      defer { server.stop() }
      let connection = try MySQLConnection(server.address)
      try connection.run(
        "\(MySQLTable.sessionSettings); SET group_concat_max_len = 1000000; CREATE DATABASE test; USE test")
      let trial = ServerTrial(connection)
      try trial.checkTypes()
      try trial.checkCollations()
      try trial.checkLimits()
      try trial.checkNames()
      return trial.failures
    }
    for failure in failures.prefix(50) { Issue.record("\(failure)") }
  }
}
