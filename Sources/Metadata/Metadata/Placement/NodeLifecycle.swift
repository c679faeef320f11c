/// Events about a node other than its registration and removal (topology.proto). Since feature level 3.
package enum NodeEvent: Sendable, Hashable {
  /// It has not responded to the manager for a while. `reason`: for people.
  case failed(NodeID, reason: String)
  /// It responds again.
  case returned(NodeID)
  /// It accepts no new sessions, and ends when it has none left, or after this many seconds at the latest.
  case drainBegun(NodeID, graceSeconds: UInt32)
  /// The compute node has so many loops from now on. Since feature level 17.
  case loopsSet(NodeID, count: Int)

  package var nodeID: NodeID {
    switch self {
    case .failed(let id, _), .returned(let id), .drainBegun(let id, _), .loopsSet(let id, _): id
    }
  }

  /// See `Event.kind`.
  package var kind: String {
    switch self {
    case .failed: "NodeFailed"
    case .returned: "NodeReturned"
    case .drainBegun: "NodeDrainBegun"
    case .loopsSet: "NodeLoopsSet"
    }
  }

  /// All kinds.
  package static let kinds = ["NodeFailed", "NodeReturned", "NodeDrainBegun", "NodeLoopsSet"]
}

/// Commands about a node other than its registration and removal (topology.proto).
package enum NodeCommand: Sendable, Hashable {
  /// Changes nothing if it is already marked.
  case markFailed(NodeID, reason: String)
  /// Changes nothing if it is not marked.
  case markWell(NodeID)
  /// For compute nodes.
  case drain(NodeID, graceSeconds: UInt32)
  /// For compute nodes. The sessions of loops beyond the count have ended.
  case setLoops(NodeID, count: Int)
}
