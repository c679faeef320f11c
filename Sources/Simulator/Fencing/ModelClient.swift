import Coordination
import Metadata
import TableLocking

/// Runs random transactions at one loop. In the calm it releases its locks, and stays connected.
final class ModelClient {
  private static let tables = [ObjectID(rawValue: 1), ObjectID(rawValue: 2)]
  private static let advisoryNames: [[UInt8]] = [[1], [2]]

  private let loop: ModelLoop
  private var world: FencingWorld { loop.world }
  private var session: ModelSession

  init(_ loop: ModelLoop) { (self.loop, session) = (loop, ModelSession(loop)) }

  /// Transactions that need every lock, every shard and every other loop.
  static func probes(_ world: FencingWorld) -> [[ModelSession.Step]] {
    let locks: [ModelSession.Step] =
      advisoryNames.map { .lockAdvisory(.init(name: $0, isShared: false), waits: true, isOfTransaction: true) }
      + tables.map { .lockTable(TableLock($0, .accessExclusive), timeoutMilliseconds: 10_000) }
    return [[.awaitRetirements, .define]]
      + world.shards.map { locks + [.readAtFollower($0), .notify(channel: $0.number), .write($0)] }
  }

  func next() {
    world.schedule(at: world.now + world.chance.wait(mean: 300_000), on: loop) { [self] in
      if session.isClosed { session = ModelSession(loop) }
      let isCalm = !world.faults.isTurmoil
      let steps: [ModelSession.Step] = isCalm ? session.lastingLocks.map { .unlockAdvisory($0.lock) } : randomSteps()
      guard !steps.isEmpty else { return loop.after(milliseconds: 2000) { self.next() } }
      if world.oneIn(15) { loop.after(milliseconds: world.chance.between(0, 1000)) { [session] in session.close() } }
      session.run(steps, timeoutMilliseconds: world.pick([300, 2000, 2000, 6000, 6000, 18_000])) { _ in self.next() }
    }
  }

  private func randomSteps() -> [ModelSession.Step] {
    let (shard, table, mix) = (world.pick(world.shards), world.pick(Self.tables), world.faults.mix)
    func lock(_ mode: TableLock.Mode) -> ModelSession.Step {
      .lockTable(TableLock(table, mode), timeoutMilliseconds: world.pick([100, 1000, 5000]))
    }
    if world.oneIn(mix.definitions) {
      return [.awaitRetirements] + (world.oneIn(3) ? [lock(.accessExclusive)] : []) + [.define]
    }
    if world.oneIn(mix.followerReads) { return [lock(.accessShare), .readAtFollower(shard)] }
    var steps: [ModelSession.Step] = []
    for held in session.lastingLocks where world.oneIn(2) { steps.append(.unlockAdvisory(held.lock)) }
    if world.oneIn(mix.advisoryLocks) {
      let wanted = AdvisoryHolds.Lock(name: world.pick(Self.advisoryNames), isShared: world.oneIn(4))
      steps.append(.lockAdvisory(wanted, waits: world.oneIn(2), isOfTransaction: world.oneIn(2)))
    }
    steps.append(lock(world.oneIn(mix.strongLocks) ? .accessExclusive : .rowExclusive))
    if world.oneIn(3) { steps += [.read(shard), .idle(milliseconds: world.pick([1, 20, 200, 1000]))] }
    if world.oneIn(mix.notifications) { steps.append(.notify(channel: world.pick(ModelNotifications.channels))) }
    return steps + [.write(shard)]
  }

  /// One in how many transactions does each thing. It changes with each turmoil, because a loop that does everything
  /// soon waits for another one or learns of its fence, which hides bugs.
  struct Mix {
    var definitions = 50
    var followerReads = 20
    var advisoryLocks = 50
    var strongLocks = 50
    var notifications = 50

    static let all = [
      Mix(definitions: 10, followerReads: 6, advisoryLocks: 3, strongLocks: 6, notifications: 3),
      Mix(definitions: 4, followerReads: 1), Mix(advisoryLocks: 1), Mix(strongLocks: 3), Mix(notifications: 1),
    ]
  }
}
