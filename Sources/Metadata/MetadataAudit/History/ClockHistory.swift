import Metadata

/// When the nodes' clocks were wrong, according to their notes in the metadata log. Times are in microseconds since 1970.
package struct ClockHistory: Sendable {
  /// From a jump of one clock to the jump that undoes it.
  package struct Period: Sendable, CustomStringConvertible {
    package let jump: ClockNote
    fileprivate var correction: ClockNote?
    /// From the record of the jump to that of the correction.
    fileprivate let records: Range<UInt64>
    /// How wrong the clock was after the jump. Negative if it was behind.
    let error: Int64

    /// The labels that the wrong clock may have given.
    var labels: ClosedRange<Int64> {
      jump.time...max(jump.time, correction.map { $0.time + error + SteadyClock.toleratedMicroseconds } ?? .max)
    }

    /// Whether a wrong label can be on the other side of the time than the moment at which it was given.
    /// Without a correction the new clock counts as right, and only the times that it has shown twice are in doubt.
    package func affects(_ time: Int64) -> Bool {
      let (byOldClock, margin) = (jump.time - error, SteadyClock.toleratedMicroseconds)
      guard let correction else { return time >= jump.time && time < byOldClock + margin }
      return time >= min(jump.time, byOldClock - margin) && time < correction.time
    }

    func isBeforeJump(_ time: Int64) -> Bool {
      time < jump.time - jump.microseconds + SteadyClock.toleratedMicroseconds
    }

    package var description: String { jump.text }
  }

  package private(set) var periods: [Period] = []
  private(set) var notes: [ClockNote] = []

  package init() {}

  package var awaitsCorrection: Bool { periods.contains { $0.correction == nil } }

  /// The storage nodes whose clocks were wrong, and were corrected later, while the metadata log ended at the index.
  package func wrongStorageNodes(atRecord index: UInt64) -> Set<UInt64> {
    Set(periods.filter { !$0.jump.isMeta && $0.correction != nil && $0.records.contains(index) }.map(\.jump.node))
  }

  /// Takes the next record. A note that comes twice counts once.
  package mutating func add(_ record: Record) {
    if let note = ClockNote(record) { add(note, at: record.index) }
  }

  package mutating func add(_ note: ClockNote, at index: UInt64) {
    guard !notes.contains(note) else { return }
    notes.append(note)
    // A clock can go wrong in stages, and be corrected in stages: the jumps then add up to nothing.
    let open = periods.indices.filter { periods[$0].correction == nil && periods[$0].jump.node == note.node }
    let first = open.indices.last { abs(open[$0...].reduce(note.seconds) { $0 + periods[$1].jump.seconds }) <= 2 }
    guard let first else {
      return periods.append(Period(jump: note, records: index..<UInt64.max, error: note.microseconds))
    }
    var error: Int64 = 0
    for place in open[first...] {
      let (jump, start) = (periods[place].jump, periods[place].records.lowerBound)
      error += jump.microseconds
      periods[place] = Period(jump: jump, correction: note, records: start..<max(start, index), error: error)
    }
  }
}
