import MySQLSessions
import Testing

@Suite struct ClaimedRunsTests {
  /// The times that run, of an event that is due every 10. Each claim is made from the text of the one before.
  private func runs(_ times: [Int64]) -> [Int64] {
    var text = ""
    return times.filter { time in
      var claimed = ClaimedRuns(text)
      defer { text = claimed.text }
      return claimed.claim(time) { $0 + 10 }
    }
  }

  @Test func `A time that comes again does not run again`() {
    #expect(runs([10, 20, 30, 10, 20, 40]) == [10, 20, 30, 40])
  }

  @Test func `A run under a clock that was ahead suppresses only its own time`() {
    #expect(runs([10, 40, 20, 30, 40, 50]) == [10, 40, 20, 30, 50])
  }

  @Test func `Many interruptions make it forget no run`() {
    let times = Array(stride(from: Int64(0), to: 1000, by: 20))
    #expect(runs(times + times) == times)
  }
}
