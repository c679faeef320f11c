import EventLoop
import Metadata
import SQLTypes
import SQLite
import SQLiteEngine
import StorageEngine
import Testing

/// Slow entries and those after them. Another connection that writes a tablet's file keeps the tablet busy.
@LoopActor
struct LaneTests {
  private static let insertMany = """
    WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 2000)
    INSERT INTO t1 (id, name) SELECT i, hex(zeroblob(50)) FROM n
    """

  /// A follower with three tablets, and the changes of a leader: many rows in tablet 1, then a row in each.
  private func prepared() async throws -> (follower: EngineFixture, many: [TabletChangeset], one: [[TabletChangeset]]) {
    let (leader, follower) = (EngineFixture(), EngineFixture())
    for fixture in [leader, follower] {
      try await fixture.open()
      for tablet in 1...3 as ClosedRange<UInt64> { try await fixture.createAccounts(tablet, uniqueName: false) }
    }
    let many = try await leader.writeAlone(Self.insertMany, 1)
    var one: [[TabletChangeset]] = []
    for tablet in 1...3 as ClosedRange<UInt64> {
      one.append(try await leader.writeAlone("INSERT INTO t\(tablet) (id, name) VALUES (0, 'x')", tablet))
    }
    await leader.finish()
    return (follower, many, one)
  }

  /// Blocks the engine's writes to a tablet's file.
  private func occupied(_ tablet: UInt64, of fixture: EngineFixture) throws -> SQLiteDatabase {
    let database = try SQLiteDatabase(.file("\(fixture.directory)/tablets/t\(tablet).sqlite"))
    try database.execute("BEGIN IMMEDIATE")
    return database
  }

  private func count(_ tablet: UInt64, of fixture: EngineFixture) async throws -> [[StoredValue]] {
    try await fixture.readAlone("SELECT count(*) FROM t\(tablet)", [tablet])
  }

  @Test(
    "While an entry of one tablet takes long, entries of others are applied, and its own come after it in their order")
  func beside() async throws {
    let (follower, many, one) = try await prepared()
    let other = try occupied(1, of: follower)
    let start = follower.index
    #expect(
      try await follower.engine.accept([.changes(many, index: start + 1), .changes(one[1], index: start + 2)])
        == [start + 1])
    #expect(try await follower.engine.accept([.changes(one[0], index: start + 3)]) == [start + 3])
    #expect(try await follower.engine.accept([.changes(one[2], index: start + 4)]) == [])
    #expect(try await count(1, of: follower) == [[.integer(0)]])
    #expect(try await count(2, of: follower) == [[.integer(1)]])
    #expect(try await count(3, of: follower) == [[.integer(1)]])
    #expect(!follower.engine.isSettled)
    try other.execute("ROLLBACK")
    try await follower.engine.settle(entry: start + 1)
    try await follower.engine.settle(nil)
    #expect(follower.engine.isSettled)
    #expect(try await count(1, of: follower) == [[.integer(2001)]])
    #expect(follower.engine.tablets[TabletID(rawValue: 1)]?.appliedIndex == start + 3)
    await follower.finish()
  }

  @Test("An index that is being made keeps nobody waiting, though every thread is at work")
  func index() async throws {
    let (follower, many, one) = try await prepared()
    let others = [try occupied(1, of: follower), try occupied(2, of: follower)]
    let start = follower.index
    let index = IndexDefinition(
      id: ObjectID(rawValue: 20005), schemaID: ObjectID(rawValue: 2200), name: "by_amount",
      tableID: ObjectID(rawValue: 20000), parts: [IndexDefinition.Part(column: 3)], isUnique: false, constraint: nil)
    let pending = try await follower.engine.accept([
      .changes(many, index: start + 1),
      .schema([.createIndex(TabletID(rawValue: 2), EngineFixture.accounts, index)], index: start + 2),
      .changes(one[2], index: start + 3),
    ])
    #expect(pending == [start + 1, start + 2])
    #expect(try await count(3, of: follower) == [[.integer(1)]])
    #expect(follower.engine.tablets[TabletID(rawValue: 2)]?.indexes == [])
    for other in others { try other.execute("ROLLBACK") }
    try await follower.engine.settle([TabletID(rawValue: 2)])
    #expect(follower.engine.tablets[TabletID(rawValue: 2)]?.indexes == [ObjectID(rawValue: 20005)])
    try await follower.engine.settle(nil)
    #expect(try await count(1, of: follower) == [[.integer(2000)]])
    await follower.finish()
  }

  @Test("A snapshot contains what came before it, though that is applied later, and nothing that came after it")
  func snapshot() async throws {
    let (follower, many, one) = try await prepared()
    let other = try occupied(1, of: follower)
    let start = follower.index
    let engine = follower.engine
    _ = try await engine.accept([.changes(many, index: start + 1), .changes(one[1], index: start + 2)])
    let path = "\(follower.directory)/snapshot"
    let fixed = Fixed()
    let writing = Task { @LoopActor in
      try await engine.writeSnapshot(
        to: path, index: start + 2, nodeState: [], isCompressed: true, onFixed: { fixed.isTrue = true })
    }
    while !fixed.isTrue { try await loopSleep(milliseconds: 1) }
    _ = try await engine.accept([.changes(one[0], index: start + 3), .changes(one[2], index: start + 4)])
    try other.execute("ROLLBACK")
    try await writing.value
    try await engine.settle(nil)
    #expect(try await count(1, of: follower) == [[.integer(2001)]])
    let restored = EngineFixture()
    try await restored.open()
    #expect(try await restored.engine.restoreSnapshot(from: path) == EngineState(index: start + 2, nodeState: []))
    #expect(try await count(1, of: restored) == [[.integer(2000)]])
    #expect(try await count(2, of: restored) == [[.integer(1)]])
    #expect(try await count(3, of: restored) == [[.integer(0)]])
    for fixture in [follower, restored] { await fixture.finish() }
  }
}

@LoopActor
private final class Fixed {
  var isTrue = false
}
