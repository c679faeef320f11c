import Coordination
import Metadata

/// Sessions of compute nodes: transfers between accounts, appends, and reads that must never see half a transaction.
extension TransactionWorld {
  private static let sessionCount = 3

  func start(_ compute: SimulatedCompute) {
    compute.process.start()
    compute.begin(at: world.now + 1, mutants)
    for session in 0..<Self.sessionCount { pause(compute, session) }
  }

  /// Its sessions end with it; the outcome of their requests is open.
  func crash(_ compute: SimulatedCompute, restartsAfter delay: UInt64) {
    guard compute.process.isUp else { return }
    world.tell("compute node \(compute.number) crashes")
    for transaction in compute.running.values.sorted(by: { $0.name < $1.name }) { history.lost(transaction.name) }
    compute.running = [:]
    compute.process.crash()
    disturb()
    after(delay, end: compute.process.end) { if !compute.process.isUp { self.start(compute) } }
  }

  private func pause(_ compute: SimulatedCompute, _ session: Int) {
    if chance.below(300) == 0 { burst = 60 }
    if burst > 0 { burst -= 1 }
    after(burst > 0 ? chance.below(20_000) : chance.wait(mean: 3_000_000), compute.process) {
      self.learnRoutes(compute)
      guard self.isFounded, compute.routes.count == Cells.slotCount else { return self.pause(compute, session) }
      self.begin(compute, session)
    }
  }

  private func begin(_ compute: SimulatedCompute, _ session: Int) {
    let kind = chance.below(100)
    let isRepeatableRead = chance.below(3) == 0
    let usesTimestamps = chooseTimestamps()
    var isCluster = chance.below(3) == 0
    var steps: [SimulatedTransaction.Step] = []
    var transfer: Int64 = 0
    var followUp: [[SimulatedTransaction.Step]] = []
    switch kind {
    case ..<12:
      // Sets a mark together with something on another shard, sets it back at once, and reads it.
      let mark = history.firstMark(compute.number, session) + chance.below(Cells.marksPerSession)
      let (one, other) = (UInt8(chance.below(3)), UInt8(chance.below(3)))
      steps = [.write(firstList + chance.below(8), .append(history.nextElement())), .write(mark, .set(one))]
      followUp = [[.write(mark, .set(other))], [.read([mark])]]
    case ..<40:
      let from = chance.below(hotAccounts)
      let to = (from + 1 + chance.below(Cells.accountCount - 1)) % Cells.accountCount
      transfer = Int64(chance.between(1, 9))
      if isRepeatableRead, !isCluster, chance.below(2) == 0 { steps.append(.read([from, to])) }
      let writes: [SimulatedTransaction.Step] = [.write(from, .add(-transfer)), .write(to, .add(transfer))]
      steps += chance.below(2) == 0 ? writes : writes.reversed()
    case ..<75:
      let lists = (0..<3).map { _ in firstList + chance.below(8) }
      if chance.below(2) == 0 { steps.append(.read(Array(Set(lists)).sorted())) }
      for list in lists.prefix(1 + chance.below(3)) { steps.append(.write(list, .append(history.nextElement()))) }
      if chance.below(3) == 0, !isCluster { steps.append(.read([firstList + chance.below(8)])) }
      if chance.below(12) == 0 { firstList += 1 }
    default:
      isCluster = true
      let all = Array(0..<Cells.accountCount) + (0..<8).map { firstList + $0 }
      if isRepeatableRead {
        for shard in 0..<Cells.shardCount { steps.append(.read(all.filter { Cells.home(Cells.table($0)) == shard })) }
        if usesTimestamps, chance.below(2) == 0 {
          steps.insert(.pause(microseconds: chance.below(4_000_000)), at: 1 + chance.below(Cells.shardCount))
          steps.append(.read(all))
        }
      } else {
        steps.append(.read(all))
      }
    }
    let transaction = SimulatedTransaction(
      name: compute.nextName(), compute: compute, session: session, isRepeatableRead: isRepeatableRead,
      isCluster: isCluster || usesTimestamps, rollsBack: chance.below(30) == 0, steps: steps)
    transaction.usesTimestamps = usesTimestamps
    transaction.followUp = followUp
    begin(transaction)
  }

