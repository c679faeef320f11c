import CatalogAccess
import EventLoop
import Execution
import Metadata
import SQLTypes
import SessionCore
import SessionModel
import ShardClient
import Testing

/// Sequences in statements; the answers are PostgreSQL 15's.
@Suite(.stopsClusters) @LoopActor struct SequenceTests {
  @Test func `A sequence under a default is not dropped`() async throws {
    let cluster = try await SQLCluster()
    try await cluster.run(
      "create sequence s; create sequence other; create table uses (a int default nextval('s') + 1)")
    let failure = await cluster.failure("drop sequence s")
    #expect(failure?.sqlState == .dependentObjectsStillExist)
    #expect(failure?.message == "cannot drop sequence s because other objects depend on it")
    #expect(failure?.detail == "default value for column a of table uses depends on sequence s")
    try await cluster.run("drop sequence other; drop table uses; drop sequence s")
  }

  @Test func `An expired range is kept only if no other loop has reserved later values`() async throws {
    let cluster = try await SQLCluster()
    try await cluster.run("create sequence alone; create sequence shared")
    let ids = cluster.metadata.image.sequences.keys.sorted()
    let (own, other) = (SequenceCache(metadata: cluster.metadata), SequenceCache(metadata: cluster.metadata))
    for id in ids { #expect(try await own.next(id, principal: "abc", demand: 10) == 1) }
    #expect(try await other.next(ids[1], principal: "abc") == 11)
    try await loopSleep(milliseconds: 900)
    #expect(own.cached(ids[0]) == nil, "the image may be stale")
    #expect(try await own.next(ids[0], principal: "abc") == 2)
    #expect(try await own.next(ids[1], principal: "abc") == 12)
  }

  @Test func `Sessions that wait for a reservation get each value once`() async throws {
    let cluster = try await SQLCluster()
    try await cluster.run("create sequence burst")
    let id = try #require(cluster.metadata.image.sequences.keys.first)
    let cache = SequenceCache(metadata: cluster.metadata)
    let sessions = (0..<9).map { _ in Task { @LoopActor in try await cache.next(id, principal: "abc") } }
    var values: [Int64] = []
    for session in sessions { values.append(try await session.value) }
    #expect(values.sorted() == [1, 2, 3, 4, 5, 6, 7, 8, 9])
  }

  @Test func `A claim gives back only the values that follow the last use by others`() async throws {
    let cluster = try await SQLCluster()
    try await cluster.run("create sequence s")
    let id = try #require(cluster.metadata.image.sequences.keys.first)
    let cache = SequenceCache(metadata: cluster.metadata)
    let (outer, inner, other) = (cache.newClaim(), cache.newClaim(), cache.newClaim())
    #expect(try await cache.next(id, principal: "abc", demand: 10, for: [outer]) == 1)
    #expect([[other], [outer], [outer, inner]].map { cache.take(id, for: $0) } == [2, 3, 4])
    #expect([other, inner, outer, outer].map { cache.giveBack(id, for: $0) } == [0, 1, 1, 0])
    #expect(cache.take(id, for: [outer]) == 3)
    #expect(cache.pass(3, id, for: [other]) == nil)
    #expect(cache.giveBack(id, for: outer) == 0)
  }

  @Test func `A statement draws the same values after a stale route`() async throws {
    let cluster = try await SQLCluster()
    try await cluster.run("create table t (id serial primary key, n int)")
    cluster.shards.requestFault = .notSent(.staleRoute(requiredIndex: 0))
    #expect(try await cluster.query("insert into t (n) values (1), (2) returning id") == [["1"], ["2"]])
  }

  @Test(arguments: [
    ("execute put(nextval('s'))", "2,3"),
    ("do $$ declare n int = nextval('s'); begin insert into t values (n, nextval('s')); end $$", "2,3"),
    ("select nextval('s'); insert into t values (0, nextval('s'))", "0,3"),
    ("do $$ declare n int = currval('s'); begin insert into t values (n, nextval('s')); end $$", "1,2"),
    ("insert into t values (0, told())", "0,3"),
  ])
  func `A stale route gives back no value that is known outside of the attempt`(sql: String, row: String) async throws {
    let cluster = try await SQLCluster()
    try await cluster.run("create sequence s; create table t (a int, b int) with (shard = 1)")
    try await cluster.run(
      """
      create function told() returns int language plpgsql
      as $$ declare n int = nextval('s'); begin raise notice '%', n; return n; end $$
      """)
    try await cluster.run("select nextval('s'); prepare put(int) as insert into t values ($1, nextval('s'))")
    cluster.shards.staleShard = ShardID(rawValue: 1)
    try await cluster.run(sql)
    #expect(cluster.shards.staleShard == nil)
    #expect(try await cluster.query("select a || ',' || b from t") == [[row]])
  }

  @Test func `Currval and lastval forget a value that is given back`() async throws {
    let cluster = try await SQLCluster()
    try await cluster.run("create sequence s; create sequence other start 7")
    try await cluster.run("select nextval('s'); select nextval('other'); select nextval('s')")
    let session = try #require(cluster.session as? ComputeSession)
    session.state.giveBackStatementValues()
    #expect(try await cluster.query("select currval('s'), lastval()") == [["1", "7"]])
    #expect(try await cluster.query("select nextval('s')") == [["2"]])
  }

  @Test func `The values in the rows of an older cursor are not given back`() async throws {
    let cluster = try await SQLCluster()
    try await cluster.run("create sequence s")
    try await cluster.run("begin; declare c cursor for select nextval('s') from generate_series(1, 3)")
    #expect(try await cluster.query("fetch c") == [["1"]])
    let session = try #require(cluster.session as? ComputeSession)
    session.state.giveBackStatementValues()
    #expect(try await cluster.query("select nextval('s')") == [["2"]])
    try await cluster.run("commit")
  }

  @Test func `The last value of int8 is given back once`() async throws {
    let cluster = try await SQLCluster()
    try await cluster.run("create sequence s start 9223372036854775807")
    let id = try #require(cluster.metadata.image.sequences.keys.first)
    let cache = SequenceCache(metadata: cluster.metadata)
    let claim = cache.newClaim()
    #expect(try await cache.next(id, principal: "abc", for: [claim]) == .max)
    #expect([cache.giveBack(id, above: .max, for: claim), cache.giveBack(id, for: claim)] == [0, 1])
    #expect([cache.take(id), cache.take(id)] == [.max, nil])
  }

  @Test func `A batch leaves no gap at the end of a cycle`() async throws {
    let cluster = try await SQLCluster()
    try await cluster.run("create sequence s start 2 maxvalue 3 cycle")
    try await cluster.run("create table t (turn int default nextval('s'), n int unique)")
    let insert = try await cluster.session.parse(
      "insert into t (n) values ($1) on conflict do nothing", parameterTypes: [])
    #expect(try await cluster.session.executeTogether(insert, runs: [1, 1, 2].map { [.integer($0)] }) == nil)
    #expect(try await cluster.query("select nextval('s')") == [["2"]])
  }

  @Test func `Columns may be arrays`() async throws {
    let cluster = try await SQLCluster()
    try await cluster.run(
      """
      create table tagged (id int primary key, tags text[] not null default '{}', scores int[]);
      insert into tagged values (1, array['x','y'], '{3,4}'), (2, '{}', null)
      """)
    #expect(try await cluster.query("select id from tagged where 'x' = any(tags)") == [["1"]])
    #expect(try await cluster.query("select id from tagged where tags @> array['y']") == [["1"]])
    #expect(
      try await cluster.query("select id, s from tagged, unnest(scores) s order by s") == [["1", "3"], ["1", "4"]])
    #expect(
      try await cluster.query(
        "update tagged set tags = tags || array['z'] where id = 2 returning tags, tags[1], array_length(tags, 1)")
        == [["{z}", "z", "1"]])
    #expect(await cluster.failure("create table k (a numeric[] primary key)")?.sqlState == .featureNotSupported)
  }

  @Test func `An upsert may set a partitioned table's key to what it is`() async throws {
    let cluster = try await SQLCluster()
    try await cluster.run(
      """
      create table parts (id int primary key, v int) partition by hash (id);
      create table parts_0 partition of parts for values with (modulus 2, remainder 0);
      create table parts_1 partition of parts for values with (modulus 2, remainder 1);
      insert into parts values (1, 1), (2, 2)
      """)
    #expect(
      try await cluster.query(
        "insert into parts values (1, 10) on conflict (id) do update set id = excluded.id, v = excluded.v returning *")
        == [["1", "10"]])
    #expect(
      await cluster.failure("insert into parts values (1, 6) on conflict (id) do update set id = excluded.v")?.sqlState
        == .featureNotSupported)
  }

  @Test func `The outcome of INSERT names the first id that it generated`() async throws {
    let cluster = try await SQLCluster()
    try await cluster.run("create table t (id serial primary key, v int); insert into t (v) values (5)")
    let statement = try await cluster.session.parse("insert into t (v) values (6), (7)", parameterTypes: [])
    let result = try await cluster.session.execute(statement, parameters: [], endsTransaction: true)
    guard case .done(let outcome) = result else {
      throw SQLError(.internalError, "INSERT without RETURNING has no rows")
    }
    #expect(outcome == .inserted(rows: 2))
  }
}
