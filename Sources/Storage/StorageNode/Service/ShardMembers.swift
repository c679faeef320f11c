import EventLoop
import Logging
import Metadata
import RPC
import Replica
import ReplicationGroup

/// Manages the members of the shard's Raft group. Serves membership changes, records them in the metadata log while
/// this node leads, registers a new node there, and notices when this node was removed.
@LoopActor
final class ShardMembers {
  private let configuration: StorageNodeConfiguration
  private let feed: any MetadataFeed
  private let recorder: MembershipRecorder<ShardStateMachine>
  private let admin: GroupAdmin<ShardStateMachine>
  private let logger = Logger(label: "storage-members")
  private var isWatching = false
  private let replica: Replica<ShardStateMachine>
  /// The last forced recovery of this node, until the metadata log has it.
  private var recovery: QuorumRecovery?
  private var isStopped = false
  private var start: LoopTimer?
  /// Called with the reason when this node was removed.
  var onRemoval: (@LoopActor (String) -> Void)?
  /// Called with the reason when this node cannot be registered.
  var onFailure: (@LoopActor (String) -> Void)?

  /// Delay of the first check after the start. A process that ends before it has started would be restarted.
  private static let startMilliseconds = 100
  private static let pauseMilliseconds = 200

  init(_ configuration: StorageNodeConfiguration, replica: Replica<ShardStateMachine>, feed: any MetadataFeed) throws {
    let recovery = try QuorumRecovery.read(configuration.dataDirectory)
    self.recovery = recovery
    self.replica = replica
    self.configuration = configuration
    self.feed = feed
    let shard = configuration.shardID
    recorder = MembershipRecorder(
      replica, label: "storage-members", image: { feed.image },
      missing: { members, image, _ in Self.missing(members, of: shard, image) }
    ) { _, commands in await feed.record(commands) }
    admin = GroupAdmin(.shard(shard), clusterID: configuration.clusterID, replica: replica, recorder: recorder) {
      feed.image
    }
    replica.refuse {
      feed.image.removedNodes.contains(NodeID(rawValue: $0)) || recovery?.excludes($0, from: replica) == true
    }
    feed.observe { [weak self] in self?.look() }
  }

  func register(at server: RPCServer, _ service: StorageService, _ handover: Handover) {
    admin.objection = { [replica] node in
      let isVoter = replica.status.members.contains { $0.id == node && $0.isVoter }
      return await handover.objection(to: NodeID(rawValue: node), isLearner: !isVoter)
    }
    admin.drain = { [service] in await service.drain(seconds: 1) }
    admin.resume = { [service] in service.holds = .nothing }
    admin.register(at: server)
  }

  /// Begins to watch the metadata. Registers the node if it was started to join an existing group.
  func begin() {
    start = LoopTimer(afterMilliseconds: Self.startMilliseconds) { [weak self] in
      guard let self, !isStopped else { return }
      isWatching = true
      look()
      if configuration.members.isEmpty { LoopActor.start { await self.introduce() } }
    }
  }

  func stop() {
    isStopped = true
    start?.cancel()
  }

  /// Records membership changes that are missing in the metadata log.
  func record() {
    recorder.wake(principal: configuration.name)
    guard var pending = recovery, !pending.isRecorded, replica.isLeader, replica.status.term > pending.term else {
      return
    }
    recovery = nil
    let note = Command.recordNote(
      topic: QuorumRecovery.topic, content: Array(pending.note(node: configuration.nodeID.rawValue).utf8))
    LoopActor.start { [self] in
      guard case .recorded = await feed.record([note]) else { return recovery = pending }
      pending.isRecorded = true
      try? pending.write(configuration.dataDirectory)
    }
  }

  private func look() {
    guard isWatching, !isStopped else { return }
    if feed.image.featureLevel >= FeatureLevel.longLeases { replica.extendLeases() }
    guard !feed.image.removedNodes.contains(configuration.nodeID) else {
      isStopped = true
      onRemoval?(
        "node \(configuration.nodeID) was removed from shard \(configuration.shardID). Its number is never used again; "
          + "\(configuration.dataDirectory) can be deleted")
      return
    }
    record()
  }

  /// Registers this node, so that it can be added to the shard.
  private func introduce() async {
    let own = NodeDefinition(
      id: configuration.nodeID, role: .storage, name: configuration.name, host: configuration.host,
      port: configuration.port)
    while !isStopped {
      let image = feed.image
      if let known = image.nodes[own.id], known.host == own.host, known.port == own.port { return }
      if image.clusterID != nil {
        switch await feed.record([.registerNode(own)]) {
        case .recorded: return
        case .rejected(let reason):
          onFailure?("the metadata log does not take this node: \(reason)")
          return
        case .failed(let reason): logger.info("this node is not registered yet: \(reason)")
        }
      }
      guard (try? await loopSleep(milliseconds: Self.pauseMilliseconds)) != nil else { return }
    }
  }

  /// The commands that make the image's replicas of the shard match its members. None if the image does not contain the
  /// shard: the command that creates it names the first replicas.
  nonisolated static func missing(
    _ members: [ReplicaStatus.MemberStatus], of shard: ShardID, _ image: Image
  ) -> [Command] {
    guard image.featureLevel >= FeatureLevel.coordination, let known = image.shards[shard] else { return [] }
    let added = members.map { NodeID(rawValue: $0.id) }.filter {
      image.nodes[$0] != nil && !known.replicas.contains($0)
    }
    let remaining = Set(members.map(\.id))
    let removed = known.replicas.filter { !remaining.contains($0.rawValue) }
    return added.map { .addReplica(shard, $0) } + removed.map { .shard(.removeReplica(shard, $0)) }
  }
}