  /// Starts the session's next transaction after a commit; false if there is none.
  func follow(_ transaction: SimulatedTransaction) -> Bool {
    guard let steps = transaction.followUp.first, history.isAcknowledged(transaction.name) else { return false }
    let compute = transaction.compute
    let next = SimulatedTransaction(
      name: compute.nextName(), compute: compute, session: transaction.session, isRepeatableRead: false,
      isCluster: false, rollsBack: false, steps: steps)
    next.followUp = Array(transaction.followUp.dropFirst())
    begin(next)
    return true
  }

  /// Uses a table from all compute nodes at once: some append to one of its lists, some read it.
  func crowd(_ table: Int) {
    let list = (firstList..<firstList + Cells.tableCount).first { Cells.table($0) == table }!
    for compute in computes {
      for _ in 0..<6 {
        visit(compute, after: chance.below(250_000)) {
          [self.chance.below(2) == 0 ? .read([list]) : .write(list, .append(self.history.nextElement()))]
        }
      }
    }
  }

  /// Now and then, snapshots of one list are taken while all compute nodes append to it, and a slow report reads all shards.
  func contend() {
    after(chance.wait(mean: 15_000_000), end: Self.managerEnd) {
      defer { self.contend() }
      let list = self.firstList + self.chance.below(8)
      for compute in self.computes where self.isFounded {
        for _ in 0..<3 {
          self.visit(compute, after: self.chance.below(30_000)) { [.write(list, .append(self.history.nextElement()))] }
        }
        self.report(compute, pause: 20_000, [.read([list]), .read([list])])
        self.report(
          compute, pause: 5_000_000,
          (0..<Cells.tableCount).map { Array(stride(from: $0, to: Cells.accountCount, by: Cells.tableCount)) }.map {
            .read($0)
          })
      }
    }
  }

  /// Runs a REPEATABLE READ transaction that waits up to so many microseconds after its snapshot.
  private func report(_ compute: SimulatedCompute, pause: UInt64, _ steps: [SimulatedTransaction.Step]) {
    after(chance.below(20_000), compute.process) {
      self.learnRoutes(compute)
      guard compute.routes.count == Cells.slotCount else { return }
      let transaction = SimulatedTransaction(
        name: compute.nextName(), compute: compute, session: Self.sessionCount, isRepeatableRead: true, isCluster: true,
        rollsBack: false, steps: steps)
      transaction.usesTimestamps = true
      compute.running[transaction.name] = transaction
      self.history.begin(transaction)
      self.takeSnapshot(transaction, of: Array(0..<Cells.shardCount)) {
        transaction.hasSnapshot = true
        self.after(self.chance.below(2) * self.chance.below(pause), compute.process) { self.next(transaction) }
      }
    }
  }

  /// Runs a single transaction. `awaiting`: it reads as of one moment, and waits for the move of that table meanwhile.
  func visit(
    _ compute: SimulatedCompute, after microseconds: UInt64, awaiting table: Int? = nil,
    _ steps: @escaping () -> [SimulatedTransaction.Step]
  ) {
    after(microseconds, compute.process) {
      self.learnRoutes(compute)
      guard compute.routes.count == Cells.slotCount else { return }
      let transaction = SimulatedTransaction(
        name: compute.nextName(), compute: compute, session: Self.sessionCount, isRepeatableRead: false,
        isCluster: table != nil, rollsBack: false, steps: steps())
      transaction.usesTimestamps = table != nil && self.chooseTimestamps()
      transaction.awaitsMove = table.map { ($0, self.world.now + Self.lateness) }
      self.begin(transaction)
    }
  }

  private func begin(_ transaction: SimulatedTransaction) {
    transaction.compute.running[transaction.name] = transaction
    history.begin(transaction)
    guard transaction.isRepeatableRead, transaction.isCluster else { return proceed(transaction) }
    guard !transaction.usesTimestamps else {
      return takeSnapshot(transaction, of: Array(0..<Cells.shardCount)) {
        transaction.hasSnapshot = true
        self.proceed(transaction)
      }
    }
    takeSnapshot(transaction, Array(0..<Cells.shardCount)) { snapshot in
      self.fix(transaction, snapshot, Array(0..<Cells.shardCount)[...])
    }
  }

