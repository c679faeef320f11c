import Coordination
import Metadata

/// The shards' side of a move's steps, which managers request.
struct MoveSteps {
  let transactions: TransactionWorld

  /// How long transactions that hold a tablet may delay its cut.
  private static let grace: UInt64 = 250_000
  private static let backOff: UInt64 = 500_000

  func step(_ call: MoveCall, _ shard: SimulatedShard, _ replica: Int, _ answer: @escaping ShardReply) {
    let process = shard.replicas[replica]
    learn(process, call.metadataIndex, deadline: transactions.world.now + 2_000_000) { knows in
      guard knows else { return answer(.moveFailed(.transient, "the metadata has not arrived")) }
      let migration = process.image.migrations.open[call.id]
      guard let migration, migration.attempt == call.attempt, call.step.shard(of: migration) == shard.id,
        call.step.fits(migration)
      else {
        return answer(.moveFailed(.transient, "it does not fit"))
      }
      if case .snapshot = call.step { return snapshot(migration, shard, replica, answer) }
      guard let leader = transactions.leader(shard, at: replica) else { return answer(.notLeader(nil)) }
      let job = MoveJob(id: call.id, attempt: call.attempt, step: call.step)
      leader.jobs[job, default: []].append(answer)
      guard leader.jobs[job]!.count == 1 else { return }
      run(call, migration, leader) { result in
        transactions.moveStepped(migration)
        for waiting in leader.jobs.removeValue(forKey: job) ?? [] { waiting(result) }
      }
    }
  }

  /// Calls back once a process has the metadata up to an index.
  private func learn(
    _ process: SimulatedProcess, _ index: UInt64, deadline: UInt64, _ done: @escaping (Bool) -> Void
  ) {
    if process.image.index >= index { return done(true) }
    transactions.follow(process)
    if process.image.index >= index { return done(true) }
    guard transactions.world.now < deadline else { return done(false) }
    transactions.after(20_000, process) { learn(process, index, deadline: deadline, done) }
  }

  private func run(_ call: MoveCall, _ migration: Migration, _ leader: ShardLeader, _ done: @escaping ShardReply) {
    let tablet = migration.plan.targets[0]
    switch call.step {
    case .snapshot: break
    case .load: load(migration, tablet, leader, done)
    case .catchUp(let through):
      catchUp(migration, tablet, leader, through: through, tries: 40, done)
      guard migration.isFollowedBack, transactions.chance.below(4) == 0 else { return }
      // A repeated request stalls after it has read the metadata, perhaps until the tablet is back.
      transactions.after(UInt64(transactions.chance.below(20_000_000)), leader.process) {
        catchUp(migration, tablet, leader, through: through, tries: 40) { _ in }
      }
    case .checksumOrigin:
      transactions.confirm(leader) { isLeading in
        guard isLeading, leader.isServing else { return done(.notLeader(nil)) }
        done(.moved(checksum(leader.state.sortedRows(migration.plan), leader.state.index)))
      }
    case .checksumFollower:
      done(.moved(checksum(leader.state.arrivedRows(migration.plan), leader.state.arrivals[tablet]?.position ?? 0)))
    case .fence(let reads): fence(migration, leader, reads: reads, done)
    case .cleanSource, .cleanTarget:
      clean(migration.plan, call.metadataIndex, leader, deadline: transactions.world.now + 5_000_000, done)
    }
  }

  private func checksum(_ rows: [(cell: Int, value: Cell)], _ index: UInt64) -> MigrationDriver.StepResult {
    MigrationDriver.StepResult(
      shardIndex: index, checksum: SimulatedShard.State.checksum(of: rows), lengthBytes: UInt64(rows.count))
  }

  // MARK: The source

  /// Takes a snapshot on a replica, which may lag behind the leader but has all that was committed before the request.
  private func snapshot(
    _ migration: Migration, _ shard: SimulatedShard, _ replica: Int, _ answer: @escaping ShardReply
  ) {
    guard shard.leader?.isServing == true, shard.stalledUntil <= transactions.world.now else {
      return answer(.moveFailed(.transient, "the shard has no leader"))
    }
    let index = transactions.world.settings.shellMutants.contains(.snapshotsLaggingReplica) ? 0 : shard.state.index
    transactions.after(200 + transactions.chance.below(3_000), shard.replicas[replica]) {
      let states = (shard.past + [shard.state]).filter { $0.index >= index }
      answer(fix(migration, states[transactions.chance.below(states.count)], shard, replica))
    }
  }

