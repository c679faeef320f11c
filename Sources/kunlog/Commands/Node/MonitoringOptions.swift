import ArgumentParser
import Backup
import CBuild
import Deployment
import EventLoop
import Logging
import Metadata
import Metrics
import Monitoring

/// Monitoring of a node: its log, and metrics over HTTP.
struct MonitoringOptions: ParsableArguments {
  @Option(
    name: .long,
    help: "Serve /metrics (Prometheus), /healthz and /readyz over plain HTTP on this port (default: off).")
  var metricsPort: Int?

  @Option(name: .long, help: "The address for --metrics-port. That port needs no authentication.")
  var metricsHost = "127.0.0.1"

  @Option(name: .long, help: "The log on standard error: text, or json (one object per line).")
  var logFormat = LogFormat.text

  @Option(
    name: .long, help: "The lowest severity to log: trace, debug, info, notice, warning, error or critical.")
  var logLevel = Logger.Level.info

  func validate() throws {
    if let metricsPort, !(0...65535).contains(metricsPort) {
      throw ValidationError("--metrics-port must be between 1 and 65535, or 0 to let the system choose.")
    }
  }

  /// These options, for another command.
  var words: [String] {
    ["--metrics-host", metricsHost, "--log-format", logFormat.rawValue, "--log-level", logLevel.rawValue]
      + (metricsPort.map { ["--metrics-port", "\($0)"] } ?? [])
  }

  /// Sets the format of all loggers in this process. Call before any of them is made.
  func installLog(_ node: NodeOptions, role: String) {
    NodeLog(
      format: logFormat, level: logLevel,
      node: [("node", node.name), ("node_id", "\(node.nodeID)"), ("role", role)]
    ).install()
  }

  /// Serves the metrics if a port was given.
  @LoopActor
  func serve(_ node: NodeOptions, role: String, _ source: MonitoringSource) throws -> MonitoringServer? {
    guard let metricsPort else { return nil }
    var own = MonitoringSource(
      metrics: {
        var set = await source.metrics()
        set.gauge(
          "kunlog_node_info", "Which node this process is; always 1.", 1, ("name", node.name),
          ("node_id", "\(node.nodeID)"), ("role", role), ("cluster_id", node.clusterID))
        set.gauge(
          "kunlog_build_info", "Which program this process runs; always 1.", 1, ("version", BuildInformation.version),
          ("configuration", BuildInformation.configuration), ("swift", BuildInformation.swift))
        set.addReadiness(source.unreadiness() == nil)
        return set
      }, unreadiness: source.unreadiness)
    (own.targets, own.further) = (source.targets, source.further)
    let server = try MonitoringServer(host: metricsHost, port: metricsPort, source: own)
    Logger(label: node.name).info("metrics at http://\(metricsHost):\(server.port)/metrics")
    return server
  }
}

extension MetricSet {
  mutating func addReadiness(_ isReady: Bool) {
    gauge("kunlog_ready", "Whether the node serves, as /readyz says.", isReady)
  }
}

/// Version and build of this program.
enum BuildInformation {
  /// The source's version.
  static let version = "0.1.0"
  /// Tells programs apart.
  static let name = "kunlog \(version) (commit \(String(cString: kunlog_commit())), \(configuration))"
  /// What `kunlog --version` prints.
  static var text: String {
    "\(name)\nformats: feature level \(FeatureLevel.current), directory \(ClusterLayout.currentFormat), backup \(Repository.format)"
      + (configuration == "release"
        ? "" : "\nThis is a quick build, which is several times slower. For full speed, build with tools/build.")
  }

  static var configuration: String {
    #if DEBUG
      "debug"
    #elseif QUICK
      "quick"
    #else
      "release"
    #endif
  }

  static var swift: String {
    #if compiler(>=6.4)
      "6.4 or later"
    #elseif compiler(>=6.3)
      "6.3"
    #else
      "before 6.3"
    #endif
  }
}

extension LogFormat: ExpressibleByArgument {}
extension Logger.Level: @retroactive ExpressibleByArgument {}
