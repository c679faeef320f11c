import ClusterTransactions
import EventLoop
import Metadata

/// A snapshot of the cluster, which shards keep as long as this value exists.
@LoopActor
package struct KeptSnapshot {
  package let snapshot: ClusterSnapshot

  package var timestamp: Timestamp { snapshot.timestamp }
  /// For SET TRANSACTION SNAPSHOT.
  package var name: String { snapshot.name }
  /// The shards whose acknowledged commits it covers.
  package var shards: Set<ShardID> { snapshot.asked }
}
