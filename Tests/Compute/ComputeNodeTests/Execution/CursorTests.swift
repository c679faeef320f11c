import EventLoop
import Execution
import SQLTypes
import SessionModel
import Testing

@Suite(.stopsClusters) @LoopActor struct CursorTests {
  private func cluster() async throws -> SQLCluster {
    let cluster = try await SQLCluster()
    try await cluster.run(
      "create table t (n int primary key); insert into t select i from generate_series(1, 1500) i")
    return cluster
  }

  @Test func `Rows are fetched in portions, forth and back`() async throws {
    let cluster = try await cluster()
    try await cluster.run("begin; declare c scroll cursor for select n from t order by n")
    #expect(try await cluster.query("fetch 2 from c") == [["1"], ["2"]])
    #expect(try await cluster.query("fetch relative 3 from c") == [["5"]])
    #expect(try await cluster.query("fetch backward 2 from c") == [["4"], ["3"]])
    #expect(try await cluster.query("fetch absolute -1 from c") == [["1500"]])
    #expect(try await cluster.query("fetch next from c") == [])
    #expect(try await cluster.query("fetch prior from c") == [["1500"]])
    #expect(try await cluster.run("move backward all in c") == "MOVE 1499")
    #expect(try await cluster.query("fetch all from c").count == 1500)
    #expect(try await cluster.run("close c") == "CLOSE CURSOR")
    try await cluster.run("commit")
  }

  @Test(arguments: ["close c", "fetch 2 from c", "select 1"], ["commit", "rollback"])
  func `A cursor after a write reads on only for another statement`(next: String, end: String) async throws {
    let cluster = try await cluster()
    let session = try #require(cluster.session as? ComputeSession)
    try await cluster.run("begin; insert into t values (0)")
    try await cluster.run("declare c cursor for select n, repeat('x', 9000 + n) from t order by n")
    #expect(try await cluster.query("fetch c").map { $0[0] } == ["0"])
    #expect(session.cursors.occupant?.occupiesTransaction == true)
    try await cluster.run(next)
    #expect((session.cursors.occupant?.occupiesTransaction == true) == next.hasPrefix("fetch"))
    try await cluster.run(end)
    #expect(try await cluster.query("select count(*) from t") == [[end == "commit" ? "1501" : "1500"]])
  }

  @Test func `An error in a cursor's later row waits for the FETCH that gets there`() async throws {
    let cluster = try await cluster()
    try await cluster.run("begin; insert into t values (0)")
    try await cluster.run("declare c cursor for select 1 / (n - 1400), repeat('x', 9000 + n) from t order by n")
    try await cluster.run("insert into t values (-1)")
    #expect(try await cluster.run("move 1000 in c") == "MOVE 1000")
    #expect(await cluster.failure("move all in c")?.sqlState == .divisionByZero)
  }

  @Test func `A cursor ends with its transaction unless it is held`() async throws {
    let cluster = try await cluster()
    try await cluster.run("begin; declare a cursor for select n from t order by n")
    try await cluster.run("declare b cursor with hold for select n from t where n < 4 order by n")
    #expect(try await cluster.query("fetch b") == [["1"]])
    try await cluster.run("commit")
    #expect(try await cluster.query("fetch all b") == [["2"], ["3"]])
    let error = await cluster.failure("fetch a")
    #expect(error?.sqlState == .invalidCursorName)
    #expect(error?.message == "cursor \"a\" does not exist")
    try await cluster.run("close all")
  }

  @Test func `A rollback closes held cursors of the transaction`() async throws {
    let cluster = try await cluster()
    try await cluster.run("begin; declare c cursor with hold for select n from t; rollback")
    #expect(await cluster.failure("fetch c")?.sqlState == .invalidCursorName)
  }

  @Test func `A locking loop is refused if its body could tell that all calls came first`() async throws {
    let cluster = try await cluster()
    try await cluster.run("create sequence s; create table log (n int)")
    try await cluster.run(
      "create function f() returns int language plpgsql as 'begin insert into log values (1); return 1; end'")
    for (call, body) in [
      ("f()", "exit"), ("f()", "perform count(*) from log"),
      ("nextval('s')", "exit"), ("nextval('s')", "perform nextval('s')"), ("nextval('s')", "perform currval('s')"),
      ("nextval('s')", "execute 'select lastval()'"),
      ("set_config('a.b', n::text, true)", "execute 'select current_setting(''a.b'')'"),
      ("f(), current_setting('a.b', true)", "execute 'set local a.b = 1'"),
    ] {
      let error = await cluster.failure(
        "do $$ declare r record; begin for r in select \(call) from t where n < 13 for update loop \(body); end loop; end $$"
      )
      #expect(error?.sqlState == .featureNotSupported, "\(call): \(body)")
    }
  }

  @Test func `Only a block can declare a cursor without hold`() async throws {
    let cluster = try await cluster()
    let error = await cluster.failure("declare c cursor for select n from t")
    #expect(error?.message == "DECLARE CURSOR can only be used in transaction blocks")
  }

  @Test func `Parameters of the query are bound by DECLARE`() async throws {
    let cluster = try await cluster()
    try await cluster.run("begin")
    try await cluster.run("declare c cursor for select n from t where n > $1 order by n", [.integer(1498)])
    #expect(cluster.session.cursorColumns("c")?.map(\.name) == ["n"])
    #expect(try await cluster.query("fetch all from c") == [["1499"], ["1500"]])
    try await cluster.run("rollback")
  }

  @Test func `A cursor that does not scroll keeps no rows`() async throws {
    let cluster = try await cluster()
    try await cluster.run("begin; declare c no scroll cursor for select n from t order by n; move 600 in c")
    let error = await cluster.failure("fetch backward 1 from c")
    #expect(error?.message == "cursor can only scan forward")
    try await cluster.run("rollback")
  }
}
