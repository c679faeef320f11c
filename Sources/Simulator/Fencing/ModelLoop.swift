import Coordination
import Metadata

/// A compute node with one loop: `LoopMembership`, and the owner of the loop's other parts.
final class ModelLoop: ModelProcess {
  /// `ServingEpoch`.
  final class Epoch {
    let number: UInt64
    /// For the checker: the fenced epochs that had no sessions left when this one began to serve.
    let fencedBefore: Set<UInt64>
    var hasEnded: Bool

    init(_ number: UInt64, fencedBefore: Set<UInt64> = []) {
      (self.number, self.fencedBefore, hasEnded) = (number, fencedBefore, number == 0)
    }
  }

  private(set) lazy var peers = ModelPeers(self)
  private(set) lazy var fences = ModelFences(self)
  private(set) lazy var storage = ModelStorageClient(self)
  private(set) lazy var tableLocks = ModelNodeTableLocks(self)
  private(set) lazy var advisoryLocks = ModelNodeAdvisoryLocks(self)
  private(set) lazy var notifications = ModelNotifications(self)
  var sessions: [ModelSession] = []

  private(set) var current = Epoch(0)
  /// The epoch under which it answers other loops; 0: none.
  private(set) var number: UInt64 = 0
  private(set) var epochs = EpochTable()
  private(set) var epochsIndex: UInt64 = 0
  private var lease = EpochLease()
  private var isAsking = false
  private var unansweredQuestions = 0
  /// Nanoseconds of its clock in a microsecond of the world.
  let clockRate: UInt64

  override init(machine: Int, _ world: FencingWorld) {
    clockRate = world.faults.clockRate()
    super.init(machine: machine, world)
    after(milliseconds: 1) { [self] in
      join(isFirst: true)
      for _ in 0..<(world.options.clients ?? 2) { ModelClient(self).next() }
    }
  }

  var clockNanoseconds: UInt64 { world.now * clockRate }
  var isCutOff: Bool { unansweredQuestions >= 2 }
  var isServing: Bool { !current.hasEnded && !isCutOff }

  override func tick() {
    if world.now - heardAt > 1_500_000 { ask() } else { unansweredQuestions = 0 }
    fences.tick()
    peers.tick()
    tableLocks.poll()
    advisoryLocks.tick()
    notifications.tick()
  }

  /// Stops cleanly.
  func leave() {
    for session in sessions { session.close() }
    if !current.hasEnded, storage.slots.isIdle {
      append(.init([.node(.retireEpoch(number))]), until: world.time(inMilliseconds: 200)) { _ in }
    }
    kill()
  }

  // MARK: Epochs

  override func imageChanged() {
    guard exchange(&epochs, with: image.epochs) != epochs else { return }
    epochsIndex = imageIndex
    if epochs.state(of: number) != .live { fenced(number) }
    tableLocks.epochsChanged()
    notifications.epochsChanged()
    peers.epochsChanged()
  }

  func fenced(_ epoch: UInt64) {
    guard epoch == number else { return }
    number = 0
    guard !exchange(&current.hasEnded, with: true) else { return }
    world.tell("node \(machine) learns that epoch \(epoch) has ended")
    for session in sessions { session.epochEnded() }
    notifications.endListeners()
    join(isFirst: false)
  }

  /// A change of the session may still reach the log. So it keeps its locks, and the epoch ends once the log answers.
  func renounce(_ epoch: ModelSessionEpoch) {
    let doubted = epoch.number
    func attempt() {
      guard number == doubted else { return epoch.openCommits -= 1 }
      catchUp { [self] isCurrent in
        if isCurrent { fenced(doubted) }
        after(milliseconds: 100, attempt)
      }
    }
    epoch.openCommits += 1
    attempt()
  }

  private func join(isFirst: Bool) {
    let again = { self.after(milliseconds: 200) { self.join(isFirst: isFirst) } }
    guard number == 0 else {
      return tableLocks.learnAll { [self] isLearned in
        guard isLearned, number > 0 else { return again() }
        let served = world.loops.filter { $0.isAlive && !$0.current.hasEnded }.map(\.current.number)
        (current, unansweredQuestions) = (Epoch(number, fencedBefore: Set(epochs.fences.keys).subtracting(served)), 0)
        world.tell("node \(machine) serves in epoch \(number)")
      }
    }
    catchUp { [self] isCurrent in
      guard isCurrent else { return again() }
      peers.awaitAny(until: isFirst ? 0 : world.time(inMilliseconds: ModelFences.patienceMilliseconds)) { [self] in
        append(.init([.node(.beginEpoch(loop: nodeID))]), until: world.time(inMilliseconds: 10_000)) { [self] answer in
          guard case .recorded(let index) = answer, let begun = world.log.images[Int(index)].epochs.last else {
            return again()
          }
          if epochs.state(of: begun.number) == .live { number = begun.number }
          fences.retire()
          join(isFirst: isFirst)
        }
      }
    }
  }

  // MARK: Whether it still belongs to the cluster

  /// - Parameter start: when the statement began, on the loop's clock.
  func awaitLease(of epoch: Epoch, start: UInt64, then: @escaping (Bool) -> Void) {
    if !lease.covers(epoch.number, at: start + EpochLease.nanoseconds / 2) { ask() }
    if lease.covers(epoch.number, at: start) { return then(true) }
    wait(for: { !self.isAsking }) { [self] _ in
      if epoch.hasEnded || isCutOff { then(false) } else { awaitLease(of: epoch, start: start, then: then) }
    }
  }

  private func ask() {
    guard !exchange(&isAsking, with: true) else { return }
    let (epoch, start, deadline) = (current, clockNanoseconds, world.time(inMilliseconds: 1050))
    var isAnswered = false
    catchUp { if $0 { isAnswered = true } }
    after(milliseconds: 50) { [self] in
      for shard in world.shards where !isAnswered {
        storage.fence(nil, on: shard, from: epoch.number, until: deadline) { if $0 { isAnswered = true } }
      }
    }
    wait(until: deadline, for: { isAnswered }) { [self] isAnswered in
      if isAnswered, !epoch.hasEnded { lease.confirmed(epoch.number, askedAt: start) }
      (isAsking, unansweredQuestions) = (false, isAnswered ? 0 : unansweredQuestions + 1)
      if isCutOff {
        for session in sessions { session.scope?.isStopped = true }
        notifications.endListeners()
      } else if !isAnswered {
        ask()
      }
    }
  }
}
