import Coordination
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

/// The service `kunlog.storage.v1.Moves` of a replica. Also cleans up according to the metadata: lifts fences, drops
/// snapshots and ends arrivals that no migration needs.
@LoopActor
final class MoveDesk {
  let configuration: StorageNodeConfiguration
  let feed: any MetadataFeed
  let machine: ShardStateMachine
  let replica: any ShardLog
  let reconciler: SchemaReconciler
  let source: MoveSource
  let target: MoveTarget
  private let jobs = MoveJobs()
  private let logger: Logger
  /// Tablets that already refuse transactions while their fence is being logged, with the step that does it.
  private var fencing: [(tablet: TabletID, step: Int)] = []
  private var lastFenceStep = 0
  /// Tablets of a merge or a group that only transactions may write which have locked one of them, with the others.
  private var closing: [TabletID: [TabletID]] = [:]
  private let changed = WakeUp()
  /// Held by the step that fences a table group.
  private let groupGate = SerialGate()
  /// Running cuts of this shard's tablets, with the time when this leader first saw them.
  private var cuts: [MigrationID: (attempt: UInt32, since: UInt64)] = [:]
  private var isExpiring = false
  private var timer: LoopTimer?
  private var isTidying = false
  private var needsTidying = false
  /// Statements that had to wait for a fence, since the process started.
  private(set) var waitedStatements: UInt64 = 0

  init(
    configuration: StorageNodeConfiguration, feed: any MetadataFeed, machine: ShardStateMachine,
    replica: any ShardLog, reconciler: SchemaReconciler, logger: Logger
  ) {
    self.configuration = configuration
    self.feed = feed
    self.machine = machine
    self.replica = replica
    self.reconciler = reconciler
    self.logger = logger
    source = MoveSource(configuration: configuration, feed: feed, machine: machine, replica: replica)
    target = MoveTarget(configuration: configuration, feed: feed, machine: machine, replica: replica)
    machine.onFences = { [weak self] in self?.fencesChanged() }
    // A step can outlive its migration, so no later record may come that would remove what it has logged.
    machine.onArrived = { [weak self] tablets in
      self?.reconciler.compareAgain(tablets)
      self?.tidy()
    }
    feed.observe { [weak self] in self?.tidy() }
    timer = LoopTimer(everyMilliseconds: 500) { [weak self] in self?.watchCuts() }
  }

  func stop() {
    timer?.cancel()
    source.stop()
    target.stop()
    changed.wake()
  }

  func leadershipChanged(_ isLeader: Bool) {
    (fencing, closing) = ([], [:])
    cuts = [:]
    changed.wake()
    if isLeader { tidy() }
  }

  func addMetrics(to set: inout MetricSet) {
    set.gauge("kunlog_storage_move_steps", "Steps of moves that are running here.", jobs.count)
    set.gauge(
      "kunlog_storage_move_snapshots", "Snapshots of tablets that are kept for moves.", source.snapshotCount)
    set.counter(
      "kunlog_storage_moved_bytes_total", "Rows and changes that came from other shards and were logged here.",
      target.arrivedBytes)
    set.gauge(
      "kunlog_storage_fenced_tablets", "Tablets whose writes wait because they are about to move.",
      machine.state.fences.count)
    set.gauge(
      "kunlog_storage_arriving_tablets", "Tablets that arrive from another shard, or follow one.",
      machine.state.arrivals.count)
    set.counter(
      "kunlog_storage_fence_waits_total", "Requests that waited because a tablet was about to move.", waitedStatements)
  }

  // MARK: Statements

  /// Whether a statement has to wait before it touches the tablet.
  func refuses(_ tablet: TabletID, isWrite: Bool, in transaction: TransactionName? = nil) -> Bool {
    if isWrite, fencing.contains(where: { $0.tablet == tablet }) { return true }
    if isWrite, let all = closing[tablet] {
      guard let transaction, machine.engine.locks[transaction]?.held.contains(where: all.contains) == true else {
        return true
      }
    }
    guard let fence = machine.state.fences[tablet] else { return false }
    return isWrite || fence.refusesReads
  }

