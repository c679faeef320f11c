import EventLoop
import SQLTypes
import SessionCore
import Testing

@Suite(.stopsClusters) @LoopActor struct LargeInsertTests {
  @Test func `An INSERT that checks keys before its end may refer to its later rows`() async throws {
    let cluster = try await SQLCluster()
    try await cluster.run("create table node (id int primary key, next int) partition by range (id)")
    try await cluster.run("create table low_node partition of node for values from (0) to (100000)")
    try await cluster.run("alter table low_node add foreign key (next) references node")
    let count = BatchSizes.standard.uncheckedKeys + 10
    func insert(first: Int) -> String {
      "insert into node select n, \(first + 1) - n from generate_series(1, \(count)) n"
    }
    #expect(await cluster.failure(insert(first: count + 1))?.sqlState == .foreignKeyViolation)
    #expect(try await cluster.run(insert(first: count)) == "INSERT 0 \(count)")
  }
}
