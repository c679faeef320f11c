import Coordination
import Metadata
import TransactionModel

/// A session's requests to shards, and when they are repeated.
extension SimulatedSessions {
  /// Runs one request of a statement.
  func execute(
    _ transaction: SimulatedTransaction, _ shard: Int, reads: [Int], write: CellWrite?,
    snapshot: HeldSnapshot?, _ routes: [TabletDefinition], replan: @escaping () -> Void,
    _ done: @escaping ([Cell]) -> Void
  ) {
    let (compute, id) = (transaction.compute, cluster.shards[shard].id)
    let slots = (reads + (write.map { [$0.cell] } ?? [])).map(Cells.slot)
    for slot in slots {
      // What it has seen elsewhere is from another moment.
      let isElsewhere =
        transaction.isRepeatableRead && transaction.usedEpochs[slot].map { $0 != routes[slot].epoch } == true
      let isYounger = transaction.snapshot.map { $0.routes[slot].epoch < routes[slot].epoch } ?? false
      if isElsewhere || isYounger, !cluster.world.settings.shellMutants.contains(.rereadsAfterMove) {
        cluster.history.failures[.serialization, default: 0] += 1
        return fail(transaction)
      }
    }
    var statement = statement(transaction, shard, reads: reads, write: write, routes)
    statement.snapshot = snapshot.map { ($0.hold, $0.decisionIndex, $0.epochs) }
    if transaction.readsFormerRoutes, write == nil, let later = transaction.snapshot?.laterRoutes {
      let former = slots.filter { routes[$0].epoch == later[$0].epoch && routes[$0].epoch < compute.routes[$0].epoch }
      statement.former = Set(former.map { Cells.tablet(routes[$0].id) })
    }
    if let change = write?.change {
      transaction.machine.send(change == .lock ? .holds : .writes, to: id, locksRows: change == .lock)
    } else if transaction.machine.mustJoin(id) {
      transaction.machine.send(.reads, to: id)
    } else {
      statement.name = nil
    }
    let (wasContinuation, stops) = (statement.header.isContinuation, transaction.stops)
    send(statement, to: shard, transaction) { answer in
      switch answer {
      case .cells(let cells):
        for slot in slots { transaction.usedEpochs[slot] = routes[slot].epoch }
        done(cells)
      case .staleRoute(let index) where transaction.replans < 20:
        transaction.replans += 1
        cluster.moves.result.replanned += 1
        transaction.machine.refused(by: id, wasContinuation: wasContinuation)
        learnRoutes(compute, index, deadline: cluster.world.now + 3_000_000) { knows in
          guard transaction.stops == stops else { return }
          if knows { replan() } else { fail(transaction) }
        }
      case .failed(.serialization) where transaction.snapshot?.isGuess == true: replan()
      default: fail(transaction)
      }
    }
  }

  func statement(
    _ transaction: SimulatedTransaction, _ shard: Int, reads: [Int] = [], write: CellWrite? = nil,
    _ routes: [TabletDefinition]
  ) -> ShardStatement {
    var statement = ShardStatement(
      name: transaction.name, header: transaction.machine.header(for: cluster.shards[shard].id),
      isolation: transaction.machine.modes.isolation, metadataIndex: transaction.compute.routesIndex)
    var epochs: [Int: UInt64] = [:]
    func place(_ cell: Int) -> Int {
      let route = routes[Cells.slot(cell)]
      epochs[Cells.tablet(route.id)] = route.epoch
      return Cells.placed(cell, in: Cells.tablet(route.id))
    }
    (statement.reads, statement.write) = (reads.map(place), write.map { (place($0.cell), $0.change) })
    statement.epochs = epochs
    (statement.readAt, statement.askedTerm) = (transaction.snapshot?.timestamp, transaction.snapshot?.terms[shard])
    statement.isGuess = transaction.snapshot?.isGuess == true
    // The snapshot of an older compute node is lost with the leader.
    if !transaction.usesTimestamps { statement.header.isResumable = false }
    return statement
  }

  /// Repeats the request where that is safe. `done` gets nil if there was no answer, or the client has cancelled the statement.
  func send(
    _ statement: ShardStatement, to shard: Int, _ transaction: SimulatedTransaction,
    _ done: @escaping (ShardAnswer.Body?) -> Void
  ) {
    let (compute, header, stops, begun) = (transaction.compute, statement.header, transaction.stops, cluster.world.now)
    var isDone = false
    func isAwaited() -> Bool { !isDone && transaction.stops == stops }
    func finish(_ answer: ShardAnswer.Body?) {
      isDone = true
      done(answer)
    }
    func attempt(_ tries: Int) {
      cluster.call(
        compute.process, cluster.shards[shard], compute.leaders[shard], .execute(statement), timeout: 3_000_000
      ) { answer in
        guard isAwaited() else { return }
        switch answer?.body {
        case .notLeader(let hint) where (!header.isContinuation || header.isResumable) && tries < 12:
          compute.leaders[shard] = hint ?? cluster.chance.below(3)
          return cluster.after(20_000 * UInt64(tries), compute.process) { if isAwaited() { attempt(tries + 1) } }
        case nil where header.isResumable && statement.write == nil && tries < 3:
          compute.leaders[shard] = cluster.chance.below(3)
          return attempt(tries + 1)
        case nil, .notLeader:
          compute.leaders[shard] = cluster.chance.below(3)
          cluster.checkPatience(transaction, shard, since: begun)
        case .failed(let failure): cluster.history.failures[failure, default: 0] += 1
        default: break
        }
        finish(answer?.body)
      }
    }
    attempt(1)
    let isUndo = statement.epochs.isEmpty
    guard transaction.cancels, cluster.chance.below(isUndo ? 2 : 5) == 0 else { return }
    cluster.after(cluster.chance.below(2 * cluster.world.settings.networkMicroseconds), compute.process) {
      if isAwaited() { finish(nil) }
    }
  }

  /// Sends a request to the shard's leader and repeats it if the leader changes; only for idempotent requests.
  func askLeader(
    _ compute: SimulatedCompute, _ shard: Int, _ body: ShardCall.Body, patience: UInt64,
    _ done: @escaping (ShardAnswer.Body?) -> Void
  ) {
    let deadline = cluster.world.now + patience
    func attempt(_ pause: UInt64) {
      guard cluster.world.now < deadline else { return done(nil) }
      cluster.call(compute.process, cluster.shards[shard], compute.leaders[shard], body, timeout: 700_000) { answer in
        switch answer?.body {
        case .notLeader(let hint):
          compute.leaders[shard] = hint ?? cluster.chance.below(3)
          cluster.after(hint == nil ? pause : 1_000, compute.process) { attempt(min(pause * 2, 250_000)) }
        case nil:
          compute.leaders[shard] = cluster.chance.below(3)
          cluster.after(pause, compute.process) { attempt(min(pause * 2, 250_000)) }
        case .some(let body): done(body)
        }
      }
    }
    attempt(10_000)
  }

}
