import Coordination
import EventLoop
import Glibc
import Metadata
import SQLTypes
import SQLite
import SQLiteEngine
import StorageEngine
import Testing

/// Tablets that conflict with the log, differ from other replicas, or are lost.
@LoopActor
@Suite("Repair of tablets")
struct RepairTests {
  private let one = TabletID(rawValue: 1)
  private let two = TabletID(rawValue: 2)

  /// Tablet 1 has two rows, and tablet 2 none.
  private func replica() async throws -> EngineFixture {
    let fixture = EngineFixture()
    try await fixture.open()
    for tablet: UInt64 in [1, 2] { try await fixture.createAccounts(tablet) }
    try await fixture.writeAlone("INSERT INTO t1 VALUES (1, 'one', 10), (2, 'two', 20)", 1)
    return fixture
  }

  private func checksum(_ fixture: EngineFixture) async throws -> TabletChecksum { try await fixture.checksum(1) }

  /// Changes the file of tablet 1 while the engine is closed.
  private func byHand(_ fixture: EngineFixture, _ change: (String) throws -> Void) async throws -> EngineState {
    try await fixture.engine.checkpoint(at: fixture.index, nodeState: [])
    await fixture.closeAndRenew()
    try change("\(fixture.directory)/tablets/t1.sqlite")
    return try await fixture.open()
  }

  @Test("A change that conflicts sets its tablet aside; all other changes are applied")
  func conflicts() async throws {
    let (fixture, other) = (try await replica(), try await replica())
    try await fixture.writeAlone("UPDATE t1 SET name = 'same' WHERE id = 1", 1)
    let id = try other.begin()
    try await other.write("UPDATE t1 SET name = 'same' WHERE id = 2", 1, in: id)
    try await other.write("INSERT INTO t1 VALUES (3, 'three', 30)", 1, in: id)
    try await other.write("INSERT INTO t2 VALUES (4, 'four', 40)", 2, in: id)
    try await fixture.engine.apply([
      .changes(try await other.commit(id), index: 5),
      .changes([TabletChangeset(tabletID: one, bytes: [1, 3, 0, 1, 9])], index: 6),
    ])
    _ = try await fixture.reopenUnclosed()
    let refusal = await #expect(throws: EngineFailure.self) { try await fixture.readAlone("SELECT id FROM t1", [1]) }
    #expect(refusal?.error.sqlState == .dataCorrupted)
    #expect(try await fixture.readAlone("SELECT id FROM t2", [2]) == [[.integer(4)]])
    func row(_ id: Int64, _ amount: Int64) -> [UInt8] {
      RowCodec.encode([.text("id"), .integer(id), .text("name"), .text("same"), .text("amount"), .integer(amount)])
    }
    let conflicts = try await fixture.engine.conflicts(of: one, skipped: 0, limit: 10)
    #expect(
      conflicts.first
        == TabletConflict(
          index: 5, kind: .update, problem: "another row has the same name", row: row(2, 20), otherRow: row(1, 10)))
    #expect(conflicts.map(\.index) == [5, 6])

    try await fixture.engine.apply([.schema([.dropConflicts(one, count: 1)], index: 7)])
    #expect(fixture.engine.tablets[one]?.conflicts == 1)
    try await fixture.engine.apply([.schema([.dropConflicts(one, count: 1)], index: 8)])
    #expect(
      try await fixture.readAlone("SELECT name FROM t1 ORDER BY id", [1]) == [
        [.text("same")], [.text("two")], [.text("three")],
      ])
    for fixture in [fixture, other] { await fixture.finish() }
  }

  @Test("A checksum is that of the moment when the tablet was fixed")
  func moment() async throws {
    let (fixture, other) = (try await replica(), try await replica())
    let fixed = try await fixture.engine.fix([one, TabletID(rawValue: 9)])
    try await fixture.writeAlone("DELETE FROM t1", 1)
    #expect(try await fixed.checksum(of: one) == checksum(other))
    #expect(try await fixed.checksum(of: TabletID(rawValue: 9)) == .missing)
    await fixed.close()
    #expect(try await checksum(fixture) != checksum(other))
    for fixture in [fixture, other] { await fixture.finish() }
  }

  @Test(
    "A file that was changed by hand has another checksum, until it is replaced while entries go on",
    arguments: [
      "UPDATE t1 SET amount = 11 WHERE id = 1", "DELETE FROM t1 WHERE id = 2", "DROP INDEX i20002", "DROP TABLE t1",
      "PRAGMA writable_schema = ON; UPDATE sqlite_schema SET sql = replace(sql, 'name', 'amount') WHERE name = 'i20002'",
    ])
  func changedByHand(sql: String) async throws {
    let (fixture, other) = (try await replica(), try await replica())
    _ = try await byHand(fixture) { try SQLiteDatabase(.file($0)).execute(sql) }
    #expect(try await checksum(fixture) != checksum(other))
    try await fixture.engine.replace(one) { (take) async throws(SQLError) in
      do {
        for id in [3, 4] {
          // The snapshot contains the first of these entries, and not the second.
          if id == 4 {
            try await other.engine.readSnapshot(
              of: [one], index: other.index, nodeState: [], onFixed: {}, isNeeded: { _ in true }, into: take)
          }
          let changes = try await other.writeAlone("INSERT INTO t1 VALUES (\(id), 'new \(id)', 0)", 1)
          try await fixture.engine.accept([.changes(changes, index: other.index)])
        }
      } catch { throw SQLError(.internalError, "\(error)") }
    }
    try await fixture.engine.settle(nil)
    _ = try await fixture.reopenUnclosed()
    #expect(try await checksum(fixture) == checksum(other))
    #expect(try await fixture.readAlone("SELECT sum(id) FROM t1", [1]) == [[.integer(10)]])
    for fixture in [fixture, other] { await fixture.finish() }
  }

  @Test("If a tablet's file is gone or empty, the engine starts from the log's beginning", arguments: [true, false])
  func lostFile(isRemoved: Bool) async throws {
    let fixture = try await replica()
    fixture.index += 1
    try await fixture.engine.apply([.schema([.drop(two)], index: fixture.index)])
    #expect(try await byHand(fixture) { _ in }.index == 4)
    let state = try await byHand(fixture) { try isRemoved ? FileSystem.remove($0) : FileSystem.write($0, []) }
    #expect(state.index == 0)
    #expect(try await fixture.reopenUnclosed().index == 0)
    await fixture.finish()
  }

  @Test("A checkpoint leaves the process's lock on a tablet's file")
  func fileLock() async throws {
    let fixture = try await replica()
    try await fixture.engine.checkpoint(at: fixture.index, nodeState: [])
    let descriptor = open("\(fixture.directory)/tablets/t1.sqlite", O_RDONLY)
    var lock = flock(l_type: Int16(F_WRLCK), l_whence: Int16(SEEK_SET), l_start: 0, l_len: 0, l_pid: 0)
    // F_OFD_GETLK, which also sees the locks of this process.
    #expect(fcntl(descriptor, 36, &lock) == 0)
    #expect(lock.l_type == Int16(F_WRLCK))
    await fixture.finish()
    close(descriptor)
  }
}
