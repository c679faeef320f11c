import Coordination
import Metadata
import TransactionModel

/// Runs transactions as a compute node does. Their `TransactionMachine` decides; this carries out its results.
struct SimulatedSessions {
  let cluster: TransactionWorld

  func begin(_ transaction: SimulatedTransaction) {
    register(transaction)
    proceed(transaction)
  }

  func register(_ transaction: SimulatedTransaction) {
    transaction.compute.running[transaction.name] = transaction
    cluster.history.begin(transaction)
  }

  // MARK: Steps

  /// Sometimes the client pauses for a moment.
  func proceed(_ transaction: SimulatedTransaction) {
    guard cluster.chance.below(3) == 0 else { return next(transaction) }
    cluster.after(cluster.chance.below(80_000), transaction.compute.process) { next(transaction) }
  }

  func next(_ transaction: SimulatedTransaction) {
    guard !transaction.isOver else { return }
    guard let step = transaction.steps.popFirst() else {
      return transaction.rollsBack ? rollBack(transaction) : commit(transaction)
    }
    switch step {
    case .write(let cell, let change): write(transaction, [(cell, change)])
    case .insert(let writes): write(transaction, writes)
    case .read(let cells):
      transaction.machine.beginStatement(isLast: transaction.steps.isEmpty)
      ensureSnapshot(transaction, joins: false) { read(transaction, cells) }
    case .pause(let microseconds): cluster.after(microseconds, transaction.compute.process) { next(transaction) }
    case .savepoint: setSavepoint(transaction)
    case .release: releaseSavepoint(transaction)
    case .rollBackTo: rollBackToSavepoint(transaction)
    }
  }

  private func write(_ transaction: SimulatedTransaction, _ writes: [CellWrite]) {
    transaction.machine.beginStatement(isLast: transaction.steps.isEmpty)
    if transaction.steps.isEmpty, commitEarly(transaction, writes) { return }
    writeInOrder(transaction, writes[...])
  }

  func writeInOrder(_ transaction: SimulatedTransaction, _ writes: ArraySlice<CellWrite>) {
    guard let write = writes.first else { return proceed(transaction) }
    ensureSnapshot(transaction, joins: true) {
      let compute = transaction.compute
      transaction.waitingSince = cluster.world.now
      if !exchange(&compute.isWatching, with: true) { look(compute) }
      let shard = shard(of: write.cell, compute.routes)
      cluster.history.sends(transaction.name, write)
      execute(
        transaction, shard, reads: [], write: write, snapshot: nil, compute.routes,
        replan: { writeInOrder(transaction, writes) }
      ) { _ in
        transaction.waitingSince = nil
        cluster.history.wrote(transaction.name, write, on: shard)
        writeInOrder(transaction, writes.dropFirst())
      }
    }
  }

  /// Plans a read, and runs it.
  private func read(_ transaction: SimulatedTransaction, _ cells: [Int]) {
    if !transaction.machine.hasSnapshot { transaction.snapshot = nil }
    let routes = routesToRead(transaction)
    var shards = Set(cells.map { shard(of: $0, routes) }).sorted()
    if let table = transaction.awaitsMove?.table {
      // Its current shard comes first.
      let source = Cells.shard(routes[table].shardID)
      shards = [source] + shards.filter { $0 != source }
    }
    let isDistributed = transaction.isCluster && transaction.machine.shards.written.isEmpty && shards.count > 1
    let scope = ReadScope(cluster.history, cells, isOneMoment: transaction.machine.hasSnapshot || isDistributed)
    // As of one moment, if requested and not guaranteed anyway.
    guard isDistributed, !transaction.machine.hasSnapshot else {
      return read(transaction, cells, shards[...], snapshot: nil, scope, routes)
    }
    guard !transaction.usesTimestamps else {
      return takeSnapshot(transaction, of: shards) { [shards] in
        read(transaction, cells, shards[...], snapshot: nil, scope, routes)
      }
    }
    takeSnapshot(transaction, shards) { [shards] snapshot in
      var snapshot = snapshot
      for route in cells.map({ routes[Cells.slot($0)] }) { snapshot.epochs[Cells.tablet(route.id)] = route.epoch }
      read(transaction, cells, shards[...], snapshot: snapshot, scope, routes)
    }
  }

  func shard(of cell: Int, _ routes: [TabletDefinition]) -> Int {
    Cells.shard(routes[Cells.slot(cell)].shardID)
  }

  /// Updates the routes from the metadata, as a subscription would.
  func learnRoutes(_ compute: SimulatedCompute) {
    cluster.follow(compute.process)
    let image = compute.process.image
    guard !image.hasCatalog(of: exchange(&compute.routesImage, with: image)) else { return }
    let routes = Cells.routes(image)
    guard routes != compute.routes else { return }
    compute.routes = routes
    compute.routesIndex = image.index
  }

