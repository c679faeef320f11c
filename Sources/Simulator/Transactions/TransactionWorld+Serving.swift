import Coordination
import Metadata
import TransactionModel

/// How a shard's leader handles requests: like the storage service, but with tablets made of cells.
extension TransactionWorld {

  func serve(_ call: ShardCall, _ shard: SimulatedShard) {
    let process = shard.replicas[Int(call.replica)]
    let answer: ShardReply = { [world, served = leader(shard, at: Int(call.replica))] body in
      guard process.life == call.replicaLife, !process.isPaused else { return }
      let clock = served.map { max($0.clock.last, Timestamp(metadataIndex: $0.metadataIndex)) } ?? .zero
      world.send(
        .shardAnswer(ShardAnswer(life: call.callerLife, number: call.number, body: body, clock: clock)),
        from: shard.end, to: Int(call.caller))
    }
    // Followers serve these too.
    switch call.body {
    case .move(let move): return moveSteps.step(move, shard, Int(call.replica), answer)
    case .readRows(let id, let token, let number):
      return answer(moveSteps.readRows(id, token, number, shard, Int(call.replica)))
    default: break
    }
    guard let leader = leader(shard, at: Int(call.replica)) else { return answer(.notLeader(hint(shard))) }
    switch call.body {
    case .execute(var statement):
      statement.sequence = call.number
      if statement.commits { leader.clock.observe(call.clock) }
      execute(statement, leader, answer)
    case .cancelCommit(let name):
      shard.cancelled.insert(name)
      if leader.open[name]?.isCommitting == false { ended(name, leader) }
      commit(name, leader, answer)
    case .commit(let name):
      leader.clock.observe(call.clock)
      commit(name, leader, answer)
    case .clock(let proposes): answerClockQuestion(proposal: proposes ? call.clock : nil, leader, answer)
    case .prepare(let name, let preparation): prepare(name, preparation, leader, answer)
    case .finish(let name, let id, let outcome, let index): finish(name, id, outcome, index, leader, answer)
    case .rollback(let name):
      if let open = leader.open[name], !open.isCommitting { ended(name, leader) }
      answer(.done)
    case .hold(let name):
      wait(leader, { .hold(name, $0) }) { effect in
        if case .held(_, let index) = effect { answer(.held(index)) }
      }
    case .list(let onlyBlocking): list(onlyBlocking, leader, answer)
    case .readChanges(let id, let after, let from): moveSteps.readChanges(id, after: after, from: from, leader, answer)
    case .move, .readRows: break
    }
  }

  /// The replica as a serving leader; it may have been deposed without knowing it.
  func leader(_ shard: SimulatedShard, at replica: Int) -> ShardLeader? {
    if let leader = shard.leader, leader.replica == replica, leader.isServing { return leader }
    return shard.deposed.first { $0.replica == replica && $0.isServing && $0.life == shard.replicas[replica].life }
  }

  private func hint(_ shard: SimulatedShard) -> Int? {
    guard let leader = shard.leader, leader.isServing, chance.below(4) > 0 else { return nil }
    return leader.replica
  }

  /// Confirms that no other replica leads, so that reads are not stale.
  func confirm(_ leader: ShardLeader, _ done: @escaping (Bool) -> Void) {
    if world.settings.shellMutants.contains(.readsUnconfirmed) { return done(leader.isServing) }
    after(200 + chance.below(800), leader.process) {
      guard leader.isServing else { return done(false) }
      guard leader.isPresent, leader.shard.stalledUntil <= self.world.now else {
        return self.after(500_000, leader.process) { done(false) }
      }
      done(true)
    }
  }

  // MARK: Statements

  private func execute(_ statement: ShardStatement, _ leader: ShardLeader, _ answer: @escaping ShardReply) {
    let hold = statement.snapshot?.hold
    let reply: ShardReply = { body in
      if let hold { self.step(leader, .release(hold)) }
      guard statement.commits || statement.preparation != nil else {
        return self.conclude(statement, body, leader, answer)
      }
      // The lock table may be in the middle of a change.
      self.after(1, leader.process) { self.conclude(statement, body, leader, answer) }
    }
    let index = max(statement.metadataIndex, statement.snapshot?.decisionIndex ?? 0)
    catchUp(leader, index, deadline: world.now + 3_000_000) { isThere in
      guard leader.isServing, isThere else { return reply(.notLeader(nil)) }
      self.passFences(statement, leader, deadline: self.world.now + 15_000_000) { obstacle in
        if let obstacle { return reply(obstacle) }
        guard !statement.reads.isEmpty || statement.snapshot != nil else {
          return self.open(statement, leader, reply)
        }
        self.confirm(leader) { isLeading in
          guard isLeading, leader.isServing else { return reply(.notLeader(nil)) }
          self.open(statement, leader, reply)
        }
      }
    }
  }

