import EventLoop
import Execution
import Metadata
import SQLTypes
import Testing

@Suite(.stopsClusters) @LoopActor struct TableAsTests {
  @Test func `Temporary objects belong to their session`() async throws {
    let cluster = try await SQLCluster()
    try await cluster.run("create table t (a int); insert into t values (1)")
    try await cluster.run("create temp table t (a text); insert into t values ('mine')")
    #expect(try await cluster.query("select a from t") == [["mine"]])
    #expect(try await cluster.query("select a from public.t") == [["1"]])
    #expect(try await cluster.query("select a from pg_temp.t") == [["mine"]])
    let first = cluster.session
    try await cluster.newSession()
    #expect(try await cluster.query("select a from t") == [["1"]])
    #expect(cluster.metadata.image.schemas.values.contains { $0.session != nil })
    first.close()
    await expectEventually { !cluster.metadata.image.schemas.values.contains { $0.session != nil } }
  }

  @Test func `Databases do not see each other's tables`() async throws {
    let cluster = try await SQLCluster()
    try await cluster.run("create table t (a int)")
    #expect(try await cluster.run("create database test template template0 encoding 'utf8'") == "CREATE DATABASE")
    try await cluster.newSession(database: "test")
    #expect(await cluster.failure("select * from t")?.sqlState == .undefinedTable)
    try await cluster.run(
      "create table t (b text); insert into t values ('x'); create schema s; create table s.u (a int)")
    #expect(
      try await cluster.query("select relname from pg_class where relkind = 'r' and oid >= 16384 order by 1") == [
        ["t"], ["u"],
      ])
    #expect(await cluster.failure("drop database test")?.sqlState == .objectInUse)
    cluster.session.close()
    try await cluster.newSession()
    #expect(try await cluster.query("select * from t") == [])
    #expect(try await cluster.run("drop database test") == "DROP DATABASE")
    #expect(await cluster.failure("drop database test")?.sqlState == .invalidCatalogName)
    #expect(cluster.metadata.image.tables.count == 1)
  }
}
