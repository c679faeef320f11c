import Coordination
import Metadata

/// A shard's log: proposals, commits and elections.
extension TransactionWorld {
  // MARK: Proposals

  func propose(
    _ leader: ShardLeader, _ entry: SimulatedShard.Entry, _ done: @escaping (ShardLeader.ProposalResult) -> Void
  ) {
    guard leader.isServing else { return done(.lostLeadership) }
    var mayBuildOnShown = false
    switch entry {
    case .commit, .prepare: mayBuildOnShown = true
    case .finish, .schema, .fence, .arrival: break
    }
    if mayBuildOnShown { step(leader, .logging) }
    if mayBuildOnShown && !leader.participant.unlogged.isEmpty || !append(entry, leader, done) {
      after(1_000, leader.process) { done(leader.isServing ? .refused : .lostLeadership) }
    }
  }

  /// False if the log refuses it.
  private func append(
    _ entry: SimulatedShard.Entry, _ leader: ShardLeader, _ done: @escaping (ShardLeader.ProposalResult) -> Void
  ) -> Bool {
    if leader.shard.isBusy, chance.below(2) == 0 { return false }
    leader.proposals.append((entry, leader.clock.lastGiven, done))
    commit(leader, after: 400 + chance.below(1_500))
    return true
  }

  private func commit(_ leader: ShardLeader, after delay: UInt64) {
    after(delay, leader.process) {
      guard leader.isPresent, !leader.proposals.isEmpty else { return }
      let shard = leader.shard
      guard shard.stalledUntil <= self.world.now else {
        return self.commit(leader, after: min(50_000, shard.stalledUntil - self.world.now + 1))
      }
      let proposal = leader.proposals.removeFirst()
      self.apply(proposal.entry, at: proposal.timestamp, shard, leader)
      proposal.done(.applied)
    }
  }

  /// Applies a committed entry, and updates the leader's memory.
  private func apply(
    _ entry: SimulatedShard.Entry, at timestamp: Timestamp?, _ shard: SimulatedShard, _ leader: ShardLeader?
  ) {
    if let timestamp { shard.followerClock.note(timestamp, in: shard.term, decisionIndex: shard.state.decisionIndex) }
    shard.state.index += 1
    defer { shard.note(entry, needed: moveSteps.neededIndex(shard)) }
    switch entry {
    case .commit(let name, let writes):
      judgeWrites(writes, on: shard)
      guard shard.state.recent[name] == nil else {
        return world.violated("10 once", "\(name) commits twice on shard \(shard.id)")
      }
      shard.note(writes, at: timestamp ?? .zero)
      shard.state.write(writes)
      shard.state.recent[name] = shard.state.index
      judge(history.committedAlone(name, on: shard.number))
      if let leader { ended(name, leader) }
    case .prepare(var prepared):
      prepared.index = shard.state.index
      shard.state.prepared[prepared.id] = prepared
      judge(history.prepared(name: prepared.name, prepared.id, on: shard.number))
      stepDone(shard, computes.first { $0.owns(prepared.name) })
      let isSerializable = leader?.open.removeValue(forKey: prepared.name)?.isSerializable == true
      if let leader { wasPrepared(prepared, leader, mayShow: !isSerializable && chance.below(4) > 0) }
    case .finish(let id, let outcome, let index):
      guard let prepared = shard.state.prepared.removeValue(forKey: id) else { return }
      if outcome == .commit {
        judgeWrites(prepared.writes, on: shard)
        shard.note(prepared.writes, at: Timestamp(metadataIndex: index))
        shard.state.write(prepared.writes)
        shard.state.decisionIndex = max(shard.state.decisionIndex, index)
      }
      judge(history.finished(name: prepared.name, id, outcome, on: shard.number))
      guard let leader else { return }
      leader.shown.removeAll { $0.prepared.id == id }
      ended(prepared.name, leader)
      step(leader, .finished(id, decisionIndex: shard.state.decisionIndex))
    case .schema(let created, let dropped, let metadataIndex):
      judgeDrops(dropped, on: shard)
      shard.state.apply(created: created, dropped: dropped, metadataIndex: metadataIndex)
    case .fence(let tablet, let id, let attempt, let action, let metadataIndex):
      if shard.state.fences[tablet] == nil { leader?.keepDeparting(tablet) }
      shard.state.apply(action, to: tablet, id, attempt, metadataIndex: metadataIndex)
      world.tell("shard \(shard.id), tablet \(tablet + 1): fence of migration \(id): \(action)")
    case .arrival(let tablet, let id, let step):
      shard.state.apply(step, to: tablet, id, world.settings.shellMutants)
    }
  }

