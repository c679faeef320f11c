import EventLoop
import Testing

@Suite(.stopsClusters) @LoopActor struct ApproximationTests {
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

  @Test func `Uses that need a real transaction ID warn, and optimistic locking does not`() async throws {
    try await expect([
      "create table t (id int primary key, a int)": nil,
      "update t set a = 1 where id = 1 and xmin = '7' returning xmin": nil,
      "select xmin::text from t where xmin::text::bigint = 7 order by id": nil,
      "select a from t where id = 1 and xmin::text::bigint > 7": "xmin is a hash",
      "select * from (select xmin::text as v from t) s order by v::bigint": "xmin is a hash",
      "select max(xmin::text::bigint) from t": "xmin is a hash",
      "select xmin, count(*) from t group by 1": "xmin is a hash",
      "select xmin::text = txid_current()::text from t": "xmin is a hash",
      "select pg_current_xact_id() > '7'::xid8": nil,
      "select pg_typeof(pg_current_xact_id())": "xid8",
      "create table u (x xid8)": "xid8",
    ])
  }

  @Test func `Expressions that lose a domain or print stored names warn`() async throws {
    try await expect([
      "create domain pair as int[]": nil,
      "create function f(anyelement) returns text immutable language plpgsql as 'begin return pg_typeof($1); end'": nil,
      "create table t (p pair check (f(p::int[]) <> ''), r regclass[] check (r <> '{}'))": nil,
      "create table u (p pair check (pg_typeof(p) = 'pair'::regtype))": "base type",
      "create table v (p pair, g text generated always as (f(p)) stored)": "base type",
      "create index on t (f(p))": "base type",
      "alter table t add check (r::text <> '{u}')": "names",
      "select array[p::int[]] from t": nil,
      "select array[p] from t": "multidimensional",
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