  // MARK: Steps

  /// Sometimes the client pauses for a moment.
  private func proceed(_ transaction: SimulatedTransaction) {
    guard chance.below(3) == 0 else { return next(transaction) }
    after(chance.below(80_000), transaction.compute.process) { self.next(transaction) }
  }

  private func next(_ transaction: SimulatedTransaction) {
    guard !transaction.isOver else { return }
    guard let step = transaction.steps.popFirst() else {
      if transaction.rollsBack { return fail(transaction) }
      return commit(transaction)
    }
    switch step {
    case .write(let cell, let change):
      if case .append(let element) = change { history.appends(transaction.name, element, to: cell) }
      if case .set(let mark) = change { history.sets(transaction.name, mark, at: cell) }
      transaction.waitingSince = world.now
      if !transaction.compute.isWatching {
        transaction.compute.isWatching = true
        look(transaction.compute)
      }
      write(transaction, cell, change)
    case .read(let cells): read(transaction, cells)
    case .pause(let microseconds): after(microseconds, transaction.compute.process) { self.next(transaction) }
    }
  }

  private func write(_ transaction: SimulatedTransaction, _ cell: Int, _ change: CellChange) {
    let routes = transaction.compute.routes
    let shard = shard(of: cell, routes)
    execute(
      transaction, shard, reads: [], write: (cell, change), snapshot: nil, routes,
      replan: { self.write(transaction, cell, change) }
    ) { _ in
      transaction.waitingSince = nil
      transaction.shards.use(self.shards[shard].id, .writes)
      self.history.wrote(transaction.name, on: shard)
      self.proceed(transaction)
    }
  }

  /// Plans a read, and runs it.
  private func read(_ transaction: SimulatedTransaction, _ cells: [Int]) {
    if !transaction.hasSnapshot { transaction.snapshot = nil }
    let routes = routesToRead(transaction)
    var shards = Set(cells.map { shard(of: $0, routes) }).sorted()
    if let table = transaction.awaitsMove?.table {
      // Its current shard comes first.
      let source = Cells.shard(routes[table].shardID)
      shards = [source] + shards.filter { $0 != source }
    }
    let isDistributed = transaction.isCluster && transaction.written.isEmpty && shards.count > 1
    let scope = ReadScope(history, cells, isOneMoment: transaction.hasSnapshot || isDistributed)
    // As of one moment, if requested and not guaranteed anyway.
    guard isDistributed, !transaction.hasSnapshot else {
      return read(transaction, cells, shards[...], snapshot: nil, scope, routes)
    }
    guard !transaction.usesTimestamps else {
      return takeSnapshot(transaction, of: shards) { [shards] in
        self.read(transaction, cells, shards[...], snapshot: nil, scope, routes)
      }
    }
    takeSnapshot(transaction, shards) { [shards] snapshot in
      var snapshot = snapshot
      for route in cells.map({ routes[Cells.slot($0)] }) { snapshot.epochs[Cells.tablet(route.id)] = route.epoch }
      self.read(transaction, cells, shards[...], snapshot: snapshot, scope, routes)
    }
  }

  private func shard(of cell: Int, _ routes: [TabletDefinition]) -> Int {
    Cells.shard(routes[Cells.slot(cell)].shardID)
  }

  /// Updates the routes from the metadata, as a subscription would.
  func learnRoutes(_ compute: SimulatedCompute) {
    follow(compute.process)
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
    guard world.now < deadline else { return done(false) }
    after(20_000, compute.process) { self.learnRoutes(compute, index, deadline: deadline, done) }
  }

  private func read(
    _ transaction: SimulatedTransaction, _ cells: [Int], _ shards: ArraySlice<Int>, snapshot: Snapshot?,
    _ scope: ReadScope, _ routes: [TabletDefinition]
  ) {
    var scope = scope
    guard let shard = shards.first else {
      judge(history.read(transaction, scope))
      if !transaction.hasSnapshot { transaction.snapshot = nil }
      return proceed(transaction)
    }
    let here = cells.filter { self.shard(of: $0, routes) == shard }
    execute(
      transaction, shard, reads: here, write: nil, snapshot: snapshot, routes,
      replan: { self.read(transaction, cells) }
    ) { values in
      for (cell, value) in zip(here, values) { scope.values.append((cell, value, shard)) }
      self.awaitMove(transaction) {
        self.read(transaction, cells, shards.dropFirst(), snapshot: snapshot, scope, routes)
      }
    }
  }

