import EventLoop
import Execution
import PostgresWire
import SQLTypes
import Testing

/// Statements whose results were compared with PostgreSQL 15.
@Suite(.stopsClusters) @LoopActor struct SQLSweepTests {
  @Test(
    arguments: [
      ("select 1 = 'a'", 12), ("select 'a' < 1", 8), ("select 2 between 1 and 'x'", 24), ("select abs('x'::int)", 12),
    ])
  func `An error of a literal points at the literal`(sql: String, position: Int) async throws {
    let cluster = try await SQLCluster()
    let error = await cluster.failure(sql)
    #expect(error?.sqlState == .invalidTextRepresentation)
    #expect(error?.position == position)
  }

  @Test func `A unique index is refused where rows contradict it`() async throws {
    let cluster = try await SQLCluster()
    try await cluster.run(
      """
      create table t (a int, b text);
      insert into t values (1, 'x'), (1, 'y'), (null, 'z'), (null, 'z')
      """)
    #expect(
      await cluster.failure("create unique index t_a on t (a)")
        == SQLError(
          .uniqueViolation, "could not create unique index \"t_a\"", detail: "Key (a)=(1) is duplicated.",
          schema: "public", table: "t", constraint: "t_a"))
    #expect(try await cluster.run("create unique index t_ab on t (a, b)") == "CREATE INDEX")
  }

  @Test func `Columns whose names differ in case only are refused`() async throws {
    let cluster = try await SQLCluster()
    let error = await cluster.failure("create table t (a int, \"A\" int)")
    #expect(error?.sqlState == .featureNotSupported)
    #expect(
      error?.message == "columns \"a\" and \"A\", whose names differ in case only, are not supported")
    #expect(try await cluster.query("select \"A\" from (select 1 as a, 2 as \"A\") x") == [["2"]])
  }

  @Test func `An interval is no primary key`() async throws {
    let cluster = try await SQLCluster()
    #expect(await cluster.failure("create table t (i interval primary key)")?.sqlState == .featureNotSupported)
  }
}
