import EventLoop
import Metadata
import SQLTypes
import SQLite
import StorageNode
import Testing

@LoopActor
@Suite("A shard of which one tablet is busy", .serialized)
struct BusyTabletTests {
  @Test("While an index is made of a table it can be read, and others are read and written; who writes it waits")
  func index() async throws {
    let shard = ShardFixture()
    try await shard.start()
    shard.metadata.createTable(1, uniqueName: false)
    shard.metadata.createTable(2)
    try await shard.insert(1, "one")
    try await shard.insert(1, "one", 2)
    let leader = try await shard.leader()
    // Blocks the leader's writes to the tablet's file.
    let other = try SQLiteDatabase(.file("\(shard.directory)/\(leader)/tablets/tablets/t1.sqlite"))
    try other.execute("BEGIN IMMEDIATE")
    let index = ObjectID(rawValue: 20017)
    shard.metadata.change { image in
      let table = ObjectID(rawValue: 20010)
      image.indexes[index] = IndexDefinition(
        id: index, schemaID: ObjectID(rawValue: 2200), name: "by_name", tableID: table,
        parts: [IndexDefinition.Part(column: 2)], isUnique: false, constraint: nil)
      image.indexesOfTable[table]?.append(index)
    }
    try await shard.insert(2, "two", 2)
    #expect(try await shard.ids(2) == [1, 2])
    #expect(try await shard.ids(1) == [1])
    shard.metadata.createTable(3)
    try await shard.insert(1, "one", 3)
    let tablet = TabletID(rawValue: 1)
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
