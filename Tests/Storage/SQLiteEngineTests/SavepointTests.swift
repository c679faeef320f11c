import EventLoop
import Metadata
import SQLTypes
import StorageEngine
import Testing

/// Savepoints, as every engine must handle them.
@LoopActor
struct SavepointTests {
  @Test func `What is undone to a savepoint is neither committed here nor logged for the followers`() async throws {
    let fixture = EngineFixture()
    try await fixture.open()
    try await fixture.createAccounts(1)
    let writer = try fixture.begin()
    try await fixture.write("INSERT INTO t1 (id, name) VALUES (1, 'one')", 1, in: writer)
    try fixture.engine.setSavepoint(1, in: writer)
    try await fixture.write("INSERT INTO t1 (id, name) VALUES (2, 'two')", 1, in: writer)
    try fixture.engine.setSavepoint(2, in: writer)
    try await fixture.write("UPDATE t1 SET name = name || '!'", 1, in: writer)
    try fixture.engine.rollback(writer, toSavepoint: 2)
    #expect(
      try await fixture.read("SELECT name FROM t1 ORDER BY id", [1], in: writer) == [[.text("one")], [.text("two")]])
    try fixture.engine.rollback(writer, toSavepoint: 1)
    // The rollback to the first savepoint has removed the second. A third one takes its place.
    try fixture.engine.setSavepoint(3, in: writer)
    try await fixture.write("INSERT INTO t1 (id, name) VALUES (3, 'three')", 1, in: writer)
    let changes = try await fixture.commit(writer)
    #expect(try await fixture.readAlone("SELECT id FROM t1 ORDER BY id", [1]) == [[.integer(1)], [.integer(3)]])

    let follower = EngineFixture()
    try await follower.open()
    try await follower.createAccounts(1)
    try await follower.engine.apply([.changes(changes, index: 2)])
    #expect(try await follower.readAlone("SELECT id FROM t1 ORDER BY id", [1]) == [[.integer(1)], [.integer(3)]])
    await follower.finish()
    await fixture.finish()
  }

  @Test func `A tablet that is first written after a savepoint is emptied by the way back to it`() async throws {
    let fixture = EngineFixture()
    try await fixture.open()
    try await fixture.createAccounts(1)
    try await fixture.createAccounts(2)
    let writer = try fixture.begin()
    try await fixture.write("INSERT INTO t1 (id, name) VALUES (1, 'one')", 1, in: writer)
    try fixture.engine.setSavepoint(1, in: writer)
    try await fixture.write("INSERT INTO t2 (id, name) VALUES (2, 'two')", 2, in: writer)
    try fixture.engine.rollback(writer, toSavepoint: 1)
    let changes = try await fixture.commit(writer)
    #expect(changes.map(\.tabletID) == [TabletID(rawValue: 1)])
    #expect(try await fixture.readAlone("SELECT id FROM t1", [1]) == [[.integer(1)]])
    #expect(try await fixture.readAlone("SELECT id FROM t2", [2]) == [])
    await fixture.finish()
  }

  @Test(
    "A request that is interrupted undoes itself, not what came before it, whether rows or the tablet are locked",
    arguments: [true, false])
  func interrupted(locksRows: Bool) async throws {
    let fixture = EngineFixture()
    try await fixture.open()
    try await fixture.createAccounts(1, uniqueName: false)
    let writer = try fixture.begin()
    try await fixture.write("INSERT INTO t1 (id, name) VALUES (1, 'one')", 1, in: writer, locksRows: locksRows)
    try fixture.engine.setSavepoint(1, in: writer)
    let endless = "WITH RECURSIVE c(n) AS (SELECT 1 UNION ALL SELECT n + 1 FROM c) SELECT count(*) FROM c"
    let running = Task {
      try await fixture.write("UPDATE t1 SET name = 'two', amount = (\(endless))", 1, in: writer, locksRows: locksRows)
    }
    try await loopSleep(milliseconds: 50)
    fixture.engine.interrupt(writer)
    let failure = await #expect(throws: EngineFailure.self) { try await running.value }
    #expect(failure?.error.sqlState == .queryCanceled)
    try fixture.engine.beginRequest(in: writer)
    try await fixture.write("INSERT INTO t1 (id, name) VALUES (2, 'two')", 1, in: writer, locksRows: locksRows)
    #expect(
      try await fixture.read("SELECT name FROM t1 ORDER BY id", [1], in: writer) == [[.text("one")], [.text("two")]])
    try fixture.engine.rollback(writer, toSavepoint: 1)
    try await fixture.commit(writer)
    #expect(try await fixture.readAlone("SELECT name FROM t1", [1]) == [[.text("one")]])
    await fixture.finish()
  }

  @Test("A request that waits for a lock ends when it is interrupted, and the transaction goes on")
  func interruptedWait() async throws {
    let fixture = EngineFixture()
    try await fixture.open()
    try await fixture.createAccounts(1, uniqueName: false)
    try await fixture.writeAlone("INSERT INTO t1 (id, name) VALUES (1, 'one'), (2, 'two')", 1)
    let (holder, writer) = (try fixture.begin(), try fixture.begin())
    try await fixture.write("UPDATE t1 SET name = 'I' WHERE id = 1", 1, in: holder, locksRows: true)
    let waiting = Task {
      try await fixture.write("UPDATE t1 SET name = 'eins' WHERE id = 1", 1, in: writer, locksRows: true)
    }
    while fixture.engine.locks[writer]?.wait == nil { try await loopSleep(milliseconds: 2) }
    fixture.engine.interrupt(writer)
    let failure = await #expect(throws: EngineFailure.self) { try await waiting.value }
    #expect(failure?.error.sqlState == .queryCanceled)
    try fixture.engine.beginRequest(in: writer)
    try await fixture.write("UPDATE t1 SET name = 'zwei' WHERE id = 2", 1, in: writer, locksRows: true)
    try await fixture.commit(writer)
    try await fixture.commit(holder)
    #expect(try await fixture.readAlone("SELECT name FROM t1 ORDER BY id", [1]) == [[.text("I")], [.text("zwei")]])
    await fixture.finish()
  }
}
