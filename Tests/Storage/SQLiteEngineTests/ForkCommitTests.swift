import EventLoop
import Metadata
import SQLTypes
import SQLite
import StorageEngine
import Testing

/// Commits that append a fork's pages to the write-ahead log.
@LoopActor
struct ForkCommitTests {
  private func insert(_ ids: ClosedRange<Int>, bytes: Int, _ fixture: EngineFixture) async throws {
    try await fixture.writeAlone(
      "INSERT INTO t1 VALUES (?1, printf('%.\(bytes)c', 'x'), 0)", 1, rows: ids.map { [.integer(Int64($0))] })
  }

  /// Opens a copy of the files, so that SQLite checks the frames as it does after a crash.
  private func expectRecovery(rows: Int64, sum: Int64, _ fixture: EngineFixture) throws {
    let copy = "\(fixture.directory)/copy-\(fixture.index)"
    for suffix in ["", "-wal"] {
      try FileSystem.write(copy + suffix, FileSystem.read("\(fixture.directory)/tablets/t1.sqlite" + suffix))
    }
    let database = try SQLiteDatabase(.file(copy))
    #expect(try database.query("PRAGMA integrity_check") == [[.text("ok")]])
    #expect(try database.query("SELECT count(*), sum(amount) FROM t1") == [[.integer(rows), .integer(sum)]])
    #expect(try database.query("SELECT applied_index FROM _kunlog_tablet") == [[.integer(Int64(fixture.index))]])
  }

  @Test("SQLite recovers the frames, also over checkpoints, restarts and several regions of the log's index")
  func recovery() async throws {
    let fixture = EngineFixture()
    try await fixture.open()
    try await fixture.createAccounts(1, uniqueName: false)
    // Every entry has this row instead of its own, so only the forks can bring the right ones. It is too large to be applied on the loop.
    let other = try fixture.begin()
    try await fixture.write("INSERT INTO t1 VALUES (0, printf('%.5000c', 'x'), 1)", 1, in: other)
    let decoy = try await fixture.engine.changes(of: other)
    await fixture.engine.rollback(other)
    func commitFork(_ sql: String, _ ids: ClosedRange<Int64>) async throws {
      let id = try fixture.begin()
      try await fixture.write(sql, 1, in: id, rows: ids.map { [.integer($0)] })
      _ = try await fixture.engine.changes(of: id)
      fixture.index += 1
      try await fixture.engine.apply([.commit(id, decoy, index: fixture.index)])
    }
    try await commitFork("INSERT INTO t1 VALUES (?1, printf('%.100c', 'x'), 0)", 1...100)
    try expectRecovery(rows: 100, sum: 0, fixture)
    for _ in 0..<7 {
      for row: Int64 in 1...100 { try await commitFork("UPDATE t1 SET amount = amount + 1 WHERE id = ?1", row...row) }
    }
    try expectRecovery(rows: 100, sum: 700, fixture)
    try await commitFork("INSERT INTO t1 VALUES (?1, printf('%.90000c', 'x'), 0)", 101...300)
    try await commitFork("DELETE FROM t1 WHERE id = ?1", 111...300)
    try await commitFork("INSERT INTO t1 VALUES (?1, printf('%.9000c', 'x'), 0)", 111...115)
    try expectRecovery(rows: 115, sum: 700, fixture)
    await fixture.finish()
  }

