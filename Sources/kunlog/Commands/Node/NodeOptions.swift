import ArgumentParser
import CommandSupport
import Deployment
import EventLoop
import Glibc
import Logging
import Metadata
import Metrics
import Monitoring
import OperationsWire
import ProtocolOperations
import RPC
import Reports

/// Options common to all nodes.
struct NodeOptions: ParsableArguments {
  @OptionGroup var file: ConfigurationOption

  @Option(
    name: .long, help: "This node's number. No other node of the cluster, even a removed one, may have had this number."
  )
  var nodeID: UInt64

  @Option(name: .long, help: "This node's display name.")
  var name: String

  @Option(name: .long, help: "The cluster's identity: 32 hexadecimal digits.")
  var clusterID: String

  @OptionGroup var place: PlaceOptions

  @Option(name: .long, help: "This node's certificate (PEM).")
  var certificate: String

  @Option(name: .long, help: "Private key of the certificate (PEM).")
  var key: String

  @Option(name: .long, help: "The cluster's CA certificate (PEM).")
  var authority: String

  @Flag(
    name: .long,
    help: """
      Declare that this meta or storage node has run before. The node then refuses to start if its data directory is \
      empty.
      """
  )
  var existing = false

  @Option(
    name: .long,
    help: "Exit when the parent process with this ID exits, so that the node does not outlive its supervisor.")
  var parent: Int32?

  @OptionGroup(title: "Observation") var monitoring: MonitoringOptions

  func cluster() throws -> ClusterID {
    guard let id = ClusterID(hexadecimal: clusterID) else {
      throw ValidationError("--cluster-id '\(clusterID)' is not 32 hexadecimal digits.")
    }
    return id
  }

  var tls: TLSConfiguration {
    TLSConfiguration.node(certificateFile: certificate, keyFile: key, authorityFile: authority)
  }
}

/// For the roles that have transactions.
struct DrainOption: ParsableArguments {
  @Option(name: .long, help: "After SIGTERM, open transactions have this many seconds to end.")
  var drainSeconds: UInt16 = 10
}

/// A command that runs a node, and has a log of its own.
protocol RoleCommand: AsyncParsableCommand, Sendable {
  func run(_ launch: NodeLaunch) async throws
}

extension RoleCommand {
  func run() async throws { try await run(NodeLaunch(commandLine: CommandLine.arguments)) }
}

/// How a node was started.
struct NodeLaunch {
  /// Starts the same node again.
  var commandLine: [String]
  var pod: Pod?
}

/// A role of this process, ready to start.
@LoopActor
struct NodeRole {
  var server: RPCServer
  /// Before the stop, after SIGTERM: lets clients and leadership move away.
  var drain: @LoopActor () async -> Void = {}
  var start: @LoopActor () async throws -> Void
  var stop: @LoopActor () async -> Void
  /// The process's exit code if the role ends by itself.
  var failureCode: @LoopActor () -> Int32 = { 1 }
  /// Data for monitoring.
  var monitoring: MonitoringSource
  /// For a further loop of a compute node: what the first one adds to the metrics that it serves.
  var addedMetrics: (@LoopActor () -> MetricSet)?
  /// The first loop of its node serves the monitoring and watches the parent process.
  var isFurtherLoop: Bool { addedMetrics != nil }
}

/// Runs one role until SIGTERM, SIGINT, its own failure or the supervisor's death.
@LoopActor
final class NodeProcess {
  private let logger: Logger
  private var waiter: CheckedContinuation<Void, Never>?
  private var failure: String?
  private var isAsked = false
  private var drains = false
  private var isStarted = false

  private init(_ name: String) { logger = Logger(label: name) }