  private func fix(
    _ migration: Migration, _ state: SimulatedShard.State, _ shard: SimulatedShard, _ replica: Int
  ) -> ShardAnswer.Body {
    let life = shard.replicas[replica].life
    if let known = shard.snapshots[replica][migration.plan.id], known.life == life, known.attempt == migration.attempt {
      return .moved(result(known, shard, replica))
    }
    guard migration.plan.sources.allSatisfy({ state.tablets[$0] != nil }) else {
      return .moveFailed(.transient, "the tablet is missing")
    }
    let prepared = state.prepared.values.map { $0.index - 1 }.min() ?? state.index
    let from =
      transactions.world.settings.shellMutants.contains(.snapshotForgetsPrepared)
      ? state.index : min(prepared, state.index)
    let rows = state.sortedRows(migration.plan)
    let snapshot = SimulatedShard.Snapshot(
      life: life, attempt: migration.attempt, index: state.index, from: from,
      token: SimulatedShard.State.checksum(of: rows, salt: state.index), cells: rows)
    shard.snapshots[replica][migration.plan.id] = snapshot
    transactions.moveStepped(migration)
    return .moved(result(snapshot, shard, replica))
  }

  private func result(
    _ snapshot: SimulatedShard.Snapshot, _ shard: SimulatedShard, _ replica: Int
  ) -> MigrationDriver.StepResult {
    MigrationDriver.StepResult(
      shardIndex: snapshot.index, checksum: snapshot.token, lengthBytes: UInt64(snapshot.cells.count),
      nodeID: TransactionWorld.nodeID(shard: shard.number, replica: replica))
  }

  /// The oldest entry of a shard's log that moves still need, according to its replicas.
  func neededIndex(_ shard: SimulatedShard) -> UInt64 {
    var needed = shard.state.index
    for (replica, process) in shard.replicas.enumerated() {
      shard.snapshots[replica] = shard.snapshots[replica].filter { id, snapshot in
        snapshot.life == process.life && (process.image.migrations.open[id]?.phase.copies ?? true)
      }
      needed = min(needed, shard.snapshots[replica].values.map(\.from).min() ?? needed)
      for migration in process.image.migrations.open.values
      where migration.origin == shard.id {
        if migration.phase.needsSource { needed = min(needed, migration.snapshot?.shardIndex ?? needed) }
        if migration.isFollowedBack { needed = min(needed, migration.wayBack?.neededFrom ?? needed) }
      }
    }
    for prepared in shard.state.prepared.values { needed = min(needed, prepared.index - 1) }
    return needed
  }

  /// Reads a chunk of a snapshot's rows.
  func readRows(_ id: MigrationID, _ token: [UInt8], _ number: Int, _ shard: SimulatedShard, _ replica: Int)
    -> ShardAnswer.Body
  {
    guard let snapshot = shard.snapshots[replica][id], snapshot.life == shard.replicas[replica].life,
      snapshot.token == token
    else { return .moveFailed(.snapshotLost, "the rows are no longer held") }
    let length = max(6, snapshot.cells.count / 3 + 1)
    let cells = Array(snapshot.cells.dropFirst(number * length).prefix(length))
    return .rows(
      SimulatedShard.MovedRows(
        cells: cells, index: snapshot.index, from: snapshot.from,
        isLast: (number + 1) * length >= snapshot.cells.count))
  }

  func readChanges(
    _ id: MigrationID, after: UInt64, from: UInt64, _ leader: ShardLeader, _ answer: @escaping ShardReply
  ) {
    transactions.confirm(leader) { isLeading in
      guard isLeading, leader.isServing else { return answer(.notLeader(nil)) }
      transactions.follow(leader.process)
      guard let migration = leader.process.image.migrations.open[id] else {
        return answer(.moveFailed(.transient, "it is not known here"))
      }
      let last = leader.state.index
      let limit = 1 + transactions.chance.below(8)
      guard migration.origin == leader.shard.id else {
        return answer(.moveFailed(.transient, "the tablet is elsewhere"))
      }
      guard
        let changes = leader.shard.changes(
          for: migration.plan, after: after, from: from, upTo: last, limit: limit,
          transactions.world.settings.shellMutants)
      else {
        return answer(.moveFailed(.snapshotLost, "the log does not go back to the snapshot any more"))
      }
      answer(.changes(changes, last: last))
    }
  }

