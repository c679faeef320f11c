import Coordination
import Metadata
import Testing

/// Which snapshots of former leaders a new one serves.
struct CommitClockTests {
  private func at(_ time: UInt64) -> Timestamp { Timestamp(metadataIndex: 5, microseconds: time) }

  /// It has followed the leader of term 1, which has committed at 100 and 200, and leads in term 2 from this time on.
  private func successor(from time: UInt64) -> CommitClock {
    var clock = CommitClock()
    for commit: UInt64 in [100, 200] { clock.note(at(commit), in: 1, decisionIndex: 0) }
    clock.beginLeading(in: 2, at: at(time))
    return clock
  }

  @Test func `A new leader serves the snapshots since the first entry that it has seen`() {
    let clock = successor(from: 400)
    #expect([50, 100, 150, 300].map { clock.serves(at($0), askedIn: 1) } == [false, true, true, true])
    #expect(!clock.serves(at(300), askedIn: nil))
    #expect(clock.serves(at(400), askedIn: 2))
  }

  @Test
  func `A leader whose clock is behind commits after its predecessor, and refuses a snapshot that this may change`() {
    var clock = successor(from: 10)
    #expect(clock.beginCommit([], at: at(11)) == at(202))
    #expect(clock.serves(at(200), askedIn: 1))
    #expect(!clock.serves(at(300), askedIn: 1))
  }

  @Test func `A snapshot is refused if the leader that was asked did not know of earlier, higher timestamps`() {
    var clock = CommitClock()
    for (commit, term): (UInt64, UInt64) in [(10, 1), (200, 1), (100, 2)] {
      clock.note(at(commit), in: term, decisionIndex: 0)
    }
    clock.beginLeading(in: 3, at: at(400))
    #expect([150, 250].map { clock.serves(at($0), askedIn: 2) } == [false, true])
  }

  @Test func `A commit's time is later than all times seen, also after a new record, unless a clock is far ahead`() {
    var clock = CommitClock()
    clock.observe(at(900))
    #expect(clock.advance(to: Timestamp(metadataIndex: 6, microseconds: 100)).microseconds == 901)
    clock.observe(Timestamp(metadataIndex: 6, microseconds: 5_000_000))
    #expect(clock.advance(to: Timestamp(metadataIndex: 7, microseconds: 1000)).microseconds == 1000)
  }

  @Test func `After entries without timestamps, no older snapshot is served`() {
    var clock = CommitClock()
    clock.note(at(100), in: 1, decisionIndex: 0)
    clock.forget()
    clock.beginLeading(in: 2, at: at(400))
    #expect(!clock.serves(at(300), askedIn: 1))
  }
}
