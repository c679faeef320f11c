import Metadata

/// The network and the faults of the `FencingWorld`. Every fault ends with its turmoil, but one compute node may stay dead.
final class FencingFaults {
  /// Statements end in its first half, and `FencingChecker.probe` runs in the second. A shorter calm is not checked.
  private static let calmMicroseconds: UInt64 = 40_000_000
  private static let machines = 0..<9

  private unowned let world: FencingWorld
  private let state: FaultState
  private var chance: Chance
  private var networkChance: Chance
  private var turmoilEnd: UInt64 = 0
  /// When the faults that are under way end.
  private var ends: [UInt64] = []
  private var begun = 0
  /// Faults of single messages are so many times rarer than in the other profiles.
  private var rarity: UInt32 = 1
  private(set) var mix = ModelClient.Mix()
  private var cycles: UInt64 = 0
  /// The next message arrives no earlier.
  private var heldUntil: UInt64 = 0
  /// By sending and receiving machine.
  private(set) var cutUntil = machines.map { _ in machines.map { _ in UInt64(0) } }

  init(_ world: FencingWorld) {
    (self.world, state) = (world, FaultState(world.options))
    chance = Chance(seed: world.options.seed, purpose: 5)
    networkChance = Chance(seed: world.options.seed, purpose: 2)
  }

  var isTurmoil: Bool { world.now < turmoilEnd }

  func begin() {
    beginCycle()
    for kind in state.kinds.kinds where !kind.isPerMessage && kind != .clockDrift { schedule(kind) }
  }

  private func beginCycle() {
    let cycle = world.options.effectiveCycleSeconds * 1_000_000
    let calm = min(Self.calmMicroseconds, cycle * 2 / 5)
    turmoilEnd = world.now + cycle - calm
    mix = ModelClient.Mix.all[Int((world.options.seed &+ cycles) % UInt64(ModelClient.Mix.all.count))]
    (cycles, rarity) = (cycles + 1, [1, 4, 16][chance.below(3)])
    for loop in world.loops { restart(loop) }
    world.schedule(at: turmoilEnd) { [self] in
      world.tell("the calm begins")
      for loop in world.loops.filter({ !$0.isAlive }).dropFirst() { restart(loop) }
    }
    if calm == Self.calmMicroseconds {
      world.schedule(at: turmoilEnd + calm / 2) { self.world.checker.probe() }
      world.schedule(at: turmoilEnd + calm) { self.world.checker.checkEndOfCalm() }
    }
    world.schedule(at: turmoilEnd + calm) { self.beginCycle() }
  }

  /// When something ends that begins now: mostly within seconds, sometimes after all timeouts.
  func randomEnd() -> UInt64 {
    let mean: UInt64 =
      switch networkChance.below(40) {
      case 0: 30_000_000
      case 1..<20: 3_000_000
      default: 300_000
      }
    return max(world.now, min(turmoilEnd, world.now + networkChance.wait(mean: mean)))
  }

  /// Two clocks differ by less than the fifth that `EpochRetirement` allows.
  func clockRate() -> UInt64 {
    guard state.kinds.contains(FaultKinds(.clockDrift)) else { return 1000 }
    count(.clockDrift)
    return chance.between(910, 1090)
  }

  private func count(_ kind: FaultKind) { world.result.faults[Int(kind.rawValue)] += 1 }

  // MARK: Messages

  func transmit(from sender: ModelProcess, to receiver: ModelProcess, mayDuplicate: Bool, _ body: @escaping () -> Void)
  {
    func happens(_ kind: FaultKind, _ perMillion: UInt32) -> Bool {
      guard isTurmoil, networkChance.happens(perMillion: perMillion / rarity) else { return false }
      count(kind)
      return true
    }
    // TCP delivers some of what was sent into a partition once that has healed.
    let (healed, held) = (cutUntil[sender.machine][receiver.machine], exchange(&heldUntil, with: 0))
    if healed > world.now && networkChance.below(4) > 0 || happens(.drop, state.trouble.drop) { return }
    func arrive(after time: UInt64) {
      world.schedule(at: max(time, healed, held) + networkChance.between(100, 3000), on: receiver, body)
    }
    arrive(after: happens(.delay, state.trouble.delay) ? randomEnd() : world.now)
    if mayDuplicate, happens(.duplicate, state.trouble.duplicate) { arrive(after: randomEnd()) }
  }

  // MARK: Faults that last

  private func schedule(_ kind: FaultKind) {
    let mean = state.intervals[Int(kind.rawValue)]
    world.schedule(at: world.now + chance.wait(mean: kind == .split || kind == .shardDeposed ? mean / 3 : mean)) {
      [self] in
      schedule(kind)
      guard isTurmoil, begun < world.options.maximumFaults else { return }
      let end = kind == .split ? max(randomEnd(), randomEnd()) : randomEnd()
      (begun, ends) = (begun + 1, ends.filter { $0 > world.now } + [end])
      world.result.overlap = max(world.result.overlap, ends.count)
      count(kind)
      let machines = inject(kind, until: end)
      world.tell("fault: \(kind.name) of \(machines) for \((end - world.now) / 1000) ms")
    }
  }

