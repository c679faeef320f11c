import Coordination
import EventLoop
import Logging
import Metadata
import RPC
import Replica
import SQLTypes
import StorageEngine
import StorageModel

/// The prepared transactions of this shard, at its leader. Runs the effects of `CommitParticipant` and lets requests
/// wait for decisions.
@LoopActor
final class PreparedTransactions {
  /// If a coordinator has neither decided for this time nor said that others still prepare, the shard asks the metadata
  /// log to abort.
  static var patienceMilliseconds: UInt64 { UInt64(RoundTrip.extend(600, trips: 4)) }
  private static let tickMilliseconds = 50
  /// How long a shown commit that may be in somebody's way waits for another entry to share a write with, and how long if open
  /// transactions promise one. Other shown commits wait for a tick.
  private static let lingerMilliseconds = (alone: 5, amongOthers: 25)

  private let machine: ShardStateMachine
  private let feed: any MetadataFeed
  private let replica: any ShardLog
  private let open: OpenTransactions
  private var participant = CommitParticipant(patienceMilliseconds: patienceMilliseconds, decisionIndex: 0)
  /// When this leader first saw each transaction prepared, on the loop's clock.
  private var since: [GlobalTransactionID: UInt64] = [:]
  private var waiters: [CommitParticipant.Waiter: @LoopActor (CommitParticipant.Effect?) -> Void] = [:]
  /// The readers among them.
  private var readers: [CommitParticipant.Waiter: (tablets: [TabletID], since: UInt64)] = [:]
  /// Transactions about which the metadata log has not answered. Statements wait for them only until it is asked again.
  private var stranded: Set<GlobalTransactionID> = []
  private var lastWaiter: CommitParticipant.Waiter = 0
  private var timer: LoopTimer?
  /// When the timer began or last fired, on the loop's clock.
  private var tickedAt: UInt64 = 0
  private var lingering: LoopTimer?
  /// When the oldest commit was shown that is not on its way into the log, on the loop's clock.
  private var shownAt: UInt64?
  /// Whether work outside of open transactions may wait for a whole tablet.
  var mayNeedTablets: @LoopActor () -> Bool = { false }
  /// Why the log has not taken the last decision.
  private var refusal = ReplicaError.overloaded
  private let logger = Logger(label: "storage")
  /// How often this node has asked the metadata log to abort, since the process started.
  private(set) var inDoubtCount: UInt64 = 0

  init(machine: ShardStateMachine, feed: any MetadataFeed, replica: any ShardLog, open: OpenTransactions) {
    self.machine = machine
    self.feed = feed
    self.replica = replica
    self.open = open
    machine.onPrepared = { [weak self] in self?.prepared($0) }
    machine.onFinished = { [weak self] in self?.finished($0) }
    feed.observeTablets { [weak self] _ in self?.readDecisions() }
    feed.observe { [weak self] in self?.hurry() }
  }

  func stop() { for each in [timer, lingering] { each?.cancel() } }

  /// The prepared transactions; empty if this replica does not lead.
  var all: [PreparedTransaction] {
    machine.isLeader ? machine.state.prepared.values.sorted { $0.index < $1.index } : []
  }

  subscript(id: GlobalTransactionID) -> PreparedTransaction? { machine.state.prepared[id] }

  /// Milliseconds since this leader first saw it prepared.
  func age(of id: GlobalTransactionID) -> UInt64 {
    let now = Loop.now
    return (now - min(now, since[id] ?? now)) / 1_000_000
  }

  func leadershipChanged(_ isLeader: Bool) {
    participant = CommitParticipant(
      patienceMilliseconds: Self.patienceMilliseconds, decisionIndex: machine.state.decisionIndex)
    (since, stranded, shownAt) = ([:], [], nil)
    timer?.cancel()
    timer = nil
    let waiting = waiters.values
    waiters = [:]
    for waiter in waiting { waiter(nil) }
    guard isLeader else { return }
    for transaction in machine.state.prepared.values { prepared(transaction) }
    readDecisions()
  }

  /// The coordinator reports the decision of the metadata log.
  ///
  /// - Parameter then: called when it is carried out here; with false if this replica no longer leads.
  func finish(
    _ id: GlobalTransactionID, _ outcome: TransactionOutcome, index: UInt64, then: @escaping @LoopActor (Bool) -> Void
  ) {
    lastWaiter += 1
    waiters[lastWaiter] = { then($0 != nil) }
    step(.wait(id, lastWaiter))
    step(.decided(id, outcome, index: index))
  }

  /// The coordinator says that another shard still logs its part.
  func stillPreparing(_ id: GlobalTransactionID) {
    guard machine.isLeader, self[id] != nil else { return }
    step(.stillPreparing(id))
  }

  /// Call it just before a transaction is proposed: that may build on commits which are shown. Throws if the log does not take them.
  func proposeShown() throws(ReplicaError) {
    guard !participant.unlogged.isEmpty else { return }
    step(.logging)
    if !participant.unlogged.isEmpty { throw refusal }
  }

