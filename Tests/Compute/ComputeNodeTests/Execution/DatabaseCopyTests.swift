import EventLoop
import Metadata
import SQLTypes
import Testing

@Suite(.stopsClusters) @LoopActor struct DatabaseCopyTests {
  private func cluster(withTemplate sql: String...) async throws -> SQLCluster {
    let cluster = try await SQLCluster()
    try await cluster.run("create database shop")
    try await cluster.newSession(database: "shop")
    for text in sql { try await cluster.run(text) }
    return cluster
  }

  @Test func `A copy has the template's definitions, rows and sequences, and is independent of it`() async throws {
    let cluster = try await cluster(
      withTemplate: "create type size as enum ('s', 'l')", "alter type size add value 'm' before 'l'",
      """
      create table item (id serial primary key, size size, sizes size[], home regclass, parent int references item);
      insert into item (size, sizes, home) values ('m', '{l,m}', 'item');
      create materialized view counted as select count(*) from item;
      insert into item (size, parent) values ('l', 1);
      create function shrink() returns trigger language plpgsql as 'begin new.size = ''s''; return new; end';
      create trigger shrink before insert on item for each row execute function shrink();
      """)
    #expect(try await cluster.run("create database copy template shop") == "CREATE DATABASE")
    try await cluster.run("delete from item")
    try await cluster.newSession(database: "copy")
    try await cluster.run("insert into item (size) values ('l')")
    #expect(
      try await cluster.query("select concat_ws(' ', id, size, sizes, home = 'item'::regclass) from item order by id")
        == [["1 m {l,m} t"], ["2 l"], ["3 s"]])
    #expect(try await cluster.query("select * from counted") == [["1"]])
    #expect(await cluster.failure("delete from item where id = 1")?.sqlState == .foreignKeyViolation)
  }

  @Test func `A copy that fails leaves nothing, and can be repeated`() async throws {
    let cluster = try await cluster(
      withTemplate: "create table item (id int primary key, parent int references item)",
      "set session_replication_role = replica", "insert into item values (1, 2)")
    #expect(await cluster.failure("create database copy template shop")?.sqlState == .foreignKeyViolation)
    #expect(cluster.metadata.image.database(named: "copy") == nil)
    #expect(cluster.metadata.image.tables.count == 1)
    try await cluster.run("delete from item")
    #expect(try await cluster.run("create database copy template shop") == "CREATE DATABASE")
    #expect(await cluster.failure("create database copy template shop")?.sqlState == .duplicateDatabase)
  }

  @Test func `A plain oid is copied, with a warning if it belongs to an object of the template`() async throws {
    let cluster = try await cluster(
      withTemplate: "create table item (one oid, many oid[])",
      "insert into item values (23, array['item'::regclass::oid])")
    #expect(try await cluster.run("create database copy template shop") == "CREATE DATABASE")
    #expect(cluster.client.notices.count == 1)
  }

  @Test func `A bpchar without a length gets none in the copy`() async throws {
    let cluster = try await cluster(
      withTemplate: "create domain code as bpchar",
      "create table item (one bpchar primary key, many bpchar[], own code)",
      "insert into item values ('a ', '{\"b \"}', 'c ')", "create database copy template shop")
    try await cluster.newSession(database: "copy")
    #expect(try await cluster.query("select * from item where one = 'a' and own = 'c'") == [["a ", "{\"b \"}", "c "]])
  }

  @Test func `Only the template's owner may copy it`() async throws {
    let cluster = try await cluster(
      withTemplate: "create table item (id int)", "create role tester createdb", "set role tester")
    #expect(await cluster.failure("create database copy template shop")?.sqlState == .insufficientPrivilege)
  }
}
