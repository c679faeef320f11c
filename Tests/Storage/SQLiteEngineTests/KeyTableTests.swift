import EventLoop
import Metadata
import SQLTypes
import SQLiteEngine
import StorageEngine
import StorageModel
import StorageWire
import Testing

/// The key tables of GIN indexes follow the rows.
@LoopActor
struct KeyTableTests {
  private static let tablet = TabletID(rawValue: 1)
  private static let tags = IndexDefinition(
    id: ObjectID(rawValue: 20005), schemaID: ObjectID(rawValue: 2200), name: "accounts_tags",
    tableID: ObjectID(rawValue: 20000), parts: [IndexDefinition.Part(column: 3)], isUnique: false,
    options: IndexOptions(method: "gin"))

  private static var table: TableDefinition {
    var table = EngineFixture.accounts
    table.columns[2] = ColumnDefinition(name: "tags", type: .int4Array)
    table.checks = []
    return table
  }

  private static func fixture(_ indexes: [IndexDefinition]) async throws -> EngineFixture {
    let fixture = EngineFixture()
    try await fixture.open()
    fixture.index = 1
    try await fixture.engine.apply([.schema([.create(tablet, table, indexes: indexes, generation: 1)], index: 1)])
    return fixture
  }

  private static func write(_ sql: String, _ fixture: EngineFixture, definitionIndex: UInt64 = 0) async throws {
    let id = try fixture.begin()
    _ = try await fixture.engine.execute(
      ShardFragment(
        .init(ofWrite: sql), tablets: [.init(id: tablet, epoch: 1, definitionIndex: definitionIndex)], sql: sql,
        resultColumns: 0), in: id, session: EngineFixture.session, rows: { _ in true })
    try await fixture.commit(id)
  }

  private static func rows(_ fixture: EngineFixture, definitionIndex: UInt64 = 0) async throws -> [Int64] {
    let id = try fixture.begin()
    let sql = "SELECT p1 FROM k20005_1 ORDER BY k, p1"
    let rows = try await fixture.read(sql, [1], definitionIndex: definitionIndex, in: id)
    await fixture.engine.rollback(id)
    return rows.compactMap { $0[0].integerValue }
  }

  @Test(arguments: [true, false])
  func `They are filled, follow each change, and survive a renamed column`(_ keyed: Bool) async throws {
    let key = keyed ? [EngineFixture.primaryKey] : []
    let fixture = try await Self.fixture(key)
    // The keys of 1 and 22 are 3170737572 and 4270900468.
    try await Self.write("INSERT INTO t1 (id, name, tags) VALUES (1, 'a', '{1,22}'), (2, 'b', '{1}')", fixture)
    fixture.index += 1
    try await fixture.engine.apply([.schema([.createIndex(Self.tablet, Self.table, Self.tags)], index: fixture.index)])
    #expect(fixture.engine.tablets[Self.tablet]?.refusals == [:])
    #expect(try await Self.rows(fixture) == [1, 2, 1])
    try await Self.write("UPDATE t1 SET tags = '{22}' WHERE id = 2", fixture)
    #expect(try await Self.rows(fixture) == [1, 1, 2])
    let undone = try fixture.begin()
    try await fixture.write("DELETE FROM t1", 1, in: undone)
    await fixture.engine.rollback(undone)
    #expect(try await Self.rows(fixture) == [1, 1, 2])
    var table = Self.table
    table.definitionIndex = 50
    table.columns[2].name = "labels"
    fixture.index += 1
    try await fixture.engine.apply([
      .schema([.alter(Self.tablet, table, indexes: key + [Self.tags])], index: fixture.index)
    ])
    #expect(fixture.engine.tablets[Self.tablet]?.refusals == [:])
    try await Self.write("UPDATE t1 SET labels = NULL WHERE id = 1", fixture, definitionIndex: 50)
    #expect(try await Self.rows(fixture, definitionIndex: 50) == [2])
    fixture.index += 1
    try await fixture.engine.apply([.schema([.clear(Self.tablet, generation: 2)], index: fixture.index)])
    #expect(try await Self.rows(fixture, definitionIndex: 50) == [])
    await fixture.finish()
  }

  @Test func `A statement that was planned for an index runs without it`() async throws {
    let fixture = try await Self.fixture([EngineFixture.primaryKey])
    try await Self.write("INSERT INTO t1 (id, name) VALUES (1, 'a')", fixture)
    let sql = "SELECT id FROM t1 WHERE /*+*/id IN (SELECT p1 FROM k20005_1) AND /*-*/name = '/*+*/' OR name = 'a'"
    #expect(try await fixture.readAlone(sql, [1]) == [[.integer(1)]])
    let nested = "SELECT id FROM t1 WHERE /*+*/id IN (SELECT id FROM t1 /*+*/INDEXED BY i7/*-*/) AND /*-*/name = 'a'"
    #expect(try await fixture.readAlone(nested, [1]) == [[.integer(1)]])
    await fixture.finish()
  }
}
