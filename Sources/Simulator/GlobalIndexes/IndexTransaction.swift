import Coordination
import Metadata
import Plans

/// A transaction of the `IndexWorld`. Every commit takes two phases, so an index of the metadata log serves as a snapshot.
final class IndexTransaction {
  let name: TransactionName
  /// The shards with locks for which no write stands.
  var locked: Set<ShardID> = []
  private let node: IndexNode
  private let ended: (_ isCommitted: Bool) -> Void
  private var requests: [(tablet: TabletTarget, run: (IndexShard) -> IndexShard.Outcome)] = []
  private var written: Set<ShardID> = []
  private var coordinator: CommitCoordinator?
  private var world: IndexWorld { node.world }

  init(_ node: IndexNode, ended: @escaping (_ isCommitted: Bool) -> Void) {
    node.world.result.transactions.begun += 1
    (name, self.node, self.ended) = (
      TransactionName(Array("\(node.world.result.transactions.begun)".utf8)), node, ended
    )
    node.joined[name] = []
  }

  /// Queues a request, which may add others when it runs.
  func add(_ tablet: TabletTarget, _ run: @escaping (IndexShard) -> IndexShard.Outcome) {
    requests.append((tablet, run))
  }

  /// Runs the requests, then `next`. A long wait fails the transaction, which also ends deadlocks.
  func send(waits: Int = 0, then next: @escaping () -> Void) {
    guard let (tablet, run) = requests.first else { return next() }
    node.later { [self] in
      let shard = world.shard(tablet.shardID)
      let isNew = node.joined[name]?.insert(tablet.shardID).inserted == true
      let admission = isNew || shard.open[name] != nil ? shard.admit(tablet, name) : .fails
      switch admission == .done ? run(shard) : admission {
      case .done:
        if shard.open[name]?.isEmpty == false { written.insert(tablet.shardID) }
        requests.removeFirst()
        send(then: next)
      case .waits where waits < 10: send(waits: waits + 1, then: next)
      case .waits, .fails: end(isCommitted: false)
      }
    }
  }

  func commit() {
    guard !written.isEmpty else { return end(isCommitted: true) }
    let (machine, effects) = CommitCoordinator.begin(
      node.ledger.next(node.image.transactions), shards: written.union(locked), locked: locked,
      onlyLocked: locked.subtracting(written))
    coordinator = machine
    perform(effects, machine.id)
  }

  private func perform(_ effects: [CommitCoordinator.Effect], _ id: GlobalTransactionID) {
    for effect in effects {
      node.later { [self] in
        if let input = result(of: effect, id) { perform(coordinator?.step(input) ?? [], id) }
      }
    }
  }

  private func result(of effect: CommitCoordinator.Effect, _ id: GlobalTransactionID) -> CommitCoordinator.Input? {
    switch effect {
    case .prepare(let shard):
      let hasWrites = world.shard(shard).prepare(name, as: id, among: written.sorted())
      return hasWrites.map { $0 ? .prepared(shard) : .wroteNothing(shard) } ?? .refused(shard, certainly: false)
    case .decide(let outcome, let shards):
      world.requestDecision(id, outcome, shards)
      return world.image.transactions.open[id].map { .decided($0.outcome, index: $0.index) }
    case .finish(let shard, let outcome, let index):
      world.shard(shard).step(.decided(id, outcome, index: index))
      return .finished(shard)
    case .answer(let answer): end(isCommitted: answer == .committed)
    case .unused: node.ledger.giveUp(id)
    case .resolve:
      world.checker.undecided[id] = nil
      node.ledger.finish(id)
      world.append(node.ledger.takeResolutions(1, node.image.transactions).commands.map { .transaction($0) })
    }
    return nil
  }

  private func end(isCommitted: Bool) {
    if isCommitted { world.result.transactions.committed += 1 }
    if isCommitted, written.count > 1 { world.result.transactions.distributed += 1 }
    node.leave(name)
    ended(isCommitted)
  }
}
