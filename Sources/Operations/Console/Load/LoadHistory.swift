import OperationsWire
import ProtocolOperations

/// The cluster's load: the last hour in frames of 10 seconds, and the last day in frames of 2 minutes.
/// Times are milliseconds since 1970 on the console's clock. What was not measured is missing, never zero.
package struct LoadHistory {
  /// A node's answers in one round.
  package struct Reading {
    var name: String
    var role: String
    /// One for each of its processes; empty if any of them has not answered.
    var processes: [NodeLoad]

    package init(name: String, role: String, processes: [NodeLoad]) {
      (self.name, self.role, self.processes) = (name, role, processes)
    }
  }

  /// An event on the plots.
  package struct Mark: Encodable {
    var time: Int64
    package var text: String
    /// nil for what the metadata log does not record: restarts and changes of leaders.
    var record: UInt64?
    /// A change of the catalog. These can be frequent, so a full frame drops them first.
    var isMinor: Bool

    package init(time: Int64, text: String, record: UInt64? = nil, isMinor: Bool = false) {
      (self.time, self.text, self.record, self.isMinor) = (time, text, record, isMinor)
    }
  }

  package struct Frame {
    package var start: Int64
    /// The last record of the metadata log at its end.
    var record: UInt64 = 0
    package var nodes: [String: Load] = [:]
    package var roles: [String: Load] = [:]
    /// The nodes that were not measured for all of its time.
    package var missing: Set<String> = []
    package var statements = StatementTotals()
    package var marks: [Mark] = []
    /// With those that are not kept.
    package var markCount = 0

    fileprivate mutating func limitMarks() {
      while marks.count > LoadHistory.marksPerFrame {
        // The Events page has the records, but nothing else has the other marks.
        marks.remove(at: marks.lastIndex(where: \.isMinor) ?? marks.lastIndex { $0.record != nil } ?? marks.count - 1)
      }
    }

    fileprivate mutating func add(_ later: Frame) {
      record = later.record
      nodes.merge(later.nodes) { $0.followed(by: $1) }
      roles.merge(later.roles) { $0.followed(by: $1) }
      missing.formUnion(later.missing)
      statements.add(later.statements)
      marks += later.marks
      markCount += later.markCount
    }
  }

  /// Frames of one length, the oldest first.
  package struct Tier {
    package let step: Int64
    fileprivate let span: Int64
    package fileprivate(set) var frames: [Frame] = []

    /// The frames that overlap the period.
    package func frames(in period: Range<Int64>) -> [Frame] {
      frames.filter { $0.start < period.upperBound && $0.start + step > period.lowerBound }
    }

    package func total(in period: Range<Int64>) -> Frame {
      frames(in: period).reduce(into: Frame(start: period.lowerBound)) { $0.add($1) }
    }

    /// The period, widened to whole frames.
    func aligned(_ period: Range<Int64>) -> Range<Int64> {
      (period.lowerBound / step * step)..<((period.upperBound + step - 1) / step * step)
    }

    /// Nodes report a statement when it ends, but a long one has also slowed down earlier frames, so they get their shares.
    private mutating func spreadingLongStatements(of frame: Frame) -> Frame {
      var rest = frame
      for entry in frame.statements.ranked where entry.calls > 0 {
        let began = Double(frame.start + LoadHistory.stepMilliseconds) - entry.milliseconds / Double(entry.calls)
        for place in frames.indices.reversed() {
          let overlap = min(Double(step), Double(frames[place].start + step) - began)
          guard overlap > 0 else { break }
          rest.statements.move(overlap * Double(entry.calls), of: entry, to: &frames[place].statements)
          frames[place].statements.keepLongest(LoadHistory.statementsPerFrame)
        }
      }
      return rest
    }

    fileprivate mutating func add(_ frame: Frame) {
      let start = frame.start / step * step
      // The clock may have been set back.
      while let last = frames.last, last.start > start { frames.removeLast() }
      frames.removeFirst(frames.prefix { $0.start < start - span }.count)
      var sum = frames.last?.start == start ? frames.removeLast() : Frame(start: start)
      sum.add(spreadingLongStatements(of: frame))
      sum.statements.keepLongest(LoadHistory.statementsPerFrame)
      sum.limitMarks()
      frames.append(sum)
    }
  }

  static let stepMilliseconds: Int64 = 10_000
  static let spanMilliseconds: Int64 = 86_400_000
  private static let statementsPerFrame = 20
  private static let marksPerFrame = 10

  private var hour = Tier(step: stepMilliseconds, span: 3_600_000)
  private var day = Tier(step: 120_000, span: spanMilliseconds)
  /// Each node's last answer.
  private var known: [String: (time: Int64, processes: [NodeLoad])] = [:]
  /// Collects the marks until the next round.
  private var open = Frame(start: 0)
  /// From the first round to the last.
  private(set) var recorded: Range<Int64>?

  package init() {}

  /// The finest tier that has everything from this time on.
  package func tier(from time: Int64) -> Tier {
    guard let recorded else { return hour }
    return max(time, recorded.lowerBound) >= recorded.upperBound - hour.span ? hour : day
  }

  package mutating func add(_ mark: Mark) {
    open.markCount += 1
    open.marks.append(mark)
    open.limitMarks()
  }

  /// Adds a round, which ends the frame before `time`, a multiple of `stepMilliseconds`.
  package mutating func add(_ readings: [Reading], _ rankings: [StatementRanking], record: UInt64, at time: Int64) {
    let former = exchange(&known, with: [:])
    var frame = exchange(&open, with: Frame(start: 0))
    (frame.start, frame.record, frame.statements) = (time - Self.stepMilliseconds, record, StatementTotals(rankings))
    // A round that has waited for a silent node ends within the next frame.
    let next = time..<(time + Self.stepMilliseconds)
    for mark in frame.marks where next.contains(mark.time) { add(mark) }
    frame.marks.removeAll { next.contains($0.time) }
    frame.markCount -= open.markCount
    for reading in readings {
      let before = former[reading.name]
      known[reading.name] = reading.processes.isEmpty ? before : (time, reading.processes)
      let pairs = Array(zip(before?.processes ?? [], reading.processes))
      for change in Self.changes(pairs) {
        frame.marks.append(Mark(time: time - Self.stepMilliseconds / 2, text: "\(reading.name) \(change)"))
        frame.markCount += 1
      }
      let loads = pairs.compactMap { Load(from: $0, to: $1) }
      guard before?.time == frame.start, loads.count == reading.processes.count, let first = loads.first else {
        frame.missing.insert(reading.name)
        continue
      }
      let load = loads.dropFirst().reduce(first) { $0.beside($1) }
      frame.nodes[reading.name] = load
      frame.roles[reading.role] = frame.roles[reading.role]?.beside(load) ?? load
    }
    if recorded != nil {
      hour.add(frame)
      day.add(frame)
    }
    recorded = min(recorded?.lowerBound ?? time, time)..<time
  }

  private static func changes(_ pairs: [(NodeLoad, NodeLoad)]) -> [String] {
    (pairs.contains { $0.startSeconds != $1.startSeconds } ? ["restarted"] : [])
      + (pairs.contains { !$0.isLeader && $1.isLeader } ? ["became the leader"] : [])
  }
}
