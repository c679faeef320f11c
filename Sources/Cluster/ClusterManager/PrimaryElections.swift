import EventLoop
import Logging
import Metadata
import MetadataClient
import Metrics
import MySQLFailover
import ProtocolStorage
import RPC
import StorageWire

/// Watches the wrappers of MySQL shards, and records what each shard's `PrimaryElection` decides. Every manager watches, so that
/// one that takes over need not wait again.
@LoopActor
final class PrimaryElections {
  private static let tickMilliseconds = 100
  /// While a shard has a primary that serves, its wrappers are asked at every fifth tick.
  private static let calmTicks: UInt64 = 5

  private let client: MetadataClient
  private let channel: @LoopActor (NodeDefinition) -> RPCChannel
  private let logger = Logger(label: "manager")
  private var timer: LoopTimer?
  private var ticks: UInt64 = 0
  private var lastTick = Loop.now
  private var shards: [ShardID] = []
  private var elections: [ShardID: PrimaryElection] = [:]
  private var reports: [NodeID: PrimaryElection.Report] = [:]
  private var asked: Set<NodeID> = []
  private var appending: Set<ShardID> = []
  private var failovers: UInt64 = 0
  /// nil: this manager does not act.
  var epoch: UInt64?

  init(client: MetadataClient, channel: @escaping @LoopActor (NodeDefinition) -> RPCChannel) {
    (self.client, self.channel) = (client, channel)
  }

  func start() { timer = LoopTimer(everyMilliseconds: Self.tickMilliseconds) { [weak self] in self?.tick() } }

  func stop() { timer?.cancel() }

  func addMetrics(to set: inout MetricSet) {
    set.counter("kunlog_manager_failovers_total", "Failovers of MySQL shards that this manager has begun.", failovers)
  }

  private func tick() {
    let (image, now) = (client.image, Loop.now)
    let elapsed = Int((now - exchange(&lastTick, with: now)) / 1_000_000)
    ticks += 1
    if ticks % Self.calmTicks == 0 {
      shards = image.shards.values.filter { $0.mysql != nil && !$0.isLeftOut }.map(\.id).sorted()
      elections = elections.filter { image.shards[$0.key] != nil }
      reports = reports.filter { image.nodes[$0.key] != nil }
    }
    for id in shards {
      guard let shard = image.shards[id], let replication = shard.mysql else { continue }
      let own = replication.servers.keys.compactMap { node in reports[node].map { (node, $0) } }
      let decision = elections[id, default: PrimaryElection()].step(
        replication, acknowledgements: replication.acknowledgements(shard.fullsync),
        reports: Dictionary(uniqueKeysWithValues: own), elapsedMilliseconds: elapsed)
      if let decision { record(decision, for: id) }
      guard replication.primary.flatMap({ reports[$0] })?.state != .primary || ticks % Self.calmTicks == 0 else {
        continue
      }
      for node in shard.replicas.compactMap({ image.nodes[$0] }) { ask(node, of: id) }
    }
  }

  /// Each wrapper is asked by itself, so that a silent one delays no vote.
  private func ask(_ node: NodeDefinition, of shard: ShardID) {
    guard asked.insert(node.id).inserted else { return }
    LoopActor.start { [self] in
      let status = try? await channel(node).unary(
        StorageMethods.status, Kunlog_Storage_V1_StatusRequest(), timeoutMilliseconds: RoundTrip.extend(1000))
      asked.remove(node.id)
      // Another process may have got the wrapper's address.
      guard let status, status.hasMysql, status.nodeID == node.id.rawValue, status.shardID == shard.rawValue else {
        return reports[node.id] = nil
      }
      let server = status.mysql
      reports[node.id] = PrimaryElection.Report(
        state: ServerState(rawValue: server.state) ?? .detached, promisedTerm: server.promisedTerm,
        hasHistory: server.hasHistory_p,
        vote: server.isDetached ? Vote(historyTerm: server.historyTerm, transactions: server.transactions) : nil)
      // A server without history may be one of another shard.
      if server.hasHistory_p { reports[node.id]?.historyTerm = server.historyTerm }
    }
  }

  private func record(_ decision: PrimaryElection.Decision, for shard: ShardID) {
    guard let epoch, appending.insert(shard).inserted else { return }
    let command: MySQLShardCommand =
      switch decision {
      case .begin(let term, let reason): .beginElection(shard, term: term, successor: nil, reason: reason)
      case .choose(let term, let node): .choosePrimary(shard, term: term, node)
      }
    LoopActor.start { [self] in
      do throws(MetadataError) {
        _ = try await client.append(
          AppendRequest(
            principal: client.configuration.principal, managerEpoch: epoch, commands: [.mysqlShard(command)]),
          timeoutMilliseconds: 3000)
        switch decision {
        case .begin(let term, let reason):
          failovers += 1
          logger.warning("shard \(shard) elects a primary for term \(term): \(reason)")
        case .choose(let term, let node): logger.notice("node \(node) is the primary of shard \(shard) in term \(term)")
        }
      } catch {
        logger.warning("cannot record the election of shard \(shard): \(error)")
        try? await loopSleep(milliseconds: 500)
      }
      appending.remove(shard)
    }
  }
}
