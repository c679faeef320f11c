import CSQLite
import EventLoop
import Metadata
import SQLTypes
import StorageEngine
import Testing

/// Indexes in the order of a language, which another version of ICU may have sorted.
@LoopActor
struct LanguageOrderTests {
  private static let swedish = TextCollation.all.first { $0.locale == "sv" } ?? .standard
  private static let inOrder =
    "SELECT name FROM t1 INDEXED BY i20002_sorted ORDER BY name COLLATE \(swedish.sqliteLanguageName)"

  private func fixture() async throws -> EngineFixture {
    let fixture = EngineFixture()
    try await fixture.open()
    var index = EngineFixture.uniqueName
    index.options.defaultCollation = Self.swedish
    let indexes = [EngineFixture.primaryKey, index]
    fixture.index = 1
    try await fixture.engine.apply([
      .schema([.create(TabletID(rawValue: 1), EngineFixture.accounts, indexes: indexes, generation: 1)], index: 1)
    ])
    try await fixture.writeAlone("INSERT INTO t1 (id, name) VALUES (1, 'ö'), (2, 'Z'), (3, 'a'), (4, 'B')", 1)
    return fixture
  }

  /// Leaves the file as a version would that sorts the language backwards by bytes.
  private func sortByAnotherVersion(_ path: String) {
    var database: OpaquePointer?
    #expect(sqlite3_open(path, &database) == SQLITE_OK)
    defer { sqlite3_close(database) }
    sqlite3_create_collation(database, Self.swedish.sqliteLanguageName, SQLITE_UTF8, nil) { _, m, left, n, right in
      let (left, right) = (
        UnsafeRawBufferPointer(start: left, count: Int(m)), UnsafeRawBufferPointer(start: right, count: Int(n))
      )
      return left.elementsEqual(right) ? 0 : left.lexicographicallyPrecedes(right) ? 1 : -1
    }
    #expect(sqlite3_exec(database, "REINDEX i20002_sorted; PRAGMA application_id = 1", nil, nil, nil) == SQLITE_OK)
  }

  @Test func `A start sorts again what another version has sorted`() async throws {
    let fixture = try await fixture()
    await fixture.closeAndRenew()
    sortByAnotherVersion("\(fixture.directory)/tablets/t1.sqlite")
    try await fixture.open()
    #expect(fixture.engine.tablets[TabletID(rawValue: 1)]?.hasOutdatedOrder == false)
    #expect(try await fixture.readAlone(Self.inOrder, [1]).map(\.[0].textValue) == ["a", "B", "Z", "ö"])
    try await fixture.writeAlone("UPDATE t1 SET name = 'å' WHERE id = 3", 1)
    #expect(try await fixture.readAlone(Self.inOrder, [1]).map(\.[0].textValue) == ["B", "Z", "å", "ö"])
    await #expect(throws: EngineFailure.self) {
      try await fixture.writeAlone("INSERT INTO t1 (id, name) VALUES (5, 'Z')", 1)
    }
    await fixture.finish()
  }
}
