import MetadataAudit
import TestChance
import Testing

/// Times are in seconds here, and entries have the indexes 1, 2 and so on.
struct TimeLookupTests {
  private func time(_ seconds: Int64) -> Int64 { (1_800_000_000 + seconds) * 1_000_000 }

  /// The log has checkpoints at 0 and at the end.
  private func position(
    _ seconds: Int64, _ labels: [Int64], end: Int64 = 100, notes: [Int64] = [],
    stepsBack: [(at: Int64, seconds: Int64)] = []
  ) -> TimeLookup.Position {
    var lookup = TimeLookup(time(seconds))
    lookup.add(checkpoint: time(0)...time(0))
    for (index, label) in zip(UInt64(1)..., labels) { lookup.add(time(label), at: index) }
    lookup.add(checkpoint: time(end)...time(end + 1))
    lookup.clocks = history(notes.map { ($0, 5) } + stepsBack.map { ($0.at, -$0.seconds) })
    return lookup.position
  }

  private func history(_ jumps: [(to: Int64, seconds: Int64)]) -> ClockHistory {
    var clocks = ClockHistory()
    for (index, jump) in zip(UInt64(1)..., jumps) {
      clocks.add(ClockNote(node: 1, isMeta: false, seconds: jump.seconds, time: time(jump.to)), at: index)
    }
    return clocks
  }

  /// nil: ambiguous.
  private func indexes(_ moments: [Int64], _ labels: [Int64], end: Int64 = 100) -> [UInt64?] {
    moments.map { position($0, labels, end: end) }.map { $0.jump == nil ? $0.index : nil }
  }

  @Test func `With good clocks, a time ends before the first later entry`() {
    #expect(indexes([1, 10, 11, 50, 100], [10, 12, 11, 60, 101]) == [0, 1, 1, 3, 4])
  }

  @Test(arguments: [90, 3600, 31_536_000, -90, -3600] as [Int64])
  func `Only the time in which a clock was wrong is ambiguous`(error: Int64) {
    let labels = [5, 10, 15 + error, 20 + error, 25, 30]
    #expect(indexes([7, 17, 27, 50], labels) == [1, nil, 5, 6])
  }

  @Test(arguments: [3600, -3600] as [Int64], [3600, 7200, -3600, -7200] as [Int64])
  func `Several jumps are told apart`(first: Int64, second: Int64) {
    #expect(indexes([7, 22, 27, 45], [5, 10, 15 + first, 20, 25, 30 + second, 40]) == [1, 4, nil, 7])
    #expect(indexes([7, 17, 45], [5, 10, 15 + first, 20 + second, 40]) == [1, nil, 5])
  }

  @Test(arguments: [3600, -3600] as [Int64])
  func `A checkpoint contains the wrong labels before it`(error: Int64) {
    #expect(indexes([50, 100], [10, 20 + error]) == [nil, 2])
  }

  @Test func `A time that the clock showed twice is ambiguous if either may have been right`() {
    #expect(indexes([25, 60], [1, 40, 20, 30, 90]) == [nil, 4])
    #expect(position(25, [1, 40, 20, 30, 90]).jump?.from == time(40))
  }

  @Test func `An earlier pause is not taken for a jump if the correction has a note, or just the size of the fall`() {
    for (labels, notes) in [([20, 22, 24, 19, 21, 23, 25, 27, 40], [40]), ([20, 22, 24, 19, 21, 23, 25, 27, 33], [])]
      as [([Int64], [Int64])]
    {
      let (before, during) = (position(21, labels, notes: notes), position(26, labels, notes: notes))
      #expect(before.index == 1 && before.jump == nil)
      #expect(during.jump != nil)
    }
  }

  @Test func `A pause after a clock was set back for good is not taken for a correction`() {
    let (labels, note) = ([2, 4, 6, 8, 10, 5, 7, 9, 11, 13, 15, 40] as [Int64], (at: Int64(6), seconds: Int64(5)))
    #expect(position(8, labels, stepsBack: [note]).jump != nil)
    let later = position(14, labels, stepsBack: [note])
    #expect(later.index == 10 && later.jump == nil)
  }