  /// Answers a request that has run, after the commit or first phase that it has asked for.
  private func conclude(
    _ statement: ShardStatement, _ result: ShardAnswer.Body, _ leader: ShardLeader, _ answer: @escaping ShardReply
  ) {
    guard let name = statement.name else { return answer(result) }
    if case .cells = result {
      if let preparation = statement.preparation { return prepare(name, preparation, leader, answer) }
      guard statement.commits else { return answer(result) }
      return commit(name, leader) { if case .notLeader = $0 { answer(.inDoubt) } else { answer($0) } }
    }
    if let open = leader.open[name], open.sequence <= statement.sequence, !open.isCommitting {
      switch result {
      // The client replans in a new transaction.
      case .staleRoute where !statement.header.isContinuation, _ where statement.commits: ended(name, leader)
      case .failed: open.noteUnrepeatable(statement.epochs)
      default: break
      }
    }
    answer(result)
  }

  /// Finds or begins the request's transaction. nil: it is lost, or a later request has overtaken this one.
  private func transaction(of statement: ShardStatement, _ leader: ShardLeader) -> OpenTransaction? {
    guard let name = statement.name else { return OpenTransaction(TransactionName([]), .readCommitted, at: world.now) }
    guard statement.sequence > leader.shard.sequences[name] ?? 0, leader.open[name]?.isCommitting != true,
      !leader.state.prepared.values.contains(where: { $0.name == name })
    else { return nil }
    if !statement.header.isContinuation || leader.current(name) == nil {
      guard !statement.header.isContinuation || statement.header.isResumable else { return nil }
      // An earlier first request must not take effect too.
      ended(name, leader)
      leader.open[name] = OpenTransaction(name, statement.isolation, at: world.now)
    }
    leader.shard.sequences[name] = statement.sequence
    return leader.open[name]
  }

  private func open(_ statement: ShardStatement, _ leader: ShardLeader, _ reply: @escaping ShardReply) {
    guard let open = transaction(of: statement, leader) else { return reply(.failed(.lost)) }
    open.lastHeard = world.now
    for granted in open.begin(statement, &leader.locks) { granted() }
    if let timestamp = statement.readAt {
      run(statement, at: timestamp, open, leader, reply)
    } else if let snapshot = statement.snapshot {
      readDecisions(leader)
      wait(leader, { .reach(snapshot.decisionIndex, snapshot.hold, $0) }) { effect in
        guard case .reached(_, true) = effect, leader.isServing else { return reply(.failed(.serialization)) }
        // A tablet that moved may have been written here, visible to this read, after it was read elsewhere.
        if let stale = self.staleRoute(statement, leader) { return reply(stale) }
        open.snapshot = leader.visibleState
        self.step(leader, .release(snapshot.hold))
        self.read(statement, open, leader, reply)
      }
    } else if let write = statement.write {
      self.write(write, statement.sequence, open, leader, reply)
    } else {
      let tablets = Set(statement.reads.map { Cells.tablet($0) }).sorted().map { Cells.tabletID($0) }
      wait(leader, { .settle(tablets, $0) }) { _ in
        guard leader.isServing else { return reply(.notLeader(nil)) }
        if let stale = self.staleRoute(statement, leader) { return reply(stale) }
        self.read(statement, open, leader, reply)
      }
    }
  }

  private func read(
    _ statement: ShardStatement, _ open: OpenTransaction, _ leader: ShardLeader, _ reply: ShardReply
  ) {
    if open.isRepeatableRead, open.snapshot == nil { open.snapshot = leader.visibleState }
    guard !isChanged(statement.reads, open, leader) else { return reply(.failed(.serialization)) }
    let state = open.snapshot ?? leader.visibleState
    if !open.isRepeatableRead { open.snapshot = nil }
    reply(.cells(statement.reads.map { open.written($0) ?? state.cell($0) }))
  }

  /// A snapshot without a timestamp is refused for a tablet that has changed before it is first read.
  private func isChanged(_ cells: [Int], _ open: OpenTransaction, _ leader: ShardLeader) -> Bool {
    guard open.isRepeatableRead, let snapshot = open.snapshot else { return false }
    for tablet in Set(cells.map { Cells.tablet($0) }).sorted() where open.readTablets.insert(tablet).inserted {
      if leader.visibleState.versions[tablet] ?? 0 > snapshot.index { return true }
    }
    return false
  }

