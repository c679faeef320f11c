import Coordination
import Metadata

/// Moves, splits and merges tablets, pauses and reverses moves, injects faults at their steps, checks invariant 14 of docs/testing/simulator.md.
extension TransactionWorld {
  // MARK: The operator

  func moveTablets() {
    mover.start()
    after(3_000_000 + chance.wait(mean: 15_000_000), mover) {
      self.follow(self.mover)
      self.operate()
      self.moveTablets()
    }
  }

  private func operate() {
    let image = mover.image
    guard isFounded, image.tablets.count >= Cells.tableCount else { return }
    let open = image.migrations.open.values.sorted { $0.plan.id < $1.plan.id }
    if let migration = open.first(where: \.isPaused) { return command(.resume(migration.plan.id)) }
    // A completed move with its source kept, until somebody decides how it ends.
    if let migration = open.first(where: \.isResting), chance.below(2) == 0 {
      let isReversed = migration.wayBack?.isLost == false && chance.below(2) == 0
      return command(
        isReversed ? .reverse(migration.plan.id, reason: "asked for") : .complete(migration.plan.id))
    }
    guard world.faults.isTurmoil || chance.below(3) == 0 else { return }
    if let migration = open.first, chance.below(3) == 0 {
      switch chance.below(4) {
      case 0: return command(.fail(migration.plan.id, reason: "asked for"))
      case 1: return command(.pause(migration.plan.id, reason: "asked for"))
      default: break
      }
    }
    for _ in 0...chance.below(3) {
      let tablet = Cells.routes(image)[chance.below(Cells.slotCount)]
      var target = shards[(Cells.shard(tablet.shardID) + 1 + chance.below(Cells.shardCount - 1)) % Cells.shardCount].id
      var options = MigrationOptions()
      if world.options.seed % 2 == 1, chance.below(4) > 0 {
        (options.reshaping, target) = reshaping(of: tablet, image)
      } else {
        options.keepsSource = chance.below(3) == 0
      }
      command(.plan(tablet.id, target: target, epoch: nil, maximumRetries: 3, reason: "", options: options))
    }
  }

  /// A split or a merge onto any shard, or the move that a merge needs first.
  private func reshaping(of tablet: TabletDefinition, _ image: Image) -> (Reshaping?, target: ShardID) {
    let any = shards[chance.below(Cells.shardCount)].id
    let modulus = tablet.piece?.hash?.modulus ?? 1
    guard modulus == Cells.maximumPieces || modulus > 1 && chance.below(3) > 0 else {
      return (Reshaping(splitting: tablet, into: modulus == 1 && chance.below(4) == 0 ? 4 : 2), any)
    }
    for other in image.tablets(of: tablet.tableID) where other.id != tablet.id {
      guard let merge = Reshaping(merging: [tablet, other], image) else { continue }
      return other.shardID == tablet.shardID ? (merge, any) : (nil, other.shardID)
    }
    return (nil, any)
  }

  private func command(_ command: MigrationCommand) {
    ask(mover, [.migration(command)], patience: 5_000_000) { _ in }
  }

  // MARK: Faults

  /// A step of a move was requested or completed: a good moment for a fault, if the run has such faults.
  func moveStepped(_ migration: Migration) {
    guard world.faults.isTurmoil, chance.below(20) == 0 else { return }
    let kinds: [FaultKind] = [.managerCrash, .managerPause, .shardCrash, .shardDeposed, .shardPause, .shardStall]
    let kind = kinds[chance.below(kinds.count)]
    guard world.faults.kinds.contains(FaultKinds(kind)) else { return }
    let shard = shards[Cells.shard(chance.below(2) == 0 ? migration.plan.source : migration.plan.target)]
    befall(kind, shard, nil)
  }

  /// A tablet has moved, and some processes, including future leaders of its old shard, have not heard of it, while
  /// many use it.
  private func leaveBehind(_ shard: SimulatedShard, _ table: Int) {
    workload.crowd(table)
    guard world.faults.isTurmoil, world.faults.kinds.contains(FaultKinds(.stalledFeed)) else { return }
    for replica in shard.replicas { deafen(replica) }
    deafen(computes[chance.below(computes.count)].process)
    world.count(.stalledFeed)
    if chance.below(2) == 0, world.faults.kinds.contains(FaultKinds(.shardDeposed)) {
      befall(.shardDeposed, shard, nil)
    }
  }

  /// How long a read waits for a move at most: less than it holds back commits.
  static let lateness: UInt64 = 450_000

