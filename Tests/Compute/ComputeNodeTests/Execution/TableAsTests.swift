import EventLoop
import Execution
import Metadata
import SQLTypes
import Testing

@Suite(.stopsClusters) @LoopActor struct TableAsTests {
  @Test(arguments: [
    "create table u as select * from t", "create materialized view u as select * from t",
    "create table u (like t including all)", "create role u in role abc",
  ])
  func `A definition that is cancelled after its first record leaves nothing`(sql: String) async throws {
    let cluster = try await SQLCluster()
    try await cluster.run("create table t (a int); create index on t (a); insert into t values (1)")
    cluster.metadata.afterAppend = { cluster.session.cancel() }
    #expect(await cluster.failure(sql)?.sqlState == .queryCanceled)
    try await cluster.run(sql)
  }

  @Test func `DROP SCHEMA drops all of its schemas or none`() async throws {
    let cluster = try await SQLCluster()
    try await cluster.run("create schema a; create schema b; create table b.t (n int)")
    #expect(await cluster.failure("drop schema a, b")?.sqlState == .dependentObjectsStillExist)
    #expect(try await cluster.run("drop schema a, b, a cascade") == "DROP SCHEMA")
  }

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

  @Test func `Under the locale C, citext and trigrams know only ASCII letters`() async throws {
    let cluster = try await SQLCluster()
    try await cluster.run("create database plain template template0 locale 'C'")
    try await cluster.newSession(database: "plain")
    for sql in [
      "create extension citext", "create extension pg_trgm", "create table t (name citext primary key, note text)",
      "create index on t using gin (note gin_trgm_ops)", "insert into t values ('Äb', 'aäb'), ('äb', 'other')",
    ] { try await cluster.run(sql) }
    #expect(await cluster.failure("insert into t values ('ÄB')")?.sqlState == .uniqueViolation)
    for test in ["name = 'ÄB'", "name like 'ÄB%'", "array[name] @> '{ÄB}'", "note % 'b a'", "note like '%aäb'"] {
      #expect(try await cluster.query("select name from t where " + test) == [["Äb"]], "\(test)")
    }
  }

  @Test func `A database orders its texts as its locale says, also over partitions`() async throws {
    let cluster = try await SQLCluster()
    try await cluster.run("create database swedish template template0 lc_ctype 'C' lc_collate 'sv_SE.UTF-8'")
    try await cluster.newSession(database: "swedish")
    try await cluster.run(
      """
      create table t (a text primary key, c text collate "C") partition by range (a);
      create table low partition of t for values from (minvalue) to ('a');
      create table high (like t);
      insert into high values ('a', 'a'), ('ä', 'ä'), ('å', 'å');
      alter table t attach partition high for values from ('a') to (maxvalue);
      insert into t values ('B', 'B'), ('Z', 'Z');
      """)
    for (sql, answer) in [
      ("show lc_collate", "sv_SE.UTF-8"), ("select a from t order by a", "a B Z å ä"),
      ("select a from t order by array[a]", "a B Z å ä"), ("select a from t order by array[c]", "B Z a ä å"),
      ("select a from t where a ilike 'Ä' or a ~ '\\w' order by a", "a B Z"),
      ("select to_tsvector('simple', 'ÄB')", "'Äb':1"),
      ("select c from t order by c", "B Z a ä å"), ("select distinct a || '' from t order by 1 desc limit 2", "ä å"),
      ("select a from t where a > 'b' and a < 'ä' order by a", "B Z å"), ("select min(a) || max(a) from t", "aä"),
      ("select a from t where a < all (array['b', 'c'])", "a"), ("select least('B', 'a')", "a"),
      ("select a from t where c < 'a' order by a", "B Z"), ("select string_agg(a, '' order by a) from t", "aBZåä"),
      ("select a from t union select 'b' order by 1 limit 3", "a b B"),
      ("select a from t order by jsonb_build_object(a, 1)", "a B Z å ä"),
      ("select a from t where to_jsonb(a) < '\"c\"' order by row(1, to_jsonb(a))", "a B"),
    ] {
      #expect(try await cluster.query(sql) == answer.split(separator: " ").map { [String($0)] }, "\(sql)")
    }
  }

  @Test func `An installer creates its database from template1, which stays empty`() async throws {
    let cluster = try await SQLCluster()
    try await cluster.run("create table t (a int)")
    try await cluster.newSession(database: "template1")
    #expect(await cluster.failure("select * from t")?.sqlState == .undefinedTable)
    #expect(await cluster.failure("create schema s")?.sqlState == .insufficientPrivilege)
    try await cluster.run("create database backups encoding 'SQL_ASCII' template template0")
    #expect(try await cluster.query("select encoding from pg_database where datname = 'backups'") == [["6"]])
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
