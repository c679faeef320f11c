import Coordination
import Metadata
import TableLocking

/// `StatementScope`, for a whole transaction.
final class ModelScope {
  /// How long a stopped statement waits for the outcome of its commit.
  static let graceMilliseconds: UInt64 = 250

  private unowned let loop: ModelLoop
  var isStopped = false

  init(_ loop: ModelLoop, timeoutMilliseconds: UInt64) {
    self.loop = loop
    loop.after(milliseconds: timeoutMilliseconds) { self.isStopped = true }
  }

  /// Tells the answer of the work, or nil as soon as the scope is stopped. The work goes on.
  func answer<Answer>(then: @escaping (Answer?) -> Void, of work: (@escaping (Answer?) -> Void) -> Void) {
    var (answer, isDone): (Answer?, Bool) = (nil, false)
    work { (answer, isDone) = ($0, true) }
    loop.wait(for: { isDone || self.isStopped }) { _ in then(self.isStopped ? nil : answer) }
  }
}

/// `SessionEpoch`.
final class ModelSessionEpoch {
  private unowned let loop: ModelLoop
  fileprivate var serving: ModelLoop.Epoch
  var openCommits = 0

  init(_ loop: ModelLoop) { (self.loop, serving) = (loop, loop.current) }

  var number: UInt64 { serving.number }
  var hasEnded: Bool { serving.hasEnded }
  var mustKeepLocks: Bool { openCommits > 0 && !hasEnded && !loop.world.has(.unlocksInDoubt) }

  func afterCommits(_ body: @escaping () -> Void) { loop.wait(for: { self.openCommits == 0 }) { _ in body() } }
}

/// `ComputeSession` and `TransactionControl`: runs transactions, and tells the checker what the client sees.
final class ModelSession {
  enum Step {
    case lockAdvisory(AdvisoryHolds.Lock, waits: Bool, isOfTransaction: Bool)
    case unlockAdvisory(AdvisoryHolds.Lock)
    case lockTable(TableLock, timeoutMilliseconds: UInt64)
    case idle(milliseconds: UInt64)
    /// It opens a block on the shard.
    case read(ModelShard)
    case readAtFollower(ModelShard)
    case notify(channel: Int)
    case awaitRetirements
    // These commit, so they come last.
    case write(ModelShard)
    case define
  }

  typealias Then = (ModelTransaction.Outcome) -> Void

  private unowned let loop: ModelLoop
  private var world: FencingWorld { loop.world }
  private let number: UInt64
  private let epoch: ModelSessionEpoch
  private let tableLocks: ModelSessionTableLocks
  private let advisoryLocks: ModelAdvisoryLocks
  private(set) var scope: ModelScope?
  /// The advisory locks that the client has been granted for the session, and has not released.
  private(set) var lastingLocks: [(lock: AdvisoryHolds.Lock, grant: FencingChecker.Grant)] = []

  init(_ loop: ModelLoop) {
    (self.loop, number, epoch) = (loop, loop.world.nextNumber(), ModelSessionEpoch(loop))
    tableLocks = ModelSessionTableLocks(session: number, epoch, loop)
    advisoryLocks = ModelAdvisoryLocks(epoch, loop)
    loop.sessions.append(self)
  }

  var isClosed: Bool { advisoryLocks.isClosed }
  var isIdle: Bool { scope == nil && tableLocks.held.isEmpty && advisoryLocks.holds.isEmpty }

  func close() {
    guard !exchange(&advisoryLocks.isClosed, with: true) else { return }
    world.tell("session \(number) ends")
    scope?.isStopped = true
    advisoryLocks.end()
    tableLocks.release()
    loop.sessions.removeAll { $0 === self }
  }

  func epochEnded() {
    scope?.isStopped = true
    if advisoryLocks.holds.outlastsTransaction { close() } else { tableLocks.drop() }
  }

  // MARK: Transactions

  func run(_ steps: [Step], timeoutMilliseconds: UInt64, then: @escaping Then) {
    loop.wait(until: world.time(inMilliseconds: 3000), for: { [loop] in loop.isServing || loop.isCutOff }) { [self] _ in
      guard loop.isServing, !isClosed else { return then(.failed) }
      if epoch.hasEnded {
        tableLocks.drop()
        advisoryLocks.end()
        epoch.serving = loop.current
      }
      let transaction = ModelTransaction(number: world.nextNumber(), session: number, epoch: epoch.serving)
      let scope = ModelScope(loop, timeoutMilliseconds: timeoutMilliseconds)
      self.scope = scope
      run(steps[...], transaction, scope) { self.end(transaction, $0, then: then) }
    }
  }

