import Foundation
import Testing

/// A quick start on ports of its own, which ends with this object. The test fails if one of its processes has crashed.
final class Cluster {
  struct ProcessStatus: Codable {
    var role: String
    var name: String
    var pid: Int32?
    var ports: [String: Int]
    var state: String
  }

  let data = temporaryPath("cluster")
  let ports: Ports
  private var isRunning = false
  /// A busy machine stalls processes for longer than the default timeout, and a failover rolls transactions back.
  private var failoverOptions = ["--failover-timeout-ms", "3000"]

  /// Starts 13 nodes and returns when psql can connect. Compute nodes have two loops, as on a machine with several cores.
  ///
  /// - Parameter failsOverQuickly: for tests that pause a shard's leader or its majority.
  init(failsOverQuickly: Bool = false) throws {
    ports = try .free()
    if failsOverQuickly { failoverOptions = [] }
    try start()
  }

  /// Starts a stopped quick start: the folder `data` in a .tar.xz.
  init(archive: String) throws {
    ports = try .stored()
    try unpack("data", of: archive, into: data)
    for log in try logs() { try FileManager.default.removeItem(atPath: log) }
    try start()
  }

  /// Restores a backup, the folder `backup` in a .tar.xz, and starts it.
  init(backupArchive: String) throws {
    ports = try .free()
    let folder = temporaryPath("backup")
    defer { try? FileManager.default.removeItem(atPath: folder) }
    try unpack("backup", of: backupArchive, into: folder)
    try kunlog(["backup", "restore", "--folder", folder, "--into", data] + portOptions)
    try start()
  }

  deinit {
    // A thrown error is recorded only after the logs are gone.
    let warnings = lastWarnings(inFolder: data + "/log")
    Lane.onFailure { warnings }
    do {
      if isRunning { try stop() }
      if FileManager.default.fileExists(atPath: data + "/log") { try expectNoCrash() }
    } catch { Issue.record(error) }
    if ProcessInfo.processInfo.environment["KUNLOG_KEEP_DATA"] == nil {
      try? FileManager.default.removeItem(atPath: data)
    }
  }

  private var portOptions: [String] { ["--node-port", "\(ports.node)", "--postgres-port", "\(ports.postgres)"] }

  private func unpack(_ member: String, of archive: String, into folder: String) throws {
    try FileManager.default.createDirectory(
      atPath: folder, withIntermediateDirectories: true, attributes: [.posixPermissions: 0o700])
    let result = try Program.run("/usr/bin/tar", ["-C", folder, "--strip-components=1", "-xJf", archive, member])
    guard result.status == 0 else { throw Failure(description: result.errors) }
  }

  func showWarningsOnFailure() { Lane.onFailure { [data] in lastWarnings(inFolder: data + "/log") } }

  func start() throws {
    showWarningsOnFailure()
    try kunlog(["quickstart", "--data", data, "--detach", "--compute-loops", "2"] + failoverOptions + portOptions)
    isRunning = true
  }

  func stop() throws {
    isRunning = false
    #expect(try kunlog(["quickstart", "stop", "--data", data]) == "Stopped.\n", "the supervisor has crashed or hangs")
  }

  // MARK: Commands

  /// Runs an operator's command, which must succeed; answers its standard output.
  @discardableResult
  func kunlog(_ arguments: [String]) throws -> String {
    let result = try Program.run(Program.kunlog, arguments)
    guard result.status == 0 else {
      throw Failure(description: "kunlog \(arguments.joined(separator: " ")): \(result.errors)\n\(result.output)")
    }
    return result.output
  }

  /// Runs an operator's command on this cluster, which must fail; answers its standard error.
  func refused(_ arguments: String...) throws -> String {
    let result = try Program.run(Program.kunlog, arguments + ["--data", data])
    #expect(result.status != 0, "\(arguments): \(result.output)")
    return result.errors
  }

  /// The index of the metadata log's last record.
  func metadataIndex() throws -> UInt64 {
    struct List: Codable { var index: UInt64 }
    let text = try kunlog(["migration", "list", "--json", "--data", data])
    return try JSONDecoder().decode(List.self, from: Data(text.utf8)).index
  }

  /// Starts psql at compute node `node` (from 1): unaligned, tuples only.
  func startPsql(node: Int, input: String = "", inputDescriptor: Int32? = nil) throws -> Program {
    try Program(
      "/usr/bin/psql",
      [
        "-XAtq", "-v", "ON_ERROR_STOP=1", "-h", "127.0.0.1", "-p", "\(ports.postgres + node - 1)", "-U", "abc",
        "postgres",
      ],
      input: input, inputDescriptor: inputDescriptor, environment: ["PGPASSWORD": "abc"])
  }

  /// Runs statements in psql.
  func psql(_ sql: String, node: Int = 1) throws -> ProgramResult { try startPsql(node: node, input: sql).wait() }

