import Coordination
import Metadata
import TestChance
import Testing

/// Random transactions with savepoints, refused and lost requests, on shards that only remember what they were sent.
@Suite struct TransactionShardsTests {
  private struct Item: Equatable {
    var shard: ShardID
    var use: TransactionShards.Use
    /// The number of savepoints before it.
    var depth: Int
  }

  private struct Session {
    let keepsSnapshot: Bool
    var state = TransactionShards()
    var savepoints: [TransactionShards] = []
    /// What the client expects to last.
    var expected: [Item] = []
    /// What each shard that knows the transaction has.
    var open: [ShardID: [Item]] = [:]

    mutating func send(_ use: TransactionShards.Use, to shard: ShardID, isRefused: Bool) {
      let continues = state.knows(shard)
      #expect(continues == (open[shard] != nil))
      state.use(shard, use)
      guard !isRefused else { return continues ? () : state.leave(shard) }
      let item = Item(shard: shard, use: use, depth: savepoints.count)
      open[shard, default: []].append(item)
      expected.append(item)
    }

    /// A statement is stopped before its request arrives, and the client returns to the last savepoint.
    mutating func lose(to shard: ShardID) {
      guard !savepoints.isEmpty, !keepsSnapshot, open[shard] != nil || !savepoints[savepoints.count - 1].knows(shard)
      else { return }
      state.use(shard, .writes)
      rollBack(to: savepoints.count - 1)
    }

    mutating func rollBack(to place: Int) {
      let savepoint = savepoints[place]
      savepoints.removeSubrange((place + 1)...)
      expected.removeAll { $0.depth > place }
      guard case .on(let shards) = state.undo(to: savepoint, keepsSnapshot: keepsSnapshot) else {
        return (state, open) = (TransactionShards(), [:])
      }
      for shard in shards {
        let continues = savepoint.continuesUndo(on: shard, keepsSnapshot: keepsSnapshot)
        #expect(!continues || open[shard] != nil)
        open[shard] = continues ? open[shard]?.filter { $0.depth <= place } : []
        state.undone(on: shard, to: savepoint)
      }
    }

    mutating func release(_ place: Int) {
      savepoints.removeSubrange(place...)
      let lowered = { (items: [Item]) in items.map { Item(shard: $0.shard, use: $0.use, depth: min($0.depth, place)) } }
      (expected, open) = (lowered(expected), open.mapValues(lowered))
    }
  }

  @Test func `A commit reaches all that the client expects to last, and nothing else`() {
    var ways: Set<Int> = []
    for seed in 1...3000 as ClosedRange<UInt64> {
      var chance = Chance(seed: seed)
      let (keepsSnapshot, isSerializable) = (seed % 3 > 0, seed % 3 == 2)
      let session = Self.run(Session(keepsSnapshot: keepsSnapshot), &chance)
      let commit = session.state.commit(isSerializable: isSerializable)
      let lasting = session.expected.filter { $0.use != .reads }
      let writes = lasting.filter { $0.use == .writes }
      ways.insert(min(commit.shards.count, 2))
      #expect(session.state.joined == Set(session.open.keys), "seed \(seed)")
      #expect(
        commit.shards.isSuperset(of: (isSerializable && writes.isEmpty ? [] : lasting).map(\.shard)), "seed \(seed)")
      #expect(writes.allSatisfy { session.state.hasChanges(on: $0.shard) }, "seed \(seed)")
      for (shard, items) in session.open {
        #expect(items.filter { $0.use != .reads } == lasting.filter { $0.shard == shard }, "seed \(seed)")
      }
      #expect(session.state.commit(hasDefinitions: true) == .twoPhases(session.state.written))
    }
    #expect(ways == [0, 1, 2])
  }

  @Test func `A serializable transaction that only reads needs no commit`() {
    var state = TransactionShards()
    let (one, two) = (ShardID(rawValue: 1), ShardID(rawValue: 2))
    state.use(one, .holds)
    let savepoint = state
    state.use(one, .writes)
    #expect(state.commit(isSerializable: true) == .onePhase(one))
    state.undone(on: one, to: savepoint)
    state.use(two, .holds)
    #expect(state.commit(isSerializable: true) == .nothing)
    #expect(state.commit() == .twoPhases([one, two]))
  }

  private static func run(_ start: Session, _ chance: inout Chance) -> Session {
    var session = start
    for _ in 0..<Int.random(in: 1...16, using: &chance) {
      let shard = ShardID(rawValue: .random(in: 1...3, using: &chance))
      let place = session.savepoints.indices.randomElement(using: &chance)
      switch Int.random(in: 0..<10, using: &chance) {
      case 0, 1: session.savepoints.append(session.state)
      case 2: if let place { session.rollBack(to: place) }
      case 3: if let place { session.release(place) }
      case 4: session.lose(to: shard)
      case let number:
        session.send([.reads, .holds, .writes].randomElement(using: &chance)!, to: shard, isRefused: number == 5)
      }
    }
    return session
  }
}
