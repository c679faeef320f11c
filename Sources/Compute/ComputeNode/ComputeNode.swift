import AccessControl
import AuditFiles
import Cancellation
import CatalogAccess
import ChangeStreams
import ClientConnections
import ClusterTransactions
import Definitions
import EventLoop
import Execution
import LocalSQL
import Logging
import Maintenance
import Metadata
import MetadataClient
import MySQLDefinitions
import MySQLSessions
import OperationsWire
import PostgresSessions
import PreparedStatements
import ProtocolOperations
import RPC
import SQLCatalog
import SQLParser
import SQLTypes
import SessionCore
import ShardClient
import SystemViews
import UtilityCommands

/// What a compute node needs to start. It keeps nothing on disk but the access audit.
package struct ComputeNodeConfiguration: Sendable {
  package var nodeID: NodeID
  package var name: String
  package var clusterID: ClusterID
  /// The host at which other nodes reach this one.
  package var host: String
  /// The host to listen on; nil: `host`.
  package var listenHost: String?
  /// The gRPC port; 0 lets the system choose.
  package var port: Int
  /// The host at which PostgreSQL clients reach this node.
  package var postgresHost: String
  /// 0 lets the system choose.
  package var postgresPort: Int
  /// Where MySQL's clients reach this node; nil: nowhere.
  package var mysql: (host: String, port: Int)?
  package var metadataEndpoints: [MetadataEndpoint]
  /// File that keeps the known meta nodes for the next start; nil keeps none.
  package var metadataEndpointsFile: String?
  /// This node's certificate, if nodes use TLS among themselves.
  package var nodeTLS: TLSConfiguration?
  /// The certificate for PostgreSQL clients; nil disables TLS for them.
  package var clientTLS: TLSConfiguration?
  /// Maximum number of concurrent sessions: `max_connections`.
  package var maximumSessions = Self.standardSessions
  /// The file with the rules for logins; nil: everybody may, with a password.
  package var accessFile: String?
  /// Where the access audit is written; nil: nowhere.
  package var auditFolder: String?
  package var batches = BatchSizes.standard
  package var loops = LoopConfiguration(count: 1, number: 0, commandLine: [])

  /// Default of `maximumSessions`.
  package static let standardSessions = SessionFactory.standardSessions

  package init(
    nodeID: NodeID, name: String, clusterID: ClusterID, host: String, port: Int, postgresHost: String,
    postgresPort: Int, metadataEndpoints: [MetadataEndpoint], nodeTLS: TLSConfiguration? = nil,
    clientTLS: TLSConfiguration? = nil
  ) {
    self.nodeID = nodeID
    self.name = name
    self.clusterID = clusterID
    self.host = host
    self.port = port
    self.postgresHost = postgresHost
    self.postgresPort = postgresPort
    self.metadataEndpoints = metadataEndpoints
    self.nodeTLS = nodeTLS
    self.clientTLS = clientTLS
  }
}

