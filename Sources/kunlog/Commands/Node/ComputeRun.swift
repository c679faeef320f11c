import ArgumentParser
import CommandSupport
import ComputeNode
import Deployment
import EventLoop
import Metadata
import MetadataClient
import Metrics
import Monitoring
import SQLite

/// `kunlog compute [run]`: accepts clients, plans and runs their statements.
struct ComputeRun: RoleCommand {
  static let configuration = CommandConfiguration(
    commandName: "run", abstract: "Run a compute node, which accepts SQL clients and runs their queries.")

  @OptionGroup var node: NodeOptions

  @Option(name: .long, help: "Data directory, for the addresses of the meta nodes and for the access audit.")
  var data: String

  @Option(name: .long, help: "Addresses of meta nodes: host:port,host:port,…")
  var metadata: String

  @Option(name: .long, help: "Where PostgreSQL's clients connect: host:port.")
  var postgres: String

  @Option(name: .long, help: "Where MySQL's clients connect: host:port (default: the MySQL protocol is off).")
  var mysql: String?

  @Option(name: .long, help: "The connection limit; further clients are refused (SQLSTATE 53300).")
  var maxConnections = ComputeNodeConfiguration.standardSessions

  @Option(
    name: .long,
    help: "How many processes serve clients; each process uses one core (default: one process for each core).")
  var loops: Int?

  /// Which of them this process is.
  @Option(name: .long, help: .private)
  var loop = 0

  @OptionGroup var stopping: DrainOption

  @OptionGroup var memory: MemoryOption

  @Option(name: .long, help: "Who may log in from where, in the form of pg_hba.conf; it is read again when it changes.")
  var accessFile: String?

  @Option(name: .long, help: "The folder for the files of the access audit (default: audit, in the data directory).")
  var audit: String?

  func validate() throws {
    guard (1...100_000).contains(maxConnections) else {
      throw ValidationError("--max-connections must be between 1 and 100000.")
    }
    guard (1...NodeID.maximumLoops).contains(loops ?? 1), (0..<(loops ?? 1)).contains(loop) else {
      throw ValidationError("--loops must be between 1 and \(NodeID.maximumLoops).")
    }
    guard loops ?? 1 == 1 || NodeID(rawValue: node.nodeID).mayHaveLoops else {
      throw ValidationError("Several --loops need a --node-id of at most 12 digits.")
    }
  }

  func run(_ launch: NodeLaunch) async throws {
    memory.apply()
    if let problem = SQLiteVersion.problem { throw CommandFailure(description: problem) }
    let address = try node.place.advertised()
    let postgres = try Endpoint(postgres)
    // Clients may use TLS with the node's own certificate; they need not present one.
    var configuration = ComputeNodeConfiguration(
      nodeID: NodeID(rawValue: node.nodeID), name: node.name, clusterID: try node.cluster(), host: address.host,
      port: address.port, postgresHost: postgres.host, postgresPort: postgres.port,
      metadataEndpoints: try MetadataEndpoint.list(metadata), nodeTLS: node.tls,
      clientTLS: TLSConfiguration(certificateFile: node.certificate, keyFile: node.key))
    configuration.listenHost = try node.place.listening().host
    configuration.maximumSessions = maxConnections
    let count = loops ?? (configuration.nodeID.mayHaveLoops ? min(Cores.count, NodeID.maximumLoops) : 1)
    configuration.loops = LoopConfiguration(
      count: count, number: loop, commandLine: launch.commandLine + ["--loops", "\(count)", "--loop"])
    (configuration.accessFile, configuration.auditFolder) = (accessFile, audit ?? data + "/audit")
    configuration.mysql = try mysql.map(Endpoint.init).map { ($0.host, $0.port) }
    configuration.metadataEndpointsFile = data + "/meta-nodes"
    try? FileSystem.createDirectory(data)
    try await NodeProcess.run(node, launch, role: "compute") { [configuration, tls = node.tls] fail in
      let compute = ComputeNode(configuration)
      compute.onFailure = fail
      var role = NodeRole(
        server: compute.server, drain: { await compute.drain(seconds: Int(stopping.drainSeconds)) },
        start: {
          try await compute.start()
          if loop == 0 { ICUCheck.begin(tls: tls, image: { compute.metadata.image }, fail: fail) }
        }, stop: { await compute.stop() },
        failureCode: { compute.isRemoved ? removedExitCode : 1 },
        monitoring: MonitoringSource(metrics: { compute.metrics }, unreadiness: { compute.checkReadiness() }))
      role.monitoring.further = { await compute.metricsOfFurtherLoops() }
      guard loop > 0 else { return role }
      let process = ProcessMetrics()
      process.start()
      role.addedMetrics = {
        var set = process.collect()
        set.add(compute.metrics)
        return set.filter(ComputeNode.isAdditive)
      }
      return role
    }
  }
}
