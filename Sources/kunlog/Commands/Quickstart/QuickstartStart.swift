import AccessControl
import ArgumentParser
import CommandSupport
import Deployment
import EventLoop
import FoundationEssentials
import Glibc
import Metadata

/// `kunlog quickstart [start]`: starts the cluster and stays in the foreground, or leaves it running with `--detach`.
struct QuickstartStart: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "start",
    abstract: "Start the cluster; Ctrl-C stops it. With --detach, the cluster runs in the background.")

  @OptionGroup var location: QuickstartLocation

  @Flag(name: .long, help: "Erase what an earlier run of kunlog quickstart left in the data directory.")
  var fresh = false

  @Flag(name: .long, help: "Return once the cluster is ready and leave it running.")
  var detach = false

  @Option(
    name: .long, help: "PostgreSQL port of the first compute node; the other nodes use the next ports (default 5401).")
  var postgresPort: Int?

  @Option(name: .long, help: "MySQL port of the first compute node (default: 3 above --postgres-port); 0 for none.")
  var mysqlPort: Int?

  @Option(name: .long, help: "First of the 13 ports that nodes talk to each other on (default 6001).")
  var nodePort: Int?

  @Option(
    name: .long, help: "First of the 13 ports where metrics are served (default: 100 above --node-port).")
  var metricsPort: Int?

  @Option(
    name: .long, help: "Connection limit of each compute node (default: the previous start's value, or 200).")
  var maxConnections: Int?

  @Option(
    name: .long,
    help: "How many processes each compute node runs (default: the previous start's value, or a quarter of the cores).")
  var computeLoops: Int?

  @Option(
    name: .long,
    help: "Port of the web console (default: 5400, or a free port if 5400 is in use); 0 disables the console.")
  var consolePort: UInt16?

  @Flag(
    name: .long,
    help: """
      Accept SQL clients and browsers (HTTPS) on all IPv4 addresses, not only on 127.0.0.1. Unless you give a \
      password, the default password is replaced by a random one.
      """)
  var remoteClients = false

  @Option(
    name: .long, help: "File with a password to set for the user abc. You can also put the password in KUNLOG_PASSWORD."
  )
  var passwordFile: String?

  @OptionGroup var mysqlShards: QuickstartMySQLShards

  @OptionGroup var failover: FailoverOption

  @Flag(name: .long, help: .hidden)
  var supervise = false

  func run() async throws {
    let directory = location.directory
    let password = try QuickstartPassword(file: passwordFile)
    if location.data == nil, let other = ProcessInfo.processInfo.environment["KUNLOG_DATA"],
      ClusterDirectory(path: other).path != directory.path
    {
      StandardStream.error.write(
        "Warning: kunlog quickstart ignores KUNLOG_DATA, and uses \(directory.path). To use \(other), pass it as --data.\n"
      )
    }
    if !supervise {
      try await QuickstartPreparation(
        directory: directory, nodePort: nodePort, postgresPort: postgresPort, mysqlPort: mysqlPort,
        metricsPort: metricsPort,
        maxConnections: maxConnections, computeLoops: computeLoops, failoverTimeoutMilliseconds: failover.milliseconds,
        remoteClients: remoteClients, wantsMySQLShard: mysqlShards.count > 0, fresh: fresh
      )
      .prepare()
    }
    let layout = try directory.requireLayout()
    if detach {
      let command =
        ["quickstart", "start", "--supervise"] + mysqlShards.words
        + (consolePort.map { ["--console-port", "\($0)"] } ?? [])
      password.export()
      try await DetachedSupervisor(directory: directory, command: command).start(
        timeoutSeconds: layout.mysqld == nil ? 60 : 600)
      // The supervisor may have added MySQL shards.
      let grown = try directory.requireLayout()
      print(QuickstartGreeting.text(layout: grown, directory: directory, isDetached: true, logsIn: true))
    } else {
      try await QuickstartSession(directory: directory, layout: layout, isInTerminal: !supervise && isatty(1) == 1)
        .run(
          password: password, consolePort: consolePort.map(Int.init), mysqlShards: mysqlShards, writesToLog: supervise)
    }
  }
}

/// Checks and creates what the processes need: an unused directory, free ports, the layout and certificates.
struct QuickstartPreparation {
  var directory: ClusterDirectory
  var nodePort: Int?
  var postgresPort: Int?
  var mysqlPort: Int?
  var metricsPort: Int?
  var maxConnections: Int?
  var computeLoops: Int?
  var failoverTimeoutMilliseconds: UInt64?
  var remoteClients: Bool
  var wantsMySQLShard: Bool
  var fresh: Bool