  /// Returns after a change of fences or routes, or after a short time.
  func wait() async { await changed.wait(milliseconds: 250) }

  func metFence() { waitedStatements &+= 1 }

  // MARK: Steps

  func register(on server: RPCServer) {
    server.handle(MoveMethods.step) { [self] request, _ in
      try check(request.clusterID, request.shardID)
      return try await step(request)
    }
    server.handleStream(MoveMethods.readRows) { [self] request, writer, _ in
      try check(request.clusterID, request.shardID)
      try await source.sendRows(
        MigrationID(rawValue: request.migrationID), checksum: Array(request.checksum), writer)
    }
    server.handleStream(MoveMethods.readChanges) { [self] request, writer, context in
      try check(request.clusterID, request.shardID)
      try await catchUp(request.metadataIndex)
      guard machine.isLeader else { throw RPCError(.failedPrecondition, "this replica does not lead its shard") }
      do {
        try await source.sendChanges(request, writer, context)
      } catch let error as PieceRouter.Failure {
        throw RPCError(.dataLoss, error.description)
      } catch let error as ReplicaError {
        if case .compacted = error {
          throw RPCError(.dataLoss, "the shard's log does not go back to the snapshot any more")
        }
        throw RPCError(.unavailable, "\(error)")
      }
    }
  }

  private func check(_ clusterID: Data, _ shardID: UInt32) throws(RPCError) {
    guard Array(clusterID) == configuration.clusterID.rawValue, shardID == configuration.shardID.rawValue else {
      throw RPCError(.failedPrecondition, "this node serves shard \(configuration.shardID) of another cluster")
    }
  }

  /// Followers know the metadata too.
  private func catchUp(_ index: UInt64) async throws(RPCError) {
    let deadline = Loop.now + 2_000_000_000
    while feed.image.index < index {
      guard Loop.now < deadline else {
        throw RPCError(.unavailable, "this node has not caught up with the metadata at \(index)")
      }
      await changed.wait(milliseconds: 20)
    }
  }

  private func step(
    _ request: Kunlog_Storage_V1_MoveStepRequest
  ) async throws -> Kunlog_Storage_V1_MoveStepResponse {
    try await catchUp(request.metadataIndex)
    let id = MigrationID(rawValue: request.migrationID)
    // Only the leader knows the writers for which such a split must wait.
    let awaitsWriters = feed.image.migrations.open[id].map { PieceRouter.needsWholeRows($0.plan, feed.image) } == true
    if case .snapshot? = request.step, !awaitsWriters {
    } else {
      guard machine.isLeader else {
        let status = replica.standing
        guard status.isDiskFull, status.leaderID == nil else { return .with { $0.notLeader = notLeader } }
        return .with {
          $0.failure.message = "the disk of \(configuration.dataDirectory) is full: this replica cannot lead"
        }
      }
    }
    guard let migration = feed.image.migrations.open[id], migration.attempt == request.attempt,
      let (name, body) = body(of: request, migration)
    else {
      let state = feed.image.migrations.open[id]?.text ?? "migration \(id), which is not under way"
      return .with { $0.failure.message = "the step does not fit \(state)" }
    }
    let (result, progress) = await jobs.run(
      MoveJobs.Key(migrationID: id, attempt: request.attempt, step: name),
      waitMilliseconds: MoveLimits.stepMilliseconds, body)
    switch result {
    case nil:
      return .with {
        $0.working.bytes = progress.bytes
        $0.working.totalBytes = progress.totalBytes
        $0.working.rows = progress.rows
      }
    case .success(let result)?: return .with { $0.done = result.message }
    case .failure(let failure)?:
      if failure.kind == .notLeader { return .with { $0.notLeader = notLeader } }
      logger.warning("migration \(id): \(name): \(failure)")
      return .with {
        $0.failure.message = failure.description
        $0.failure.snapshotLost = failure.kind == .snapshotLost
        $0.failure.isFinal = failure.kind == .final
      }
    }
  }

