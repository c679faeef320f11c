/// The active manager.
package struct ManagerLeadership: Sendable, Hashable {
  /// 0: there has been no manager.
  package var epoch: UInt64
  /// nil: it resigned, or there has been none.
  package var nodeID: NodeID?
  /// The record with its election or resignation.
  package var sinceIndex: UInt64
  package init(epoch: UInt64 = 0, nodeID: NodeID? = nil, sinceIndex: UInt64 = 0) {
    self.epoch = epoch
    self.nodeID = nodeID
    self.sinceIndex = sinceIndex
  }

  func events(since older: Self) -> [Event] {
    self == older ? [] : [.manager(nodeID.map { .elected($0, epoch: epoch) } ?? .resigned(epoch: epoch))]
  }

  mutating func apply(_ event: ManagerEvent, at recordIndex: UInt64) {
    switch event {
    case .elected(let node, let epoch): self = ManagerLeadership(epoch: epoch, nodeID: node, sinceIndex: recordIndex)
    case .resigned(let epoch):
      guard epoch == self.epoch else { return }
      self = ManagerLeadership(epoch: epoch, nodeID: nil, sinceIndex: recordIndex)
    }
  }
}

/// Events about the managers' leadership (manager.proto). Since feature level 3.
package enum ManagerEvent: Sendable, Hashable {
  /// It is the active manager from now on; earlier epochs have ended.
  case elected(NodeID, epoch: UInt64)
  /// There is no active manager until the next election.
  case resigned(epoch: UInt64)

  var header: EventHeader {
    switch self {
    case .elected: EventHeader(.managerElected, since: FeatureLevel.coordination)
    case .resigned: EventHeader(.managerResigned, since: FeatureLevel.coordination)
    }
  }

  var effect: EventEffect {
    switch self {
    case .elected(let id, _): .concerns([.node(id)])
    case .resigned: .concerns([.cluster])
    }
  }

  /// One line for people.
  package func text(_ names: some EventNames) -> String {
    switch self {
    case .elected(let id, let epoch): "node \(names[id]), epoch \(epoch)"
    case .resigned(let epoch): "epoch \(epoch)"
    }
  }
}

/// Commands of managers (manager.proto).
package enum ManagerCommand: Sendable, Hashable {
  /// `after`: the last epoch known to the requester.
  case elect(NodeID, after: UInt64)
  case resign(epoch: UInt64)

  var header: CommandHeader {
    switch self {
    case .elect: CommandHeader(.electManager, always: .admin, own: .manager)
    case .resign: CommandHeader(.resignManager, always: [.manager, .admin, .operator])
    }
  }
}