  /// Starts the role; returns once it has stopped.
  /// - Parameter make: builds the role; it may call the given closure with a reason when it cannot continue.
  /// - Throws: `ExitCode` if it cannot start (1) or fails (the role's code), after logging the reason.
  static func run(
    _ node: NodeOptions, _ launch: NodeLaunch, role name: String,
    make: @LoopActor (_ fail: @escaping @LoopActor (String) -> Void) throws -> NodeRole
  ) async throws {
    if launch.pod == nil { node.monitoring.installLog(node, role: name) }
    let process = NodeProcess(node.name)
    var failureCode: Int32 = 1
    do {
      let role = try make { reason in process.end(failure: reason) }
      var source = role.monitoring
      source.unreadiness = { role.monitoring.unreadiness() ?? launch.pod?.unreadiness }
      // Started before the role, so that monitoring shows a role that is waiting.
      let monitoring = role.isFurtherLoop ? nil : try node.monitoring.serve(node, role: name, source)
      defer { monitoring?.close() }
      let host =
        ["0.0.0.0", "::"].contains(node.monitoring.metricsHost)
        ? try node.place.advertised().host : node.monitoring.metricsHost
      role.server.addDescriptors(ProtocolOperationsDescriptors.fileDescriptorSet)
      let usage = ProcessMetrics()
      role.server.handle(OperationMethods.describe) { request, _ in
        let metrics = request.withStatements ? await role.monitoring.metrics() : nil
        let load = request.withLoad ? NodeLoad([await role.monitoring.metrics(), usage.collect()]) : nil
        return .with {
          if let metrics { $0.addStatements(from: metrics) }
          if let load { $0.load = load }
          if request.withMetrics, let added = role.addedMetrics?() { $0.metrics = .init(PrometheusText.render(added)) }
          ($0.version, $0.timeMicroseconds) = (BuildInformation.name, Loop.wallClockMicroseconds())
          $0.zone = node.place.zone ?? ""
          $0.metricsAddress = monitoring.map { "\(host):\($0.port)" } ?? ""
        }
      }
      // Starting may take long, waiting for space or for other nodes.
      let watch = process.watch(parent: role.isFurtherLoop ? nil : node.parent)
      defer { watch?.cancel() }
      try await endingOnSignals(role.start)
      process.isStarted = true
      process.logger.info("ready")
      let settling = Task { @LoopActor in try await launch.pod?.settle() }
      // The first loop sends SIGINT after SIGTERM. That must not kill a further loop before it has retired its epoch.
      let secondSignal = role.isFurtherLoop ? SignalHandler(SIGINT) {} : nil
      defer { secondSignal?.cancel() }
      await process.untilEnd()
      settling.cancel()
      if let failure = process.failure {
        process.logger.critical("ends: \(failure)")
      } else {
        process.logger.info("stopping")
      }
      if process.drains { await role.drain() }
      // A role that hangs while stopping must not keep the process alive.
      let limit = LoopTimer(afterMilliseconds: 10_000) { _exit(1) }
      await role.stop()
      limit.cancel()
      failureCode = role.failureCode()
    } catch {
      process.logger.critical("cannot start: \(error)")
      throw ExitCode(1)
    }
    if process.failure != nil { throw ExitCode(failureCode) }
  }

  /// The first process of a container ignores signals that it does not handle.
  static func endingOnSignals<Value>(_ body: @LoopActor () async throws -> Value) async rethrows -> Value {
    let handlers = getpid() == 1 ? [SIGTERM, SIGINT].map { SignalHandler($0) { _exit(0) } } : []
    defer { for handler in handlers { handler.cancel() } }
    return try await body()
  }

  private func end(failure: String?) {
    if self.failure == nil { self.failure = failure }
    if !isStarted {
      // What it waits for will never happen.
      logger.critical("cannot start: \(failure ?? "the supervisor has ended")")
      _exit(1)
    }
    isAsked = true
    waiter?.resume()
    waiter = nil
  }

  private func watch(parent: Int32?) -> LoopTimer? {
    parent.map { parent in
      LoopTimer(everyMilliseconds: 500) { if getppid() != parent { self.end(failure: nil) } }
    }
  }

  private func untilEnd() async {
    let handlers = [SIGTERM, SIGINT].map { signal in
      SignalHandler(signal) {
        self.drains = signal == SIGTERM
        self.end(failure: nil)
      }
    }
    if !isAsked { await withCheckedContinuation { waiter = $0 } }
    for handler in handlers { handler.cancel() }
  }
}
