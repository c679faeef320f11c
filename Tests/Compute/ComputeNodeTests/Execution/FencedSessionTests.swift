import EventLoop
import SQLTypes
import Testing

@Suite(.stopsClusters) @LoopActor struct FencedSessionTests {
  @Test(arguments: [
    "insert into a values (1)", "insert into a values (1); insert into b values (1)", "create table c (n int)",
    "select pg_advisory_xact_lock(1); lock b; insert into a values (1)",
  ])
  func `A transaction of a fenced epoch commits nothing, and its session goes on`(work: String) async throws {
    let cluster = try await SQLCluster()
    try await cluster.run("create table a (n int) with (shard = 1); create table b (n int) with (shard = 2)")
    try await cluster.run("begin; \(work)")
    try await cluster.fence()
    #expect(await cluster.failure("commit")?.sqlState == .serializationFailure)
    try await cluster.run("insert into b values (2)")
    #expect(try await cluster.query("select n from a union all select n from b") == [["2"]])
    #expect(try await cluster.query("select to_regclass('c')") == [[nil]])
  }

  @Test func `setval names its epoch, so that the log refuses it after a fence`() async throws {
    let cluster = try await SQLCluster()
    try await cluster.run("create sequence numbers")
    try await cluster.run("select setval('numbers', 7)")
    #expect(try #require(cluster.metadata.lastRequest).loopEpoch > 0)
    #expect(try await cluster.query("select nextval('numbers')") == [["8"]])
  }
}
