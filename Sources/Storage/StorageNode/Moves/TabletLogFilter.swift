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

/// Finds the changes of some tablets in a shard's log. Changes that were logged in parts or prepared are returned at the
/// entry with which they take effect. So reading must begin before the first entry of every transaction that was open
/// at the point of interest.
package struct TabletLogFilter: Sendable {
  package enum Item: Equatable, Sendable {
    case rows(LargeBytes, of: TabletID)
    case schema(TabletChange)
  }

  private let tablets: Set<TabletID>
  /// The last entry read.
  package private(set) var index: UInt64
  private var parts = TransactionParts()
  private var prepared: [GlobalTransactionID: (changes: [TabletChangeset], index: UInt64)] = [:]
  /// The entry since which there have always been incomplete transactions.
  private var partsSince: UInt64?

  package init(_ tablets: [TabletID], after index: UInt64) {
    self.tablets = Set(tablets)
    self.index = index
  }

  /// Whether the next entry may complete a large transaction.
  var isAmidTransaction: Bool {
    !parts.isEmpty
      || prepared.values.contains { $0.changes.reduce(0) { $0 + $1.bytes.count } > TransactionParts.pieceBytes }
  }

  /// To continue from here, reading must begin after this entry.
  var safeStart: UInt64 {
    let underWay = [partsSince, prepared.values.lazy.map(\.index).min()].compactMap(\.self).min()
    return underWay.map { $0 - 1 } ?? index
  }

  /// Call it for each entry, in order. Blocks.
  ///
  /// - Parameter spill: takes the parts of large transactions; nil: they stay in memory.
  package mutating func read(_ entry: CommittedEntry, spill: SpillStore? = nil) throws -> [Item] {
    index = entry.index
    defer { partsSince = parts.isEmpty ? nil : partsSince ?? entry.index }
    parts.enter(term: entry.term)
    let shardEntry = try ShardEntry(encoded: entry.payload)
    switch shardEntry.kind {
    case .transactions(let members, let changesets, let preparation):
      return take(ShardEntry.Body(members: members, changesets: changesets, preparation: preparation))
    case .finish(let id, let outcome, let decisionIndex):
      guard let known = prepared.removeValue(forKey: id), outcome == .commit else { return [] }
      return try known.changes.flatMap { try items(of: $0, decidedAt: decisionIndex) }
    case .schema(_, let changes):
      return changes.filter { tablets.contains($0.tabletID) && !$0.concernsShadow }.map { .schema($0) }
    case .part(let transaction, let number, let piece, let isLast):
      let key = TransactionParts.Key(
        nodeID: shardEntry.origin.nodeID, life: shardEntry.origin.life, transaction: transaction)
      guard isLast else {
        parts.add(piece, number: number, to: key, term: entry.term)
        if let spill { parts.spill(to: spill) }
        return []
      }
      guard let pieces = parts.complete(piece, number: number, of: key) else { return [] }
      return take(try ShardEntry.body(pieces))
    case .abandoned(let transaction):
      parts.abandon(
        TransactionParts.Key(
          nodeID: shardEntry.origin.nodeID, life: shardEntry.origin.life, transaction: transaction))
      return []
    case .fence, .arrival, .mark: return []
    }
  }

  private mutating func take(_ body: ShardEntry.Body) -> [Item] {
    let changes = body.changesets.filter { tablets.contains($0.tabletID) }
    guard let preparation = body.preparation else { return changes.map { .rows($0.bytes, of: $0.tabletID) } }
    if !changes.isEmpty { prepared[preparation.id] = (changes, index) }
    return []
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
    guard filter.isAmidTransaction else { return try filter.read(entry) }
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