  private func fence(_ migration: Migration, _ leader: ShardLeader, reads: Bool, _ done: @escaping ShardReply) {
    let fencesOne = transactions.world.settings.shellMutants.contains(.fencesOneSource)
    let tablets = Array(migration.plan.sources.prefix(fencesOne ? 1 : .max))
    func index(of tablet: Int) -> UInt64? {
      guard let fence = leader.state.fences[tablet], fence.id == migration.plan.id,
        fence.attempt == migration.attempt, fence.refusesReads || !reads
      else { return nil }
      return fence.index
    }
    func isThere() -> UInt64? { tablets.allSatisfy { index(of: $0) != nil } ? tablets.compactMap(index).max() : nil }
    if let index = isThere() { return done(.moved(MigrationDriver.StepResult(shardIndex: index))) }
    let put = {
      var results: [ShardLeader.ProposalResult] = []
      for tablet in tablets {
        let entry = SimulatedShard.Entry.fence(
          tablet, migration.plan.id, attempt: migration.attempt, reads ? .reads : .writes,
          metadataIndex: leader.process.image.index)
        transactions.propose(leader, entry) { result in
          results.append(result)
          guard results.count == tablets.count else { return }
          leader.fencing.subtract(tablets)
          guard results.allSatisfy({ $0 == .applied }) else { return done(.notLeader(nil)) }
          guard let index = isThere() else { return done(.moveFailed(.transient, "the fence was lifted again")) }
          done(.moved(MigrationDriver.StepResult(shardIndex: index)))
        }
      }
    }
    guard !reads else { return put() }
    leader.fencing.formUnion(tablets)
    let graceEnds = transactions.world.now + Self.grace
    func wait() {
      guard leader.isServing else { return done(.notLeader(nil)) }
      if let holder = tablets.compactMap(leader.locks.holder).first,
        !transactions.world.settings.shellMutants.contains(.fencesUnderWriters)
      {
        guard transactions.world.now >= graceEnds else { return transactions.after(5_000, leader.process, wait) }
        leader.fencing.subtract(tablets)
        return transactions.after(Self.backOff, leader.process) {
          done(.moveFailed(.transient, "\(holder) holds rows of the tablet"))
        }
      }
      transactions.follow(leader.process)
      // The migration may have been rolled back while transactions were awaited.
      guard let now = leader.process.image.migrations.open[migration.plan.id], now.isCutting(attempt: migration.attempt)
      else {
        leader.fencing.subtract(tablets)
        return done(.moveFailed(.transient, "the cut was abandoned"))
      }
      put()
    }
    wait()
  }

  // MARK: The target

  private func load(_ migration: Migration, _ tablet: Int, _ leader: ShardLeader, _ done: @escaping ShardReply) {
    guard leader.isServing else { return done(.notLeader(nil)) }
    guard let recorded = migration.snapshot, let place = TransactionWorld.place(of: recorded.nodeID) else {
      return done(.moveFailed(.transient, "there is no snapshot"))
    }
    let arrival = leader.state.arrivals[tablet].flatMap { $0.token == recorded.checksum ? $0 : nil }
    if arrival?.isLoaded == true { return done(.moved(MigrationDriver.StepResult(shardIndex: recorded.shardIndex))) }
    let number = arrival?.loaded ?? 0
    transactions.call(
      leader.process, transactions.shards[place.shard], place.replica,
      .readRows(migration.plan.id, token: recorded.checksum, number: number), timeout: 500_000
    ) { answer in
      guard case .rows(let rows)? = answer?.body else {
        if case .moveFailed(let kind, let reason)? = answer?.body { return done(.moveFailed(kind, reason)) }
        return done(.moveFailed(.transient, "the source does not answer"))
      }
      var steps: [SimulatedShard.ArrivalStep] = []
      if arrival == nil {
        steps.append(
          .begin(
            tablets: migration.plan.targets, token: recorded.checksum, index: rows.index, from: rows.from,
            metadataIndex: leader.process.image.index))
      }
      steps.append(.rows(number: number, rows.cells))
      arrive(steps, migration, tablet, leader) { isDone in
        guard isDone, let now = leader.state.arrivals[tablet], now.token == recorded.checksum, now.loaded == number + 1
        else { return done(.moveFailed(.transient, "it was not logged, or another leader restarted it")) }
        // Record the end of the load only after all rows are logged.
        arrive(rows.isLast ? [.loaded] : [], migration, tablet, leader) { isDone in
          guard isDone else { return done(.moveFailed(.transient, "it was not logged")) }
          load(migration, tablet, leader, done)
        }
      }
    }
  }

