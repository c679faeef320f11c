import Metadata

/// What a session's transaction has on the shards. That decides which requests continue it, what ROLLBACK TO must undo, and how it
/// commits. A savepoint keeps a copy.
package struct TransactionShards: Sendable, Equatable {
  /// What a request leaves on its shard, from the weakest to the strongest.
  package enum Use: Sendable, Comparable {
    /// At most a snapshot.
    case reads
    /// Locks on rows or values, or reads that SERIALIZABLE checks at the end.
    case holds
    case writes
  }

  package enum Undo: Sendable, Equatable {
    /// Nothing on the shards is needed any more. They are rolled back, and the transaction goes on under a new name.
    case restart
    /// Each of these returns to the savepoint.
    case on([ShardID])
  }

  package enum Commit: Sendable, Equatable {
    case nothing
    case onePhase(ShardID)
    case twoPhases(Set<ShardID>)

    package var shards: Set<ShardID> {
      switch self {
      case .nothing: []
      case .onePhase(let shard): [shard]
      case .twoPhases(let shards): shards
      }
    }
  }

  /// The strongest use of each shard that knows the transaction.
  private var uses: [ShardID: Use] = [:]
  /// The shards where it has locked rows or values without changing them.
  package private(set) var locked: Set<ShardID> = []

  package init() {}

  /// Shards that know the transaction and must be told its end.
  package var joined: Set<ShardID> { shards { _ in true } }
  /// The joined shards where it holds or writes.
  package var written: Set<ShardID> { shards { $0 != .reads } }
  /// The written shards where it only holds.
  package var onlyLocked: Set<ShardID> { shards { $0 == .holds } }
  package var joinedCount: Int { uses.count }

  private func shards(where isIncluded: (Use) -> Bool) -> Set<ShardID> {
    var shards: Set<ShardID> = []
    for (shard, use) in uses where isIncluded(use) { shards.insert(shard) }
    return shards
  }

  func isWritten(_ shard: ShardID) -> Bool { uses[shard, default: .reads] != .reads }

  /// Whether the next request to the shard continues the transaction there.
  package func knows(_ shard: ShardID) -> Bool { uses[shard] != nil }

  /// Whether a read of the shard must see changes of the transaction.
  package func hasChanges(on shard: ShardID) -> Bool { uses[shard] == .writes }

  /// Notes a request before it is sent, as it may take effect without an answer.
  package mutating func use(_ shard: ShardID, _ use: Use, locksRows: Bool = false) {
    if locksRows { locked.insert(shard) }
    if let known = uses[shard], known >= use { return }
    uses[shard] = use
  }

  /// The first request to the shard was refused, so the shard does not know the transaction.
  package mutating func leave(_ shard: ShardID) { uses[shard] = nil }

  // MARK: Savepoints

  /// - Parameter keepsSnapshot: the shards keep the transaction's snapshot, as under REPEATABLE READ.
  package func undo(to savepoint: Self, keepsSnapshot: Bool) -> Undo {
    !keepsSnapshot && !written.isEmpty && savepoint.written.isEmpty && joined == written
      ? .restart : .on(written.sorted())
  }

  /// For a savepoint: whether its undoing continues the transaction on the shard. If not, it starts there from scratch, because a
  /// stopped statement may never have reached the shard.
  package func continuesUndo(on shard: ShardID, keepsSnapshot: Bool) -> Bool { keepsSnapshot || knows(shard) }

  /// The shard has returned to the savepoint. It still knows the transaction.
  package mutating func undone(on shard: ShardID, to savepoint: Self) {
    uses[shard] = uses[shard].map { min($0, savepoint.uses[shard] ?? .reads) }
  }

  // MARK: The end

  /// The other joined shards are rolled back.
  ///
  /// - Parameter hasDefinitions: the metadata log must decide, even if no shard takes part.
  package func commit(isSerializable: Bool = false, hasDefinitions: Bool = false) -> Commit {
    guard !hasDefinitions else { return .twoPhases(written) }
    // What only reads has its place among the others at its snapshot, and needs no check.
    guard let first = uses.first(where: { $0.value != .reads })?.key, !isSerializable || uses.values.contains(.writes)
    else { return .nothing }
    return uses.values.count { $0 != .reads } == 1 ? .onePhase(first) : .twoPhases(written)
  }
}
