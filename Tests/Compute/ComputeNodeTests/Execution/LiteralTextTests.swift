import EventLoop
import Execution
import PreparedStatements
import SQLTypes
import Testing

@Suite struct LiteralTextTests {
  private func literals(_ sql: String) -> [String]? { LiteralText(sql)?.literals.map(\.text) }

  @Test func `Values of an INSERT are taken out`() {
    let found = LiteralText("INSERT INTO t (id, c)\n  VALUES (1, 'it''s'), (-2.50, NULL) RETURNING id")
    #expect(found?.text == "INSERT INTO t (id, c) VALUES ($1, $2), ($3, NULL) RETURNING id")
    #expect(found?.literals.map(\.text) == ["1", "it's", "-2.50"])
    #expect(found?.literals.map(\.isNumber) == [true, false, true])
    #expect(found?.literals.map(\.isRowValue) == [true, true, true])
  }

  @Test func `Right sides of comparisons are taken out`() {
    let found = LiteralText("update t set a = 5, b = b * 2 where id >= -7 and c <> 'x' or d = 'y'::date;")
    #expect(found?.text == "update t set a = $1, b = b * 2 where id >= $2 and c <> $3 or d = 'y'::date")
    #expect(found?.literals.map(\.text) == ["5", "-7", "x"])
    #expect(found?.literals.map(\.isNumber) == [true, true, false])
    #expect(found?.literals.map(\.isRowValue) == [false, false, false])
  }

  @Test func `A number that an update adds keeps its type`() {
    let found = LiteralText("update t set a = a + 5, b = b - 0.5, c=-1 where id = 1")
    #expect(found?.text == "update t set a = a + $1, b = b - $2, c=$3 where id = $4")
    #expect(found?.literals.map(\.text) == ["5", "0.5", "-1", "1"])
    #expect(found?.literals.map(\.type) == [.int4, .numeric, .unknown, .unknown])
  }

  @Test(arguments: [
    "select 1", "select a from t order by 1 limit 5", "select * from t where a = 5 + b",
    "select * from t where a = -5 * b",
    "update t set a = a + 1 * b", "update t set a = a + 3000000000", "update t set a = b where a = b + 1",
    "select * from t where a = 'x' 'y'", "insert into t select 1, 'a'", "insert into t values (1 + 2)",
    "insert into t values (f(1), (2), '3'::int)", "create table t (a int default 5)", "explain select a = 5",
    "values (1, 2)",
  ])
  func `Literals with another meaning stay`(sql: String) {
    #expect(literals(sql) == nil)
  }

  @Test(arguments: [
    "select a = 5 -- note", "select a = 5 /* note */", "select a = $1 and b = 5", "select a = E'x' or b = 5",
    "select a = $$x$$ or b = 5", "select a = 'x\\n'", "select a = 1e5", "select a = 5; select a = 6", "select a = 'x",
    "select a = 5x", "select a = .5", "select (a = 5", "select a = 5)", "insert into t values (--1\n 2)",
    "insert into t values (- )", "select oid = 5 from pg_class", "", "   ", "'",
  ])
  func `What cannot be read for certain is left alone`(sql: String) {
    #expect(literals(sql) == nil)
  }
}

@Suite(.stopsClusters) @LoopActor struct SharedPlanTests {
  @Test func `An added number is computed as a literal is`() async throws {
    let cluster = try await SQLCluster()
    try await cluster.run("create table t (small int2, big int8, day date, r real)")
    try await cluster.run("insert into t values (30000, 0, '2024-02-28', 1)")
    for number in ["1", "30000"] { try await cluster.run("update t set big = small + \(number), day = day + 1") }
    for number in ["1", "0.5"] { try await cluster.run("update t set r = r - \(number)") }
    #expect(try await cluster.query("select big, day, r from t") == [["60000", "2024-03-01", "-0.5"]])
  }

  @Test func `Errors are those of the statement itself`() async throws {
    let cluster = try await SQLCluster()
    try await cluster.run("create table t (id int primary key, c varchar(3), b boolean)")
    try await cluster.run("insert into t values (1, 'a', 't')")
    #expect(await cluster.failure("insert into t values (2, 'abcd', 't')")?.sqlState.rawValue == "22001")
    #expect(await cluster.failure("insert into t values (3000000000, 'a', 't')")?.sqlState.rawValue == "22003")
    let text = await cluster.failure("insert into t values ('x', 'a', 't')")
    #expect(text?.sqlState.rawValue == "22P02")
    #expect(text?.position == 23)
    #expect(await cluster.failure("insert into t values (4, 'a', 1)")?.sqlState.rawValue == "42804")
    #expect(try await cluster.query("select id from t where c = 'a'") == [["1"]])
    #expect(await cluster.failure("select id from t where c = 1")?.sqlState.rawValue == "42883")
    #expect(try await cluster.query("select id from t where id = 1") == [["1"]])
  }
}
