import EventLoop
import Metadata
import SQLTypes
import StorageEngine
import TabletSQL
import TestChance
import Testing

/// How a shard chooses among the texts of a fragment.
@Suite @LoopActor struct PathChoiceTests {
  private typealias Path = PathChoice.Path

  private static func counting(to rows: Int, _ columns: String) -> String {
    "WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < \(rows)) SELECT \(columns) FROM n"
  }

  /// The number of the path that the engine takes, from 1; 0 for the standard text.
  private func chosen(_ paths: [(test: String, probe: String)]) async throws -> Int64? {
    let fixture = EngineFixture()
    try await fixture.open()
    try await fixture.createAccounts(1)
    let numbered = paths.enumerated().map { Path(test: $1.test, probe: $1.probe, sql: "\($0 + 1)") }
    let sql = "SELECT " + PathChoice(standard: "0", paths: numbered).text
    // The second run is brief work at first.
    let (first, second) = (try await fixture.readAlone(sql, [1]), try await fixture.readAlone(sql, [1]))
    #expect(first == second)
    await fixture.finish()
    return first.first?.first?.integerValue
  }

  @Test func `The probe that costs least wins, however long the others are`() async throws {
    let endless = Self.counting(to: .max, "1")
    #expect(
      try await chosen([("", endless), ("", Self.counting(to: 3000, "4")), ("", Self.counting(to: 9000, "1"))]) == 3)
    #expect(try await chosen([("", endless), ("", "SELECT 5000")]) == 2)
  }

  @Test func `The first path wins unless another one saves much`() async throws {
    #expect(try await chosen([("", "SELECT 50"), ("", "SELECT 1")]) == 1)
    #expect(try await chosen([("", "SELECT 500"), ("", "SELECT 1")]) == 2)
  }

  @Test func `A path that stops early costs only its rows until then`() async throws {
    let (everyTenth, everyThousandth) = ("1, i % 10 = 0, 20", "1, i % 1000 = 0, 20")
    #expect(try await chosen([("", "SELECT 5000"), ("", Self.counting(to: .max, everyTenth))]) == 2)
    #expect(try await chosen([("", "SELECT 5000"), ("", Self.counting(to: .max, everyThousandth))]) == 1)
  }

  @Test func `A path is ruled out by its test, by a missing index and by an error`() async throws {
    #expect(try await chosen([("SELECT 1 WHERE 0", ""), ("SELECT 1", "")]) == 2)
    #expect(try await chosen([("SELECT 1 WHERE 0", "")]) == 0)
    #expect(try await chosen([("SELECT pg_int4_add(2147483647, 1)", "")]) == 0)
    #expect(try await chosen([("", "SELECT 1 FROM t1 INDEXED BY i7"), ("", "SELECT 5000")]) == 2)
    #expect(try await chosen([("", "SELECT pg_int4_add(2147483647, 1)"), ("", "SELECT 5000")]) == 2)
  }

  @Test func `A path is taken as soon as the tablet has its index`() async throws {
    let fixture = EngineFixture()
    try await fixture.open()
    try await fixture.createAccounts(1, uniqueName: false)
    let paths = [Path(test: "", probe: "SELECT 1 FROM t1 INDEXED BY i20002", sql: "1")]
    let choice = "SELECT " + PathChoice(standard: "0", paths: paths).text
    let optional = "SELECT 0 \(OptionalSQL.start) + 1 + (SELECT count(*) FROM t1 INDEXED BY i20002) \(OptionalSQL.end)"
    for sql in [choice, optional] { #expect(try await fixture.readAlone(sql, [1]) == [[.integer(0)]]) }
    fixture.index += 1
    let creation = TabletChange.createIndex(TabletID(rawValue: 1), EngineFixture.accounts, EngineFixture.uniqueName)
    try await fixture.engine.apply([.schema([creation], index: fixture.index)])
    for sql in [choice, optional] { #expect(try await fixture.readAlone(sql, [1]) == [[.integer(1)]]) }
    await fixture.finish()
  }

  @Test func `Each row of parameters gets its own path`() async throws {
    let fixture = EngineFixture()
    try await fixture.open()
    try await fixture.createAccounts(1)
    let amount = PathChoice(standard: "0", paths: [Path(test: "SELECT 1 WHERE ?1 % 2", probe: "", sql: "7")])
    let id = try fixture.begin()
    try await fixture.write(
      "INSERT INTO t1 SELECT ?1, ?1, \(amount.text)", 1, in: id, rows: [[.integer(1)], [.integer(2)], [.integer(3)]])
    let amounts = try await fixture.read("SELECT amount FROM t1 ORDER BY id", [1], in: id)
    #expect(amounts == [[.integer(7)], [.integer(0)], [.integer(7)]])
    await fixture.engine.rollback(id)
    await fixture.finish()
  }

  @Test func `Choices are read back as they were written, whatever their literals hold`() {
    var chance = Chance(seed: 1)
    let pieces = ["*", "/", "\\", "s", ";", "{", "}", "/*{*/", "/*}", "*/", "'", "\"", "é", OptionalSQL.start]
    func text() -> String {
      let mark: Unicode.Scalar = chance.flag() ? "'" : "\""
      return "a * " + chance.some(pieces, upTo: 6).joined().quoted(with: mark)
    }
    for _ in 0..<300 * Chance.factor {
      let choices = (0..<chance.pick(0...3)).map { _ in
        PathChoice(
          standard: text(), paths: (0..<chance.pick(0...3)).map { _ in Path(test: text(), probe: "", sql: text()) })
      }
      let texts = (0...choices.count).map { _ in text() }
      let found = PathChoice.split(zip(texts, choices.map(\.text) + [""]).map(+).joined())
      #expect(found.texts == texts && found.choices == choices)
    }
  }
}
