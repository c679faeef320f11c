import Coordination
import EventLoop
import Metadata
import SQLTypes
import StorageEngine
import StorageModel
import Testing

/// Statements that run as plain calls, and what is left when they have to wait.
@LoopActor
@Suite struct ShortStatementTests {
  private static let update = "UPDATE t1 SET amount = amount + ?1 WHERE id = ?2"
  private let fixture = EngineFixture()

  /// Two rows with the amount 0, and a connection that has prepared the update.
  private func prepare() async throws {
    try await fixture.open()
    try await fixture.createAccounts(1)
    try await fixture.writeAlone("INSERT INTO t1 VALUES (1, 'a', 0), (2, 'b', 0)", 1)
    try await fixture.writeAlone(Self.update, 1, rows: [[.integer(0), .integer(1)]])
  }

  private func startAdding(_ amount: Int64, to row: Int64, in id: TransactionName) throws -> FragmentProgress {
    var fragment = ShardFragment(
      .change, tablets: [.init(id: TabletID(rawValue: 1), epoch: 1)], sql: Self.update,
      parameters: RowCodec.encode([.integer(amount), .integer(row)]), parameterColumns: 2, locking: .rows)
    fragment.keyParameters = [2]
    return try fixture.engine.start(fragment, in: id, session: EngineFixture.session)
  }

  private func addsAtOnce(_ amount: Int64, to row: Int64, in id: TransactionName) -> Bool {
    if case .done = try? startAdding(amount, to: row, in: id) { true } else { false }
  }

  private func add(_ amount: Int64, to row: Int64, in id: TransactionName) async throws {
    try await startAdding(amount, to: row, in: id).finish { _ in true }
  }

  private func amounts() async throws -> [Int64?] {
    try await fixture.readAlone("SELECT amount FROM t1 ORDER BY id", [1]).map { $0[0].integerValue }
  }

  @Test func aFailedWriteLeavesTheEarlierOnes() async throws {
    try await prepare()
    let id = try fixture.begin()
    for _ in 0..<70 { #expect(addsAtOnce(1, to: 1, in: id)) }
    await #expect(throws: EngineFailure.self) { try await add(-71, to: 1, in: id) }
    for _ in 0..<3 { try await add(100, to: 1, in: id) }
    #expect(addsAtOnce(5, to: 2, in: id))
    #expect(try await fixture.read("SELECT sum(amount) FROM t1", [1], in: id) == [[.integer(375)]])
    try await add(1, to: 2, in: id)
    try await fixture.commit(id)
    #expect(try await amounts() == [370, 6])
    await fixture.finish()
  }

  @Test func aWriteByKeySeesCommitsThatItsForkLacks() async throws {
    try await prepare()
    let id = try fixture.begin()
    #expect(addsAtOnce(1, to: 1, in: id))
    for (row, sql) in [(2, "UPDATE t1 SET amount = 10 WHERE id = 2"), (3, "INSERT INTO t1 VALUES (3, 'c', 20)")] {
      let other = try fixture.begin()
      try await fixture.write(sql, 1, in: other, locksRows: true)
      try await fixture.commit(other)
      #expect(addsAtOnce(1, to: 1, in: id))
      try await add(1, to: Int64(row), in: id)
    }
    try await fixture.commit(id)
    #expect(try await amounts() == [3, 11, 21])
    await fixture.finish()
  }

  @Test func aWriteUnderASnapshotConflictsOnlyWithCommitsOfItsRow() async throws {
    try await prepare()
    var options = TransactionOptions()
    options.isRepeatableRead = true
    let (id, other) = (try fixture.begin(options), try fixture.begin())
    try await add(1, to: 1, in: id)
    try await add(10, to: 2, in: other)
    try await fixture.commit(other)
    #expect(addsAtOnce(1, to: 1, in: id))
    let failure = await #expect(throws: EngineFailure.self) { try await add(1, to: 2, in: id) }
    #expect(failure?.error.sqlState == .serializationFailure)
    await fixture.engine.rollback(id)
    #expect(try await amounts() == [0, 10])
    await fixture.finish()
  }

  @Test(arguments: [false, true]) func aWriteThatMeetsALockTakesEffectOnce(holderCommits: Bool) async throws {
    try await prepare()
    let (holder, id) = (try fixture.begin(), try fixture.begin())
    for _ in 0..<3 {
      #expect(addsAtOnce(10, to: 1, in: holder))
      #expect(addsAtOnce(1, to: 2, in: id))
    }
    #expect(!addsAtOnce(1, to: 1, in: id))
    // That one is dropped, and this one goes on after the holder has ended.
    let waiting = try startAdding(1, to: 1, in: id)
    if holderCommits { try await fixture.commit(holder) } else { await fixture.engine.rollback(holder) }
    #expect(try await waiting.finish { _ in true } == 1)
    try await add(1, to: 1, in: id)
    try await fixture.commit(id)
    #expect(try await amounts() == [holderCommits ? 32 : 2, 3])
    await fixture.finish()
  }
}
