import Console
import OperationsWire
import ProtocolOperations
import Testing

@Suite
struct LoadHistoryTests {
  private var history = LoadHistory()

  /// Quick requests are in the bucket up to 10 µs, slow ones in that up to 50 µs.
  private func process(at second: Int, quick: UInt64, slow: UInt64 = 0, start: Double = 1) -> NodeLoad {
    .with {
      ($0.startSeconds, $0.clockSeconds, $0.memoryBytes) = (start, Double(second), 100)
      ($0.requests, $0.latencies, $0.processorSeconds) = (Double(quick + slow), [quick, 0, slow], Double(second) / 4)
    }
  }

  private mutating func add(at second: Int, _ processes: [NodeLoad], _ statements: [String: Double] = [:]) {
    var ranking = StatementRanking()
    for (query, time) in statements {
      ranking.entries.append(
        .with { ($0.query, $0.milliseconds, $0.calls, $0.plan) = (query, time, 1, "at \(second)") })
      ranking.milliseconds += time
    }
    history.add(
      [.init(name: "a", role: "compute", processes: processes)], [ranking], record: 1, at: Int64(second) * 1000)
  }

  private func total(_ from: Int64, _ to: Int64) -> LoadHistory.Frame {
    history.tier(from: from * 1000).total(in: (from * 1000)..<(to * 1000))
  }

  private var rates: [Double?] { history.tier(from: 0).frames.map { $0.nodes["a"]?.figures.rate } }

  @Test("The loops of a node add up, and a period's quantiles come from all its requests")
  mutating func sums() throws {
    add(at: 0, [process(at: 0, quick: 500), process(at: 0, quick: 0)])
    add(at: 10, [process(at: 10, quick: 560), process(at: 10, quick: 30)])
    add(at: 20, [process(at: 20, quick: 560, slow: 10), process(at: 20, quick: 30)])
    #expect(rates == [9, 1])
    let figures = try #require(total(0, 20).roles["compute"]).figures
    #expect([figures.rate, figures.cores, figures.memory, figures.median, figures.p99] == [5, 0.5, 200, 0.01, 0.05])
    #expect(total(10, 20).nodes["a"]?.figures.median == 0.05)
  }

  @Test("A restart is a marked gap, whether the new counters are lower or higher", arguments: [5, 5000] as [UInt64])
  mutating func restart(_ count: UInt64) {
    add(at: 0, [process(at: 0, quick: 100)])
    add(at: 10, [process(at: 10, quick: count, start: 2)])
    add(at: 20, [process(at: 20, quick: count + 20, start: 2)])
    #expect(rates == [nil, 2])
    #expect(total(0, 20).marks.map(\.text) == ["a restarted"])
    #expect(total(0, 20).missing == ["a"])
    #expect(total(0, 20).nodes["a"]?.figures.rate == 2)
  }

  @Test("A silent node and a paused console leave gaps, and an idle node has the rate 0")
  mutating func gaps() {
    add(at: 0, [process(at: 0, quick: 0)])
    add(at: 10, [])
    for second in [20, 30, 90, 100] { add(at: second, [process(at: second, quick: 700)]) }
    #expect(rates == [nil, nil, 0, nil, 0])
    #expect(total(20, 30).nodes["a"]?.figures.p99 == nil)
  }

  @Test("An event during a slow round belongs to the next frame")
  mutating func lateMark() {
    add(at: 0, [])
    history.add(.init(time: 14_000, text: "late"))
    for second in [10, 20] { add(at: second, []) }
    #expect(history.tier(from: 0).frames.map(\.markCount) == [0, 1])
  }

  @Test("Frames stay in order after the clock was set back")
  mutating func clock() {
    for (round, second) in [0, 10, 20, 30, 40, 20, 30].enumerated() {
      add(at: second, [process(at: round * 10, quick: 0)])
    }
    #expect(history.tier(from: 0).frames.map(\.start) == [0, 10_000, 20_000])
  }

  @Test("Statements are ranked for the chosen period with its plan, also hours later")
  mutating func ranks() {
    add(at: 0, [])
    add(at: 10, [], ["bad": 60, "usual": 40])
    add(at: 20, [], ["bad": 60, "usual": 40])
    add(at: 200, [], ["bad": 1, "usual": 50])
    #expect(total(0, 200).statements.ranked.map(\.query) == ["usual", "bad"])
    for now in [210, 50_000] {
      add(at: now, [])
      let ranked = total(0, 20).statements.ranked.map { "\($0.query) \($0.calls) \($0.milliseconds) \($0.plan)" }
      #expect(ranked == ["bad 2 120.0 at 20", "usual 2 80.0 at 20"])
    }
  }

  @Test("A long statement is ranked in each frame in which it ran")
  mutating func longStatement() {
    for second in [0, 10, 20, 30] { add(at: second, [], ["usual": 40]) }
    add(at: 40, [], ["long": 25_000])
    #expect(history.tier(from: 0).frames.map(\.statements.ranked[0].milliseconds) == [40, 5000, 10_000, 10_000])
    #expect(total(0, 40).statements.ranked.map(\.calls) == [1, 3])
    #expect(total(0, 40).statements.milliseconds == 25_120)
  }

  @Test("Frames, statements and marks are bounded")
  mutating func bounds() {
    for second in stride(from: 0, through: 90_000, by: 10) { add(at: second, []) }
    #expect(history.tier(from: 0).frames.count == 721)
    #expect(history.tier(from: 89_000_000).frames.count == 361)
    for _ in 1...49 { history.add(.init(time: 90_005_000, text: "DDL", record: 1, isMinor: true)) }
    history.add(.init(time: 90_006_000, text: "move", record: 2))
    add(at: 90_010, [], Dictionary(uniqueKeysWithValues: (1...100).map { ("q\($0)", Double($0)) }))
    let last = total(90_000, 90_010)
    #expect([last.marks.count, last.markCount, last.statements.ranked.count] == [10, 50, 20])
    #expect(last.marks.last?.text == "move")
    #expect(last.statements.ranked.last?.query == "q81")
    #expect(last.statements.milliseconds == 5050)
  }
}