  /// Like the engine: locks rows one by one after the statement has run.
  func write(
    _ write: CellWrite, _ sequence: UInt32, _ open: OpenTransaction, _ leader: ShardLeader,
    _ reply: @escaping ShardReply
  ) {
    let tablet = Cells.tablet(write.cell)
    let isAllowed = leader.locks.lock(tablet, .shared, open.name, at: world.now) {
      self.change(write, sequence, open, leader, reply)
    }
    if !isAllowed { reply(.failed(.deadlock)) }
  }

  private func change(
    _ write: CellWrite, _ sequence: UInt32, _ open: OpenTransaction, _ leader: ShardLeader,
    _ reply: @escaping ShardReply
  ) {
    let (cell, tablet) = (write.cell, Cells.tablet(write.cell))
    func isRunning() -> Bool { leader.isServing && leader.open[open.name] === open && open.sequence == sequence }
    guard isRunning() else { return reply(.failed(.lost)) }
    guard !refuses(tablet, isWrite: true, leader), leader.state.tablets[tablet] != nil else {
      // The tablet was fenced while it waited for the lock.
      after(1, leader.process) { if isRunning(), !open.isCommitting { self.ended(open.name, leader) } }
      return reply(.failed(.serialization))
    }
    if open.isRepeatableRead, open.timestamp == nil, open.snapshot == nil { open.snapshot = leader.visibleState }
    guard !hasChanged(cell, since: open, leader) else { return reply(.failed(.serialization)) }
    func applied() -> UInt64 { leader.state.versions[tablet, default: 0] + leader.shownCount }
    let seen = applied()
    let old = open.written(cell) ?? leader.visibleState.cell(cell)
    let new = Self.changed(old, write.change)
    // The statement runs on a worker; entries may be applied meanwhile.
    after(chance.below(300), leader.process) {
      guard isRunning() else { return reply(.failed(.lost)) }
      let isOverlooked =
        new == old && write.change != .lock && self.world.settings.shellMutants.contains(.overlooksUnchanged)
      let end = leader.locks.settle(
        isOverlooked ? [] : [cell], of: tablet, open.name, seen: seen, applied: applied())
      switch end {
      case .stands: self.keep(new, over: old, cell, open, reply)
      case .repeats: self.change(write, sequence, open, leader, reply)
      case .waits where open.isImpatient: reply(.failed(.busy))
      case .waits:
        let isAllowed = leader.locks.lock(cell: cell, open.name, at: self.world.now) {
          self.change(write, sequence, open, leader, reply)
        }
        if !isAllowed { reply(.failed(.deadlock)) }
      }
    }
  }

  private static func changed(_ old: Cell, _ change: CellChange) -> Cell {
    switch (old, change) {
    case (.balance(let balance), .add(let amount)): .balance(balance + amount)
    case (.list(let list), .append(let element)): .list(list + [element])
    case (.mark, .set(let mark)): .mark(mark)
    default: old
    }
  }

  /// Unchanged values are not logged.
  private func keep(_ new: Cell, over old: Cell, _ cell: Int, _ open: OpenTransaction, _ reply: ShardReply) {
    if new != old { open.writes.append((cell, new)) }
    reply(.cells([new]))
  }

  // MARK: Commit and rollback

  private func commit(_ name: TransactionName, _ leader: ShardLeader, _ answer: @escaping ShardReply) {
    if let open = leader.open[name], open.isCommitting {
      return open.enders.append { self.commit(name, leader, answer) }
    }
    guard leader.isServing else { return answer(.notLeader(nil)) }
    let forgets = world.settings.shellMutants.contains(.forgetsCommitted)
    if let index = leader.state.recent[name], !forgets { return answer(.committed(index)) }
    guard let open = leader.current(name) else {
      return confirm(leader) { isLeading in
        guard isLeading, leader.isServing else { return answer(.notLeader(nil)) }
        if let index = leader.state.recent[name], !forgets { return answer(.committed(index)) }
        answer(.failed(.lost))
      }
    }
    guard !leader.shard.cancelled.contains(name) else {
      ended(name, leader)
      return answer(.failed(.lost))
    }
    guard !open.writes.isEmpty else {
      ended(name, leader)
      return confirm(leader) { answer($0 ? .committed(0) : .notLeader(nil)) }
    }
    guard passesCheck(open, leader, answer, retry: { self.commit(name, leader, answer) }) else { return }
    (open.isCommitting, open.commitsAlone, leader.sealed[name]) = (true, true, open)
    let timestamp = leader.clock.beginCommit(open.writes.map { Cells.tabletID(Cells.tablet($0.cell)) }, at: now(leader))
    propose(leader, .commit(name, open.writes)) { result in
      leader.clock.endCommit(timestamp)
      switch result {
      case .applied: answer(.committed(leader.state.recent[name] ?? 0))
      case .lostLeadership: answer(.notLeader(nil))
      case .refused:
        self.ended(name, leader)
        answer(.failed(.busy))
      }
    }
  }

