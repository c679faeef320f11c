import EventLoop
import SQLTypes
import Testing

@Suite(.stopsClusters) @LoopActor struct FailedRollbackTests {
  @Test func `A ROLLBACK TO that has failed can be repeated, but not given up for a later savepoint`() async throws {
    let cluster = try await SQLCluster()
    try await cluster.run("create table a (n int) with (shard = 1); create table b (n int) with (shard = 2)")
    try await cluster.run("begin; insert into a values (1); savepoint early")
    try await cluster.run("insert into a values (2); insert into b values (2); savepoint late")
    cluster.shards.requestFault = .confirmationLost
    #expect(await cluster.failure("rollback to early")?.sqlState == .connectionFailure)
    #expect(await cluster.failure("rollback to late")?.sqlState == .invalidSavepointSpecification)
    try await cluster.run("rollback to early; commit")
    #expect(try await cluster.query("select n from a union all select n from b") == [["1"]])
  }
}
