import Coordination
import EventLoop
import Metadata
import SQLTypes
import StorageEngine
import TestChance
import Testing

/// What transactions see of a tablet: commits up to a timestamp, and their own changes.
@LoopActor
struct ViewTests {
  /// A transaction of the model. It writes only the keys of its own range, so it never waits.
  private struct Session {
    var id: TransactionName
    var snapshot: UInt64?
    /// The rows of its range.
    var own: [Int: Int]
    var savepoint: (number: UInt32, own: [Int: Int])?
  }

  private struct Chance {
    var state: UInt64
    mutating func below(_ bound: Int) -> Int {
      state = state &* 6_364_136_223_846_793_005 &+ 1_442_695_040_888_963_407
      return Int(state >> 33) % bound
    }
  }

  private static let keysPerRange = 60

  private func at(_ time: UInt64) -> Timestamp { Timestamp(metadataIndex: 1, microseconds: time) }

  @Test(
    "Views agree with a model while the file is checkpointed, pages spill, and commits come out of their order",
    arguments: Share.cases(of: [(seed: UInt64(1), memoryBytes: 64 << 20), (seed: 2, memoryBytes: 32 << 10)]))
  func model(seed: UInt64, memoryBytes: Int) async throws {
    let fixture = EngineFixture { $0.pageMemoryBytes = memoryBytes }
    try await fixture.open()
    try await fixture.createAccounts(1)
    var chance = Chance(state: seed)
    // For each range of keys, its rows after each commit.
    var committed = [[(time: UInt64, rows: [Int: Int])]](repeating: [(0, [:])], count: 5)
    var sessions = [Session?](repeating: nil, count: committed.count)
    // All commits up to this time have been applied.
    var closed: UInt64 = 0
    var number: UInt32 = 0
    fixture.engine.keepHistory(from: .zero, forMilliseconds: 600_000)
    for step in 0..<1000 {
      if step > 300 {
        fixture.engine.keepVersions(for: sessions.compactMap { $0?.snapshot.map(at) }, forMilliseconds: 100)
      }
      let range = chance.below(sessions.count)
      guard var session = sessions[range] else {
        let last = committed[range].last!
        closed = max(closed, last.time)
        // The first range keeps old snapshots, which outlive many checkpoints.
        let snapshot =
          range == 0 || chance.below(2) == 0 ? max(last.time, closed - min(closed, UInt64(chance.below(20)))) : nil
        let id = try fixture.begin(TransactionOptions(isRepeatableRead: snapshot != nil))
        fixture.engine.setSnapshot(snapshot.map { .at(at($0)) }, readsNewest: false, of: id)
        sessions[range] = Session(id: id, snapshot: snapshot, own: last.rows)
        continue
      }
      let low = range * Self.keysPerRange + chance.below(Self.keysPerRange - 20)
      let keys = low..<(low + 1 + chance.below(20))
      switch chance.below(range == 0 && step % 500 < 450 ? 7 : 10) {
      case 0...2:
        try await fixture.write(
          "INSERT INTO t1 VALUES (?1, printf('%d %d %.3000c', ?1, ?2, 'x'), ?2) "
            + "ON CONFLICT (id) DO UPDATE SET name = excluded.name, amount = excluded.amount", 1, in: session.id,
          rows: keys.map { [.integer(Int64($0)), .integer(Int64(step))] }, locksRows: true)
        for key in keys { session.own[key] = step }
      case 3:
        try await fixture.write(
          "DELETE FROM t1 WHERE id >= \(low) AND id < \(keys.upperBound)", 1, in: session.id, locksRows: true)
        for key in keys { session.own[key] = nil }
      case 4:
        if let savepoint = session.savepoint, chance.below(2) == 0 {
          try fixture.engine.rollback(session.id, toSavepoint: savepoint.number)
          session.own = savepoint.own
        } else {
          number += 1
          try fixture.engine.setSavepoint(number, in: session.id)
          session.savepoint = (number, session.own)
        }
      case 5, 6:
        var expected = session.own
        for other in committed.indices where other != range {
          expected.merge(committed[other].last { $0.time <= session.snapshot ?? .max }!.rows) { $1 }
        }
        let found = try await fixture.read(
          "SELECT id, amount FROM t1 WHERE name = printf('%d %d %.3000c', id, amount, 'x') ORDER BY id", [1],
          columns: 2,
          in: session.id)
        try #require(
          found == expected.sorted { $0.key < $1.key }.map { [.integer(Int64($0)), .integer(Int64($1))] },
          "step \(step)")
      case 7:
        await fixture.engine.rollback(session.id)
        sessions[range] = nil
        continue
      default:
        let time = closed + 1 + UInt64(chance.below(5))
        try await fixture.commit(session.id, at: at(time))
        committed[range].append((time, session.own))
        sessions[range] = nil
        continue
      }
      sessions[range] = session
    }
    // Without checkpoints, the log would have more than 20 MB.
    #expect(try FileSystem.size("\(fixture.directory)/tablets/t1.sqlite-wal") < 8 << 20)
    await fixture.finish()
  }

  @Test("A snapshot whose commits no longer fit into memory fails with 72000, unless it has read the tablet before")
  func tooOld() async throws {
    let fixture = EngineFixture { $0.maximumHistoryBytes = 1 << 20 }
    try await fixture.open()
    try await fixture.createAccounts(1, uniqueName: false)
    try await fixture.writeAlone("INSERT INTO t1 VALUES (1, 'one', 1)", 1)
    let options = TransactionOptions(isRepeatableRead: true)
    let (early, late) = (try fixture.begin(options), try fixture.begin(options))
    for id in [early, late] { fixture.engine.setSnapshot(.present, readsNewest: false, of: id) }
    #expect(try await fixture.read("SELECT name FROM t1", [1], in: early) == [[.text("one")]])
    try await fixture.writeAlone("UPDATE t1 SET name = hex(randomblob(3000000))", 1)
    #expect(try await fixture.read("SELECT name FROM t1", [1], in: early) == [[.text("one")]])
    let failure = await #expect(throws: EngineFailure.self) {
      try await fixture.read("SELECT name FROM t1", [1], in: late)
    }
    #expect(failure?.error.sqlState.rawValue == "72000")
    await fixture.finish()
  }

  @Test("A long snapshot reads a kept version, even when the commits since are forgotten and the file is compacted")
  func keptVersion() async throws {
    let fixture = EngineFixture { $0.maximumHistoryBytes = 1 << 20 }
    try await fixture.open()
    try await fixture.createAccounts(1, uniqueName: false)
    fixture.engine.keepHistory(from: at(1), forMilliseconds: 600_000)
    for time: UInt64 in 1...5 {
      fixture.engine.keepVersions(for: [at(1), at(2)].filter { $0 < at(time) }, forMilliseconds: 600_000)
      let writer = try fixture.begin()
      // The last commit is so large that it is forgotten at once.
      let length = [4: 1_000_000, 5: 2_200_000][time] ?? 10
      try await fixture.write(
        "INSERT OR REPLACE INTO t1 VALUES (1, hex(randomblob(\(length))), \(time))", 1, in: writer)
      try await fixture.commit(writer, at: at(time))
    }
    let tablet = TabletID(rawValue: 1)
    try await fixture.apply(.beginShadow(tablet, EngineFixture.accounts, indexes: [EngineFixture.primaryKey]))
    try await fixture.apply(.compact(tablet))
    func amount(at time: UInt64) async throws(EngineFailure) -> [[StoredValue]] {
      let reader = fixture.newID()
      try? fixture.engine.begin(reader, options: TransactionOptions(isRepeatableRead: true))
      fixture.engine.setSnapshot(.at(at(time)), readsNewest: false, of: reader)
      return try await fixture.read("SELECT amount FROM t1", [1], in: reader)
    }
    for time: UInt64 in 1...3 { #expect(try await amount(at: time) == [[.integer(Int64(time))]]) }
    let failure = await #expect(throws: EngineFailure.self) { try await amount(at: 4) }
    #expect(failure?.error.sqlState.rawValue == "72000")
    await fixture.finish()
  }

  @Test("Where the shard's clock was not asked, a tablet with a later commit is not read")
  func unasked() async throws {
    let fixture = EngineFixture()
    try await fixture.open()
    for tablet: UInt64 in 1...2 {
      try await fixture.createAccounts(tablet)
      let writer = try fixture.begin()
      try await fixture.write("INSERT INTO t\(tablet) VALUES (1, 'one', 1)", tablet, in: writer)
      try await fixture.commit(writer, at: at(tablet * 10))
    }
    let reader = try fixture.begin(TransactionOptions(isRepeatableRead: true))
    fixture.engine.setSnapshot(.unchangedSince(at(15)), readsNewest: false, of: reader)
    #expect(try await fixture.read("SELECT name FROM t1", [1], in: reader) == [[.text("one")]])
    let failure = await #expect(throws: EngineFailure.self) {
      try await fixture.read("SELECT name FROM t2", [2], in: reader)
    }
    #expect(failure?.error.sqlState == .serializationFailure)
    await fixture.finish()
  }
}
