import Coordination
import EventLoop
import Logging
import Metadata
import Replica
import ReplicationGroup
import SQLTypes
import StorageEngine

/// The replicated state of a shard: the engine's tablets, the metadata index of their schema, and the outcomes
/// of commits.
///
/// For an entry that this replica has proposed itself, the transaction is still open in the engine and is committed
/// there. The changes of other entries are applied. The engine's checkpoint contains the rest of the state. After a
/// restart, the entries behind the checkpoint are replayed; tablets that already contain an entry skip it.
///
/// The engine applies slow entries in the background (`StorageEngine.accept`). Here they count as applied. But a
/// proposal, or a decision on a prepared transaction, is answered only once its entry has taken effect. Checkpoints,
/// and a new leader before it serves, wait for all of them.
///
/// A transaction too large for one entry is logged in parts and takes effect with the last part. Until then the parts
/// belong to the state (`TransactionParts`) and to snapshots. No checkpoint is written meanwhile, so that they are
/// replayed.
@LoopActor
package final class ShardStateMachine: StateMachine {
  /// A proposal of this replica whose transaction is still open in the engine.
  struct Held {
    var transaction: TransactionName
    var body: ShardEntry.Body
    /// Set if the proposal is the last part of its transaction.
    var lastPart: (key: TransactionParts.Key, number: UInt32)?
  }

  /// Compute nodes have this long to tell a new leader which snapshots they still read.
  private static let handoverMilliseconds = 10_000
  /// A new leader with lost tablets serves only if it could not hand over within this time.
  private static let lostMilliseconds: UInt64 = 3000

  let engine: any StorageEngine
  let clock = ShardClock()
  let nodeID: UInt64
  let labels: LabelClock
  /// A random number that distinguishes this process's entries from those of an earlier process of the node.
  let life: UInt64
  private let logger: Logger
  package private(set) var appliedIndex: UInt64
  package private(set) var state: ShardState
  /// The entry since which transactions in parts have always been incomplete or prepared; nil: there are none; 0: unknown.
  private(set) var partsSince: UInt64?
  /// Whether it leads and is ready to serve.
  private(set) var isLeader = false
  /// Whether Raft has elected it.
  private var isElected = false
  /// Number of times that this replica became leader. What was begun in an earlier leadership is lost.
  private(set) var leadership: UInt64 = 0
  /// Transactions applied since the process started.
  private(set) var committedTransactions: UInt64 = 0
  /// Called after each change of leadership; with true only once all earlier entries are applied.
  var onLeadership: (@LoopActor (Bool) -> Void)?
  /// Called after a transaction was prepared, and after its decision was carried out.
  var onPrepared: (@LoopActor (PreparedTransaction) -> Void)?
  var onFinished: (@LoopActor (PreparedTransaction) -> Void)?
  /// Called once if the engine cannot apply the log any more.
  package var onFailure: (@LoopActor (String) -> Void)?
  /// Called after fences were set or lifted.
  var onFences: (@LoopActor () -> Void)?
  /// Called with the tablets that an arrival has created or changed, once the engine has them.
  var onArrived: (@LoopActor (Set<TabletID>) -> Void)?
  /// Called when the engine keeps a tablet for older snapshots. It may have left already.
  var onDeparting: (@LoopActor () -> Void)?
  /// Called at a mark, with its number and index, when the engine has accepted exactly the entries before it.
  var onMark: (@LoopActor (UInt64, UInt64) async -> Void)?
  /// Woken after entries were applied.
  let applied = WakeUp()
  /// The first entries that moves and backups still need, see `StateMachine.heldIndex`.
  var neededIndexes: [@LoopActor () -> UInt64?] = []
  /// The size of the tablets that are arriving.
  var arrivingBytes: @LoopActor () -> UInt64 = { 0 }
  /// The last record of the metadata log that this node has.
  var knownMetadataIndex: @LoopActor () -> UInt64 = { 0 }
  /// The cluster's, as far as this node knows.
  var featureLevel: @LoopActor () -> UInt32 = { 0 }

  /// Entries that the engine still applies in the background, with their waiters.
  private var underWay: [UInt64: [@LoopActor (ReplicaError?) -> Void]] = [:]
  var held: [UInt64: Held] = [:]
  /// Of the transactions that this leader is logging in parts. The state shares them, so they are not spilled again.
  var proposedPieces: [TransactionParts.Key: [LargeBytes]] = [:]
  var sequence: UInt64 = 0
  /// Whether the last entry has asked followers to keep commits.
  var followersKeepHistory = false
  /// Held while entries are applied, and while a snapshot of the tablets begins.
  let gate = SerialGate()
  /// What `applyAtOnce` has left to `apply`. It holds the gate meanwhile.
  private var unfinished: Batch?
  /// Rolls back the open transactions after the leadership was lost.
  private var demotion: Task<Void, Never>?
  /// Takes the locks of prepared transactions before this leader serves.
  private var adoption: Task<Void, Never>?
  private(set) var checkpoints: ShardCheckpoints!
  let encoder = WorkerThread(name: "state")

  /// Creates the state machine of an engine that was just opened.
  package init(engine: any StorageEngine, opened: EngineState, nodeID: UInt64, logger: Logger) throws {
    self.engine = engine
    self.nodeID = nodeID
    self.logger = logger
    labels = LabelClock(node: nodeID, isMeta: false)
    life = UInt64.random(in: 1...UInt64.max)
    state = try ShardState(encoded: opened.nodeState)
    partsSince = state.hasOpenParts ? 0 : nil
    appliedIndex = opened.index
    checkpoints = ShardCheckpoints(self, at: opened.index, logger: logger)
  }

  /// Writes a last checkpoint. Nothing may be applied afterwards.
  package func close() async {
    await adoption?.value
    await demotion?.value
    await checkpoints.close()
    encoder.shutdown()
  }

  var lostTablets: Set<TabletID> { engine.wantedTablets.filter { engine.tablets[$0]?.isLost == true } }

  // MARK: StateMachine

  package var heldIndex: UInt64? { neededIndexes.compactMap { $0() }.min() }
  /// A split reads the log from before its own rows. The entries that hold them are a little larger.
  package var expectedBytes: Int { Int(clamping: arrivingBytes()) / 8 * 9 }

  /// Entries whose effects are in the state, and what remains to be done for them.
  private struct Batch {
    var outputs: [UInt64] = []
    var forEngine: [EngineEntry] = []
    var prepared: [PreparedTransaction] = []
    var finished: [(transaction: PreparedTransaction, index: UInt64)] = []
    var arrived: [(tablets: Set<TabletID>, index: UInt64)] = []
  }

  /// Takes a leader's own transactions.
  package func applyAtOnce(_ entries: [CommittedEntry]) -> [UInt64]? {
    guard isLeader, state.parts.isEmpty, gate.tryEnter() else { return nil }
    var batch = Batch()
    for entry in entries {
      guard let effect = immediateEffect(of: entry) else { break }
      add(effect, at: entry.index, to: &batch)
    }
    let done = engine.applyAtOnce(batch.forEngine[...])
    guard batch.outputs.count == entries.count, done == batch.forEngine.count else {
      batch.forEngine.removeFirst(done)
      unfinished = batch
      return nil
    }
    defer { gate.leave() }
    conclude(batch, through: entries.last?.index ?? 0, changesFences: false)
    return batch.outputs
  }

  /// Returns each entry's index; 0 if it had no effect, for instance because earlier parts of its transaction are
  /// missing.
  package func apply(_ entries: [CommittedEntry]) async throws -> [UInt64] {
    // A demotion may wait for the transactions of an unfinished batch.
    if unfinished == nil {
      await checkpoints.prepareForEntries()
      await demotion?.value
      await gate.enter()
    }
    defer { gate.leave() }
    var batch = unfinished.take() ?? Batch()
    let fences = state.fences
    for entry in entries[batch.outputs.count...] {
      state.parts.enter(term: entry.term)
      let effect = try await effect(of: entry)
      if case .mark(let mark) = effect {
        try await accept(exchange(&batch.forEngine, with: []))
        await onMark?(mark, entry.index)
      } else if case .departing(let tablet, let epoch) = effect {
        try await accept(exchange(&batch.forEngine, with: []))
        await engine.keepDeparting(tablet, epoch: epoch, at: entry.index)
        onDeparting?()
      }
      add(effect, at: entry.index, to: &batch)
    }
    try await accept(batch.forEngine)
    conclude(batch, through: entries.last?.index ?? 0, changesFences: state.fences != fences)
    return batch.outputs
  }

  private func add(_ effect: Effect, at index: UInt64, to batch: inout Batch) {
    var output = index
    switch effect {
    case .engine(let change): batch.forEngine.append(change)
    case .arrived(let changes):
      if !changes.isEmpty { batch.forEngine.append(.schema(changes, index: index)) }
      batch.arrived.append((Set(changes.map(\.tabletID)), index))
    case .prepared(let transaction): batch.prepared.append(transaction)
    case .finished(let transaction, let change):
      batch.finished.append((transaction, index))
      if let change { batch.forEngine.append(change) }
    case .kept, .mark, .departing: break
    case .void: output = 0
    }
    batch.outputs.append(output)
    if partsSince != nil || !state.parts.isEmpty { partsSince = state.hasOpenParts ? partsSince ?? index : nil }
  }

  /// The engine has accepted the batch.
  private func conclude(_ batch: Batch, through last: UInt64, changesFences: Bool) {
    appliedIndex = max(appliedIndex, last)
    checkpoints.noteApplied()
    for transaction in batch.prepared { onPrepared?(transaction) }
    for (transaction, index) in batch.finished {
      whenEffective(index) { [weak self] error in if error == nil { self?.onFinished?(transaction) } }
    }
    for (tablets, index) in batch.arrived {
      whenEffective(index) { [weak self] error in if error == nil { self?.onArrived?(tablets) } }
    }
    if changesFences { onFences?() }
    applied.wake()
  }

  private func accept(_ batch: [EngineEntry]) async throws {
    if !engine.isDurable { await checkpoints.awaitFeatureLevel() }
    do {
      for index in try await engine.accept(batch) { follow(index) }
    } catch {
      logger.log(level: Self.level(of: error), "the shard's log cannot be applied: \(error)")
      throw error
    }
  }

  package func whenEffective(_ index: UInt64, _ then: @escaping @LoopActor (ReplicaError?) -> Void) {
    guard underWay[index] != nil else { return then(nil) }
    underWay[index]!.append(then)
  }

  /// Returns once an applied entry has taken effect, or has failed.
  func waitUntilEffective(_ index: UInt64) async {
    guard underWay[index] != nil else { return }
    await withUnsafeContinuation { continuation in whenEffective(index) { _ in continuation.resume() } }
  }

  func isEffective(_ index: UInt64) -> Bool { underWay[index] == nil }

  /// The first applied entry that has not taken effect.
  var firstUnderWay: UInt64? { underWay.keys.min() }

  /// Waits for an entry that the engine applies in the background, and then calls its waiters.
  private func follow(_ index: UInt64) {
    underWay[index] = []
    LoopActor.start {
      var failure: ReplicaError?
      do throws(SQLError) { try await self.engine.settle(entry: index) } catch {
        failure = .failed("the shard's log cannot be applied: \(error)")
        self.fail("entry \(index) of the shard's log cannot be applied: \(error)", level: Self.level(of: error))
      }
      for waiting in self.underWay.removeValue(forKey: index) ?? [] { waiting(failure) }
    }
  }

  /// If the engine has only lost its `RowStore`, the next leader applies the entries.
  private static func level(of error: SQLError) -> Logger.Level {
    error.sqlState == .serializationFailure ? .debug : .critical
  }

  func fail(_ reason: String, level: Logger.Level = .critical) {
    logger.log(level: level, "\(reason)")
    let told = onFailure
    onFailure = nil
    told?(reason)
  }

  /// What must be done for an entry.
  private enum Effect {
    case engine(EngineEntry)
    /// It only changes the state beside the tablets.
    case kept
    /// An arrival begins, or changes its tablets' definitions.
    case arrived([TabletChange])
    case prepared(PreparedTransaction)
    /// It decides a prepared transaction. If that commits, there is an entry for the engine.
    case finished(PreparedTransaction, EngineEntry?)
    case mark(UInt64)
    /// The tablet gets no more writes before it moves.
    case departing(TabletID, epoch: UInt64)
    /// It has no effect, for instance because earlier parts of its transaction are missing.
    case void
  }

  /// nil: the entry does not commit or prepare a transaction that is open here.
  private func effect(ofHeld origin: ShardEntry.Origin, _ index: UInt64) -> Effect? {
    guard origin.nodeID == nodeID, origin.life == life, let held = held.removeValue(forKey: origin.sequence) else {
      return nil
    }
    if let last = held.lastPart, state.parts.complete([], number: last.number, of: last.key) == nil { return .void }
    if let preparation = held.body.preparation {
      return prepare(held.transaction, preparation, held.body.changesets, index)
    }
    remember(held.body.members, index)
    return .engine(.commit(held.transaction, held.body.changesets, index: index))
  }

  /// For a leader. nil: the entry may have to wait, and nothing was done.
  private func immediateEffect(of entry: CommittedEntry) -> Effect? {
    guard let origin = try? ShardEntry.origin(of: entry.payload) else { return nil }
    if let effect = effect(ofHeld: origin, entry.index) { return effect }
    // A finish is short, and other entries should not be decoded twice.
    guard entry.payload.count < ShardEntry.finishBytes,
      case .finish(let id, .commit, let decision)? = try? ShardEntry(encoded: entry.payload).kind
    else { return nil }
    return commit(id, decision, entry.index)
  }

  private func effect(of entry: CommittedEntry) async throws -> Effect {
    let origin = try ShardEntry.origin(of: entry.payload)
    if let effect = effect(ofHeld: origin, entry.index) { return effect }
    let decoded = try ShardEntry(encoded: entry.payload)
    if !isLeader { follow(decoded, of: entry.term) }
    switch decoded.kind {
    case .transactions(let members, let changesets, let preparation):
      let body = ShardEntry.Body(members: members, changesets: changesets, preparation: preparation)
      return try effect(of: body, entry, at: decoded.timestamp)
    case .finish(let id, let outcome, let decision):
      return outcome == .commit ? commit(id, decision, entry.index) : await abort(id)
    case .schema(let metadataIndex, let changes):
      state.metadataIndex = max(state.metadataIndex, metadataIndex)
      for case .drop(let tablet) in changes { state.dropped(tablet) }
      return .engine(.schema(changes, index: entry.index))
    case .mark(let mark): return .mark(mark)
    case .roster(let roster):
      state.outcomes.apply(roster)
      return .kept
    case .cancellation(let ticket):
      state.outcomes.apply(CommitOutcomes.Outcome(ticket, index: 0))
      return .kept
    case .fence(let tablet, let fence):
      guard state.apply(fence, to: tablet, at: entry.index) else { return .void }
      return fence.action == .writes ? .departing(tablet, epoch: fence.epoch) : .kept
    case .arrival(let tablet, let arrival):
      guard case .inParts(let number) = arrival.step else { return try effect(of: arrival, of: tablet, entry.index) }
      guard let bytes = state.parts.abandon(.init(nodeID: origin.nodeID, life: origin.life, transaction: number)),
        case .arrival(_, let whole) = try await encoder.run({ try ShardEntry(encoded: bytes.read()).kind })
      else { return .void }
      return try effect(of: whole, of: tablet, entry.index)
    case .part(let transaction, let number, let piece, let isLast):
      let key = TransactionParts.Key(nodeID: origin.nodeID, life: origin.life, transaction: transaction)
      guard isLast else {
        state.parts.add(
          proposedPieces[key]?[Int(number)] ?? LargeBytes(piece), number: number, to: key, term: entry.term)
        if case let spill = engine.spill, state.parts.needsSpill(spill) {
          state.parts = try await encoder.run { [parts = state.parts] in
            var parts = parts
            parts.spill(to: spill)
            return parts
          }
        }
        return .kept
      }
      guard let pieces = state.parts.complete(piece, number: number, of: key) else { return .void }
      return try effect(of: await encoder.run { try ShardEntry.body(pieces) }, entry, at: decoded.timestamp)
    case .abandoned(let transaction):
      state.parts.abandon(
        TransactionParts.Key(nodeID: origin.nodeID, life: origin.life, transaction: transaction))
      return .kept
    }
  }

  private func effect(of arrival: ArrivalEntry, of tablet: TabletID, _ index: UInt64) throws -> Effect {
    switch state.apply(arrival, of: tablet) {
    case ArrivalEffect.none?: if case .follow = arrival.step { return .arrived([]) } else { return .kept }
    case .rows(let bytes)?:
      return .engine(.changes([TabletChangeset(tabletID: tablet, bytes: LargeBytes(bytes))], index: index))
    case .schema(let change)?: return .arrived([change])
    case .shares(let bytes)?:
      let changesets = try TabletShares.changes(bytes).map { TabletChangeset(tabletID: $0, bytes: LargeBytes($1)) }
      return changesets.isEmpty ? .kept : .engine(.changes(changesets, index: index))
    case .pieces(let changes)?: return .arrived(changes)
    case nil: return .void
    }
  }

  /// Learns from a leader's entry what this replica needs to serve the same snapshots.
  private func follow(_ entry: ShardEntry, of term: UInt64) {
    engine.oldestSnapshotOfLeader = entry.oldestSnapshot
    guard let timestamp = entry.timestamp else { return clock.forget() }
    clock.note(timestamp, in: term, decisionIndex: state.decisionIndex)
  }

  /// The effect of transactions that ran on another replica or are replayed.
  private func effect(of body: ShardEntry.Body, _ entry: CommittedEntry, at timestamp: Timestamp?) throws -> Effect {
    guard let preparation = body.preparation else {
      remember(body.members, entry.index)
      return .engine(.changes(body.committed(at: timestamp ?? .zero).changesets, index: entry.index))
    }
    guard let member = body.members.first else { throw DamagedEntry(reason: "it prepares no transaction") }
    return prepare(member.id, preparation, body.changesets, entry.index)
  }

  private func prepare(
    _ id: TransactionName, _ preparation: ShardEntry.Preparation, _ changesets: [TabletChangeset], _ index: UInt64
  ) -> Effect {
    let transaction = PreparedTransaction(
      transaction: id, preparation: preparation, changesets: changesets, index: index)
    state.prepared[preparation.id] = transaction
    clock.observe(Timestamp(metadataIndex: 0, microseconds: UInt64(clamping: preparation.timeMicroseconds)))
    return .prepared(transaction)
  }

  private func abort(_ id: GlobalTransactionID) async -> Effect {
    guard let prepared = state.prepared.removeValue(forKey: id) else { return .kept }
    await engine.rollback(prepared.transaction)
    return .finished(prepared, nil)
  }

  private func commit(_ id: GlobalTransactionID, _ decisionIndex: UInt64, _ index: UInt64) -> Effect {
    guard let prepared = state.prepared.removeValue(forKey: id) else { return .kept }
    committedTransactions &+= 1
    state.decisionIndex = max(state.decisionIndex, decisionIndex)
    return .finished(prepared, .commit(prepared.transaction, prepared.committed(by: decisionIndex), index: index))
  }

  package func writeSnapshot(to path: String) async throws -> UInt64 { try await checkpoints.writeSnapshot(to: path) }

  package func stateBytes(inSnapshot path: String) async -> Int? { await engine.stateBytes(inSnapshot: path) }

  /// Applies no entry until the body calls `resume` or returns.
  func pausing<Value>(
    _ body: @LoopActor (_ resume: @escaping @LoopActor () -> Void) async throws -> Value
  ) async throws -> Value {
    await gate.enter()
    var isInside = true
    let leave: @LoopActor () -> Void = { [gate] in
      guard isInside else { return }
      isInside = false
      gate.leave()
    }
    defer { leave() }
    return try await body(leave)
  }

  package func restoreSnapshot(from path: String, index: UInt64) async throws {
    await gate.enter()
    defer { gate.leave() }
    let restored = try await engine.restoreSnapshot(from: path)
    guard restored.index == index else {
      throw DamagedEntry(reason: "the snapshot contains index \(restored.index), not \(index)")
    }
    try take(restored)
  }

  /// Begins again from the state that the body puts into the engine. This replica must not lead.
  package func reload(_ body: @LoopActor () async throws -> EngineState) async throws {
    await demotion?.value
    await gate.enter()
    defer { gate.leave() }
    try take(try await body())
  }

  private func take(_ restored: EngineState) throws {
    state = try ShardState(encoded: restored.nodeState)
    partsSince = state.hasOpenParts ? 0 : nil
    (appliedIndex, checkpoints.index) = (restored.index, engine.isDurable ? 0 : restored.index)
    clock.forget()
    onFences?()
  }

  package func leadershipChanged(isLeader: Bool, term: UInt64) {
    guard isLeader != isElected else { return }
    isElected = isLeader
    guard isLeader else { return stepDown() }
    leadership += 1
    engine.setFences(Set(state.fences.keys))
    guard demotion != nil || !state.prepared.isEmpty || !engine.isSettled || !engine.wantedTablets.isEmpty else {
      return lead(in: term)
    }
    let (number, earlier) = (leadership, demotion)
    adoption = Task {
      await earlier?.value
      // Everything that earlier leaders have acknowledged must be visible here.
      do throws(SQLError) { try await engine.settle(nil) } catch { return }
      let deadline = Loop.now + Self.lostMilliseconds * 1_000_000
      while isElected, Loop.now < deadline, !lostTablets.isEmpty { try? await loopSleep(milliseconds: 20) }
      await self.adoptPrepared(number, in: term)
    }
  }

  /// Takes the locks of transactions that were prepared under another leader, before anybody else can take them.
  private func adoptPrepared(_ number: UInt64, in term: UInt64) async {
    for prepared in state.prepared.values.sorted(by: { $0.index < $1.index }) {
      guard isElected, leadership == number else { return }
      await engine.adopt(prepared.transaction, prepared.changesets)
    }
    if isElected, leadership == number { lead(in: term) }
  }

  private func lead(in term: UInt64) {
    clock.beginLeading(in: term)
    if let oldest = engine.oldestSnapshotOfLeader.take() {
      engine.keepHistory(from: oldest, forMilliseconds: Self.handoverMilliseconds)
      followersKeepHistory = true
    }
    demotion = nil
    isLeader = true
    onLeadership?(true)
  }

  private func stepDown() {
    // The next leader may still commit their entries, which are then applied like those of other replicas.
    held = [:]
    let (earlier, adopting) = (demotion, adoption)
    demotion = Task {
      await earlier?.value
      await adopting?.value
      await engine.rollbackAll()
      if !isElected { engine.setFences([]) }
    }
    guard isLeader else { return }
    isLeader = false
    onLeadership?(false)
  }

  private func remember(_ members: [ShardEntry.Member], _ index: UInt64) {
    committedTransactions &+= UInt64(members.count)
    for member in members {
      if let ticket = member.ticket {
        state.outcomes.apply(CommitOutcomes.Outcome(ticket, index: index, affected: member.affected))
      } else if !member.id.bytes.isEmpty {
        state.recent.append(CommitsBeforeEpochs.Transaction(id: member.id, index: index, affected: member.affected))
      }
    }
  }
}

extension ShardState {
  /// Whether a reader of the log needs entries before the last one of an open transaction.
  fileprivate var hasOpenParts: Bool { !parts.isEmpty || prepared.values.contains { $0.changesets.needsParts } }
}
