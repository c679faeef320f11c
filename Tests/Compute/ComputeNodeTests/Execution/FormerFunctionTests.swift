import EventLoop
import Metadata
import SQLTypes
import Testing

/// Indexes and routines from before feature level 29, when `lower` ignored collations.
@Suite(.stopsClusters) @LoopActor struct FormerFunctionTests {
  private func append(_ command: Command, to cluster: SQLCluster) async throws {
    _ = try await cluster.metadata.append(AppendRequest(principal: "test", commands: [command]))
  }

  @Test func `An older index changes no query's result, and REINDEX renews it`() async throws {
    let cluster = try await SQLCluster()
    try await cluster.run(#"create table t (s text collate "C"); create index model on t (lower(s))"#)
    let model = try #require(cluster.metadata.image.indexes.values.first { $0.name == "model" })
    var parts = model.parts
    parts[0].expression?.storageExpression.replace("lower(", with: "pg_lower(")
    try await cluster.run("drop index model")
    let older = IndexDraft(name: "older", tableID: model.tableID, parts: parts, isUnique: true, options: model.options)
    try await append(.createIndex(older), to: cluster)
    try await cluster.run("insert into t values ('ÄB')")
    let search = #"select lower(s) from t where lower(s) = lower('ÄB' collate "C")"#
    #expect(try await cluster.query(search) == [["Äb"]])
    #expect(await cluster.failure("insert into t values ('äb')")?.sqlState == .uniqueViolation)
    try await cluster.run("insert into t values ('äb') on conflict (lower(s)) do nothing")
    func index() throws -> IndexDefinition { try #require(cluster.metadata.image.indexes(of: model.tableID).first) }
    try await append(.migration(.globalIndex(index().id, .request(.init()))), to: cluster)
    try await cluster.run("reindex table t")
    #expect(try GlobalIndexes(cluster.metadata.image).state(of: index())?.request != nil)
    try await cluster.run("insert into t values ('äb')")
    #expect(await cluster.failure("insert into t values ('Äb')")?.sqlState == .uniqueViolation)
    #expect(try await cluster.query(search) == [["Äb"]])
  }

  @Test func `Older objects that have bigint for xid8 work with the type`() async throws {
    let cluster = try await SQLCluster()
    try await cluster.run("create table t (x bigint primary key) partition by range (x)")
    try await cluster.run("create view v as select 7::bigint as x")
    try await cluster.run("create function f(bigint) returns bigint language sql as 'select 0'")
    var older = try #require(cluster.metadata.image.functions(named: "f").first)
    older.traits["level"] = nil
    try await append(.function(.create(older, orReplace: true)), to: cluster)
    for statement in [
      "create or replace function f(xid8) returns xid8 language sql as 'select $1'",
      "create function g(xid8) returns xid8 language sql as 'select $1'",
      "create or replace view v as select '7'::xid8 as x", "create table p (x xid8 primary key)",
      "alter table t attach partition p default", "insert into t select x from v",
      "create table c (x xid8 references t)", "insert into c select x from t",
    ] { try await cluster.run(statement) }
    #expect(try await cluster.query("select f(x), g(x) from t where x = any ('{7}'::xid8[])") == [["7", "7"]])
    #expect(
      try await cluster.query("select coalesce(x, 0), x::int, x::numeric, x::float8 from c") == [["7", "7", "7", "7"]])
    let sum = "select mysql.expression(x + y, '') from (select '9007199254740994'::xid8 x, 1::int2::xid8 y) s"
    #expect(try await cluster.query(sum) == [["9007199254740995"]])
    try await cluster.run("drop function f(xid8)")
    #expect(cluster.metadata.image.functions(named: "f").isEmpty)
  }

  @Test func `A listed database keeps the former functions in queries and generated columns`() async throws {
    let cluster = try await SQLCluster()
    let database = String(WellKnown.firstDatabase.rawValue)
    try await append(.setSetting(name: "sql.former_text_functions", value: database), to: cluster)
    try await cluster.run(#"create table t (s text collate "C", g text generated always as (lower(s)) stored)"#)
    try await cluster.run("insert into t values ('ÄB')")
    #expect(try await cluster.query("select g from t where g = lower(s)") == [["äb"]])
  }

  @Test func `REINDEX corrects older generated values, and finds their duplicates`() async throws {
    let cluster = try await SQLCluster()
    let database = String(WellKnown.firstDatabase.rawValue)
    try await append(.setSetting(name: "sql.former_text_functions", value: database), to: cluster)
    try await cluster.run(#"create table t (s text collate "C", g text generated always as (lower(s)) stored unique)"#)
    try await cluster.run("insert into t values ('ÄB')")
    try await append(.setSetting(name: "sql.former_text_functions", value: nil), to: cluster)
    try await cluster.run("insert into t (s) values ('Äb')")
    #expect(await cluster.failure("reindex table t")?.sqlState == .uniqueViolation)
    try await cluster.run("delete from t where s = 'Äb'")
    try await cluster.run("reindex table t")
    #expect(try await cluster.query("select g from t") == [["Äb"]])
  }

  @Test(arguments: [
    #"sql as 'select lower($1 collate "C")'"#, #"plpgsql as 'begin return lower($1 collate "C"); end'"#,
  ])
  func `Only a listed routine keeps the former functions`(body: String) async throws {
    let cluster = try await SQLCluster()
    for name in ["older", "newer"] {
      try await cluster.run("create function \(name)(text) returns text immutable language \(body)")
    }
    let older = try #require(cluster.metadata.image.functions(named: "older").first)
    try await append(.setSetting(name: "sql.former_routines", value: String(older.id.rawValue)), to: cluster)
    #expect(try await cluster.query("select older('ÄB'), newer('ÄB')") == [["äb", "Äb"]])
  }
}