  /// The work of a step. Throws if the step does not fit the migration's state.
  private func body(
    of request: Kunlog_Storage_V1_MoveStepRequest, _ migration: Migration
  ) -> (name: String, body: @LoopActor (MoveProgress) async throws -> MoveStepResult)? {
    guard let step = MigrationDriver.Step(request, of: migration), step.fits(migration) else { return nil }
    switch step {
    case .snapshot: return ("snapshot", { [source] in try await source.snapshot(migration, $0) })
    case .load: return ("load", { [target] in try await target.load(migration, $0) })
    case .catchUp(let index):
      return ("catch up", { [target] in try await target.catchUp(migration, through: index, $0) })
    case .checksumOrigin: return ("checksum", { [source] in try await source.checksum(migration, $0) })
    case .checksumFollower: return ("checksum of the copy", { [target] in try await target.checksum(migration, $0) })
    case .fence(let reads):
      return (reads ? "fence reads" : "fence", { [self] _ in try await fence(migration, reads: reads) })
    case .cleanSource, .cleanTarget:
      let index = request.metadataIndex
      return ("clean", { [self] _ in try await clean(migration, index) })
    }
  }

  private var notLeader: Kunlog_Storage_V1_NotLeader {
    let status = replica.standing
    return .with {
      guard let leader = status.leaderID, leader != configuration.nodeID.rawValue else { return }
      $0.leaderNodeID = leader
      $0.leaderAddress = status.leaderAddress ?? ""
    }
  }

  // MARK: Fences

  /// Closes the tablets to writers once those that are open have ended. Each attempt at a cut waits longer for them, then lets
  /// those that have queued meanwhile go on.
  private func awaitWriters(of tablets: [TabletID], _ migration: Migration, step: Int) async -> Bool {
    let earlier = migration.phase == .reversing ? migration.wayBack?.requestedAttempt ?? 0 : 0
    let attempt = migration.attempt - min(migration.attempt, earlier)
    let grace = MoveLimits.graceMilliseconds << Int(min(attempt, 3))
    let leadership = machine.leadership
    defer { for tablet in tablets { closing[tablet] = nil } }
    if tablets.count > 1 {
      // Fenced one by one, a tablet would stop the transactions for which the next one waits.
      for tablet in tablets { closing[tablet] = tablets }
      let deadline = Loop.now + UInt64(grace) * 1_000_000
      while machine.engine.locks.values.contains(where: { $0.held.contains(where: tablets.contains) }) {
        guard Loop.now < deadline else { return false }
        try? await loopSleep(milliseconds: 1)
      }
    }
    for tablet in tablets {
      guard await machine.engine.fence(tablet, graceMilliseconds: grace), machine.leadership == leadership else {
        return false
      }
      fencing.append((tablet, step))
    }
    return true
  }

  private func fence(_ migration: Migration, reads: Bool) async throws -> MoveStepResult {
    let tablets = migration.plan.sourceTablets
    // Transactions use the tablets of a group together, so the first step fences them all.
    let isInGroup = !reads && !feed.image.siblings(of: migration).isEmpty
    if isInGroup { await groupGate.enter() }
    defer { if isInGroup { groupGate.leave() } }
    let siblings = isInGroup ? feed.image.siblings(of: migration).filter { $0.phase == .writesCut } : []
    let open = ([migration] + siblings).flatMap { migration in
      migration.plan.sourceTablets.filter { fenceIndex(of: $0, migration, reads: reads) == nil }.map { ($0, migration) }
    }
    if reads {
      try await propose(.reads, for: open)
    } else if !open.isEmpty, try await !fenceWrites(of: open, migration) {
      try await loopSleep(milliseconds: MoveLimits.backOffMilliseconds)
      throw MoveFailure("open transactions hold rows of the table")
    }
    let indexes = tablets.compactMap { fenceIndex(of: $0, migration, reads: reads) }
    guard indexes.count == tablets.count else { throw MoveFailure("the fence was lifted again") }
    return MoveStepResult(shardIndex: indexes.max() ?? 0)
  }

