import Metadata

/// When the nodes' clocks were wrong, according to their notes in the metadata log. Times are in microseconds since 1970.
package struct ClockHistory: Sendable {
  /// From a jump of one clock to the jump that undoes it.
  package struct Period: Sendable, CustomStringConvertible {
    package let jump: ClockNote
    fileprivate(set) var correction: ClockNote?
    /// From the record of the jump to that of the correction.
    fileprivate(set) var records: Range<UInt64>

    /// Negative if the clock was behind.
    var error: Int64 { jump.seconds * 1_000_000 }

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

    /// Whether the clock was wrong, and was corrected later, while the metadata log ended at the index.
    package func includes(record index: UInt64) -> Bool { correction != nil && records.contains(index) }

    package var description: String { jump.text }
  }

  package private(set) var periods: [Period] = []
  private var notes: [ClockNote] = []

  package init() {}

  package var awaitsCorrection: Bool { periods.contains { $0.correction == nil } }

  /// Whether the clock of a storage node was wrong while the metadata log ended at the index.
  package func isStorageWrong(atRecord index: UInt64) -> Bool {
    periods.contains { !$0.jump.isMeta && $0.includes(record: index) }
  }

  /// Takes the next record. A note that comes twice counts once.
  package mutating func add(_ record: Record) {
    if let note = ClockNote(record) { add(note, at: record.index) }
  }

  package mutating func add(_ note: ClockNote, at index: UInt64) {
    guard !notes.contains(note) else { return }
    notes.append(note)
    guard let place = periods.lastIndex(where: { $0.correction == nil && note.corrects($0.jump) }) else {
      return periods.append(Period(jump: note, records: index..<UInt64.max))
    }
    let first = periods[place].records.lowerBound
    (periods[place].correction, periods[place].records) = (note, first..<max(first, index))
  }
}