  /// Runs one request of a transaction; a failure ends the transaction.
  private func execute(
    _ transaction: SimulatedTransaction, _ shard: Int, reads: [Int], write: (cell: Int, change: CellChange)?,
    snapshot: Snapshot?, _ routes: [TabletDefinition], replan: @escaping () -> Void,
    _ done: @escaping ([Cell]) -> Void
  ) {
    let compute = transaction.compute
    var epochs: [Int: UInt64] = [:]
    let slots = (reads + (write.map { [$0.cell] } ?? [])).map(Cells.slot)
    func placed(_ cell: Int) -> Int { Cells.placed(cell, in: Cells.tablet(routes[Cells.slot(cell)].id)) }
    for slot in slots {
      epochs[Cells.tablet(routes[slot].id)] = routes[slot].epoch
      // What it has seen elsewhere is from another moment.
      let isElsewhere =
        transaction.isRepeatableRead && transaction.usedEpochs[slot].map { $0 != routes[slot].epoch } == true
      let isYounger = transaction.snapshot.map { $0.routes[slot].epoch < routes[slot].epoch } ?? false
      if isElsewhere || isYounger, !world.settings.shellMutants.contains(.rereadsAfterMove) {
        history.failures[.serialization, default: 0] += 1
        return fail(transaction)
      }
    }
    let continues = transaction.shards.knows(shards[shard].id)
    transaction.shards.use(shards[shard].id, .reads)
    var statement = ShardStatement(
      name: transaction.name, continues: continues, isRepeatableRead: transaction.isRepeatableRead,
      reads: reads.map(placed),
      write: write.map { (placed($0.cell), $0.change) }, epochs: epochs, metadataIndex: compute.routesIndex,
      snapshot: snapshot.map { ($0.hold, $0.decisionIndex, $0.epochs) })
    (statement.readAt, statement.askedTerm) = (transaction.snapshot?.timestamp, transaction.snapshot?.terms[shard])
    statement.isResumable = statement.askedTerm != nil && write == nil && !transaction.written.contains(shard)
    if transaction.hasSnapshot, write == nil, let later = transaction.snapshot?.laterRoutes {
      let former = slots.filter { routes[$0].epoch == later[$0].epoch && routes[$0].epoch < compute.routes[$0].epoch }
      statement.former = Set(former.map { Cells.tablet(routes[$0].id) })
    }
    let begun = world.now
    func attempt(_ tries: Int) {
      call(compute.process, shards[shard], compute.leaders[shard], .execute(statement), timeout: 3_000_000) { answer in
        guard !transaction.isOver else { return }
        switch answer?.body {
        case .cells(let cells):
          for slot in slots { transaction.usedEpochs[slot] = routes[slot].epoch }
          done(cells)
        case .staleRoute(let index) where transaction.replans < 20:
          transaction.replans += 1
          self.moves.result.replanned += 1
          if !continues { transaction.shards.leave(self.shards[shard].id) }
          self.learnRoutes(compute, index, deadline: self.world.now + 3_000_000) { knows in
            guard !transaction.isOver else { return }
            guard knows else { return self.fail(transaction) }
            replan()
          }
        case .notLeader(let hint) where (!continues || statement.isResumable) && tries < 12:
          compute.leaders[shard] = hint ?? self.chance.below(3)
          self.after(20_000 * UInt64(tries), compute.process) { attempt(tries + 1) }
        case .failed(let failure):
          self.history.failures[failure, default: 0] += 1
          self.fail(transaction)
        case nil where statement.isResumable && tries < 3:
          compute.leaders[shard] = self.chance.below(3)
          attempt(tries + 1)
        default:
          compute.leaders[shard] = self.chance.below(3)
          self.checkPatience(transaction, shard, since: begun)
          self.fail(transaction)
        }
      }
    }
    attempt(1)
  }

  // MARK: Snapshots of older compute nodes

  struct Snapshot {
    var hold: [UInt8]
    var decisionIndex: UInt64
    var epochs: [Int: UInt64] = [:]
  }

