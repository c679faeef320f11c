import Coordination

/// `NodeAdvisoryLocks`: gives a new leader the holders of the whole cluster, and removes leftover owners.
final class ModelNodeAdvisoryLocks {
  private struct State {
    let term: UInt64
    let isFenced: Bool
    let isRestored: Bool
    let owners: [TransactionName]
  }

  private unowned let loop: ModelLoop
  /// Those that have an owner at the shard.
  var sessions: [ModelAdvisoryLocks] = []
  private var hasAsked = false
  private var isWatched = false
  private var ticks = 0
  private var isChecking = false
  private var hasCheckSucceeded = false

  init(_ loop: ModelLoop) { self.loop = loop }

  var home: ModelShard { loop.world.shards[0] }
  var areHeld: Bool { isWatched || sessions.contains { !$0.holds.isEmpty || $0.isAsking } }

  func willAsk() {
    hasAsked = true
    guard !exchange(&isWatched, with: true) else { return }
    loop.peers.broadcast(from: loop.number, kind: { _ in .watchSender }, then: { _ in })
  }

  func report() -> [AdvisoryHolder] { sessions.compactMap { $0.report() } }

  func tick() {
    (ticks, isWatched) = (ticks + 1, false)
    for session in sessions { session.tick() }
    if hasAsked, loop.number > 0, !sessions.isEmpty || ticks.isMultiple(of: 4) { check() }
  }

  func awaitRestore(then: @escaping (Bool) -> Void) {
    check()
    loop.wait(for: { !self.isChecking }) { _ in then(self.hasCheckSucceeded) }
  }

  func rollback(_ owner: TransactionName, at known: ModelReplica? = nil) {
    let replica = known ?? loop.storage.leader(of: home)
    loop.world.faults.transmit(from: loop, to: replica, mayDuplicate: true) { replica.advisoryLocks.rollback(owner) }
  }

  private func check() {
    guard !exchange(&isChecking, with: true) else { return }
    let (epoch, index) = (loop.number, loop.imageIndex)
    let end = { (isGood: Bool) in (self.isChecking, self.hasCheckSucceeded) = (false, isGood) }
    guard epoch > 0 else { return end(false) }
    askShard(epoch: epoch) { [self] state in
      guard let state else { return end(false) }
      for owner in state.owners where loop.number == epoch && !sessions.contains(where: { $0.owner == owner }) {
        rollback(owner)
      }
      guard !state.isRestored, !sessions.isEmpty else { return end(true) }
      loop.peers.broadcast(from: epoch, index: index, awaitsRetirement: true, kind: { _ in .listAdvisoryLocks }) {
        [self] answers in
        guard loop.number == epoch, let answers else { return end(false) }
        let holders = report() + answers.flatMap(\.answer.advisoryHolders)
        askShard(epoch: epoch, restoring: holders, in: state.term) { end($0 != nil) }
      }
    }
  }

  private func askShard(
    epoch: UInt64, restoring holders: [AdvisoryHolder] = [], in askedTerm: UInt64 = 0, then: @escaping (State?) -> Void
  ) {
    loop.storage.askLeader(of: home) { replica, reply in
      guard let term = replica.term else { return reply(nil) }
      let isFenced = replica.gate.roster.hasEnded(epoch)
      if !isFenced, term == askedTerm { replica.advisoryLocks.restore(holders) }
      let owners = replica.advisoryLocks.owners
      reply(State(term: term, isFenced: isFenced, isRestored: owners.isRestored, owners: owners.owners(of: epoch)))
    } then: { [loop] (state: State?) in
      guard state?.isFenced == true else { return then(state) }
      loop.fenced(epoch)
      then(nil)
    }
  }
}

/// `AdvisoryLocks`: runs a session's `AdvisoryHolds`.
final class ModelAdvisoryLocks {
  private let epoch: ModelSessionEpoch
  private unowned let loop: ModelLoop
  private var node: ModelNodeAdvisoryLocks { loop.advisoryLocks }
  var holds: AdvisoryHolds
  var isClosed = false
  private(set) var owner: TransactionName?
  private(set) var isAsking = false
  /// Where the last request went.
  private weak var keeper: ModelReplica?

  init(_ epoch: ModelSessionEpoch, _ loop: ModelLoop) {
    (self.epoch, self.loop, holds) = (epoch, loop, AdvisoryHolds(mutants: loop.world.mutants))
  }