  /// A cut begins: some clients read the tablet now, and the other shards after it has moved.
  private func readLate(_ table: Int) {
    guard world.faults.isTurmoil, world.faults.kinds.contains(FaultKinds(.lateRead)), chance.below(3) == 0 else {
      return
    }
    let firstList = firstList
    for compute in computes {
      for _ in 0..<3 {
        workload.visit(compute, after: chance.below(50_000), awaiting: table) {
          [.read(Array(0..<Cells.accountCount) + (0..<Cells.tableCount).map { firstList + $0 })]
        }
      }
    }
    moves.awaited.insert(table)
    world.count(.lateRead)
  }

  /// Delays a read between two shards until the tablet has moved.
  func awaitMove(_ transaction: SimulatedTransaction, _ done: @escaping () -> Void) {
    guard let (table, deadline) = transaction.awaitsMove else { return done() }
    guard world.now < deadline, !transaction.isOver else {
      transaction.awaitsMove = nil
      return done()
    }
    guard moves.awaited.contains(table) else {
      // It has moved, and is now written together with what is read next.
      transaction.awaitsMove = nil
      return after(chance.below(100_000), transaction.compute.process, done)
    }
    after(5_000, transaction.compute.process) { self.awaitMove(transaction, done) }
  }

  /// The awaited tablet has moved: write it at once, together with others on its new shard.
  private func writeBeside(_ table: Int) {
    guard moves.awaited.remove(table) != nil else { return }
    let others = (0..<Cells.tableCount).filter {
      $0 != table && owners[tabletOfSlot[$0]] == owners[tabletOfSlot[table]]
    }
    guard !others.isEmpty else { return }
    for compute in computes {
      for _ in 0..<3 {
        let other = others[chance.below(others.count)]
        let amount = Int64(chance.between(1, 9))
        workload.visit(compute, after: chance.below(50_000)) {
          [.write(table, .add(-amount)), .write(other, .add(amount))]
        }
      }
    }
  }

  // MARK: Invariants

  private func violated(_ text: String) { world.violated("14 moves", text) }

  /// Checks a logged event of a migration.
  func recorded(_ event: MigrationEvent) {
    if case .planned(let plan) = event {
      moves.plans[plan.id] = plan
      moves.plannedAt[plan.tabletID] = world.now
    }
    // The progress of a following copy changes nothing.
    if case .progressed = event { return }
    for tablet in moves.plans[event.migrationID]?.tablets ?? [] { moves.changedAt[tablet] = world.now }
    switch event {
    case .planned(let plan):
      moves.result.planned += 1
      world.tell(
        "migration \(plan.id): tablet \(plan.tabletID) from shard \(plan.source) to \(plan.target)\(plan.options.reshaping.map { ", " + $0.text } ?? "")"
      )
    case .routed(let route):
      if let plan = moves.plans[route.migrationID] { routed(plan, to: Cells.shard(route.shardID)) }
    case .writesCut(let id), .reverseRequested(let id, _):
      world.tell("migration \(id): \(Metadata.Event.migration(event).kind)")
      if let table = moves.plans[id].flatMap(table) { readLate(table) }
    case .sourceDropped: moves.result.completed += 1
    case .rolledBack(let id):
      if moves.reversed.remove(id) != nil { moves.result.reversed += 1 } else { moves.result.rolledBack += 1 }
    case .reversed(let id, _): moves.reversed.insert(id)
    case .reverseGivenUp(let id, let isLost, let reason):
      world.tell("migration \(id) is not reversed\(isLost ? ", and cannot be any more" : ""): \(reason)")
      if reason.contains("the rows differ") { violated("migration \(id): \(reason)") }
    case .retried(let id, let attempt, let phase, let reason):
      moves.result.retries += 1
      world.tell("migration \(id), attempt \(attempt), from \(phase.text): \(reason)")
      if reason.contains("the rows differ") { violated("migration \(id): \(reason)") }
    case .failed(let id, let reason):
      world.tell("migration \(id) fails: \(reason)")
      if reason.contains("the rows differ") { violated("migration \(id): \(reason)") }
    default: world.tell("migration \(event.migrationID): \(Metadata.Event.migration(event).kind)")
    }
  }

  private func table(of plan: MigrationPlan) -> Int? { tabletOfSlot.firstIndex(of: plan.sources[0]).map(Cells.table) }

