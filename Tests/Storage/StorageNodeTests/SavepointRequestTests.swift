import EventLoop
import Execution
import Metadata
import ShardClient
import StorageModel
import StorageNode
import Testing

/// Only requests that write name the open savepoints.
@LoopActor
@Suite(.serialized) struct SavepointRequestTests {
  @Test func `A read of several tablets that were written keeps the savepoint`() async throws {
    let shard = ShardFixture()
    try await shard.start()
    shard.metadata.createTable(1)
    shard.metadata.createTable(2)
    let id = shard.newID()
    _ = try await shard.answers(shard.request("INSERT INTO t1 (id, name) VALUES (1, 'one')", in: id))
    _ = try await shard.answers(
      shard.request("INSERT INTO t2 (id, name) VALUES (1, 'one')", 2, in: id, continues: true))
    let after = shard.request("INSERT INTO t1 (id, name) VALUES (2, 'two')", in: id, continues: true)
    after.savepoints = [1]
    _ = try await shard.answers(after)
    let read = shard.request(
      "SELECT t1.id FROM t1 JOIN t2 ON t1.id = t2.id", in: id, continues: true, write: false, columns: 1)
    read.fragments[0].tablets.append(ShardFragment.Tablet(id: TabletID(rawValue: 2), epoch: 1))
    _ = try await shard.answers(read)
    let back = shard.request("", in: id, continues: true)
    back.fragments = []
    back.savepoints = [1]
    back.rollbackToSavepoint = 1
    _ = try await shard.answers(back)
    try await shard.client.commit(id, on: ShardFixture.shard)
    #expect(try await shard.ids() == [1])
    await shard.finish()
  }

  @Test func `A write that arrives after a later request of its transaction is refused`() async throws {
    let shard = ShardFixture()
    try await shard.start()
    shard.metadata.createTable(1)
    let id = shard.newID()
    func insert(_ row: Int) -> ShardRequest {
      shard.request("INSERT INTO t1 (id, name) VALUES (\(row), '\(row)')", in: id, continues: row > 1, epoch: 1)
    }
    for row in 1...5 { _ = try await shard.answers(insert(row)) }
    // Another client numbers its requests from 1 again.
    let late = StorageClient(clusterID: ShardFixture.clusterID, tls: nil) { shard.metadata.image }
    defer { late.close() }
    _ = try await late.execute(shard.request("SELECT 1 FROM t1", in: [], write: false, columns: 1)).next()
    await #expect(throws: ShardFailure.transactionLost) { try await late.execute(insert(6)).next() }
    try await shard.client.commit(id, on: ShardFixture.shard, by: SessionEpoch(number: 1))
    #expect(try await shard.ids() == [1, 2, 3, 4, 5])
    await shard.finish()
  }
}
