import Metadata
import SQLTypes

/// Failures, drains and removals of nodes.
extension ClusterDecider {
  func decide(_ command: NodeCommand) throws(Rejection) {
    switch command {
    case .markFailed(let id, let reason):
      let node = try decision.node(id)
      try decision.checkRemark(reason)
      guard !reason.isEmpty else { throw Rejection(.invalidParameterValue, "a failure has a reason") }
      if node.failure == nil {
        decision.emit(.node(.failed(id, reason: reason)))
        end(node.loops, reason: reason)
      }
    case .markWell(let id):
      if try decision.node(id).failure != nil { decision.emit(.node(.returned(id))) }
    case .drain(let id, let seconds):
      let node = try decision.node(id)
      guard node.role == .compute else {
        throw Rejection(
          .wrongObjectType, "node \(id) is a \(node.role) node, not a compute node",
          hint: node.role == .storage ? "kunlog storage remove, or kunlog shard drain." : nil)
      }
      guard seconds <= 86_400 else {
        throw Rejection(.invalidParameterValue, "a node's sessions have at most 86400 s to end")
      }
      guard
        decision.image.nodes.values.contains(where: { $0.role == .compute && $0.id != id && $0.drainSeconds == nil })
      else {
        throw Rejection(
          .objectNotInPrerequisiteState, "node \(id) is the last compute node: nobody would take clients",
          hint: "Add one first: kunlog compute add.")
      }
      if node.drainSeconds != seconds { decision.emit(.node(.drainBegun(id, graceSeconds: seconds))) }
    case .setLoops(let id, let count): try setLoops(of: decision.node(id), count)
    case .beginEpoch(let loop): try EpochDecider(decision).begin(loop)
    case .fenceEpoch(let number, let reason): try EpochDecider(decision).fence(number, reason: reason)
    case .retireEpoch(let number): EpochDecider(decision).retire(number)
    }
  }

  /// The cluster goes on without these loops.
  func end(_ loops: [NodeDefinition], reason: String) {
    for loop in loops {
      EpochDecider(decision).fence(loop: loop.id, reason: reason)
      DatabaseDecider(decision).endSessions(of: loop.id)
    }
  }

  private func setLoops(of node: NodeDefinition, _ count: Int) throws(Rejection) {
    guard node.role == .compute else {
      throw Rejection(.wrongObjectType, "node \(node.id) is a \(node.role) node, not a compute node")
    }
    let maximum = node.id.mayHaveLoops ? NodeID.maximumLoops : 1
    guard (1...maximum).contains(count) else {
      throw Rejection(.invalidParameterValue, "node \(node.id) can have 1 to \(maximum) loops, not \(count)")
    }
    for id in (1..<count).map(node.id.loop) where ComputeLoops(decision.image).owner(of: id) != node.id {
      throw Rejection(
        .duplicateObject, "a loop of node \(node.id) would have the id of node \(id)", hint: "Use --loops 1.")
    }
    end(Array(node.loops.dropFirst(count)), reason: "its node has fewer loops")
    if count != node.loopCount { decision.emit(.node(.loopsSet(node.id, count: count))) }
  }

  /// The group has already removed the node; this only records it.
  func removeReplica(_ id: ShardID, _ replica: NodeID) throws(Rejection) {
    if decision.image.removedNodes.contains(replica) { return }
    let shard = try decision.shard(id)
    guard shard.replicas.contains(replica) else { return }
    try checkHasRaftGroup(shard)
    guard shard.replicas.count > 1 else {
      throw Rejection(
        .objectNotInPrerequisiteState, "node \(replica) is the last replica of shard \(id)",
        hint: "Add another one first (kunlog storage add), or remove the shard: kunlog shard remove \(id).")
    }
    decision.emit(.replicaRemoved(id, replica))
    if decision.image.nodes[replica] != nil { decision.emit(.nodeRemoved(replica)) }
  }
}
