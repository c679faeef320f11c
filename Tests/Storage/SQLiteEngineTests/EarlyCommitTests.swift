import Coordination
import EventLoop
import Metadata
import SQLTypes
import SQLiteEngine
import StorageEngine
import Testing

/// Commits that are shown before their entries come.
@LoopActor
struct EarlyCommitTests {
  private let fixture = EngineFixture()

  /// Prepares a statement, and shows it as decided by this record.
  private func show(_ sql: String, decision: UInt64) async throws -> (id: TransactionName, changes: [TabletChangeset]) {
    let id = try fixture.begin(TransactionOptions(lockTimeoutMilliseconds: 20))
    try await fixture.write(sql, 1, in: id, locksRows: true)
    var changes = try await fixture.engine.changes(of: id, isAlone: false)
    changes[0].timestamp = Timestamp(metadataIndex: decision)
    try #require(fixture.engine.mayShow(id, changes))
    fixture.engine.show(id, changes, preparedAt: fixture.index)
    return (id, changes)
  }

  private func amounts(at decision: UInt64? = nil) async throws -> [Int64?] {
    let id = try fixture.begin(TransactionOptions(isRepeatableRead: decision != nil))
    fixture.engine.setSnapshot(decision.map { .at(Timestamp(metadataIndex: $0)) }, readsNewest: false, of: id)
    let rows = try await fixture.read("SELECT amount FROM t1 ORDER BY id", [1], in: id)
    await fixture.engine.rollback(id)
    return rows.map { $0[0].integerValue }
  }

  @Test("Readers, writers and snapshots see the same before and after the entries", arguments: [false, true])
  func chain(losesLeadership: Bool) async throws {
    try await fixture.open()
    try await fixture.createAccounts(1)
    try await fixture.writeAlone("INSERT INTO t1 VALUES (1, 'one', 1)", 1)
    fixture.engine.keepHistory(from: .zero, forMilliseconds: 600_000)
    let older = try fixture.begin(TransactionOptions(isRepeatableRead: true))
    fixture.engine.setSnapshot(.at(Timestamp(metadataIndex: 4)), readsNewest: false, of: older)
    let shown = [
      try await show("UPDATE t1 SET amount = amount + 10", decision: 5),
      try await show("INSERT INTO t1 SELECT 2, 'two', amount * 2 FROM t1", decision: 6),
      try await show("UPDATE t1 SET amount = amount + 100", decision: 7),
    ]
    let conflict = await #expect(throws: EngineFailure.self) {
      try await fixture.write("UPDATE t1 SET amount = 0", 1, in: older, locksRows: true)
    }
    #expect(conflict?.error.sqlState == .serializationFailure)
    await fixture.engine.rollback(older)
    // Schema changes run on the file, so they must keep out.
    let engine = try #require(fixture.engine as? SQLiteEngine)
    for commit in shown { #expect(engine.lockMode(of: commit.id, on: TabletID(rawValue: 1)) == .shared) }
    if losesLeadership { await fixture.engine.rollbackAll() }
    for commit in shown.map(Optional.some) + [nil] {
      #expect(try await amounts() == [111, 122])
      #expect(try await [amounts(at: 4), amounts(at: 5), amounts(at: 6)] == [[1], [11], [11, 22]])
      guard let commit else { break }
      fixture.index += 1
      try await fixture.engine.apply([.commit(commit.id, commit.changes, index: fixture.index)])
    }
    #expect(fixture.engine.locks == [:])
    _ = try await fixture.reopenUnclosed()
    #expect(try await amounts() == [111, 122])
    await fixture.finish()
  }
}
