import Coordination
import Metadata

/// `Fences`: fences the epochs of other loops, and runs `EpochRetirement`.
final class ModelFences {
  static let patienceMilliseconds: UInt64 = 10_000

  private unowned let loop: ModelLoop
  private var world: FencingWorld { loop.world }
  private var retiring: Set<UInt64> = []
  private var ticksWithFences = 0

  init(_ loop: ModelLoop) { self.loop = loop }

  func fence(_ peer: LoopEpoch, then: @escaping () -> Void) {
    guard loop.number > 0 else { return then() }
    let command = Command.node(.fenceEpoch(peer.number, reason: "it does not answer node \(loop.machine)"))
    loop.append(.init([command], epoch: loop.number), until: world.time(inMilliseconds: 1000)) { [self] answer in
      if case .recorded = answer { retire() }
      then()
    }
  }

  func areRetired(_ numbers: [UInt64], by deadline: UInt64, then: @escaping (Bool) -> Void) {
    if !numbers.isEmpty { retire() }
    loop.wait(until: deadline, for: { [loop] in numbers.allSatisfy { loop.epochs[$0] == nil } }, then: then)
  }

  func awaitRetirements(then: @escaping (Bool) -> Void) {
    areRetired(Array(loop.epochs.fences.keys), by: world.time(inMilliseconds: Self.patienceMilliseconds), then: then)
  }

  func tick() {
    ticksWithFences = loop.epochs.fences.isEmpty ? 0 : ticksWithFences + 1
    if ticksWithFences >= 4 { retire() }
  }

  func retire() {
    let fenced = Set(loop.epochs.fences.keys)
    guard !fenced.isSubset(of: retiring) else { return }
    retiring.formUnion(fenced)
    var retirement = EpochRetirement(loop.image, now: loop.clockNanoseconds, mutants: world.mutants)
    var awaited = world.shards.count
    let deadline = world.time(inMilliseconds: 2000)
    for shard in world.shards {
      loop.storage.fence(retirement.roster, on: shard, from: loop.current.number, until: deadline) { [self] isLogged in
        if isLogged { retirement.logged(by: shard.id, now: loop.clockNanoseconds) }
        awaited -= 1
        guard awaited == 0 else { return }
        guard let due = retirement.dueTime else { return retiring.subtract(fenced) }
        world.schedule(at: due / loop.clockRate + 1, on: loop) { [self] in
          loop.append(.init(retirement.commands), until: world.time(inMilliseconds: 10_000)) { _ in
            self.retiring.subtract(fenced)
          }
        }
      }
    }
  }
}
