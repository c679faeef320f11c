import EventLoop
import Logging
import Metadata
import MySQLClient
import MySQLFailover
import ProtocolStorage

/// Makes one MySQL server match its shard's metadata: it looks at the server, asks `KeeperPolicy` and takes that step.
@LoopActor
package final class ServerKeeper {
  /// A primary serves reads for this long after the start of its last acknowledged write.
  package nonisolated static let leaseMilliseconds: UInt64 = 1000
  /// A tenth more, for clocks that run at different rates.
  private static let leaseWaitMilliseconds = leaseMilliseconds + leaseMilliseconds / 10
  /// How long a wished successor waits for the former primary's last transactions.
  private static let handoverMilliseconds: UInt64 = 3000
  /// A server that has not answered for this long is reported as unreachable.
  private static let silenceMilliseconds: UInt64 = 1500
  private static let rebuildIntervalMilliseconds: UInt64 = 5000

  private let address: MySQLAddress
  private let cluster: ClusterID
  private let shard: ShardID
  private let node: NodeID
  private let path: String
  private let definition: @LoopActor () -> ShardDefinition?
  private let catchUp: @LoopActor () async throws -> Void
  private let link: ServerLink
  private let service: ServiceRunner
  private let worker = WorkerThread(name: "keeper")
  private let wakeUp = WakeUp()
  private let logger = Logger(label: "wrapper")
  private var task: Task<Void, Never>?
  private var isStopped = false
  private var promise: Promise?

  /// What was last seen of the metadata, and since when its term and primary are known.
  private var seen: (replication: MySQLReplication?, fullsync: Fullsync?)
  private var seenSince = ServerKeeper.now
  private var report = KeeperReport()
  private var answered: UInt64?
  private var lastRebuild: UInt64?
  private var lastAttempt: (step: KeeperStep, time: UInt64, repeats: Int)?

  /// - Parameter catchUp: returns once `definition` is as current as the meta leader's.
  package init(
    _ address: MySQLAddress, cluster: ClusterID, shard: ShardID, node: NodeID, directory: String,
    service: any PrimaryService, definition: @escaping @LoopActor () -> ShardDefinition?,
    catchUp: @escaping @LoopActor () async throws -> Void
  ) {
    (self.address, self.cluster, self.shard, self.node, self.definition) = (address, cluster, shard, node, definition)
    (path, link, self.catchUp) = (Self.path(in: directory), ServerLink(address), catchUp)
    self.service = ServiceRunner(service) { [wakeUp] in wakeUp.wake() }
  }

  private nonisolated static func path(in directory: String) -> String { directory + "/promise" }

  /// Without a promise, the keeper cannot tell old metadata from new. Start it only once the metadata is current.
  package nonisolated static func hasPromise(in directory: String) -> Bool { FileSystem.exists(path(in: directory)) }

  /// Throws if the promise cannot be read.
  package func start() throws {
    if FileSystem.exists(path) {
      guard let stored = Promise(text: try FileSystem.readText(path)) else { throw DamagedPromise(path: path) }
      promise = stored
    }
    guard task == nil, !isStopped else { return }
    task = LoopActor.start { [self] in
      while !isStopped {
        let generation = wakeUp.generation
        let pause = await takeStep()
        if pause > 0, generation == wakeUp.generation { await wakeUp.wait(milliseconds: pause) }
      }
    }
  }

  private struct DamagedPromise: Error, CustomStringConvertible {
    let path: String
    var description: String { "\(path) is damaged; remove it, and start the wrapper again" }
  }

  /// Call it after each change of the metadata. It costs little if the shard's replication is the same.
  package func metadataChanged() {
    let shard = definition()
    guard shard?.mysql != seen.replication || shard?.fullsync != seen.fullsync else { return }
    if shard?.mysql?.term != seen.replication?.term || shard?.mysql?.primary != seen.replication?.primary {
      seenSince = Self.now
      // The worker may be waiting for a server that does not answer.
      service.interrupt()
    }
    seen = (shard?.mysql, shard?.fullsync)
    wakeUp.wake()
  }

  /// Stops the service. The server keeps its role, and a replica goes on receiving.
  package func stop() async {
    isStopped = true
    service.interrupt()
    link.interrupt()
    wakeUp.wake()
    await task?.value
    await service.resign()
    worker.shutdown()
  }

  package var status: Kunlog_Storage_V1_MySQLServerStatus {
    var report = report
    if report.state != .unreachable, Self.now - (answered ?? 0) > Self.silenceMilliseconds {
      report.becomeUnreachable("it does not answer")
    } else if report.state == .primary || report.state == .starting {
      if case .leading = service.state { report.state = .primary } else { report.state = .starting }
    }
    return report.status(promisedTerm: promise?.term ?? 0)
  }

  private static var now: UInt64 { Loop.now / 1_000_000 }

  // MARK: Steps

  /// Returns how many milliseconds to wait before the next one.
  private func takeStep() async -> Int {
    let facts: ServerFacts
    do {
      (facts, report.version) = try await worker.run { [link] in try link.observe() }
      answered = Self.now
    } catch let unfit as ServerLink.Unfit {
      answered = Self.now
      if let server = unfit.server, server == promise?.server {
        // With such settings its acknowledgements may be worthless. The next look repeats a try that fails.
        try? await worker.run { [link] in try link.apply(.stopReceiving) }
      }
      return await standAside(unfit.description, pause: 1000)
    } catch {
      var why = "\(error)"
      if case .rebuilding = promise?.standing { why += "; it shuts down after a clone, and must be started again" }
      show { $0.becomeUnreachable(why) }
      if service.state == .failed { await service.resign() }
      return 200
    }
    metadataChanged()
    guard let replication = seen.replication, let fullsync = seen.fullsync, let own = replication.servers[node] else {
      return await standAside(nil, pause: 500)
    }
    guard own.host == address.host, own.port == address.port else {
      return await standAside("the wrapper was started for this server, but the metadata names \(own)", pause: 500)
    }
    var policy = KeeperPolicy(
      cluster: cluster, shard: shard, node: node, replication: replication,
      acknowledgements: replication.acknowledgements(fullsync), promise: promise, server: facts)
    policy.service = service.state
    policy.haveLeasesEnded = Self.now - seenSince > Self.leaseWaitMilliseconds
    policy.mayAwaitHandover = Self.now - seenSince < Self.handoverMilliseconds
    return await take(policy)
  }

  private func standAside(_ problem: String?, pause: Int) async -> Int {
    show { $0 = KeeperReport(state: .detached, problem: problem, version: $0.version) }
    if service.state != .idle { await service.resign() }
    return pause
  }

  private func take(_ policy: KeeperPolicy) async -> Int {
    guard !isStopped else { return 0 }
    let step = policy.next
    if let delay = delay(before: step) { return delay }
    show { $0.note(step, policy, serviceFailure: service.failure, cloneFailure: link.cloneFailure) }
    do {
      switch step {
      case .wait(let state, let problem):
        let isSettled = state == .primary || state == .rebuilding || state == .replica && promise?.isFenced == true
        return isSettled ? 500 : problem != nil && Self.now - seenSince > Self.handoverMilliseconds ? 250 : 50
      case .vote: return 500
      case .record(let new):
        try await worker.run { [path] in try FileSystem.atomicReplace(path, Array(new.text.utf8)) }
        promise = new
      case .inspect(let source):
        var informed = policy
        let term = policy.server.historyTerm
        informed.source = try await worker.run { [link] in link.inspect(source, termsFrom: term) }
        answered = Self.now
        return seen.replication == policy.replication ? await take(informed) : 0
      case .readMetadata:
        try await catchUp()
        var informed = policy
        informed.isMetadataCurrent = true
        return definition()?.mysql == policy.replication ? await take(informed) : 0
      case .lead:
        service.lead(term: policy.replication.term, acknowledgements: policy.acknowledgements)
      case .resign: await service.resign()
      case .change(let change):
        if lastAttempt?.repeats == 0 { logger.notice("MySQL server \(address.text): \(change.description)") }
        if case .rebuild = change { lastRebuild = Self.now }
        try await worker.run { [link] in try link.apply(change) }
      }
      return 0
    } catch {
      show { $0.fail("\(error)") }
      return 200
    }
  }

  /// A step that had no lasting effect is repeated more and more slowly.
  private func delay(before step: KeeperStep) -> Int? {
    switch step {
    case .change(.rebuild) where lastRebuild.map { Self.now - $0 < Self.rebuildIntervalMilliseconds } ?? false:
      return 500
    case .change, .lead: break
    default: return nil
    }
    guard let last = lastAttempt, last.step == step, Self.now - last.time < 3000 else {
      lastAttempt = (step, Self.now, 0)
      return nil
    }
    let remaining = (20 << min(last.repeats, 5)) - Int(Self.now - last.time)
    guard remaining <= 0 else { return remaining }
    lastAttempt = (step, Self.now, last.repeats + 1)
    return nil
  }

  /// Changes the report, and logs what is new in it.
  private func show(_ change: (inout KeeperReport) -> Void) {
    let old = report
    change(&report)
    guard !isStopped else { return }
    if let problem = report.problem, problem != old.problem {
      logger.warning("MySQL server \(address.text): \(problem)")
    }
    if report.state == .primary, old.state != .primary {
      logger.notice("MySQL server \(address.text): it is the primary of term \(promise?.term ?? 0)")
    }
  }
}