  /// Logs steps of an arrival, all at once: if one is refused, there is a gap before the next.
  private func arrive(
    _ steps: [SimulatedShard.ArrivalStep], _ migration: Migration, _ tablet: Int, _ leader: ShardLeader,
    _ done: @escaping (Bool) -> Void
  ) {
    guard !steps.isEmpty else { return done(true) }
    var left = steps.count
    var isDone = true
    for step in steps {
      transactions.propose(leader, .arrival(tablet, migration.plan.id, step)) { result in
        left -= 1
        if result != .applied { isDone = false }
        if left == 0 { done(isDone) }
      }
    }
  }

  private func arrival(_ migration: Migration, _ tablet: Int, _ leader: ShardLeader) -> SimulatedShard.Arrival? {
    guard let arrival = leader.state.arrivals[tablet], arrival.id == migration.plan.id else { return nil }
    if migration.isFollowedBack {
      let isSame = arrival.start == migration.wayBack?.shardIndex
      return isSame || transactions.world.settings.shellMutants.contains(.followsLate) ? arrival : nil
    }
    return arrival.token == migration.snapshot?.checksum ? arrival : nil
  }

  private func catchUp(
    _ migration: Migration, _ tablet: Int, _ leader: ShardLeader, through: UInt64, tries: Int,
    _ done: @escaping ShardReply
  ) {
    guard leader.isServing else { return done(.notLeader(nil)) }
    guard let arrival = arrival(migration, tablet, leader), arrival.isLoaded else {
      // The copy that stayed follows from where both were equal, unless it owns the tablet again since the request.
      let isWilling = transactions.world.settings.shellMutants.contains(.followsAgain)
      let now = isWilling ? migration : leader.process.image.migrations.open[migration.plan.id]
      guard migration.isFollowedBack, leader.state.tablets[tablet] != nil else {
        return done(.moveFailed(.snapshotLost, "the rows are not there"))
      }
      guard let now, now.isFollowedBack, let wayBack = now.wayBack, tries > 0 else {
        return done(.moveFailed(.transient, "the copy no longer follows"))
      }
      let isLate = transactions.world.settings.shellMutants.contains(.followsLate)
      let step = SimulatedShard.ArrivalStep.follow(
        from: isLate ? transactions.shards[Cells.shard(migration.origin)].state.index : wayBack.shardIndex,
        metadataIndex: leader.process.image.index)
      return arrive([step], migration, tablet, leader) { isDone in
        guard isDone else { return done(.moveFailed(.transient, "it was not logged")) }
        catchUp(migration, tablet, leader, through: through, tries: tries - 1, done)
      }
    }
    let isThere = through > 0 && arrival.position >= through
    let isCutting = migration.isCutting(attempt: migration.attempt)
    let isEarly = transactions.world.settings.shellMutants.contains(.routesBeforeDrained) && isCutting
    if isThere || isEarly {
      var result = MigrationDriver.StepResult(shardIndex: max(through, arrival.position))
      result.followerIndex = leader.state.index
      result.logFrom = arrival.from
      return done(.moved(result))
    }
    let source = transactions.shards[Cells.shard(migration.origin)]
    guard tries > 0 else { return done(.moveFailed(.transient, "the source does not answer")) }
    let replica = leader.sourceReplica
    transactions.call(
      leader.process, source, replica,
      .readChanges(migration.plan.id, after: arrival.position, from: arrival.from), timeout: 500_000
    ) { answer in
      switch answer?.body {
      case .changes(let changes, let last):
        var steps: [SimulatedShard.ArrivalStep] = []
        var position = arrival.position
        for change in changes.list {
          steps.append(.changes(after: position, upTo: change.index, change.cells))
          position = change.index
        }
        if changes.upTo > position {
          steps.append(.changes(after: position, upTo: changes.upTo, [], from: changes.from))
        }
        arrive(steps, migration, tablet, leader) { isDone in
          guard isDone else { return done(.moveFailed(.transient, "it was not logged")) }
          let end = through == 0 ? last : through
          catchUp(migration, tablet, leader, through: end, tries: tries, done)
        }
      case .moveFailed(let kind, let reason): done(.moveFailed(kind, reason))
      default:
        if case .notLeader(let hint?)? = answer?.body {
          leader.sourceReplica = hint
        } else {
          leader.sourceReplica = transactions.chance.below(SimulatedShard.replicaCount)
        }
        transactions.after(20_000, leader.process) {
          catchUp(migration, tablet, leader, through: through, tries: tries - 1, done)
        }
      }
    }
  }

