import Coordination
import EventLoop
import Metadata
import SQLTypes
import StorageEngine
import StorageModel
import Testing

/// Statements over several tablets, some of which their transaction has written.
@LoopActor
@Suite("Reading several tablets with one's own changes")
struct OwnChangesTests {
  /// Two tablets with a row each: (1, 'one') and (2, 'two').
  private func twoTablets() async throws -> EngineFixture {
    let fixture = EngineFixture()
    try await fixture.open()
    for tablet in 1...2 { try await fixture.createAccounts(UInt64(tablet), uniqueName: false) }
    try await fixture.writeAlone("INSERT INTO t1 (id, name) VALUES (1, 'one')", 1)
    try await fixture.writeAlone("INSERT INTO t2 (id, name) VALUES (2, 'two')", 2)
    return fixture
  }

  private static let union = "SELECT name FROM t1 UNION ALL SELECT name FROM t2 ORDER BY 1"

  private func names(_ fixture: EngineFixture, in id: TransactionName) async throws -> [String?] {
    try await fixture.read(Self.union, [1, 2], in: id).map { $0[0].textValue }
  }

  private func copy(
    _ condition: String, in id: TransactionName, _ fixture: EngineFixture
  ) async throws(EngineFailure) -> UInt64 {
    try await fixture.engine.execute(
      ShardFragment(
        .insert, tablets: [.init(id: TabletID(rawValue: 2), epoch: 1), .init(id: TabletID(rawValue: 1), epoch: 1)],
        sql: "INSERT INTO t2 (id, name) SELECT id + 10, name FROM t1 WHERE \(condition)",
        resultColumns: 0), in: id, session: EngineFixture.session, rows: { _ in true })
  }

  @Test("Changes of both are seen, whether rows or whole tablets are locked", arguments: [true, false])
  func both(locksRows: Bool) async throws {
    let fixture = try await twoTablets()
    let id = try fixture.begin()
    try await fixture.write("INSERT INTO t1 (id, name) VALUES (3, 'three')", 1, in: id, locksRows: locksRows)
    try await fixture.write("UPDATE t2 SET name = 'zwei' WHERE id = 2", 2, in: id, locksRows: locksRows)
    #expect(try await names(fixture, in: id) == ["one", "three", "zwei"])
    try fixture.engine.setSavepoint(1, in: id)
    try await fixture.write("DELETE FROM t1 WHERE id = 1", 1, in: id, locksRows: locksRows)
    #expect(try await names(fixture, in: id) == ["three", "zwei"])
    try fixture.engine.rollback(id, toSavepoint: 1)
    try await fixture.write("INSERT INTO t2 (id, name) VALUES (4, 'four')", 2, in: id, locksRows: locksRows)
    #expect(try await names(fixture, in: id) == ["four", "one", "three", "zwei"])
    try await fixture.commit(id)
    #expect(try await fixture.readAlone(Self.union, [1, 2]).count == 4)
    #expect(fixture.engine.locks == [:])
    await fixture.finish()
  }

  @Test("A write reads another tablet as its transaction has left it", arguments: [true, false])
  func writeFromWritten(locksRows: Bool) async throws {
    let fixture = try await twoTablets()
    let id = try fixture.begin()
    try await fixture.write("INSERT INTO t1 (id, name) VALUES (3, 'three')", 1, in: id, locksRows: locksRows)
    #expect(try await copy("id = 3", in: id, fixture) == 1)
    #expect(try await copy("id = 1", in: id, fixture) == 1)
    let failure = await #expect(throws: EngineFailure.self) { try await copy("id = 1", in: id, fixture) }
    #expect(failure?.constraint == .primaryKey(columns: ["id"]))
    #expect(try await names(fixture, in: id) == ["one", "one", "three", "three", "two"])
    try await fixture.commit(id)
    #expect(
      try await fixture.readAlone("SELECT id FROM t2 ORDER BY id", [2]) == [
        [.integer(2)], [.integer(11)], [.integer(13)],
      ])
    await fixture.finish()
  }

  @Test("Each statement sees what others have committed before it, also where an earlier one has read the same tablet")
  func othersStayCurrent() async throws {
    let fixture = try await twoTablets()
    let id = try fixture.begin()
    try await fixture.write("INSERT INTO t1 (id, name) VALUES (3, 'three')", 1, in: id)
    #expect(try await names(fixture, in: id) == ["one", "three", "two"])
    try await fixture.writeAlone("UPDATE t2 SET name = 'zwei'", 2)
    #expect(try await names(fixture, in: id) == ["one", "three", "zwei"])
    try await fixture.commit(id)
    await fixture.finish()
  }

  @Test("A repeatable read joins what it has written with what was there at its first statement")
  func repeatable() async throws {
    let fixture = try await twoTablets()
    let id = try fixture.begin(TransactionOptions(isRepeatableRead: true))
    try await fixture.write("INSERT INTO t1 (id, name) VALUES (3, 'three')", 1, in: id)
    #expect(try await names(fixture, in: id) == ["one", "three", "two"])
    try await fixture.writeAlone("UPDATE t2 SET name = 'zwei'", 2)
    #expect(try await names(fixture, in: id) == ["one", "three", "two"])
    try await fixture.commit(id)
    let late = try fixture.begin(TransactionOptions(isRepeatableRead: true))
    try await fixture.write("DELETE FROM t1 WHERE id = 3", 1, in: late)
    try await fixture.writeAlone("UPDATE t2 SET name = 'deux'", 2)
    #expect(try await names(fixture, in: late) == ["one", "zwei"])
    await fixture.engine.rollback(late)
    await fixture.finish()
  }
}