  func prepare() async throws {
    if let pid = directory.runningProcess("supervisor") {
      throw ValidationError(
        "A quick start is running in \(directory.path) (process \(pid)). "
          + "Stop it first: \(directory.command("quickstart stop"))")
    }
    guard (try? directory.loadLayout())?.machines == nil else {
      throw ValidationError(
        "\(directory.path) belongs to a cluster on real machines, not to a quick start. Choose another --data.")
    }
    // Before anything is erased.
    let former = fresh ? nil : try directory.loadLayout()
    let needsServers = wantsMySQLShard || former?.ownMySQLShards.isEmpty == false
    let mysqld = needsServers ? try await QuickstartMySQL.findProgram(former: former?.mysqld) : nil
    if fresh { try directory.erase() }
    try directory.createFolders()
    let isNew = try directory.loadLayout() == nil
    var layout = try existingOrNewLayout()
    if mysqld != layout.mysqld {
      layout.mysqld = mysqld
      try directory.save(layout)
    }
    if remoteClients != (layout.acceptsRemoteClients == true) {
      layout.acceptsRemoteClients = remoteClients
      try directory.save(layout)
    }
    if let mysqlPort {
      guard let changed = layout.with(mysqlPort: mysqlPort) else {
        throw ValidationError(
          "The ports from --mysql-port \(mysqlPort) on overlap with others, or are not between 1 and 65535.")
      }
      layout = changed
      try directory.save(layout)
    } else if isNew, let changed = layout.with(mysqlPort: layout.postgresPort + 3),
      (try? await checkPorts(changed)) != nil
    {
      // If the default ports are taken, the cluster starts without MySQL's protocol.
      layout = changed
      try directory.save(layout)
    }
    if let maxConnections {
      guard (1...100_000).contains(maxConnections) else {
        throw ValidationError("--max-connections must be between 1 and 100000.")
      }
      layout.maxConnections = maxConnections
      try directory.save(layout)
    }
    if let computeLoops {
      guard (1...NodeID.maximumLoops).contains(computeLoops) else {
        throw ValidationError("--compute-loops must be between 1 and \(NodeID.maximumLoops).")
      }
      layout.computeLoops = computeLoops
      try directory.save(layout)
    }
    if let failoverTimeoutMilliseconds {
      layout.failoverTimeoutMilliseconds = failoverTimeoutMilliseconds
      try directory.save(layout)
    }
    for process in layout.supervised {
      if let pid = directory.runningProcess(process.name) {
        throw ValidationError(
          "\(process.name) of \(directory.path) is still running (process \(pid)), without its supervisor. "
            + "Stop it: \(directory.command("quickstart stop"))")
      }
    }
    try await checkPorts(layout)
    try directory.createCertificates(layout)
  }

  private func existingOrNewLayout() throws -> ClusterLayout {
    if let layout = try directory.loadLayout() {
      for (option, asked, kept) in [
        ("--node-port", nodePort, layout.nodePort), ("--postgres-port", postgresPort, layout.postgresPort),
        ("--metrics-port", metricsPort, layout.metricsPort ?? 0),
      ] where asked != nil && asked != kept {
        throw ValidationError(
          "\(directory.path) was made with \(option) \(kept), and nodes know each other by their ports. "
            + "Omit \(option), choose another --data, or erase it with --fresh.")
      }
      return layout
    }

    let firstPort = nodePort ?? 6001
    let layout = ClusterLayout.standard(
      clusterID: ClusterLayout.empty().clusterID, host: "127.0.0.1", nodePort: firstPort,
      postgresPort: postgresPort ?? 5401,
      metricsPort: metricsPort ?? firstPort + 100)
    guard let highest = layout.ports.max(), highest <= 65535, layout.ports.allSatisfy({ $0 > 0 }) else {
      throw ValidationError(
        "Ports must lie between 1 and 65535; a quick start takes 13 from --node-port, 13 from --metrics-port (100 above "
          + "--node-port where it is not said) and 3 from --postgres-port.")
    }
    guard Set(layout.ports).count == layout.ports.count else {
      throw ValidationError(
        "--node-port (13 ports), --metrics-port (13 ports) and --postgres-port (3 ports) overlap; choose them further "
          + "apart.")
    }
    try directory.save(layout)
    return layout
  }

  @LoopActor
  private func checkPorts(_ layout: ClusterLayout) throws {
    for process in layout.supervised {
      for (port, option) in [
        (process.port, "--node-port"), (process.postgresPort, "--postgres-port"),
        (process.mysqlPort, "--mysql-port"), (process.metricsPort, "--metrics-port"),
      ] {
        guard let port else { continue }
        let host = [process.postgresPort, process.mysqlPort].contains(port) ? layout.clientHost : nil
        do {
          try TCPListener(host: host ?? process.host, port: port) { $0.close() }.close()
        } catch {
          throw ValidationError(
            "Cannot use port \(port) for \(process.name): \(error). End the program that listens there, "
              + "or choose other ports with \(option) and another --data.")
        }
      }
    }
  }

}
