import Coordination
import Metadata
import Replica
import StorageEngine

/// Finds transactions in a shard's log. Changes that were logged in parts or prepared are returned at the entry with which they
/// take effect. So reading must begin before the first entry of every transaction that was open at the point of interest.
struct ShardLogReader: Sendable {
  enum Effect: Sendable {
    case none
    case commit([TabletChangeset])
    case prepare(GlobalTransactionID)
    /// nil: it was rolled back, or its preparation was not read.
    case finish(GlobalTransactionID, decisionIndex: UInt64, [TabletChangeset]?)
    case schema([TabletChange])
  }

  /// nil: all.
  private let tablets: Set<TabletID>?
  /// The last entry read.
  private(set) var index: UInt64
  private var parts = TransactionParts()
  /// With the entry at which each has begun.
  private var prepared: [GlobalTransactionID: (changes: [TabletChangeset], index: UInt64)] = [:]
  /// The entry since which there have always been incomplete transactions.
  private var partsSince: UInt64?

  init(_ tablets: Set<TabletID>?, after index: UInt64) { (self.tablets, self.index) = (tablets, index) }

  /// Whether the next entry may complete a large transaction.
  var isAmidTransaction: Bool { !parts.isEmpty || prepared.values.contains { $0.changes.needsParts } }

  /// To continue from here, reading must begin after this entry.
  var safeStart: UInt64 {
    let underWay = [partsSince, prepared.values.lazy.map(\.index).min()].compactMap(\.self).min()
    return underWay.map { $0 - 1 } ?? index
  }

  /// Call it for each entry, in order. Blocks.
  ///
  /// - Parameter spill: takes the parts of large transactions; nil: they stay in memory.
  mutating func read(_ entry: CommittedEntry, spill: SpillStore?) throws -> (effect: Effect, stamp: Timestamp?) {
    index = entry.index
    defer { partsSince = parts.isEmpty ? nil : partsSince ?? entry.index }
    parts.enter(term: entry.term)
    let decoded = try ShardEntry(encoded: entry.payload)
    return (try effect(of: decoded, term: entry.term, spill), decoded.timestamp)
  }

  private mutating func effect(of entry: ShardEntry, term: UInt64, _ spill: SpillStore?) throws -> Effect {
    switch entry.kind {
    case .transactions(let members, let changesets, let preparation):
      return take(ShardEntry.Body(members: members, changesets: changesets, preparation: preparation), since: index)
    case .finish(let id, let outcome, let decisionIndex):
      let known = prepared.removeValue(forKey: id)
      return .finish(id, decisionIndex: decisionIndex, outcome == .commit ? known?.changes : nil)
    case .schema(_, let changes): return .schema(changes.filter { tablets?.contains($0.tabletID) != false })
    case .part(let transaction, let number, let piece, let isLast):
      let key = TransactionParts.Key(nodeID: entry.origin.nodeID, life: entry.origin.life, transaction: transaction)
      guard isLast else {
        parts.add(LargeBytes(piece), number: number, to: key, term: term)
        if let spill { parts.spill(to: spill) }
        return .none
      }
      guard let pieces = parts.complete(piece, number: number, of: key) else { return .none }
      return take(try ShardEntry.body(pieces), since: partsSince ?? index)
    case .abandoned(let transaction):
      parts.abandon(
        TransactionParts.Key(nodeID: entry.origin.nodeID, life: entry.origin.life, transaction: transaction))
      return .none
    case .arrival(_, let arrival):
      guard case .inParts(let number) = arrival.step else { return .none }
      parts.abandon(TransactionParts.Key(nodeID: entry.origin.nodeID, life: entry.origin.life, transaction: number))
      return .none
    case .fence, .mark, .roster, .cancellation: return .none
    }
  }

  private mutating func take(_ body: ShardEntry.Body, since start: UInt64) -> Effect {
    let changes = body.changesets.filter { tablets?.contains($0.tabletID) != false }
    guard let preparation = body.preparation else { return .commit(changes) }
    if !changes.isEmpty { prepared[preparation.id] = (changes, start) }
    return .prepare(preparation.id)
  }
}

extension [TabletChangeset] {
  var lengthBytes: Int { reduce(0) { $0 + $1.bytes.count } }

  /// Whether a transaction with these changes is logged in parts.
  var needsParts: Bool { lengthBytes > TransactionParts.pieceBytes }
}
