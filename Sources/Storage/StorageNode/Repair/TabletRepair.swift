import EventLoop
import FoundationEssentials
import Logging
import Metadata
import MetadataClient
import Metrics
import ProtocolStorage
import RPC
import Replica
import SQLTypes
import StorageEngine
import StorageWire

/// Fetches the tablets that this replica wants from other replicas, one after another: damaged ones, and those that a new or
/// late replica lacks. It must not lead meanwhile, so it hands over to a replica that is better off.
@LoopActor
final class TabletRepair {
  /// The pauses after failures double up to the longest.
  private static let pauseMilliseconds = (first: 200, longest: 30_000)
  private static let askMilliseconds = 1000

  private let service: StorageService
  private let replica: Replica<ShardStateMachine>
  private let logger: Logger
  private let fetching = SerialGate()
  private var tasks: [Task<Void, Never>] = []
  private var isStopped = false
  private var counts = (damages: UInt64(0), tablets: UInt64(0), bytes: UInt64(0))
  private var engine: any StorageEngine { service.engine }

  init(_ service: StorageService, _ replica: Replica<ShardStateMachine>, logger: Logger) {
    (self.service, self.replica, self.logger) = (service, replica, logger)
  }

  func start() {
    engine.copyFromLeader = { [self] (tablet, index, take) async throws(SQLError) in
      try await copyFromLeader(tablet, at: index, into: take)
    }
    engine.onWanted = { [weak self] damage in
      if let (tablet, problem) = damage {
        self?.counts.damages += 1
        self?.logger.critical("tablet \(tablet) must be fetched from another replica: \(problem)")
      }
      self?.service.machine.checkpoints.areLostEverywhere = false
      self?.wake()
    }
    wake()
  }

  func stop() {
    isStopped = true
    engine.copyFromLeader = nil
    rest()
  }

  private func wake() {
    guard tasks.isEmpty, !isStopped, !engine.wantedTablets.isEmpty else { return }
    // A fetch may take hours, and the replica may be elected meanwhile.
    tasks = [repeating { await $0.fetchAll() }, repeating { await $0.handOver() }]
  }

  private func rest() { for task in exchange(&tasks, with: []) { task.cancel() } }

  /// - Parameter work: returns false if it has failed.
  private func repeating(_ work: @escaping @LoopActor (TabletRepair) async -> Bool) -> Task<Void, Never> {
    LoopActor.start {
      var pause = Self.pauseMilliseconds.first
      while !Task.isCancelled {
        guard !self.engine.wantedTablets.isEmpty else { return self.rest() }
        pause = await work(self) ? Self.pauseMilliseconds.first : min(2 * pause, Self.pauseMilliseconds.longest)
        try? await loopSleep(milliseconds: pause)
      }
    }
  }

  func addMetrics(to set: inout MetricSet) {
    set.gauge(
      "kunlog_storage_wanted_tablets", "Tablets that this replica still has to fetch from another one.",
      engine.wantedTablets.count)
    set.counter(
      "kunlog_storage_damaged_tablets_total", "Tablets in which this replica has found damage.", counts.damages)
    set.counter(
      "kunlog_storage_fetched_tablets_total", "Tablets that it has fetched from other replicas.", counts.tablets)
    set.counter("kunlog_storage_fetched_bytes_total", "Bytes of tablets that it has received from them.", counts.bytes)
  }

  // MARK: Other replicas

  /// Followers first, because the leader has more to do.
  private var others: [ReplicaStatus.MemberStatus] {
    let all = replica.status.members.filter { $0.id != service.configuration.nodeID.rawValue }
    return all.filter { $0.id != replica.leaderID } + all.filter { $0.id == replica.leaderID }
  }

  /// By the members in the shard's log, which are known without a meta node.
  private func channel(to id: NodeID) throws(RPCError) -> RPCChannel {
    guard let member = replica.status.members.first(where: { $0.id == id.rawValue }),
      let endpoint = MetadataEndpoint(member.address)
    else { throw RPCError(.notFound, "node \(id) is no replica of this shard") }
    return RPCChannel(host: endpoint.host, port: endpoint.port, tls: service.configuration.tls)
  }

  private func name(_ id: NodeID) -> String { service.feed.image.nodes[id]?.name ?? "node \(id)" }

  private func status(of id: NodeID) async -> StorageStatus? {
    guard let channel = try? self.channel(to: id) else { return nil }
    defer { channel.close() }
    return try? await StorageStatus.ask(channel, timeoutMilliseconds: Self.askMilliseconds)
  }

  /// See `GroupAdmin.objection`.
  func objection(to id: NodeID, isLearner: Bool) async -> String? {
    guard engine.isDurable else { return nil }
    guard let status = await status(of: id) else { return isLearner ? "\(name(id)) does not answer" : nil }
    // It may have acknowledged a snapshot whose list of tablets it has not read yet.
    guard !isLearner || status.appliedIndex + 1 >= replica.status.firstIndex else {
      return "\(name(id)) is catching up"
    }
    let count = status.wantedTablets.count { !engine.wantedTablets.contains($0) }
    return count == 0 ? nil : "\(name(id)) still has to fetch \(count) of \(status.tablets) tablets"
  }

