import Metadata
import ProtocolMetadata

extension ShardEvent {
  var wireKind: Kunlog_Metadata_V1_Event.OneOf_Kind {
    switch self {
    case .drainBegun(let id, let reason):
      .shardDrainBegun(
        .with {
          $0.shardID = id.rawValue
          $0.reason = reason
        })
    case .drainCancelled(let id): .shardDrainCancelled(.with { $0.shardID = id.rawValue })
    case .removed(let id): .shardRemoved(.with { $0.shardID = id.rawValue })
    case .classSet(let id, let name):
      .shardClassSet(
        .with {
          $0.shardID = id.rawValue
          $0.shardClass = wireClass(name)
        })
    case .fullsyncSet(let id, let fullsync):
      .shardFullsyncSet(.with { ($0.shardID, $0.fullsync) = (id.rawValue, fullsync.wire) })
    case .serversDeclared(let id, let servers):
      .shardServersDeclared(.with { ($0.shardID, $0.servers) = (id.rawValue, wireServers(servers)) })
    case .electionBegun(let id, let term, let successor, let reason):
      .primaryElectionBegun(
        .with {
          ($0.shardID, $0.term, $0.successorNodeID, $0.reason) = (id.rawValue, term, successor?.rawValue ?? 0, reason)
        })
    case .primaryChosen(let id, let term, let node):
      .primaryChosen(.with { ($0.shardID, $0.term, $0.nodeID) = (id.rawValue, term, node.rawValue) })
    }
  }

}

extension ShardCommand {
  var wireKind: Kunlog_Metadata_V1_Command.OneOf_Kind {
    switch self {
    case .drain(let id, let reason):
      .drainShard(
        .with {
          $0.shardID = id.rawValue
          $0.reason = reason
        })
    case .undrain(let id): .undrainShard(.with { $0.shardID = id.rawValue })
    case .remove(let id): .removeShard(.with { $0.shardID = id.rawValue })
    case .removeReplica(let id, let node):
      .removeReplica(
        .with {
          $0.shardID = id.rawValue
          $0.nodeID = node.rawValue
        })
    case .setClass(let id, let name):
      .setShardClass(
        .with {
          $0.shardID = id.rawValue
          $0.shardClass = wireClass(name)
        })
    case .setFullsync(let id, let fullsync):
      .setShardFullsync(.with { ($0.shardID, $0.fullsync) = (id.rawValue, fullsync.wire) })
    }
  }

}

extension Fullsync {
  var wire: Kunlog_Metadata_V1_Fullsync {
    .with { ($0.consistencyLevel, $0.timeoutMilliseconds) = (level, timeoutMilliseconds) }
  }

  init(wire: Kunlog_Metadata_V1_Fullsync) {
    self.init(level: wire.consistencyLevel, timeoutMilliseconds: wire.timeoutMilliseconds)
  }
}
