import Coordination
import Metadata
import TransactionModel

/// What the clients of compute nodes run: transfers between accounts, appends, and reads that must never see half a transaction.
struct SessionWorkload {
  private static let sessionCount = 3

  let cluster: TransactionWorld
  private var sessions: SimulatedSessions { cluster.sessions }

  func start(_ compute: SimulatedCompute) {
    compute.process.start()
    compute.begin(at: cluster.world.now + 1, cluster.mutants)
    for session in 0..<Self.sessionCount { pause(compute, session) }
  }

  /// Its sessions end with it; the outcome of their requests is open.
  func crash(_ compute: SimulatedCompute, restartsAfter delay: UInt64) {
    guard compute.process.isUp else { return }
    cluster.world.tell("compute node \(compute.number) crashes")
    for transaction in compute.running.values.sorted(by: { $0.name < $1.name }) {
      cluster.history.lost(transaction.name)
    }
    compute.running = [:]
    compute.process.crash()
    cluster.disturb()
    cluster.after(delay, end: compute.process.end) { if !compute.process.isUp { start(compute) } }
  }

  private func pause(_ compute: SimulatedCompute, _ session: Int) {
    if cluster.chance.below(300) == 0 { cluster.burst = 60 }
    if cluster.burst > 0 { cluster.burst -= 1 }
    cluster.after(
      cluster.burst > 0 ? cluster.chance.below(20_000) : cluster.chance.wait(mean: 3_000_000), compute.process
    ) {
      sessions.learnRoutes(compute)
      guard cluster.isFounded, compute.routes.count == Cells.slotCount else { return pause(compute, session) }
      begin(compute, session)
    }
  }

  private func begin(_ compute: SimulatedCompute, _ session: Int) {
    let kind = cluster.chance.below(100)
    let isRepeatableRead = cluster.chance.below(3) == 0
    let usesTimestamps = chooseTimestamps()
    var isCluster = cluster.chance.below(3) == 0
    var steps: [SimulatedTransaction.Step] = []
    var transfer: Int64 = 0
    var followUp: [[SimulatedTransaction.Step]] = []
    switch kind {
    case ..<12:
      // Sets a mark together with something on another shard, sets it back at once, and reads it.
      let mark = cluster.history.firstMark(compute.number, session) + cluster.chance.below(Cells.marksPerSession)
      let (one, other) = (UInt8(cluster.chance.below(3)), UInt8(cluster.chance.below(3)))
      steps = [
        .write(cluster.firstList + cluster.chance.below(8), .append(cluster.history.nextElement())),
        .write(mark, .set(one)),
      ]
      followUp = [[.write(mark, .set(other))], [.read([mark])]]
    case ..<40:
      let from = cluster.chance.below(cluster.hotAccounts)
      let to = (from + 1 + cluster.chance.below(Cells.accountCount - 1)) % Cells.accountCount
      transfer = Int64(cluster.chance.between(1, 9))
      if isRepeatableRead, !isCluster, cluster.chance.below(2) == 0 { steps.append(.read([from, to])) }
      let writes: [SimulatedTransaction.Step] = [.write(from, .add(-transfer)), .write(to, .add(transfer))]
      steps += cluster.chance.below(2) == 0 ? writes : writes.reversed()
    case ..<75:
      let lists = (0..<3).map { _ in cluster.firstList + cluster.chance.below(8) }
      if cluster.chance.below(2) == 0 { steps.append(.read(Array(Set(lists)).sorted())) }
      for list in lists.prefix(1 + cluster.chance.below(3)) {
        steps.append(.write(list, .append(cluster.history.nextElement())))
      }
      if cluster.chance.below(3) == 0, !isCluster { steps.append(.read([cluster.firstList + cluster.chance.below(8)])) }
      if cluster.chance.below(12) == 0 { cluster.firstList += 1 }
    default:
      isCluster = true
      let all = Array(0..<Cells.accountCount) + (0..<8).map { cluster.firstList + $0 }
      if isRepeatableRead {
        for shard in 0..<Cells.shardCount { steps.append(.read(all.filter { Cells.home(Cells.table($0)) == shard })) }
        if usesTimestamps, cluster.chance.below(2) == 0 {
          steps.insert(
            .pause(microseconds: cluster.chance.below(4_000_000)), at: 1 + cluster.chance.below(Cells.shardCount))
          steps.append(.read(all))
        }
      } else {
        steps.append(.read(all))
      }
    }
    let level: Isolation =
      !isRepeatableRead
      ? .readCommitted : usesTimestamps && cluster.chance.below(3) == 0 ? .serializable : .repeatableRead
    let isReadOnly = kind >= 75 && cluster.chance.below(2) == 0
    let transaction = make(compute, TransactionModes(level, isReadOnly: isReadOnly), steps)
    (transaction.session, transaction.followUp) = (session, followUp)
    (transaction.isCluster, transaction.usesTimestamps) = (isCluster || usesTimestamps, usesTimestamps)
    transaction.rollsBack = cluster.chance.below(30) == 0
    if transaction.rollsBack || !usesTimestamps { transaction.machine.beginBlock() }
    sessions.begin(transaction)
  }

