import Metadata
import SQLTypes
import TestChance
import Testing
import TransactionModel

@Suite struct TransactionMachineTests {
  private let one = ShardID(rawValue: 1)
  private let two = ShardID(rawValue: 2)

  private struct Item: Equatable {
    var shard: ShardID
    var use: TransactionShards.Use
    /// The number of savepoints before it.
    var depth: Int
  }

  /// A transaction with savepoints, refused and lost requests, on shards that only remember what they were sent.
  private struct Session {
    var machine: TransactionMachine
    var savepoints: [TransactionMachine.Savepoint] { machine.savepoints }
    /// The shards that have run a request, undone or not.
    var seen: Set<ShardID> = []
    /// What the client expects to last.
    var expected: [Item] = []
    /// What each shard that knows the transaction has.
    var open: [ShardID: [Item]] = [:]

    mutating func send(_ use: TransactionShards.Use, to shard: ShardID, isRefused: Bool) {
      let continues = machine.header(for: shard).isContinuation
      #expect(continues == (open[shard] != nil))
      machine.send(use, to: shard)
      guard !isRefused else { return machine.refused(by: shard, wasContinuation: continues) }
      seen.insert(shard)
      let item = Item(shard: shard, use: use, depth: savepoints.count)
      open[shard, default: []].append(item)
      expected.append(item)
    }

    /// A statement is stopped before its request arrives, and the client returns to the last savepoint.
    mutating func lose(to shard: ShardID) throws {
      guard let last = savepoints.last, open[shard] != nil || !machine.header(forUndoOn: shard, to: last).isContinuation
      else { return }
      machine.send(.writes, to: shard)
      _ = machine.statementFailed()
      try rollBack(to: last.depth)
    }

    mutating func rollBack(to place: Int) throws {
      let savepoint = savepoints[place]
      expected.removeAll { $0.depth > place }
      defer { machine.finishRollback(to: savepoint) }
      guard case .on(let shards) = try machine.beginRollback(to: savepoint) else {
        for shard in machine.abort() { open[shard] = nil }
        return
      }
      for shard in shards {
        let header = machine.header(forUndoOn: shard, to: savepoint)
        #expect(!header.isContinuation || open[shard] != nil && header.rollbackTo == savepoint.number)
        open[shard] = header.isContinuation ? open[shard]?.filter { $0.depth <= place } : []
        machine.undone(on: shard, to: savepoint)
      }
    }

    mutating func release(_ place: Int) {
      machine.release(savepoints[place])
      let lowered = { (items: [Item]) in items.map { Item(shard: $0.shard, use: $0.use, depth: min($0.depth, place)) } }
      (expected, open) = (lowered(expected), open.mapValues(lowered))
    }
  }

  @Test func `A commit reaches all that the client expects to last, and nothing else`() throws {
    var ways: Set<Int> = []
    for seed in 1...3000 as ClosedRange<UInt64> {
      var chance = Chance(seed: seed)
      let level = [Isolation.readCommitted, .repeatableRead, .serializable][Int(seed % 3)]
      let session = try Self.run(Session(machine: block(level)), &chance)
      let commit = try #require(session.machine.commit())
      let lasting = session.expected.filter { $0.use != .reads }
      let writes = lasting.filter { $0.use == .writes }
      ways.insert(min(commit.shards.count, 2))
      #expect(session.machine.shards.joined == Set(session.open.keys), "seed \(seed)")
      let needed = level != .serializable ? Set(lasting.map(\.shard)) : writes.isEmpty ? [] : session.seen
      #expect(commit.shards.isSuperset(of: needed), "seed \(seed)")
      #expect(writes.allSatisfy { session.machine.mustJoin($0.shard) }, "seed \(seed)")
      for (shard, items) in session.open {
        #expect(items.filter { $0.use != .reads } == lasting.filter { $0.shard == shard }, "seed \(seed)")
      }
      #expect(session.machine.commit(hasDefinitions: true) == .twoPhases(session.machine.shards.written))
    }
    #expect(ways == [0, 1, 2])
  }

  @Test func `A serializable transaction has its reads checked if it writes, also those before ROLLBACK TO`() throws {
    var session = Session(machine: block(.serializable))
    session.machine.setSavepoint(named: "a")
    session.send(.reads, to: one, isRefused: false)
    session.send(.writes, to: two, isRefused: false)
    try session.rollBack(to: 0)
    #expect(session.machine.commit() == .nothing)
    session.send(.writes, to: two, isRefused: false)
    #expect(session.machine.commit() == .twoPhases([one, two]))
    #expect(session.machine.shards.onlyLocked == [one])
  }

