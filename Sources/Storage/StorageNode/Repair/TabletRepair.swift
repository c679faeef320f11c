import EventLoop
import FoundationEssentials
import Logging
import Metadata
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

  private let others: OtherReplicas
  private let handover: Handover
  private let logger: Logger
  private let fetching = SerialGate()
  private var tasks: [Task<Void, Never>] = []
  private var isStopped = false
  private var counts = (damages: UInt64(0), tablets: UInt64(0), bytes: UInt64(0))
  private var service: StorageService { others.service }
  private var replica: Replica<ShardStateMachine> { others.replica }
  private var engine: any StorageEngine { service.engine }

  init(_ others: OtherReplicas, _ handover: Handover, logger: Logger) {
    (self.others, self.handover, self.logger) = (others, handover, logger)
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
    handover.stop()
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

  private func handOver() async -> Bool {
    if await handover.attempt() { return true }
    await askWhoElseHasLost()
    return false
  }

  /// Otherwise the log would grow until the table is dropped.
  private func askWhoElseHasLost() async {
    var lost = service.machine.lostTablets
    for member in others.members {
      lost.formIntersection(await others.status(of: NodeID(rawValue: member.id))?.wantedTablets ?? [])
    }
    service.machine.checkpoints.areLostEverywhere = lost == service.machine.lostTablets
  }

  // MARK: Fetching

  private func fetchAll() async -> Bool {
    // The rest of the log may drop tablets. Entries for the tablet that is fetched wait in memory, so few should be left.
    guard replica.status.role != .leader, (try? await replica.readIndex()) != nil else { return true }
    var (sources, isComplete) = (others.members.map { NodeID(rawValue: $0.id) }, true)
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
      "fetched tablet \(tablet) from \(others.name(source)), \(counts.bytes - before) bytes; \(engine.wantedTablets.count) more to go"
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
      let channel = try others.channel(to: source)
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
      throw SQLError(.connectionFailure, "cannot copy the tablet from \(others.name(source)): \(error)")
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
