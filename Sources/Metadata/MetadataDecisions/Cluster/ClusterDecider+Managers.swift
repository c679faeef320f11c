import Metadata
import SQLTypes

/// Elections of managers.
extension ClusterDecider {
  func decide(_ command: ManagerCommand) throws(Rejection) {
    switch command {
    case .elect(let id, let after): try electManager(id, after)
    case .resign(let epoch):
      try checkManagerEpoch(epoch)
      if decision.image.manager.nodeID != nil { decision.emit(.manager(.resigned(epoch: epoch))) }
    }
  }

  private func electManager(_ id: NodeID, _ after: UInt64) throws(Rejection) {
    let node = try decision.node(id)
    guard node.role == .manager else {
      throw Rejection(.wrongObjectType, "node \(id) is a \(node.role) node, not a manager")
    }
    let manager = decision.image.manager
    guard after == manager.epoch, manager.epoch < .max else {
      throw Rejection(
        .serializationFailure, "another manager was elected since epoch \(after)", detail: managerText,
        hint: "Read the state again, and retry only if that manager does not respond.")
    }
    decision.emit(.manager(.elected(id, epoch: manager.epoch + 1)))
  }

  /// Refuses a manager whose epoch has ended.
  func checkManagerEpoch(_ epoch: UInt64) throws(Rejection) {
    guard epoch == decision.image.manager.epoch, epoch > 0 else {
      throw Rejection(
        .serializationFailure, "manager epoch \(epoch) has ended", detail: managerText,
        hint: "Stop acting as the manager; to continue, it must be elected again.")
    }
  }

  private var managerText: String {
    let manager = decision.image.manager
    guard manager.epoch > 0 else { return "No manager has been elected yet." }
    guard let id = manager.nodeID else {
      return "Nobody manages: epoch \(manager.epoch) ended with record \(manager.sinceIndex)."
    }
    let name = decision.image.nodes[id].map { " (\($0.name))" } ?? ""
    return "Node \(id)\(name) manages since record \(manager.sinceIndex), epoch \(manager.epoch)."
  }
}