  /// A transaction has ended at the leader: releases its locks.
  func ended(_ name: TransactionName, _ leader: ShardLeader) {
    let open = leader.open.removeValue(forKey: name)
    leader.sealed[name] = nil
    for granted in leader.locks.release(name) { granted() }
    for ender in open?.enders ?? [] { ender() }
  }

  func judge(_ problem: String?) {
    if let problem { world.violated("13 transactions", problem) }
  }

  // MARK: Leaders

  /// Deposes the leader; some of its last proposals may still be committed. A process that was not killed notices after
  /// a while.
  func depose(_ shard: SimulatedShard) {
    guard let old = shard.leader else { return }
    world.tell("shard \(shard.id) loses its leader, replica \(old.replica)")
    shard.leader = nil
    old.isPresent = false
    old.lastState = shard.state
    disturb()
    shard.deposed = shard.deposed.filter(\.isServing) + [old]
    for proposal in old.proposals.prefix(chance.below(old.proposals.count + 1)) {
      apply(proposal.entry, at: proposal.timestamp, shard, nil)
    }
    after(chance.below(2_000_000), old.process) { self.stepDown(old) }
    elect(shard, after: 200_000 + chance.below(1_200_000), butFor: old.replica)
  }

  private func stepDown(_ leader: ShardLeader) {
    leader.isServing = false
    let proposals = leader.proposals
    leader.proposals = []
    (leader.open, leader.sealed) = ([:], [:])
    leader.locks = SimulatedLocks()
    leader.waiters = [:]
    leader.fencing = []
    leader.jobs = [:]
    for proposal in proposals { proposal.done(.lostLeadership) }
  }

  func elect(_ shard: SimulatedShard, after delay: UInt64, butFor old: Int? = nil) {
    after(delay, end: shard.end) {
      guard shard.leader == nil else { return }
      let able = shard.replicas.indices.filter {
        $0 != old && shard.replicas[$0].isUp && !shard.replicas[$0].isPaused
      }
      let up = shard.replicas.filter { $0.isUp && !$0.isPaused }.count
      guard up >= 2, !able.isEmpty, shard.stalledUntil <= self.world.now else {
        return self.elect(shard, after: 200_000)
      }
      let replica = able[self.chance.below(able.count)]
      if self.world.settings.shellMutants.contains(.losesPreparedAtFailover) { shard.state.prepared = [:] }
      shard.term += 1
      let leader = ShardLeader(shard, replica: replica, patience: self.patience, self.mutants)
      leader.forgetsFences = self.world.settings.shellMutants.contains(.forgetsFencesAtFailover)
      if self.chance.below(4) == 0 {
        leader.copiedIndex = shard.state.index
        leader.clock.forget()
      }
      shard.leader = leader
      self.world.tell("replica \(replica) leads shard \(shard.id)")
      self.after(1_000 + self.chance.below(20_000), leader.process) { self.lead(leader) }
    }
  }

  /// Restores the locks of transactions prepared under earlier leaders before anyone else can take them.
  private func lead(_ leader: ShardLeader) {
    guard leader.isPresent else { return }
    let all = leader.shard.state.prepared.values.sorted { $0.id < $1.id }
    if !world.settings.shellMutants.contains(.forgetsLocksAtFailover) {
      for prepared in all {
        for tablet in prepared.tablets.sorted() {
          guard leader.locks.lock(tablet, .shared, prepared.name, at: world.now, granted: {}) else { continue }
          let cells = prepared.writes.map(\.cell).filter { Cells.tablet($0) == tablet }
          _ = leader.locks.settle(cells, of: tablet, prepared.name, seen: 0, applied: 0)
        }
      }
    }
    leader.isServing = true
    leader.clock.beginLeading(in: leader.term, at: now(leader))
    for prepared in all { wasPrepared(prepared, leader, mayShow: false) }
    readDecisions(leader)
    // According to the metadata it knew as a follower.
    tidy(leader)
    reconcile(leader)
    sweep(leader)
  }

