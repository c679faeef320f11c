import Metadata
import ProtocolMetadata
import Raft
import Replica
import SQLTypes

/// Checks an operator's membership change for harm: consensus itself only refuses invalid changes.
package struct MembershipPlan {
  /// In the requested order.
  package private(set) var changes: [MembershipChange] = []
  /// Names of the new nodes.
  package private(set) var names: [UInt64: String] = [:]
  /// Nodes that leave.
  package private(set) var removed: Set<UInt64> = []
  /// The most up-to-date live voter that stays, other than the leader; nil if there is none.
  package private(set) var successor: UInt64?

  private let status: ReplicaStatus
  private let image: Image
  private let kind: GroupKind

  package init(
    _ wire: [Kunlog_Metadata_V1_MemberChange], of kind: GroupKind, status: ReplicaStatus, image: Image
  ) throws(Rejection) {
    self.status = status
    self.image = image
    self.kind = kind
    try kind.check(image)
    guard !wire.isEmpty else { throw Rejection(.invalidParameterValue, "no membership change was given") }
    var voters = Set(status.members.filter { $0.isVoter && !$0.isLeaving }.map(\.id))
    // Members that can be expected to vote.
    var alive = Set(status.members.filter { $0.isAlive == true }.map(\.id))
    for change in wire {
      switch change.kind {
      case .addLearner(let learner): try add(learner)
      case .promote(let id):
        changes.append(.promote(id))
        voters.insert(id)
      case .remove(let id):
        changes.append(.remove(id))
        removed.insert(id)
        voters.remove(id)
      case .setAddress(let move):
        try checkAddress(of: move.nodeID, move.host, move.port)
        changes.append(.changeAddress(Member(id: move.nodeID, address: Self.address(move.host, move.port))))
        // The new address is not known to work.
        alive.remove(move.nodeID)
      case nil: throw Rejection(.featureNotSupported, "a change of the members of a kind that this node does not know")
      }
    }
    try checkQuorum(voters: voters, alive: alive)
    // A learner that comes as a member goes is to take that member's vote.
    let arriving = changes.count { if case .addLearner = $0 { true } else { false } }
    if removed.count > arriving { try checkFullsync(followers: voters.count - 1) }
    let leader = status.leaderID
    successor =
      status.members
      .filter { voters.contains($0.id) && $0.isVoter && $0.isAlive == true && $0.id != leader }
      .max { ($0.matchIndex ?? 0) < ($1.matchIndex ?? 0) }?.id
  }

  private mutating func add(_ learner: Kunlog_Metadata_V1_MemberChange.AddLearner) throws(Rejection) {
    let id = Metadata.NodeID(rawValue: learner.nodeID)
    guard learner.nodeID != 0 else { throw Rejection(.invalidParameterValue, "a node id must be greater than 0") }
    guard !image.removedNodes.contains(id) else {
      throw Rejection(
        .objectNotInPrerequisiteState, "node \(id) was removed, and its id is never used again",
        hint: "Give the node a new id and an empty data directory.")
    }
    try kind.checkNewcomer(id, image)
    guard learner.name.utf8.count <= 63 else {
      throw Rejection(.invalidParameterValue, "a node name must not exceed 63 bytes")
    }
    try checkAddress(of: learner.nodeID, learner.host, learner.port)
    changes.append(.addLearner(Member(id: learner.nodeID, address: Self.address(learner.host, learner.port))))
    if !learner.name.isEmpty { names[learner.nodeID] = learner.name }
  }

  private func checkAddress(of id: UInt64, _ host: String, _ port: UInt32) throws(Rejection) {
    guard !host.isEmpty, host.utf8.count <= 255, (1...65_535).contains(port) else {
      throw Rejection(.invalidParameterValue, "\"\(host)\" with port \(port) is not an address")
    }
    let address = Self.address(host, port)
    if let other = status.members.first(where: { $0.address == address && $0.id != id && !removed.contains($0.id) }) {
      throw Rejection(.duplicateObject, "node \(other.id) already uses \(address)")
    }
    if let other = image.nodes.values.first(where: {
      $0.host == host && $0.port == Int(port) && $0.id.rawValue != id && !removed.contains($0.id.rawValue)
    }) {
      throw Rejection(.duplicateObject, "the \(other.role) node \(other.name) already uses \(address)")
    }
  }

  /// A change that leaves no live majority could not even be committed: the group would stop.
  private func checkQuorum(voters: Set<UInt64>, alive: Set<UInt64>) throws(Rejection) {
    guard !voters.isEmpty else {
      throw Rejection(.objectNotInPrerequisiteState, "no voter would be left")
    }
    let dead = voters.subtracting(alive).sorted()
    guard (voters.count - dead.count) * 2 > voters.count else {
      throw Rejection(
        .objectNotInPrerequisiteState,
        "of the \(voters.count) voters that there would be, only \(voters.count - dead.count) could be reached: "
          + "the group would stop",
        detail: "Not heard of: " + dead.map { "node \($0)" }.joined(separator: ", ") + ".",
        hint: "Bring them back first, or remove them first while a majority of the present voters is there.")
    }
  }

  private func checkFullsync(followers: Int) throws(Rejection) {
    guard case .shard(let id) = kind, let level = image.shards[id]?.fullsync.level, level > followers else { return }
    throw Rejection(
      .objectNotInPrerequisiteState,
      "shard \(id) would have \(followers) followers, and its fullsync level is \(level)",
      hint: "Add a replica first, or: kunlog shard set \(id) --fullsync-consistency-level \(followers).")
  }

  private static func address(_ host: String, _ port: UInt32) -> String {
    host.contains(":") ? "[\(host)]:\(port)" : "\(host):\(port)"
  }
}

extension Rejection {
  /// Explains consensus' refusal to operators.
  init(_ refusal: Refusal, of kind: GroupKind) {
    switch refusal {
    case .notLeader: self.init(.objectInUse, "the leader has changed")
    case .diskFull: self.init(.insufficientResources, "the disk is full")
    case .overloaded, .transferring: self.init(.objectInUse, "leadership is being transferred")
    case .membershipChangePending: self.init(.objectInUse, "another membership change is under way")
    case .notCaughtUp(let id):
      self.init(
        .objectInUse, "node \(id) is too far behind to become a voter",
        hint: "Wait until it has caught up: \(kind.listCommand).")
    case .membership(.alreadyMember(let id)): self.init(.duplicateObject, "node \(id) is already a member")
    case .membership(.notMember(let id)): self.init(.undefinedObject, "node \(id) is not a member")
    case .membership(.notLearner(let id)): self.init(.wrongObjectType, "node \(id) is no learner")
    case .membership(.noVotersLeft): self.init(.objectNotInPrerequisiteState, "no voter would be left")
    }
  }
}
