import EventLoop
import Logging
import Metadata
import Metrics
import ProtocolStorage
import RPC
import Replica
import ReplicaCore
import StorageWire

/// Gives disk space back: that of the log and of snapshots at every replica, that of deleted rows by way of the leader.
@LoopActor
final class SpaceKeeper {
  private static let lookMilliseconds = 5000

  private let service: StorageService
  private let replica: Replica<ShardStateMachine>
  private let compactor: TabletCompactor
  private var policy = SpacePolicy()
  private var timer: LoopTimer?
  /// The tablets' sizes, and the highest entry that they had then.
  private var measured: (sizes: [TabletID: UInt64], index: UInt64)?
  private var isTidying = false
  private var isCompacting = false

  init(_ service: StorageService, _ replica: Replica<ShardStateMachine>, _ shadows: ShadowKeeper, logger: Logger) {
    self.replica = replica
    (self.service, compactor) = (service, TabletCompactor(service, shadows, logger: logger))
  }

  func start() {
    service.machine.neededIndexes.append { [weak self] in self?.indexForFollowers }
    timer = LoopTimer(afterMilliseconds: Self.lookMilliseconds, repeatMilliseconds: Self.lookMilliseconds) {
      [weak self] in
      guard let self, !exchange(&isTidying, with: true) else { return }
      LoopActor.start {
        await self.tidy()
        self.isTidying = false
      }
    }
  }

  func stop() {
    timer?.cancel()
    compactor.isStopped = true
  }

  func addMetrics(to set: inout MetricSet) {
    set.counter("kunlog_storage_compactions_total", "Tablets that this leader has compacted.", compactor.count)
  }

  private var tabletBytes: Int { Int(measured?.sizes.values.reduce(0, +) ?? 0) }

  /// At the leader: the first entry that a late follower needs, as long as the log costs less than its tablets would.
  private var indexForFollowers: UInt64? {
    let limit = min(tabletBytes / 2, replica.configuration.heldBytes * 3 / 4)
    let matched = replica.status.members.compactMap(\.matchIndex).filter { $0 + 1 >= replica.status.firstIndex }
    return matched.filter { replica.logBytes(after: $0) < limit }.min().map { $0 + 1 }
  }

  private func tidy() async {
    let engine = service.engine
    // Entries that are applied in the background may change sizes yet.
    if case let index = engine.isSettled ? service.machine.appliedIndex : 0, measured?.index != index || index == 0 {
      measured = (await engine.statistics().sizes, index)
    }
    guard let sizes = measured?.sizes, !compactor.isStopped else { return }
    if !exchange(&isCompacting, with: true) {
      LoopActor.start {
        await self.compactor.look(at: sizes)
        self.isCompacting = false
      }
    }
    // The snapshot of durable tablets holds none of their bytes.
    let use = await replica.spaceUse(stateBytes: engine.isDurable ? 0 : tabletBytes)
    let decision = policy.look(at: use, atMilliseconds: Loop.now / 1_000_000)
    // The replica logs why one fails.
    if decision.takesSnapshot, hasRoom(for: use) { _ = try? await replica.takeSnapshot() }
    if decision.trimsLog { replica.trimLog() }
    await replica.removeOlderSnapshots()
  }

  /// An early snapshot must not fill the disk.
  private func hasRoom(for use: SpacePolicy.Use) -> Bool {
    (try? FileSystem.space(service.configuration.dataDirectory).freeBytes) ?? 0 > use.stateBytes + (16 << 20)
  }

  // MARK: VACUUM

  func register(on server: RPCServer) {
    server.handle(StorageMethods.vacuum) { [self] request, context in
      try service.check(request.clusterID, request.shardID)
      var response = Kunlog_Storage_V1_VacuumResponse()
      let leadership = service.machine.leadership
      for id in request.tabletIds where service.isLeading(leadership) && !context.isCancelled {
        let tablet = TabletID(rawValue: id)
        while await service.reconciler.catchUp(
          to: request.metadataIndex, .init(written: [tablet]), timeoutMilliseconds: StorageService.patienceMilliseconds)
          == .timedOut, !context.isCancelled
        {}
        guard !request.onlyAwaitsIndexes else { continue }
        response.skipped[id] = await compactor.compact(tablet, request.isFull ? .vacuumFull : .vacuum)
      }
      if !service.isLeading(leadership) { response.notLeader = service.notLeader }
      return response
    }
  }
}
