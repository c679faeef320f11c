import CommandSupport
import EventLoop
import FoundationEssentials
import Glibc
import MySQLServers
import Passwords
import SQLTypes

/// The MySQL servers that a quick start runs itself: their program, accounts, settings and first data.
package struct QuickstartMySQL {
  private let directory: ClusterDirectory

  /// The wrappers' account.
  static let user = "kunlog"
  /// An account that can only read, for people.
  private static let reader = "reader"

  package init(_ directory: ClusterDirectory) { self.directory = directory }

  /// Options with which `mysql --defaults-file` logs in as the reader.
  package var readerFile: String { directory.mysqlFolder + "/reader.cnf" }
  private var passwordFile: String { directory.mysqlFolder + "/password" }
  /// An initialized data directory. Copying it is much quicker than initializing each server.
  private var template: String { directory.mysqlFolder + "/template" }

  // MARK: The program

  /// The path of MySQL 8.4's `mysqld`: the one that was used before if it is still there, or else one on the PATH.
  @LoopActor
  package static func findProgram(former: String?) async throws -> String {
    let folders = (ProcessInfo.processInfo.environment["PATH"] ?? "").split(separator: ":")
    var found: [String] = []
    for path in [former].compactMap({ $0 }) + folders.map({ URL(filePath: "\($0)/mysqld").path })
    where access(path, X_OK) == 0 && !FileSystem.isDirectory(path) {
      var text = ""
      _ = try await ChildProcess.spawn(
        executable: path, arguments: ["--no-defaults", "--version"],
        output: .pipe { text += String(decoding: $0, as: UTF8.self) }, errors: .discard
      ).waitForExit()
      let version = text.split(separator: " ").drop { $0 != "Ver" }.dropFirst().first ?? "of an unknown version"
      if version.hasPrefix("8.4.") { return path }
      found.append(version.contains("MariaDB") ? "\(path) is MariaDB's server" : "\(path) is MySQL \(version)")
    }
    throw CommandFailure(
      description: "A quick start with MySQL shards needs mysqld of MySQL 8.4 on the PATH, but "
        + "\(found.first ?? "there is no mysqld"). Install MySQL 8.4, and add its folder to the PATH. In Kunlog's "
        + "source tree, this does both: PATH=$(tools/mysql-server):$PATH")
  }

  /// Turns this process into the server, which then ends with its parent, as nodes do.
  package static func execute(_ program: String, arguments: [String], parent: Int32) throws -> Never {
    typealias Control = @convention(c) (Int32, UInt) -> Int32
    let setParentDeathSignal: Int32 = 1
    _ = dlsym(nil, "prctl").map { unsafeBitCast($0, to: Control.self)(setParentDeathSignal, UInt(SIGTERM)) }
    guard getppid() == parent else { throw CommandFailure(description: "The supervisor has ended.") }
    // With this variable, the server knows that it is started again if it exits after CLONE or RESTART.
    setenv("MYSQLD_PARENT_PID", "\(parent)", 1)
    // Swift's threads block signals, and the server would inherit that.
    var signals = sigset_t()
    sigemptyset(&signals)
    pthread_sigmask(SIG_SETMASK, &signals, nil)
    execv(program, ([program] + arguments).map { strdup($0) } + [nil])
    throw FileError("run", program)
  }

  /// The server's own command line. SET PERSIST finds the data directory only if the option has the form with `=`.
  func arguments(for server: ProcessLayout) -> [String] {
    [
      "--defaults-file=\(directory.mysqlSettingsFile(server.name))",
      "--datadir=\(directory.dataDirectory(server.name))",
    ]
      + Self.userOption
  }

  /// mysqld refuses to run as root unless it is told to.
  private static var userOption: [String] { geteuid() == 0 ? ["--user=root"] : [] }

  // MARK: Making servers

  /// The password of the wrappers' account.
  func password() throws -> String { try FileSystem.readText(passwordFile) }

  /// Initializes the data that each new server begins with, unless that is done.
  @LoopActor
  package func initialize(with program: String) async throws {
    guard !FileSystem.exists(template) else { return }
    let (partial, statements) = (template + ".partial", directory.mysqlFolder + "/accounts.sql")
    try FileSystem.createDirectory(directory.mysqlFolder)
    try FileSystem.remove(partial)
    try FileSystem.write(statements, Array(try accountStatements().utf8))
    defer { try? FileSystem.remove(statements) }
    let log = directory.logFile("mysqld-initialize")
    let options = ["--initialize-insecure", "--datadir=\(partial)", "--init-file=\(statements)"]
    let exit = try await ChildProcess.spawn(
      executable: program, arguments: ["--no-defaults"] + options + Self.sizes.map { "--\($0)" } + Self.userOption,
      output: .append(log), errors: .append(log)
    ).waitForExit()
    guard exit == .code(0) else { throw CommandFailure(description: "\(program) --initialize \(exit): see \(log).") }
    // Each copy then makes its own server_uuid.
    try FileSystem.remove(partial + "/auto.cnf")
    try FileSystem.rename(partial, template)
  }

  /// Generates the passwords at the first call.
  private func accountStatements() throws -> String {
    func generated() -> String { ByteaText.hexadecimal(SecureRandom.bytes(12)) }
    if !FileSystem.exists(passwordFile) {
      let options = "[client]\nhost=127.0.0.1\nuser=\(Self.reader)\npassword=\(generated())\n"
      try FileSystem.atomicReplace(readerFile, Array(options.utf8))
      try FileSystem.atomicReplace(passwordFile, Array(generated().utf8))
    }
    let readerPassword = try FileSystem.readText(readerFile).split(separator: "=").last?.filter { !$0.isNewline } ?? ""
    // The clone plugin, which defines CLONE_ADMIN, is not loaded during the initialization. The row defines it instead.
    return """
      CREATE USER \(Self.user)@'127.0.0.1' IDENTIFIED BY '\(try password())';
      INSERT INTO mysql.global_grants (user, host, priv) VALUES ('\(Self.user)', '127.0.0.1', 'CLONE_ADMIN');
      FLUSH PRIVILEGES;
      \(ServerRequirements.grant(to: "\(Self.user)@'127.0.0.1'"));
      CREATE USER \(Self.reader)@'127.0.0.1' IDENTIFIED BY '\(readerPassword)';
      GRANT SELECT, SHOW VIEW, PROCESS, REPLICATION CLIENT, REPLICATION SLAVE, XA_RECOVER_ADMIN ON *.* TO \(Self.reader)@'127.0.0.1';
      ALTER USER root@localhost ACCOUNT LOCK;

      """
  }

  /// Writes a new server's settings and data.
  func create(_ server: ProcessLayout) throws {
    let settings =
      ["[mysqld]", "bind_address=\(server.host)", "port=\(server.port)", "server_id=\(server.nodeID)"]
      + ServerRequirements.optionLines + ["socket=", "mysqlx=OFF", "skip_name_resolve=ON", "max_connections=1000"]
      + Self.sizes
    try FileSystem.atomicReplace(
      directory.mysqlSettingsFile(server.name), Array((settings.joined(separator: "\n") + "\n").utf8))
    try FileSystem.remove(directory.dataDirectory(server.name))
    try FileManager.default.copyItem(atPath: template, toPath: directory.dataDirectory(server.name))
  }

  package func removeTemplate() throws { try FileSystem.remove(template) }

  /// Small, because all servers share one machine with the cluster.
  private static let sizes = [
    "innodb_buffer_pool_size=64M", "innodb_redo_log_capacity=32M", "innodb_log_buffer_size=8M",
    "performance_schema_digests_size=200", "performance_schema_events_statements_history_long_size=100",
  ]
}
