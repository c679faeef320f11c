import Coordination
import Metadata
import Testing

@Suite struct MirrorScheduleTests {
  @Test func copiesWaitForAQuietTimeThatGrows() {
    var (schedule, mirror) = (MirrorSchedule(), AutomaticMirror(isWanted: true))
    func due(_ looks: [(second: UInt64, writes: UInt64)]) -> [Bool] {
      looks.map { schedule.isDue(mirror, writes: $0.writes, nowMilliseconds: $0.second * 1000) }
    }
    #expect(due([(0, 0), (10, 1), (19, 1), (20, 1)]) == [false, false, false, true])
    (mirror.phase, mirror.sinceIndex) = (.referenced, 7)
    #expect(due([(30, 2), (49, 2), (50, 2)]) == [false, false, true])
  }
}
