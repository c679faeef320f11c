import EventLoop
import SQLTypes
import Testing

@Suite(.stopsClusters) @LoopActor struct JoinKeyTests {
  @Test func `A join fetches only the partners of a much smaller table, also if its keys need several rounds`()
    async throws
  {
    let cluster = try await SQLCluster()
    try await cluster.run("create table item (id int primary key, code text unique) with (shard = 1)")
    try await cluster.run("create table wanted (id int primary key, code text) with (shard = 2)")
    // The codes of the wanted rows have 2.2 MB.
    try await cluster.run(
      "insert into item select i, rpad(i::text, case when i <= 1100 then 2000 else 6 end, 'x') from generate_series(1, 12000) i"
    )
    try await cluster.run("insert into wanted select * from item where id <= 1100")
    try await cluster.run("analyze")
    for (column, work) in [("id", "rows=1100 loops=1"), ("code", "rows=366 loops=3")] {
      let query = "select item.id from wanted join item using (\(column)) order by 1"
      #expect(try await cluster.query(query) == (1...1100).map { [String($0)] })
      let plan = try await cluster.query("explain analyze " + query).compactMap { $0[0] }
      let scan = try #require(plan.first { $0.contains("Remote Scan on item") })
      #expect(scan.contains(work), "\(plan)")
    }
  }
}
