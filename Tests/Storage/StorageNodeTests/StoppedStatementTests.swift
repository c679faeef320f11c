import EventLoop
import Execution
import Metadata
import SQLTypes
import ShardClient
import StorageNode
import Testing

/// A timeout or a cancel request reaches the shard as a cancelled call.
@LoopActor
@Suite(.serialized) struct StoppedStatementTests {
  @Test func `A stopped statement undoes itself, and its transaction goes on`() async throws {
    let shard = ShardFixture()
    try await shard.start()
    shard.metadata.createTable(1)
    shard.metadata.createTable(2)
    let (holder, id) = (shard.newID(), shard.newID())
    _ = try await shard.answers(shard.request("INSERT INTO t2 (id, name) VALUES (1, 'one')", 2, in: holder))
    _ = try await shard.answers(shard.request("INSERT INTO t1 (id, name) VALUES (1, 'one')", in: id))
    let waiting = shard.request("INSERT INTO t2 (id, name) VALUES (2, 'two')", 2, in: id, continues: true)
    waiting.savepoints = [1]
    let call = shard.client.execute(waiting)
    let stopped = Task { @LoopActor in _ = try await call.next() }
    let engine = try #require(shard.nodes[try await shard.leader()]).engine
    while engine.locks.values.allSatisfy({ $0.wait == nil }) { try await loopSleep(milliseconds: 2) }
    call.cancel()
    await #expect(throws: ShardFailure.cancelled) { try await stopped.value }
    let back = shard.request("", in: id, continues: true)
    back.fragments = []
    back.savepoints = [1]
    back.rollbackToSavepoint = 1
    #expect(try await shard.answers(back) == [])
    _ = try await shard.answers(
      shard.request("INSERT INTO t1 (id, name) VALUES (3, 'three')", in: id, continues: true))
    try await shard.client.commit(id, on: ShardFixture.shard)
    try await shard.client.commit(holder, on: ShardFixture.shard)
    #expect(try await shard.ids() == [1, 3])
    #expect(try await shard.ids(2) == [1])
    await shard.finish()
  }

  @Test func `A write that was given up while it waited for a lock never takes effect`() async throws {
    let shard = ShardFixture()
    try await shard.start()
    shard.metadata.createTable(1)
    let (holder, id) = (shard.newID(), shard.newID())
    _ = try await shard.answers(shard.request("INSERT INTO t1 (id, name) VALUES (1, 'one')", in: holder))
    let call = shard.client.execute(
      shard.request("INSERT INTO t1 (id, name) VALUES (2, 'two')", in: id, commits: true))
    try await loopSleep(milliseconds: 100)
    call.cancel()
    await #expect(throws: ShardFailure.transactionLost) {
      try await shard.client.commit(id, on: ShardFixture.shard)
    }
    try await shard.client.commit(holder, on: ShardFixture.shard)
    #expect(try await shard.insert(3, "three").count == 2)
    #expect(try await shard.ids() == [1, 3])
    await shard.finish()
  }
}
