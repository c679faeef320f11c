import Metadata

/// Keeps the replicas of a shard in different zones.
package enum ZoneChoice {
  /// The spares whose zones have the fewest of the replicas. Nodes of unknown zone count as one zone.
  package static func best(of spares: [NodeID], beside replicas: [NodeID], zones: [NodeID: String]) -> [NodeID] {
    func neighbours(_ spare: NodeID) -> Int { replicas.count { zones[$0] == zones[spare] } }
    let fewest = spares.map(neighbours).min()
    return spares.filter { neighbours($0) == fewest }
  }
}