  @Test func `A slow commit at a checkpoint is no jump`() { #expect(indexes([5], [-4, 10]) == [1]) }

  @Test func `A shard that knew a record shows that its label was ahead, unless its own clock may have been behind`() {
    var (busy, idle) = (position(30, [10, 80]), position(30, [10, 80]))
    busy.include((2, time(80)), knownTo: position(30, [25, 50, 75]), at: time(30))
    idle.include((2, time(80)), knownTo: position(30, [25]), at: time(30))
    #expect(busy.index == 2 && busy.jump == nil)
    #expect(idle.index == 1 && idle.jump != nil)
  }

  /// A clock is wrong by the error from 40 until its correction; nil: for good.
  private func period(error: Int64, until end: Int64? = 60) -> ClockHistory.Period {
    var clocks = ClockHistory()
    let jump = ClockNote(node: 1, isMeta: false, seconds: error, time: time(40 + error))
    clocks.add(jump, at: 1)
    clocks.add(jump, at: 2)
    if let end { clocks.add(ClockNote(node: 1, isMeta: false, seconds: -error, time: time(end)), at: 3) }
    #expect(clocks.periods.count == 1 && clocks.awaitsCorrection == (end == nil))
    return clocks.periods[0]
  }

  private func lookup(_ seconds: Int64, _ labels: [Int64], end: Int64 = 100) -> TimeLookup {
    var lookup = TimeLookup(time(seconds))
    lookup.add(checkpoint: time(0)...time(0))
    for (index, label) in zip(UInt64(1)..., labels) { lookup.add(time(label), at: index) }
    lookup.add(checkpoint: time(end)...time(end))
    return lookup
  }

  @Test(arguments: [-3600, -30, -8, -4, 4, 8, 15, 30, 3600] as [Int64])
  func `In random logs, each time is right within 2 s or refused, and later times are never refused`(error: Int64) {
    var chance = Chance()
    for _ in 0..<100 * Chance.factor {
      let end = chance.pick(41...80 as ClosedRange<Int64>)
      // The leader marks the correction.
      let written = (chance.some(1...99 as ClosedRange<Int64>, upTo: 8) + chance.some([40], upTo: 1) + [end]).sorted()
      let labels = written.map { (40..<end).contains($0) ? $0 + error : $0 }
      let period = period(error: error, until: end)
      let wrong = (Int64(1)...99).filter { moment in
        var lookup = lookup(moment, labels)
        lookup.clocks = history([(40 + error, error), (end, -error)])
        guard lookup.position.jump == nil, !lookup.mayBeMisled(by: period) else { return moment > end + 2 }
        let right = written.count { $0 < moment - 2 }...written.count { $0 <= moment + 2 }
        return !right.contains(Int(lookup.position.index))
      }
      #expect(wrong.isEmpty, "written at \(written), corrected at \(end)")
    }
  }

  @Test(arguments: [-8, 8] as [Int64])
  func `A follower's jump makes no time of a busy log ambiguous`(error: Int64) {
    for moment in Int64(1)...99 { #expect(!lookup(moment, Array(1...99)).mayBeMisled(by: period(error: error))) }
  }

  @Test func `A log that ends under the wrong clock needs no gap to be in doubt`() {
    let lookup = lookup(35, [5, 32, 34, 36, 38], end: 39)
    #expect(!lookup.mayBeMisled(by: period(error: -8)))
    #expect(lookup.mayBeMisled(by: period(error: -8), trustsCheckpoints: false))
  }

  @Test(arguments: [[-8, -8, 16], [-16, 8, 8], [50, -16, 17]] as [[Int64]])
  func `A clock that goes wrong or is corrected in stages is wrong until its jumps add up to nothing`(jumps: [Int64]) {
    var clocks = ClockHistory()
    for (index, (seconds, shown)) in zip(UInt64(1)..., zip(jumps, [20, 25, 60] as [Int64])) {
      clocks.add(ClockNote(node: 7, isMeta: false, seconds: seconds, time: time(shown)), at: index)
    }
    #expect([2, 3].map { clocks.wrongStorageNodes(atRecord: $0) } == [[7], []])
    let isInDoubt = [50, 61].map { moment in
      clocks.periods.contains { lookup(moment, [5, 45, 60]).mayBeMisled(by: $0) }
    }
    #expect(isInDoubt == [true, false])
  }

  @Test func `Without a correction, only a time that the clock has shown twice is in doubt`() {
    let period = period(error: -8, until: nil)
    #expect([30, 35, 45].map { lookup($0, [5, 33, 42]).mayBeMisled(by: period) } == [false, true, false])
  }
}