  /// Half of the transactions are blocks. The others are the statements of one query.
  private func make(_ compute: SimulatedCompute, _ modes: TransactionModes, _ steps: [SimulatedTransaction.Step])
    -> SimulatedTransaction
  {
    var machine = TransactionMachine(modes, mutants: cluster.world.settings.transactionMutants)
    if cluster.chance.below(2) == 0 { machine.beginBlock() }
    return SimulatedTransaction(compute, machine, steps)
  }

  /// The session goes on with its next transaction.
  func ended(_ transaction: SimulatedTransaction) {
    guard let session = transaction.session else { return }
    guard let steps = transaction.followUp.first, cluster.history.isAcknowledged(transaction.name) else {
      return pause(transaction.compute, session)
    }
    let next = make(transaction.compute, TransactionModes(), steps)
    (next.session, next.followUp) = (session, Array(transaction.followUp.dropFirst()))
    sessions.begin(next)
  }

  /// Whether a new transaction uses timestamps. Mutants of the older protocol get all transactions.
  private func chooseTimestamps() -> Bool {
    let isOlder =
      !cluster.mutants.isDisjoint(with: [.holdsNothing, .reachesNothing])
      || cluster.world.settings.shellMutants.contains(.snapshotIgnoresMoves)
    return cluster.chance.below(4) > 0 && !isOlder
  }

  /// Uses a table from all compute nodes at once: some append to one of its lists, some read it.
  func crowd(_ table: Int) {
    let list = (cluster.firstList..<cluster.firstList + Cells.tableCount).first { Cells.table($0) == table }!
    for compute in cluster.computes {
      for _ in 0..<6 {
        visit(compute, after: cluster.chance.below(250_000)) {
          [cluster.chance.below(2) == 0 ? .read([list]) : .write(list, .append(cluster.history.nextElement()))]
        }
      }
    }
  }

  /// Now and then, snapshots of one list are taken while all compute nodes append to it, and a slow report reads all shards.
  func contend() {
    cluster.after(cluster.chance.wait(mean: 15_000_000), end: TransactionWorld.managerEnd) {
      defer { contend() }
      let list = cluster.firstList + cluster.chance.below(8)
      for compute in cluster.computes where cluster.isFounded {
        for _ in 0..<3 {
          visit(compute, after: cluster.chance.below(30_000)) { [.write(list, .append(cluster.history.nextElement()))] }
        }
        report(compute, pause: 20_000, [.read([list]), .read([list])])
        // If a shard is slow, this one arrives after the appends, while the round of the first still runs.
        cluster.after(cluster.chance.below(400_000), compute.process) { report(compute, pause: 1, [.read([list])]) }
        report(
          compute, pause: 5_000_000,
          (0..<Cells.tableCount).map { Array(stride(from: $0, to: Cells.accountCount, by: Cells.tableCount)) }.map {
            .read($0)
          })
      }
    }
  }

  /// Runs a REPEATABLE READ transaction that waits up to so many microseconds after its snapshot.
  private func report(_ compute: SimulatedCompute, pause: UInt64, _ steps: [SimulatedTransaction.Step]) {
    cluster.after(cluster.chance.below(20_000), compute.process) {
      sessions.learnRoutes(compute)
      guard compute.routes.count == Cells.slotCount else { return }
      let transaction = make(compute, TransactionModes(.repeatableRead), steps)
      (transaction.isCluster, transaction.usesTimestamps) = (true, true)
      sessions.register(transaction)
      sessions.joinRound(transaction) {
        transaction.machine.hasSnapshot = true
        cluster.after(cluster.chance.below(2) * cluster.chance.below(pause), compute.process) {
          sessions.next(transaction)
        }
      }
    }
  }

