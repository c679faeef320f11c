import Metadata

/// How a shard's leader handles its prepared transactions: applies the log's decisions, asks the log to abort those
/// that waited too long, makes readers wait for them, and delays commits while a snapshot over several shards is taken.
/// Values in, values out; times in milliseconds.
///
/// The coordinator may be about to commit when a shard gives up: the first decision in the log is final, and both
/// follow it.
///
/// A decided commit is final, whether the shard's log has it or not. So a small one is *shown* at once: readers see it, and its rows are
/// free. The log gets it just before the next transaction, which may build on it, or after a moment.
package struct CommitParticipant: Sendable, Equatable {
  /// A pending request; chosen by the caller and used once.
  package typealias Waiter = UInt64
  /// A snapshot being taken; chosen by the compute node.
  package typealias HoldName = [UInt8]

  package enum Input: Sendable, Equatable {
    /// The transaction is prepared and has changed the tablets; also sent for older ones when this replica starts to
    /// lead.
    case prepared(GlobalTransactionID, participants: [ShardID], tablets: Set<TabletID>, mayShow: Bool = false)
    /// The metadata log's transactions, up to the index consumed here.
    case metadata(TransactionTable)
    /// The final decision, from whoever asked the log.
    case decided(GlobalTransactionID, TransactionOutcome, index: UInt64)
    /// The log has forgotten the transaction, so every participant had finished: this one prepared only after an abort.
    case past(GlobalTransactionID)
    /// The coordinator lives, and another participant is still at work.
    case stillPreparing(GlobalTransactionID)
    /// The log was asked to abort and did not answer.
    case unanswered(GlobalTransactionID)
    /// The shard's log is about to get a transaction, or has been idle for a moment: it must get the shown commits now.
    case logging
    /// The decision could not be written to the shard's log. For a shown commit, say so before anything else is proposed.
    case notFinished(GlobalTransactionID)
    /// The shard's log has applied the decision; `decisionIndex` is the last one applied by now.
    case finished(GlobalTransactionID, decisionIndex: UInt64)
    /// Wait for the end of a transaction.
    case wait(GlobalTransactionID, Waiter)
    /// Wait before reading the tablets, until the transactions now prepared there have ended or are shown: their commit may
    /// already have been reported to a client.
    case settle([TabletID], Waiter)
    /// Wait until the shard's log has all commits that are shown now.
    case logShown(Waiter)
    /// A snapshot over several shards begins: let transactions now prepared end, then delay all later commits.
    case hold(HoldName, Waiter)
    /// The snapshot is at a decision: apply all up to it.
    case reach(UInt64, HoldName, Waiter)
    /// The snapshot has been taken.
    case release(HoldName)
    /// Time has passed.
    case tick
    /// This node stood still for so many milliseconds, so it could not hear the coordinators.
    case paused(UInt64)
  }

  package enum Effect: Sendable, Equatable {
    /// Let statements see the transaction's changes, and release its rows.
    case show(GlobalTransactionID, index: UInt64)
    /// Write the decision to the shard's log. Index 0: the log has forgotten it.
    case finish(GlobalTransactionID, TransactionOutcome, index: UInt64)
    /// Ask the metadata log to decide.
    case askToAbort(GlobalTransactionID, participants: [ShardID])
    /// The wait is over.
    case ready(Waiter)
    /// Commits are now delayed; names the last decision applied.
    case held(Waiter, decisionIndex: UInt64)
    /// Whether the shard's state matches the snapshot's decision; false if the hold has expired or a later decision was
    /// applied.
    case reached(Waiter, Bool)
  }

  private struct Entry: Equatable {
    var participants: [ShardID]
    var tablets: Set<TabletID>
    var mayShow: Bool
    var isShown = false
    /// When it was prepared, the coordinator last asked for patience, the log was last asked, or it was shown.
    var since: UInt64
    var isAsking = false
    var decision: Decision?
    /// The decision is being written to the shard's log.
    var isFinishing = false
  }
  private struct Decision: Equatable {
    var outcome: TransactionOutcome
    var index: UInt64
    /// The log has forgotten the transaction.
    static let past = Decision(outcome: .abort, index: 0)
  }

  /// A request that waits for transactions to end, and what to do then.
  private struct Wait: Equatable {
    enum Next: Equatable {
      case ready
      case read
      case hold(HoldName)
      case held
      case reached(UInt64, HoldName)
    }
    var left: Set<GlobalTransactionID>
    var next: Next
  }

  /// A tick logs the commits that have been shown for this long.
  private static let shownMilliseconds: UInt64 = 50

  /// How long commits can be delayed at most.
  package static let holdMilliseconds: UInt64 = 500

  /// The last decision applied by the shard.
  package private(set) var decisionIndex: UInt64
  /// See the initializer. The shell adjusts it to the round trip.
  package var patienceMilliseconds: UInt64
  private let mutants: CoordinationMutants
  private var entries: [GlobalTransactionID: Entry] = [:]
  /// The transactions because of which `isUnsettled` holds, without empty sets.
  package private(set) var byTablet: [TabletID: Set<GlobalTransactionID>] = [:]
  /// Shown commits that are not on their way into the shard's log. No transaction may be proposed while there is one.
  package private(set) var unlogged: [GlobalTransactionID] = []
  private var waits: [Waiter: Wait] = [:]
  private var waiters: [GlobalTransactionID: [Waiter]] = [:]
  /// Snapshots being taken, and when their holds expire.
  private var holds: [HoldName: UInt64] = [:]
  /// During holds, decisions after this one are not applied.
  private var heldFrom: UInt64 = 0

  /// - Parameters:
  ///   - patienceMilliseconds: how long to wait for the decision, or for the coordinator to say that another shard is
  ///     still at work.
  ///   - decisionIndex: the last decision applied by the shard.
  ///   - mutants: deliberate bugs for the simulator to find; none in production.
  package init(patienceMilliseconds: UInt64, decisionIndex: UInt64, mutants: CoordinationMutants = []) {
    self.patienceMilliseconds = patienceMilliseconds
    self.decisionIndex = decisionIndex
    self.mutants = mutants
  }

  /// Prepared transactions without a known decision.
  package var undecided: [GlobalTransactionID] {
    entries.compactMap { $0.value.decision == nil ? $0.key : nil }.sorted()
  }

  /// Whether ticks have no effect.
  package var isIdle: Bool { entries.isEmpty && holds.isEmpty }

  /// The tablets of transactions whose decision has not taken effect yet.
  package var unsettledTablets: [TabletID] { byTablet.keys.sorted() }

  /// Whether a reader of the tablets has to wait.
  package func isUnsettled(_ tablets: some Sequence<TabletID>) -> Bool {
    !byTablet.isEmpty && tablets.contains { byTablet[$0] != nil }
  }

  /// The transactions for which a reader of the tablet has to wait.
  package func unsettled(on tablet: TabletID) -> Set<GlobalTransactionID> { byTablet[tablet] ?? [] }

  package mutating func step(_ input: Input, now: UInt64) -> [Effect] {
    switch input {
    case .prepared(let id, let participants, let tablets, let mayShow):
      prepared(id, Entry(participants: participants, tablets: tablets, mayShow: mayShow, since: now))
    case .metadata(let table): return undecided.flatMap { decide($0, table, now) }
    case .decided(let id, let outcome, let index): return decide(id, Decision(outcome: outcome, index: index), now)
    case .past(let id): return decide(id, .past, now)
    case .logging: return unlogged.flatMap { carryOut($0) }
    case .stillPreparing(let id): entries[id]?.since = now
    case .unanswered(let id):
      entries[id]?.isAsking = false
      entries[id]?.since = now
    case .notFinished(let id):
      entries[id]?.isFinishing = false
      if entries[id]?.isShown == true, !unlogged.contains(id) { unlogged.append(id) }
      return mutants.contains(.forgetsFailedFinish) ? ended(id, now) : []
    case .finished(let id, let index): return finished(id, index, now)
    case .wait(let id, let waiter): return wait(waiter, for: entries[id] == nil ? [] : [id], then: .ready, now)
    case .settle(let tablets, let waiter):
      let unsettled = tablets.reduce(into: Set<GlobalTransactionID>()) { $0.formUnion(byTablet[$1] ?? []) }
      return wait(waiter, for: mutants.contains(.readsPastPrepared) ? [] : unsettled, then: .read, now)
    case .logShown(let waiter):
      return step(.logging, now: now) + wait(waiter, for: Set(entries.filter(\.value.isShown).keys), then: .ready, now)
    case .hold(let name, let waiter): return wait(waiter, for: Set(entries.keys), then: .hold(name), now)
    case .reach(let index, let name, let waiter): return reach(index, name, waiter, now)
    case .release(let name):
      holds[name] = nil
      return carryOut()
    case .tick: return tick(now)
    case .paused(let milliseconds):
      for (id, entry) in entries where entry.decision == nil {
        entries[id]?.since = min(now, entry.since + milliseconds)
      }
    }
    return []
  }

  private mutating func prepared(_ id: GlobalTransactionID, _ entry: Entry) {
    guard entries[id] == nil else { return }
    entries[id] = entry
    for tablet in entry.tablets { byTablet[tablet, default: []].insert(id) }
  }

  // MARK: Decisions

  private mutating func decide(_ id: GlobalTransactionID, _ table: TransactionTable, _ now: UInt64) -> [Effect] {
    if let known = table.open[id] { return decide(id, Decision(outcome: known.outcome, index: known.index), now) }
    return table.isPast(id) ? decide(id, .past, now) : []
  }

  private mutating func decide(_ id: GlobalTransactionID, _ decision: Decision, _ now: UInt64) -> [Effect] {
    guard entries[id] != nil, entries[id]?.decision == nil else { return [] }
    entries[id]?.decision = decision
    entries[id]?.isAsking = false
    guard decision.outcome == .commit, entries[id]?.mayShow == true, holds.isEmpty else { return carryOut(id) }
    entries[id]?.isShown = true
    entries[id]?.since = now
    unlogged.append(id)
    leaveTablets(id)
    return [.show(id, index: decision.index)] + ended(id, now, onlyForReaders: true)
  }

  private mutating func leaveTablets(_ id: GlobalTransactionID) {
    for tablet in entries[id]?.tablets ?? [] {
      byTablet[tablet]?.remove(id)
      if byTablet[tablet]?.isEmpty == true { byTablet[tablet] = nil }
    }
  }

  /// Applies a decision, unless it is delayed or already being applied.
  private mutating func carryOut(_ id: GlobalTransactionID) -> [Effect] {
    guard let entry = entries[id], let decision = entry.decision, !entry.isFinishing else { return [] }
    let isHeld = !holds.isEmpty && decision.index > heldFrom && decision.outcome == .commit && !entry.isShown
    guard !isHeld || mutants.contains(.holdsNothing) else { return [] }
    entries[id]?.isFinishing = true
    unlogged.removeAll { $0 == id }
    return [.finish(id, decision.outcome, index: decision.index)]
  }

  private mutating func carryOut() -> [Effect] {
    guard !entries.isEmpty else { return [] }
    return entries.keys.sorted().flatMap { carryOut($0) }
  }

  private mutating func finished(_ id: GlobalTransactionID, _ index: UInt64, _ now: UInt64) -> [Effect] {
    decisionIndex = max(decisionIndex, index)
    leaveTablets(id)
    guard entries.removeValue(forKey: id) != nil else { return [] }
    unlogged.removeAll { $0 == id }
    return ended(id, now)
  }

  private mutating func tick(_ now: UInt64) -> [Effect] {
    holds = holds.filter { $0.value > now }
    let mayLinger = unlogged.allSatisfy { now < (entries[$0]?.since ?? 0) + Self.shownMilliseconds }
    let ids = entries.keys.sorted()
    var effects = ids.flatMap { mayLinger && entries[$0]?.isShown == true ? [] : carryOut($0) }
    for id in ids {
      guard let entry = entries[id], entry.decision == nil, !entry.isAsking, now >= entry.since + patienceMilliseconds
      else {
        continue
      }
      if mutants.contains(.abortsAlone) {
        effects += decide(id, Decision(outcome: .abort, index: 0), now)
      } else {
        entries[id]?.isAsking = true
        effects.append(.askToAbort(id, participants: entry.participants))
      }
    }
    return effects
  }

  // MARK: Waiting requests

  private mutating func wait(
    _ waiter: Waiter, for transactions: Set<GlobalTransactionID>, then next: Wait.Next, _ now: UInt64
  ) -> [Effect] {
    waits[waiter] = Wait(left: transactions, next: next)
    for id in transactions { waiters[id, default: []].append(waiter) }
    return transactions.isEmpty ? proceed(waiter, now) : []
  }

  private mutating func ended(_ id: GlobalTransactionID, _ now: UInt64, onlyForReaders: Bool = false) -> [Effect] {
    var effects: [Effect] = []
    for waiter in waiters.removeValue(forKey: id) ?? [] {
      guard !onlyForReaders || waits[waiter]?.next == .read else {
        waiters[id, default: []].append(waiter)
        continue
      }
      waits[waiter]?.left.remove(id)
      if waits[waiter]?.left.isEmpty == true { effects += proceed(waiter, now) }
    }
    return effects
  }

  /// Takes the step that follows a wait.
  private mutating func proceed(_ waiter: Waiter, _ now: UInt64) -> [Effect] {
    guard let wait = waits.removeValue(forKey: waiter) else { return [] }
    switch wait.next {
    case .ready, .read: return [.ready(waiter)]
    case .hold(let name):
      if holds.isEmpty { heldFrom = decisionIndex }
      holds[name] = now + Self.holdMilliseconds
      // Decisions already being applied cannot be stopped.
      return self.wait(waiter, for: finishing, then: .held, now)
    case .held: return [.held(waiter, decisionIndex: decisionIndex)]
    case .reached(let index, let name):
      let isReached = holds[name, default: 0] > now && decisionIndex <= index
      return [.reached(waiter, isReached || mutants.contains(.holdsNothing))]
    }
  }

  private mutating func reach(_ index: UInt64, _ name: HoldName, _ waiter: Waiter, _ now: UInt64) -> [Effect] {
    guard holds[name, default: 0] > now else { return [.reached(waiter, false)] }
    guard !mutants.contains(.reachesNothing) else { return [.reached(waiter, true)] }
    heldFrom = max(heldFrom, index)
    let effects = carryOut()
    return effects + wait(waiter, for: finishing, then: .reached(index, name), now)
  }

  private var finishing: Set<GlobalTransactionID> {
    entries.reduce(into: []) { if $1.value.isFinishing || $1.value.isShown { $0.insert($1.key) } }
  }
}
