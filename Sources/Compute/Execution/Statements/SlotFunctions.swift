import ClusterTransactions
import EventLoop
import Metadata
import SQLTypes

/// The part of change streams that sessions need.
@LoopActor
package protocol SlotFunctions: AnyObject {
  /// Runs a SQL function about replication slots.
  func call(_ name: String, _ arguments: [StoredValue], in session: ComputeSession) async throws(SQLError)
    -> StoredValue
  /// Frees the slots of a session that has ended.
  func sessionEnded(_ session: SessionReference)
}

extension SessionTransaction {
  package var hasWritten: Bool { !shards.written.isEmpty }
}

/// A snapshot of the cluster, which shards keep as long as this value exists.
@LoopActor
package struct KeptSnapshot {
  let snapshot: ClusterSnapshot

  package var timestamp: Timestamp { snapshot.timestamp }
  /// For SET TRANSACTION SNAPSHOT.
  package var name: String { snapshot.name }
  /// The shards whose acknowledged commits it covers.
  package var shards: Set<ShardID> { snapshot.asked }
}
