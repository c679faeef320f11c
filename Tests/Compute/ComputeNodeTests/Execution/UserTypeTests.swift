import EventLoop
import Execution
import Metadata
import SQLTypes
import Testing

@Suite(.stopsClusters) @LoopActor struct UserTypeTests {
  @Test func `An enum's values are compared by their order, whatever their names`() async throws {
    let cluster = try await SQLCluster()
    try await cluster.run(
      """
      create type mood as enum ('sad', 'ok', 'happy');
      create table p (name text, m mood default 'ok');
      create index on p (m);
      insert into p values ('a', 'happy'), ('b', 'sad');
      insert into p (name) values ('c');
      alter type mood add value 'fine' after 'ok';
      insert into p values ('d', 'fine');
      alter type mood rename value 'ok' to 'so-so';
      insert into p (name) values ('e');
      """)
    #expect(
      try await cluster.query("select name, m from p where m > 'sad' order by m desc, name") == [
        ["a", "happy"], ["d", "fine"], ["c", "so-so"], ["e", "so-so"],
      ])
    #expect(
      try await cluster.query("select min(m), max(m), enum_range(min(m)), array_agg(m order by m) from p") == [
        ["sad", "happy", "{sad,so-so,fine,happy}", "{sad,so-so,so-so,fine,happy}"]
      ])
    #expect(
      try await cluster.query("select m::text || '!', concat(m), to_json(m), pg_typeof(m) from p where name = 'a'") == [
        ["happy!", "happy", "\"happy\"", "mood"]
      ])
    let error = await cluster.failure("insert into p values ('f', 'glad')")
    #expect(error?.sqlState == .invalidTextRepresentation)
    #expect(error?.message == "invalid input value for enum mood: \"glad\"")
  }

  @Test func `A type that a table uses goes with CASCADE only, and takes the column with it`() async throws {
    let cluster = try await SQLCluster()
    try await cluster.run("create type mood as enum ('sad'); create table p (a int, m mood, n mood[])")
    let error = await cluster.failure("drop type mood")
    #expect(error?.sqlState == .dependentObjectsStillExist)
    #expect(error?.message == "cannot drop type mood because other objects depend on it")
    #expect(
      error?.detail == "column m of table p depends on type mood\ncolumn n of table p depends on type mood")
    try await cluster.run("drop type mood cascade")
    #expect(try await cluster.query("select * from p") == [])
    #expect(cluster.columns == ["a"])
    #expect(await cluster.failure("create table q (m mood)")?.sqlState == .undefinedObject)
  }

  @Test func `A type is part of its transaction`() async throws {
    let cluster = try await SQLCluster()
    try await cluster.run(
      "begin; create type mood as enum ('sad', 'ok'); create table p (m mood); insert into p values ('ok'); rollback")
    #expect(await cluster.failure("select 'ok'::mood")?.message == "type \"mood\" does not exist")
    try await cluster.run(
      "begin; create type mood as enum ('sad', 'ok'); create table p (m mood); insert into p values ('ok'); commit")
    #expect(try await cluster.query("select * from p") == [["ok"]])
    #expect(
      try await cluster.query("select enumlabel from pg_enum where enumtypid = 'mood'::regtype order by enumsortorder")
        == [["sad"], ["ok"]])
  }
}
