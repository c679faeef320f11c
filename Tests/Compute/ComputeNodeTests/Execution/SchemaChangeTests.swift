import EventLoop
import Execution
import Metadata
import SQLTypes
import Testing

/// Changes of large tables wait until the shards have copied them.
@Suite(.stopsClusters) @LoopActor struct SchemaChangeTests {
  private func largeTable() async throws -> SQLCluster {
    let cluster = try await SQLCluster()
    try await cluster.run("create table t (a int primary key, b int)")
    try await cluster.run("insert into t select i, i from generate_series(1, 10000) i")
    return cluster
  }

  @Test func `An index of a large table is recorded once the table is copied with it`() async throws {
    let cluster = try await largeTable()
    try await cluster.run("create index i on t (b)")
    let change = try #require(cluster.metadata.image.schemaChanges.ended[SchemaChangeID(rawValue: 1)])
    #expect(change.outcome == .completed)
    #expect(change.plan.text == "create index i on t (b)")
    #expect(change.plan.work.copies.map(\.rows) == [10_000])
    #expect(change.plan.work.copies[0].indexes.map(\.name) == ["t_pkey", "i"])
  }

  @Test(arguments: ["", " concurrently"])
  func `The progress of an index is shown until it is recorded`(option: String) async throws {
    let cluster = try await largeTable()
    try await cluster.run("create table seen (command text, name text, done bigint, total bigint)")
    let progress = "select command, relid::regclass::text, tuples_done, tuples_total from pg_stat_progress_create_index"
    // The first record plans the change, and the second has the index.
    cluster.metadata.beforeAppend = {
      cluster.metadata.beforeAppend = {
        await #expect(throws: Never.self) { try await cluster.runBeside("insert into seen " + progress) }
      }
    }
    try await cluster.run("create index\(option) on t using gin ((array[a, b]))")
    #expect(try await cluster.query("table seen") == [["CREATE INDEX" + option.uppercased(), "t", "10000", "10000"]])
    #expect(try await cluster.query(progress) == [])
  }

  @Test func `A statement whose copy does not fit the rows fails with the key, and changes nothing`() async throws {
    let cluster = try await largeTable()
    // The duplicate comes after the statement has looked at the rows, so the shard finds it.
    cluster.metadata.beforeAppend = {
      await #expect(throws: Never.self) { try await cluster.runBeside("insert into t values (0, 1)") }
    }
    let error = await cluster.failure("create unique index i on t (b)")
    let change = try #require(cluster.metadata.image.schemaChanges.ended[SchemaChangeID(rawValue: 1)])
    #expect(change.outcome == .failed)
    #expect(change.reason.hasPrefix("23505 duplicate key"))
    #expect(error?.detail == "Key (b)=(1) is duplicated.")
    #expect(error?.sqlState == .uniqueViolation)
    #expect(cluster.metadata.image.indexes.values.allSatisfy { $0.name != "i" })
  }
}
