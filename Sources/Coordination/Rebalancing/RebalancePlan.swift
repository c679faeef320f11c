import Metadata

/// The state of a cluster from which moves of tablets are planned.
package struct RebalanceCluster: Sendable {
  package struct Shard: Sendable {
    package var id: ShardID
    /// All its tablets leave, and none arrives.
    package var isDraining: Bool
    /// For tablets; nil: no limit is known.
    package var capacityBytes: UInt64?
    /// The space of its fullest replica, from which the capacity follows; for display.
    package var space: DiskSpace?
    /// The class of its storage.
    package var shardClass: String
    /// The leader's use of its event loop or of its cores, whichever is higher, from 0 to 1.
    package var processorUse = 0.0
    /// If not, tablets come and go only for a drain, or for the class that their table names.
    package var isBalanced = true
    package init(
      id: ShardID, isDraining: Bool = false, capacityBytes: UInt64? = nil, space: DiskSpace? = nil,
      shardClass: String = ShardClass.hot
    ) {
      self.id = id
      self.isDraining = isDraining
      self.capacityBytes = capacityBytes
      self.space = space
      self.shardClass = shardClass
    }
  }

  package struct Tablet: Sendable {
    package var id: TabletID
    /// Where it is, or, if it is moving, where it will be.
    package var shard: ShardID
    package var sizeBytes: UInt64
    /// Reads and writes per second.
    package var load: Double
    /// Tablets of a group are brought and kept together; nil: it has no group.
    package var group: UInt64?
    /// It counts, but must not move.
    package var isFixed: Bool
    /// Its table is neither split, nor merged, nor spread.
    package var isPinned = false
    /// Whether it may move to even out shards.
    package var isBalanced = true
    /// The load between the last two measurements.
    package var recentLoad = 0.0
    /// The tablet with which it is used most, and how often per second.
    package var partner: TabletID?
    package var partnerLoad = 0.0
    /// The shard class to which it belongs; equal within a group.
    package var shardClass: String
    package init(
      id: TabletID, shard: ShardID, sizeBytes: UInt64, load: Double = 0, group: UInt64? = nil, isFixed: Bool = false,
      shardClass: String = ShardClass.hot
    ) {
      self.shardClass = shardClass
      self.id = id
      self.shard = shard
      self.sizeBytes = sizeBytes
      self.load = load
      self.group = group
      self.isFixed = isFixed
    }
  }

  package var shards: [Shard]
  package var tablets: [Tablet]
  package init(shards: [Shard], tablets: [Tablet]) {
    self.shards = shards
    self.tablets = tablets
  }
}

/// Which tablets to move, and the resulting balance.
package struct RebalancePlan: Sendable, Equatable {
  package enum Reason: Sendable, Hashable {
    /// The source is being drained.
    case drain
    /// The source has more than its share.
    case even
    /// The target has most of the tablet's group.
    case gather
    /// The target is of the tablet's class, the source is not.
    case shardClass
  }

  package struct Move: Sendable, Equatable {
    package var tablet: TabletID
    package var source: ShardID
    package var target: ShardID
    package var sizeBytes: UInt64
    package var load: Double
    package var reason: Reason
    /// See `RebalanceCluster.Tablet.group`; moves of a group are adjacent.
    package var group: UInt64?
  }

  /// The contents of a shard.
  package struct Fill: Sendable, Equatable {
    package var shard: ShardID
    package var isDraining: Bool
    package var shardClass: String
    package var tablets: Int
    package var sizeBytes: UInt64
    package var load: Double
    /// Combines size and load; 1 is the mean of all shards of its class that accept tablets.
    package var share: Double
  }

  package var moves: [Move] = []
  /// By shard.
  package var before: [Fill] = []
  package var after: [Fill] = []
  /// Tablets of drained shards for which no shard has room.
  package var unplaced: [TabletID] = []
  /// Shards that were skipped because they lack the room.
  package var full: [ShardID] = []
  /// The number of tablets whose class has no accepting shard, by class: they stay where they are.
  package var homeless: [Homeless] = []

  package struct Homeless: Sendable, Equatable {
    package var shardClass: String
    package var tablets: Int
    package init(shardClass: String, tablets: Int) {
      self.shardClass = shardClass
      self.tablets = tablets
    }
  }

  package init() {}

  /// The moves, with those of a group in one batch, to be requested together.
  package var batches: [[Move]] {
    var batches: [[Move]] = []
    for move in moves {
      if let group = move.group, batches.last?.last?.group == group {
        batches[batches.count - 1].append(move)
      } else {
        batches.append([move])
      }
    }
    return batches
  }

  package var sizeBytes: UInt64 { moves.reduce(0) { $0 &+ $1.sizeBytes } }
}
