import EventLoop
import Metadata
import SQLTypes
import SQLiteEngine
import StorageEngine
import StorageModel
import StorageWire
import Testing

/// Tablets know the definition of their table, and fragments name the one they were planned for.
@LoopActor
struct DefinitionTests {
  private static let tablet = TabletID(rawValue: 1)

  private func altered(_ definitionIndex: UInt64) async throws -> EngineFixture {
    let fixture = EngineFixture()
    try await fixture.open()
    var table = EngineFixture.accounts
    table.definitionIndex = definitionIndex
    fixture.index += 1
    try await fixture.engine.apply([
      .schema(
        [.create(Self.tablet, table, indexes: [EngineFixture.primaryKey], generation: 1)], index: fixture.index)
    ])
    return fixture
  }

  private func run(
    _ sql: String, _ definitionIndex: UInt64, _ fixture: EngineFixture, locking: WriteLocking = .tablet
  ) async throws(EngineFailure) -> UInt64 {
    let id = fixture.newID()
    do throws(SQLError) { try fixture.engine.begin(id, options: TransactionOptions()) } catch {
      throw EngineFailure(error: error)
    }
    let result: Result<UInt64, EngineFailure>
    do throws(EngineFailure) {
      result = .success(
        try await fixture.engine.execute(
          ShardFragment(
            .init(ofWrite: sql), tablets: [.init(id: Self.tablet, epoch: 1, definitionIndex: definitionIndex)],
            sql: sql,
            locking: locking), in: id, session: EngineFixture.session, rows: { _ in true }))
    } catch {
      result = .failure(error)
    }
    await fixture.engine.rollback(id)
    return try result.get()
  }

  @Test func `A tablet knows the definition of its table, also after a restart`() async throws {
    let fixture = try await altered(42)
    #expect(fixture.engine.tablets[Self.tablet]?.definitionIndex == 42)
    _ = try await fixture.reopenUnclosed()
    #expect(fixture.engine.tablets[Self.tablet]?.definitionIndex == 42)
    await fixture.finish()
  }

  @Test func `A file that does not know its definition has the first one, until it gets another`() async throws {
    let fixture = try await altered(0)
    let path = "\(fixture.directory)/tablets/t1.sqlite"
    let connection = try TabletConnection(path: path, tablet: Self.tablet, purpose: .applier)
    try connection.run("ALTER TABLE _kunlog_tablet DROP COLUMN definition_index")
    _ = try await fixture.reopenUnclosed()
    #expect(fixture.engine.tablets[Self.tablet]?.definitionIndex == 0)
    try connection.setDefinitionIndex(43)
    connection.close()
    _ = try await fixture.reopenUnclosed()
    #expect(fixture.engine.tablets[Self.tablet]?.definitionIndex == 43)
    await fixture.finish()
  }

  @Test(arguments: [WriteLocking.tablet, .rows])
  func `A fragment that was planned for another definition is refused`(_ locking: WriteLocking) async throws {
    let fixture = try await altered(42)
    let sql = "INSERT INTO t1 (id, name) VALUES (1, 'one')"
    for planned in [0, 41, 43] as [UInt64] {
      let failure = await #expect(throws: EngineFailure.self) { try await run(sql, planned, fixture, locking: locking) }
      #expect(failure?.error == .redefined(Self.tablet))
    }
    #expect(try await run(sql, 42, fixture, locking: locking) == 1)
    await fixture.finish()
  }
}