  /// false: transactions have not ended in time.
  private func fenceWrites(of tablets: [(TabletID, Migration)], _ migration: Migration) async throws -> Bool {
    lastFenceStep += 1
    let (leadership, step) = (machine.leadership, lastFenceStep)
    defer {
      fencing.removeAll { $0.step == step }
      fencesChanged()
    }
    let isClosed = await awaitWriters(of: tablets.map(\.0), migration, step: step)
    guard machine.isLeader, machine.leadership == leadership else {
      throw MoveFailure(.notLeader, "the shard changed its leader")
    }
    guard isClosed else { return false }
    // The migration may have been reversed while this waited for transactions.
    let open = feed.image.migrations.open
    guard tablets.allSatisfy({ open[$1.plan.id]?.isCutting(attempt: $1.attempt) == true }) else {
      throw MoveFailure("the cut was given up")
    }
    try await propose(.writes, for: tablets)
    return true
  }

  private func fenceIndex(of tablet: TabletID, _ migration: Migration, reads: Bool) -> UInt64? {
    guard let fence = machine.state.fences[tablet], fence.migrationID == migration.plan.id,
      fence.attempt == migration.attempt, fence.refusesReads || !reads
    else { return nil }
    return fence.index
  }

  /// Logs the entries side by side, and waits for all of them.
  private func propose(_ action: FenceEntry.Action, for tablets: [(TabletID, Migration)]) async throws {
    let proposals = tablets.map { tablet, migration in
      let fence = FenceEntry(
        migrationID: migration.plan.id, attempt: migration.attempt, action: action, metadataIndex: feed.image.index,
        epoch: feed.image.tablets[tablet]?.epoch ?? 0)
      return Task { @LoopActor [leadership = machine.leadership] in
        guard machine.leadership == leadership else { throw MoveFailure(.notLeader, "the shard changed its leader") }
        _ = try await replica.propose(machine.fenceEntry(tablet, fence))
      }
    }
    for proposal in proposals { _ = await proposal.result }
    for proposal in proposals { try await proposal.value }
  }

  private func fencesChanged() {
    if machine.isLeader { machine.engine.setFences(Set(fencing.map(\.tablet) + machine.state.fences.keys)) }
    changed.wake()
    tidy()
  }

  /// If no manager ends a cut, the shard asks the metadata log to end it. Only a record lifts a fence, because it rules
  /// out that the route still changes.
  private func watchCuts() {
    guard machine.isLeader else { return }
    let cutting = feed.image.migrations.open.filter {
      $0.value.origin == configuration.shardID && $0.value.isCutting(attempt: $0.value.attempt)
    }
    cuts = cuts.filter { cutting[$0.key]?.attempt == $0.value.attempt }
    for (id, migration) in cutting where cuts[id] == nil { cuts[id] = (migration.attempt, Loop.now) }
    let over = cuts.filter { Loop.now - $0.value.since >= MoveLimits.cutMilliseconds * 1_000_000 }
    guard !isExpiring, !over.isEmpty else { return }
    isExpiring = true
    LoopActor.start {
      for (id, cut) in over.sorted(by: { $0.key < $1.key }) {
        do {
          try await self.feed.expireCut(
            id, attempt: cut.attempt,
            reason: "no manager has ended the cut of writes within \(MoveLimits.cutMilliseconds) ms")
          self.logger.warning("migration \(id): no manager has ended the cut of writes: they go on")
        } catch {
          self.logger.warning("migration \(id): the cut of writes has not ended, the log does not answer: \(error)")
        }
      }
      self.isExpiring = false
    }
  }

  // MARK: What the metadata want

