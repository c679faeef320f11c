import Coordination
import EventLoop
import Logging
import Metadata
import MetadataClient
import Metrics
import OperationsWire
import ProtocolOperations
import RPC
import StorageWire

/// Marks nodes that do not answer and, if the settings allow, replaces replicas that stay away, while this manager
/// acts. `FailurePolicy` decides anew each time. The next acting manager resumes an interrupted replacement: the new
/// node waits in the log, and each step is idempotent.
@LoopActor
final class ReplicaKeeper {
  private static let callMilliseconds = 1000
  private static let replacementSeconds = 3600
  /// How long to skip a shard after a failed replacement.
  private static let backoffMilliseconds: UInt64 = 10_000

  private let client: MetadataClient
  private let tls: TLSConfiguration?
  private let starter: ReplicaStarter?
  private let channel: @LoopActor (NodeDefinition) -> RPCChannel
  private let logger = Logger(label: "manager")
  /// When it last answered, or was first seen, in milliseconds.
  private var answered: [NodeID: UInt64] = [:]
  private var isAnswering: [NodeID: Bool] = [:]
  private var replacing: [ShardID: Task<Void, Never>] = [:]
  private var failedAt: [ShardID: UInt64] = [:]
  private var advised: [NodeID: String] = [:]
  private var marks: UInt64 = 0
  private var replacements: UInt64 = 0

  init(
    client: MetadataClient, tls: TLSConfiguration?, starter: ReplicaStarter?,
    channel: @escaping @LoopActor (NodeDefinition) -> RPCChannel
  ) {
    self.client = client
    self.tls = tls
    self.starter = starter
    self.channel = channel
  }

  func addMetrics(to set: inout MetricSet) {
    set.gauge(
      "kunlog_manager_failed_nodes", "Nodes that are marked as failed in the metadata log.",
      client.image.nodes.values.count { $0.failure != nil })
    set.counter("kunlog_manager_marked_nodes_total", "Times that this manager has marked a node as failed.", marks)
    set.counter(
      "kunlog_manager_replaced_replicas_total", "Replicas that this manager has replaced.",
      replacements)
    set.gauge(
      "kunlog_manager_replacements", "Replicas that this manager is replacing.", replacing.count)
  }

  /// Records the result of a health probe.
  func heard(_ node: NodeID, _ answers: Bool) {
    isAnswering[node] = answers
    if answers || answered[node] == nil { answered[node] = now }
  }

  func stop() {
    for task in replacing.values { task.cancel() }
  }

  private var now: UInt64 { Loop.now / 1_000_000 }

  /// Runs one round.
  /// - Parameter epoch: in which this manager acts.
  func run(_ epoch: UInt64, own: NodeID) async {
    let image = client.image
    let settings = FailurePolicy.Settings(image)
    answered = answered.filter { image.nodes[$0.key] != nil }
    isAnswering = isAnswering.filter { image.nodes[$0.key] != nil }
    let nodes = image.nodes.values.filter { $0.id != own }.map { node in
      FailurePolicy.Node(
        id: node.id, name: node.name,
        silentSeconds: isAnswering[node.id].map { $0 ? 0 : max(1, (now - (answered[node.id] ?? now)) / 1000) },
        isMarked: node.failure != nil, isDraining: node.drainSeconds != nil)
    }
    let shards = await shards(image, settings)
    let actions = FailurePolicy.decide(nodes: nodes, shards: shards, settings: settings, canStart: starter != nil)
    var advice: [NodeID: String] = [:]
    for action in actions {
      switch action {
      case .markFailed(let id, let reason):
        if await append(.node(.markFailed(id, reason: reason)), epoch) { marks &+= 1 }
      case .markWell(let id): _ = await append(.node(.markWell(id)), epoch)
      case .replace(let id, let shard, let spare): begin(id, of: shard, by: spare, image, epoch)
      case .advise(let id, let text):
        advice[id] = text
        if advised[id] != text { logger.warning("\(text)") }
      }
    }
    advised = advice
  }

  private func append(_ command: Command, _ epoch: UInt64) async -> Bool {
    do throws(MetadataError) {
      let result = try await client.append(
        AppendRequest(principal: client.configuration.principal, managerEpoch: epoch, commands: [command]))
      return !result.events.isEmpty
    } catch {
      logger.warning("cannot append: \(error)")
      return false
    }
  }

  // MARK: Shards

