import EventLoop
import LogStore
import Raft
import ReplicaCore
import SegmentedLog

/// Passes events to the core and carries out its actions.
extension Replica {
  func handle(_ event: ReplicaCore.Event) {
    guard log != nil else { return }
    core.handle(event, atMilliseconds: now)
    perform()
  }

  /// Carries out the core's actions in order; actions that they trigger come after the rest.
  func perform() {
    guard !isPerforming else { return }
    isPerforming = true
    while true {
      core.takeActions(into: &actions)
      if actions.isEmpty { break }
      for action in actions { perform(action) }
      actions.removeAll(keepingCapacity: actions.count <= 1024)
    }
    if !applied.commands.isEmpty { applied = AppliedBatch() }
    isPerforming = false
    if !isRegistered, core.needsEndOfTurn { registerForEndOfTurn() }
    armTimer()
  }

  private func perform(_ action: ReplicaCore.Action) {
    switch action {
    case .send(let message): if log != nil { transport.send(message) }
    case .writeEntries(let entries, let sequence): log?.write(.entries(entries), sequence: sequence)
    case .writeHardState(let state, let sequence): log?.write(.hardState(state), sequence: sequence)
    case .writePromise(let position, let sequence):
      log?.writePromise(position, sequence: sequence)
      watchPromise()
    case .resetLog(let metadata, let sequence):
      log?.write(.reset(LogBase(snapshot: metadata, base: metadata)), sequence: sequence)
    case .compactLog(let snapshot, let base, let sequence):
      log?.write(.compaction(LogBase(snapshot: snapshot, base: base)), sequence: sequence)
    case .readEntries(let follower, let term, let from, let through, let limitBytes):
      read(for: follower, term: term, from: from, through: through, limitBytes: limitBytes)
    case .apply(let from, let through): apply(from: from, through: through)
    case .restoreSnapshot(let metadata): restore(metadata)
    case .takeSnapshot: Task { @LoopActor in _ = try? await self.finishTakingSnapshot() }
    case .sendSnapshot(let member, let term): sendSnapshot(to: member, term: term)
    case .proposalApplied(let token, let index):
      let (complete, output) = (proposals.take(token).complete, applied.output(of: index))
      machine.whenEffective(index) { error in complete(error.map { .failure($0) } ?? .success(output)) }
    case .proposalFailed(let token, let failure): proposals.take(token).complete(.failure(error(of: failure)))
    case .readReady(let token), .changeDone(let token): waiters.take(token)(nil)
    case .readFailed(let token, let failure), .changeFailed(let token, let failure):
      waiters.take(token)(error(of: failure))
    case .roleChanged(let role, let term, let leader):
      if statistics.role == .leader, let loss = core.raft.leadershipLoss {
        logger.warning("this member no longer leads: \(loss)")
      }
      statistics.roleChanged(role, term: term, leader: leader)
      logger.info(
        "\(role.rawValue) in term \(term), leader \(leader.map { "\($0)" } ?? "unknown")",
        metadata: [
          "role": "\(role.rawValue)", "term": .stringConvertible(term), "leader": .stringConvertible(leader ?? 0),
        ])
      onChange?(status)
    case .leadershipChanged(let isLeader, let term):
      machine.leadershipChanged(isLeader: isLeader, term: term)
      if log != nil { onChange?(status) }
    case .membersChanged(let members): if log != nil { transport.setMembers(members.members) }
    case .foreignDisk(let recorded):
      fail(
        "member \(configuration.nodeID) of the group is recorded with log directory id \(recorded), this one has id "
          + "\(core.raft.disk): it does not know what the member has promised. Add a new member with an empty directory, and "
          + "remove member \(configuration.nodeID)")
    case .peerFault(let peer, let what): logger.error("member \(peer): \(what)")
    }
  }

  private func read(for follower: NodeID, term: UInt64, from: UInt64, through: UInt64, limitBytes: Int) {
    log?.readEntries(from: from, through: through, limitBytes: limitBytes) { result in
      switch result {
      case .success(let entries): self.handle(.entriesRead(for: follower, term: term, entries))
      // The log was compacted meanwhile; the core will find that a snapshot is needed.
      case .failure(.compacted), .failure(.beyondEnd):
        self.handle(.entriesRead(for: follower, term: term, []))
      case .failure(.closed): break
      case .failure(let error): self.fail(error.description)
      }
    }
  }

  func registerForEndOfTurn() {
    guard !isRegistered else { return }
    isRegistered = true
    Loop.callAtEndOfTurn(self)
  }

  /// Writes and sends together what accumulated during the turn.
  package func endOfTurn() {
    isRegistered = false
    if core.needsEndOfTurn { handle(.endOfTurn) }
  }

  /// One timer for all deadlines of the core. If a deadline moves later, as it does with each commit, the timer stays: it fires early
  /// and is rearmed. Only a rest replaces it, so that an idle process sleeps.
  private func armTimer() {
    let deadline = core.nextDeadline
    let isNeedless = deadline > timerDeadline && core.isResting
    guard deadline < timerDeadline || timer == nil || isNeedless, deadline != .max else { return }
    timer?.cancel()
    timerDeadline = deadline
    let wait = Int(deadline - min(deadline, now))
    timer = LoopTimer(afterMilliseconds: wait) {
      self.timer = nil
      self.timerDeadline = .max
      self.handle(.tick)
    }
  }
}

extension Replica: RaftReceiver {
  package var disk: UInt64 { core.raft.disk }
  package func receive(_ message: Message) {
    handle(.received(message))
    onMessage?()
  }
  package func connected(to member: NodeID) { handle(.connected(member)) }
  package func disconnected(from member: NodeID) { handle(.disconnected(member)) }
}
