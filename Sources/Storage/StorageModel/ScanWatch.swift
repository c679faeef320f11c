import Metadata
import Synchronization

/// What shards note about the scans of a session's statements.
package enum ScanWatch: Sendable, Equatable {
  /// They count for the statistics views.
  case counted
  /// They do not count, because no client has asked for them.
  case hidden
  /// They count, and EXPLAIN ANALYZE collects their figures.
  case measured(WorkCollector)

  package var collector: WorkCollector? { if case .measured(let collector) = self { collector } else { nil } }
}

/// One way in which fragments read a tablet.
package struct ScanKind: Sendable, Hashable {
  package enum Path: Sendable, Hashable {
    case table, rowKey
    case index(ObjectID)
  }

  package let tablet: TabletID
  package let path: Path
  package let isWrite: Bool

  package init(_ tablet: TabletID, _ path: Path, isWrite: Bool) {
    (self.tablet, self.path, self.isWrite) = (tablet, path, isWrite)
  }
}

/// The runs of a fragment that have used one plan. storage.proto describes the fields.
package struct FragmentWork: Sendable, Equatable {
  package struct Rows: Sendable, Equatable {
    package var (read, kept, firstNanoseconds, lastNanoseconds) = (0, 0, 0, 0)

    package init() {}
  }

  package struct Step: Sendable, Equatable {
    package let text: String
    package let isNested: Bool
    package let tablet: TabletID?
    package var rows: Rows?

    package init(_ text: String, isNested: Bool, tablet: TabletID?) {
      (self.text, self.isNested, self.tablet) = (text, isNested, tablet)
    }
  }

  package let sql: String
  package var tablets: [TabletID] = []
  package let isWrite: Bool
  /// Set by the compute node.
  package var shard: ShardID?
  package var steps: [Step] = []
  package var (runs, nanoseconds, indexedRows) = (0, 0, 0)

  package init(sql: String, isWrite: Bool) { (self.sql, self.isWrite) = (sql, isWrite) }

  fileprivate mutating func add(_ other: FragmentWork) {
    (runs, nanoseconds) = (runs &+ other.runs, nanoseconds &+ other.nanoseconds)
    indexedRows &+= other.indexedRows
    for (place, step) in other.steps.enumerated() {
      guard var rows = steps[place].rows, let more = step.rows else { continue }
      if rows.kept == 0 { rows.firstNanoseconds = rows.lastNanoseconds &+ more.firstNanoseconds }
      (rows.read, rows.kept) = (rows.read &+ more.read, rows.kept &+ more.kept)
      rows.lastNanoseconds &+= more.lastNanoseconds
      steps[place].rows = rows
    }
  }
}

/// Adds up the work of equal fragments with equal plans. Any thread can use it.
package final class WorkCollector: Sendable, Equatable {
  /// Routines can make any number of different fragments. Further ones are left out.
  private static let maximumCount = 10_000

  private struct Key: Hashable {
    let shard: ShardID?
    let texts: [[UInt8]]
  }

  private let state = Mutex<(places: [Key: Int], all: [FragmentWork])>(([:], []))

  package init() {}

  package func add(_ work: FragmentWork) {
    let key = Key(shard: work.shard, texts: ([work.sql] + work.steps.map(\.text)).map { Array($0.utf8) })
    state.withLock {
      if let place = $0.places[key] { return $0.all[place].add(work) }
      guard $0.all.count < Self.maximumCount else { return }
      $0.places[key] = $0.all.count
      $0.all.append(work)
    }
  }

  /// Returns the work and forgets it.
  package func take() -> [FragmentWork] { state.withLock { exchange(&$0, with: ([:], [])).all } }

  package static func == (left: WorkCollector, right: WorkCollector) -> Bool { left === right }
}