  private func handOver() async -> Bool {
    guard replica.status.role == .leader else { return true }
    for member in others where member.isVoter {
      guard let wanted = await status(of: NodeID(rawValue: member.id))?.wantedTablets,
        engine.wantedTablets.isStrictSuperset(of: wanted)
      else { continue }
      if service.machine.isLeader { _ = await service.drain(seconds: 1) }
      defer { service.holds = .nothing }
      if (try? await replica.transferLeadership(to: member.id)) != nil { return true }
    }
    await askWhoElseHasLost()
    return false
  }

  /// Otherwise the log would grow until the table is dropped.
  private func askWhoElseHasLost() async {
    var lost = service.machine.lostTablets
    for member in others { lost.formIntersection(await status(of: NodeID(rawValue: member.id))?.wantedTablets ?? []) }
    service.machine.checkpoints.areLostEverywhere = lost == service.machine.lostTablets
  }

  // MARK: Fetching

  private func fetchAll() async -> Bool {
    // The rest of the log may drop tablets. Entries for the tablet that is fetched wait in memory, so few should be left.
    guard replica.status.role != .leader, (try? await replica.readIndex()) != nil else { return true }
    var (sources, isComplete) = (others.map { NodeID(rawValue: $0.id) }, true)
    for tablet in engine.wantedTablets.sorted() {
      var reasons: [String] = []
      for source in sources where engine.wantedTablets.contains(tablet) && !Task.isCancelled {
        do {
          try await fetch(tablet, from: source)
          sources = [source] + sources.filter { $0 != source }
        } catch {
          reasons.append("\(error)")
        }
      }
      guard !Task.isCancelled, replica.status.role != .leader else { return true }
      guard engine.wantedTablets.contains(tablet) else { continue }
      logger.error("no replica gives tablet \(tablet): \(reasons.joined(separator: "; "))")
      isComplete = false
    }
    if !isComplete { await askWhoElseHasLost() }
    return isComplete
  }

  private func copyFromLeader(_ tablet: TabletID, at index: UInt64, into take: SnapshotSink) async throws(SQLError) {
    guard let leader = replica.leaderID, leader != service.configuration.nodeID.rawValue else {
      throw SQLError(.connectionFailure, "no other replica leads")
    }
    // The next leader cannot serve until it has this entry.
    try await read(
      tablet, from: NodeID(rawValue: leader), containing: index, while: { $0.replica.leaderID == leader }, into: take
    ) {
      guard $0.hasTablet, $0.tablet.appliedIndex != index else { return }
      throw RPCError(.failedPrecondition, "it has changed since")
    }
  }

  /// Replaces a tablet by that of another replica.
  func fetch(_ tablet: TabletID, from source: NodeID) async throws {
    await fetching.enter()
    defer { fetching.leave() }
    let (machine, before) = (service.machine, counts.bytes)
    try await machine.pausing { resume in
      // A replica that is elected from now on serves only after the tablet is replaced.
      guard replica.status.role != .leader else { throw RPCError(.failedPrecondition, "it leads the shard") }
      let index = machine.appliedIndex
      try await engine.replace(tablet) { (take) async throws(SQLError) in
        resume()
        // A tablet must not contain entries that the log lacks.
        try await read(tablet, from: source, containing: index, into: take) { try await replica.reach($0.index) }
      }
    }
    logger.notice(
      "fetched tablet \(tablet) from \(name(source)), \(counts.bytes - before) bytes; \(engine.wantedTablets.count) more to go"
    )
  }

  /// - Parameter check: gets each message before its bytes are passed on.
  private func read(
    _ tablet: TabletID, from source: NodeID, containing index: UInt64,
    while isWanted: @escaping @LoopActor (TabletRepair) -> Bool = { _ in true }, into take: SnapshotSink,
    check: (Kunlog_Storage_V1_SnapshotBytes) async throws -> Void
  ) async throws(SQLError) {
    let request = TabletMethods.Request.with {
      ($0.clusterID, $0.shardID) = (
        Data(service.configuration.clusterID.rawValue), service.configuration.shardID.rawValue
      )
      ($0.tabletID, $0.minimumIndex) = (tablet.rawValue, index)
    }
    do {
      let channel = try self.channel(to: source)
      let reader = channel.serverStream(TabletMethods.read, request)
      let watch = LoopTimer(afterMilliseconds: 50, repeatMilliseconds: 50) { [self] in
        if isStopped || !isWanted(self) { reader.cancel() }
      }
      defer {
        watch.cancel()
        reader.cancel()
        channel.close()
      }
      while let part = try await reader.next() {
        try await check(part)
        try await take(Array(part.content))
        counts.bytes += UInt64(part.content.count)
      }
      counts.tablets += 1
    } catch {
      throw SQLError(.connectionFailure, "cannot copy the tablet from \(name(source)): \(error)")
    }
  }
}

extension Replica<ShardStateMachine> {
  /// Waits for an entry that is committed, or about to be.
  func reach(_ index: UInt64) async throws {
    let deadline = Loop.now + 30_000_000_000
    while machine.appliedIndex < index {
      guard Loop.now < deadline else { throw RPCError(.deadlineExceeded, "its log has not reached entry \(index)") }
      // A follower applies at once what a read waits for.
      try? await readIndex()
      if machine.appliedIndex < index { try await loopSleep(milliseconds: 10) }
    }
  }
}
