import SQLTypes

/// A session of a compute node, to which temporary objects belong.
package struct SessionReference: Sendable, Hashable {
  package var nodeID: NodeID
  /// The start of the node's process: microseconds since 2000-01-01 UTC. A node that has started again has no sessions
  /// of before.
  package var incarnation: UInt64
  package var number: UInt64
  package init(nodeID: NodeID, incarnation: UInt64, number: UInt64) {
    self.nodeID = nodeID
    self.incarnation = incarnation
    self.number = number
  }
  package func _rawHashValue(seed: Int) -> Int {
    QuickHash.of(number ^ incarnation ^ nodeID.rawValue << 32, seed: seed)
  }
}
