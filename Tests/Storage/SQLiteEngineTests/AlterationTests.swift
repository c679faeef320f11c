import EventLoop
import Metadata
import SQLTypes
import SQLiteEngine
import StorageEngine
import StorageModel
import Testing

/// A tablet's table follows new definitions; its rows stay.
@LoopActor
struct AlterationTests {
  private static let tablet = TabletID(rawValue: 1)

  /// Three accounts, in a table with or without a primary key.
  private static func fixture(keyed: Bool) async throws -> EngineFixture {
    let fixture = EngineFixture()
    try await fixture.open()
    try await fixture.createAccounts(1, keyed: keyed)
    let id = try fixture.begin()
    try await fixture.write(
      "INSERT INTO t1 (id, name, amount) VALUES (?1, ?2, ?3)", 1, in: id,
      rows: [
        [.integer(2), .text("b"), .integer(20)], [.integer(1), .text("a"), .integer(10)],
        [.integer(3), .text("c"), .null],
      ])
    try await fixture.commit(id)
    return fixture
  }

  private static func alter(
    _ fixture: EngineFixture, _ table: TableDefinition, _ indexes: [IndexDefinition]
  ) async throws {
    fixture.index += 1
    try await fixture.engine.apply([.schema([.alter(tablet, table, indexes: indexes)], index: fixture.index)])
  }

  private static func rows(
    _ sql: String, _ columns: Int, _ definitionIndex: UInt64, _ fixture: EngineFixture
  ) async throws -> [[StoredValue]] {
    let id = try fixture.begin()
    let rows = try await fixture.read(sql, [1], columns: columns, definitionIndex: definitionIndex, in: id)
    await fixture.engine.rollback(id)
    return rows
  }

  @Test(arguments: [true, false])
  func `Columns come, go and get other names without a look at the rows`(_ keyed: Bool) async throws {
    let fixture = try await Self.fixture(keyed: keyed)
    var table = EngineFixture.accounts
    table.definitionIndex = 50
    table.columns.remove(at: 1)
    table.droppedAttributes = [2]
    table.columns[1].name = "balance"
    table.checks = []
    var added = ColumnDefinition(name: "name", type: .text, isNotNull: true)
    added.missingValue = .text("it's new")
    table.columns.append(added)
    try await Self.alter(fixture, table, keyed ? [EngineFixture.primaryKey] : [])
    #expect(fixture.engine.tablets[Self.tablet]?.refusals == [:])
    #expect(fixture.engine.tablets[Self.tablet]?.indexes == [])
    #expect(
      try await Self.rows("SELECT id, balance, name FROM t1 ORDER BY id", 3, 50, fixture) == [
        [.integer(1), .integer(10), .text("it's new")], [.integer(2), .integer(20), .text("it's new")],
        [.integer(3), .null, .text("it's new")],
      ])
    _ = try await fixture.reopenUnclosed()
    #expect(fixture.engine.tablets[Self.tablet]?.definitionIndex == 50)
    #expect(try await Self.rows("SELECT count(*) FROM t1 WHERE balance = 20", 1, 50, fixture) == [[.integer(1)]])
    await fixture.finish()
  }

  @Test func `A primary key comes and goes`() async throws {
    let fixture = try await Self.fixture(keyed: false)
    var table = EngineFixture.accounts
    table.definitionIndex = 50
    try await Self.alter(fixture, table, [EngineFixture.primaryKey, EngineFixture.uniqueName])
    #expect(fixture.engine.tablets[Self.tablet]?.refusals == [:])
    #expect(fixture.engine.tablets[Self.tablet]?.indexes == [EngineFixture.uniqueName.id])
    let names = "SELECT name FROM t1 ORDER BY id"
    #expect(try await Self.rows(names, 1, 50, fixture) == [[.text("a")], [.text("b")], [.text("c")]])
    table.definitionIndex = 60
    try await Self.alter(fixture, table, [])
    #expect(try await Self.rows("SELECT _kunlog_row_id, id FROM t1 ORDER BY 1", 2, 60, fixture).count == 3)
    await fixture.finish()
  }

  @Test func `Values are converted once for each change of type, in their order`() async throws {
    let fixture = try await Self.fixture(keyed: true)
    var table = EngineFixture.accounts
    table.checks = []
    table.columns[2].type = .text
    table.definitionIndex = 60
    table.conversions = [
      ColumnConversion(recordIndex: 50, attribute: 3, storageExpression: "_kunlog_column_3 + 1"),
      ColumnConversion(
        recordIndex: 60, attribute: 3, storageExpression: "_kunlog_column_2 || CAST(_kunlog_column_3 AS TEXT)"),
    ]
    try await Self.alter(fixture, table, [EngineFixture.primaryKey, EngineFixture.uniqueName])
    let amounts = "SELECT amount FROM t1 ORDER BY id"
    #expect(try await Self.rows(amounts, 1, 60, fixture) == [[.text("a11")], [.text("b21")], [.null]])
    table.definitionIndex = 70
    table.columns[2].name = "total"
    try await Self.alter(fixture, table, [EngineFixture.primaryKey, EngineFixture.uniqueName])
    #expect(
      try await Self.rows("SELECT total FROM t1 ORDER BY id", 1, 70, fixture) == [
        [.text("a11")], [.text("b21")], [.null],
      ])
    await fixture.finish()
  }

  @Test func `Rows that contradict a key leave the table as it was, and unusable until the key is gone`() async throws {
    let fixture = try await Self.fixture(keyed: false)
    let id = try fixture.begin()
    try await fixture.write("INSERT INTO t1 (id, name) VALUES (1, 'again')", 1, in: id)
    try await fixture.commit(id)
    var table = EngineFixture.accounts
    table.definitionIndex = 50
    try await Self.alter(fixture, table, [EngineFixture.primaryKey])
    #expect(fixture.engine.tablets[Self.tablet]?.refusals[.table] != nil)
    table.definitionIndex = 60
    try await Self.alter(fixture, table, [])
    #expect(fixture.engine.tablets[Self.tablet]?.refusals == [:])
    #expect(try await Self.rows("SELECT count(*) FROM t1", 1, 60, fixture) == [[.integer(4)]])
    await fixture.finish()
  }
}