  /// Logs the shown commits soon: they keep their tablets locked in shared mode, and a read may need a fork.
  func hurry(if isHindered: @autoclosure () -> Bool = true) {
    guard let shownAt, lingering?.isActive != true, isHindered() else { return }
    let linger = open.count > 0 ? Self.lingerMilliseconds.amongOthers : Self.lingerMilliseconds.alone
    let left = linger - Int((Loop.now - shownAt) / 1_000_000)
    lingering = LoopTimer(afterMilliseconds: max(0, left)) { [weak self] in self?.step(.logging) }
  }

  /// Waits until the log has all commits that statements can see, or this replica no longer leads.
  func awaitShown() async {
    if machine.isLeader, !participant.isIdle { _ = await wait { .logShown($0) } }
  }

  var hasAnyUnsettled: Bool { !participant.byTablet.isEmpty }

  /// Whether a transaction is prepared on one of the tablets.
  func hasUnsettled(_ tablets: @autoclosure () -> [TabletID]) -> Bool {
    hasAnyUnsettled && participant.isUnsettled(tablets())
  }

  /// Whether the fragment is a query by key whose result is the same however the prepared transactions end.
  func cannotAffect(_ fragment: ShardFragment) -> Bool {
    guard !fragment.keyParameters.isEmpty, !fragment.isWrite, !fragment.locksGaps, fragment.tablets.count == 1,
      case let tablet = fragment.tablets[0],
      machine.engine.tablets[tablet.id]?.definitionIndex == tablet.definitionIndex
    else { return false }
    return participant.unsettled(on: tablet.id).allSatisfy { id in
      // The changes are unknown while the engine applies them.
      self[id]?.changesets.contains { $0.tabletID == tablet.id && $0.mayAffect(fragment) } == false
    }
  }

  /// Waits for the transactions that are prepared on the tablets right now. Their commit may already be acknowledged,
  /// so a read must see it. False if there were none.
  ///
  /// - Parameter tablets: nil: all.
  /// - Throws: 08006 if the metadata log does not answer about one of them.
  @discardableResult
  func settle(_ tablets: [TabletID]?) async throws(SQLError) -> Bool {
    let tablets = tablets ?? participant.unsettledTablets
    guard participant.isUnsettled(tablets) else { return false }
    var reader: CommitParticipant.Waiter = 0
    let answer = await wait {
      (reader, readers[$0]) = ($0, (tablets, Loop.now))
      return .settle(tablets, $0)
    }
    readers[reader] = nil
    if answer == nil, let id = strandedTransaction(on: tablets) { throw .inDoubt(id) }
    return true
  }

  /// Waits for the presently prepared transactions, then holds back the decisions on all later ones. Returns the index
  /// of the last decision that was carried out. Throws if this replica no longer leads.
  func hold(_ name: [UInt8]) async throws(ReplicaError) -> UInt64 {
    guard machine.isLeader, case .held(_, let index) = await wait({ .hold(name, $0) }) else { throw .lostLeadership }
    return index
  }

  /// Carries out all decisions up to the index. This node's metadata must have reached it. False if the hold has
  /// expired or a later decision was already carried out.
  func reach(_ index: UInt64, under name: [UInt8]) async -> Bool {
    guard machine.isLeader else { return false }
    readDecisions()
    guard case .reached(_, let isReached) = await wait({ .reach(index, name, $0) }) else { return false }
    return isReached
  }

  /// Ends the hold after the snapshot was taken.
  func release(_ name: [UInt8]) { step(.release(name)) }

  /// Waits for the effect that answers the input; nil: this replica no longer leads.
  private func wait(
    _ input: (CommitParticipant.Waiter) -> CommitParticipant.Input
  ) async -> CommitParticipant.Effect? {
    lastWaiter += 1
    let waiter = lastWaiter
    return await withUnsafeContinuation { continuation in
      waiters[waiter] = { continuation.resume(returning: $0) }
      step(input(waiter))
    }
  }

  // MARK: What the state machine says

  private func prepared(_ transaction: PreparedTransaction) {
    guard machine.isLeader else { return }
    let id = transaction.preparation.id
    since[id] = Loop.now
    step(
      .prepared(
        id, participants: transaction.preparation.participants, tablets: Set(transaction.changesets.map(\.tabletID)),
        mayShow: machine.engine.mayShow(transaction.transaction, transaction.changesets)))
  }

  private func finished(_ transaction: PreparedTransaction) {
    since[transaction.preparation.id] = nil
    stranded.remove(transaction.preparation.id)
    step(.finished(transaction.preparation.id, decisionIndex: machine.state.decisionIndex))
  }

  private func tick() {
    guard !participant.isIdle else {
      timer?.cancel()
      timer = nil
      return
    }
    // A part of each gap counts, so that a node that is always slow still gives up.
    let (gap, counted) = ((Loop.now - exchange(&tickedAt, with: Loop.now)) / 1_000_000, Self.patienceMilliseconds / 4)
    if gap > counted { step(.paused(gap - counted)) }
    readDecisions()
    participant.patienceMilliseconds = Self.patienceMilliseconds
    step(.tick)
    if !stranded.isEmpty { failWaiters() }
  }

