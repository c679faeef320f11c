import EventLoop
import Metadata

/// What a meta node asks storage nodes, because the log does not have it.
@LoopActor
package protocol StorageProbe: AnyObject {
  /// nil if none of the nodes leads its shard.
  func leader(among nodes: [NodeDefinition]) async -> NodeID?
  /// The last record that the slowest running backup archive has; nil if none runs.
  func archivedIndex(in image: Image) async -> UInt64?
}
