import Metadata

/// What shards note about the scans of a session's statements.
package enum ScanWatch: Sendable, Equatable {
  /// They count for the statistics views.
  case counted
  /// They do not count, because no client has asked for them.
  case hidden
  /// They count, and EXPLAIN ANALYZE collects their figures.
  case measured(any WorkCollector)

  package var collector: (any WorkCollector)? { if case .measured(let collector) = self { collector } else { nil } }

  package static func == (left: Self, right: Self) -> Bool {
    switch (left, right) {
    case (.counted, .counted), (.hidden, .hidden): true
    case (.measured(let left), .measured(let right)): left === right
    default: false
    }
  }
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

  /// Both must have the same steps.
  package mutating func add(_ other: FragmentWork) {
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

/// Takes the figures of fragments, on any thread.
package protocol WorkCollector: AnyObject, Sendable {
  func add(_ work: FragmentWork)
  /// Returns the work and forgets it.
  func take() -> [FragmentWork]
}