  /// Runs a single transaction. `awaiting`: it reads as of one moment, and waits for the move of that table meanwhile.
  func visit(
    _ compute: SimulatedCompute, after microseconds: UInt64, awaiting table: Int? = nil,
    _ steps: @escaping () -> [SimulatedTransaction.Step]
  ) {
    cluster.after(microseconds, compute.process) {
      sessions.learnRoutes(compute)
      guard compute.routes.count == Cells.slotCount else { return }
      let transaction = make(compute, TransactionModes(), steps())
      transaction.isCluster = table != nil
      transaction.usesTimestamps = table != nil && chooseTimestamps()
      transaction.awaitsMove = table.map { ($0, cluster.world.now + TransactionWorld.lateness) }
      sessions.begin(transaction)
    }
  }

  // MARK: Savepoints, locks and SERIALIZABLE

  /// Now and then, four transactions of one kind meet on three lists, and an INSERT follows.
  func meet() {
    cluster.after(cluster.chance.wait(mean: 5_000_000), end: TransactionWorld.managerEnd) {
      defer { meet() }
      let lists = (0..<3).map { _ in cluster.firstList + cluster.chance.below(8) }
      let kind = [writeSkew, savepoints, insertOrLocks][cluster.chance.below(3)]
      if cluster.chance.below(4) == 0 { cluster.firstList += 1 }
      visit(cluster.computes[cluster.chance.below(2)], after: cluster.chance.below(2_000_000)) { [insert(into: lists)] }
      for compute in cluster.computes + cluster.computes where cluster.isFounded {
        cluster.after(cluster.chance.below(20_000), compute.process) {
          sessions.learnRoutes(compute)
          guard compute.routes.count == Cells.slotCount else { return }
          let transaction = kind(compute, lists)
          (transaction.isCluster, transaction.usesTimestamps) = (true, true)
          sessions.begin(transaction)
        }
      }
    }
  }

  private func append(to list: Int) -> SimulatedTransaction.Step {
    .write(list, .append(cluster.history.nextElement()))
  }

  private func insert(into lists: [Int]) -> SimulatedTransaction.Step {
    .insert(lists.prefix(2).map { ($0, .append(cluster.history.nextElement())) })
  }

  private func anyModes() -> TransactionModes {
    TransactionModes([.readCommitted, .readCommitted, .repeatableRead, .serializable][cluster.chance.below(4)])
  }

  /// Reads one list and appends to another. The client still knows what it has read after ROLLBACK TO.
  private func writeSkew(_ compute: SimulatedCompute, _ lists: [Int]) -> SimulatedTransaction {
    let side = cluster.chance.below(2)
    let read = SimulatedTransaction.Step.read(Set([lists[side], lists[cluster.chance.below(3)]]).sorted())
    let reads = cluster.chance.below(3) == 0 ? [.savepoint, read, .rollBackTo] : [read]
    let transaction = make(compute, TransactionModes(.serializable), reads + [append(to: lists[1 - side])])
    if reads.count > 1 { transaction.machine.beginBlock() }
    return transaction
  }

  private func savepoints(_ compute: SimulatedCompute, _ lists: [Int]) -> SimulatedTransaction {
    var steps = (0..<3 + cluster.chance.below(6)).map { _ -> SimulatedTransaction.Step in
      let list = lists[cluster.chance.below(3)]
      return switch cluster.chance.below(12) {
      case 0, 1: .savepoint
      case 2, 3: .rollBackTo
      case 4: .release
      case 5: .read([list])
      case 6: .write(list, .lock)
      default: append(to: list)
      }
    }
    if cluster.chance.below(2) == 0 { steps += lists.map(append) + [.rollBackTo] }
    steps.insert(.savepoint, at: cluster.chance.below(3))
    let transaction = make(compute, anyModes(), steps)
    transaction.machine.beginBlock()
    transaction.cancels = cluster.chance.below(2) == 0
    return transaction
  }

  private func insertOrLocks(_ compute: SimulatedCompute, _ lists: [Int]) -> SimulatedTransaction {
    guard cluster.chance.below(3) == 0 else {
      return make(compute, anyModes(), [insert(into: lists)])
    }
    return make(compute, anyModes(), [.write(lists[0], .lock)] + lists.suffix(cluster.chance.below(4)).map(append))
  }
}
