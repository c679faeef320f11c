import EventLoop
import Execution
import SQLTypes
import ShardClient
import Testing

@Suite("Requests that follow each other on one call")
@LoopActor
struct SeriesTests {
  private func shardWithRows() async throws -> ShardFixture {
    let shard = ShardFixture()
    try await shard.start()
    shard.metadata.createTable(1)
    for number in 0..<70 { try await shard.insert(number, "name \(number)") }
    return shard
  }

  @Test("Each gets the answer of its own plan, also with more plans than a call keeps")
  func manyPlans() async throws {
    let shard = try await shardWithRows()
    for number: Int64 in 0..<450 {
      let (plan, id) = (number / 3 % 70, number % 70)
      let request = shard.request(
        "SELECT id + \(plan) FROM t1 WHERE id = ?1", in: [], rows: [[.integer(id)]], write: false, columns: 1)
      #expect(
        try await shard.answers(request) == [
          .rows(fragment: 0, rowCount: 1, values: RowCodec.encode([.integer(id + plan)])),
          .done(fragment: 0, affected: 0),
        ])
    }
    await shard.finish()
  }

  @Test("A request that is cancelled amid its rows, or fails, leaves nothing for the next")
  func cancelled() async throws {
    let shard = try await shardWithRows()
    for _ in 0..<3 {
      let call = shard.client.execute(
        shard.request("SELECT a.name FROM t1 a, t1 b, t1 c", in: [], write: false, columns: 1))
      #expect(try await call.next() != nil)
      call.cancel()
      await #expect(throws: ShardFailure.self) { try await shard.insert(1, "again") }
      #expect(try await shard.ids() == Array(0..<70))
    }
    await shard.finish()
  }

  @Test("A write that turns out too long for the loop takes effect once, on all replicas")
  func longWrite() async throws {
    let shard = try await shardWithRows()
    let sql = "UPDATE t1 SET id = id + 100, name = name || hex(zeroblob((id = 169) * ?1))"
    for bytes: Int64 in [0, 20_000] {
      let request = shard.request(sql, in: shard.newID(), rows: [[.integer(bytes)]], commits: true)
      #expect(try await shard.answers(request) == [.done(fragment: 0, affected: 70), .committed])
    }
    #expect(try await shard.ids() == Array(200..<270))
    await shard.stopNode(try await shard.leader())
    #expect(try await shard.ids() == Array(200..<270))
    await shard.finish()
  }
}
