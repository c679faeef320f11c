import Coordination
import EventLoop
import Glibc
import FoundationEssentials
import Logging
import Metadata
import ProtocolStorage
import RPC
import Replica
import SQLTypes
import StorageEngine
import StorageModel
import StorageWire

/// The service `kunlog.storage.v1.Storage` of one replica.
///
/// It lives as long as the process. A weak reference to it would slow down every retain and release.
@LoopActor
final class StorageService {
  /// How long a request without a deadline may wait for the metadata.
  static let patienceMilliseconds = 30_000
  /// Most concurrent requests. More are refused.
  static let maximumRequests = 4096

  let configuration: StorageNodeConfiguration
  let feed: any MetadataFeed
  let machine: ShardStateMachine
  let replica: any ShardLog
  let reconciler: SchemaReconciler
  let engine: any StorageEngine
  let transactions: OpenTransactions
  let prepared: PreparedTransactions
  let moves: MoveDesk
  let clock: ShardClock
  /// nil if the log itself waits for the shard's fullsync level.
  let fullsync: FullsyncGate?
  let epochs: ShardEpochs
  private(set) var advisoryLocks: AdvisoryLockKeeper!
  let groupCommit = GroupCommit()
  private(set) var streams: StreamSource!
  /// Set by `BackupSource`.
  var archivedMetadataIndexes: () -> [Int64: UInt64] = { [:] }
  var heldMetadataIndex: () -> UInt64? = { nil }
  var backupTimes = BackupTimes()
  /// See `StorageNode.completeStatus`.
  var completeStatus: @LoopActor (inout Kunlog_Storage_V1_StatusResponse) -> Void = { _ in }
  var requestsAtWork = 0
  /// While the node drains: which new requests must wait, and how many do.
  var holds = Holding.nothing
  var heldRequests = 0
  let statistics = ExecuteStatistics()
  private var tidier: LoopTimer?
  private var clockWatch: ClockWatch?
  private var readCounter: UInt64 = 0
  /// When this replica began to lead, on the loop's clock.
  private(set) var leadingSince: UInt64 = 0

  init(
    configuration: StorageNodeConfiguration, feed: any MetadataFeed, machine: ShardStateMachine,
    replica: any ShardLog, fullsync: FullsyncGate?, reconciler: SchemaReconciler, logger: Logger
  ) {
    self.configuration = configuration
    self.feed = feed
    self.machine = machine
    self.replica = replica
    self.reconciler = reconciler
    engine = machine.engine
    moves = MoveDesk(
      configuration: configuration, feed: feed, machine: machine, replica: replica, reconciler: reconciler,
      logger: logger)
    self.fullsync = fullsync
    clock = machine.clock
    clock.metadataIndex = { max(feed.index, machine.state.decisionIndex) }
    epochs = ShardEpochs(feed: feed, machine: machine, replica: replica)
    transactions = OpenTransactions(engine: machine.engine)
    prepared = PreparedTransactions(machine: machine, feed: feed, replica: replica, open: transactions)
    prepared.mayNeedTablets = {
      !reconciler.hasReached(0) || !feed.image.migrations.open.isEmpty
    }
    streams = StreamSource(self)
    advisoryLocks = AdvisoryLockKeeper(self)
    epochs.onChange = { [self] in
      transactions.rollbackEnded(epochs.roster)
      advisoryLocks.releaseRetired()
    }
    clockWatch = ClockWatch(self)
    let noteDepartures: @LoopActor () -> Void = { [self] in
      // A follower's metadata may be older than its log.
      let image = feed.image
      engine.retention = Retention(image)
      engine.noteDepartures(before: clock.last) { image.tablets[$0]?.epoch ?? .max > $1 }
    }
    feed.observe(noteDepartures)
    machine.onDeparting = noteDepartures
    tidier = LoopTimer(everyMilliseconds: Self.tidyMilliseconds) { [self] in
      tidyFollowers()
      forgetDroppedScans()
    }
  }

  /// The counts of a tablet that has moved stay, because the statistics views add up those of all nodes.
  private func forgetDroppedScans() {
    let image = feed.image
    engine.scanCounters.forget { kind in
      if case .index(let id) = kind.path, image.indexes[id] == nil { true } else { image.tablets[kind.tablet] == nil }
    }
  }

