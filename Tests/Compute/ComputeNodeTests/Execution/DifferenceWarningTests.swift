import EventLoop
import SQLTypes
import Testing

@Suite(.stopsClusters) @LoopActor struct DifferenceWarningTests {
  /// Runs each statement, and expects one warning with these words, or none.
  private func expect(_ cases: KeyValuePairs<String, String?>) async throws {
    let cluster = try await SQLCluster()
    for (statement, words) in cases {
      let before = cluster.client.notices.count
      try await cluster.run(statement)
      let warnings = cluster.client.notices.dropFirst(before).filter { $0.severity == .warning }.map(\.fields.message)
      #expect(warnings.count == (words == nil ? 0 : 1), "\(statement)")
      if let words { #expect(warnings.first?.contains(words) == true, "\(statement)") }
    }
  }

  @Test func `A statement is refused if it needs a real xmin, or a domain that is lost`() async throws {
    let cluster = try await SQLCluster()
    try await cluster.run("create domain pair as int[]")
    try await cluster.run(
      "create function f(anyelement) returns text immutable language plpgsql as 'begin return pg_typeof($1); end'")
    try await cluster.run("create table t (id int primary key, a int, p pair check (f(p::int[]) <> ''))")
    try await cluster.run("create view newest as select max(xmin::text::bigint) from t")
    for statement in [
      "select a from t where id = 1 and xmin::text::bigint % 10 > 7",
      "select * from (select xmin::text as v from t) s order by v::bigint", "select * from newest",
      "select xmin, count(*) from t group by 1", "select xmin::text = txid_current()::text from t",
      "select t.xmin from t left join t u on t.id = 1 group by 1",
      "select max(xmin::text) from t group by rollup (id)", "select max(xmin::text) > '7' from t where id = 1",
      "select array[p], to_json(array[p]) from t", "select array_length(array(select p from t), 2)",
      "do $$ declare p pair = '{1}'; n int = cardinality(array[p]); begin end $$",
      "alter table t add check (pg_typeof(p) = 'pair'::regtype)", "create index on t (f(p))",
      "create table v (p pair, g text generated always as (f(p)) stored)",
    ] {
      #expect(await cluster.failure(statement)?.sqlState == .featureNotSupported, "\(statement)")
    }
  }

  @Test(arguments: [
    "", "partition by hash (id); create table p partition of t for values with (modulus 1, remainder 0)",
  ])
  func `An UPDATE that reads xmin warns if it leaves a row unchanged`(partitions: String) async throws {
    try await expect([
      "create table t (id int primary key, a int, b text) \(partitions)": nil,
      "insert into t values (1, 1), (2, 2)": nil,
      "update t set a = 1": nil,
      "update t set a = 1, b = null where id = 1 returning xmin": "keeps its xmin",
      "update t set a = 1, b = 'x' where id = 1 returning xmin": nil,
      "update t set a = 1 where id = 1 and xmin = '0'": nil,
      "begin; update t set b = null where xmin <> '0'; commit": "keeps its xmin",
    ])
  }

  @Test func `A definition warns if a function loses a domain`() async throws {
    try await expect([
      "create domain code as char(3)": nil,
      "create function f(anyelement) returns anyelement immutable language plpgsql as 'begin return $1; end'": nil,
      "create table t (c code check (f(c::text) <> ''), cs code[] check (cardinality(cs) > 0))": nil,
      "create index on t (f(c))": "base type",
      "alter table t add check (cs::text <> '{a}')": "base type",
    ])
  }

  @Test func `A libc locale warns that it sorts by ICU's rules`() async throws {
    try await expect([
      "create collation a (locale = 'de_DE.utf8')": "rules of ICU",
      "create collation b (provider = icu, locale = 'de-DE')": nil,
      "create collation c (locale = 'C')": nil,
      "create database d template template0 locale 'de_DE.utf8'": "rules of ICU",
      "create database e template template0 locale_provider icu icu_locale 'de-DE'": nil,
    ])
  }
}
