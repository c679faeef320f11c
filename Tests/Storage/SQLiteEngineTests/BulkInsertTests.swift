import EventLoop
import Metadata
import SQLTypes
import StorageEngine
import Testing

/// Many rows go into a tablet by the dozen, with the results of single runs.
@LoopActor
struct BulkInsertTests {
  private static let insert = #"INSERT INTO "t1" ("id", "name", "amount") VALUES (?1, ?2, ?3)"#
  private let rows: [[StoredValue]] = (0..<200).map {
    [.integer($0), .text("name \($0)"), $0 % 3 == 0 ? .null : .integer($0)]
  }

  private func engine() async throws -> EngineFixture {
    let fixture = EngineFixture()
    try await fixture.open()
    try await fixture.createAccounts(1)
    return fixture
  }

  @Test("A violation names its row, and undoes all", arguments: [0, 31, 32, 100, 199])
  func violation(row: Int) async throws {
    let fixture = try await engine()
    let id = try fixture.begin()
    var wrong = rows
    wrong[row][2] = .integer(-1)
    let failure = await #expect(throws: EngineFailure.self) {
      try await fixture.write(Self.insert, 1, in: id, rows: wrong, locksRows: true)
    }
    #expect(failure?.parameterRow == row && failure?.error.sqlState == .checkViolation)
    #expect(try await fixture.write(Self.insert, 1, in: id, rows: rows, locksRows: true) == 200)
    try await fixture.commit(id)
    #expect(try await fixture.readAlone("SELECT * FROM t1 ORDER BY id", [1], columns: 3) == rows)
    await fixture.finish()
  }

  @Test("A violation after SQLite has written pages leaves the earlier loads", arguments: [1 << 20, 64 << 20])
  func lateViolation(memoryBytes: Int) async throws {
    let fixture = try await EngineFixture.durable { $0.pageMemoryBytes = memoryBytes }
    let follower = try await EngineFixture.durable()
    for engine in [fixture, follower] { try await engine.createAccounts(1) }
    let (id, padding) = (try fixture.begin(), String(repeating: "x", count: 30_000))
    try await fixture.write(Self.insert, 1, in: id, rows: rows, locksRows: true)
    var large: [[StoredValue]] = (0..<200).map { [.integer(-1 - $0), .text("name \($0) \(padding)"), .null] }
    await #expect(throws: EngineFailure.self) {
      try await fixture.write(Self.insert, 1, in: id, rows: large + [rows[7]], locksRows: true)
    }
    large.removeFirst(100)
    #expect(try await fixture.write(Self.insert, 1, in: id, rows: large, locksRows: true) == 100)
    try await follower.engine.apply([.changes(try await fixture.commit(id), index: fixture.index)])
    #expect(try await fixture.readAlone("SELECT count(*) FROM t1", [1]) == [[.integer(300)]])
    #expect(try await fixture.checksum(1) == follower.checksum(1))
    for engine in [fixture, follower] { await engine.finish() }
  }

  @Test(
    "A load logs what the recorder would, also for values that SQLite converts", arguments: [true, false],
    [StoredValue.integer(7), .text("7"), .real(7), .blob([7])])
  func changes(isKeyed: Bool, amount: StoredValue) async throws {
    var (rows, logged) = (rows, [LargeBytes]())
    rows[150][2] = amount
    for sql in [Self.insert, "INSERT INTO t1 (id, name, amount) SELECT ?1, ?2, ?3"] {
      let fixture = EngineFixture()
      try await fixture.open()
      try await fixture.createAccounts(1, keyed: isKeyed)
      let id = try fixture.begin()
      for half in [rows[..<100], rows[100...]] {
        try await fixture.write(sql, 1, in: id, rows: Array(half), locksRows: true)
      }
      logged += try await fixture.commit(id).map(\.bytes)
      await fixture.finish()
    }
    #expect(logged.count == 2 && logged.first == logged.last)
  }

  @Test("Loaded rows and their unique values are locked", arguments: ["(100, 'other', 0)", "(-1, 'name 100', 0)"])
  func locks(row: String) async throws {
    let fixture = try await engine()
    try await fixture.write(Self.insert, 1, in: fixture.begin(), rows: rows, locksRows: true)
    let other = try fixture.begin(TransactionOptions(lockTimeoutMilliseconds: 1))
    let failure = await #expect(throws: EngineFailure.self) {
      try await fixture.write("INSERT INTO t1 VALUES \(row)", 1, in: other, locksRows: true)
    }
    #expect(failure?.error.sqlState == .lockNotAvailable)
    await fixture.finish()
  }

  @Test("Of logged inserts, only the one that conflicts is set aside")
  func conflict() async throws {
    let (leader, follower) = (try await engine(), try await engine())
    try await follower.writeAlone("INSERT INTO t1 VALUES (-1, 'name 100', 0)", 1)
    try await follower.engine.apply([.changes(try await leader.writeAlone(Self.insert, 1, rows: rows), index: 3)])
    #expect(follower.engine.tablets[TabletID(rawValue: 1)]?.conflicts == 1)
    try await follower.engine.apply([.schema([.dropConflicts(TabletID(rawValue: 1), count: 1)], index: 4)])
    let found = try await follower.readAlone("SELECT * FROM t1 WHERE id >= 0 ORDER BY id", [1], columns: 3)
    #expect(found == rows.filter { $0[0] != .integer(100) })
    for fixture in [leader, follower] { await fixture.finish() }
  }
}
