/// Read-only copies of an ordinary table on other shards. The tablet keeps its shard and its epoch, and the copies are dropped
/// before a row changes (docs/design/moves.md). Since feature level 29.
package struct AutomaticMirror: Sendable, Hashable {
  /// A new copy leads to the highest phase. Undoing the mirror goes down step by step.
  package enum Phase: Int, Sendable, Comparable {
    case undone
    /// Rows may change. But open transactions may refer to keys that they have found at a copy, without a row lock.
    case referenced
    /// The copies are dropped, but a compute node may not know that yet.
    case closing
    case serving

    package static func < (left: Self, right: Self) -> Bool { left.rawValue < right.rawValue }
  }

  /// A larger table is not copied.
  package static let maximumBytes: UInt64 = 64 << 20

  /// Whether the manager makes the missing copies.
  package var isWanted: Bool
  package var phase = Phase.undone
  /// Ascending, without the tablet's own shard.
  package var copies: [ShardID] = []
  /// The record that added the last copy. Older snapshots must read the table itself.
  package var sinceIndex: UInt64 = 0

  package init(isWanted: Bool = false) { self.isWanted = isWanted }

  /// The same without its copies.
  package var closed: AutomaticMirror {
    var closed = self
    (closed.phase, closed.copies) = (min(phase, .closing), [])
    return closed
  }

  /// For people.
  package var text: String {
    (phase == .serving ? "copies on shards " + copies.map(\.description).joined(separator: ", ") : "\(phase)")
      + (isWanted ? "" : ", not wanted")
  }
}

/// A change of a table's automatic mirror.
package enum MirrorCommand: Sendable, Hashable {
  case setWanted(Bool)
  /// Drops the copies, and calls off one that is being made.
  case close
  /// Lowers the phase of a closed mirror, unless it has had a copy after that record.
  case lower(to: AutomaticMirror.Phase, sinceIndex: UInt64)
}

extension TabletDefinition {
  /// The shards where its automatic mirror is useful: those with pieces that refer to its table. Ascending.
  package func referringShards(in image: Image) -> [ShardID] {
    func pieces(_ table: ObjectID) -> [TabletDefinition] {
      image.tablets(of: table).filter { $0.piece != nil } + (image.partitionsOfTable[table] ?? []).flatMap(pieces)
    }
    return Set(image.references(to: tableID).flatMap { pieces($0.table.id) }.map(\.shardID)).sorted()
  }

  /// Plans a copy of its automatic mirror.
  package func mirroring(to shard: ShardID) -> Command {
    var options = MigrationOptions.standard
    (options.addsCopy, options.isAutomatic) = (true, true)
    let reason = "pieces on shard \(shard) refer to the table"
    return .migration(.plan(id, target: shard, epoch: epoch, maximumRetries: 1, reason: reason, options: options))
  }

  /// The shards that lack a copy of its automatic mirror.
  package func shardsToMirror(in image: Image) -> [ShardID] {
    guard automaticMirror?.isWanted == true else { return [] }
    let takers = image.mirrorShards
    return referringShards(in: image).filter { !isHeld(by: $0) && takers.contains($0) }
  }
}
