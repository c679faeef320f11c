import Coordination
import TestChance
import Testing

@Suite struct SavepointMarksTests {
  @Test(
    "Hearing only of the innermost savepoint, a shard returns to where the client has set any open one",
    arguments: 1...20)
  func agreesWithClient(seed: UInt64) throws {
    var chance = Chance(seed: seed)
    var (marks, open) = (SavepointMarks(), [(number: UInt32, writes: Int)]())
    var (writes, last) = (0, UInt32(0))
    for _ in 0..<500 {
      let place = Int.random(in: 0..<max(1, open.count), using: &chance)
      switch Int.random(in: 0..<8, using: &chance) {
      case 0, 1, 2:
        last += 1
        open.append((last, writes))
      case 3 where !open.isEmpty: open.removeSubrange(place...)
      case 4 where !open.isEmpty:
        open.removeSubrange((place + 1)...)
        writes = marks.returnTo(open[place].number) ?? writes
        try #require(writes == open[place].writes)
      default:
        marks.set(innermost: open.last?.number, at: writes)
        writes += 1
      }
      for savepoint in open { try #require(marks.mark(of: savepoint.number) ?? writes == savepoint.writes) }
    }
  }
}
