import Coordination
import EventLoop
import Metadata
import ProtocolStorage
import RPC
import StorageWire

/// The status that a storage node reports.
package struct StorageStatus: Sendable, Hashable {
  package var shardID: ShardID
  package var nodeID: NodeID
  /// "leader", "follower", …
  package var role: String
  package var term: UInt64
  /// Of the shard's log.
  package var commitIndex: UInt64
  package var appliedIndex: UInt64
  /// See `StorageService.effectiveIndex`; 0: an older node.
  package var effectiveIndex: UInt64
  package var lastIndex: UInt64
  /// The metadata index that its tablets match.
  package var metadataIndex: UInt64
  package var tablets: UInt64
  package var sizeBytes: UInt64
  package var openTransactions: Int
  /// Of the file system with its data; nil: unknown.
  package var space: DiskSpace?
  /// The newest feature level that its program supports; nil: below 3.
  package var featureLevel: UInt32?
  /// The major version of its ICU library; nil: unknown.
  package var icuVersion: UInt32?
  /// Tablets that serve no statements, because logged changes conflict with them.
  package var setAside: [TabletID]
  /// Tablets that it still has to fetch from another replica.
  package var wantedTablets: [TabletID]
  /// At the leader: the followers because of which commits do not reach the shard's fullsync level.
  package var awaitedNodes: [NodeID]
  /// How much of the log each replication slot still needs.
  package var slotLagBytes: [String: UInt64] = [:]
  /// Set by a wrapper.
  package var mysql: Kunlog_Storage_V1_MySQLServerStatus?

  /// Asks a storage node.
  @LoopActor
  package static func ask(_ channel: RPCChannel, timeoutMilliseconds: Int) async throws(RPCError) -> StorageStatus {
    let wire = try await channel.unary(
      StorageMethods.status, Kunlog_Storage_V1_StatusRequest(), timeoutMilliseconds: timeoutMilliseconds)
    return StorageStatus(
      shardID: ShardID(rawValue: wire.shardID), nodeID: NodeID(rawValue: wire.nodeID), role: wire.role, term: wire.term,
      commitIndex: wire.commitIndex, appliedIndex: wire.appliedIndex, effectiveIndex: wire.effectiveIndex,
      lastIndex: wire.lastIndex,
      metadataIndex: wire.metadataIndex, tablets: wire.tablets, sizeBytes: wire.sizeBytes,
      openTransactions: Int(wire.openTransactions), space: DiskSpace(wire),
      featureLevel: wire.featureLevel == 0 ? nil : wire.featureLevel,
      icuVersion: wire.icuVersion == 0 ? nil : wire.icuVersion,
      setAside: wire.setAsideTabletIds.map { TabletID(rawValue: $0) },
      wantedTablets: wire.wantedTabletIds.map { TabletID(rawValue: $0) },
      awaitedNodes: wire.awaitedNodeIds.map { NodeID(rawValue: $0) }, slotLagBytes: wire.slotLagBytes,
      mysql: wire.hasMysql ? wire.mysql : nil)
  }
}

extension StorageService {
  /// All entries up to here have taken effect.
  var effectiveIndex: UInt64 { min(replica.appliedIndex, (machine.firstUnderWay ?? .max) - 1) }
}
