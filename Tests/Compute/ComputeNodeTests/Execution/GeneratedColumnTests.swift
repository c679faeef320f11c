import EventLoop
import Execution
import Metadata
import SQLTypes
import Testing

@Suite(.stopsClusters) @LoopActor struct GeneratedColumnTests {
  @Test func `A generated column follows the columns that it is computed from`() async throws {
    let cluster = try await SQLCluster()
    try await cluster.run(
      """
      create table t (id int primary key, a int, b varchar(3), g int generated always as (a * 2) stored,
        h text generated always as (upper(b) || '!') stored);
      insert into t values (1, 5, 'x', default, default), (2, 6, 'y', default, default);
      insert into t (id, a) select 3, 7;
      update t set a = a + 1, b = 'z' where id = 1;
      insert into t values (2, 0, 'q') on conflict (id) do update set a = 100;
      """)
    #expect(try await cluster.copyIn("copy t from stdin", [[.integer(4), .integer(9), .text("c")]]) == "COPY 1")
    #expect(
      try await cluster.query("select * from t order by id") == [
        ["1", "6", "z", "12", "Z!"], ["2", "100", "y", "200", "Y!"], ["3", "7", nil, "14", nil],
        ["4", "9", "c", "18", "C!"],
      ])
    let inserted = await cluster.failure("insert into t values (5, 1, 'x', 3)")
    #expect(inserted?.sqlState == .generatedAlways)
    #expect(inserted?.message == "cannot insert a non-DEFAULT value into column \"g\"")
    #expect(await cluster.failure("update t set g = 1")?.message == "column \"g\" can only be updated to DEFAULT")
  }

  @Test func `A generated column keeps its sources, and is computed from its own row only`() async throws {
    let cluster = try await SQLCluster()
    try await cluster.run("create table t (id int primary key, a int, g int generated always as (a + id) stored)")
    #expect(
      await cluster.failure("alter table t drop a")?.detail == "column g of table t depends on column a of table t")
    #expect(
      await cluster.failure("create table u (h float generated always as (random()) stored)")?.message
        == "generation expression is not immutable")
  }
}