  /// Rolls back transactions whose compute node is gone or has abandoned them.
  private func sweep(_ leader: ShardLeader) {
    after(400_000, leader.process) {
      guard leader.isServing else { return }
      for open in leader.open.values.sorted(by: { $0.name < $1.name }) where !open.isCommitting {
        let compute = self.computes.first { $0.owns(open.name) }
        if let compute, !compute.process.isPaused, self.world.isReachable(compute.process.end, leader.shard.end) {
          open.lastHeard = self.world.now
        }
        guard self.world.now - open.lastHeard > 1_500_000 else { continue }
        self.ended(open.name, leader)
      }
      self.follow(leader.process)
      self.reconcile(leader)
      self.tidy(leader)
      self.moveSteps.watchCuts(leader)
      self.sweep(leader)
    }
  }

  // MARK: Prepared transactions

  private func wasPrepared(_ prepared: SimulatedShard.Prepared, _ leader: ShardLeader, mayShow: Bool) {
    let tablets = Set(prepared.tablets.map { Cells.tabletID($0) })
    step(leader, .prepared(prepared.id, participants: prepared.participants, tablets: tablets, mayShow: mayShow))
  }

  func wait(
    _ leader: ShardLeader, _ input: (CommitParticipant.Waiter) -> CommitParticipant.Input,
    _ done: @escaping (CommitParticipant.Effect) -> Void
  ) {
    leader.lastWaiter += 1
    leader.waiters[leader.lastWaiter] = done
    step(leader, input(leader.lastWaiter))
  }

  func step(_ leader: ShardLeader, _ input: CommitParticipant.Input) {
    for effect in leader.participant.step(input, now: world.now / 1_000) { run(effect, leader) }
    guard !leader.isTicking, !leader.participant.isIdle else { return }
    leader.isTicking = true
    tick(leader)
  }

  private func tick(_ leader: ShardLeader) {
    after(50_000, leader.process) {
      guard leader.isServing, !leader.participant.isIdle else {
        leader.isTicking = false
        return
      }
      self.follow(leader.process)
      self.readDecisions(leader)
      self.step(leader, .tick)
      self.tick(leader)
    }
  }

  /// Looks up undecided transactions in the metadata.
  func readDecisions(_ leader: ShardLeader) {
    guard !leader.participant.isIdle else { return }
    step(leader, .metadata(leader.process.image.transactions))
  }

  private func run(_ effect: CommitParticipant.Effect, _ leader: ShardLeader) {
    switch effect {
    case .finish(let id, let outcome, let index):
      stepDone(leader.shard, nil)
      if leader.isServing, !append(.finish(id, outcome, index: index), leader, { _ in }) {
        step(leader, .notFinished(id))
      }
    case .show(let id, let index):
      guard let prepared = leader.state.prepared[id] else { return }
      leader.clock.observe(Timestamp(metadataIndex: index))
      leader.shown.append((prepared, Timestamp(metadataIndex: index)))
      leader.shownCount += 1
      for granted in leader.locks.releaseRows(prepared.name) { granted() }
      after(5_000, leader.process) { if leader.isServing { self.step(leader, .logging) } }
    case .askToAbort(let id, let participants):
      world.tell("shard \(leader.shard.id) asks the log to abort \(id)")
      history.doubts += 1
      ask(
        leader.process, [.transaction(.decide(id, .abort, participants: participants))], decides: id,
        patience: 10_000_000
      ) { answer in
        guard leader.isServing else { return }
        switch answer {
        case .decision(let outcome, let index): self.step(leader, .decided(id, outcome, index: index))
        case .past: self.step(leader, .past(id))
        case .appended, .rejected, .unknown: self.step(leader, .unanswered(id))
        }
      }
    case .ready(let waiter), .held(let waiter, _), .reached(let waiter, _):
      if case .held = effect { stepDone(leader.shard, nil) }
      leader.waiters.removeValue(forKey: waiter)?(effect)
    }
  }
}
