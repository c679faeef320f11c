import Metadata

/// Finds the position of a time in a log whose entries are labelled by wall clocks that may have jumped.
///
/// Labels that fall prove a jump. Either the entries before the fall were ahead, and an earlier gap is where the clock went wrong, or
/// the entries after it were behind, and a later gap is the correction. The lookup ignores the labels between the fall and the nearest
/// gap that is large enough. If both sides have one, the nodes' notes of their jumps decide.
/// Times are in microseconds since 1970.
package struct TimeLookup: Sendable {
  /// A fall of the labels.
  package struct Jump: Sendable, Equatable, CustomStringConvertible {
    package let from: Int64
    package let to: Int64

    package var description: String { "a clock jumped from \(AuditTime.text(from)) back to \(AuditTime.text(to))" }
  }

  /// Where the time lies in the log.
  package struct Position: Sendable {
    /// All entries up to this index are not later than the time.
    package var index: UInt64
    /// All entries after this index are later.
    package var latestIndex: UInt64
    /// Set if the time is ambiguous.
    package var jump: Jump?
    /// The longest gap in the labels after the time. The log's clock cannot have been further behind, or its correction would show.
    package var longestLaterGap: Int64 = 0

    /// Corrects a position in the metadata log by a record that a shard had learned of at the time.
    ///
    /// - Parameter shard: the position of the same time in that shard's log.
    package mutating func include(_ record: (index: UInt64, label: Int64), knownTo shard: Position, at time: Int64) {
      guard record.index > index, jump != nil || TimeLookup.falls(record.label, time) else { return }
      if jump == nil, shard.longestLaterGap >= record.label - time {
        jump = Jump(from: record.label, to: time)
      } else {
        index = record.index
        if index >= latestIndex { jump = nil }
      }
      latestIndex = max(latestIndex, record.index)
    }
  }

  /// Consecutive entries without a gap or a fall, or a checkpoint.
  private struct Run {
    /// The first label and the highest. A checkpoint has its end as `first`, and its start as `last`.
    var first: Int64
    var last: Int64
    var indexBefore: UInt64
    var lastIndex: UInt64
    /// The entry before the first one that is later than the time, and the last one that is not later.
    var beforeLate: UInt64?
    var lastInTime: UInt64?
    var isCheckpoint = false
    /// Set if the labels are wrong.
    var jump: Jump?

    var start: Int64 { min(first, last) }
  }

  /// Clocks that work differ by less than this.
  private static let toleratedMicroseconds: Int64 = 2_000_000
  /// An entry may be committed this long after it got its label.
  private static let commitMicroseconds: Int64 = 20_000_000

  private let time: Int64
  private var lastIndex: UInt64
  private var runs: [Run] = []
  /// The label from which on no correction can lead back to the time.
  private var horizon: Int64?
  /// The highest label up to the time, and the label of the first entry after it.
  private var nearest = (inTime: Int64.min, late: Int64.max)
  /// Whether a lower label has followed that one.
  private var isOvertaken = false
  /// The nodes' notes of their jumps.
  package var clocks = ClockHistory()

  /// - Parameter index: the entry before the first one that will be added.
  package init(_ time: Int64, after index: UInt64 = 0) { (self.time, lastIndex) = (time, index) }

  /// Takes the next entry. A label of 0 is unknown.
  package mutating func add(_ label: Int64, at index: UInt64) {
    defer { lastIndex = index }
    guard label > 0 else { return }
    if label <= time {
      nearest.inTime = max(nearest.inTime, label)
    } else if nearest.late == .max {
      nearest.late = label
    }
    if label < nearest.late, nearest.late < .max { isOvertaken = true }
    if label <= time {
      horizon = nil
    } else if horizon == nil {
      horizon = label + max(0, time - (runs.last?.last ?? time)) + Self.commitMicroseconds
    }
    if runs.last.map({ $0.isCheckpoint || abs(label - $0.last) > Self.toleratedMicroseconds }) ?? true {
      runs.append(Run(first: label, last: label, indexBefore: lastIndex, lastIndex: index))
    }
    var run = runs.removeLast()
    (run.last, run.lastIndex) = (max(run.last, label), index)
    if label <= time { run.lastInTime = index } else { run.beforeLate = run.beforeLate ?? lastIndex }
    runs.append(run)
  }

  /// Notes that the log ended here at some time in this period, by a trusted clock.
  package mutating func add(checkpoint period: ClosedRange<Int64>) {
    runs.append(
      Run(
        first: period.upperBound, last: period.lowerBound, indexBefore: lastIndex, lastIndex: lastIndex,
        beforeLate: period.lowerBound > time ? lastIndex : nil, isCheckpoint: true))
  }

  /// Whether the labels have passed the time by so much that a reader of a long log may stop.
  package func isFarBeyond(now: Int64) -> Bool {
    guard let horizon, let label = runs.last?.last else { return false }
    return label > horizon && label <= now
  }

  /// The result for the entries so far.
  package var position: Position {
    var runs = runs
    let overlap = markWrongLabels(&runs)
    var position = Position(index: lastIndex, latestIndex: lastIndex)
    if let late = runs.firstIndex(where: { $0.jump == nil && $0.beforeLate != nil }), let index = runs[late].beforeLate
    {
      position = Position(index: index, latestIndex: index)
      if index == runs[late].indexBefore, let wrong = runs[..<late].reversed().prefix(while: { $0.jump != nil }).last {
        (position.index, position.jump) = (wrong.indexBefore, wrong.jump)
      }
    }
    for (before, run) in zip(runs, runs.dropFirst()) where run.jump == nil {
      if run.start > time {
        position.longestLaterGap = max(position.longestLaterGap, run.start - before.last)
      } else if before.jump != nil {
        position.latestIndex = max(position.latestIndex, before.lastIndex)
      }
    }
    for run in runs where run.jump == nil { position.latestIndex = max(position.latestIndex, run.lastInTime ?? 0) }
    if let overlap { (position.index, position.jump) = (min(position.index, overlap.index), overlap.jump) }
    return position
  }

  /// Whether the position may be wrong because of a jump that left no fall, as in a log that was idle for longer than the jump.
  ///
  /// - Parameter trustsCheckpoints: false if the last one was made under that clock. Otherwise the jump ahead has left a gap.
  package func mayBeMisled(by period: ClockHistory.Period, trustsCheckpoints: Bool = true) -> Bool {
    let label = period.error < 0 ? nearest.inTime : nearest.late
    guard period.labels.contains(label), abs(label - time) <= abs(period.error) + 1_000_000 else { return false }
    var runs = runs
    _ = markWrongLabels(&runs)
    let ignored = runs.filter { $0.jump != nil }.map { $0.start...max($0.first, $0.last) }
    guard period.affects(time) else {
      // At the correction of a clock that was ahead, its last labels may exceed the next ones by too little for a fall.
      return period.error > 0 && isOvertaken && !ignored.contains { $0.contains(label) }
    }
    if period.isBeforeJump(time), ignored.contains(where: period.labels.overlaps) { return false }
    return !trustsCheckpoints
      || zip(runs, runs.dropFirst()).contains { left, right in
        let isOnItsSide =
          period.error < 0 ? left.last >= label : right.start <= label && right.start >= period.jump.time
        return isOnItsSide && !Self.falls(abs(period.error), right.start - left.last)
      }
  }

  /// Explains each fall. Returns one that has no single explanation and repeats the time, with the last entry that it does not affect.
  private func markWrongLabels(_ runs: inout [Run]) -> (jump: Jump, index: UInt64)? {
    var overlap: (jump: Jump, index: UInt64)?
    var trusted: [Int] = []
    var next = 0
    while next < runs.count {
      guard let jump = fall(from: trusted, to: next) else {
        trusted.append(next)
        next += 1
        continue
      }
      let isRepeated = (jump.to..<jump.from).contains(time)
      var (start, end) = gaps(around: jump, trusted, next)
      if let start, let end, isRepeated, !runs[end...].contains(where: { Self.falls(jump.from, $0.first) }) {
        overlap = overlap ?? (jump, runs[trusted[start]].indexBefore)
      } else if start == nil, end == nil {
        // The clock has drifted, has jumped in stages, or was wrong from the start. Checkpoints may still tell.
        let (floor, ceiling) = (runs[..<next].last(where: \.isCheckpoint), runs[next...].first(where: \.isCheckpoint))
        if let floor, Self.falls(floor.last, jump.to), !runs[next].isCheckpoint {
          end = next + 1
        } else if let ceiling, Self.falls(jump.from, ceiling.first) {
          start = trusted.count - 1
        } else if floor == nil, isRepeated, time < runs[trusted[0]].first {
          start = 0
        }
      }
      if let start {
        for place in trusted[start...] { runs[place].jump = jump }
        trusted.removeSubrange(start...)
      } else if let end {
        for place in next..<end { runs[place].jump = jump }
        next = end
      } else {
        if isRepeated { overlap = overlap ?? (jump, .max) }
        trusted.append(next)
        next += 1
      }
    }
    return overlap
  }

  private static func falls(_ from: Int64, _ to: Int64) -> Bool { from - to > toleratedMicroseconds }

  private func fall(from trusted: [Int], to next: Int) -> Jump? {
    guard let last = trusted.last.map({ runs[$0] }), case let label = runs[next].first, Self.falls(last.last, label)
    else { return nil }
    if last.isCheckpoint, trusted.last == next - 1, last.last - label <= Self.commitMicroseconds {
      // The entry may have been on its way at the checkpoint.
      guard let before = trusted.dropLast().last, Self.falls(runs[before].last, label) else { return nil }
    }
    return Jump(from: last.last, to: label)
  }

  /// The gaps that may explain a fall. Those with a note come first, then a correction that has just the size of the fall.
  private func gaps(around jump: Jump, _ trusted: [Int], _ next: Int) -> (start: Int?, end: Int?) {
    let noted = (gap(before: jump, trusted, needsNote: true), gap(after: jump, next, needsNote: true))
    var (start, end) = noted == (nil, nil) ? (gap(before: jump, trusted), gap(after: jump, next)) : noted
    // Once the labels have caught up with a clock that was set back for good, a gap is only an idle time.
    if let place = end, isFinal(jump), !Self.falls(jump.from, runs[place - 1].last) { end = nil }
    guard let first = start, let last = end else { return (start, end) }
    func fits(_ left: Int, _ right: Int) -> Bool {
      !Self.falls(runs[right].start - runs[left].last, jump.from - jump.to)
    }
    return (fits(last - 1, last) && !fits(trusted[first - 1], trusted[first]) ? nil : start, end)
  }

  /// Whether a node has noted the fall, and none has noted a jump ahead that could undo it.
  private func isFinal(_ jump: Jump) -> Bool {
    let sizes = clocks.notes.map(\.microseconds).filter { !Self.falls(jump.from - abs($0), jump.to) }
    return !sizes.isEmpty && sizes.allSatisfy { $0 < 0 }
  }

  private func hasNote(between left: Run, _ right: Run) -> Bool {
    clocks.notes.contains { note in
      // The seconds are rounded.
      note.seconds > 0 && left.last <= note.time - note.microseconds + 500_000 && !Self.falls(note.time, right.start)
    }
  }

  /// The place in `trusted` from which on the clock may have been ahead.
  private func gap(before jump: Jump, _ trusted: [Int], needsNote: Bool = false) -> Int? {
    for place in trusted.indices.dropFirst().reversed() {
      let (left, right) = (runs[trusted[place - 1]], runs[trusted[place]])
      if right.isCheckpoint { break }
      if needsNote, !hasNote(between: left, right) { continue }
      if right.start - left.last >= jump.from - jump.to, !Self.falls(left.last, jump.to) { return place }
    }
    return nil
  }

  /// The run from which on a clock that was behind may have been right again.
  private func gap(after jump: Jump, _ first: Int, needsNote: Bool = false) -> Int? {
    for place in first + 1..<runs.count {
      let (left, right) = (runs[place - 1], runs[place])
      if left.isCheckpoint { break }
      if needsNote, !hasNote(between: left, right) { continue }
      if right.start - left.last >= jump.from - jump.to, !Self.falls(jump.from, right.start) { return place }
    }
    return nil
  }
}
