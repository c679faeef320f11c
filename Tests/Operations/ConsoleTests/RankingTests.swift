import EventLoop
import OperationsWire
import PreparedStatements
import ProtocolOperations
import Testing

@Suite @LoopActor
struct RankingTests {
  private let tallies = StatementTallies()

  private func tally(_ query: String) -> StatementTallies.Tally {
    tallies.tally(query, user: "u", database: "d", shape: StatementShape.text) { nil }
  }

  private func run(_ milliseconds: Double) {
    tally("q").add(milliseconds: milliseconds, rows: 1)
  }

  @Test("Each of two consoles gets each call once, also after a reset")
  func periods() throws {
    run(5)
    let first = try #require(tallies.rankings(after: 0).last).id
    run(7)
    #expect(tallies.rankings(after: 0).map(\.milliseconds) == [5, 7])
    tallies.forget()
    run(20)
    let later = tallies.rankings(after: first)
    #expect(later.map(\.milliseconds) == [7, 20])
    #expect(tallies.rankings(after: try #require(later.last).id).map(\.entries.count) == [0])
  }

  @Test(
    "A shape has no literals or comments",
    arguments: [
      ("select v1 from t2 where i=$12 /*trace='7'*/", "select v1 from t2 where i=?"),
      ("-- why\n call  p(1.5e3, 'it''s', E'a\\'b', '')", "call p(?)"),
      (
        "select \"a 1\" where v like '%3%' escape '\\' offset 40",
        "select \"a 1\" where v like ? escape ? offset ?"
      ),
      ("insert into é1 values (1,2), (3,4),(5,6)", "insert into é1 values (?)"),
      ("INSERT t VALUES (-1, NULL, \"a\"), (now(), true)", "INSERT t VALUES (?)"),
      ("a IN (-1, 2)) = -3", "a IN (?)) = ?"),
      ("values (1), (2, N", "values (?)"), ("select 'cut off", "select ?"), ("select \"cut", "select \"cut"),
      ("select $a$it's$a$, 'c:\\', x-1 /* a /* b */ c */", "select ?, ?, x-?"),
      ("(a, a) in ((1, 'x'), (-.5, null),(1e-3, $1))", "(a, a) in ((?))"),
      ("array['a'::uuid, 'b'::uuid]", "array[?::uuid]"), ("in ((1, 2), (3, 4), (5,", "in ((?)"),
      ("from (values (1, a), (2, b), (3, c)) v", "from (values (?)) v"),
      ("do $$begin perform f(1); end $$", "do $$begin perform f(?); end $$"),
      ("select /*", "select"),
    ])
  func shapes(_ query: String, _ shape: String) { #expect(StatementShape.text(query) == shape) }

  @Test("Texts that never repeat are one entry, even if pg_stat_statements has forgotten some")
  func uniqueTexts() {
    for number in 1...6000 {
      tally("call p(\(number))").add(milliseconds: 1, rows: 0)
    }
    #expect(tallies.rankings(after: 0).flatMap(\.entries).map { "\($0.query) \($0.calls)" } == ["call p(?) 6000"])
    #expect(tally("call p(0)").needsPlan)
  }

  @Test("Long texts that differ only at their ends are ranked apart")
  func longTexts() {
    for table in ["a", "b", "b"] {
      let query = "select \(String(repeating: "c, ", count: 700))c from \(table)"
      tally(query).add(milliseconds: 1, rows: 0)
    }
    #expect(
      tallies.rankings(after: 0).flatMap(\.entries).map { "\($0.query.suffix(1)) \($0.calls)" } == ["b 2", "a 1"])
  }

  @Test("Failed calls are ranked, but stay out of pg_stat_statements")
  func failures() {
    run(5)
    tallies.tally(ofFailedShape: "late", user: "u", database: "d")?.add(milliseconds: 900, rows: 0)
    #expect(tallies.rankings(after: 0).flatMap(\.entries).map { "\($0.query) \($0.failures)" } == ["late 1", "q 0"])
    #expect(tallies.all.map(\.query) == ["q"])
  }
}
