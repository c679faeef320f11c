import Coordination
import EventLoop
import Metadata
import SQLTypes
import SQLiteEngine
import StorageEngine
import TestChance
import Testing

/// Pages with checksums, and tablets that are lost and fetched again.
@LoopActor
struct DamageTests {
  private let one = TabletID(rawValue: 1)
  private let sum = "SELECT sum(length(name) + amount) FROM t1 NOT INDEXED"

  /// Tablet 1 has some dozen pages, among them those of a long value. Tablet 2 is empty.
  private func replica() async throws -> EngineFixture {
    let fixture = try await EngineFixture.durable()
    for tablet: UInt64 in [1, 2] { try await fixture.createAccounts(tablet, uniqueName: false) }
    try await fixture.writeAlone(
      "WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 200) "
        + "INSERT INTO t1 SELECT i, printf('%.*c', iif(i = 9, 20000, 300), 'x'), i FROM n", 1)
    try await fixture.checkpoint()
    return fixture
  }

  private func change(_ name: String, of fixture: EngineFixture, _ edit: (inout [UInt8]) -> Void) async throws {
    await fixture.closeAndRenew()
    var bytes = try FileSystem.read("\(fixture.directory)/\(name)")
    edit(&bytes)
    try FileSystem.write("\(fixture.directory)/\(name)", bytes)
    try await fixture.open()
  }

  @Test(arguments: 0..<12)
  func `A flipped bit, an emptied page or a misplaced one is neither served nor copied`(seed: Int) async throws {
    let (fixture, other) = (try await replica(), try await replica())
    var chance = Chance(seed: UInt64(seed))
    try await change("tablets/t1.sqlite", of: fixture) { bytes in
      let start = seed < 2 ? 0 : chance.pick(2..<bytes.count / 4096 - 1) * 4096
      switch seed % 3 {
      case 0: bytes[start + (seed == 0 ? 20 : chance.pick(0..<4096))] ^= seed == 0 ? 2 : 1 << chance.pick(0..<8)
      case 1: bytes[start..<start + 4096] = ArraySlice(repeating: 0, count: 4096)
      default: bytes[start..<start + 4096] = bytes[start + 4096..<start + 8192]
      }
    }
    let read = await #expect(throws: EngineFailure.self) { try await fixture.readAlone(sum, [1]) }
    let copied = await #expect(throws: SQLError.self) { try await other.fetch(1, from: fixture) }
    #expect(read?.error.sqlState == .dataCorrupted && copied?.sqlState == .dataCorrupted)
    #expect(fixture.engine.wantedTablets == [one])
    #expect(try await fixture.readAlone("SELECT count(*) FROM t2", [2]) == [[.integer(0)]])
    try await fixture.fetch(1, from: other)
    try await fixture.checkpoint()
    await fixture.closeAndRenew()
    try await fixture.open()
    #expect(fixture.engine.wantedTablets.isEmpty)
    #expect(try await fixture.readAlone(sum, [1]) == [[.integer(199 * 300 + 20000 + 20100)]])
    for fixture in [fixture, other] { await fixture.finish() }
  }

