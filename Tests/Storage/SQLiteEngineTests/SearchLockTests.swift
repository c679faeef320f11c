import Coordination
import EventLoop
import Metadata
import SQLTypes
import StorageEngine
import StorageModel
import Testing

@LoopActor
@Suite("Writes that lock their search")
struct SearchLockTests {
  private let fixture = EngineFixture()

  private func start() async throws {
    try await fixture.open()
    try await fixture.createAccounts(1, uniqueName: false)
    try await fixture.writeAlone("INSERT INTO t1 (id, name, amount) VALUES (1, '', 0), (2, '', 1), (3, '', 7)", 1)
  }

  private func search(_ change: String, amount: Int, in id: TransactionName) async throws -> UInt64 {
    var fragment = ShardFragment(
      .change, tablets: [.init(id: TabletID(rawValue: 1), epoch: 1)], sql: "\(change) WHERE amount = \(amount)",
      locking: .rows, resultColumns: 0)
    fragment.locksSearch = true
    fragment.tablets[0].searchedColumns.insert(2)
    return try await fixture.engine.execute(fragment, in: id, session: EngineFixture.session) { _ in true }
  }

  private func searchAlone(_ change: String, amount: Int) async throws -> UInt64 {
    let id = try fixture.begin()
    let affected = try await search(change, amount: amount, in: id)
    try await fixture.commit(id)
    return affected
  }

  @Test(
    "A search that waits for a row lets others pass, and then finds the rows that they have made match",
    arguments: ["UPDATE t1 SET amount = 1", "DELETE FROM t1"])
  func waitingSearch(change: String) async throws {
    try await start()
    let (holder, waiter) = (try fixture.begin(), try fixture.begin())
    try await fixture.write("UPDATE t1 SET name = 'held' WHERE id = 1", 1, in: holder, locksRows: true)
    let waiting = Task { try await search(change, amount: 0, in: waiter) }
    while fixture.engine.locks[waiter]?.wait == nil { try await loopSleep(milliseconds: 1) }
    #expect(try await searchAlone("UPDATE t1 SET amount = 0", amount: 1) == 1)
    await fixture.engine.rollback(holder)
    #expect(try await waiting.value == 2)
    await fixture.finish()
  }

  @Test("Of two searches that make rows match for each other, one follows the other")
  func swap() async throws {
    try await start()
    let first = Task { try await searchAlone("UPDATE t1 SET amount = 1", amount: 0) }
    let second = Task { try await searchAlone("UPDATE t1 SET amount = 0", amount: 1) }
    #expect(try await [first.value, second.value].sorted() == [1, 2])
    await fixture.finish()
  }

  @Test("Searches wait behind an update that a younger search has overtaken")
  func overtakenUpdate() async throws {
    try await start()
    let (older, younger, updater) = (try fixture.begin(), try fixture.begin(), try fixture.begin())
    func awaitBlocker(_ id: TransactionName) async throws {
      while fixture.engine.locks[updater]?.wait?.blockers.contains(id) != true { try await loopSleep(milliseconds: 1) }
    }
    #expect(try await search("DELETE FROM t1", amount: 5, in: older) == 0)
    let update = Task {
      try await fixture.write("UPDATE t1 SET amount = 5 WHERE id = 1", 1, in: updater, locksRows: true)
    }
    try await awaitBlocker(older)
    #expect(try await search("DELETE FROM t1", amount: 5, in: younger) == 0)
    await fixture.engine.rollback(older)
    try await awaitBlocker(younger)
    let late = try fixture.begin(TransactionOptions(lockTimeoutMilliseconds: -1))
    let failure = await #expect(throws: EngineFailure.self) { try await search("DELETE FROM t1", amount: 5, in: late) }
    #expect(failure?.error.sqlState == .lockNotAvailable)
    #expect(try await searchAlone("DELETE FROM t1", amount: 7) == 1)
    #expect(try await search("UPDATE t1 SET name = 'x'", amount: 5, in: younger) == 0)
    await fixture.engine.rollback(younger)
    #expect(try await update.value == 1)
    await fixture.finish()
  }

  @Test("Only an update that makes a row match waits for a search")
  func laterWrites() async throws {
    try await start()
    #expect(try await search("UPDATE t1 SET name = random()", amount: 0, in: fixture.begin()) == 1)
    let other = try fixture.begin(TransactionOptions(lockTimeoutMilliseconds: -1))
    #expect(try await fixture.write("UPDATE t1 SET amount = 8 WHERE id = 3", 1, in: other, locksRows: true) == 1)
    let failure = await #expect(throws: EngineFailure.self) {
      try await fixture.write("UPDATE t1 SET amount = 0 WHERE id = 2", 1, in: other, locksRows: true)
    }
    #expect(failure?.error.sqlState == .lockNotAvailable)
    await fixture.finish()
  }
}
