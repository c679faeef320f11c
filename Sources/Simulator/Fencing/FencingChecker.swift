import Coordination
import Metadata
import TableLocking

/// A transaction of the `FencingWorld`, with what the checker knows of it.
final class ModelTransaction: CustomStringConvertible {
  /// `unknown` stands for 08007, `failed` for every other error.
  enum Outcome { case succeeded, failed, unknown }

  let number: UInt64
  let session: UInt64
  let epoch: ModelLoop.Epoch
  /// Where its block is open.
  var block: (replica: ModelReplica, term: UInt64)?
  /// The locks that its client holds.
  var grants: [FencingChecker.Grant] = []
  /// Of the statement that commits.
  var plan: FencingChecker.Plan?
  var definitionIndex: UInt64?
  var channel: Int?
  /// Its loop will send nothing more about its notification.
  var hasNotified = false
  fileprivate var commits = 0
  fileprivate var answer: Outcome?

  init(number: UInt64, session: UInt64, epoch: ModelLoop.Epoch) {
    (self.number, self.session, self.epoch) = (number, session, epoch)
  }

  var description: String { "transaction \(number) (session \(session), epoch \(epoch.number))" }
}

/// Checks invariants 16 to 18, listeners and liveness. It compares what clients are told with what the logs commit.
final class FencingChecker {
  enum Lock: Equatable {
    case advisory(UInt8)
    case table(ObjectID)
  }

  struct Grant {
    fileprivate let lock: Lock
    fileprivate let isExclusive: Bool
    /// The number of `uses` before it.
    fileprivate let place: Int
  }

  /// The metadata index of a statement's plan, and that of the last definition that was confirmed before it.
  struct Plan {
    fileprivate let index: UInt64
    fileprivate let confirmedIndex: UInt64
  }

  final class Listener {
    let channel: Int
    fileprivate var heard: Set<UInt64> = []
    /// Committed since it listens, and not heard yet.
    fileprivate var due: [ModelTransaction] = []

    init(channel: Int) { self.channel = channel }
  }

  /// A commit under a lock, or a grant to a live epoch.
  private struct Use {
    let grant: Grant
    let transaction: ModelTransaction
    var shard: ShardID?

    /// Whether it is a weak table lock of a loop that joined after the other's sessions had ended.
    func joinedWithout(_ other: Use) -> Bool {
      guard case .table = grant.lock, !grant.isExclusive else { return false }
      return transaction.epoch.fencedBefore.contains(other.transaction.epoch.number)
    }
  }

  private unowned let world: FencingWorld
  private var uses: [Use] = []
  private var confirmedIndex: UInt64 = 0
  private var mostOpenCommits = 0
  private var isProbing = false

  init(_ world: FencingWorld) { self.world = world }

  // MARK: Answers

  /// - Parameter shard: nil for the metadata log.
  func committed(_ transaction: ModelTransaction, on shard: ShardID?) {
    world.tell("\(transaction) commits on \(shard.map { "shard \($0)" } ?? "the metadata log")")
    world.result.fencing.commits += 1
    transaction.commits += 1
    checkAnswer(transaction)
    if let plan = transaction.plan { check(plan, of: transaction) }
    for grant in transaction.grants { check(Use(grant: grant, transaction: transaction, shard: shard)) }
    for loop in world.loops where loop.isAlive {
      for listener in loop.notifications.listeners where listener.channel == transaction.channel {
        listener.due.append(transaction)
      }
    }
  }

  func answered(_ transaction: ModelTransaction, _ answer: ModelTransaction.Outcome) {
    world.tell("\(transaction): \(answer)")
    transaction.answer = answer
    if transaction.plan != nil { checkAnswer(transaction) }
    if answer == .unknown { world.result.fencing.unknownOutcomes += 1 }
    if answer == .succeeded, let index = transaction.definitionIndex {
      confirmedIndex = max(confirmedIndex, index)
      world.result.fencing.definitions += 1
    }
  }

  private func checkAnswer(_ transaction: ModelTransaction) {
    switch (transaction.answer, transaction.commits) {
    case (_, 2...): world.violated("17 answers", "\(transaction) is committed twice")
    case (.failed, 1): world.violated("17 answers", "\(transaction) is committed, and its client got an error")
    case (.succeeded, 0): world.violated("17 answers", "\(transaction) has succeeded, and is not committed")
    default: break
    }
  }

  // MARK: Locks

  func granted(_ lock: Lock, isExclusive: Bool, to transaction: ModelTransaction) -> Grant {
    world.tell("\(transaction) gets \(lock), \(isExclusive ? "exclusive" : "shared")")
    if isExclusive { world.result.fencing.exclusiveLocks += 1 }
    let grant = Grant(lock: lock, isExclusive: isExclusive, place: uses.count)
    // A paused loop may read a grant long after it has lost the lock. That counts only if it commits.
    if world.log.epochs.state(of: transaction.epoch.number) == .live {
      uses.append(Use(grant: grant, transaction: transaction))
    }
    return grant
  }

  /// Nobody else may use the lock between a grant and a commit.
  private func check(_ commit: Use) {
    let (grant, own) = (commit.grant, commit.transaction)
    for use in uses[grant.place...] where use.grant.lock == grant.lock && (use.grant.isExclusive || grant.isExclusive) {
      if use.transaction.session == own.session, use.transaction.epoch === own.epoch { continue }
      // Such a commit was sent before the new loop served, so it only has to come first on its shard.
      if commit.joinedWithout(use) || use.joinedWithout(commit) && use.shard != commit.shard { continue }
      return world.violated(
        "18 locks", "\(own) commits under \(grant.lock), which \(use.transaction) has had meanwhile")
    }
    uses.append(commit)
  }