  private func takeSnapshot(
    _ transaction: SimulatedTransaction, _ shards: [Int], _ done: @escaping (Snapshot) -> Void
  ) {
    let compute = transaction.compute
    let take: () -> Void = {
      compute.isTakingSnapshot = true
      let hold = compute.nextName().bytes
      func next(_ rest: ArraySlice<Int>, _ index: UInt64) {
        guard !transaction.isOver else { return self.snapshotTaken(compute) }
        guard let shard = rest.first else {
          done(Snapshot(hold: hold, decisionIndex: index))
          // Start the next one only after this one is used: its holds would delay the others.
          return self.after(2_000, compute.process) { self.snapshotTaken(compute) }
        }
        self.askLeader(compute, shard, .hold(hold), patience: 3_000_000) { answer in
          guard case .held(let held)? = answer else {
            self.fail(transaction)
            return self.snapshotTaken(compute)
          }
          next(rest.dropFirst(), max(index, held))
        }
      }
      next(shards[...], 0)
    }
    if compute.isTakingSnapshot { compute.snapshots.append(take) } else { take() }
  }

  private func snapshotTaken(_ compute: SimulatedCompute) {
    compute.isTakingSnapshot = false
    if !compute.snapshots.isEmpty { compute.snapshots.removeFirst()() }
  }

  /// Makes all statements of the transaction see this moment, on all shards.
  private func fix(_ transaction: SimulatedTransaction, _ snapshot: Snapshot, _ shards: ArraySlice<Int>) {
    guard let shard = shards.first else {
      transaction.hasSnapshot = true
      return proceed(transaction)
    }
    execute(
      transaction, shard, reads: [], write: nil, snapshot: snapshot, [], replan: { self.fail(transaction) }
    ) { _ in
      self.fix(transaction, snapshot, shards.dropFirst())
    }
  }

  // MARK: End of a transaction

  /// The session continues with its next transaction.
  func ended(_ transaction: SimulatedTransaction) {
    transaction.isOver = true
    transaction.compute.running[transaction.name] = nil
    // A transaction of a crowd has no successor.
    if !follow(transaction), transaction.session < Self.sessionCount { pause(transaction.compute, transaction.session) }
  }

  /// Rolls back the transaction, after an error or on request.
  func fail(_ transaction: SimulatedTransaction) {
    guard !transaction.isOver else { return }
    judge(history.refused(transaction.name))
    for shard in transaction.shards.joined.sorted() { rollback(transaction, on: Cells.shard(shard), tries: 3) }
    ended(transaction)
  }

  func rollback(_ transaction: SimulatedTransaction, on shard: Int, tries: Int) {
    guard tries > 0 else { return }
    let compute = transaction.compute
    call(compute.process, shards[shard], compute.leaders[shard], .rollback(transaction.name), timeout: 500_000) {
      if $0 == nil { self.rollback(transaction, on: shard, tries: tries - 1) }
    }
  }

  // MARK: Deadlocks

  /// While a request takes long, asks the shards for their waits.
  private func look(_ compute: SimulatedCompute) {
    after(50_000, compute.process) {
      let waiting = compute.running.values.compactMap(\.waitingSince)
      compute.isWatching = !waiting.isEmpty
      guard compute.isWatching else {
        compute.previousWaits = WaitGraph([])
        return
      }
      defer { self.look(compute) }
      let isUrgent = waiting.contains { $0 <= self.world.now - 40_000 }
      guard isUrgent, !compute.isLookingForDeadlocks, !self.world.settings.shellMutants.contains(.ignoresDeadlocks)
      else { return }
      compute.isLookingForDeadlocks = true
      var reports: [ShardTransactions] = []
      var left = Cells.shardCount
      for shard in self.shards {
        self.call(
          compute.process, shard, compute.leaders[shard.number], .list(onlyBlocking: true), timeout: 200_000
        ) { answer in
          if case .report(let report)? = answer?.body { reports.append(report) }
          left -= 1
          if left == 0 { self.judgeWaits(compute, WaitGraph(reports: reports)) }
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
      history.failures[.deadlock, default: 0] += 1
      fail(transaction)
    }
  }
}
