import AccessControl
import EventLoop
import Logging
import Metadata
import ProtocolStorage
import RPC
import Replica
import ReplicationGroup
import SQLTypes
import StorageEngine
import StorageWire

/// A replica of a shard, with its log, its tablets and the service for compute nodes.
@LoopActor
package final class StorageNode {
  package let configuration: StorageNodeConfiguration
  package let engine: any StorageEngine
  private let feed: any MetadataFeed
  package let server: RPCServer
  private let logger: Logger
  private var directoryLock: DirectoryLock?
  private var machine: ShardStateMachine?
  package private(set) var replica: Replica<ShardStateMachine>?
  private(set) var service: StorageService?
  /// Called once if the replica cannot go on, for instance because its disk has failed. The process should end.
  package var onFailure: (@LoopActor (String) -> Void)?
  /// Adds to the answers of `Status`. Set it before the start.
  package var completeStatus: (@LoopActor (inout Kunlog_Storage_V1_StatusResponse) -> Void)?
  private var members: ShardMembers?
  private var shadows: ShadowKeeper?
  private(set) var space: SpaceKeeper?
  private(set) var repair: TabletRepair?
  /// Whether its engine waits for disk space.
  private(set) var isWaitingForSpace = false
  /// Whether the node has stopped because it, or its shard, was removed from the cluster.
  package private(set) var isRemoved = false

  /// - Parameters:
  ///   - engine: the engine, not yet opened.
  ///   - feed: the metadata. The caller starts it.
  package init(_ configuration: StorageNodeConfiguration, engine: any StorageEngine, feed: any MetadataFeed) {
    self.configuration = configuration
    self.engine = engine
    self.feed = feed
    server = RPCServer(
      host: configuration.listenHost ?? configuration.host, port: configuration.port,
      tls: configuration.tls?.acceptingTokens, options: .forRows)
    _ = AccessGuard.install(at: server, role: .storage, tls: configuration.tls) { feed.image }
    var logger = Logger(label: "storage")
    logger[metadataKey: "shard"] = "\(configuration.shardID)"
    logger[metadataKey: "node"] = "\(configuration.nodeID)"
    self.logger = logger
  }

  /// The port it listens on, once started.
  package var port: Int { server.port }

  /// Whether it leads its shard and is ready to serve.
  package var isLeader: Bool { machine?.isLeader ?? false }

  /// Opens the log and the tablets and begins to serve. Throws if the directory is in use, unreadable, or belongs to
  /// another cluster, shard or node.
  package func start() async throws(StorageNodeError) { try await withMachine(joinRaftGroup) }

  /// The same on another log than Raft's. Its owner stops it before this node.
  package func start(on makeLog: (ShardStateMachine) -> any ShardLog) async throws(StorageNodeError) {
    try await withMachine { machine in
      _ = assemble(machine, makeLog(machine), fullsync: nil)
      // Only a Raft group keeps files that could be compacted.
      server.handle(StorageMethods.vacuum) { _, _ in Kunlog_Storage_V1_VacuumResponse() }
      try server.start()
    }
  }

  private func withMachine(_ serve: (ShardStateMachine) async throws -> Void) async throws(StorageNodeError) {
    engine.onFull = { [weak self] in self?.spaceChanged($0) }
    engine.onSetAside = { [logger] in
      logger.critical("tablet \($0) is set aside: logged changes conflict with its rows. Run kunlog table recover")
    }
    do {
      try FileSystem.createDirectory(configuration.dataDirectory)
      directoryLock = try DirectoryLock(configuration.dataDirectory)
      let opened = try await engine.open()
      try await serve(
        ShardStateMachine(engine: engine, opened: opened, nodeID: configuration.nodeID.rawValue, logger: logger))
    } catch {
      directoryLock = nil
      throw StorageNodeError("\(error)")
    }
  }

  /// Makes the parts that are the same on any log.
  private func assemble(_ machine: ShardStateMachine, _ log: any ShardLog, fullsync: FullsyncGate?)
    -> (StorageService, ShadowKeeper)
  {
    let reconciler = SchemaReconciler(
      feed: feed, machine: machine, shardID: configuration.shardID, logger: logger,
      propose: { (payload) async throws(ReplicaError) in try await log.propose(payload) })
    let service = StorageService(
      configuration: configuration, feed: feed, machine: machine, replica: log, fullsync: fullsync,
      reconciler: reconciler, logger: logger)
    let shadows = ShadowKeeper(
      feed: feed, machine: machine, reconciler: reconciler, shardID: configuration.shardID, logger: logger,
      propose: { (payload) async throws(ReplicaError) in try await log.propose(payload) })
    service.moves.target.shadows = shadows
    machine.onLeadership = { [weak self] isLeader in
      if isLeader { self?.members?.record() }
      reconciler.leadershipChanged(isLeader)
      shadows.leadershipChanged()
      service.leadershipChanged(isLeader)
      self?.server.health.set(StorageMethods.service, isLeader ? .serving : .notServing)
      self?.logger.info(isLeader ? "leads the shard" : "no longer leads the shard")
    }
    machine.knownMetadataIndex = { [feed] in feed.index }
    machine.arrivingBytes = { [feed, shard = configuration.shardID] in
      feed.image.migrations.open.values.filter { $0.plan.target == shard && $0.phase.needsSource }
        .reduce(0) { $0 + ($1.snapshot?.lengthBytes ?? 0) }
    }
    machine.featureLevel = { [feed, restored = configuration.restoredFeatureLevel] in
      max(feed.image.featureLevel, restored)
    }
    if let completeStatus { service.completeStatus = completeStatus }
    service.register(on: server)
    server.handle(StorageMethods.touched) { [service] request, _ in try await service.touched(request) }
    server.handle(BackupMethods.readOutcomes) { [service] request, _ in try await service.outcomes(request) }
    server.addDescriptors(ProtocolStorageDescriptors.fileDescriptorSet)
    (self.machine, self.service, self.shadows) = (machine, service, shadows)
    return (service, shadows)
  }

  private func joinRaftGroup(_ machine: ShardStateMachine) async throws {
    let replica = Replica(
      configuration: configuration.replica, machine: machine, server: server, tls: configuration.tls)
    let (service, shadows) = assemble(
      machine, replica, fullsync: FullsyncGate(configuration.shardID, feed: feed, replica: replica))
    let members = try ShardMembers(configuration, replica: replica, feed: feed)
    let others = OtherReplicas(service: service, replica: replica)
    let handover = Handover(others, logger: logger)
    let repair = TabletRepair(others, handover, logger: logger)
    members.register(at: server, service, handover)
    members.onRemoval = { [weak self] in self?.noteRemoval($0) }
    members.onFailure = { [weak self] in self?.onFailure?($0) }
    replica.onFailure = { [weak self] error in self?.onFailure?("\(error)") }
    machine.onFailure = { [weak self] in self?.onFailure?($0) }
    let space = SpaceKeeper(service, replica, shadows, logger: logger)
    space.register(on: server)
    BackupSource(service, replica).register(on: server)
    TabletService(service, replica, repair).register(on: server)
    (self.replica, self.members, self.space, self.repair) = (replica, members, space, repair)
    do {
      // Start the replica first: it registers its service, which other members need as soon as the server listens.
      try await replica.start()
      try server.start()
    } catch {
      await replica.stop()
      await server.shutdown()
      await engine.close()
      throw error
    }
    // Tablets contain committed entries only. If the log ends before them, it has lost entries that were acknowledged.
    // A damaged log is an exception: the leader sends the missing entries again.
    let lastIndex = max(replica.status.lastIndex, replica.status.promisedIndex ?? 0)
    if engine.highestIndex > lastIndex {
      logger.critical("the tablets contain entry \(engine.highestIndex), but the log ends at \(lastIndex)")
      await stop()
      throw StorageNodeError(
        "the tablets in \(configuration.engineDirectory) contain entry \(engine.highestIndex) of the shard's log, which "
          + "ends at \(lastIndex): remove the directory \(configuration.engineDirectory) and start again")
    }
    members.begin()
    space.start()
    repair.start()
  }

  /// Ends the node, because it or its shard was removed from the cluster.
  package func noteRemoval(_ reason: String) {
    isRemoved = true
    onFailure?(reason)
  }

  /// A replica that cannot apply the log must not lead.
  private func spaceChanged(_ space: EngineSpace) {
    switch space {
    case .usesReserve:
      logger.critical(
        """
        the disk of \(configuration.engineDirectory) is full: what the shard has logged already is applied in the space that \
        was set aside for it. Free space there
        """)
    case .waits:
      isWaitingForSpace = true
      logger.critical(
        """
        the disk of \(configuration.engineDirectory) is full, and what was set aside for that is used: this node goes on with what \
        the shard has logged when there is space. Free space there
        """)
    case .hasSpace: isWaitingForSpace = false
    }
    replica?.setMachineFull(isWaitingForSpace)
  }

  /// Gives open transactions, which a change of leader would roll back, time to end.
  package func drain(seconds: Int) async { _ = await service?.drain(seconds: seconds) }

  /// Stops serving, hands over the leadership if possible, makes everything durable and closes.
  package func stop() async {
    // From now on entries may fail to be applied. The next start applies them.
    machine?.onFailure = nil
    members?.stop()
    shadows?.stop()
    space?.stop()
    repair?.stop()
    if isLeader { try? await replica?.transferLeadership() }
    server.health.set(StorageMethods.service, .notServing)
    await service?.stop()
    engine.stopWaiting()
    await replica?.stop()
    await server.shutdown(graceMilliseconds: 200)
    await machine?.close()
    await engine.close()
    directoryLock = nil
  }

  /// The replica's present status.
  package var replicaStatus: ReplicaStatus? { replica?.status }

  /// How many read and write requests wait for something.
  package var waitingRequests: Int { service?.requestsAtWork ?? 0 }
}
