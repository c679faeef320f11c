import EventLoop
import Execution
import SQLTypes
import SessionModel
import Testing

@Suite(.stopsClusters) @LoopActor struct RepeatedRunTests {
  @Test func `A batch that is undone leaves no gap in its sequences`() async throws {
    let cluster = try await SQLCluster()
    try await cluster.run("create sequence down increment -10")
    try await cluster.run("create table t (id serial, step int default nextval('down'), n int unique)")
    let insert = try await cluster.session.parse(
      "insert into t (n) values ($1) on conflict do nothing", parameterTypes: [])
    let runs: [[StoredValue]] = [[.integer(1)], [.integer(1)], [.integer(2)]]
    #expect(try await cluster.session.executeTogether(insert, runs: runs) == nil)
    for run in runs { _ = try await cluster.session.execute(insert, parameters: run, endsTransaction: true) }
    #expect(try await cluster.query("select id, step from t order by n") == [["1", "-1"], ["3", "-21"]])
  }

  @Test func `The literal now is the time of its own transaction`() async throws {
    let cluster = try await SQLCluster()
    try await cluster.run("create table t (literal timestamptz, called timestamptz default now())")
    try await cluster.run("insert into t values ('now')")
    #expect(try await cluster.query("select literal = called from t") == [["t"]])
  }

  @Test func `A literal that reads the clock in a kept plan causes one warning`() async throws {
    let cluster = try await SQLCluster()
    let cases: [(sql: String, warnings: Int)] = [
      ("create table t (id serial, day date)", 0), ("select 'today'::date", 0),
      ("prepare p as insert into t (day) values ('today')", 0), ("execute p", 1), ("execute p", 0),
      ("prepare word as select 'today'", 0), ("execute word", 0),
      ("create function f() returns date language plpgsql as $$ begin return 'today'::date; end $$", 0),
      ("select f(), f()", 1), ("select f()", 0),
      ("create procedure g() language plpgsql as $$ begin update t set day = 'tomorrow'; end $$", 0),
      ("call g()", 1), ("do $$ begin update t set day = 'today'; end $$", 0),
    ]
    for (sql, warnings) in cases {
      let known = cluster.client.notices.count
      _ = try await cluster.query(sql)
      #expect(cluster.session.commitsAtOnce())
      #expect(cluster.client.notices.count - known == warnings, "\(sql)")
    }
  }

  @Test(arguments: [false, true])
  func `The literal now warns only if a Sync has followed its Parse`(syncs: Bool) async throws {
    let cluster = try await SQLCluster()
    try await cluster.run("create table t (at timestamptz)")
    let known = cluster.client.notices.count
    let insert = try await cluster.session.parse("insert into t values ('now')", parameterTypes: [])
    if syncs { #expect(cluster.session.commitsAtOnce()) }
    _ = try await cluster.session.execute(insert, parameters: [], endsTransaction: true)
    #expect(cluster.client.notices.count - known == (syncs ? 1 : 0))
  }

  @Test func `A condition that is tested after locking warns once, even without rows`() async throws {
    let cluster = try await SQLCluster()
    try await cluster.run("create table t (n int)")
    try await cluster.run("create function total() returns bigint language sql as 'select sum(n) from t'")
    try await cluster.run("create function one() returns int language plpgsql as 'begin return 1; end'")
    for (sql, warnings) in [
      ("update t set n = total()", 0), ("delete from t where n = one()", 0),
      ("delete from t where n = total()", 1), ("delete from t where n = total()", 0),
    ] {
      let known = cluster.client.notices.count
      try await cluster.run(sql)
      #expect(cluster.client.notices.count - known == warnings, "\(sql)")
    }
  }

  @Test func `The written order of WITH warns if the result may differ from PostgreSQL's`() async throws {
    let cluster = try await SQLCluster()
    try await cluster.run("create table t (n int primary key)")
    try await cluster.run("create table u (n int)")
    try await cluster.run("create function f() returns trigger language plpgsql as 'begin return new; end'")
    try await cluster.run("create trigger f before insert on t for each row execute function f()")
    try await cluster.run("insert into t values (1)")
    for (sql, warnings) in [
      ("with gone as (delete from t) insert into t values (1)", 0),
      ("with gone as (delete from t where 1 / n = 1) insert into t values (0)", 1),
      ("with copied as (insert into u select n from t for update) delete from t", 1),
    ] {
      let known = cluster.client.notices.count
      try await cluster.run(sql)
      #expect(cluster.client.notices.count - known == warnings, "\(sql)")
    }
  }

  @Test func `A rule warns if it draws a number for a row that its command leaves out`() async throws {
    let cluster = try await SQLCluster()
    try await cluster.run("create table t (id serial, n int)")
    try await cluster.run("create table trail (id int)")
    try await cluster.run("create rule r as on insert to t do instead insert into trail select new.id where new.n > 0")
    let known = cluster.client.notices.count
    try await cluster.run("insert into t (n) values (1)")
    #expect(cluster.client.notices.count == known)
    try await cluster.run("insert into t (n) values (0)")
    #expect(cluster.client.notices.count == known + 1)
  }
}
