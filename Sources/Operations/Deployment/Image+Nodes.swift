import Metadata

extension Image {
  /// No node has ever had a higher number.
  package var highestNodeID: UInt64 { (nodes.keys.map(\.rawValue) + removedNodes.map(\.rawValue)).max() ?? 0 }

  /// The shard of which the node is a replica.
  package func shard(of node: NodeID) -> ShardDefinition? { shards.values.first { $0.replicas.contains(node) } }
}
