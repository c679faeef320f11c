import EventLoop
import Execution
import Metadata
import SQLTypes
import SessionModel
import Testing

/// BEGIN … COMMIT with definitions and rows is one thing.
@Suite(.stopsClusters) @LoopActor struct BlockDefinitionTests {
  @Test func `A block that defines and writes is committed as a whole`() async throws {
    let cluster = try await SQLCluster()
    try await cluster.run("create table old (a int primary key) with (shard = 1); insert into old values (1)")
    try await cluster.run("begin")
    try await cluster.run("insert into old values (2)")
    try await cluster.run("create table new (id serial primary key, b text) with (shard = 2)")
    try await cluster.run("insert into new (b) values ('x'), ('y')")
    try await cluster.run("create index on new (b)")
    try await cluster.run("create view both_tables as select id, b from new join old on a = id")
    #expect(try await cluster.query("select * from both_tables order by 1") == [["1", "x"], ["2", "y"]])
    #expect(try await cluster.query("select to_regclass('new') is not null") == [["t"]])
    #expect(cluster.metadata.image.tables.count == 1)
    try await cluster.run("commit")
    #expect(cluster.metadata.image.tables.count == 2)
    #expect(cluster.metadata.image.transactions.definitions.isEmpty)
    #expect(try await cluster.query("select * from both_tables order by 1") == [["1", "x"], ["2", "y"]])
    try await cluster.run("insert into new (b) values ('z')")
    #expect(try await cluster.query("select id from new where b = 'z'") == [["3"]])
    #expect(cluster.client.notices.isEmpty)
  }

  @Test func `A rollback leaves nothing`() async throws {
    let cluster = try await SQLCluster()
    try await cluster.run("create table kept (a int primary key); insert into kept values (1), (2)")
    try await cluster.run("begin")
    try await cluster.run("truncate kept")
    #expect(try await cluster.query("select count(*) from kept") == [["0"]])
    try await cluster.run("insert into kept values (7)")
    try await cluster.run("rollback")
    #expect(try await cluster.query("select count(*) from kept") == [["2"]])
    try await cluster.run("begin")
    try await cluster.run("drop table kept")
    try await cluster.run("create table made (a int)")
    try await cluster.run("insert into made values (1)")
    try await cluster.run("create table made_too (a int)")
    #expect(await cluster.failure("select * from kept")?.sqlState == .undefinedTable)
    try await cluster.run("rollback")
    #expect(try await cluster.query("select count(*) from kept") == [["2"]])
    #expect(try await cluster.query("select to_regclass('made') is null") == [["t"]])
    #expect(cluster.client.notices.isEmpty)
    // The names are free at once.
    try await cluster.run("create table made (b text)")
  }

  @Test func `Another session sees nothing before the commit, and cannot take the name`() async throws {
    let cluster = try await SQLCluster()
    try await cluster.run("begin")
    try await cluster.run("create table t (a int)")
    try await cluster.newSession()
    #expect(await cluster.failure("select * from t")?.sqlState == .undefinedTable)
    #expect(try await cluster.query("select count(*) from pg_class where relname = 't'") == [["0"]])
    #expect(await cluster.failure("create table t (a int)")?.sqlState == .duplicateTable)
  }

  @Test func `ROLLBACK TO undoes definitions after the savepoint`() async throws {
    let cluster = try await SQLCluster()
    try await cluster.run("begin")
    try await cluster.run("create table first (a int)")
    try await cluster.run("savepoint s")
    try await cluster.run("create table second (a int)")
    try await cluster.run("rollback to s")
    #expect(await cluster.failure("select * from second")?.sqlState == .undefinedTable)
    try await cluster.run("rollback to s")
    try await cluster.run("commit")
    #expect(cluster.metadata.image.tables.values.map(\.name) == ["first"])
  }

  @Test func `A closed session's definitions are dropped`() async throws {
    let cluster = try await SQLCluster()
    try await cluster.run("begin")
    try await cluster.run("create table t (a int)")
    cluster.session.close()
    await expectEventually { cluster.metadata.image.transactions.definitions.isEmpty }
    #expect(cluster.metadata.image.tables.isEmpty)
  }

  @Test func `A query of several statements defines all or nothing, and may drop a role after its objects`()
    async throws
  {
    let cluster = try await SQLCluster()
    await #expect(throws: SQLError.self) { try await cluster.run("create table t (a int); create table t (b int)") }
    #expect(cluster.metadata.image.tables.isEmpty)
    try await cluster.run("create role r; create schema s authorization r")
    try await cluster.run("drop schema s; drop role r")
    #expect(cluster.metadata.image.role(named: "r") == nil)
  }

  @Test func `A block alters a table that was there before, and its rows`() async throws {
    let cluster = try await SQLCluster()
    try await cluster.run("create table t (a int primary key, b text); insert into t values (1, 'x'), (2, 'y')")
    try await cluster.run("begin")
    try await cluster.run("update t set b = 'z' where a = 2")
    try await cluster.run("alter table t add column c int not null default 5")
    try await cluster.run("update t set c = a where b = 'x'")
    try await cluster.run("alter table t rename column b to name")
    try await cluster.run("insert into t values (3, 'new', 7)")
    #expect(
      try await cluster.query("select a, name, c from t order by a") == [
        ["1", "x", "1"], ["2", "z", "5"], ["3", "new", "7"],
      ])
    // Others see the table as it was.
    #expect(cluster.metadata.image.tables.values.first?.columns.map(\.name) == ["a", "b"])
    try await cluster.run("commit")
    #expect(cluster.metadata.image.tables.values.first?.columns.map(\.name) == ["a", "name", "c"])
    #expect(
      cluster.metadata.image.tables.values.first?.definitionIndex
        == cluster.metadata.image.transactions.open.values.map(\.index).max())
    #expect(
      try await cluster.query("select a, name, c from t order by a") == [
        ["1", "x", "1"], ["2", "z", "5"], ["3", "new", "7"],
      ])
    #expect(cluster.client.notices.isEmpty)
  }

  @Test func `A rollback leaves an altered table as it was`() async throws {
    let cluster = try await SQLCluster()
    try await cluster.run("create table t (a int primary key, b text); insert into t values (1, 'x'), (2, 'x')")
    let before = cluster.metadata.image
    try await cluster.run("begin")
    try await cluster.run("alter table t drop column b, add column c int")
    #expect(try await cluster.query("select * from t order by a") == [["1", nil], ["2", nil]])
    try await cluster.run("rollback")
    #expect(cluster.metadata.image.tables == before.tables)
    #expect(try await cluster.query("select * from t order by a") == [["1", "x"], ["2", "x"]])
    try await cluster.run("begin")
    let error = await cluster.failure("create unique index on t (b)")
    #expect(error?.sqlState == .uniqueViolation)
    try await cluster.run("rollback")
    #expect(cluster.client.notices.isEmpty)
  }

  @Test func `An index cannot be built concurrently in a block`() async throws {
    let cluster = try await SQLCluster()
    try await cluster.run("create table t (a int)")
    try await cluster.run("begin")
    #expect(
      await cluster.failure("create index concurrently on t (a)")
        == SQLError(.activeSQLTransaction, "CREATE INDEX CONCURRENTLY cannot run inside a transaction block"))
    try await cluster.run("rollback")
  }
}