  @Test(
    "Large commits keep a durable tablet's log out of its file, and older versions as they were",
    arguments: [1 << 20, 64 << 20])
  func logTail(memoryBytes: Int) async throws {
    var replicas: [EngineFixture] = []
    for _ in 0..<2 {
      let replica = try await EngineFixture.durable { $0.pageMemoryBytes = memoryBytes }
      try await replica.createAccounts(1, uniqueName: false)
      try await replica.checkpoint()
      replicas.append(replica)
    }
    let (leader, follower, tablet) = (replicas[0], replicas[1], TabletID(rawValue: 1))
    for (sql, rows) in [
      ("INSERT INTO t1 VALUES (?1, printf('%.90000c', 'x'), 0)", (1...150).map { [StoredValue.integer($0)] }),
      ("UPDATE t1 SET name = printf('%.100000c', 'y')", []),
    ] {
      let (before, older) = (try await follower.checksum(1), try await follower.engine.fix([tablet]))
      try await follower.engine.apply([.changes(try await leader.writeAlone(sql, 1, rows: rows), index: leader.index)])
      for replica in replicas { #expect(try FileSystem.size("\(replica.directory)/tablets/t1.sqlite-wal") == 0) }
      #expect(try await older.checksum(of: tablet) == before)
      await older.close()
      #expect(try await leader.checksum(1) == follower.checksum(1))
    }
    try await leader.checkpoint()
    await leader.closeAndRenew()
    try await leader.open()
    #expect(try await leader.readAlone("SELECT sum(length(name)) FROM t1", [1]) == [[.integer(15_000_000)]])
    for replica in replicas { await replica.finish() }
  }

  @Test("A busy log leaves its file alone until the next checkpoint, and older versions as they were")
  func busyLog() async throws {
    let fixture = try await EngineFixture.durable { _ in }
    try await fixture.createAccounts(1, uniqueName: false)
    try await insert(1...100, bytes: 40_000, fixture)
    try await fixture.checkpoint()
    let (tablet, path) = (TabletID(rawValue: 1), "\(fixture.directory)/tablets/t1.sqlite-wal")
    var (letter, keptFile) = (UInt8(ascii: "A"), 0)
    func fill(_ row: Int64) async throws {
      try await fixture.writeAlone(
        "UPDATE t1 SET name = printf('%.40000c', char(\(letter))), amount = amount + 1 WHERE id = ?1", 1,
        rows: [[.integer(row)]])
    }
    for _ in 1...4 {
      let (before, older) = (try await fixture.checksum(1), try await fixture.engine.fix([tablet]))
      for row: Int64 in 1...99 { try await fill(row) }
      let frames = try FileSystem.read(path).dropFirst(32)
      try await fill(100)
      if try FileSystem.read(path).dropFirst(32) == frames { keptFile += 1 }
      #expect(try await older.checksum(of: tablet) == before)
      await older.close()
      letter += 1
    }
    #expect(keptFile > 0)
    try await fixture.checkpoint()
    #expect(try FileSystem.size(path) == 0)
    await fixture.closeAndRenew()
    try await fixture.open()
    let rows = try await fixture.readAlone("SELECT sum(amount) || substr(min(name), 1, 1) FROM t1", [1])
    #expect(rows == [[.text("400D")]])
    await fixture.finish()
  }

  @Test("The logged rows are applied if another commit came first")
  func current() async throws {
    let fixture = EngineFixture()
    try await fixture.open()
    try await fixture.createAccounts(1, uniqueName: false)
    try await insert(1...2, bytes: 1, fixture)
    let (first, second) = (try fixture.begin(), try fixture.begin())
    try await fixture.write("UPDATE t1 SET amount = 1 WHERE id = 1", 1, in: first, locksRows: true)
    try await fixture.write("UPDATE t1 SET amount = 20 WHERE id = 2", 1, in: second, locksRows: true)
    var changes = try await fixture.engine.changes(of: first)
    // The entry has no rows, so only the fork can bring this update.
    changes[0].bytes.truncate(to: ChangeFormat.headerBytes)
    fixture.index += 1
    try await fixture.engine.apply([.commit(first, changes, index: fixture.index)])
    try await fixture.commit(second)
    try expectRecovery(rows: 2, sum: 21, fixture)
    await fixture.finish()
  }

  @Test("A fork in which changes were undone is not committed")
  func undone() async throws {
    let fixture = EngineFixture()
    try await fixture.open()
    try await fixture.createAccounts(1, uniqueName: false)
    let id = try fixture.begin()
    try await fixture.write("INSERT INTO t1 VALUES (1, printf('%.500c', 'x'), 0)", 1, in: id)
    try fixture.engine.setSavepoint(1, in: id)
    try await fixture.write("UPDATE t1 SET amount = 1", 1, in: id)
    try fixture.engine.rollback(id, toSavepoint: 1)
    try await fixture.write("UPDATE t1 SET amount = 2", 1, in: id)
    var changes = try await fixture.engine.changes(of: id)
    // The entry has no rows, so any row would come from the fork.
    changes[0].bytes.truncate(to: ChangeFormat.headerBytes)
    try await fixture.engine.apply([.commit(id, changes, index: fixture.index + 1)])
    #expect(try await fixture.readAlone("SELECT count(*) FROM t1", [1]) == [[.integer(0)]])
    await fixture.finish()
  }

  @Test("A short commit shows no part of a long one that follows it")
  func shortBeforeLong() async throws {
    let fixture = EngineFixture()
    try await fixture.open()
    for tablet: UInt64 in 1...2 { try await fixture.createAccounts(tablet, uniqueName: false) }
    try await insert(1...2, bytes: 1, fixture)
    let (short, long) = (try fixture.begin(), try fixture.begin())
    try await fixture.write("UPDATE t1 SET amount = 1 WHERE id = 1", 1, in: short, locksRows: true)
    try await fixture.write("UPDATE t1 SET amount = 20 WHERE id = 2", 1, in: long, locksRows: true)
    try await fixture.write("INSERT INTO t2 VALUES (1, printf('%.200000c', 'x'), 0)", 2, in: long)
    var entries: [EngineEntry] = []
    for id in [short, long] {
      fixture.index += 1
      entries.append(.commit(id, try await fixture.engine.changes(of: id), index: fixture.index))
    }
    if fixture.engine.applyAtOnce(entries[...]) == 0 { try await fixture.engine.apply([entries[0]]) }
    #expect(try await fixture.readAlone("SELECT sum(amount) FROM t1", [1]) == [[.integer(1)]])
    try await fixture.engine.apply([entries[1]])
    try expectRecovery(rows: 2, sum: 21, fixture)
    await fixture.finish()
  }
}
