import AccessControl
import EventLoop
import Imports
import Logging
import Metadata
import MetadataClient
import Metrics
import OperationsWire
import ProtocolOperations
import RPC

/// Start-up parameters of a manager process.
package struct ManagerNodeConfiguration: Sendable {
  package var nodeID: NodeID
  package var clusterID: ClusterID
  package var host: String
  /// The gRPC port; 0: any free port.
  package var port: Int
  package var metadata: [MetadataEndpoint]
  package var tls: TLSConfiguration?
  /// Interval between health probes of each node.
  package var probeIntervalMilliseconds = 1000
  /// Starts replacements for failed storage nodes; nil: none are started.
  package var starter: ReplicaStarter?
  package init(
    nodeID: NodeID, clusterID: ClusterID, host: String, port: Int, metadata: [MetadataEndpoint],
    tls: TLSConfiguration? = nil
  ) {
    self.nodeID = nodeID
    self.clusterID = clusterID
    self.host = host
    self.port = port
    self.metadata = metadata
    self.tls = tls
  }
}

/// A manager: follows the metadata log, monitors every node in it, and lets the log forget finished transactions. One
/// manager at a time, the acting one, drives migrations. It holds no state that the log does not.
@LoopActor
package final class ManagerNode {
  /// Called once if the node cannot continue; the process should end.
  package var onFailure: (@LoopActor (String) -> Void)?

  private let configuration: ManagerNodeConfiguration
  private let client: MetadataClient
  package let server: RPCServer
  private let logger: Logger
  private var channels: [NodeID: RPCChannel] = [:]
  private var isServing: [NodeID: Bool] = [:]
  private var timer: LoopTimer?
  private var isProbing = false
  private var probes: UInt64 = 0
  private var resolver: TransactionResolver!
  private let election: ManagerElection
  private var migrations: MigrationRunner!
  private var rebalancer: Rebalancer!
  private let mirrors: MirrorKeeper
  private lazy var automaticMirrors = AutomaticMirrorKeeper(client: client) { [self] in channel(to: $0) }
  private lazy var primaries = PrimaryElections(client: client) { [self] in channel(to: $0) }
  private let imports: ImportRunner
  private var keeper: ReplicaKeeper!
  private var verification: BackgroundVerification!
  private var isKeeping = false
  private var electionTimer: LoopTimer?
  private var isElecting = false

  package init(_ configuration: ManagerNodeConfiguration) {
    self.configuration = configuration
    client = MetadataClient(
      MetadataClient.Configuration(
        endpoints: configuration.metadata, tls: configuration.tls, principal: "manager \(configuration.nodeID)",
        clusterID: configuration.clusterID))
    server = RPCServer(
      host: configuration.host, port: configuration.port, tls: configuration.tls?.acceptingTokens)
    _ = AccessGuard.install(at: server, role: .manager, tls: configuration.tls) { [client] in client.image }
    logger = Logger(label: "manager")
    mirrors = MirrorKeeper(client: client)
    imports = ImportRunner(client: client, tls: configuration.tls)
    election = ManagerElection(nodeID: configuration.nodeID, client: client)
    migrations = MigrationRunner(client: client) { [self] in channel(to: $0) }
    rebalancer = Rebalancer(client: client, tls: configuration.tls) { [self] in channel(to: $0) }
    keeper = ReplicaKeeper(client: client, tls: configuration.tls, starter: configuration.starter) {
      [self] in channel(to: $0)
    }
    verification = BackgroundVerification(client: client, tls: configuration.tls) { [self] in channel(to: $0) }
    election.onChange = { [weak self] epoch in
      self?.migrations.act(in: epoch)
      self?.imports.act(in: epoch)
      self?.primaries.epoch = epoch
    }
    resolver = TransactionResolver(
      client: client,
      isServing: { [self] in
        ComputeLoops(client.image)[$0] == nil ? nil : isServing[ComputeLoops(client.image).owner(of: $0)]
      }
    ) {
      [self] in channel(to: $0)
    }
  }

  /// Starts the health service and the monitoring.
  package func start() async throws {
    server.handle(OperationMethods.hiddenValues) { [imports] request, _ in
      let values = imports.hiddenValues[request.importName] ?? []
      return .with { $0.values = values }
    }
    try server.start()
    client.onOutdated = { [weak self] reason in self?.onFailure?(reason) }
    client.start()
    primaries.start()
    electionTimer = LoopTimer(everyMilliseconds: Self.electionMilliseconds) { [weak self] in
      guard let self, !self.isElecting, self.election.epoch == nil else { return }
      self.isElecting = true
      LoopActor.start {
        await self.election.run { self.isServing[$0] }
        self.isElecting = false
      }
    }
    timer = LoopTimer(everyMilliseconds: configuration.probeIntervalMilliseconds) { [weak self] in
      guard let self, !self.isProbing else { return }
      self.isProbing = true
      LoopActor.start {
        await self.probeAll()
        await self.resolver.resolve()
        if let epoch = self.election.epoch {
          await self.mirrors.run(epoch)
          await self.automaticMirrors.run(epoch)
          await self.rebalancer.run(epoch)
        }
        self.isProbing = false
      }
      self.keep()
      if self.election.epoch != nil { self.verification.tick() } else { self.verification.stop() }
    }
  }

  /// Runs separately, since its requests may take a while.
  private func keep() {
    guard let epoch = election.epoch, !isKeeping else { return }
    isKeeping = true
    LoopActor.start {
      await self.keeper.run(epoch, own: self.configuration.nodeID)
      self.isKeeping = false
    }
  }

  /// Interval between checks for an acting manager.
  private static let electionMilliseconds = 250

  package func stop() async {
    timer?.cancel()
    electionTimer?.cancel()
    migrations.stop()
    imports.stop()
    primaries.stop()
    keeper.stop()
    rebalancer.stop()
    verification.stop()
    await election.resign()
    client.stop()
    for channel in channels.values { channel.close() }
    await server.shutdown(graceMilliseconds: 500)
  }

  /// Metrics of this manager.
  package var metrics: MetricSet {
    var set = MetricSet()
    let nodes = client.image.nodes.values.filter { $0.id != configuration.nodeID }.sorted { $0.id < $1.id }
    let down = nodes.count { isServing[$0.id] == false }
    set.gauge("kunlog_manager_nodes", "Nodes that the metadata log names and this manager watches.", nodes.count)
    set.gauge("kunlog_manager_nodes_down", "Watched nodes that did not answer their health check.", down)
    for node in nodes {
      guard let serves = isServing[node.id] else { continue }
      set.gauge(
        "kunlog_manager_node_up", "Whether a watched node answered its health check.", serves, ("node", node.name),
        ("node_id", "\(node.id)"), ("node_role", "\(node.role)"))
    }
    set.gauge(
      "kunlog_manager_open_decisions",
      "Decisions on transactions that a shard may still have to carry out.",
      client.image.transactions.open.count)
    set.counter(
      "kunlog_manager_resolved_transactions_total", "Transactions that this manager resolved for their coordinators.",
      resolver.resolvedCount)
    set.gauge("kunlog_manager_is_acting", "Whether this manager acts, as the metadata log says.", election.epoch != nil)
    migrations.addMetrics(to: &set)
    imports.addMetrics(to: &set)
    rebalancer.addMetrics(to: &set)
    keeper.addMetrics(to: &set)
    primaries.addMetrics(to: &set)
    verification.addMetrics(to: &set)
    set.counter("kunlog_manager_probes_total", "Health checks of all nodes by this manager.", probes)
    set.add(client.metrics)
    set.add(server.metrics)
    return set
  }

  /// Why this manager cannot do its work; nil if it can.
  package var unreadiness: String? {
    guard client.isReady else { return "the metadata log has not been read yet" }
    let seconds = client.silenceMilliseconds / 1000
    return seconds < 5 ? nil : "it has not heard from the meta leader of its cluster for \(seconds) s"
  }

  private func channel(to node: NodeDefinition) -> RPCChannel {
    let channel = channels[node.id] ?? RPCChannel(host: node.host, port: node.port, tls: configuration.tls)
    channels[node.id] = channel
    return channel
  }

  /// Probes each node once and logs changes.
  private func probeAll() async {
    probes &+= 1
    let nodes = client.image.nodes.values.filter { $0.id != configuration.nodeID }.sorted { $0.id < $1.id }
    for (id, channel) in channels
    where !nodes.contains(where: { $0.id == id && $0.host == channel.host && $0.port == channel.port }) {
      channel.close()
      channels[id] = nil
    }
    let probes = nodes.map { node in
      let channel = channel(to: node)
      return LoopActor.start { [configuration] in
        try? await RPCHealth.isServing(
          channel, timeoutMilliseconds: RoundTrip.extend(configuration.probeIntervalMilliseconds))
      }
    }
    for (node, probe) in zip(nodes, probes) {
      let answer = await probe.value
      let serves = answer == true
      // A mark fences a compute node. One that answers may only be draining or busy, and its sessions go on.
      keeper.heard(node.id, node.role == .compute ? answer != nil : serves)
      guard isServing[node.id] != serves else { continue }
      isServing[node.id] = serves
      logger.log(
        level: serves ? .notice : .warning, "\(node.name) \(serves ? "serves" : "does not answer")",
        metadata: [
          "watched": "\(node.name)", "watched_id": .stringConvertible(node.id.rawValue),
          "watched_role": "\(node.role)",
        ])
    }
  }
}