  func register(on server: RPCServer) {
    moves.register(on: server)
    streams.register(on: server)
    registerEpochs(on: server)
    server.handleStream(StorageMethods.execute) { [self] request, writer, context, end in
      do throws(RPCError) {
        try check(request.clusterID, request.shardID)
        let call = ExecuteCall(
          service: self, DecodedRequest(request), nil, writer: writer, context: context)
        try start(call) { end(call.missingAnswer) }
      } catch {
        end(error)
      }
    }
    server.handleMessages(StorageMethods.executeSeries) { [self] writer, context, end in
      SeriesCall(service: self, writer: writer, context: context, end: end).receive
    }
    server.handle(StorageMethods.commit) { [self] request, _ in
      try check(request.clusterID, request.shardID)
      clock.observe(Timestamp(wire: request.clock))
      var response = await commit(TransactionName(Array(request.transactionID)), request.ticket)
      if let error = await confirm(response.committedIndex) { response.failure = Failures.message(error) }
      response.clock = clock.last.wire
      return response
    }
    server.handle(StorageMethods.confirm) { [self] request, _ in
      try check(request.clusterID, request.shardID)
      guard machine.isLeader, await leadsStill() else { return .with { $0.notLeader = notLeader } }
      let index = replica.commitIndex
      guard let error = await fullsync?.pass(index) else { return .with { $0.committedIndex = index } }
      return .with { $0.failure = Failures.message(error) }
    }
    server.handle(StorageMethods.prepare) { [self] request, _ in
      try check(request.clusterID, request.shardID)
      return await prepare(PrepareMessage(wire: request))
    }
    server.handle(StorageMethods.finish) { [self] request, _ in
      try check(request.clusterID, request.shardID)
      return await finish(FinishMessage(wire: request))
    }
    server.handle(StorageMethods.hold) { [self] request, _ in
      try check(request.clusterID, request.shardID)
      return await hold(Array(request.name))
    }
    server.handle(StorageMethods.transactions) { [self] request, _ in
      try check(request.clusterID, request.shardID)
      if request.suspectsDeadlock { engine.endWaitsThatGiveWay() }
      return await list(onlyBlocking: request.onlyBlocking)
    }
    server.handle(StorageMethods.rollback) { [self] request, _ in
      try check(request.clusterID, request.shardID)
      let id = TransactionName(Array(request.transactionID))
      advisoryLocks.remove(id)
      if let entry = transactions[id] { await transactions.rollback(entry) }
      return Kunlog_Storage_V1_RollbackResponse()
    }
    server.handle(StorageMethods.keepAlive) { [self] request, context in
      try check(request.clusterID, request.shardID)
      let known = request.transactionIds.compactMap { transactions[TransactionName(Array($0))] }
      for entry in known { entry.heard(on: context.connectionProbe) }
      for id in request.preparing { prepared.stillPreparing(GlobalTransactionID(wire: id)) }
      return .with {
        $0.silenceMilliseconds = UInt32(OpenTransactions.silenceMilliseconds)
        if machine.isLeader { $0.loggingIds = known.filter(\.isCommitting).map { Data($0.id.bytes) } }
      }
    }
    server.handle(StorageMethods.status) { [self] request, _ in
      if request.missesLeader { replica.wake() }
      var response = request.onlySpace ? space() : await status(usage: request.usage)
      if request.scans { response.scans = .init(engine.scanCounters.counts) }
      return response
    }
  }

  private func registerEpochs(on server: RPCServer) {
    server.handle(StorageMethods.resolve) { [self] request, _ in
      try check(request.clusterID, request.shardID)
      guard let ticket = request.ticket else { throw RPCError(.invalidArgument, "the request has no ticket") }
      return await resolve(ticket, of: TransactionName(Array(request.transactionID)))
    }
    server.handle(StorageMethods.fence) { [self] request, _ in
      try check(request.clusterID, request.shardID)
      return await fence(request)
    }
    server.handle(StorageMethods.advisoryLocks) { [self] request, _ in
      try check(request.clusterID, request.shardID)
      return try await advisoryLocks.answer(request)
    }
  }

  /// Serves a request, and calls `then` when it has ended.
  func start(_ call: ExecuteCall, then: @escaping @LoopActor () -> Void) throws(RPCError) {
    guard requestsAtWork < Self.maximumRequests else {
      throw RPCError(.resourceExhausted, "the shard is overloaded; retry later")
    }
    requestsAtWork += 1
    call.onEnd = then
    call.proceed()
    if call.step != .ended { prepared.hurry(if: !call.shape.onlyWritesRows) }
  }

