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
  /// See `EpochTable.State`. Since feature level 18.
  case epochBegun(LoopEpoch)
  case epochFenced(LoopEpoch, reason: String)
  case epochRetired(LoopEpoch)

  package var nodeID: NodeID {
    switch self {
    case .failed(let id, _), .returned(let id), .drainBegun(let id, _), .loopsSet(let id, _): id
    case .epochBegun(let epoch), .epochFenced(let epoch, _), .epochRetired(let epoch): epoch.loop.loopOwner
    }
  }

  /// See `Event.kind`.
  package var kind: String {
    switch self {
    case .failed: "NodeFailed"
    case .returned: "NodeReturned"
    case .drainBegun: "NodeDrainBegun"
    case .loopsSet: "NodeLoopsSet"
    case .epochBegun: "EpochBegun"
    case .epochFenced: "EpochFenced"
    case .epochRetired: "EpochRetired"
    }
  }

  /// All kinds.
  package static let kinds = [
    "NodeFailed", "NodeReturned", "NodeDrainBegun", "NodeLoopsSet", "EpochBegun", "EpochFenced", "EpochRetired",
  ]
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
  /// Gives a loop a new epoch, and fences its present one.
  case beginEpoch(loop: NodeID)
  /// Changes nothing unless the epoch is live.
  case fenceEpoch(UInt64, reason: String)
  /// The requester has made sure that nothing of the epoch can reach rows any more.
  case retireEpoch(UInt64)
}
