import Coordination
import Metadata
import TransactionModel

/// The ways to commit, and how decisions are resolved.
extension SimulatedSessions {
  func commit(_ transaction: SimulatedTransaction) {
    guard let commit = transaction.machine.commit() else { return rollBack(transaction) }
    cluster.history.committing(transaction.name, at: cluster.world.now)
    let held = transaction.machine.shards
    rollBack(transaction, on: transaction.machine.end(with: commit))
    switch commit {
    case .nothing:
      transaction.paths.insert(.nothingWritten)
      acknowledge(transaction)
      ended(transaction)
    case .onePhase(let shard):
      transaction.paths.insert(.onePhase)
      askForOutcome(.commit(transaction.name), transaction, on: Cells.shard(shard))
    case .twoPhases(let participants):
      transaction.paths.insert(.twoPhases)
      for shard in held.onlyLocked {
        transaction.paths.insert(held.locked.contains(shard) ? .lockingParticipant : .readingParticipant)
      }
      commitInTwoPhases(transaction, on: participants.sorted(), held)
    }
  }

  private func askForOutcome(_ body: ShardCall.Body, _ transaction: SimulatedTransaction, on shard: Int) {
    askLeader(transaction.compute, shard, body, patience: 15_000_000) { heard($0, transaction, on: shard) }
  }

  private func heard(_ outcome: ShardAnswer.Body?, _ transaction: SimulatedTransaction, on shard: Int) {
    switch outcome {
    case .committed(let index):
      if index == 0 { cluster.history.wroteNothing(transaction.name, on: shard) }
      acknowledge(transaction)
    case .failed: cluster.judge(cluster.history.refused(transaction.name))
    default: cluster.history.unheard(transaction.name)
    }
    ended(transaction)
  }

  private func acknowledge(_ transaction: SimulatedTransaction) {
    cluster.judge(cluster.history.acknowledged(transaction.name, by: transaction.paths, at: cluster.world.now))
  }

  // MARK: With the requests

  /// Sends the last statement together with the commit; false if that is not possible.
  func commitEarly(_ transaction: SimulatedTransaction, _ writes: [CellWrite]) -> Bool {
    let routes = transaction.compute.routes
    let byShard = Dictionary(writes.map { (routes[Cells.slot($0.cell)].shardID, $0) }) { first, _ in first }
    // A simulated request carries one write.
    guard byShard.count == writes.count, let way = transaction.machine.earlyCommit(shardCount: byShard.count) else {
      return false
    }
    for write in writes {
      cluster.history.sends(transaction.name, write)
      cluster.history.wrote(transaction.name, write, on: shard(of: write.cell, routes))
    }
    cluster.history.committing(transaction.name, at: cluster.world.now)
    switch way {
    case .onePhase:
      transaction.paths.insert(.withOnlyRequest)
      commit(transaction, with: writes[0])
    case .twoPhases:
      transaction.paths.insert(.preparedWithRequests)
      commitInTwoPhases(transaction, on: byShard.keys.sorted(), transaction.machine.shards, writes: byShard)
    }
    return true
  }

  private func commit(_ transaction: SimulatedTransaction, with write: CellWrite) {
    let shard = shard(of: write.cell, transaction.compute.routes)
    var statement = statement(transaction, shard, write: write, transaction.compute.routes)
    statement.commits = true
    send(statement, to: shard, transaction) { answer in
      switch answer {
      case .committed, .failed: heard(answer, transaction, on: shard)
      case .staleRoute:
        cluster.judge(cluster.history.refused(transaction.name))
        startOver(transaction, [write])
      default: askForOutcome(.cancelCommit(transaction.name), transaction, on: shard)
      }
    }
  }

  /// The early commit was refused. The statement takes the usual way, as a new transaction.
  private func startOver(_ transaction: SimulatedTransaction, _ writes: [CellWrite]) {
    transaction.stopStatement()
    transaction.rename()
    transaction.paths = [.refusedEarlyCommit]
    register(transaction)
    writeInOrder(transaction, writes[...])
  }

  // MARK: Two phases

  private final class Run {
    var machine: CommitCoordinator
    let transaction: SimulatedTransaction
    /// The transaction may start over under another name.
    let name: TransactionName
    let participants: [ShardID]
    /// The writes that travel with the first phase.
    var writes: [ShardID: CellWrite] = [:]
    var hasAnswered = false
    init(_ machine: CommitCoordinator, _ transaction: SimulatedTransaction, _ participants: [ShardID]) {
      self.machine = machine
      self.transaction = transaction
      self.participants = participants
      name = transaction.name
    }
  }