  private func run(
    _ steps: ArraySlice<Step>, _ transaction: ModelTransaction, _ scope: ModelScope, then: @escaping Then
  ) {
    guard let step = steps.first else { return then(.succeeded) }
    guard !scope.isStopped else { return then(.failed) }
    let next = { (isDone: Bool?) in
      if isDone == true { self.run(steps.dropFirst(), transaction, scope, then: then) } else { then(.failed) }
    }
    let checker = world.checker
    let plan = checker.plan(at: loop.imageIndex)
    switch step {
    case .lockAdvisory(let lock, let waits, let isOfTransaction):
      let taken = { [self] (isTaken: Bool?) in
        guard isTaken == true else { return next(false) }
        let grant = checker.granted(.advisory(lock.name[0]), isExclusive: !lock.isShared, to: transaction)
        if isOfTransaction { transaction.grants.append(grant) } else { lastingLocks.append((lock, grant)) }
        next(true)
      }
      advisoryLocks.take(lock, waits: false, isOfTransaction: isOfTransaction, scope) { [self] isTaken in
        guard isTaken == false, waits else { return taken(isTaken) }
        advisoryLocks.take(lock, waits: true, isOfTransaction: isOfTransaction, scope, then: taken)
      }
    case .unlockAdvisory(let lock):
      if let place = lastingLocks.lastIndex(where: { $0.lock == lock }) { lastingLocks.remove(at: place) }
      _ = advisoryLocks.holds.unlock(lock)
      advisoryLocks.releaseUnused { next(true) }
    case .lockTable(let lock, let timeout):
      tableLocks.take(lock, until: world.time(inMilliseconds: timeout), scope) { isTaken in
        guard isTaken else { return next(false) }
        transaction.grants.append(
          checker.granted(.table(lock.relation), isExclusive: lock.mode.isStrong, to: transaction))
        next(true)
      }
    case .idle(let milliseconds): loop.after(milliseconds: milliseconds) { next(true) }
    case .read(let shard):
      loop.storage.execute(on: shard, epoch: epoch.number, scope) { replica, reply in
        guard replica.leadsStill else { return reply(nil) }
        checker.read(transaction, plan)
        transaction.block = (replica, shard.term)
        reply(.done)
      } then: {
        next($0 == .done)
      }
    case .readAtFollower(let shard): scope.answer(then: next) { readAtFollower(of: shard, transaction, plan, then: $0) }
    case .notify(let channel):
      scope.answer(then: next) { loop.notifications.announce(transaction, on: channel, then: $0) }
    case .awaitRetirements: scope.answer(then: next) { loop.fences.awaitRetirements(then: $0) }
    case .write(let shard):
      (transaction.plan, transaction.grants) = (plan, transaction.grants + lastingLocks.map(\.grant))
      ModelCommit(transaction, on: shard, by: epoch, loop).run(scope, then: then)
    case .define:
      (transaction.plan, transaction.grants) = (plan, transaction.grants + lastingLocks.map(\.grant))
      define(transaction, scope, then: then)
    }
  }

  private func readAtFollower(
    of shard: ModelShard, _ transaction: ModelTransaction, _ plan: FencingChecker.Plan, then: @escaping (Bool?) -> Void
  ) {
    loop.awaitLease(of: transaction.epoch, start: loop.clockNanoseconds) { [self] isCovered in
      guard isCovered else { return then(false) }
      world.faults.aimAtFollowerRead(of: loop)
      let follower = shard.replicas[1 - shard.leaderPlace]
      loop.call(follower) { [self] reply in
        let isFenced = follower.gate.roster.hasEnded(transaction.epoch.number)
        if !isFenced { world.checker.read(transaction, plan) }
        reply(isFenced)
      } then: { [self] (isFenced: Bool?) in
        if isFenced == true { loop.fenced(transaction.epoch.number) }
        then(isFenced == false)
      }
    }
  }

  /// Like REVOKE, it changes no tablet, so shards cannot tell a plan that lacks it.
  private func define(_ transaction: ModelTransaction, _ scope: ModelScope, then: @escaping Then) {
    let append = ModelLog.Append([.setSetting(name: "definition", value: "\(transaction.number)")], epoch: epoch.number)
    append.onRecorded = { [self] in world.checker.committed(transaction, on: nil) }
    let answered = { (answer: ModelLog.Answer?) in
      guard case .recorded(let index) = answer else { return then(answer == nil ? .unknown : .failed) }
      transaction.definitionIndex = index
      then(.succeeded)
    }
    let hasLocks = !advisoryLocks.holds.isEmpty || !tableLocks.held.isEmpty && !world.has(.definesAfterUnlock)
    if !transaction.grants.isEmpty { world.faults.aimAtDefinition(of: loop) }
    epoch.openCommits += 1
    scope.answer(then: answered) { give in
      loop.append(append, until: world.time(inMilliseconds: 10_000)) { [self] answer in
        if answer == nil, hasLocks { loop.renounce(epoch) }
        epoch.openCommits -= 1
        give(answer)
      }
    }
  }

  private func end(_ transaction: ModelTransaction, _ outcome: ModelTransaction.Outcome, then: @escaping Then) {
    let notifications = loop.notifications
    switch outcome {
    case .succeeded: break
    case .failed: epoch.afterCommits { notifications.end(transaction, as: .rolledBack) }
    case .unknown where world.has(.endsListenersInDoubt): notifications.end(transaction, as: .lost)
    case .unknown: epoch.afterCommits { notifications.end(transaction, as: .lost) }
    }
    let hasDefined = transaction.definitionIndex != nil
    tableLocks.release(hasDefined: hasDefined) { [self] isConfirmed in
      if outcome == .succeeded { notifications.end(transaction, as: .committed) }
      advisoryLocks.holds.transactionEnded()
      advisoryLocks.releaseUnused { [self] in
        scope = nil
        if !tableLocks.held.isEmpty { epoch.afterCommits { if self.scope == nil { self.tableLocks.release() } } }
        let answer = hasDefined && !isConfirmed ? .unknown : outcome
        world.checker.answered(transaction, answer)
        then(answer)
      }
    }
  }
}