/// A compute node: serves clients from the metadata log and the shards. It learns everything from the log,
/// so a new node serves the whole catalog as soon as it has caught up.
@LoopActor
package final class ComputeNode {
  package let configuration: ComputeNodeConfiguration
  /// Called once when the node cannot go on; the process should then exit.
  package var onFailure: (@LoopActor (String) -> Void)?
  package let metadata: MetadataClient
  package let storage: StorageClient
  let local: SQLiteLocalEngine
  package let server: RPCServer
  private let factory: SessionFactory
  private let host: SessionHost
  package let services: ExecutionServices
  private let maintenance = NodeMaintenance()
  private let slots: ReplicationSlots
  /// nil if the node has only one.
  let loops: NodeLoops?
  private var isSettingLoops = false
  /// Calls the further loops, and keeps what each has last said of its metrics.
  let loopChannels: NodeChannels
  var loopMetrics: [NodeID: [UInt8]] = [:]
  private var mysqlPort = 0
  private let log = Logger(label: "compute")
  private(set) var listener: ClientListener?
  private(set) var isStopped = false
  /// Whether the node stopped because it was removed from the cluster. It cannot be started again.
  package private(set) var isRemoved = false
  private var housekeeping: LoopTimer?
  /// When this node first saw that it is to leave, in nanoseconds of `Loop.now`.
  private(set) var leavesSince: UInt64?
  private var wasServing = true
  let plans: PlanCache
  let coordinator: TransactionCoordinator
  let deadlocks: DeadlockDetector
  let counter: HoldingCounter

  package init(_ configuration: ComputeNodeConfiguration) {
    self.configuration = configuration
    loops = configuration.loops.count > 1 ? NodeLoops(configuration.loops) : nil
    loopChannels = NodeChannels(tls: configuration.nodeTLS)
    var following = MetadataClient.Configuration(
      endpoints: configuration.metadataEndpoints, tls: configuration.nodeTLS,
      principal: configuration.name, clusterID: configuration.clusterID)
    following.endpointsFile = configuration.metadataEndpointsFile
    (following.summaryReader, following.readsSecrets) = (.coordinator, true)
    metadata = MetadataClient(following)
    let metadata = self.metadata
    storage = StorageClient(clusterID: configuration.clusterID, tls: configuration.nodeTLS) { metadata.image }
    storage.imageIndex = { metadata.image.index }
    storage.commitClock.loops = loops
    // One thread per client, so that a sleeping statement blocks nobody.
    local = SQLiteLocalEngine(threads: configuration.maximumSessions)
    server = RPCServer(
      host: configuration.listenHost ?? configuration.host, port: configuration.port,
      tls: configuration.nodeTLS?.acceptingTokens)
    _ = AccessGuard.install(at: server, role: .compute, tls: configuration.nodeTLS) { metadata.image }
    host = SessionHost(
      metadata: MetadataClientAccess(metadata), shards: storage, local: local,
      definitions: CatalogDefinitions(), maintenance: maintenance, systemViews: LiveViews(), utilities: Utilities(),
      nodeID: configuration.nodeID.loop(configuration.loops.number))
    services = host.services
    (services.batches, services.auditTrail) = (configuration.batches, AuditTrail(configuration, metadata))
    slots = ReplicationSlots(services, client: metadata, tls: configuration.nodeTLS)
    host.slots = slots
    plans = services.planCache
    coordinator = services.coordinator
    deadlocks = services.deadlocks
    counter = services.counter
    factory = SessionFactory(host, dialect: .postgres, maximumSessions: configuration.maximumSessions)
  }

  /// The gRPC port; known once the node has started.
  package var port: Int { isFirstLoop ? server.port : metadata.image.nodes[configuration.nodeID]?.port ?? 0 }

  private var isFirstLoop: Bool { configuration.loops.number == 0 }

  private var connectionCount: Int { loops?.connectionCount ?? listener?.connectionCount ?? 0 }

  /// The PostgreSQL port; 0 until clients are served.
  package var postgresPort: Int { listener?.port ?? 0 }

  /// Number of client sessions.
  package var sessionCount: Int { listener?.sessionCount ?? 0 }

  /// Returns once clients are served: the node has read the catalog and the log has its address. Waits while the
  /// metadata log cannot be reached.
  package func start() async throws {
    if let reason = SQLParser.mismatch() { throw SQLError(.internalError, reason) }
    server.health.set("", .notServing)
    let gate = try configuration.accessFile.map { try LoginGate(file: $0) { [metadata] in metadata.image } }
    host.activity.counters = { [weak self] in self?.listener?.status ?? [:] }
    host.activity.serve(on: server, tls: configuration.nodeTLS)
    services.loop.peers.serve(on: server, tls: configuration.nodeTLS)
    services.loop.olderPeers.serve(on: server, tls: configuration.nodeTLS)
    server.handle(OperationMethods.admitImport) { [self] request, _ in try await admit(request) }
    server.handle(OperationMethods.verifyIndex) { [maintenance] request, _ in
      await maintenance.globalIndexes.verify(request)
    }
    try startServer()
    metadata.observe(withOutcomes: false) { [weak self] change in
      self?.storage.meetTargets()
      self?.maintenance.globalIndexes.follow(change.record?.events)
      self?.followLog()
    }
    metadata.onOutdated = { [weak self] reason in self?.onFailure?(reason) }
    metadata.start()
    await metadata.ready()
    if let reason = metadata.outdated { throw MetadataError.outdated(reason) }
    // While a cluster is being set up, the log has no cluster yet, and no role that could log in.
    while metadata.image.clusterID == nil, !isStopped { try await loopSleep(milliseconds: 20) }
    guard !isStopped else { return }
    // The first loop has just recorded the node's address and its loops.
    if !isFirstLoop { try await metadata.catchUp() }
    coordinator.abandonLeftovers(of: services.nodeID)
    services.auditTrail?.recover()
    // One that was leaving when it stopped may have given its ports to a successor.
    if metadata.image.nodes[configuration.nodeID]?.drainSeconds == nil {
      services.loop.membership.open(log: metadata, shards: storage)
      await services.loop.olderPeers.join(host: configuration.host, port: port, loop: configuration.loops.number)
      listener = try await listen(gate)
      if isFirstLoop { try await register() }
      await services.loop.membership.join()
      if isFirstLoop { await startLoops() }
    }
    slots.releaseFormerSlots()
    do {
      try await services.dropFormerTemporaryObjects()
    } catch {
      log.warning("temporary tables of earlier sessions stay until the next start: \(error.message)")
    }
    guard !isStopped else { return }
    server.health.set("", .serving)
    server.health.set(Self.startedService, .serving)
    maintenance.statistics.start(host, dialect: .postgres)
    if isFirstLoop { maintenance.globalIndexes.start(host, dialect: .postgres) }
    loops?.setServing(listener != nil)
    keepHouse(everyMilliseconds: Self.housekeepingMilliseconds)
    followLog()
    guard isFirstLoop else { return }
    log.info("compute node \(configuration.nodeID) serves PostgreSQL on \(configuration.postgresHost):\(postgresPort)")
  }

  private func startServer() throws {
    guard configuration.loops.count > 1 else { return try server.start() }
    guard let loops else {
      throw SQLError(.outOfMemory, "the loops of the node cannot share memory", hint: "Use --loops 1.")
    }
    loops.cancel = { [self] in await host.activity.cancelAtOtherLoops($0, key: $1) }
    guard !isFirstLoop else { return try server.start { loops.handOver(peer: $0, to: $1) } }
    try server.start(listens: false)
    loops.receive(peer: server.adopt) { [weak self] connection, number in
      if let listener = self?.listener {
        listener.adopt(connection, protocolNumber: number)
      } else {
        connection.abort()
      }
    }
  }

  /// How long the start waits for further loops. Clients that come before them stay with the first.
  private static let loopsNanoseconds: UInt64 = 3_000_000_000

  /// Records how many loops the node has, and starts the further ones. Older nodes would not know them, so below their feature
  /// level the node has one.
  private func startLoops() async {
    let count = metadata.image.featureLevel >= FeatureLevel.loops ? configuration.loops.count : 1
    guard !isSettingLoops, leavesSince == nil, let node = metadata.image.nodes[configuration.nodeID] else { return }
    isSettingLoops = true
    defer { isSettingLoops = false }
    if node.loopCount != count {
      do { _ = try await metadata.append([.node(.setLoops(node.id, count: count))]) } catch {
        log.warning("cannot record the loops of this node, and tries again: \(error)")
        try? await loopSleep(milliseconds: 5000)
        return
      }
    }
    guard let loops, count > 1, !loops.hasStarted else { return }
    loops.startOthers()
    let deadline = Loop.now + Self.loopsNanoseconds
    while !loops.areServing, Loop.now < deadline, !isStopped { try? await loopSleep(milliseconds: 5) }
  }

  private func keepHouse(everyMilliseconds interval: Int) {
    housekeeping?.cancel()
    housekeeping = LoopTimer(everyMilliseconds: interval) { [weak self] in
      guard let self else { return }
      lookForDeparture()
      services.failLeftSchemaChanges()
      tellHealth()
      if isFirstLoop, listener != nil { LoopActor.start { await self.startLoops() } }
    }
  }

  private func followLog() {
    guard housekeeping?.isActive == true else { return }
    if isFirstLoop { maintenance.adjustViewKeepers(host, dialect: .postgres) }
    lookForDeparture()
  }

  /// How long a successor waits for the ports of the node that it replaces.
  private static let successionNanoseconds: UInt64 = 10_000_000_000

  private func listen(_ gate: LoginGate?) async throws -> ClientListener {
    let isSuccessor = metadata.image.nodes.values.contains {
      $0.id != configuration.nodeID && $0.host == configuration.host && $0.postgresPort == configuration.postgresPort
    }
    if isSuccessor { server.health.set(Self.startedService, .serving) }
    let deadline = Loop.now + Self.successionNanoseconds
    func patiently<Value>(_ attempt: () throws -> Value) async throws -> Value {
      while true {
        do { return try attempt() } catch  where isSuccessor && Loop.now < deadline {
          try await loopSleep(milliseconds: 1)
        }
      }
    }
    let listener = try await patiently { try ClientListener(configuration: listenerConfiguration, factory: factory) }
    if let gate { listener.gate = gate }
    if let (host, port) = configuration.mysql {
      mysqlPort = try await patiently {
        try listener.listenForMySQL(host: host, port: port, factory: factory) { MySQLSessionDefinitions() }
      }
    }
    return listener
  }

  private func admit(_ request: Kunlog_Operations_V1_ImportAdmission) async throws -> Kunlog_Operations_V1_ImportLogin {
    guard postgresPort > 0, leavesSince == nil else { throw RPCError(.unavailable, "this node takes no clients") }
    func reachable(_ host: String) -> String { ["0.0.0.0", "::"].contains(host) ? configuration.host : host }
    var login = try await ImportLogins.admit(request, metadata) {
      await host.activity.all(for: nil).flatMap(\.activity.sessions).map(\.user)
    }
    (login.postgresHost, login.postgresPort) = (reachable(configuration.postgresHost), UInt32(postgresPort))
    (login.mysqlHost, login.mysqlPort) = (reachable(configuration.mysql?.host ?? ""), UInt32(mysqlPort))
    return login
  }

  /// Keeps gRPC's health service in step with `/readyz`.
  private func tellHealth() {
    let isServing = unreadiness == nil
    guard !isStopped, isServing != wasServing else { return }
    wasServing = isServing
    loops?.setServing(isServing)
    server.health.set("", isServing ? .serving : .notServing)
    if let unreadiness, leavesSince == nil {
      log.error("compute node \(configuration.nodeID) cannot answer: \(unreadiness)")
    }
  }

  private static let housekeepingMilliseconds = 500
  /// How often a node that leaves checks whether its sessions have ended.
  private static let departureMilliseconds = 100

  /// A node that must leave accepts no new clients. It stops when all sessions have ended or their grace period is
  /// over.
  private func lookForDeparture() {
    let image = metadata.image
    let isOut = image.removedNodes.contains(configuration.nodeID)
    guard !isStopped, isOut || image.nodes[configuration.nodeID]?.drainSeconds != nil else { return }
    let since = leavesSince ?? Loop.now
    if leavesSince == nil {
      leavesSince = since
      loops?.isLeaving = true
      keepHouse(everyMilliseconds: Self.departureMilliseconds)
      server.health.set("", .notServing)
      server.health.set(Self.startedService, .notServing)
      listener?.stopAccepting()
      log.notice("compute node \(configuration.nodeID) is to leave: it takes no new sessions")
    }
    // A later command may have changed the grace period.
    let grace = UInt64(image.nodes[configuration.nodeID]?.drainSeconds ?? 0) * 1_000_000_000
    // The first loop ends the others.
    guard isFirstLoop, isOut || connectionCount == 0 || Loop.now - since >= grace else { return }
    housekeeping?.cancel()
    isRemoved = true
    onFailure?(
      "node \(configuration.nodeID) was taken out of the cluster; its last \(connectionCount) sessions end"
    )
  }

  private var listenerConfiguration: ClientListener.Configuration {
    var result = ClientListener.Configuration(
      host: configuration.postgresHost, port: configuration.postgresPort, tls: configuration.clientTLS)
    result.maximumSessions = configuration.maximumSessions
    (result.nodeNumber, result.sharing) = (services.nodeID.rawValue, loops)
    return result
  }

  /// Registers the node's address in the log. Retries until it succeeds, because the log may have no leader for a
  /// while.
  private func register() async throws {
    let node = NodeDefinition(
      id: configuration.nodeID, role: .compute, name: configuration.name, host: configuration.host, port: port,
      postgresPort: postgresPort)
    while !isStopped {
      do {
        _ = try await metadata.append([.registerNode(node)])
        return
      } catch {
        switch error {
        case .rejected, .refused, .stopped: throw error
        default: log.warning("cannot register with the metadata log: \(error)")
        }
      }
      try await loopSleep(milliseconds: 500)
    }
  }

  /// Takes no new clients, and after a moment ends each session when it is between transactions. Returns when none is left,
  /// or the time is over.
  package func drain(seconds: Int) async {
    let since = Loop.now
    leavesSince = since
    tellHealth()
    loops?.drainOthers()
    func awaitDepartures(milliseconds: Int) async {
      while connectionCount > 0, Loop.now - since < UInt64(milliseconds) * 1_000_000 {
        try? await loopSleep(milliseconds: 10)
      }
    }
    // Clients that connect for each request are gone in a moment, and would not repeat one that is cut off.
    listener?.stopAccepting()
    await awaitDepartures(milliseconds: min(2000, seconds * 500))
    listener?.drain()
    await awaitDepartures(milliseconds: seconds * 1000)
  }

  /// Ends all sessions, then stops everything else.
  package func stop(graceMilliseconds: Int = 1000) async {
    guard !isStopped else { return }
    isStopped = true
    housekeeping?.cancel()
    server.health.set("", .notServing)
    loops?.setServing(false)
    listener?.close()
    await loops?.stopOthers(graceMilliseconds: 3 * graceMilliseconds)
    maintenance.stop()
    let deadline = Loop.now + UInt64(max(0, graceMilliseconds)) * 1_000_000
    while let listener, listener.connectionCount > 0, Loop.now < deadline {
      try? await loopSleep(milliseconds: 10)
    }
    await services.auditTrail?.close()
    await services.loop.membership.leave()
    await server.shutdown(graceMilliseconds: graceMilliseconds)
    host.activity.close()
    services.loop.tableLocks.close()
    services.loop.peers.close()
    services.loop.olderPeers.close()
    slots.close()
    loopChannels.close()
    storage.close()
    metadata.stop()
    local.shutdown()
  }
}
