import Coordination
import Metadata
import TransactionModel

/// How sessions take snapshots over several shards.
extension SimulatedSessions {
  struct TimedSnapshot {
    let timestamp: Timestamp
    /// Of the leaders that were asked, by shard.
    let terms: [Int: UInt64]
    /// As the compute node knew them, and as it knew them first at the timestamp or after it.
    let routes: [TabletDefinition]
    var laterRoutes: [TabletDefinition]?
    var isGuess = false
  }

  /// Takes the snapshot of the whole transaction, if its next request needs one.
  func ensureSnapshot(_ transaction: SimulatedTransaction, joins: Bool, _ done: @escaping () -> Void) {
    guard transaction.isCluster, transaction.machine.lacksSnapshot(joins: joins) else { return done() }
    let all = Array(0..<Cells.shardCount)
    func taken() {
      transaction.machine.hasSnapshot = true
      cluster.after(cluster.chance.below(3) == 0 ? cluster.chance.below(80_000) : 0, transaction.compute.process, done)
    }
    if transaction.usesTimestamps { return joinRound(transaction, taken) }
    takeSnapshot(transaction, all) { fix(transaction, $0, all[...], taken) }
  }

  /// Takes a snapshot of all shards, together with the other sessions that wait for one.
  func joinRound(_ transaction: SimulatedTransaction, _ done: @escaping () -> Void) {
    transaction.compute.rounds.arrive({ give($0, to: transaction, done) }, now: cluster.world.now)
    startRound(transaction.compute)
  }

  private func startRound(_ compute: SimulatedCompute) {
    switch compute.rounds.next(shardCount: Cells.shardCount, now: cluster.world.now) {
    case .idle: break
    case .wait(let microseconds): cluster.after(microseconds, compute.process) { startRound(compute) }
    case .start(let round):
      askClocks(compute, of: Array(0..<Cells.shardCount), proposes: true) { snapshot in
        // A real round goes on while it tells its timestamp to the shards that are behind.
        cluster.after(cluster.chance.below(4) == 0 ? cluster.chance.below(300_000) : 0, compute.process) {
          for waiter in compute.rounds.end(round) { waiter(snapshot) }
          startRound(compute)
        }
      }
    }
  }

  /// Takes or guesses the snapshot of one query.
  func takeSnapshot(_ transaction: SimulatedTransaction, of shards: [Int], _ done: @escaping () -> Void) {
    let compute = transaction.compute
    guard shards.allSatisfy({ compute.askedTerms[$0] != nil }), cluster.chance.below(3) == 0 else {
      return askClocks(compute, of: shards, proposes: false) { give($0, to: transaction, done) }
    }
    var guess = snapshot(compute, terms: compute.askedTerms)
    guess.isGuess = true
    give(guess, to: transaction, done)
  }

  /// Asks the shards for their clocks, all at once. `done` gets a snapshot at the highest; nil if a shard did not answer.
  private func askClocks(
    _ compute: SimulatedCompute, of shards: [Int], proposes: Bool, _ done: @escaping (TimedSnapshot?) -> Void
  ) {
    guard !cluster.world.settings.shellMutants.contains(.asksNoClocks) else {
      return done(snapshot(compute, terms: [:]))
    }
    var (terms, left) = ([Int: UInt64](), shards.count)
    for shard in shards {
      askLeader(compute, shard, .clock(proposes: proposes), patience: 3_000_000) { answer in
        if case .term(let term)? = answer { (terms[shard], compute.askedTerms[shard]) = (term, term) }
        left -= 1
        if left == 0 { done(terms.count == shards.count ? snapshot(compute, terms: terms) : nil) }
      }
    }
  }

  private func snapshot(_ compute: SimulatedCompute, terms: [Int: UInt64]) -> TimedSnapshot {
    learnRoutes(compute)
    compute.process.clock = max(compute.process.clock, Timestamp(metadataIndex: compute.process.image.index))
    return TimedSnapshot(timestamp: compute.process.clock, terms: terms, routes: compute.routes)
  }

  private func give(_ snapshot: TimedSnapshot?, to transaction: SimulatedTransaction, _ done: () -> Void) {
    guard !transaction.isOver, let timestamp = snapshot?.timestamp else { return rollBack(transaction) }
    let compute = transaction.compute
    transaction.snapshot = snapshot
    learnRoutes(compute, timestamp.metadataIndex, deadline: cluster.world.now + 3_000_000) { knows in
      if knows, transaction.snapshot?.timestamp == timestamp { transaction.snapshot?.laterRoutes = compute.routes }
    }
    done()
  }

  /// A transaction with a snapshot reads tablets where they were at that moment, if that is known.
  func routesToRead(_ transaction: SimulatedTransaction) -> [TabletDefinition] {
    let present = transaction.compute.routes
    guard transaction.readsFormerRoutes, let snapshot = transaction.snapshot, let later = snapshot.laterRoutes else {
      return present
    }
    return present.indices.map { snapshot.routes[$0].epoch == later[$0].epoch ? snapshot.routes[$0] : present[$0] }
  }

  // MARK: Snapshots of older compute nodes

  struct HeldSnapshot {
    var hold: [UInt8]
    var decisionIndex: UInt64
    var epochs: [Int: UInt64] = [:]
  }

  func takeSnapshot(
    _ transaction: SimulatedTransaction, _ shards: [Int], _ done: @escaping (HeldSnapshot) -> Void
  ) {
    let compute = transaction.compute
    let take: () -> Void = {
      compute.isTakingSnapshot = true
      let hold = compute.nextName().bytes
      func next(_ rest: ArraySlice<Int>, _ index: UInt64) {
        guard !transaction.isOver else { return snapshotTaken(compute) }
        guard let shard = rest.first else {
          done(HeldSnapshot(hold: hold, decisionIndex: index))
          // Start the next one only after this one is used: its holds would delay the others.
          return cluster.after(2_000, compute.process) { snapshotTaken(compute) }
        }
        askLeader(compute, shard, .hold(hold), patience: 3_000_000) { answer in
          guard case .held(let held)? = answer else {
            rollBack(transaction)
            return snapshotTaken(compute)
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
  private func fix(
    _ transaction: SimulatedTransaction, _ snapshot: HeldSnapshot, _ shards: ArraySlice<Int>,
    _ done: @escaping () -> Void
  ) {
    guard let shard = shards.first else { return done() }
    execute(
      transaction, shard, reads: [], write: nil, snapshot: snapshot, [], replan: { rollBack(transaction) }
    ) { _ in
      fix(transaction, snapshot, shards.dropFirst(), done)
    }
  }

}
