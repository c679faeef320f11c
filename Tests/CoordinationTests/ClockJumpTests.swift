import Coordination
import Metadata
import Testing

/// What stays right when wall clocks jump.
struct ClockJumpTests {
  private func at(_ seconds: Int64) -> Int64 { seconds * 1_000_000 }

  @Test func `Steady time ignores jumps, and the times up to the last one are ambiguous`() {
    var clock = SteadyClock()
    #expect(clock.read(wall: at(1000), monotonic: at(5)) == at(1000))
    #expect(clock.jump(affecting: at(900), reach: at(300)) == nil)
    #expect(clock.read(wall: at(1110), monotonic: at(15)) == at(1010))
    #expect(clock.read(wall: at(1020), monotonic: at(25)) == at(1020))
    let jumps = [1005, 1030, 1115, 1130].map { clock.jump(affecting: at($0), reach: at(300))?.text }
    #expect(jumps == ["back by 100 s", nil, "back by 100 s", nil])
  }

  @Test func `A commit labelled with a future time belongs to the moments after its arrival`() {
    var labels = CommitLabels()
    #expect(labels.add(at(101), appliedAt: at(100), isOwn: false) == at(101))
    #expect(labels.add(at(3710), appliedAt: at(110), isOwn: true) == at(116))
    #expect([50, 116, 117].map { labels.error(at: at($0)) } == [at(3600), at(3600), nil])
  }

  @Test func `An early label of another node leaves the time until its arrival ambiguous`() {
    var labels = CommitLabels()
    _ = labels.add(at(10), appliedAt: at(20), isOwn: true)
    for round: Int64 in 1...40 { _ = labels.add(at(round * 100), appliedAt: at(round * 100 + 10), isOwn: false) }
    #expect([15, 105, 3950, 4005].map { labels.error(at: at($0)) } == [nil, at(-10), nil, at(-10)])
  }

  @Test func `LSNs leave room for changes, and stay below the next record although its time is no later`() {
    let range = LSNRange(metadataIndex: 7, latestMicroseconds: 500)
    #expect(range.commit(lengthBytes: 40, from: 0).lsn == range.first + 44)
    var next = range.first
    for _ in 0..<10_000 { next = range.commit(lengthBytes: 1 << 30, from: next).lsn + 1 }
    #expect(next < LSNRange(metadataIndex: 8, latestMicroseconds: 500).first)
    let (one, other) = (range.commit(lengthBytes: 40, from: next), range.commit(lengthBytes: 40, from: next + 1))
    #expect(other.lsn - one.lsn == 1 && other.changesEnd - one.changesEnd == 1025)
  }
}