  // MARK: Definitions

  func plan(at index: UInt64) -> Plan { Plan(index: index, confirmedIndex: confirmedIndex) }

  func read(_ transaction: ModelTransaction, _ plan: Plan) {
    world.result.fencing.reads += 1
    check(plan, of: transaction)
  }

  private func check(_ plan: Plan, of transaction: ModelTransaction) {
    guard plan.index < plan.confirmedIndex else { return }
    world.violated(
      "18 definitions",
      "\(transaction) reaches rows with the catalog at \(plan.index), after \(plan.confirmedIndex) was confirmed")
  }

  // MARK: Listeners

  func heard(_ transaction: ModelTransaction, by listener: Listener) {
    world.result.fencing.notifications += 1
    listener.due.removeAll { $0 === transaction }
    if transaction.commits == 0 { world.violated("listeners", "\(transaction) is heard, and is not committed") }
    if !listener.heard.insert(transaction.number).inserted {
      world.violated("listeners", "\(transaction) is heard twice")
    }
  }

  /// A notification is missed once its sender has finished or is retired. A fenced loop has until the end of the calm.
  func checkListeners(of loop: ModelLoop, isFinal: Bool = false) {
    guard isFinal || world.log.epochs.state(of: loop.number) == .live else { return }
    for listener in loop.notifications.listeners {
      for due in listener.due where isFinal || due.hasNotified || loop.epochs.state(of: due.epoch.number) == .retired {
        return world.violated("listeners", "a listener of epoch \(loop.number) has missed \(due), and goes on")
      }
    }
  }

  // MARK: Memory

  func sent(_ ticket: CommitTicket, openCommits: Int) {
    mostOpenCommits = max(mostOpenCommits, openCommits)
    if ticket.slot >= mostOpenCommits {
      world.violated("16 bounded", "slot \(ticket.slot) is used by at most \(mostOpenCommits) concurrent commits")
    }
  }

  /// A session must hold, want or be about to release each lock that the shard gives it.
  func checkKnown(_ lock: AdvisoryHolds.Lock, to owner: TransactionName) {
    guard let holds = world.loops.flatMap(\.advisoryLocks.sessions).first(where: { $0.owner == owner })?.holds,
      !holds.hasUnused, !holds.covers(.init(name: lock.name, isShared: true))
    else { return }
    world.violated("16 bounded", "owner \(owner) gets advisory lock \(lock.name), and will not release it")
  }

  func checkOutcomes(of shard: ModelShard) {
    let kept = shard.outcomes.all.map(\.ticket.epoch)
    if kept.contains(where: shard.outcomes.roster.hasEnded) || kept.count > Set(kept).count * mostOpenCommits {
      world.violated("16 bounded", "shard \(shard.id) keeps outcomes of the epochs \(kept)")
    }
  }

  // MARK: The calm

  /// Runs `ModelClient.probes` at each running loop, one after the other. Each must succeed at its first try.
  func probe() {
    var rest = world.loops.filter(\.isAlive).flatMap { loop in ModelClient.probes(world).map { (loop, $0) } }[...]
    func next() {
      isProbing = !rest.isEmpty
      guard let (loop, steps) = rest.popFirst() else { return }
      loop.after(milliseconds: 1) { [self] in
        let session = ModelSession(loop)
        session.run(steps, timeoutMilliseconds: 10_000) { [self] outcome in
          session.close()
          if outcome != .succeeded {
            world.violated("liveness", "a transaction of node \(loop.machine) fails in the calm")
          }
          next()
        }
      }
    }
    next()
  }

  /// All clients have been idle for a while, so nothing of their work may be left.
  func checkEndOfCalm() {
    func expect(_ condition: Bool, _ invariant: String, _ text: String) {
      if !condition { world.violated(invariant, "at the end of the calm, \(text)") }
    }
    let (loops, epochs) = (world.loops.filter(\.isAlive), world.log.epochs.unretired.map(\.number))
    expect(!isProbing, "liveness", "a transaction still waits")
    expect(epochs == loops.map(\.number).sorted(), "liveness", "the log has the epochs \(epochs)")
    for loop in loops {
      let (node, locks, notifications) = ("node \(loop.machine)", loop.tableLocks, loop.notifications)
      checkListeners(of: loop, isFinal: true)
      expect(loop.sessions.allSatisfy(\.isIdle), "liveness", "a session of \(node) waits or has locks")
      expect(loop.storage.slots.isIdle, "liveness", "\(node) has a commit in doubt")
      expect(locks.queue.isQuiet && locks.guests.epochs.isEmpty, "16 bounded", "\(node) keeps table locks or guests")
      expect(
        notifications.open.isEmpty && notifications.inbox.awaitedEpochs.isEmpty, "16 bounded",
        "\(node) keeps announcements")
    }
    let owners = Set(loops.flatMap(\.advisoryLocks.sessions).compactMap(\.owner))
    for shard in world.shards {
      let keeper = shard.leader.advisoryLocks
      checkOutcomes(of: shard)
      expect(shard.outcomes.roster.live == Set(epochs), "16 bounded", "shard \(shard.id) keeps ended epochs")
      expect(
        !keeper.hasLocks && owners.isSuperset(of: keeper.owners.all), "16 bounded",
        "shard \(shard.id) keeps advisory locks or their owners")
    }
  }
}
