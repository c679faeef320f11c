import Coordination
import Metadata

/// A storage node: `ShardEpochs`, and the checks of `ExecuteCall`. An answer of nil means "not the leader".
final class ModelReplica: ModelProcess {
  enum Answer {
    case done
    /// The request has had no effect.
    case refused
    case fenced
    /// Nothing was proposed, so the sender may ask another node.
    case unproposed
    case forgotten
    /// The leader does not know the holders of advisory locks.
    case unrestored
    /// Another session has the advisory lock.
    case held
  }

  /// What each request of a session names.
  struct Sender {
    let epoch: UInt64
    let metadataIndex: UInt64
  }

  typealias Reply = (Answer?) -> Void

  private unowned let shard: ModelShard
  /// The term in which it believes that it leads.
  private(set) var term: UInt64?
  private(set) var gate: CommitGate
  private(set) lazy var advisoryLocks = ModelAdvisoryLockKeeper(self)
  private var outcomes = CommitOutcomes()
  private var appliedIndex: UInt64 = 0
  private var proposed = EpochRoster()
  private var epochs = EpochTable()

  init(machine: Int, _ shard: ModelShard, _ world: FencingWorld) {
    (self.shard, gate) = (shard, CommitGate(mutants: world.mutants))
    super.init(machine: machine, world)
  }

  override func kill() {
    super.kill()
    (term, advisoryLocks) = (nil, ModelAdvisoryLockKeeper(self))
  }

  // MARK: Leadership

  /// What a lease or a round of heartbeats would tell.
  var leadsStill: Bool { term == shard.term }

  func beginLeading() {
    (term, advisoryLocks) = (shard.term, ModelAdvisoryLockKeeper(self))
    applyCommitted()
    proposed = outcomes.roster
    learn(proposed)
  }

  func stepDownIfDeposed() { if !leadsStill { (term, advisoryLocks) = (nil, ModelAdvisoryLockKeeper(self)) } }

  func applyCommitted() { if leadsStill { (outcomes, appliedIndex) = (shard.outcomes, shard.commitIndex) } }

  /// False: the leadership was lost, and the entry may be committed or not.
  private func propose(_ entry: ModelShard.Entry, then: @escaping (Bool) -> Void) {
    guard let term else { return then(false) }
    let index = leadsStill ? shard.append(entry) : .max
    wait(for: { self.term != term || self.appliedIndex >= index }) { _ in then(self.term == term) }
  }

  // MARK: Epochs

  override func imageChanged() {
    if exchange(&epochs, with: image.epochs) != epochs { learn(EpochRoster(epochs, at: imageIndex)) }
  }

  private func learn(_ newer: EpochRoster) {
    gate.learn(newer)
    guard term != nil else { return }
    if !proposed.refusesSame(as: gate.roster) {
      proposed = gate.roster
      propose(.roster(proposed)) { _ in }
    }
    advisoryLocks.releaseRetired()
  }

  func enforce(then: @escaping (Bool) -> Void) {
    if outcomes.roster.refusesSame(as: gate.roster) { then(true) } else { propose(.roster(gate.roster), then: then) }
  }

  func fence(_ roster: EpochRoster?, from epoch: UInt64, reply: @escaping Reply) {
    let answer = { (leads: Bool) in reply(!leads ? nil : self.gate.roster.hasEnded(epoch) ? .fenced : .done) }
    guard term != nil, let roster else { return answer(leadsStill) }
    learn(roster)
    enforce(then: answer)
  }

  // MARK: Statements

  /// Runs the body if the request passes the checks at its arrival.
  func admit(_ sender: Sender, _ reply: @escaping Reply, body: @escaping () -> Void) {
    guard term != nil else { return reply(.unproposed) }
    follow(to: sender.metadataIndex, until: world.time(inMilliseconds: 5000)) { [self] isReached in
      guard isReached else { return reply(.refused) }
      if gate.roster.hasEnded(sender.epoch) { reply(.fenced) } else { body() }
    }
  }

  /// - Parameter openTerm: the term in which the block began here; nil for a single statement.
  func commit(_ transaction: ModelTransaction, _ ticket: CommitTicket, openTerm: UInt64?, reply: @escaping Reply) {
    guard openTerm == nil || openTerm == term else { return reply(.refused) }
    // Some wait for a row lock or the disk.
    world.schedule(at: world.oneIn(12) ? world.faults.randomEnd() : world.now + 200, on: self) { [self, term] in
      guard self.term == term, gate.admits(epoch: ticket.epoch, ticket, outcomes) else { return reply(nil) }
      propose(.commit(transaction, ticket)) { reply($0 ? .done : nil) }
    }
  }

  func resolve(_ ticket: CommitTicket, reply: @escaping Reply) {
    guard term != nil else { return reply(nil) }
    switch outcomes[ticket] {
    case .committed: reply(.done)
    case .cancelled: reply(.refused)
    case .forgotten: reply(.forgotten)
    case .open:
      gate.cancel(ticket)
      propose(.cancellation(ticket)) { if $0 { self.resolve(ticket, reply: reply) } else { reply(nil) } }
    }
  }
}
