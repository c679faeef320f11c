import Coordination
import EventLoop
import Metadata
import SQLTypes
import StorageEngine
import StorageModel
import Testing

/// Transactions that lock rows instead of tablets.
@LoopActor
@Suite("Row locks")
struct RowLockTests {
  /// An engine with a tablet of three rows with amount 0. Nothing but the primary key is unique.
  private func engineWithRows(uniqueName: Bool = false) async throws -> EngineFixture {
    let fixture = EngineFixture()
    try await fixture.open()
    try await fixture.createAccounts(1, uniqueName: uniqueName)
    try await fixture.writeAlone(
      "INSERT INTO t1 (id, name, amount) VALUES (1, 'one', 0), (2, 'two', 0), (3, 'three', 0)", 1)
    return fixture
  }

  @discardableResult
  private func add(
    _ amount: Int, to row: Int, in id: TransactionName, _ fixture: EngineFixture
  ) async throws(EngineFailure) -> UInt64 {
    try await fixture.write("UPDATE t1 SET amount = amount + \(amount) WHERE id = \(row)", 1, in: id, locksRows: true)
  }

  /// Returns once the transactions wait for a lock.
  private func untilWaiting(_ fixture: EngineFixture, _ ids: TransactionName...) async throws {
    for _ in 0..<12_000 {
      if ids.allSatisfy({ fixture.engine.locks[$0]?.wait != nil }) { return }
      try await loopSleep(milliseconds: 5)
    }
    Issue.record("nobody waits")
  }

  private func amounts(_ fixture: EngineFixture) async throws -> [Int64?] {
    try await fixture.readAlone("SELECT amount FROM t1 ORDER BY id", [1]).map { $0[0].integerValue }
  }

  @Test(
    "Rows that enter a partial unique index with one value wait for each other",
    arguments: [nil, IndexExpression(expression: "lower(name)", storageExpression: "lower(\"name\")", type: .text)])
  func partialIndex(expression: IndexExpression?) async throws {
    let fixture = try await engineWithRows()
    try await fixture.writeAlone("UPDATE t1 SET name = 'same'", 1)
    var index = EngineFixture.uniqueName
    index.options.condition = IndexExpression(expression: "amount > 0", storageExpression: "\"amount\" > 0")
    if let expression { (index.parts[0].column, index.parts[0].expression) = (0, expression) }
    fixture.index += 1
    try await fixture.engine.apply([
      .schema([.createIndex(TabletID(rawValue: 1), EngineFixture.accounts, index)], index: fixture.index)
    ])
    let (first, second) = (try fixture.begin(), try fixture.begin())
    try await add(1, to: 1, in: first, fixture)
    let waiting = Task { try await add(1, to: 2, in: second, fixture) }
    try await untilWaiting(fixture, second)
    try await fixture.commit(first)
    let failure = await #expect(throws: EngineFailure.self) { try await waiting.value }
    #expect(failure?.error.sqlState == .uniqueViolation)
    await fixture.engine.rollback(second)
    #expect(try await amounts(fixture) == [1, 0, 0])
    await fixture.finish()
  }

  @Test("Transactions that change different rows go on side by side, and followers get both")
  func sideBySide() async throws {
    let fixture = try await engineWithRows()
    let (first, second) = (try fixture.begin(), try fixture.begin())
    try await add(1, to: 1, in: first, fixture)
    try await add(2, to: 2, in: second, fixture)
    try await add(3, to: 3, in: first, fixture)
    #expect(try await amounts(fixture) == [0, 0, 0])
    #expect(
      try await fixture.read("SELECT amount FROM t1 ORDER BY id", [1], in: first) == [
        [.integer(1)], [.integer(0)], [.integer(3)],
      ])
    let changes = [try await fixture.commit(second), try await fixture.commit(first)]
    #expect(try await amounts(fixture) == [1, 2, 3])