  /// Returns the machines that it hits.
  private func inject(_ kind: FaultKind, until end: UInt64) -> [Int] {
    let running = world.processes.filter(\.isAlive)
    let (loop, shard, any) = (world.pick(world.loops), world.pick(world.shards), world.pick(running))
    let leader = shard.leader
    switch kind {
    case .split:
      let companions: [[ModelProcess]] = [[], shard.replicas, followers, running.filter { _ in chance.below(2) == 0 }]
      let side = [loop.machine] + world.pick(companions).map(\.machine)
      split(side, until: end)
      suspect(loop)
      return side
    case .bridge, .oneWay:
      let pair = chance.below(2) == 0 ? [loop.machine, any.machine] : [any.machine, loop.machine]
      cut(pair[0], pair[1], until: end, isOneWay: kind == .oneWay)
      return pair
    case .stalledFeed:
      any.feedStalledUntil = max(any.feedStalledUntil, end)
      return [any.machine]
    case .pause:
      world.log.pausedUntil = max(world.log.pausedUntil, end)
      return [world.log.machine]
    case .computePause:
      loop.pausedUntil = max(loop.pausedUntil, end)
      suspect(loop)
      return [loop.machine]
    case .computeCrash:
      if chance.below(3) == 0, loop.isAlive { loop.leave() } else { loop.kill() }
      if end + 10_000_000 < turmoilEnd { world.schedule(at: end) { self.restart(loop) } }
      return [loop.machine]
    case .shardCrash:
      leader.kill()
      shard.replicas[shard.leaderPlace] = ModelReplica(machine: leader.machine, shard, world)
      shard.leader.pausedUntil = end
      world.result.restarts += 1
      shard.elect()
    case .shardPause, .shardDeposed:
      if kind == .shardPause { leader.pausedUntil = max(leader.pausedUntil, end) }
      shard.elect()
      world.schedule(at: end + 1000, on: leader) { leader.stepDownIfDeposed() }
    case .shardStall: shard.stalledUntil = max(shard.stalledUntil, end)
    default: preconditionFailure("the profile has no fault \(kind.name)")
    }
    return [leader.machine]
  }

  private var followers: [ModelProcess] { world.shards.map { $0.replicas[1 - $0.leaderPlace] } }

  private func split(_ side: [Int], until end: UInt64) {
    for inside in side {
      for outside in Self.machines where !side.contains(outside) { cut(inside, outside, until: end) }
    }
  }

  private func cut(_ sender: Int, _ receiver: Int, until end: UInt64, isOneWay: Bool = false) {
    cutUntil[sender][receiver] = max(cutUntil[sender][receiver], end)
    if !isOneWay { cut(receiver, sender, until: end, isOneWay: true) }
  }

  /// The manager may fence a node after any time, even one that is back.
  private func suspect(_ loop: ModelLoop) {
    if chance.below(2) == 0 { fence(loop, at: min(randomEnd(), randomEnd())) }
  }

  private func fence(_ loop: ModelLoop, at time: UInt64) {
    let log = world.log
    world.schedule(at: time, on: log) {
      guard let epoch = log.epochs.liveEpoch(of: loop.nodeID) else { return }
      log.record(.init([.node(.fenceEpoch(epoch.number, reason: "the manager suspects it"))]))
    }
  }

  private func restart(_ loop: ModelLoop) {
    guard !world.loops[loop.machine - 1].isAlive else { return }
    world.result.restarts += 1
    world.loops[loop.machine - 1] = ModelLoop(machine: loop.machine, world)
  }

  // MARK: Faults at the worst moment, which random times seldom hit

  /// The end of the fault, if there is to be one.
  private func aim(_ kind: FaultKind, oneIn odds: Int, milliseconds: UInt64) -> UInt64? {
    let end = world.time(inMilliseconds: milliseconds)
    guard chance.below(odds) == 0, end < turmoilEnd, state.kinds.contains(FaultKinds(kind)),
      begun < world.options.maximumFaults
    else { return nil }
    begun += 1
    count(kind)
    world.tell("fault: aimed \(kind.name) for \(milliseconds) ms")
    return end
  }

  /// The commit stalls in the shard's log. Meanwhile its sender is fenced, and another loop may start again before that.
  func aimAtCommit(of loop: ModelLoop, on shard: ModelShard) {
    guard let end = aim(.shardStall, oneIn: 40, milliseconds: chance.between(500, 2500)) else { return }
    shard.stalledUntil = max(shard.stalledUntil, end)
    guard chance.below(3) == 0 else { return fence(loop, at: world.time(inMilliseconds: chance.between(5, 400))) }
    let other = world.pick(world.loops)
    other.after(milliseconds: 5) {
      other.leave()
      self.world.schedule(at: self.world.time(inMilliseconds: 20)) { self.restart(other) }
    }
    fence(loop, at: end - 300_000)
  }

  /// A loop with a lease is cut off together with the followers, and fenced.
  func aimAtFollowerRead(of loop: ModelLoop) {
    guard let end = aim(.split, oneIn: 30, milliseconds: 2000) else { return }
    split([loop.machine] + followers.map(\.machine), until: end)
    fence(loop, at: world.now)
  }

  /// The append times out, and may arrive afterwards.
  func aimAtDefinition(of loop: ModelLoop) {
    if let end = aim(.oneWay, oneIn: 12, milliseconds: 12_000) {
      cut(loop.machine, world.log.machine, until: end, isOneWay: true)
    }
  }

  /// The grant of an advisory lock is still on its way when the next leader asks for the holders.
  func aimAtGrant() {
    guard let end = aim(.shardDeposed, oneIn: 15, milliseconds: 450) else { return }
    let (home, leader) = (world.shards[0], world.shards[0].leader)
    heldUntil = end
    leader.after(milliseconds: 0) {
      if leader.leadsStill { home.elect() }
      leader.stepDownIfDeposed()
    }
  }
}