  private func routed(_ plan: MigrationPlan, to new: Int) {
    guard let old = owners[plan.sources[0]], let table = table(of: plan) else {
      return violated("migration \(plan.id) routes tablet \(plan.tabletID), which is gone")
    }
    moves.result.routed += 1
    if plan.targets.count > 1 { moves.result.splits += 1 } else if plan.sources.count > 1 { moves.result.merges += 1 }
    for tablet in plan.sources { owners[tablet] = nil }
    for tablet in plan.targets { owners[tablet] = new }
    for slot in tabletOfSlot.indices where plan.sources.contains(tabletOfSlot[slot]) {
      tabletOfSlot[slot] = plan.target(of: slot)
    }
    if chance.below(3) == 0 { leaveBehind(shards[old], table) }
    writeBeside(table)
    // Create many transactions that use it before and after the move.
    if chance.below(3) == 0 { burst = max(burst, 12) }
    world.tell("migration \(plan.id): its rows are now on shard \(new + 1)")
    let (source, target) = (shards[old].state, shards[new].state)
    guard plan.sources.allSatisfy({ source.tablets[$0] != nil }), plan.targets.allSatisfy({ target.tablets[$0] != nil })
    else {
      return violated("migration \(plan.id) is routed, and shard \(old + 1) or \(new + 1) lacks a tablet of it")
    }
    guard source.sortedRows(plan).elementsEqual(target.arrivedRows(plan), by: ==) else {
      return violated("the rows of migration \(plan.id) differ on shards \(old + 1) and \(new + 1) as it is routed")
    }
  }

  /// Checks that rows change only on the tablet's shard, and not behind a fence.
  func judgeWrites(_ writes: [(cell: Int, value: Cell)], on shard: SimulatedShard) {
    for tablet in Set(writes.map { Cells.tablet($0.cell) }).sorted() {
      if owners[tablet] != shard.number {
        violated("tablet \(tablet + 1) is written on shard \(shard.id), which does not own it")
      }
      if shard.state.tablets[tablet] == nil {
        violated("tablet \(tablet + 1) is written on shard \(shard.id), which has none")
      }
      if let fence = shard.state.fences[tablet] {
        violated("tablet \(tablet + 1) is written on shard \(shard.id) after the fence of migration \(fence.id)")
      }
    }
  }

  func judgeDrops(_ tablets: [Int], on shard: SimulatedShard) {
    for tablet in tablets {
      if owners[tablet] == shard.number { violated("shard \(shard.id) drops tablet \(tablet + 1), which is its own") }
      for prepared in shard.state.prepared.values where prepared.tablets.contains(tablet) {
        violated("shard \(shard.id) drops tablet \(tablet + 1), of which \(prepared.id) is prepared")
      }
    }
  }

  /// At the end of a calm: moves started during the turmoil must have ended without traces.
  func checkMoves(since calmBegan: UInt64) {
    guard isFounded, let image = world.leader?.state.image, world.now - calmBegan > 40_000_000 else { return }
    for migration in image.migrations.open.values.sorted(by: { $0.plan.id < $1.plan.id })
    where !migration.isPaused && !migration.isResting {
      // A move that kept its source has been waiting since its plan.
      let hasRested = migration.plan.options.keepsSource && !migration.phase.isForward
      let since = hasRested ? moves.changedAt : moves.plannedAt
      let begun = max(calmBegan, since[migration.plan.tabletID] ?? 0)
      if world.now - begun > 30_000_000 {
        return violated(
          "migration \(migration.plan.id) is \(migration.text) after \((world.now - begun) / 1_000_000) s")
      }
    }
    for shard in shards {
      for tablet in Set(
        Array(owners.keys) + shard.state.tablets.keys + shard.state.fences.keys + shard.state.arrivals.keys
      ).sorted() where image.migrations.open(of: Cells.tabletID(tablet)) == nil {
        let isHere = shard.state.tablets[tablet] != nil
        guard world.now - (moves.changedAt[Cells.tabletID(tablet)] ?? 0) > 10_000_000 else { continue }
        if isHere != (owners[tablet] == shard.number) {
          violated("shard \(shard.id) \(isHere ? "has an orphan of" : "lacks") tablet \(tablet + 1)")
        }
        if shard.state.fences[tablet] != nil {
          violated("a fence of tablet \(tablet + 1) is left on shard \(shard.id)")
        }
        if shard.state.arrivals[tablet] != nil {
          violated("an arrival of tablet \(tablet + 1) is left on shard \(shard.id)")
        }
      }
    }
  }
}
