import EventLoop
import Metadata
import SQLTypes
import StorageEngine
import StorageModel
import Testing

/// What the leader records leads a follower to the same rows.
@LoopActor
@Suite("Recording of row changes")
struct RecordingTests {
  private static let tablet = TabletID(rawValue: 1)

  /// A leader and a follower with one table.
  @LoopActor
  private struct Pair {
    let leader = EngineFixture()
    let follower = EngineFixture()

    init(_ table: TableDefinition, _ indexes: [IndexDefinition]) async throws {
      for fixture in [leader, follower] { try await fixture.open() }
      try await apply(.create(tablet, table, indexes: indexes, generation: 1))
    }

    func apply(_ change: TabletChange) async throws {
      leader.index += 1
      for fixture in [leader, follower] { try await fixture.engine.apply([.schema([change], index: leader.index)]) }
    }

    func write(_ sql: String, rows: [[StoredValue]] = []) async throws {
      let changes = try await leader.writeAlone(sql, 1, rows: rows)
      try await follower.engine.apply([.changes(changes, index: leader.index)])
    }

    func expect(_ sql: String, _ rows: [[StoredValue]], sourceLocation: SourceLocation = #_sourceLocation) async throws
    {
      for fixture in [leader, follower] {
        #expect(try await fixture.readAlone(sql, [1], columns: rows[0].count) == rows, sourceLocation: sourceLocation)
        await fixture.finish()
      }
    }
  }

  private static func table(_ columns: [ColumnDefinition]) -> TableDefinition {
    var table = EngineFixture.accounts
    (table.columns, table.checks) = (columns, [])
    return table
  }

  private static func key(_ column: Int) -> IndexDefinition {
    var key = EngineFixture.primaryKey
    key.parts = [IndexDefinition.Part(column: column)]
    return key
  }

  @Test("A column that was added with a default can be set to NULL in an older row", arguments: [true, false])
  func addedColumn(isKeyed: Bool) async throws {
    var table = Self.table([ColumnDefinition(name: "id", type: .int8)])
    let indexes = isKeyed ? [Self.key(1)] : []
    let pair = try await Pair(table, indexes)
    try await pair.write("INSERT INTO t1 (id) VALUES (1), (2)")
    table.columns.append(ColumnDefinition(name: "stock", type: .int4))
    table.columns[1].missingValue = .integer(5)
    try await pair.apply(.alter(Self.tablet, table, indexes: indexes))
    try await pair.write("UPDATE t1 SET stock = NULL WHERE id = 1")
    try await pair.expect("SELECT stock FROM t1 ORDER BY id", [[.null], [.integer(5)]])
  }

  @Test("A key above 2^53 behind a float column stays an integer")
  func keyBehindFloat() async throws {
    let columns = [ColumnDefinition(name: "weight", type: .float8), ColumnDefinition(name: "id", type: .int8)]
    let pair = try await Pair(Self.table(columns), [Self.key(2)])
    try await pair.write("INSERT INTO t1 VALUES (1, 9007199254740992), (2, 9007199254740993), (3, 9007199254740995)")
    try await pair.write("UPDATE t1 SET weight = 7 WHERE id = 9007199254740993")
    try await pair.write("DELETE FROM t1 WHERE weight = 3")
    try await pair.expect(
      "SELECT * FROM t1 ORDER BY id",
      [[.real(1), .integer(9_007_199_254_740_992)], [.real(7), .integer(9_007_199_254_740_993)]])
  }

  @Test("A row may have more values than a function of SQLite takes", arguments: [60, 120, 121, 400])
  func wideRows(count: Int) async throws {
    let pair = try await Pair(
      Self.table((1...count).map { ColumnDefinition(name: "c\($0)", type: .int8) }), [Self.key(1)])
    try await pair.write("INSERT INTO t1 (c1, c\(count)) VALUES (1, 10), (2, 20)")
    try await pair.write("UPDATE t1 SET c\(count) = c\(count) + 1")
    try await pair.write("DELETE FROM t1 WHERE c1 = 1")
    try await pair.expect("SELECT c1, c\(count) FROM t1", [[.integer(2), .integer(21)]])
  }

  @Test("The rows that REPLACE deletes are recorded")
  func replace() async throws {
    let pair = try await Pair(EngineFixture.accounts, [EngineFixture.primaryKey, EngineFixture.uniqueName])
    try await pair.write("INSERT INTO t1 VALUES (1, 'a', 1), (2, 'b', 2)")
    try await pair.write("REPLACE INTO t1 VALUES (1, 'b', 3)")
    try await pair.expect("SELECT * FROM t1", [[.integer(1), .text("b"), .integer(3)]])
  }

  /// With all four rows in one run of the statement, SQLite before 3.45.3 gives the second row the first one's text.
  @Test("An upsert that runs once per row keeps the long values of a row that it has just inserted")
  func longValuesInUpserts() async throws {
    let columns = [("amount", SQLType.int4), ("name", .text), ("body", .text)].map {
      ColumnDefinition(name: $0, type: $1)
    }
    let pair = try await Pair(Self.table(columns), [EngineFixture.uniqueName])
    try await pair.write(
      "INSERT INTO t1 (amount, name, body) VALUES (0, ?1, ?2) ON CONFLICT (name) DO UPDATE SET amount = amount + 1",
      rows: ["a", "a", "b", "b"].map { [.text($0), .text(String(repeating: $0, count: 36_760))] })
    try await pair.expect(
      "SELECT amount, trim(body, name) FROM t1 ORDER BY name", [[.integer(1), .text("")], [.integer(1), .text("")]])
  }
}
