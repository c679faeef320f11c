import Coordination
import EventLoop
import Metadata
import SQLTypes
import StorageEngine
import Testing

/// Changes that do not fit into memory.
@LoopActor
struct LargeChangeTests {
  private static let insert =
    "INSERT INTO t1 (id, name, amount) WITH RECURSIVE s (n) AS (SELECT ?1 UNION ALL SELECT n + 1 FROM s WHERE n < ?2) "
    + "SELECT n, printf('%d %.1000c', n, 'x'), n FROM s"
  private static let sums = "SELECT count(*), sum(amount), sum(length(name)) FROM t1"

  @Test("Bytes on disk and in memory agree with an array, whatever is appended, cut and spilled", arguments: 1...4)
  func bytes(seed: UInt64) async throws {
    let fixture = EngineFixture()
    try await fixture.open()
    var state = seed
    func below(_ bound: Int) -> Int {
      state = state &* 6_364_136_223_846_793_005 &+ 1_442_695_040_888_963_407
      return Int(state >> 33) % bound
    }
    var (bytes, model) = (LargeBytes(), [UInt8]())
    for step in 0..<300 {
      let start = below(model.count + 1)
      let range = start..<(start + below(model.count - start + 1))
      #expect(try bytes[range].read() == Array(model[range]))
      switch below(8) {
      case 0: bytes = try bytes.spilled(to: fixture.engine.spill)
      case 1:
        bytes.truncate(to: range.upperBound)
        model.removeLast(model.count - range.upperBound)
      case 2 where model.count < 1 << 20:
        bytes.append(bytes[range])
        model += model[range]
      default:
        let more = [UInt8](repeating: UInt8(step % 256), count: step == 250 ? 3 << 20 : below(50))
        bytes.append(LargeBytes(more))
        model += more
      }
      #expect(bytes.count == model.count)
    }
    await fixture.finish()
  }

  @Test("Pieces of a changeset hold all its changes, also rows that are larger than a piece")
  func pieces() throws {
    let rows = [10, 3 << 20, 0, 700_000, 700_000, 5].map {
      [1] + RowCodec.encode([.blob(Array(repeating: 7, count: $0))])
    }
    let changes = ChangeFormat.header(columnCount: 1) + rows.joined()
    let pieces = try ChangeFormat.split(LargeBytes(changes)).map { try $0.read() }
    #expect(pieces.map(\.count) == [3_145_753, 1_400_021, 14])
    #expect(ChangeFormat.join(pieces) == changes)
    let damaged = Array(changes.dropLast())
    #expect(try ChangeFormat.join(ChangeFormat.split(LargeBytes(damaged)).map { try $0.read() }) == damaged)
  }

  @Test(
    "Spilled changes are locked, undone by a savepoint, hidden from a snapshot and applied", arguments: [true, false])
  func spilled(isKeyed: Bool) async throws {
    let (leader, follower) = (EngineFixture { $0.changeMemoryBytes = 200_000 }, EngineFixture())
    for fixture in [leader, follower] {
      try await fixture.open()
      try await fixture.createAccounts(1, keyed: isKeyed)
    }
    func insert(_ keys: ClosedRange<Int64>, in id: TransactionName) async throws {
      try await leader.write(
        Self.insert, 1, in: id, rows: [[.integer(keys.lowerBound), .integer(keys.upperBound)]], locksRows: true)
    }
    let (early, large, reader) = (
      try leader.begin(), try leader.begin(), try leader.begin(TransactionOptions(isRepeatableRead: true))
    )
    leader.engine.setSnapshot(.present, readsNewest: false, of: reader)
    // Without a key, the rows of the large transaction need other numbers than they get at first.
    try await insert(1...10, in: early)
    try await insert(11...3000, in: large)
    var log = [try await leader.commit(early)]
    for start in stride(from: Int64(3001), to: 4000, by: 100) { try await insert(start...start + 99, in: large) }
    try leader.engine.setSavepoint(1, in: large)
    try await leader.write("UPDATE t1 SET name = name || 'y', amount = 0", 1, in: large, locksRows: true)
    let other = try leader.begin(TransactionOptions(lockTimeoutMilliseconds: 20))
    let failure = await #expect(throws: EngineFailure.self) {
      try await leader.write("UPDATE t1 SET amount = 1 WHERE id = 10", 1, in: other, locksRows: true)
    }
    #expect(failure?.error.sqlState == .lockNotAvailable)
    await leader.engine.rollback(other)
    try leader.engine.rollback(large, toSavepoint: 1)
    let expected: [[StoredValue]] = [[.integer(4000), .integer(8_002_000), .integer(4_018_893)]]
    #expect(try await leader.read(Self.sums, [1], columns: 3, in: large) == expected)
    log.append(try await leader.commit(large))
    #expect(log[1][0].bytes.memoryBytes < 300_000)
    #expect(try await leader.read("SELECT count(*) FROM t1", [1], in: reader) == [[.integer(0)]])
    try await follower.engine.apply(log.enumerated().map { .changes($1, index: UInt64($0) + 2) })
    for fixture in [leader, follower] {
      #expect(try await fixture.readAlone(Self.sums, [1], columns: 3) == expected)
      await fixture.finish()
    }
  }

  @Test("Row locks on disk keep out the writers of these rows, and of no others")
  func spilledLocks() async throws {
    let fixture = EngineFixture { $0.changeMemoryBytes = 8000 }
    try await fixture.open()
    try await fixture.createAccounts(1)
    let first = try fixture.begin()
    try await fixture.write(Self.insert, 1, in: first, rows: [[.integer(1), .integer(6000)]], locksRows: true)
    _ = try await fixture.commit(first)
    let large = try fixture.begin()
    for range in ["id <= 3000", "id > 3000"] {
      try await fixture.write("UPDATE t1 SET amount = 0 WHERE id % 2 = 0 AND \(range)", 1, in: large, locksRows: true)
    }
    let other = try fixture.begin(TransactionOptions(lockTimeoutMilliseconds: 1))
    #expect(try await fixture.write("UPDATE t1 SET amount = 1 WHERE id % 2 = 1", 1, in: other, locksRows: true) == 3000)
    for id in stride(from: 2, through: 6000, by: 94) {
      let failure = await #expect(throws: EngineFailure.self) {
        try await fixture.write("UPDATE t1 SET amount = 1 WHERE id = \(id)", 1, in: other, locksRows: true)
      }
      #expect(failure?.error.sqlState == .lockNotAvailable)
    }
    await fixture.engine.rollback(large)
    #expect(try await fixture.write("UPDATE t1 SET amount = 1", 1, in: other, locksRows: true) == 6000)
    await fixture.engine.rollback(other)
    await fixture.finish()
  }

  @Test("A transaction whose snapshot is too old is rolled back with 72000")
  func oldSnapshot() async throws {
    let fixture = EngineFixture { $0.maximumSnapshotMilliseconds = 20 }
    try await fixture.open()
    try await fixture.createAccounts(1)
    let id = try fixture.begin(TransactionOptions(isRepeatableRead: true))
    _ = try? await fixture.read(Self.sums, [1], columns: 3, in: id)
    while await fixture.engine.statistics().openTransactions > 0 { try await loopSleep(milliseconds: 5) }
    let failure = await #expect(throws: EngineFailure.self) {
      try await fixture.read(Self.sums, [1], columns: 3, in: id)
    }
    #expect(failure?.error.sqlState.rawValue == "72000")
    await fixture.finish()
  }
}