  @Test func `An entry that meets a damaged page loses that tablet, and the log goes on`() async throws {
    let (fixture, leader) = (try await replica(), try await replica())
    try await change("tablets/t1.sqlite", of: fixture) { $0[$0.count - 100] ^= 1 }
    let id = try leader.begin()
    try await leader.write("UPDATE t1 SET amount = 0", 1, in: id)
    try await leader.write("INSERT INTO t2 VALUES (1, 'one', 1)", 2, in: id)
    try await fixture.engine.apply([.changes(try await leader.commit(id), index: leader.index)])
    fixture.index = leader.index
    for each in [fixture, leader] { try await each.apply(.dropIndex(one, EngineFixture.uniqueName.id)) }
    try await fixture.checkpoint()
    await fixture.closeAndRenew()
    #expect(try await fixture.open().index == leader.index && fixture.engine.tablets[one]?.isLost == true)
    try await fixture.fetch(1, from: leader)
    for tablet: UInt64 in [1, 2] { #expect(try await fixture.checksum(tablet) == leader.checksum(tablet)) }
    for fixture in [fixture, leader] { await fixture.finish() }
  }

  @Test func `A snapshot only lists the tablets, and a late replica wants those that have changed`() async throws {
    let (late, leader) = (try await replica(), try await replica())
    for fixture in [late, leader] { try await fixture.createAccounts(3) }
    try await leader.writeAlone("INSERT INTO t2 VALUES (1, 'one', 1)", 2)
    try await leader.apply(.drop(TabletID(rawValue: 3)))
    try await leader.createAccounts(4)
    let path = "\(leader.directory)/snapshot"
    try await leader.engine.writeSnapshot(
      to: path, index: leader.index, nodeState: [7], isCompressed: true, onFixed: {})
    #expect(try FileSystem.size(path) < 300)
    #expect(try await late.engine.restoreSnapshot(from: path) == EngineState(index: leader.index, nodeState: [7]))
    #expect(late.engine.tablets.keys.map(\.rawValue).sorted() == [1, 2, 4])
    #expect(late.engine.wantedTablets.map(\.rawValue).sorted() == [2, 4])
    // What has arrived before a restart is not fetched again.
    try await late.fetch(2, from: leader)
    late.index = leader.index
    try await late.checkpoint()
    await late.closeAndRenew()
    try await late.open()
    #expect(late.engine.wantedTablets.map(\.rawValue) == [4])
    for tablet: UInt64 in [1, 2] { #expect(try await late.checksum(tablet) == leader.checksum(tablet)) }
    for fixture in [late, leader] { await fixture.finish() }
  }

  @Test(arguments: [true, false])
  func `A follower takes a load from the leader's file, unless that has changed since`(hasChanged: Bool) async throws {
    let (follower, leader) = (
      try await EngineFixture.durable { $0.copiedLoadBytes = 1 }, try await EngineFixture.durable()
    )
    var byAmount = EngineFixture.uniqueName
    (byAmount.id, byAmount.parts) = (ObjectID(rawValue: 20003), [IndexDefinition.Part(column: 3)])
    for fixture in [follower, leader] {
      try await fixture.createAccounts(1)
      try await fixture.apply(.createIndex(one, EngineFixture.accounts, byAmount))
    }
    follower.engine.copyFromLeader = { (tablet, _, take) async throws(SQLError) in
      try await leader.engine.readSnapshot(
        of: [tablet], index: leader.index, nodeState: [], onFixed: {}, isNeeded: { _ in true }, into: take)
    }
    #expect(try await follower.readAlone("SELECT count(*) FROM t1", [1]) == [[.integer(0)]])
    let load = try await leader.writeAlone(
      "WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 600) "
        + "INSERT INTO t1 SELECT i, i || printf('%.300c', 'x'), i FROM n", 1)
    let expected = try await leader.checksum(1)
    if hasChanged { try await leader.writeAlone("DELETE FROM t1 WHERE id = 1", 1) }
    try await follower.engine.apply([.changes(load, index: 3)])
    #expect(FileSystem.exists("\(follower.directory)/tablets/t1-1.sqlite") == !hasChanged)
    #expect(try await follower.checksum(1) == expected)
    #expect(try await follower.readAlone("SELECT count(*) FROM t1", [1]) == [[.integer(600)]])
    for fixture in [follower, leader] { await fixture.finish() }
  }

  @Test func `One damaged copy of the manifest does no harm, and with two the engine deletes nothing`() async throws {
    let fixture = try await replica()
    try await change("MANIFEST", of: fixture) { $0[40] ^= 1 }
    #expect(fixture.engine.tablets.count == 2 && fixture.engine.wantedTablets.isEmpty)
    await #expect(throws: SQLError.self) { try await change("MANIFEST", of: fixture) { $0[$0.count - 9] ^= 1 } }
    #expect(FileSystem.exists("\(fixture.directory)/tablets/t1.sqlite"))
    try FileSystem.remove(fixture.directory)
  }

  @Test func `Older tablets become durable as they are, and get checksums when they are rewritten`() async throws {
    let fixture = EngineFixture()
    try await fixture.open()
    try await fixture.createAccounts(1, uniqueName: false)
    try await fixture.writeAlone("INSERT INTO t1 VALUES (1, 'one', 1)", 1)
    fixture.engine.makeDurable()
    try await fixture.checkpoint()
    #expect(await fixture.engine.statistics().uncheckedTablets == 1)
    try await fixture.apply(.beginShadow(one, EngineFixture.accounts, indexes: [EngineFixture.primaryKey]))
    try await fixture.apply(.compact(one))
    try await fixture.checkpoint()
    await fixture.closeAndRenew()
    #expect(try await fixture.open().index == 4)
    #expect(await fixture.engine.statistics().uncheckedTablets == 0)
    #expect(try await fixture.readAlone("SELECT name FROM t1", [1]) == [[.text("one")]])
    #expect(!FileSystem.exists("\(fixture.directory)/BOOT"))
    await fixture.finish()
  }
}
