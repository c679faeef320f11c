import EventLoop
import Metadata
import Raft
import Replica

/// The settings of a storage node.
package struct StorageNodeConfiguration: Sendable {
  /// A replica of the shard.
  package struct Member: Sendable, Hashable {
    package var id: Metadata.NodeID
    package var host: String
    package var port: Int
    package init(id: Metadata.NodeID, host: String, port: Int) {
      self.id = id
      self.host = host
      self.port = port
    }
  }

  package var clusterID: ClusterID
  package var shardID: ShardID
  /// This node. It is one of `members`, unless that is empty.
  package var nodeID: Metadata.NodeID
  /// The node's name, for operators.
  package var name: String
  /// The shard's first replicas. Later changes of the members in the shard's log take precedence. Empty: the shard
  /// exists already, and this node waits until its leader adds it.
  package var members: [Member]
  /// The node's directory, with subdirectories for the log and the tablets.
  package var dataDirectory: String
  /// The host at which other nodes reach this one.
  package var host: String
  /// The host to listen on; nil: `host`.
  package var listenHost: String?
  /// For its status; 0: unknown.
  package var icuVersion: UInt32 = 0
  /// The gRPC port; 0: any free port.
  package var port: Int
  package var tls: TLSConfiguration?
  /// Changes Raft's timeouts and sizes. Identity, members and directory are already set.
  package var tune: @Sendable (inout ReplicaConfiguration) -> Void

  /// A configuration with Raft's default timeouts.
  package init(
    clusterID: ClusterID, shardID: ShardID, nodeID: Metadata.NodeID, members: [Member], dataDirectory: String,
    host: String, port: Int, name: String? = nil, tls: TLSConfiguration? = nil,
    tune: @escaping @Sendable (inout ReplicaConfiguration) -> Void = { _ in }
  ) {
    self.clusterID = clusterID
    self.shardID = shardID
    self.nodeID = nodeID
    self.members = members
    self.name = name ?? "storage-\(nodeID)"
    self.dataDirectory = dataDirectory
    self.host = host
    self.port = port
    self.tls = tls
    self.tune = tune
  }

  var replica: ReplicaConfiguration {
    var replica = ReplicaConfiguration(
      clusterID: clusterID.rawValue, groupID: "shard-\(shardID)",
      nodeID: nodeID.rawValue,
      members: members.map { .init(id: $0.id.rawValue, address: "\($0.host):\($0.port)") },
      dataDirectory: "\(dataDirectory)/log")
    // Longer than for meta nodes, because the loop also serves statements and may be delayed by them.
    replica.raft.electionTimeoutMilliseconds = 300
    // A busy disk stalls for a second or two, and a change of leader rolls open transactions back.
    replica.raft.diskGraceMilliseconds = 4000
    replica.raft.announcesCommits = false
    // An election waits for what is left of a lease. A restart waits for the longest one, which is about as long as it
    // waits for a leader anyway.
    (replica.raft.leaseMilliseconds, replica.raft.askedLeaseMilliseconds) = (400, 60)
    replica.adaptToNetwork()
    replica.raft.restMilliseconds = 1000
    replica.raft.spareIntervalMilliseconds = 10
    replica.applyDelayMilliseconds = 400
    replica.keepsSegmentIndexes = true
    // A snapshot takes a checkpoint, which writes each changed page twice.
    replica.snapshotLogBytes = 128 << 20
    tune(&replica)
    return replica
  }

  /// A restore writes the cluster's feature level there, because the node may replay its log before it reaches a meta node.
  package var restoredFeatureLevelPath: String { "\(dataDirectory)/restored-level" }

  /// 0 if the node was not restored.
  var restoredFeatureLevel: UInt32 { (try? FileSystem.readText(restoredFeatureLevelPath)).flatMap { UInt32($0) } ?? 0 }

  /// The directory for an engine that keeps its tablets on this node's disk.
  package var engineDirectory: String { "\(dataDirectory)/tablets" }
}

/// Why a storage node cannot start.
package struct StorageNodeError: Error, Sendable, CustomStringConvertible {
  package let description: String
  package init(_ description: String) { self.description = description }
}
