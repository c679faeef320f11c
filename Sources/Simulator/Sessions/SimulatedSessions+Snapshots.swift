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
  }

  /// Takes the snapshot of the whole transaction, if its next request needs one.
  func ensureSnapshot(_ transaction: SimulatedTransaction, joins: Bool, _ done: @escaping () -> Void) {
    guard transaction.isCluster, transaction.machine.lacksSnapshot(joins: joins) else { return done() }
    let all = Array(0..<Cells.shardCount)
    func taken() {
      transaction.machine.hasSnapshot = true
      cluster.after(cluster.chance.below(3) == 0 ? cluster.chance.below(80_000) : 0, transaction.compute.process, done)
    }
    if transaction.usesTimestamps { return takeSnapshot(transaction, of: all, taken) }
    takeSnapshot(transaction, all) { fix(transaction, $0, all[...], taken) }
  }

  /// Asks the shards for their clocks, all at once, and gives the transaction a snapshot at the highest.
  func takeSnapshot(_ transaction: SimulatedTransaction, of shards: [Int], _ done: @escaping () -> Void) {
    let compute = transaction.compute
    var terms: [Int: UInt64] = [:]
    func take() {
      learnRoutes(compute)
      let timestamp = max(compute.process.clock, Timestamp(metadataIndex: compute.process.image.index))
      compute.process.clock = timestamp
      transaction.snapshot = TimedSnapshot(timestamp: timestamp, terms: terms, routes: compute.routes)
      learnRoutes(compute, timestamp.metadataIndex, deadline: cluster.world.now + 3_000_000) { knows in
        if knows, transaction.snapshot?.timestamp == timestamp { transaction.snapshot?.laterRoutes = compute.routes }
      }
      done()
    }
    guard !cluster.world.settings.shellMutants.contains(.asksNoClocks) else { return take() }
    var left = shards.count
    for shard in shards {
      askLeader(compute, shard, .clock, patience: 3_000_000) { answer in
        guard !transaction.isOver else { return }
        guard case .term(let term)? = answer else { return rollBack(transaction) }
        terms[shard] = term
        left -= 1
        if left == 0 { take() }
      }
    }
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