  func ended(_ call: ExecuteCall) {
    requestsAtWork -= 1
    // A commit by itself is no statement.
    if call.fragments.isEmpty, call.request.commit { return }
    statistics.ended(
      isWrite: call.shape.writes, call.result, startedAt: call.startedAt)
    guard call.result == .ok else { return }
    if call.shape.hasReplicaPoint { statistics.replicaReads &+= 1 }
    let open = call.id.bytes.isEmpty || call.request.commit ? nil : transactions[call.id]
    var last = open?.lastTablet
    statistics.uses.add(call.shape.uses, after: &last, isInTransaction: open != nil)
    open?.lastTablet = last
  }

  func leadershipChanged(_ isLeader: Bool) {
    advisoryLocks.leadershipChanged()
    if isLeader {
      leadingSince = Loop.now
      epochs.beganLeading()
    } else {
      transactions.forgetAll()
    }
    prepared.leadershipChanged(isLeader)
    moves.leadershipChanged(isLeader)
  }

  func stop() async {
    tidier?.cancel()
    clockWatch?.stop()
    transactions.stop()
    prepared.stop()
    moves.stop()
    streams.stop()
  }

  /// The answer of a replica that does not lead.
  var notLeader: Kunlog_Storage_V1_NotLeader {
    let status = replica.standing
    return .with {
      // If this node leads but does not serve yet, name nobody.
      guard let leader = status.leaderID, leader != configuration.nodeID.rawValue else { return }
      $0.leaderNodeID = leader
      $0.leaderAddress = status.leaderAddress ?? ""
    }
  }

  /// Every answer that depends on the shard's state needs this, unless it is logged: a newer leader may have changed the
  /// rows that a write has left as they were, or that a transaction has only locked.
  func leadsStill() async -> Bool {
    let leadership = machine.leadership
    return (try? await replica.readIndex()) != nil && isLeading(leadership)
  }

  func check(_ clusterID: Data, _ shardID: UInt32) throws(RPCError) { try check(Array(clusterID), shardID) }

  func check(_ clusterID: [UInt8], _ shardID: UInt32) throws(RPCError) {
    guard clusterID == configuration.clusterID.rawValue else {
      throw RPCError(.failedPrecondition, "this node belongs to another cluster")
    }
    guard shardID == configuration.shardID.rawValue else {
      throw RPCError(
        .failedPrecondition, "this node holds a replica of shard \(configuration.shardID), not of shard \(shardID)")
    }
  }

  /// See `ShardSession.logsWholeRows`.
  var logsWholeRows: Bool { streams.logsWholeRows || moves.source.logsWholeRows }

  /// A name for a read outside of transactions. The names that compute nodes choose are longer.
  func readID() -> TransactionName {
    readCounter += 1
    return TransactionName(Array("read \(readCounter)".utf8))
  }

  // MARK: Committing

  /// Commits an open transaction.
  private func commit(_ id: TransactionName, _ ticket: CommitTicket?) async -> Kunlog_Storage_V1_CommitResponse {
    if let entry = transactions[id], entry.isBusy { await transactions.rested(entry) }
    guard let ticket else { return await commitWithoutTicket(id) }
    guard !epochs.hasEnded(ticket.epoch) else { return .with { $0.failure = ShardEpochs.refusal(of: ticket.epoch) } }
    // A ticket is sent only once, to the node at which the transaction ran.
    guard machine.isLeader, let entry = transactions[id] else { return .with { $0.unknownTransaction = true } }
    entry.isBusy = true
    return await commit(entry, [ShardEntry.Member(id: id, affected: [], ticket: ticket)])
  }

  /// Commits an open transaction that the caller has marked busy, and closes it.
  func commit(_ entry: OpenTransactions.Entry, _ members: [ShardEntry.Member]) async
    -> Kunlog_Storage_V1_CommitResponse
  {
    defer { transactions.close(entry) }
    // From now on nobody else may roll it back, since the client must get the true outcome of the commit.
    entry.isCommitting = true
    do {
      let changes = try await engine.changes(of: entry.id)
      guard !changes.isEmpty else {
        await engine.rollback(entry.id)
        guard await leadsStill() else { return .with { $0.notLeader = notLeader } }
        return .with { $0.committedIndex = 0 }
      }
      let index = try await propose(entry.id, ShardEntry.Body(members: members, changesets: changes))
      return .with { $0.committedIndex = index }
    } catch let error as SQLError {
      await engine.rollback(entry.id)
      return .with { $0.failure = Failures.message(error) }
    } catch {
      return replicaFailure(error)
    }
  }

  /// Waits until a client may be told of a committed entry; returns its error if it may not. A retry can be answered before
  /// the changes of the original request are visible to readers.
  func confirm(_ index: UInt64) async -> SQLError? {
    await machine.waitUntilEffective(index)
    return await fullsync?.pass(index)
  }