  /// Queries only shards that may need a replacement.
  private func shards(_ image: Image, _ settings: FailurePolicy.Settings) async -> [FailurePolicy.Shard] {
    guard settings.replaceSeconds != nil else { return [] }
    var shards: [FailurePolicy.Shard] = []
    for shard in image.shards.values.sorted(by: { $0.id < $1.id })
    where shard.capabilities.hasRaftGroup && shard.replicas.contains(where: { image.nodes[$0]?.failure != nil }) {
      if let failed = failedAt[shard.id], now - failed < Self.backoffMilliseconds { continue }
      let group = ReplicationGroupClient(of: shard.id, in: image, tls: tls)
      defer { group?.close() }
      let membership = try? await group?.membership(timeoutMilliseconds: RoundTrip.extend(Self.callMilliseconds))
      shards.append(
        FailurePolicy.Shard(
          id: shard.id, replicas: shard.replicas, group: membership.map(Self.group),
          spares: await spares(of: shard.id, image), isReplacing: replacing[shard.id] != nil))
    }
    return shards
  }

  private static func group(_ membership: GroupMembership) -> FailurePolicy.Group {
    FailurePolicy.Group(
      membership.members.map {
        .init(id: $0.nodeID, isVoter: $0.standing != .learner, isAlive: $0.isAlive ?? false)
      }, isChanging: membership.isJoint)
  }

  /// Storage nodes without a shard that report to be waiting for this one, including learners already being added.
  private func spares(of shard: ShardID, _ image: Image) async -> [NodeID] {
    let used = Set(image.shards.values.flatMap(\.replicas))
    var spares: [NodeID] = []
    for node in image.nodes.values.sorted(by: { $0.id < $1.id })
    where node.role == .storage && !used.contains(node.id) && isAnswering[node.id] == true && node.failure == nil {
      let role = try? await ReplicaRole.ask(channel(node), timeoutMilliseconds: RoundTrip.extend(Self.callMilliseconds))
      if role?.shardID == shard { spares.append(node.id) }
    }
    guard spares.count > 1 else { return spares }
    let staying = (image.shards[shard]?.replicas ?? []).filter { isAnswering[$0] == true }
    var zones: [NodeID: String] = [:]
    for node in (staying + spares).compactMap({ image.nodes[$0] }) {
      let timeout = RoundTrip.extend(Self.callMilliseconds)
      zones[node.id] =
        (try? await channel(node).unary(OperationMethods.describe, .init(), timeoutMilliseconds: timeout))?.zone ?? ""
    }
    return ZoneChoice.best(of: spares, beside: staying, zones: zones)
  }

  // MARK: Replacing

  private func begin(_ old: NodeID, of shard: ShardID, by spare: NodeID?, _ image: Image, _ epoch: UInt64) {
    guard replacing[shard] == nil else { return }
    replacing[shard] = LoopActor.start {
      do {
        try await self.replace(old, of: shard, by: spare, image, epoch)
        self.replacements &+= 1
        self.failedAt[shard] = nil
      } catch {
        self.failedAt[shard] = self.now
        self.logger.warning(
          "\(image.nodes[old]?.name ?? "node \(old)") of shard \(shard) cannot be replaced yet: \(error)")
      }
      self.replacing[shard] = nil
    }
  }

  private func replace(
    _ old: NodeID, of shard: ShardID, by spare: NodeID?, _ image: Image, _ epoch: UInt64
  ) async throws {
    let name = image.nodes[old]?.name ?? "node \(old)"
    let new: NodeDefinition
    if let spare, let node = image.nodes[spare] {
      new = node
    } else if let starter {
      new = try await starter.start(shard, image)
    } else {
      return
    }
    guard let group = ReplicationGroupClient(of: shard, in: image, tls: tls) else { return }
    defer { group.close() }
    let text = "\(new.name) is to take the place of \(name) in shard \(shard): \(image.nodes[old]?.failure ?? "")"
    logger.notice("\(text)")
    _ = await append(.recordNote(topic: "replacement", content: Array(text.utf8)), epoch)
    let goals = GroupOperator(client: group, words: .shard(shard), timeoutSeconds: Self.replacementSeconds) {
      [logger] in logger.info("shard \(shard): \($0)")
    }
    try await goals.add(new.id, at: MetadataEndpoint(host: new.host, port: new.port), name: nil)
    try await goals.awaitCaughtUp(new.id)
    _ = try await goals.swap(old, for: new.id)
    try await starter?.ended(old, new.id)
    logger.notice("\(new.name) has replaced \(name) in shard \(shard)")
  }
}

/// Starts storage nodes for a manager: a quick start's supervisor.
package struct ReplicaStarter: Sendable {
  /// Returns a running node that waits to join the shard: one started earlier, or a new one.
  package var start: @LoopActor @Sendable (ShardID, Image) async throws -> NodeDefinition
  /// Called when a replica was removed, so that its process can end. The other node has its data.
  package var ended: @LoopActor @Sendable (NodeID, _ replacedBy: NodeID) async throws -> Void

  package init(
    start: @escaping @LoopActor @Sendable (ShardID, Image) async throws -> NodeDefinition,
    ended: @escaping @LoopActor @Sendable (NodeID, _ replacedBy: NodeID) async throws -> Void
  ) {
    self.start = start
    self.ended = ended
  }
}