  private func prepare(
    _ name: TransactionName, _ preparation: Preparation, _ leader: ShardLeader,
    _ answer: @escaping ShardReply
  ) {
    if let open = leader.open[name], open.isCommitting {
      return open.enders.append { self.prepare(name, preparation, leader, answer) }
    }
    guard leader.isServing else { return answer(.notLeader(nil)) }
    let id = preparation.id
    if let known = leader.state.prepared[id], !preparation.keepsLocks {
      return answer(known.name == name ? .prepared : .failed(.lost))
    }
    guard let open = leader.current(name), leader.state.prepared[id] == nil else {
      return confirm(leader) { isLeading in
        guard isLeading, leader.isServing else { return answer(.notLeader(nil)) }
        // A new leader has only the locks of the logged writes.
        let hasLocks = !preparation.keepsLocks || leader.sealed[name] != nil
        answer(leader.state.prepared[id]?.name == name && hasLocks ? .prepared : .failed(.lost))
      }
    }
    guard passesCheck(open, leader, answer, retry: { self.prepare(name, preparation, leader, answer) }) else { return }
    guard !open.writes.isEmpty || preparation.keepsLocks || !open.checkedTablets.isEmpty else {
      ended(name, leader)
      return confirm(leader) { answer($0 ? .nothingWritten : .notLeader(nil)) }
    }
    (open.isCommitting, leader.sealed[name]) = (true, open)
    let prepared = SimulatedShard.Prepared(
      id: id, name: name, participants: preparation.participants, writes: open.writes, at: world.now)
    propose(leader, .prepare(prepared)) { result in
      let enders = open.enders
      open.enders = []
      switch result {
      case .applied: answer(.prepared)
      case .lostLeadership: answer(.notLeader(nil))
      case .refused:
        self.ended(name, leader)
        answer(.failed(.busy))
      }
      for ender in enders { ender() }
    }
  }

  private func finish(
    _ name: TransactionName, _ id: GlobalTransactionID, _ outcome: TransactionOutcome, _ index: UInt64,
    _ leader: ShardLeader, _ answer: @escaping ShardReply
  ) {
    // A first phase still under way must end first.
    if let open = leader.open[name] {
      if open.isCommitting {
        return open.enders.append { self.finish(name, id, outcome, index, leader, answer) }
      }
      if outcome == .abort { ended(name, leader) }
    }
    guard leader.isServing else { return answer(.notLeader(nil)) }
    guard leader.state.prepared[id] != nil else {
      return confirm(leader) { isLeading in
        answer(isLeading && leader.isServing ? .finished : .notLeader(nil))
      }
    }
    step(leader, .decided(id, outcome, index: index))
    wait(leader, { .wait(id, $0) }) { _ in answer(leader.isServing ? .finished : .notLeader(nil)) }
  }

  // MARK: Reports

  private func list(_ onlyBlocking: Bool, _ leader: ShardLeader, _ answer: @escaping ShardReply) {
    guard !onlyBlocking else { return answer(.report(report(leader))) }
    confirm(leader) { isLeading in
      guard isLeading, leader.isServing else { return answer(.notLeader(nil)) }
      self.follow(leader.process)
      self.readDecisions(leader)
      answer(.report(self.report(leader)))
    }
  }

  private func report(_ leader: ShardLeader) -> ShardTransactions {
    let prepared = leader.state.prepared.values.sorted { $0.id < $1.id }.map {
      ShardTransaction(name: $0.name, id: $0.id, participants: $0.participants)
    }
    let holdings = leader.locks.table.holdings
    let open = leader.open.values.sorted { $0.name < $1.name }.map { open in
      var transaction = ShardTransaction(name: open.name)
      if let wait = holdings[open.name]?.wait {
        transaction.wait = ShardTransaction.Wait(
          tablet: wait.tablet, blockers: wait.blockers,
          milliseconds: (world.now - wait.since) / 1_000)
      }
      return transaction
    }
    return ShardTransactions(transactions: prepared + open, metadataIndex: leader.process.image.index)
  }
}
