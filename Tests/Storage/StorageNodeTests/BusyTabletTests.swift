import EventLoop
import Metadata
import SQLTypes
import SQLite
import StorageEngine
import StorageNode
import Testing

@LoopActor
@Suite("A shard of which one tablet is busy", .serialized)
struct BusyTabletTests {
  private let tablet = TabletID(rawValue: 1)
  private let index = ObjectID(rawValue: 20017)

  /// One replica cannot write the tablet's file until the returned connection rolls back.
  private func createBlockedIndex(_ shard: ShardFixture, at place: Int) throws -> SQLiteDatabase {
    let other = try SQLiteDatabase(.file("\(shard.directory)/\(place)/tablets/tablets/t1.sqlite"))
    try other.execute("BEGIN IMMEDIATE")
    shard.metadata.change { image in
      let table = ObjectID(rawValue: 20010)
      image.indexes[index] = IndexDefinition(
        id: index, schemaID: ObjectID(rawValue: 2200), name: "by_name", tableID: table,
        parts: [IndexDefinition.Part(column: 2)], isUnique: false, constraint: nil)
      image.indexesOfTable[table]?.append(index)
    }
    return other
  }

  @Test("A replica that is elected while it is busy with an index hands over to one that has it")
  func handover() async throws {
    let shard = ShardFixture()
    try await shard.start()
    shard.metadata.createTable(1, uniqueName: false)
    try await shard.insert(1, "one")
    let leader = try await shard.leader()
    let busy = (leader + 1) % 3
    for _ in 0..<12_000 where shard.nodes[busy]?.engine.tablets[tablet] != shard.nodes[leader]?.engine.tablets[tablet] {
      try await loopSleep(milliseconds: 5)
    }
    let other = try createBlockedIndex(shard, at: busy)
    try await shard.insert(2, "two")
    try await shard.nodes[leader]?.replica?.transferLeadership(to: UInt64(busy + 1))
    #expect(try await shard.leader() != busy)
    try await shard.insert(3, "three")
    #expect(shard.nodes[busy]?.engine.tablets[tablet]?.indexes == [])
    try other.execute("ROLLBACK")
    try await shard.nodes[busy]?.engine.settle(nil)
    #expect(shard.nodes[busy]?.engine.tablets[tablet]?.indexes == [index])
    await shard.finish()
  }

  @Test("While an index is made of a table it can be read, and others are read and written; who writes it waits")
  func index() async throws {
    let shard = ShardFixture()
    try await shard.start()
    shard.metadata.createTable(1, uniqueName: false)
    shard.metadata.createTable(2)
    try await shard.insert(1, "one")
    try await shard.insert(1, "one", 2)
    let leader = try await shard.leader()
    let other = try createBlockedIndex(shard, at: leader)
    try await shard.insert(2, "two", 2)
    #expect(try await shard.ids(2) == [1, 2])
    #expect(try await shard.ids(1) == [1])
    shard.metadata.createTable(3)
    try await shard.insert(1, "one", 3)
    #expect(shard.nodes[leader]?.engine.tablets[tablet]?.indexes == [])
    let writing = Task { try await shard.insert(2, "two") }
    try await shard.insert(3, "three", 2)
    try other.execute("ROLLBACK")
    #expect(try await writing.value == [.done(fragment: 0, affected: 1), .committed])
    #expect(shard.nodes[leader]?.engine.tablets[tablet]?.indexes == [index])
    #expect(try await shard.ids(1) == [1, 2])
    #expect(try await shard.leader() == leader)
    await shard.finish()
  }
}
