import ArgumentParser
import CommandSupport
import Deployment
import EventLoop
import Logging
import Metrics
import Monitoring

/// `kunlog pod run`.
struct PodRun: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "run", abstract: "Run a node that finds its own identity, and founds or joins the cluster.",
    discussion: """
      Use the same command at every start, and start pods in any order. A pod with an empty volume replaces its \
      earlier node under a new identity. Meta and storage pods also listen on the port after that of --listen.
      """)

  enum Role: String, ExpressibleByArgument, CaseIterable { case meta, storage, compute, manager }

  @Argument(help: "The node's role.")
  var role: Role

  @OptionGroup var pod: PodOptions

  @Option(name: .long, help: "The pod's name.")
  var name: String

  @OptionGroup var place: PlaceOptions

  @Option(name: .long, parsing: .singleValue, help: "Another host name for the node's certificate; may be repeated.")
  var host: [String] = []

  @Option(name: .long, help: "For meta: a file with the first password of the superuser admin.")
  var passwordFile: String?

  @Option(name: .long, help: "For meta: the name of a new cluster.")
  var clusterName = "kunlog"

  @Option(
    name: .long,
    help: "For meta: advertised addresses of the storage pods. A cluster is founded only if all of them are empty too.")
  var witnesses: String?

  @Option(name: .long, help: "For storage: the number in the shard's name, from 1.")
  var shard: UInt16?

  @Option(name: .long, help: "For storage: advertised addresses of all pods of the shard: host:port,…")
  var replicas: String?

  @OptionGroup(title: "Observation") var monitoring: MonitoringOptions

  @Argument(parsing: .postTerminator, help: "Options for the role's own command, such as --postgres HOST:PORT.")
  var options: [String] = []

  private func kind() throws -> Pod.Kind {
    switch role {
    case .meta:
      guard let passwordFile, let witnesses else {
        throw ValidationError("A meta pod requires --password-file and --witnesses.")
      }
      _ = try peers(pod.metadata, option: "--metadata")
      let password = try PasswordText.parse(FileSystem.readText(passwordFile), from: passwordFile)
      return .meta(witnesses: try Endpoint.list(witnesses), clusterName: clusterName, password: password)
    case .storage:
      guard let shard, shard > 0, let replicas else {
        throw ValidationError("A storage pod requires --replicas, and a --shard above 0.")
      }
      return .storage(shard: UInt32(shard), peers: try peers(replicas, option: "--replicas"))
    case .compute: return .compute
    case .manager: return .manager
    }
  }

  private func peers(_ text: String, option: String) throws -> [Endpoint] {
    let (peers, own) = (try Endpoint.list(text), try place.advertised())
    guard peers.contains(own), Set(peers).count == peers.count else {
      throw ValidationError("\(option) must name each pod once, including this one: \(own).")
    }
    guard own.port < 65535 else { throw ValidationError("This pod needs the port after \(own.port) too.") }
    return peers
  }

  @LoopActor
  func run() async throws {
    let address = try place.advertised()
    guard !["0.0.0.0", "::"].contains(address.host) else {
      throw ValidationError("Other pods cannot connect to \(address). Add --advertise NAME:\(address.port).")
    }
    NodeLog(format: monitoring.logFormat, level: monitoring.logLevel, node: [("node", name), ("role", role.rawValue)])
      .install()
    let pod = try Pod(
      kind(), name: name, listen: place.listening(), address: address, hosts: host, credentials: pod.credentials())
    let logger = Logger(label: "pod")
    pod.onProgress = { logger.info("\($0)") }
    func words() -> [String] { [role.rawValue] + pod.options + place.words + monitoring.words + options }
    // A mistyped option must not change the cluster.
    _ = try command(words())
    try await enter(pod)
    try await command(words()).run(NodeLaunch(commandLine: [CommandLine.arguments[0]] + words(), pod: pod))
    await pod.leave()
  }

  private func command(_ words: [String]) throws -> any RoleCommand {
    let command: any ParsableCommand
    do { command = try CommandLineReader.command(words) } catch {
      throw ValidationError("In the options after '--': \(Kunlog.message(for: error))")
    }
    guard let command = command as? any RoleCommand else { throw ValidationError("See: kunlog \(role) --help") }
    return command
  }

  /// Answers probes and signals while the pod waits for others.
  @LoopActor
  private func enter(_ pod: Pod) async throws {
    let source = MonitoringSource(
      metrics: {
        var set = MetricSet()
        set.addReadiness(false)
        return set
      }, unreadiness: { pod.unreadiness })
    let server = try monitoring.metricsPort.map {
      try MonitoringServer(host: monitoring.metricsHost, port: $0, source: source)
    }
    defer { server?.close() }
    try await NodeProcess.endingOnSignals { try await pod.enter() }
  }
}
