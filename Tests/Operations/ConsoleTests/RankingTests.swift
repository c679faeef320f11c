import EventLoop
import OperationsWire
import PreparedStatements
import ProtocolOperations
import Testing

@Suite @LoopActor
struct RankingTests {
  private let tallies = StatementTallies()

  private func run(_ milliseconds: Double) {
    tallies.tally("q", user: "u", database: "d") { nil }.add(milliseconds: milliseconds, rows: 1)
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

  @Test("Failed calls are ranked, but stay out of pg_stat_statements")
  func failures() {
    run(5)
    tallies.tally(ofFailed: "late", user: "u", database: "d")?.add(milliseconds: 900, rows: 0)
    #expect(tallies.rankings(after: 0).flatMap(\.entries).map { "\($0.query) \($0.failures)" } == ["late 1", "q 0"])
    #expect(tallies.all.map(\.query) == ["q"])
  }
}
