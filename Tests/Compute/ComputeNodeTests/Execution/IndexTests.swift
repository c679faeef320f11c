import EventLoop
import Execution
import Metadata
import SQLTypes
import Testing

@Suite(.stopsClusters) @LoopActor struct IndexTests {
  @Test func `A unique index over an expression is enforced and is a target of upserts`() async throws {
    let cluster = try await SQLCluster()
    try await cluster.run(
      """
      create table t (id int primary key, mail text, n int default 0);
      create unique index t_mail on t (lower(mail));
      insert into t values (1, 'Ann@x');
      """)
    let error = await cluster.failure("insert into t values (2, 'ANN@X')")
    #expect(error?.sqlState == .uniqueViolation)
    #expect(error?.message == "duplicate key value violates unique constraint \"t_mail\"")
    try await cluster.run(
      "insert into t values (3, 'ann@X') on conflict (lower(mail)) do update set n = t.n + 1")
    #expect(try await cluster.query("select id, mail, n from t") == [["1", "Ann@x", "1"]])
  }

  @Test func `A partial unique index leaves the other rows alone`() async throws {
    let cluster = try await SQLCluster()
    try await cluster.run(
      """
      create table t (a int, state text);
      create unique index one_open on t (a) where state = 'open';
      insert into t values (1, 'open'), (1, 'closed'), (1, 'closed');
      insert into t values (1, 'open') on conflict (a) where state = 'open' do update set state = 'reopened';
      """)
    #expect(
      try await cluster.query("select state from t order by 1") == [["closed"], ["closed"], ["reopened"]])
    let error = await cluster.failure("insert into t values (1, 'open') on conflict (a) do nothing")
    #expect(error?.message == "there is no unique or exclusion constraint matching the ON CONFLICT specification")
  }

  @Test func `A unique index over rows that agree is refused with the key`() async throws {
    let cluster = try await SQLCluster()
    try await cluster.run("create table t (a text); insert into t values ('x'), ('X'), ('y')")
    let error = await cluster.failure("create unique index i on t (lower(a))")
    #expect(error?.sqlState == .uniqueViolation)
    #expect(error?.detail == "Key (lower(a))=(x) is duplicated.")
    try await cluster.run("create unique index i on t (lower(a)) where a <> 'X'")
  }

  @Test func `What an index cannot contain is refused`() async throws {
    let cluster = try await SQLCluster()
    try await cluster.run("create table t (a int, b text, c timestamptz)")
    let refusals = [
      ("create index on t ((c::date))", "42P17", "functions in index expression must be marked IMMUTABLE"),
      ("create index on t (a) where now() > c", "42P17", "functions in index predicate must be marked IMMUTABLE"),
      ("create index on t (((select 1)))", "0A000", "cannot use subquery in index expression"),
      (
        "create index on t (a text_pattern_ops)", "42804",
        "operator class \"text_pattern_ops\" does not accept data type integer"
      ),
      (
        "create index on t (b any_ops)", "42704",
        "operator class \"any_ops\" does not exist for access method \"btree\""
      ),
      (
        "create index on t using gin (a)", "42704",
        "data type integer has no default operator class for access method \"gin\""
      ),
      ("create unique index on t using hash (a)", "0A000", "access method \"hash\" does not support unique indexes"),
      ("create index on t using nonsense (a)", "42704", "access method \"nonsense\" does not exist"),
    ]
    for (sql, state, message) in refusals {
      let error = await cluster.failure(sql)
      #expect(error?.sqlState.rawValue == state, "\(sql)")
      #expect(error?.message == message, "\(sql)")
    }
  }

  @Test func `CONCURRENTLY does not run in a transaction block`() async throws {
    let cluster = try await SQLCluster()
    try await cluster.run("create table t (a int); create index concurrently if not exists i on t (a); begin")
    let error = await cluster.failure("create index concurrently j on t (a)")
    #expect(error?.sqlState == .activeSQLTransaction)
    try await cluster.run("rollback")
  }

  @Test func `GIN indexes find what documents and arrays contain`() async throws {
    let cluster = try await SQLCluster()
    try await cluster.run(
      """
      create table t (id int primary key, d jsonb, tags text[]);
      insert into t values (1, '{"a": 1, "b": ["x"]}', '{red,blue}'), (2, '{"a": 1.0, "c": {}}', '{red}');
      create index on t using gin (d);
      create index on t using gin (tags);
      create index on t using gin ((d -> 'b') jsonb_path_ops);
      insert into t values (3, '["a", 5]', null), (4, '{"a": 2}', '{}');
      update t set tags = '{green}' where id = 2;
      """)
    let cases: [(condition: String, rows: [String?])] = [
      (#"d @> '{"a": 1}'"#, ["1", "2"]), (#"d @> '{"a": 1, "b": ["x"]}'"#, ["1"]), ("d @> '{}'", ["1", "2", "4"]),
      ("d @> '5'", ["3"]), ("d ? 'a'", ["1", "2", "3", "4"]), ("d ?| '{b,c}'", ["1", "2"]), ("d ?& '{a,b}'", ["1"]),
      ("d -> 'b' @> '[\"x\"]'", ["1"]), ("tags @> '{red}'", ["1"]), ("tags && '{blue,green}'", ["1", "2"]),
      ("'blue' = any (tags)", ["1"]), ("'{red}' <@ tags", ["1"]), ("tags @> '{}'", ["1", "2", "4"]),
      ("tags @> '{red}' or d @> '{\"a\": 2}'", ["1", "4"]), ("not d @> '{\"a\": 1}'", ["3", "4"]),
    ]
    func usesIndex(_ condition: String) async throws -> Bool {
      let plan = try await cluster.query("explain select id from t where \(condition)")
      return plan.compactMap { $0[0] }.joined().contains("Bitmap Index Scan")
    }
    // Shards build these indexes in the background.
    for condition in ["d ? 'a'", "tags @> '{red}'", "d -> 'b' @> '[1]'"] {
      for _ in 0..<3000 {
        if try await usesIndex(condition) { break }
        try await loopSleep(milliseconds: 10)
      }
    }
    for (condition, rows) in cases {
      let found = try await cluster.query("select id from t where \(condition) order by id")
      #expect(found.map { $0[0] } == rows, "\(condition)")
      #expect(try await usesIndex(condition) != condition.hasPrefix("not"), "\(condition)")
    }
    #expect(try await cluster.run("update t set d = null where d @> '{\"a\": 1}' and tags && '{green}'") == "UPDATE 1")
    #expect(try await cluster.run("delete from t where d ? 'a'") == "DELETE 3")
    #expect(try await cluster.query("select id from t") == [["2"]])
  }

  @Test func `Statements have the constants of the expressions and conditions that indexes have`() async throws {
    let cluster = try await SQLCluster()
    try await cluster.run("create table t (id int primary key, d jsonb, state text, name text)")
    for index in ["((d ->> 'kind'))", "(id) where state = 'it''s open'", "(name text_pattern_ops)"] {
      try await cluster.run("create index on t \(index)")
    }
    try await cluster.run(
      #"insert into t values (1, '{"kind": "a"}', 'it''s open', 'Ann'), (2, '{"kind": "b"}', 'closed', 'Bob')"#)
    func plan(_ condition: String) async throws -> String {
      try await cluster.query("explain select id from t where \(condition)").compactMap { $0[0] }.joined()
    }
    #expect(try await plan("d ->> 'kind' = 'b'").contains(#"(r0."d", 'kind')"#))
    #expect(try await plan("state = 'it''s open' and id > 0").contains(#"r0."state" = 'it''s open'"#))
    #expect(try await plan("state = 'closed' and id > 0").contains(#"r0."state" = ?"#))
    let paths = try await cluster.query("explain (verbose) select id from t where d ->> 'kind' = 'b'").compactMap {
      $0[0]
    }
    #expect(paths.last?.hasPrefix("Tablet: SEARCH r0 USING INDEX t_expr_idx") == true, "\(paths)")
    let byState = "select id from t where state = $1 and id > 0"
    #expect(try await cluster.query(byState, [.text("it's open")]) == [["1"]])
    #expect(try await cluster.query(byState, [.text("closed")]) == [["2"]])
    let byName = "select id from t where name like $1"
    for (pattern, rows) in [("A%", [["1"]]), ("%b", [["2"]]), ("C%", []), ("", [])] as [(String, [[String?]])] {
      #expect(try await cluster.query(byName, [.text(pattern)]) == rows, "\(pattern)")
    }
  }
}