  func report() -> AdvisoryHolder? {
    guard let owner, !epoch.hasEnded else { return nil }
    return holds.report(owner: owner, epoch: epoch.number)
  }

  /// Tells whether the lock is taken; nil after an error.
  func take(
    _ lock: AdvisoryHolds.Lock, waits: Bool, isOfTransaction: Bool, _ scope: ModelScope, then: @escaping (Bool?) -> Void
  ) {
    func end(_ isTaken: Bool?) {
      isAsking = false
      then(isTaken)
    }
    func attempt() {
      let isHeld = holds.covers(lock)
      ask(.take(lock, waits: waits), sequence: holds.beginRequest(for: lock), scope, again: attempt) {
        [self] isGranted in
        guard let isGranted else { return end(nil) }
        guard isGranted || isHeld else {
          if loop.world.has(.forgetsRefusedLock) { holds.released([lock.name]) }
          return end(false)
        }
        if holds.granted(lock, isOfTransaction: isOfTransaction) { end(true) } else { attempt() }
      }
    }
    beginAsking(scope) { if $0 { attempt() } else { then(nil) } }
  }

  // MARK: Releasing

  func releaseUnused(then: @escaping () -> Void) {
    guard holds.hasUnused, !isClosed else { return then() }
    let scope = ModelScope(loop, timeoutMilliseconds: 10_000)
    func end() {
      isAsking = false
      then()
    }
    func attempt(_ names: [[UInt8]]) {
      guard !names.isEmpty else { return end() }
      ask(.release(names), sequence: holds.beginRequest(for: nil), scope, again: { attempt(names) }) { [self] isDone in
        guard isDone != nil else { return end() }
        holds.released(names)
        if holds.isEmpty { endOwner() }
        end()
      }
    }
    beginAsking(scope) { [self] hasBegun in
      if hasBegun { attempt(epoch.mustKeepLocks || epoch.hasEnded ? [] : holds.dropUnused()) } else { then() }
    }
  }

  /// The session ends, or leaves an epoch that has ended.
  func end() {
    guard !epoch.mustKeepLocks else { return epoch.afterCommits { self.end() } }
    holds = AdvisoryHolds(mutants: loop.world.mutants)
    endOwner()
  }

  private func endOwner() {
    guard let ended = owner.take() else { return }
    if !epoch.hasEnded { node.rollback(ended, at: keeper) }
    node.sessions.removeAll { $0 === self }
  }

  func tick() {
    if epoch.hasEnded, !holds.outlastsTransaction { return end() }
    if !isAsking { releaseUnused {} }
  }

  // MARK: The shard

  private func beginAsking(_ scope: ModelScope, then: @escaping (Bool) -> Void) {
    loop.wait(for: { !self.isAsking || scope.isStopped }) { _ in then(!exchange(&self.isAsking, with: true)) }
  }

  /// - Parameter again: called instead of `then` if the leader first had to learn the holders.
  private func ask(
    _ request: ModelAdvisoryLockKeeper.Request, sequence: UInt64, _ scope: ModelScope, again: @escaping () -> Void,
    then: @escaping (Bool?) -> Void
  ) {
    guard !scope.isStopped, !epoch.hasEnded, !isClosed else { return then(nil) }
    let (name, number) = (owner ?? TransactionName(Array("\(loop.world.nextNumber())".utf8)), epoch.number)
    if exchange(&owner, with: name) == nil { node.sessions.append(self) }
    node.willAsk()
    let timeout: UInt64 = if case .take(_, waits: true) = request { 3000 } else { 500 }
    loop.storage.execute(on: node.home, epoch: number, scope, timeoutMilliseconds: timeout) { replica, reply in
      replica.enforce { isLogged in
        guard isLogged else { return reply(nil) }
        replica.advisoryLocks.run(request, for: name, epoch: number, sequence: sequence, reply: reply)
      }
    } then: { [self] answer in
      keeper = loop.storage.leader(of: node.home)
      switch answer {
      case .done, .held: then(answer == .done)
      case .unrestored:
        scope.answer(then: { (isGood: Bool?) in isGood == true ? again() : then(nil) }) { node.awaitRestore(then: $0) }
      default: then(nil)
      }
    }
  }
}
