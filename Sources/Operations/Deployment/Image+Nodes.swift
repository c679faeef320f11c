import CommandSupport
import Metadata

extension Image {
  /// No node has ever had a higher number.
  package var highestNodeID: UInt64 { (nodes.keys.map(\.rawValue) + removedNodes.map(\.rawValue)).max() ?? 0 }

  /// Sorted by id.
  func nodes(_ role: NodeDefinition.Role, at address: Endpoint) -> [NodeDefinition] {
    nodes.values.filter { $0.role == role && $0.host == address.host && $0.port == address.port }.sorted {
      $0.id < $1.id
    }
  }

  func shard(named name: String) -> ShardDefinition? { shards.values.first { $0.name == name } }

  /// The shard of which the node is a replica.
  package func shard(of node: NodeID) -> ShardDefinition? { shards.values.first { $0.replicas.contains(node) } }
}