  @Test func `Only the first write of an implicit transaction commits with its requests`() {
    var machine = TransactionMachine(TransactionModes())
    #expect([1, 2].map(machine.earlyCommit) == [.onePhase, .twoPhases])
    #expect([1, 2].map(TransactionMachine(TransactionModes(.repeatableRead)).earlyCommit) == [.onePhase, nil])
    #expect(block().earlyCommit(shardCount: 1) == nil)
    machine.send(.holds, to: one)
    #expect(machine.earlyCommit(shardCount: 1) == nil)
  }

  @Test func `After an error or half a ROLLBACK TO, only a whole one allows the commit`() throws {
    var session = Session(machine: block())
    session.send(.writes, to: one, isRefused: false)
    let first = session.machine.setSavepoint(named: "a")
    session.machine.setSavepoint()
    _ = session.machine.statementFailed()
    #expect(session.savepoints.map(\.number) == [1])
    #expect(session.machine.commit() == nil)
    _ = try session.machine.beginRollback(to: first)
    session.machine.setSavepoint(named: "b")
    try session.rollBack(to: 1)
    #expect(session.machine.commit() == nil)
    try session.rollBack(to: 0)
    #expect(session.machine.commit() == .onePhase(one))
    #expect(refusal { _ = try session.machine.savepoint(named: "b") } == "savepoint \"b\" does not exist")
  }

  @Test func `Modes cannot change after a query or within a savepoint`() {
    func refusals(after step: (inout TransactionMachine) -> Void) -> [String?] {
      var machine = TransactionMachine(TransactionModes(isReadOnly: true))
      step(&machine)
      #expect(refusal { try machine.setIsolation(.readUncommitted) } == nil)
      return [
        refusal { try machine.setIsolation(.serializable) }, refusal { try machine.setReadOnly(false) },
        refusal { try machine.setDeferrable(true) },
      ]
    }
    let afterBegin = refusals { $0.beginBlock() }
    let afterQuery = refusals { $0.beginStatement(isLast: false) }
    let inSavepoint = refusals { $0.setSavepoint(named: "a") }
    #expect(afterBegin == [nil, nil, nil])
    #expect(
      afterQuery == [
        "SET TRANSACTION ISOLATION LEVEL must be called before any query",
        "transaction read-write mode must be set before any query",
        "SET TRANSACTION [NOT] DEFERRABLE must be called before any query",
      ])
    #expect(
      inSavepoint == [
        "SET TRANSACTION ISOLATION LEVEL must not be called in a subtransaction",
        "cannot set transaction read-write mode inside a read-only transaction",
        "SET TRANSACTION [NOT] DEFERRABLE cannot be called within a subtransaction",
      ])
  }

  @Test func `READ ONLY ends with a named savepoint, but not with a hidden one`() throws {
    var machine = block()
    let (named, hidden) = (machine.setSavepoint(named: "a"), machine.setSavepoint())
    try machine.setReadOnly(true)
    machine.release(hidden)
    #expect(machine.modes.isReadOnly && !machine.cannotWrite)
    machine.release(named)
    #expect(!machine.modes.isReadOnly)
  }

  private func block(_ level: Isolation = .readCommitted) -> TransactionMachine {
    var machine = TransactionMachine(TransactionModes(level))
    machine.beginBlock()
    return machine
  }

  private func refusal(_ body: () throws -> Void) -> String? {
    do { try body() } catch { return (error as? SQLError)?.message ?? "\(error)" }
    return nil
  }

  private static func run(_ start: Session, _ chance: inout Chance) throws -> Session {
    var session = start
    for _ in 0..<Int.random(in: 1...16, using: &chance) {
      let shard = ShardID(rawValue: .random(in: 1...3, using: &chance))
      let place = session.savepoints.indices.randomElement(using: &chance)
      switch Int.random(in: 0..<10, using: &chance) {
      case 0, 1: session.machine.setSavepoint(named: "a")
      case 2: if let place { try session.rollBack(to: place) }
      case 3: if let place { session.release(place) }
      case 4: try session.lose(to: shard)
      case let number:
        session.send([.reads, .holds, .writes].randomElement(using: &chance)!, to: shard, isRefused: number == 5)
      }
    }
    return session
  }
}