  /// Ends the waits that could last until the meta nodes are back.
  private func failWaiters() {
    let before = Loop.now - min(Loop.now, 2 * Self.patienceMilliseconds * 1_000_000)
    for (waiter, reader) in readers where reader.since < before && strandedTransaction(on: reader.tablets) != nil {
      waiters.removeValue(forKey: waiter)?(nil)
    }
    for (name, locks) in machine.engine.locks {
      guard let wait = locks.wait, wait.since < before,
        let id = stranded.first(where: { self[$0].map { wait.blockers.contains($0.transaction) } == true })
      else { continue }
      machine.engine.cancelWait(of: name, .inDoubt(id))
    }
  }

  private func strandedTransaction(on tablets: [TabletID]) -> GlobalTransactionID? {
    stranded.filter { self[$0]?.changesets.contains { tablets.contains($0.tabletID) } == true }.min()
  }

  /// Looks for decisions in the metadata.
  private func readDecisions() {
    guard machine.isLeader, !participant.isIdle else { return }
    step(.metadata(feed.image.transactions))
  }

  // MARK: Effects

  private func step(_ input: CommitParticipant.Input) {
    for effect in participant.step(input, now: Loop.now / 1_000_000) { run(effect) }
    if participant.unlogged.isEmpty {
      lingering.take()?.cancel()
      shownAt = nil
    }
    guard timer == nil, !participant.isIdle else { return }
    tickedAt = Loop.now
    timer = LoopTimer(afterMilliseconds: Self.tickMilliseconds, repeatMilliseconds: Self.tickMilliseconds) {
      [weak self] in self?.tick()
    }
  }

  private func run(_ effect: CommitParticipant.Effect) {
    switch effect {
    case .show(let id, let index):
      guard let prepared = self[id] else { return }
      machine.clock.observe(Timestamp(metadataIndex: index))
      machine.engine.show(prepared.transaction, prepared.committed(by: index), preparedAt: prepared.index)
      shownAt = shownAt ?? Loop.now
      if open.mayNeedTablets || mayNeedTablets() { hurry() }
    case .finish(let id, let outcome, let index): propose(id, outcome, index)
    case .ready(let waiter), .held(let waiter, _), .reached(let waiter, _):
      waiters.removeValue(forKey: waiter)?(effect)
    case .askToAbort(let id, let participants):
      inDoubtCount &+= 1
      logger.notice("transaction \(id) waits for its decision since \(age(of: id)) ms: asks the log to abort it")
      LoopActor.start { [leadership = machine.leadership] in await self.ask(id, participants, leadership) }
    }
  }

  /// The replica refuses an entry at once or never, as long as it leads.
  private func propose(_ id: GlobalTransactionID, _ outcome: TransactionOutcome, _ index: UInt64) {
    let failed: @LoopActor (ReplicaError) -> Void = { [self, leadership = machine.leadership] error in
      guard machine.isLeader, machine.leadership == leadership else { return }
      logger.warning("the decision on transaction \(id) is not in the shard's log yet: \(error)")
      refusal = error
      step(.notFinished(id))
    }
    do {
      replica.propose(try machine.finish(id, outcome, decisionIndex: index)) {
        if case .failure(let error) = $0 { failed(error) }
      }
    } catch {
      failed(.failed("\(error)"))
    }
  }

  private func ask(_ id: GlobalTransactionID, _ participants: [ShardID], _ leadership: UInt64) async {
    let input: CommitParticipant.Input
    do {
      input =
        switch try await feed.decideAbort(id, participants: participants) {
        case (let outcome, let index)?: .decided(id, outcome, index: index)
        case nil: .past(id)
        }
    } catch {
      logger.warning("the log did not decide transaction \(id): \(error)")
      input = .unanswered(id)
    }
    guard machine.isLeader, machine.leadership == leadership else { return }
    if input == .unanswered(id), self[id] != nil { stranded.insert(id) } else { stranded.remove(id) }
    step(input)
  }
}

extension PreparedTransaction {
  /// Its changes, if the record with this index has decided to commit.
  func committed(by decisionIndex: UInt64) -> [TabletChangeset] {
    changesets.map { changeset in
      var changeset = changeset
      changeset.timestamp = Timestamp(metadataIndex: decisionIndex)
      changeset.preparedMicroseconds = UInt64(clamping: preparation.timeMicroseconds)
      // The record of the decision is the one that gives the table its new definition.
      if !changeset.definitions.isEmpty { changeset.definitionIndex = decisionIndex }
      return changeset
    }
  }
}

extension SQLError {
  fileprivate static func inDoubt(_ id: GlobalTransactionID) -> SQLError {
    SQLError(
      .connectionFailure, "the metadata log cannot be reached",
      detail: "Only it can decide transaction \(id), which has changed a table of this statement.",
      hint: "Repeat the statement once a majority of the meta nodes runs.")
  }
}