    let follower = EngineFixture()
    try await follower.open()
    try await follower.createAccounts(1, uniqueName: false)
    try await follower.writeAlone(
      "INSERT INTO t1 (id, name, amount) VALUES (1, 'one', 0), (2, 'two', 0), (3, 'three', 0)", 1)
    try await follower.engine.apply([.changes(changes[0], index: 3), .changes(changes[1], index: 4)])
    #expect(try await amounts(follower) == [1, 2, 3])
    await follower.finish()
    await fixture.finish()
  }

  @Test("The second writer of a row waits, and changes what the first has left; after a rollback, what was there")
  func waits() async throws {
    let fixture = try await engineWithRows()
    let first = try fixture.begin()
    try await add(5, to: 1, in: first, fixture)
    let second = try fixture.begin()
    let waiting = Task { try await add(10, to: 1, in: second, fixture) }
    try await untilWaiting(fixture, second)
    #expect(fixture.engine.locks[second]?.wait?.blockers == [first])
    try await fixture.commit(first)
    #expect(try await waiting.value == 1)
    let third = try fixture.begin()
    let waitingToo = Task { try await add(100, to: 1, in: third, fixture) }
    try await untilWaiting(fixture, third)
    await fixture.engine.rollback(second)
    #expect(try await waitingToo.value == 1)
    try await fixture.commit(third)
    #expect(try await amounts(fixture) == [105, 0, 0])
    #expect(fixture.engine.locks == [:])
    await fixture.finish()
  }

  @Test("A row that no longer fits the condition when its turn has come is left alone")
  func conditionAgain() async throws {
    let fixture = try await engineWithRows()
    let first = try fixture.begin()
    try await add(5, to: 1, in: first, fixture)
    let second = try fixture.begin()
    let waiting = Task {
      try await fixture.write("UPDATE t1 SET amount = 9 WHERE amount = 0 AND id = 1", 1, in: second, locksRows: true)
    }
    try await untilWaiting(fixture, second)
    try await fixture.commit(first)
    #expect(try await waiting.value == 0)
    #expect(try await fixture.engine.changes(of: second) == [])
    await fixture.engine.rollback(second)
    #expect(try await amounts(fixture) == [5, 0, 0])
    await fixture.finish()
  }

  @Test("No change is lost among many transactions that add to few rows")
  func many() async throws {
    let fixture = try await engineWithRows()
    let tasks = (0..<12).map { number in
      Task {
        for step in 0..<20 {
          let id = try fixture.begin()
          // Always the lower row first.
          try await add(1, to: 1 + (number + step) % 2, in: id, fixture)
          try await add(1, to: 3, in: id, fixture)
          if step % 7 == 6 { await fixture.engine.rollback(id) } else { try await fixture.commit(id) }
        }
      }
    }
    for task in tasks { try await task.value }
    // Of each 20, two are rolled back.
    let found = try await amounts(fixture).compactMap { $0 }
    #expect(found[0] + found[1] == 12 * 18)
    #expect(found[2] == 12 * 18)
    await fixture.finish()
  }

  @Test("A key that another transaction has put or taken away is waited for")
  func keys() async throws {
    let fixture = try await engineWithRows()
    let first = try fixture.begin()
    try await fixture.write("INSERT INTO t1 (id, name) VALUES (4, 'four')", 1, in: first, locksRows: true)
    try await fixture.write("DELETE FROM t1 WHERE id = 1", 1, in: first, locksRows: true)
    let (second, third) = (try fixture.begin(), try fixture.begin())
    let putting = Task {
      try await fixture.write("INSERT INTO t1 (id, name) VALUES (4, 'IV')", 1, in: second, locksRows: true)
    }
    let replacing = Task {
      try await fixture.write("INSERT INTO t1 (id, name, amount) VALUES (1, 'I', 7)", 1, in: third, locksRows: true)
    }
    try await untilWaiting(fixture, second, third)
    try await fixture.commit(first)
    let failure = await #expect(throws: EngineFailure.self) { try await putting.value }
    #expect(failure?.constraint == .primaryKey(columns: ["id"]))
    #expect(failure?.failingRow == [.integer(4), .text("IV"), .null])
    #expect(try await replacing.value == 1)
    try await fixture.commit(third)
    await fixture.engine.rollback(second)
    #expect(try await amounts(fixture) == [7, 0, 0, nil])
    // If nobody has locked the key, the error comes at once.
    let fourth = try fixture.begin()
    await #expect(throws: EngineFailure.self) {
      try await fixture.write("INSERT INTO t1 (id, name) VALUES (2, 'II')", 1, in: fourth, locksRows: true)
    }
    await fixture.engine.rollback(fourth)
    await fixture.finish()
  }

  @Test("A change of the key locks the row under both")
  func keyChange() async throws {
    let fixture = try await engineWithRows()
    let first = try fixture.begin()
    try await fixture.write("UPDATE t1 SET id = 9 WHERE id = 1", 1, in: first, locksRows: true)
    for sql in ["UPDATE t1 SET amount = 1 WHERE id = 1", "INSERT INTO t1 (id, name) VALUES (9, 'nine')"] {
      let other = try fixture.begin(TransactionOptions(lockTimeoutMilliseconds: 20))
      let failure = await #expect(throws: EngineFailure.self) {
        try await fixture.write(sql, 1, in: other, locksRows: true)
      }
      #expect(failure?.error.sqlState == .lockNotAvailable)
      await fixture.engine.rollback(other)
    }
    try await fixture.commit(first)
    #expect(
      try await fixture.readAlone("SELECT id FROM t1 ORDER BY id", [1]) == [
        [.integer(2)], [.integer(3)], [.integer(9)],
      ])
    await fixture.finish()
  }

  @Test("A wait with a short timeout ends when the row's holder asks for the whole tablet")
  func yieldingWait() async throws {
    let fixture = try await engineWithRows()
    let (holder, builder) = (try fixture.begin(), try fixture.begin(TransactionOptions(lockTimeoutMilliseconds: 100)))
    try await add(1, to: 1, in: holder, fixture)
    let waiting = Task {
      let failure = await #expect(throws: EngineFailure.self) { try await add(1, to: 1, in: builder, fixture) }
      await fixture.engine.rollback(builder)
      return failure?.error.sqlState
    }
    // On a busy machine the wait may pass unseen.
    for _ in 0..<1000 where fixture.engine.locks[builder]?.wait == nil { try await loopSleep(milliseconds: 1) }
    #expect(try await fixture.write("UPDATE t1 SET amount = 2", 1, in: holder) == 3)
    #expect(await waiting.value == .lockNotAvailable)
    await fixture.engine.rollback(holder)
    await fixture.finish()
  }

  @Test("A first write of several rows gives way instead of failing with 40P01")
  func givesWay() async throws {
    let fixture = try await engineWithRows()
    let (holder, wide, other) = (try fixture.begin(), try fixture.begin(), try fixture.begin())
    try await add(1, to: 2, in: holder, fixture)
    let all = Task { try await fixture.write("UPDATE t1 SET amount = amount + 10", 1, in: wide, locksRows: true) }
    try await untilWaiting(fixture, wide)
    try await add(100, to: 1, in: other, fixture)
    let behind = Task { try await add(100, to: 2, in: other, fixture) }
    try await untilWaiting(fixture, other)
    try await fixture.commit(holder)
    #expect(try await behind.value == 1)
    try await fixture.commit(other)
    #expect(try await all.value == 3)
    try await fixture.commit(wide)
    #expect(try await amounts(fixture) == [110, 111, 10])
    await fixture.finish()
  }

  @Test("A wait that gives way loses a deadlock that another transaction completes")
  func waitGivesWay() async throws {
    let fixture = try await engineWithRows()
    let (search, writer) = (try fixture.begin(), try fixture.begin())
    try await add(1, to: 1, in: search, fixture)
    try await add(10, to: 2, in: writer, fixture)
    fixture.engine.setLockTimeout(0, givesWay: true, of: search)
    let waiting = Task {
      let failure = await #expect(throws: EngineFailure.self) { try await add(1, to: 2, in: search, fixture) }
      await fixture.engine.rollback(search)
      return failure?.error.sqlState
    }
    try await untilWaiting(fixture, search)
    #expect(try await add(10, to: 1, in: writer, fixture) == 1)
    #expect(await waiting.value == .deadlockDetected)
    try await fixture.commit(writer)
    #expect(try await amounts(fixture) == [10, 10, 0])
    await fixture.finish()
  }

  @Test("Two that wait for each other's rows: one gets 40P01")
  func deadlock() async throws {
    let fixture = try await engineWithRows()
    let (first, second) = (try fixture.begin(), try fixture.begin())
    try await add(1, to: 1, in: first, fixture)
    try await add(1, to: 2, in: second, fixture)
    let waiting = Task { try await add(1, to: 2, in: first, fixture) }
    try await untilWaiting(fixture, first)
    let failure = await #expect(throws: EngineFailure.self) { try await add(1, to: 1, in: second, fixture) }
    #expect(failure?.error.sqlState == .deadlockDetected)
    await fixture.engine.rollback(second)
    #expect(try await waiting.value == 1)
    try await fixture.commit(first)
    #expect(try await amounts(fixture) == [1, 1, 0])
    await fixture.finish()
  }

  @Test(
    "An update to the value that is there already counts as any other: it waits for who changes the row, and comes after it"
  )
  func unchangedRow() async throws {
    let fixture = try await engineWithRows()
    let first = try fixture.begin()
    try await add(5, to: 1, in: first, fixture)
    let second = try fixture.begin()
    let waiting = Task {
      try await fixture.write("UPDATE t1 SET amount = 0 WHERE id = 1", 1, in: second, locksRows: true)
    }
    try await untilWaiting(fixture, second)
    try await fixture.commit(first)
    #expect(try await waiting.value == 1)
    try await fixture.commit(second)
    #expect(try await amounts(fixture) == [0, 0, 0])
    #expect(fixture.engine.locks == [:])
    await fixture.finish()
  }

  @Test("An update that leaves its row as it is locks the row until the transaction ends, and is logged")
  func lockedUnchanged() async throws {
    let fixture = try await engineWithRows()
    let (first, second) = (try fixture.begin(), try fixture.begin())
    for (id, row) in [(first, 1), (second, 2)] { #expect(try await add(0, to: row, in: id, fixture) == 1) }
    let waiting = Task { try await add(0, to: 2, in: first, fixture) }
    try await untilWaiting(fixture, first)
    let failure = await #expect(throws: EngineFailure.self) { try await add(0, to: 1, in: second, fixture) }
    #expect(failure?.error.sqlState == .deadlockDetected)
    await fixture.engine.rollback(second)
    #expect(try await waiting.value == 1)
    #expect(try await fixture.engine.changes(of: first).count == 1)
    await fixture.engine.rollback(first)
    #expect(fixture.engine.locks == [:])
    await fixture.finish()
  }

  @Test("Savepoints undo what was changed after them")
  func savepoints() async throws {
    let fixture = try await engineWithRows()
    let id = try fixture.begin()
    try await add(1, to: 1, in: id, fixture)
    try fixture.engine.setSavepoint(1, in: id)
    try await add(1, to: 2, in: id, fixture)
    try fixture.engine.setSavepoint(2, in: id)
    try await add(1, to: 1, in: id, fixture)
    try fixture.engine.rollback(id, toSavepoint: 2)
    try fixture.engine.rollback(id, toSavepoint: 1)
    try await add(1, to: 3, in: id, fixture)
    try await fixture.commit(id)
    #expect(try await amounts(fixture) == [1, 0, 1])
    await fixture.finish()
  }

  @Test("Who inserts a value that another transaction is about to free waits for it")
  func unique() async throws {
    let fixture = try await engineWithRows(uniqueName: true)
    let first = try fixture.begin()
    try await fixture.write("UPDATE t1 SET name = 'free' WHERE id = 1", 1, in: first, locksRows: true)
    let second = try fixture.begin()
    let waiting = Task {
      try await fixture.write("INSERT INTO t1 (id, name) VALUES (4, 'one')", 1, in: second, locksRows: true)
    }
    try await untilWaiting(fixture, second)
    try await fixture.commit(first)
    #expect(try await waiting.value == 1)
    try await fixture.commit(second)
    #expect(try await amounts(fixture).count == 4)
    await fixture.finish()
  }

  @Test("Inserts of different rows go on side by side, also with a second unique index; equal values wait")
  func uniqueInserts() async throws {
    let fixture = try await engineWithRows(uniqueName: true)
    let ids = [try fixture.begin(), try fixture.begin(), try fixture.begin()]
    for (place, id) in ids[..<2].enumerated() {
      let row = "(\(10 + place), 'new \(place)')"
      #expect(try await fixture.write("INSERT INTO t1 (id, name) VALUES \(row)", 1, in: id, locksRows: true) == 1)
    }
    let waiting = Task {
      try await fixture.write("INSERT INTO t1 (id, name) VALUES (12, 'new 0')", 1, in: ids[2], locksRows: true)
    }
    try await untilWaiting(fixture, ids[2])
    try await fixture.commit(ids[1])
    try await fixture.commit(ids[0])
    let failure = await #expect(throws: EngineFailure.self) { try await waiting.value }
    #expect(failure?.constraint == .unique(columns: ["name"]))
    await fixture.engine.rollback(ids[2])
    #expect(try await amounts(fixture).count == 5)
    #expect(fixture.engine.locks == [:])
    await fixture.finish()
  }

  @Test("Inserts go on side by side without a primary key; each row has a number of its own on every replica")
  func hiddenKeys() async throws {
    let fixture = EngineFixture()
    try await fixture.open()
    try await fixture.createAccounts(1, keyed: false)
    let ids = [try fixture.begin(), try fixture.begin()]
    for (place, id) in (ids + ids).enumerated() {
      let sql = "INSERT INTO t1 (id, name) VALUES (\(place), 'x'), (\(place), 'y')"
      #expect(try await fixture.write(sql, 1, in: id, locksRows: true) == 2)
    }
    #expect(try await fixture.write("UPDATE t1 SET name = 'z' WHERE id = 2", 1, in: ids[0], locksRows: true) == 2)
    try await fixture.commit(ids[1])
    try await fixture.commit(ids[0])
    #expect(
      try await fixture.readAlone("SELECT id, name FROM t1 ORDER BY id, name", [1], columns: 2).map { $0[1].textValue }
        == ["x", "y", "x", "y", "z", "z", "x", "y"])
    await fixture.finish()
  }

  @Test("Rows that refer to another lock only its key: they do not wait for each other, nor for its other columns")
  func keyShare() async throws {
    let fixture = try await engineWithRows(uniqueName: true)
    let ids = [try fixture.begin(), try fixture.begin(), try fixture.begin()]
    func refer(_ id: TransactionName) async throws(EngineFailure) -> UInt64 {
      var lookup = ShardFragment(
        .change, tablets: [.init(id: TabletID(rawValue: 1), epoch: 1)],
        sql: "UPDATE t1 SET amount = amount WHERE id = 1", locking: .keyedRows)
      lookup.unchangedStrength = .keyShare
      return try await fixture.engine.execute(lookup, in: id, session: EngineFixture.session) { _ in true }
    }
    for id in ids[..<2] { #expect(try await refer(id) == 1) }
    #expect(try await add(4, to: 1, in: ids[1], fixture) == 1)
    let deleting = Task { try await fixture.write("DELETE FROM t1 WHERE id = 1", 1, in: ids[2], locksRows: true) }
    try await untilWaiting(fixture, ids[2])
    try await fixture.commit(ids[1])
    #expect(fixture.engine.locks[ids[2]]?.wait?.blockers == [ids[0]])
    await fixture.engine.rollback(ids[0])
    #expect(try await deleting.value == 1)
    await fixture.engine.rollback(ids[2])
    #expect(try await amounts(fixture) == [4, 0, 0])
    await fixture.finish()
  }

  /// The ids and names that a query finds and locks.
  private func take(
    _ rest: String, _ wait: LockWait = .block, _ strength: RowLockStrength = .update, in id: TransactionName,
    _ fixture: EngineFixture
  ) async throws(EngineFailure) -> [String] {
    let isFree = wait == .skipLocked ? "pg_row_is_free(1, id) AND " : ""
    var fragment = ShardFragment(
      .query, tablets: [.init(id: TabletID(rawValue: 1), epoch: 1)],
      sql: "SELECT name, id FROM t1 WHERE \(isFree)\(rest)", resultColumns: 2)
    fragment.rowLocks = [RowLock(tablet: 0, strength: strength, keyColumns: [1])]
    fragment.lockWait = wait
    let gathered = Gathered()
    _ = try await fixture.engine.execute(fragment, in: id, session: EngineFixture.session) {
      gathered.bytes += $0.bytes
      return true
    }
    return ((try? RowCodec.decodeRows(gathered.bytes, columnCount: 2)) ?? []).map { $0[0].textValue ?? "" }
  }

  @Test("FOR UPDATE locks the rows that it returns, as they are after those who had them; NOWAIT fails instead")
  func lockingReads() async throws {
    let fixture = try await engineWithRows()
    let ids = [try fixture.begin(), try fixture.begin(), try fixture.begin()]
    #expect(try await take("id = 1", in: ids[0], fixture) == ["one"])
    #expect(try await take("id = 2", .noWait, in: ids[1], fixture) == ["two"])
    let failure = await #expect(throws: EngineFailure.self) { try await take("id < 3", .noWait, in: ids[2], fixture) }
    #expect(failure?.error.sqlState == .lockNotAvailable)
    try await fixture.write("UPDATE t1 SET name = 'I' WHERE id = 1", 1, in: ids[0], locksRows: true)
    let waiting = Task { try await take("id = 1", in: ids[2], fixture) }
    try await untilWaiting(fixture, ids[2])
    try await fixture.commit(ids[0])
    #expect(try await waiting.value == ["I"])
    for id in ids[1...] { await fixture.engine.rollback(id) }
    #expect(fixture.engine.locks == [:])
    await fixture.finish()
  }

  @Test("SKIP LOCKED gives each worker a row of its own, and nothing when there is none")
  func queue() async throws {
    let fixture = try await engineWithRows()
    var taken: [String] = []
    var ids: [TransactionName] = []
    for _ in 0..<4 {
      ids.append(try fixture.begin())
      taken += try await take("amount = 0 ORDER BY id LIMIT 1", .skipLocked, in: ids.last!, fixture)
    }
    #expect(taken == ["one", "two", "three"])
    await fixture.engine.rollback(ids[1])
    #expect(try await take("amount = 0 ORDER BY id LIMIT 1", .skipLocked, in: ids[3], fixture) == ["two"])
    for id in ids { await fixture.engine.rollback(id) }
    // Many at once.
    let tasks = (0..<3).map { _ in
      Task {
        let id = try fixture.begin()
        return try await take("amount = 0 ORDER BY id LIMIT 1", .skipLocked, in: id, fixture)
      }
    }
    var all: [String] = []
    for task in tasks { all += try await task.value }
    #expect(all.sorted() == ["one", "three", "two"])
    await fixture.engine.rollbackAll()
    await fixture.finish()
  }

  @Test("Who has locked rows and then needs the tablet waits for the others, and keeps its changes and savepoints")
  func fromRowsToTablet() async throws {
    let fixture = try await engineWithRows()
    let (first, other) = (try fixture.begin(), try fixture.begin())
    try await add(1, to: 1, in: first, fixture)
    try fixture.engine.setSavepoint(1, in: first)
    try await add(1, to: 2, in: first, fixture)
    try await add(7, to: 3, in: other, fixture)
    let waiting = Task { try await fixture.write("UPDATE t1 SET amount = amount * 10", 1, in: first) }
    try await untilWaiting(fixture, first)
    // A later transaction waits behind it, whichever row it needs.
    let newcomer = try fixture.begin(TransactionOptions(lockTimeoutMilliseconds: 20))
    await #expect(throws: EngineFailure.self) { try await add(1, to: 3, in: newcomer, fixture) }
    await fixture.engine.rollback(newcomer)
    try await fixture.commit(other)
    #expect(try await waiting.value == 3)
    #expect(
      try await fixture.read("SELECT amount FROM t1 ORDER BY id", [1], in: first) == [
        [.integer(10)], [.integer(10)], [.integer(70)],
      ])
    try fixture.engine.rollback(first, toSavepoint: 1)
    try await add(2, to: 3, in: first, fixture)
    try await fixture.commit(first)
    #expect(try await amounts(fixture) == [1, 0, 9])
    await fixture.finish()
  }

  @Test("A statement that works for long locks only its rows")
  func longStatement() async throws {
    let fixture = try await engineWithRows()
    let id = try fixture.begin()
    let counting =
      "WITH RECURSIVE c(n) AS (SELECT 1 UNION ALL SELECT n + 1 FROM c WHERE n < 100000) SELECT count(*) FROM c"
    try await add(1, to: 2, in: id, fixture)
    #expect(
      try await fixture.write("UPDATE t1 SET amount = (\(counting)) WHERE id = 1", 1, in: id, locksRows: true) == 1)
    let other = try fixture.begin(TransactionOptions(lockTimeoutMilliseconds: 20))
    try await add(1, to: 3, in: other, fixture)
    try await fixture.commit(other)
    try await fixture.commit(id)
    #expect(try await amounts(fixture) == [100_000, 1, 1])
    await fixture.finish()
  }

  @Test("A transaction that has rows of one tablet and another tablet for itself commits both at once")
  func mixed() async throws {
    let fixture = try await engineWithRows()
    try await fixture.createAccounts(2)
    let id = try fixture.begin()
    try await add(1, to: 1, in: id, fixture)
    try await fixture.write("INSERT INTO t2 (id, name, amount) VALUES (1, 'one', 4)", 2, in: id)
    try await fixture.commit(id)
    #expect(
      try await fixture.readAlone("SELECT a.amount, b.amount FROM t1 a, a2.t2 b WHERE a.id = b.id", [1, 2], columns: 2)
        == [[.integer(1), .integer(4)]])
    #expect(fixture.engine.locks == [:])
    try await fixture.writeAlone("UPDATE t2 SET amount = 5", 2)
    await fixture.finish()
  }

  @Test("What was prepared under another leader keeps its rows, and only them")
  func adoption() async throws {
    let leader = try await engineWithRows()
    var prepared: [(id: TransactionName, changes: [TabletChangeset])] = []
    for row in 1...2 {
      let id = TransactionName(Array("prepared \(row)".utf8))
      try leader.engine.begin(id, options: TransactionOptions())
      try await add(row, to: row, in: id, leader)
      prepared.append((id, try await leader.engine.changes(of: id)))
    }
    let fixture = try await engineWithRows()
    for one in prepared { await fixture.engine.adopt(one.id, one.changes) }
    for row in 1...2 {
      let id = try fixture.begin(TransactionOptions(lockTimeoutMilliseconds: 20))
      let failure = await #expect(throws: EngineFailure.self) { try await add(1, to: row, in: id, fixture) }
      #expect(failure?.error.sqlState == .lockNotAvailable)
      await fixture.engine.rollback(id)
    }
    let free = try fixture.begin()
    try await add(3, to: 3, in: free, fixture)
    try await fixture.commit(free)
    try await fixture.engine.apply([.commit(prepared[1].id, prepared[1].changes, index: 4)])
    await fixture.engine.rollback(prepared[0].id)
    #expect(try await amounts(fixture) == [0, 2, 3])
    #expect(fixture.engine.locks == [:])
    await fixture.finish()
    await leader.finish()
  }

  @Test("A schema change ends the transactions that hold rows for too long")
  func schemaChange() async throws {
    let fixture = try await engineWithRows()
    let (first, second) = (try fixture.begin(), try fixture.begin())
    try await add(1, to: 1, in: first, fixture)
    try await add(1, to: 2, in: second, fixture)
    await fixture.engine.lockExclusive([TabletID(rawValue: 1)], graceMilliseconds: 20)
    fixture.engine.releaseExclusive([TabletID(rawValue: 1)])
    let failure = await #expect(throws: EngineFailure.self) { try await add(1, to: 3, in: first, fixture) }
    #expect(failure?.error.sqlState == .noActiveSQLTransaction || failure?.error.sqlState == .serializationFailure)
    #expect(try await amounts(fixture) == [0, 0, 0])
    await fixture.finish()
  }
}
