import Coordination
import Testing

struct RoundScheduleTests {
  @Test func `Sessions that arrive during a round share the next one, which need not wait for a slow shard`() {
    var schedule = RoundSchedule<String>()
    schedule.arrive("a", now: 0)
    var steps = [schedule.next(shardCount: 2, now: 0)]
    for session in ["b", "c"] { schedule.arrive(session, now: 1000) }
    steps += [schedule.next(shardCount: 2, now: 1000), schedule.next(shardCount: 2, now: 5000)]
    let served = [schedule.end(1), schedule.end(2)]
    #expect(steps == [.start(round: 1), .wait(microseconds: 4000), .start(round: 2)])
    #expect(served == [["a"], ["b", "c"]])
  }

  @Test(arguments: [(1, 2000), (2, 286), (50, 286)])
  func `A lone session never waits, and more sessions cause no more rounds`(sessions: Int, expectedRounds: Int) {
    var (schedule, rounds) = (RoundSchedule<Int>(), 0)
    for now in stride(from: UInt64(0), to: 1_000_000, by: 500) {
      for session in 0..<sessions { schedule.arrive(session, now: now) }
      guard case .start(let round) = schedule.next(shardCount: 8, now: now) else { continue }
      rounds += 1
      _ = schedule.end(round)
    }
    #expect(rounds == expectedRounds)
  }
}
