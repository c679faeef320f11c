import HashTreeCollections

/// The cluster's processes.
struct NodeTable: ImagePart {
  var nodes: PersistentMap<NodeID, NodeDefinition> = [:]
  var removedNodes: TreeSet<NodeID> = []

  mutating func move(_ id: NodeID, to host: String, port: Int, postgresPort: Int?) {
    guard var node = nodes[id] else { return }
    (node.host, node.port, node.postgresPort) = (host, port, postgresPort)
    nodes[id] = node
  }

  mutating func remove(_ id: NodeID) {
    nodes[id] = nil
    removedNodes.insert(id)
  }

  func removals(since older: Self, in image: Image) -> [Event] {
    nodes.removed(since: older.nodes).map { Event.nodeRemoved($0) }
  }

  func changes(since older: Self) -> [EventSection] {
    [
      nodes.changes(since: older.nodes) { _, new in [.nodeRegistered(new)] }
    ]
  }

  func facts(about object: ObjectIdentity, in image: Image) -> [ObjectFact] {
    guard case .node(let id) = object, let node = nodes[id] else { return [] }
    return [.state(.node(node))]
  }

  func objects(differingIn other: Self) -> [ObjectIdentity] {
    nodes.keys(changedIn: other.nodes).map(ObjectIdentity.node)
  }
}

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
  /// See `EpochTable.State`. Since feature level 29.
  case epochBegun(LoopEpoch)
  case epochFenced(LoopEpoch, reason: String)
  case epochRetired(LoopEpoch)

  package var nodeID: NodeID {
    switch self {
    case .failed(let id, _), .returned(let id), .drainBegun(let id, _), .loopsSet(let id, _): id
    case .epochBegun(let epoch), .epochFenced(let epoch, _), .epochRetired(let epoch): epoch.loop.loopOwner
    }
  }

  /// Takes the whole image, so that an epoch's event leaves the catalog the same object (`Image.hasCatalog`).
  func apply(to image: inout Image) {
    switch self {
    case .failed(let id, let reason): image.nodes[id]?.failure = reason
    case .returned(let id): image.nodes[id]?.failure = nil
    case .drainBegun(let id, let seconds): image.nodes[id]?.drainSeconds = seconds
    case .loopsSet(let id, let count): image.nodes[id]?.loopCount = count
    case .epochBegun, .epochFenced, .epochRetired: image.epochs.apply(self)
    }
  }

  var header: EventHeader {
    switch self {
    case .failed: EventHeader(.nodeFailed, since: FeatureLevel.coordination)
    case .returned: EventHeader(.nodeReturned, since: FeatureLevel.coordination)
    case .drainBegun: EventHeader(.nodeDrainBegun, since: FeatureLevel.coordination)
    case .loopsSet: EventHeader(.nodeLoopsSet, since: FeatureLevel.loops)
    // A shard refuses the fenced epochs before it serves a loop that has joined without their table locks.
    case .epochBegun: EventHeader(.epochBegun, since: FeatureLevel.epochs, concernsTablets: true)
    case .epochFenced: EventHeader(.epochFenced, since: FeatureLevel.epochs, concernsTablets: true)
    case .epochRetired: EventHeader(.epochRetired, since: FeatureLevel.epochs)
    }
  }

  var effect: EventEffect {
    .concerns([.node(nodeID)])
  }

  /// One line for people.
  package func text(_ names: some EventNames) -> String {
    switch self {
    case .failed(let id, let reason): "\(names[id]): \(reason)"
    case .returned(let id): names[id]
    case .drainBegun(let id, let seconds): "\(names[id]), within \(seconds) s"
    case .loopsSet(let id, let count): "\(names[id]): \(count)"
    case .epochBegun(let epoch), .epochRetired(let epoch): "\(names[nodeID]), epoch \(epoch.number)"
    case .epochFenced(let epoch, let reason): "\(names[nodeID]), epoch \(epoch.number): \(reason)"
    }
  }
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

  var header: CommandHeader {
    switch self {
    case .markFailed: CommandHeader(.markNodeFailed, always: [.manager, .admin])
    case .markWell: CommandHeader(.markNodeWell, always: [.manager, .admin])
    case .drain: CommandHeader(.drainNode, always: [.admin, .operator])
    case .setLoops: CommandHeader(.setNodeLoops, always: .admin, own: .compute)
    case .beginEpoch: CommandHeader(.beginEpoch, always: .admin, own: .compute)
    case .fenceEpoch: CommandHeader(.fenceEpoch, always: [.compute, .admin])
    case .retireEpoch: CommandHeader(.retireEpoch, always: [.compute, .admin])
    }
  }
}