  /// Whether `confirm` has nothing to wait for.
  func isConfirmed(_ index: UInt64) -> Bool { machine.isEffective(index) && fullsync?.isConfirmed(index) != false }

  /// The answer to a commit whose proposal has failed.
  func replicaFailure(_ error: any Error) -> Kunlog_Storage_V1_CommitResponse {
    switch error as? ReplicaError {
    case .notLeader, .lostLeadership, .stopped: return .with { $0.notLeader = notLeader }
    case .failed(let reason):
      return .with { $0.failure = Failures.message(.unknownCommit("The shard has failed: \(reason)")) }
    case .diskFull(let path):
      return .with {
        $0.failure = Failures.message(
          SQLError(.diskFull, "the disk of \(path) is full; the transaction was rolled back"))
      }
    case .rejected(let reason):
      return .with {
        $0.failure = Failures.message(SQLError(.systemError, "\(reason); the transaction was rolled back"))
      }
    case .overloaded:
      return .with {
        $0.failure = Failures.message(
          SQLError(.insufficientResources, "the shard is overloaded; the transaction was rolled back"))
      }
    default:
      return .with { $0.failure = Failures.message(SQLError(.internalError, "the shard cannot commit: \(error)")) }
    }
  }

  // MARK: Status

  /// Does not touch the tablets, of which there may be many.
  private func space() -> Kunlog_Storage_V1_StatusResponse {
    .with {
      $0.role = replica.standing.role
      setSpace(&$0)
    }
  }

  private func setSpace(_ response: inout Kunlog_Storage_V1_StatusResponse) {
    guard let space = try? FileSystem.space(configuration.dataDirectory) else { return }
    response.diskFreeBytes = space.freeBytes
    response.diskTotalBytes = space.totalBytes
  }

  private static let coreCount = UInt64(max(1, Cores.count))

  private static func microseconds(of clock: clockid_t) -> UInt64 {
    var time = timespec()
    clock_gettime(clock, &time)
    return UInt64(time.tv_sec * 1_000_000 + time.tv_nsec / 1000)
  }

  private func status(usage: Bool) async -> Kunlog_Storage_V1_StatusResponse {
    let statistics = await engine.statistics()
    let status = replica.standing
    return .with {
      setSpace(&$0)
      completeStatus(&$0)
      ($0.featureLevel, $0.icuVersion) = (FeatureLevel.current, configuration.icuVersion)
      $0.shardID = configuration.shardID.rawValue
      $0.nodeID = configuration.nodeID.rawValue
      $0.role = status.role
      $0.term = status.term
      $0.leaderNodeID = status.leaderID ?? 0
      $0.commitIndex = replica.commitIndex
      ($0.appliedIndex, $0.effectiveIndex) = (replica.appliedIndex, effectiveIndex)
      $0.lastIndex = status.lastIndex
      $0.metadataIndex = machine.isLeader ? reconciler.consumedIndex : machine.state.metadataIndex
      $0.tablets = UInt64(statistics.tablets)
      $0.sizeBytes = statistics.sizeBytes
      $0.setAsideTabletIds = engine.tablets.filter { $0.value.conflicts > 0 }.keys.map(\.rawValue).sorted()
      $0.wantedTabletIds = engine.wantedTablets.map(\.rawValue).sorted()
      $0.awaitedNodeIds = fullsync?.awaitedNodes.map(\.rawValue) ?? []
      $0.slotLagBytes = streams.lagBytes
      ($0.archivedMetadataIndexes, $0.heldMetadataIndex) = (archivedMetadataIndexes(), heldMetadataIndex() ?? 0)
      $0.openTransactions = UInt32(clamping: transactions.count)
      if usage {
        // The load of a copy would be taken for that of its tablet.
        let own = statistics.sizes.filter {
          feed.route(of: $0.key)?.automaticMirror?.copies.contains(configuration.shardID) != true
        }
        $0.loopMicroseconds = Self.microseconds(of: CLOCK_THREAD_CPUTIME_ID)
        $0.microsecondsPerCore = Self.microseconds(of: CLOCK_PROCESS_CPUTIME_ID) / Self.coreCount
        $0.usage = own.sorted { $0.key < $1.key }.map { tablet, size in
          let uses = self.statistics.uses.counts[tablet]
          return .with {
            $0.tabletID = tablet.rawValue
            $0.sizeBytes = size
            guard let uses else { return }
            ($0.reads, $0.writes, $0.tied) = (uses.reads, uses.writes, uses.tied)
            if let (partner, count) = uses.partner { ($0.partnerID, $0.withPartner) = (partner.rawValue, count) }
          }
        }
      }
    }
  }
}