  /// Calls back once the metadata up to an index is known.
  func learnRoutes(
    _ compute: SimulatedCompute, _ index: UInt64, deadline: UInt64, _ done: @escaping (Bool) -> Void
  ) {
    learnRoutes(compute)
    if compute.process.image.index >= index { return done(true) }
    guard cluster.world.now < deadline else { return done(false) }
    cluster.after(20_000, compute.process) { learnRoutes(compute, index, deadline: deadline, done) }
  }

  private func read(
    _ transaction: SimulatedTransaction, _ cells: [Int], _ shards: ArraySlice<Int>, snapshot: HeldSnapshot?,
    _ scope: ReadScope, _ routes: [TabletDefinition]
  ) {
    var scope = scope
    guard let shard = shards.first else {
      cluster.judge(cluster.history.read(transaction, scope))
      if !transaction.machine.hasSnapshot { transaction.snapshot = nil }
      return proceed(transaction)
    }
    let here = cells.filter { self.shard(of: $0, routes) == shard }
    execute(
      transaction, shard, reads: here, write: nil, snapshot: snapshot, routes,
      replan: { read(transaction, cells) }
    ) { values in
      for (cell, value) in zip(here, values) { scope.values.append((cell, value, shard)) }
      cluster.awaitMove(transaction) {
        read(transaction, cells, shards.dropFirst(), snapshot: snapshot, scope, routes)
      }
    }
  }

  // MARK: Failures and the end

  /// A statement has failed. Its request may still be on its way, or running.
  func fail(_ transaction: SimulatedTransaction) {
    guard !transaction.isOver else { return }
    transaction.stopStatement()
    switch transaction.machine.statementFailed() {
    case .end: return rollBack(transaction)
    case .abort: rollBack(transaction, on: transaction.machine.abort())
    case .keep: if cluster.chance.below(5) > 0 { return rollBackToSavepoint(transaction) }
    }
    // COMMIT of a failed block must roll it back.
    cluster.judge(cluster.history.refused(transaction.name))
    commit(transaction)
  }

  func rollBack(_ transaction: SimulatedTransaction) {
    guard !transaction.isOver else { return }
    cluster.judge(cluster.history.refused(transaction.name))
    ended(transaction)
  }

  /// The client has its last answer.
  func ended(_ transaction: SimulatedTransaction) {
    rollBack(transaction, on: transaction.machine.end())
    transaction.stopStatement()
    transaction.compute.running[transaction.name] = nil
    cluster.workload.ended(transaction)
  }

  func rollBack(_ transaction: SimulatedTransaction, on joined: [ShardID]) {
    let (compute, name) = (transaction.compute, transaction.name)
    func attempt(_ shard: Int, _ tries: Int) {
      cluster.call(compute.process, cluster.shards[shard], compute.leaders[shard], .rollback(name), timeout: 500_000) {
        if $0 == nil, tries < 3 { attempt(shard, tries + 1) }
      }
    }
    for shard in joined { attempt(Cells.shard(shard), 1) }
  }

  // MARK: Deadlocks

  /// While a request takes long, asks the shards for their waits.
  private func look(_ compute: SimulatedCompute) {
    cluster.after(50_000, compute.process) {
      let waiting = compute.running.values.compactMap(\.waitingSince)
      compute.isWatching = !waiting.isEmpty
      guard compute.isWatching else {
        compute.previousWaits = WaitGraph([])
        return
      }
      defer { look(compute) }
      let isUrgent = waiting.contains { $0 <= cluster.world.now - 40_000 }
      guard isUrgent, !compute.isLookingForDeadlocks, !cluster.world.settings.shellMutants.contains(.ignoresDeadlocks)
      else { return }
      compute.isLookingForDeadlocks = true
      var reports: [ShardTransactions] = []
      var left = Cells.shardCount
      for shard in cluster.shards {
        cluster.call(
          compute.process, shard, compute.leaders[shard.number], .list(onlyBlocking: true), timeout: 200_000
        ) { answer in
          if case .report(let report)? = answer?.body { reports.append(report) }
          left -= 1
          if left == 0 { judgeWaits(compute, WaitGraph(reports: reports)) }
        }
      }
    }
  }

  private func judgeWaits(_ compute: SimulatedCompute, _ graph: WaitGraph<TransactionName>) {
    compute.isLookingForDeadlocks = false
    let victims = graph.confirmed(by: compute.previousWaits).victims()
    compute.previousWaits = graph
    for name in victims.sorted() {
      guard let transaction = compute.running[name], transaction.waitingSince != nil else { continue }
      cluster.history.failures[.deadlock, default: 0] += 1
      fail(transaction)
    }
  }
}