  /// If no manager ends a cut, the shard asks the log to: only the log lifts a fence, so that no route can follow.
  func watchCuts(_ leader: ShardLeader) {
    let cutting = leader.process.image.migrations.open.filter {
      $0.value.origin == leader.shard.id && $0.value.isCutting(attempt: $0.value.attempt)
    }
    leader.cuts = leader.cuts.filter { cutting[$0.key]?.attempt == $0.value.attempt }
    for (id, migration) in cutting where leader.cuts[id] == nil {
      leader.cuts[id] = (migration.attempt, transactions.world.now)
    }
    let over = leader.cuts.filter { transactions.world.now - $0.value.since >= transactions.moves.longestCut }
    guard !leader.isExpiring, !over.isEmpty else { return }
    if transactions.world.settings.shellMutants.contains(.liftsUnasked) {
      for id in over.keys.sorted() {
        let tablet = Cells.tablet(cutting[id]!.plan.tabletID)
        let index = leader.process.image.index
        transactions.propose(leader, .fence(tablet, id, attempt: over[id]!.attempt, .lift, metadataIndex: index)) { _ in
        }
      }
      return
    }
    leader.isExpiring = true
    let commands = over.sorted { $0.key < $1.key }.map {
      Command.migration(.expireCut($0.key, attempt: $0.value.attempt, reason: "no manager has ended the cut"))
    }
    transactions.ask(leader.process, commands, patience: 2_000_000) { answer in
      if case .appended = answer { transactions.moves.result.expired += UInt64(commands.count) }
      leader.isExpiring = false
    }
  }

  // MARK: Both shards

  /// Removes all traces of the migration that the metadata does not require.
  private func clean(
    _ plan: MigrationPlan, _ metadataIndex: UInt64, _ leader: ShardLeader, deadline: UInt64,
    _ done: @escaping ShardReply
  ) {
    transactions.catchUp(leader, metadataIndex, deadline: deadline) { isThere in
      guard isThere, leader.isServing else { return done(.notLeader(nil)) }
      let state = leader.state
      let isLeft = plan.tablets.contains { id in
        let (tablet, isOwn) = (Cells.tablet(id), leader.process.image.tablets[id]?.shardID == leader.shard.id)
        return !isOwn && state.tablets[tablet] != nil || state.fences[tablet] != nil || state.arrivals[tablet] != nil
      }
      let looksAway = !transactions.world.settings.shellMutants.isDisjoint(with: [.leavesFence, .leavesOrphan])
      if !isLeft || looksAway { return done(.moved(MigrationDriver.StepResult())) }
      guard transactions.world.now < deadline else { return done(.moveFailed(.transient, "not yet")) }
      transactions.after(20_000, leader.process) {
        transactions.follow(leader.process)
        transactions.reconcile(leader)
        transactions.tidy(leader)
        clean(plan, metadataIndex, leader, deadline: deadline, done)
      }
    }
  }
}

extension MigrationPhase {
  /// Whether snapshots of rows may still be needed.
  fileprivate var copies: Bool { self == .planned || self == .snapshotTaken || self == .transferred }
}
