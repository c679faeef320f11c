import Metadata

/// Decides which nodes have failed and which replicas to replace, from the manager's probes, the shard leaders' reports
/// and the settings. Stateless: each call returns what remains to be done.
package enum FailurePolicy {
  /// Settings in the metadata log.
  package struct Settings: Sendable, Equatable {
    /// Seconds without an answer after which a node is marked as failed.
    package static let markName = "failures.mark_seconds"
    /// Seconds without an answer after which a replica is replaced; if not set, never.
    package static let replaceName = "failures.replace_seconds"
    package static let standardMarkSeconds: UInt64 = 10

    package var markSeconds: UInt64
    package var replaceSeconds: UInt64?

    package init(markSeconds: UInt64 = standardMarkSeconds, replaceSeconds: UInt64? = nil) {
      self.markSeconds = markSeconds
      self.replaceSeconds = replaceSeconds
    }

    package init(_ image: Image) {
      self.init(
        markSeconds: image.settings[Self.markName].flatMap(UInt64.init) ?? Self.standardMarkSeconds,
        replaceSeconds: image.settings[Self.replaceName].flatMap(UInt64.init))
    }
  }

  /// A node as seen by the manager.
  package struct Node: Sendable, Equatable {
    package var id: NodeID
    package var name: String
    /// Time without an answer; 0: it answers. nil: not probed yet.
    package var silentSeconds: UInt64?
    /// Whether the log marks it as failed.
    package var isMarked: Bool
    /// It is being shut down, so its silence is no failure.
    package var isDraining: Bool

    package init(
      id: NodeID, name: String, silentSeconds: UInt64?, isMarked: Bool = false, isDraining: Bool = false
    ) {
      self.id = id
      self.name = name
      self.silentSeconds = silentSeconds
      self.isMarked = isMarked
      self.isDraining = isDraining
    }
  }

  /// A shard's group as seen by its leader.
  package struct Group: Sendable, Equatable {
    package struct Member: Sendable, Equatable {
      package var id: NodeID
      package var isVoter: Bool
      package var isAlive: Bool
      package init(id: NodeID, isVoter: Bool = true, isAlive: Bool = true) {
        self.id = id
        self.isVoter = isVoter
        self.isAlive = isAlive
      }
    }
    package var members: [Member]
    /// A membership change is under way.
    package var isChanging: Bool
    package init(_ members: [Member], isChanging: Bool = false) {
      self.members = members
      self.isChanging = isChanging
    }
  }

  /// A shard in the log.
  package struct Shard: Sendable, Equatable {
    package var id: ShardID
    package var replicas: [NodeID]
    /// nil: the manager finds no leader.
    package var group: Group?
    /// Responsive storage nodes that wait to join it.
    package var spares: [NodeID]
    /// This manager is replacing one of its replicas.
    package var isReplacing: Bool
    package init(
      id: ShardID, replicas: [NodeID], group: Group?, spares: [NodeID] = [], isReplacing: Bool = false
    ) {
      self.id = id
      self.replicas = replicas
      self.group = group
      self.spares = spares
      self.isReplacing = isReplacing
    }
  }

  package enum Action: Sendable, Equatable {
    case markFailed(NodeID, reason: String)
    case markWell(NodeID)
    /// `by` nil: start a new node.
    case replace(NodeID, of: ShardID, by: NodeID?)
    /// The manager cannot help; advice for an operator.
    case advise(NodeID, String)
  }

  /// - Parameter canStart: whether new storage nodes can be started on demand.
  package static func decide(
    nodes: [Node], shards: [Shard], settings: Settings, canStart: Bool
  ) -> [Action] {
    // If no node answers, the manager itself is disconnected.
    guard nodes.contains(where: { $0.silentSeconds == 0 }) else { return [] }
    var actions: [Action] = []
    for node in nodes.sorted(by: { $0.id < $1.id }) {
      guard let silent = node.silentSeconds else { continue }
      if silent == 0, node.isMarked { actions.append(.markWell(node.id)) }
      if silent > 0, silent >= settings.markSeconds, !node.isMarked, !node.isDraining {
        actions.append(.markFailed(node.id, reason: "it has not answered for \(silent) s"))
      }
    }
    guard let patience = settings.replaceSeconds else { return actions }
    for shard in shards.sorted(by: { $0.id < $1.id }) where !shard.isReplacing {
      let lost = nodes.filter { node in
        shard.replicas.contains(node.id) && node.isMarked && (node.silentSeconds ?? 0) >= max(patience, 1)
      }.sorted { ($1.silentSeconds ?? 0, $0.id) < ($0.silentSeconds ?? 0, $1.id) }
      guard let first = lost.first else { continue }
      if let action = replacement(of: first, shard, canStart) { actions.append(action) }
    }
    return actions
  }

  /// Replaces one at a time, the one silent for longest first.
  private static func replacement(of node: Node, _ shard: Shard, _ canStart: Bool) -> Action? {
    guard let group = shard.group else {
      return .advise(
        node.id,
        "shard \(shard.id) has no leader, so that \(node.name) cannot be replaced: bring back one of its replicas first"
      )
    }
    // It may answer its leader though not the manager, and is then alive. Or the log has outdated members.
    guard !group.isChanging, let member = group.members.first(where: { $0.id == node.id }), !member.isAlive else {
      return nil
    }
    let voters = group.members.filter(\.isVoter)
    guard voters.count(where: \.isAlive) * 2 > voters.count else {
      return .advise(
        node.id,
        "too few replicas of shard \(shard.id) can be reached to replace \(node.name): bring back one of them first")
    }
    if let spare = shard.spares.sorted().first { return .replace(node.id, of: shard.id, by: spare) }
    if canStart { return .replace(node.id, of: shard.id, by: nil) }
    return .advise(
      node.id,
      "\(node.name) of shard \(shard.id) is to be replaced, and there is no node to take its place: start one (kunlog storage "
        + "--join --shard \(shard.id) …), and it is taken")
  }
}