  /// What psql prints; an error of psql's is an error of the test.
  func query(_ sql: String, node: Int = 1) throws -> String {
    let result = try psql(sql, node: node)
    guard result.status == 0 else { throw Failure(description: result.errors) }
    return result.output.trimmingCharacters(in: .newlines)
  }

  /// The same during a fault. A statement is repeated only after an error that a lost node or a full disk explains.
  func queryRepeating(_ sql: String, node: Int = 1) throws -> String {
    var errors = ""
    return try eventually("\(sql): \(errors)") {
      let result = try psql("\\set VERBOSITY verbose\n" + sql, node: node)
      errors = result.errors
      if result.status == 0 { return result.output.trimmingCharacters(in: .newlines) }
      guard errors.contains(#/ERROR:  (08|40|53|57)/#) else { throw Failure(description: errors) }
      return nil
    }
  }

  /// Waits until moves have left nothing behind, and all replicas of each shard hold the same rows.
  func waitUntilReplicasAgree() throws {
    struct Leftovers: Codable { var problems: [String] }
    var problems: [String] = []
    try waitUntil("nothing is left behind: \(problems)") {
      let text = try Program.script("leftovers", "--data", data)
      problems = try JSONDecoder().decode(Leftovers.self, from: Data(text.utf8)).problems
      return problems.isEmpty
    }
    try waitUntil("all replicas are compared") {
      let verified = try Program.run(Program.kunlog, ["shard", "verify", "--data", data])
      try #require(!verified.output.contains("with checksum"), "\(verified.output)")
      return verified.status == 0
    }
  }

  // MARK: Processes

  func processes() throws -> [ProcessStatus] {
    struct Report: Codable { var processes: [ProcessStatus] }
    let text = try kunlog(["quickstart", "status", "--data", data, "--json"])
    return try JSONDecoder().decode(Report.self, from: Data(text.utf8)).processes
  }

  func process(named name: String) throws -> ProcessStatus {
    guard let process = try processes().first(where: { $0.name == name }) else {
      throw Failure(description: "no process \(name)")
    }
    return process
  }

  func pid(of name: String) throws -> Int32 { try eventually("\(name) runs") { try process(named: name).pid } }

  /// kill -9 of one process; answers the id that it had.
  @discardableResult
  func kill(_ name: String) throws -> Int32 {
    let pid = try pid(of: name)
    try allowKill(of: name)
    Foundation.kill(pid, SIGKILL)
    return pid
  }

  /// Kills a process, and waits until the supervisor has started another one in its place.
  func restart(_ name: String) throws { try waitUntilBack(name, after: try kill(name)) }

  func waitUntilBack(_ name: String, after pid: Int32) throws {
    try waitUntil("\(name) is back") {
      let process = try process(named: name)
      return process.state == "running" && process.pid != pid
    }
  }

  /// Kills a process and takes its files away; answers the id that it had. A storage node refuses to start after that.
  @discardableResult
  func loseDisk(of name: String) throws -> Int32 {
    if try process(named: name).role == "storage" { try allowEnd("\(name) ended (exited with 1)") }
    // Stopped first, so that neither this process nor its successor sees the files go.
    try suspend(pid(of: name))
    try FileManager.default.moveItem(atPath: "\(data)/\(name)", toPath: "\(data)/lost-\(name)")
    return try kill(name)
  }

  // MARK: Crashes

  /// Says that the test kills this process, which is then no crash.
  func allowKill(of name: String) throws { try allowEnd("\(name) ended (killed by signal 9)") }

  /// The ends that tests cause, in the supervisor's words. Scripts add to the file too: see `operating.py`.
  private var allowedEndsFile: String { data + "/allowed-ends" }

  private func allowEnd(_ line: String) throws {
    try (text(ofFile: allowedEndsFile) + line + "\n").write(toFile: allowedEndsFile, atomically: true, encoding: .utf8)
  }

  private func logs() throws -> [String] {
    try FileManager.default.contentsOfDirectory(atPath: data + "/log").sorted().map { "\(data)/log/\($0)" }
  }

  /// The supervisor restarts a process that has ended, so only the logs show a crash.
  private func expectNoCrash() throws {
    let allowed = text(ofFile: allowedEndsFile).split(separator: "\n")
    let events = text(ofFile: data + "/log/supervisor.log")
    for line in events.split(separator: "\n") where line.contains(" ended (") && !line.contains("(exited with 0)") {
      if !allowed.contains(where: line.hasPrefix) { Issue.record("\(line). The supervisor's log:\n\(events)") }
    }
    // The supervisor does not report how a process ends that it stops.
    for log in try logs() {
      let found = try Program.run("/bin/grep", ["-aE", "-m1", "-B5", "-A40", #"Fatal error|\*\*\* Signal"#, log])
      if found.status == 0 { Issue.record("\(log) shows a crash:\n\(found.output)") }
    }
  }
}
