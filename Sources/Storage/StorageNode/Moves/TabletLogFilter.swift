import Coordination
import EventLoop
import Metadata
import Replica
import StorageEngine

extension TabletChange {
  /// Whether it concerns this shard's replicas alone.
  fileprivate var concernsShadow: Bool {
    switch self {
    case .beginShadow, .endShadow, .compact: true
    default: false
    }
  }
}

/// Finds the changes of some tablets in a shard's log; see `ShardLogReader`.
package struct TabletLogFilter: Sendable {
  package enum Item: Equatable, Sendable {
    case rows(LargeBytes, of: TabletID)
    case schema(TabletChange)
  }

  fileprivate var reader: ShardLogReader

  package init(_ tablets: [TabletID], after index: UInt64) { reader = ShardLogReader(Set(tablets), after: index) }

  /// The last entry read.
  package var index: UInt64 { reader.index }

  /// To continue from here, reading must begin after this entry.
  package var safeStart: UInt64 { reader.safeStart }

  /// Call it for each entry, in order. Blocks.
  ///
  /// - Parameter spill: takes the parts of large transactions; nil: they stay in memory.
  package mutating func read(_ entry: CommittedEntry, spill: SpillStore? = nil) throws -> [Item] {
    switch try reader.read(entry, spill: spill).effect {
    case .commit(let changes): changes.map { .rows($0.bytes, of: $0.tabletID) }
    case .finish(_, let decisionIndex, let changes):
      try (changes ?? []).flatMap { try items(of: $0, decidedAt: decisionIndex) }
    case .schema(let changes): changes.filter { !$0.concernsShadow }.map { .schema($0) }
    case .none, .prepare: []
    }
  }

  private func items(of prepared: TabletChangeset, decidedAt decisionIndex: UInt64) throws -> [Item] {
    var changes = prepared
    changes.definitionIndex = decisionIndex
    return try changes.steps().map { step in
      switch step {
      case .rows(let bytes): .rows(bytes, of: changes.tabletID)
      case .definition(let new): .schema(.alter(changes.tabletID, new.table, indexes: new.indexes))
      }
    }
  }
}

extension ShardStateMachine {
  /// The entry's changes of the filter's tablets. Large transactions are read on a worker, and their rows come in pieces.
  func read(_ entry: CommittedEntry, _ filter: inout TabletLogFilter) async throws -> [TabletLogFilter.Item] {
    guard filter.reader.isAmidTransaction else { return try filter.read(entry) }
    let (next, items) = try await encoder.run { [filter, spill = engine.spill] in
      var filter = filter
      let items = try filter.read(entry, spill: spill).flatMap { item -> [TabletLogFilter.Item] in
        guard case .rows(let changes, let tablet) = item else { return [item] }
        return try ChangeFormat.split(changes, pieceBytes: MoveLimits.pieceBytes).map { .rows($0, of: tablet) }
      }
      return (filter, items)
    }
    filter = next
    return items
  }
}
