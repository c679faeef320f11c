import MySQLSessions
import Testing

@Suite struct ClaimedRunsTests {
  /// The times that run, of an event that is due every 10.
  private func runs(_ times: [Int64]) -> [Int64] {
    var claimed = ClaimedRuns([])
    return times.filter { claimed.claim($0) { $0 + 10 } }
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
