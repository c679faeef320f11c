import Coordination
import Metadata

/// A shard's consensus: a log whose uncommitted end can be lost with its leader. Two replicas lead in turn.
final class ModelShard {
  enum Entry {
    case commit(ModelTransaction, CommitTicket)
    case cancellation(CommitTicket)
    case roster(EpochRoster)
  }

  private unowned let world: FencingWorld
  let number: Int
  var replicas: [ModelReplica] = []
  var stalledUntil: UInt64 = 0
  private(set) var term: UInt64 = 0
  private(set) var commitIndex: UInt64 = 0
  private(set) var outcomes: CommitOutcomes
  private var uncommitted: [Entry] = []

  init(_ number: Int, firstMachine: Int, _ world: FencingWorld) {
    (self.number, self.world) = (number, world)
    outcomes = CommitOutcomes(mutants: world.mutants)
    replicas = (0..<2).map { ModelReplica(machine: firstMachine + $0, self, world) }
    elect()
  }

  var id: ShardID { ShardID(rawValue: .init(number + 1)) }
  var leaderPlace: Int { Int(term % 2) }
  var leader: ModelReplica { replicas[leaderPlace] }

  /// The former leader is not told.
  func elect() {
    commit(through: commitIndex + UInt64(world.chance.below(uncommitted.count + 1)))
    (uncommitted, term) = ([], term + 1)
    world.result.terms += 1
    world.tell("shard \(id): node \(leader.machine) leads in term \(term)")
    leader.after(milliseconds: world.chance.between(1, 100)) { [self, term] in
      if self.term == term { leader.beginLeading() }
    }
  }

  /// Returns the entry's index.
  func append(_ entry: Entry) -> UInt64 {
    uncommitted.append(entry)
    let index = commitIndex + UInt64(uncommitted.count)
    world.schedule(at: max(world.now, stalledUntil) + world.chance.between(500, 10_000)) { [self, term] in
      guard self.term == term else { return }
      commit(through: index)
      leader.run { [leader] in leader.applyCommitted() }
    }
    return index
  }

  private func commit(through index: UInt64) {
    while commitIndex < index {
      commitIndex += 1
      switch uncommitted.removeFirst() {
      case .commit(let transaction, let ticket):
        outcomes.apply(CommitOutcomes.Outcome(ticket, index: commitIndex))
        world.checker.committed(transaction, on: id)
      case .cancellation(let ticket): outcomes.apply(CommitOutcomes.Outcome(ticket, index: 0))
      case .roster(let roster):
        outcomes.apply(roster)
        world.tell("shard \(id) logs the live epochs \(roster.live.sorted())")
        world.checker.checkOutcomes(of: self)
      }
    }
  }
}
