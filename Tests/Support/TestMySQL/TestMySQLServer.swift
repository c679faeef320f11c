import Foundation
import MySQLClient

/// A new MySQL 8.4 server on a loopback address. `root` has no password.
package final class TestMySQLServer: Sendable {
  package struct Failure: Error, CustomStringConvertible {
    package let description: String
  }

  /// The `mysqld` of MySQL 8.4 on the PATH, or the one that `tools/mysql-server` has installed; nil if there is none.
  package static let program: String? = {
    let environment = ProcessInfo.processInfo.environment
    let cache = environment["XDG_CACHE_HOME"] ?? "\(environment["HOME"] ?? "")/.cache"
    let folders = (environment["PATH"] ?? "").split(separator: ":").map(String.init) + ["\(cache)/kunlog/mysql-8.4/bin"]
    return folders.map { "\($0)/mysqld" }.first { (try? output(of: $0, ["--version"]))?.contains(" Ver 8.4.") == true }
  }()

  package let address: MySQLAddress
  private let directory: String
  private let process = Process()
  private let lifeline = Pipe()

  /// Blocks until the server accepts clients.
  ///
  /// - Parameter options: lines as in `my.cnf`.
  package init(host: String, port: Int, options: [String] = []) throws {
    guard let program = Self.program else { throw Failure(description: "no MySQL 8.4 found; run tools/mysql-server") }
    address = MySQLAddress(host: host, port: port, user: "root")
    // In memory if there is room: nothing here tests the disk.
    let room = (try? FileManager.default.attributesOfFileSystem(forPath: "/dev/shm"))?[.systemFreeSize] as? Int ?? 0
    directory = "\(room > 2 << 30 ? "/dev/shm" : "/tmp")/kunlog-test-mysql-\(getpid())-\(port)"
    try FileManager.default.createDirectory(atPath: directory, withIntermediateDirectories: true)
    let common = [
      "--no-defaults", "--user=\(NSUserName())", "--datadir=\(directory)/data", "--log-error=\(directory)/log",
      "--innodb-buffer-pool-size=64M", "--innodb-redo-log-capacity=32M", "--innodb-doublewrite=OFF",
    ]
    _ = try Self.output(of: program, common + ["--initialize-insecure"])
    try "CREATE USER root@'%'; GRANT ALL ON *.* TO root@'%' WITH GRANT OPTION;"
      .write(toFile: "\(directory)/init.sql", atomically: false, encoding: .utf8)
    // The server ends when the pipe is closed, and so also when the test crashes.
    (process.executableURL, process.standardInput) = (URL(filePath: "/bin/sh"), lifeline)
    process.arguments =
      ["-c", #"exec 3<&0; (read -r line <&3; kill -9 $$) & exec "$@""#, "sh", program] + common + [
        "--bind-address=\(host)", "--port=\(port)", "--socket=\(directory)/socket", "--mysqlx=OFF",
      ]
      + ["--skip-name-resolve", "--init-file=\(directory)/init.sql"] + options.map { "--\($0)" }
    try process.run()
    while (try? MySQLConnection(address)) == nil {
      guard process.isRunning else {
        throw Failure(
          description: "mysqld has ended: " + (try String(contentsOfFile: "\(directory)/log", encoding: .utf8)))
      }
      usleep(50_000)
    }
  }

  /// Makes it a blank server again.
  package func reset() throws {
    let connection = try MySQLConnection(address)
    let others = "SELECT id FROM information_schema.processlist WHERE user = 'root' AND id <> CONNECTION_ID()"
    // A session may end by itself meanwhile.
    for row in try connection.rows(others) { _ = try? connection.run("KILL \(row[0] ?? "")") }
    while try !connection.rows(others).isEmpty { usleep(5000) }
    try connection.run("SET GLOBAL super_read_only = OFF, read_only = OFF; SET sql_log_bin = OFF")
    for branch in try connection.rows("XA RECOVER CONVERT XID") {
      let (digits, length) = ((branch[3] ?? "").dropFirst(2), 2 * (Int(branch[1] ?? "") ?? 0))
      try connection.run("XA ROLLBACK X'\(digits.prefix(length))', X'\(digits.dropFirst(length))', \(branch[0] ?? "")")
    }
    for case let name? in try connection.rows("SHOW DATABASES").joined()
    where !["information_schema", "mysql", "performance_schema", "sys"].contains(name) {
      try connection.run("DROP DATABASE `\(name.replacingOccurrences(of: "`", with: "``"))`")
    }
    try connection.run("RESET PERSIST; RESET BINARY LOGS AND GTIDS")
  }

  /// Ends the server and removes its files.
  package func stop() {
    try? lifeline.fileHandleForWriting.close()
    while process.isRunning { usleep(10_000) }
    try? FileManager.default.removeItem(atPath: directory)
  }

  private static func output(of program: String, _ arguments: [String]) throws -> String {
    let (process, pipe) = (Process(), Pipe())
    (process.executableURL, process.arguments, process.standardOutput) = (URL(filePath: program), arguments, pipe)
    try process.run()
    defer { process.waitUntilExit() }
    return String(decoding: pipe.fileHandleForReading.readDataToEndOfFile(), as: UTF8.self)
  }
}
