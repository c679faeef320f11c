import HashTreeCollections

/// The shards and their replicas.
struct ShardTable: ImagePart {
  var shards: PersistentMap<ShardID, ShardDefinition> = [:]
  var removedShards: TreeSet<ShardID> = []

  mutating func addReplica(_ node: NodeID, to id: ShardID) {
    if shards[id]?.replicas.contains(node) == false { shards[id]?.replicas.append(node) }
  }

  mutating func removeReplica(_ node: NodeID, from id: ShardID) {
    shards[id]?.replicas.removeAll { $0 == node }
    shards[id]?.mysql?.remove(node)
  }

  mutating func apply(_ event: ShardEvent) {
    switch event {
    case .drainBegun(let id, _): shards[id]?.isDraining = true
    case .drainCancelled(let id): shards[id]?.isDraining = false
    case .classSet(let id, let name): shards[id]?.shardClass = name
    case .fullsyncSet(let id, let fullsync): shards[id]?.fullsync = fullsync
    case .serversDeclared(let id, let servers): shards[id]?.mysql = MySQLReplication(servers: servers)
    case .electionBegun(let id, let term, let successor, _):
      shards[id]?.mysql?.beginElection(term: term, successor: successor)
    case .primaryChosen(let id, let term, let node): shards[id]?.mysql?.choose(node, term: term)
    case .removed(let id):
      shards[id] = nil
      removedShards.insert(id)
    }
  }

  func removals(since older: Self, in image: Image) -> [Event] {
    shards.removed(since: older.shards).map { Event.shard(.removed($0)) }
  }

  func changes(since older: Self) -> [EventSection] {
    [
      shards.changes(since: older.shards) { _, new in [.shardCreated(new)] }
    ]
  }

  func facts(about object: ObjectIdentity, in image: Image) -> [ObjectFact] {
    guard case .shard(let id) = object, let shard = shards[id] else { return [] }
    return [.state(.shard(shard))]
  }

  func objects(differingIn other: Self) -> [ObjectIdentity] {
    shards.keys(changedIn: other.shards).map(ObjectIdentity.shard)
  }
}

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
  /// It is a MySQL shard, in its first term. Since feature level 29, as the next two.
  case serversDeclared(ShardID, [NodeID: MySQLReplication.Server])
  /// A failover, or a switchover to `successor`. It has no primary until one is chosen.
  case electionBegun(ShardID, term: UInt64, successor: NodeID?, reason: String)
  case primaryChosen(ShardID, term: UInt64, NodeID)

  package var shardID: ShardID {
    switch self {
    case .drainBegun(let id, _), .drainCancelled(let id), .removed(let id), .classSet(let id, _),
      .fullsyncSet(let id, _), .serversDeclared(let id, _), .electionBegun(let id, _, _, _),
      .primaryChosen(let id, _, _):
      id
    }
  }

  var header: EventHeader {
    switch self {
    case .drainBegun: EventHeader(.shardDrainBegun, since: FeatureLevel.coordination)
    case .drainCancelled: EventHeader(.shardDrainCancelled, since: FeatureLevel.coordination)
    case .removed: EventHeader(.shardRemoved, since: FeatureLevel.coordination)
    case .classSet: EventHeader(.shardClassSet, since: FeatureLevel.coordination)
    case .fullsyncSet: EventHeader(.shardFullsyncSet, since: FeatureLevel.fullsync, concernsTablets: true)
    case .serversDeclared: EventHeader(.shardServersDeclared, since: FeatureLevel.mysqlShards)
    case .electionBegun: EventHeader(.primaryElectionBegun, since: FeatureLevel.mysqlShards)
    case .primaryChosen: EventHeader(.primaryChosen, since: FeatureLevel.mysqlShards)
    }
  }

  var effect: EventEffect {
    switch self {
    case .removed: .ends(.shard(shardID))
    case .drainBegun, .drainCancelled, .classSet, .fullsyncSet, .serversDeclared, .electionBegun:
      .concerns([.shard(shardID)])
    case .primaryChosen(let id, _, let node): .concerns([.shard(id), .node(node)])
    }
  }

  /// One line for people.
  package func text(_ names: some EventNames) -> String {
    switch self {
    case .drainBegun(let id, let reason): "shard \(id)" + because(reason)
    case .fullsyncSet(let id, let fullsync): "shard \(id): \(fullsync)"
    case .classSet(let id, let name): "shard \(id): \(name)"
    case .serversDeclared(let id, let servers):
      "shard \(id): MySQL at "
        + servers.sorted { $0.key < $1.key }.map { "\($0.value) (\(names[$0.key]))" }.joined(separator: ", ")
    case .electionBegun(let id, let term, let successor, let reason):
      "shard \(id), term \(term): " + (successor.map { "switchover to \(names[$0])" } ?? "failover") + because(reason)
    case .primaryChosen(let id, let term, let node): "shard \(id), term \(term): \(names[node])"
    case .drainCancelled(let id), .removed(let id): "shard \(id)"
    }
  }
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

  var header: CommandHeader {
    switch self {
    case .drain: CommandHeader(.drainShard, always: [.admin, .operator])
    case .undrain: CommandHeader(.undrainShard, always: [.admin, .operator])
    case .remove: CommandHeader(.removeShard, always: [.admin, .operator])
    // A shard's leader reports its members.
    case .removeReplica: CommandHeader(.removeReplica, always: [.storage, .manager, .admin, .operator])
    case .setClass: CommandHeader(.setShardClass, always: [.admin, .operator])
    case .setFullsync: CommandHeader(.setShardFullsync, always: [.admin, .operator])
    }
  }
}

extension Image {
  /// The id of the next shard: higher than all existing and former ones.
  package var nextShardID: ShardID {
    ShardID(rawValue: max(shards.keys.max()?.rawValue ?? 0, removedShards.max()?.rawValue ?? 0) + 1)
  }
}