  /// Whether everything of the migration was cleaned up here.
  private func clean(_ migration: Migration, _ metadataIndex: UInt64) async throws -> MoveStepResult {
    switch await reconciler.catchUp(to: metadataIndex, timeoutMilliseconds: 5000) {
    case .done: break
    case .notLeader: throw MoveFailure(.notLeader, "it leads no longer")
    case .timedOut: throw MoveFailure("the shard has not caught up with the metadata at \(metadataIndex)")
    }
    let deadline = Loop.now + 5_000_000_000
    while Loop.now < deadline {
      if migration.plan.tablets.allSatisfy(isClean) { return MoveStepResult() }
      tidy()
      await changed.wait(milliseconds: 20)
    }
    throw MoveFailure("shard \(configuration.shardID) has not cleaned up after migration \(migration.plan.id) yet")
  }

  private func isClean(_ tablet: TabletID) -> Bool {
    let isOwner = feed.image.tablets[tablet]?.isHeld(by: configuration.shardID) == true
    let isLeft = !isOwner && machine.engine.tablets[tablet] != nil
    return !isLeft && machine.state.fences[tablet] == nil && machine.state.arrivals[tablet] == nil
  }

  /// Cleans up according to the metadata.
  private func tidy() {
    changed.wake()
    source.tidy()
    jobs.forget { [feed] in feed.image.migrations.open[$0] != nil }
    needsTidying = true
    guard machine.isLeader, !isTidying, !machine.state.fences.isEmpty || !machine.state.arrivals.isEmpty else { return }
    isTidying = true
    LoopActor.start {
      while self.needsTidying, self.machine.isLeader {
        self.needsTidying = false
        await self.tidyShard()
      }
      self.isTidying = false
    }
  }

  private func tidyShard() async {
    let image = feed.image
    for (tablet, fence) in machine.state.fences.sorted(by: { $0.key < $1.key }) {
      // Skip fences that are newer than this node's metadata. A tablet that has moved away stays fenced until it is
      // dropped.
      guard image.index >= fence.metadataIndex, image.tablets[tablet]?.isHeld(by: configuration.shardID) == true,
        image.migrations.open[fence.migrationID]?.isCutting(attempt: fence.attempt) != true
      else { continue }
      await carryOut(
        try? machine.fenceEntry(
          tablet,
          FenceEntry(
            migrationID: fence.migrationID, attempt: fence.attempt, action: .lift, metadataIndex: image.index)))
    }
    for (tablet, arrival) in machine.state.arrivals.sorted(by: { $0.key < $1.key }) {
      // Skip arrivals that are newer than this node's metadata.
      guard image.index >= machine.state.metadataIndex else { continue }
      let migration = image.migrations.open[arrival.migrationID]
      let isOwner = image.tablets[tablet]?.isHeld(by: configuration.shardID) == true
      let isOver = isOwner && (migration == nil || migration?.origin == configuration.shardID)
      // A kept copy that began to follow while the tablet was being dropped.
      let isLeft = !isOwner && machine.engine.tablets[tablet] == nil && !image.isKept(tablet, on: configuration.shardID)
      guard isOver || isLeft else { continue }
      await carryOut(
        try? machine.arrivalEntry(
          tablet, ArrivalEntry(migrationID: arrival.migrationID, step: .ended(metadataIndex: image.index))))
    }
  }

  private func carryOut(_ payload: [UInt8]?) async {
    guard let payload else { return }
    do throws(ReplicaError) {
      _ = try await replica.propose(payload)
    } catch {
      guard machine.isLeader else { return }
      try? await loopSleep(milliseconds: 20)
      needsTidying = true
    }
    changed.wake()
  }
}

extension MoveStepResult {
  var message: Kunlog_Storage_V1_MoveStepDone {
    .with {
      $0.shardIndex = shardIndex
      $0.sourceIndex = sourceIndex
      $0.lengthBytes = lengthBytes
      $0.checksum = Data(checksum)
      $0.rows = rows
      $0.followerIndex = followerIndex
      $0.logFrom = logFrom
    }
  }
}