  private func commitInTwoPhases(
    _ transaction: SimulatedTransaction, on participants: [ShardID], _ held: TransactionShards,
    writes: [ShardID: CellWrite] = [:]
  ) {
    let compute = transaction.compute
    let id = compute.ledger.next(compute.process.image.transactions)
    let (machine, effects) = CommitCoordinator.begin(
      id, shards: participants, locked: held.locked, onlyLocked: held.onlyLocked, mutants: cluster.mutants)
    let run = Run(machine, transaction, participants)
    run.writes = writes
    if !machine.keepingLocks.isEmpty { transaction.paths.insert(.keptLocks) }
    cluster.history.named(transaction.name, id)
    cluster.world.tell("\(id) is to commit on shards \(participants)")
    for effect in effects { perform(effect, run) }
  }

  private func step(_ run: Run, _ input: CommitCoordinator.Input) {
    for effect in run.machine.step(input) { perform(effect, run) }
  }

  private func perform(_ effect: CommitCoordinator.Effect, _ run: Run) {
    let compute = run.transaction.compute
    let id = run.machine.id
    switch effect {
    case .prepare(let shard): prepare(shard, run)
    case .decide(let outcome, let participants): decide(run, outcome, participants)
    case .answer(.committed):
      acknowledge(run.transaction)
      tell(run)
    case .answer:
      cluster.judge(cluster.history.refused(run.name))
      guard !run.writes.isEmpty, !run.hasAnswered else { return tell(run) }
      run.hasAnswered = true
      startOver(run.transaction, run.participants.compactMap { run.writes[$0] })
    case .finish(let shard, let outcome, let index):
      askLeader(
        compute, Cells.shard(shard), .finish(run.name, id, outcome, index: index), patience: 15_000_000
      ) { answer in
        if case .finished = answer { step(run, .finished(shard)) }
      }
    case .resolve: resolve(id, compute)
    case .unused: compute.ledger.giveUp(id)
    }
  }

  private func prepare(_ shard: ShardID, _ run: Run) {
    let (transaction, number) = (run.transaction, Cells.shard(shard))
    let preparation = Preparation(
      id: run.machine.id, participants: run.participants, keepsLocks: run.machine.keepingLocks.contains(shard))
    func answered(_ answer: ShardAnswer.Body?) {
      switch answer {
      case .prepared: step(run, .prepared(shard))
      case .nothingWritten:
        cluster.history.wroteNothing(run.name, on: number)
        step(run, .wroteNothing(shard))
      case .failed: step(run, .refused(shard, certainly: run.writes.isEmpty))
      default: step(run, .refused(shard, certainly: false))
      }
    }
    guard let write = run.writes[shard] else {
      return askLeader(transaction.compute, number, .prepare(run.name, preparation), patience: 15_000_000, answered)
    }
    var statement = statement(transaction, number, write: write, transaction.compute.routes)
    statement.preparation = preparation
    send(statement, to: number, transaction, answered)
  }

  private func tell(_ run: Run) {
    guard !run.hasAnswered else { return }
    run.hasAnswered = true
    cluster.history.unheard(run.name)
    ended(run.transaction)
  }

  private func decide(_ run: Run, _ outcome: TransactionOutcome, _ participants: [ShardID]) {
    let compute = run.transaction.compute
    cluster.stepDone(cluster.shards[Cells.shard(run.participants[0])], compute)
    cluster.ask(
      compute.process, [.transaction(.decide(run.machine.id, outcome, participants: participants))],
      decides: run.machine.id, patience: 60_000_000
    ) { answer in
      cluster.stepDone(cluster.shards[Cells.shard(run.participants.last!)], compute)
      switch answer {
      case .decision(let standing, let index):
        compute.process.clock = max(compute.process.clock, Timestamp(metadataIndex: index))
        step(run, .decided(standing, index: index))
      case .rejected where outcome == .commit: decide(run, .abort, participants)
      case .appended, .past, .rejected, .unknown: tell(run)
      }
    }
  }

  // MARK: Resolving decisions

  private func resolve(_ id: GlobalTransactionID, _ compute: SimulatedCompute) {
    compute.ledger.finish(id)
    guard !compute.isResolving else { return }
    compute.isResolving = true
    resolveAll(compute)
  }

  private func resolveAll(_ compute: SimulatedCompute) {
    cluster.after(100_000, compute.process) {
      cluster.follow(compute.process)
      let (ids, commands) = compute.ledger.takeResolutions(16, compute.process.image.transactions)
      guard !commands.isEmpty else {
        compute.isResolving = false
        return
      }
      cluster.ask(compute.process, commands.map { .transaction($0) }, patience: 10_000_000) { answer in
        if case .appended = answer {} else { compute.ledger.failed(ids) }
        compute.isResolving = compute.ledger.finishedCount > 0
        if compute.isResolving { resolveAll(compute) }
      }
    }
  }
}
