/// Events about a shard after its creation (topology.proto). Since feature level 3.
package enum ShardEvent: Sendable, Hashable {
  /// It accepts no new tablets from now on; managers move its tablets elsewhere. `reason`: for people.
  case drainBegun(ShardID, reason: String)
  /// It accepts tablets again.
  case drainCancelled(ShardID)
  /// It no longer exists, and its id is never used again.
  case removed(ShardID)
  /// It has this class from now on (`ShardClass`).
  case classSet(ShardID, String)
  case fullsyncSet(ShardID, Fullsync)

  package var shardID: ShardID {
    switch self {
    case .drainBegun(let id, _), .drainCancelled(let id), .removed(let id), .classSet(let id, _),
      .fullsyncSet(let id, _):
      id
    }
  }

  /// See `Event.kind`.
  package var kind: String {
    switch self {
    case .drainBegun: "ShardDrainBegun"
    case .drainCancelled: "ShardDrainCancelled"
    case .removed: "ShardRemoved"
    case .classSet: "ShardClassSet"
    case .fullsyncSet: "ShardFullsyncSet"
    }
  }

  /// All kinds.
  package static let kinds = [
    "ShardDrainBegun", "ShardDrainCancelled", "ShardRemoved", "ShardClassSet", "ShardFullsyncSet",
  ]
}

/// Commands about a shard after its creation (topology.proto).
package enum ShardCommand: Sendable, Hashable {
  /// Changes nothing if it is already being drained.
  case drain(ShardID, reason: String)
  /// Changes nothing if it is not being drained.
  case undrain(ShardID)
  /// Refused while it is needed. Its nodes are removed with it.
  case remove(ShardID)
  /// The node is no longer a replica, and is removed.
  case removeReplica(ShardID, NodeID)
  /// Changes nothing if it already has that class. Refused for the last hot shard that accepts tablets.
  case setClass(ShardID, String)
  /// Changes nothing if it already has these values. Refused if it has fewer followers than the level.
  case setFullsync(ShardID, Fullsync)
}

extension Image {
  /// The id of the next shard: higher than all existing and former ones.
  package var nextShardID: ShardID {
    ShardID(rawValue: max(shards.keys.max()?.rawValue ?? 0, removedShards.max()?.rawValue ?? 0) + 1)
  }
}
