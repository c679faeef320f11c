import Coordination
import EventLoop
import Logging
import Metadata
import MetadataClient
import RPC
import StorageWire

/// Removes decisions whose coordinators are gone from the log: asks the shards which transactions they still hold
/// prepared, and resolves those that no participant holds.
@LoopActor
final class TransactionResolver {
  /// Coordinators resolve their own transactions in a fraction of this time.
  private static let patienceMilliseconds: UInt64 = 5000
  private static let callMilliseconds = 2000
  /// How long a compute node may be silent before its open definitions are dropped.
  private static let definitionPatienceMilliseconds: UInt64 = 10_000
  /// Most commands per append.
  private static let batch = 256

  private let client: MetadataClient
  private let channel: @LoopActor (NodeDefinition) -> RPCChannel
  private let logger = Logger(label: "manager")
  /// When this manager first saw each open decision.
  private var seen: [GlobalTransactionID: UInt64] = [:]
  /// Whether a node answers its health checks; nil: not known yet.
  private let isServing: @LoopActor (NodeID) -> Bool?
  /// Since when the coordinators of open definitions have been silent.
  private var silentSince: [NodeID: UInt64] = [:]
  /// The same for schema changes.
  private var changesSilentSince: [NodeID: UInt64] = [:]
  private(set) var resolvedCount: UInt64 = 0

  init(
    client: MetadataClient, isServing: @escaping @LoopActor (NodeID) -> Bool?,
    channel: @escaping @LoopActor (NodeDefinition) -> RPCChannel
  ) {
    self.isServing = isServing
    self.client = client
    self.channel = channel
  }

  /// Drops what transactions of compute nodes have defined that no longer answer.
  private func abandonDefinitions(_ image: Image, _ now: UInt64) async {
    let coordinators = Set(image.transactions.definitions.keys.map(\.coordinator))
    silentSince = silentSince.filter { coordinators.contains($0.key) && isServing($0.key) != true }
    for node in coordinators where silentSince[node] == nil && isServing(node) != true { silentSince[node] = now }
    for id in image.transactions.definitions.keys.sorted() {
      guard let since = silentSince[id.coordinator], now - since >= Self.definitionPatienceMilliseconds else {
        continue
      }
      do {
        _ = try await client.decide(id, .abort, participants: [])
        logger.notice("dropped the definitions of transaction \(id): node \(id.coordinator) does not answer")
      } catch {
        logger.warning("cannot drop the definitions of transaction \(id): \(error)")
        return
      }
    }
  }

  /// Ends schema changes whose compute nodes no longer answer: the log takes back what they have recorded.
  private func endSchemaChanges(_ image: Image, _ now: UInt64) async {
    let nodes = Set(image.schemaChanges.open.values.compactMap(\.plan.work.session?.nodeID))
    changesSilentSince = changesSilentSince.filter { nodes.contains($0.key) && isServing($0.key) != true }
    for node in nodes where changesSilentSince[node] == nil && isServing(node) != true {
      changesSilentSince[node] = now
    }
    for change in image.schemaChanges.open.values.sorted(by: { $0.plan.id < $1.plan.id }) {
      guard let node = change.plan.work.session?.nodeID, let since = changesSilentSince[node],
        now - since >= Self.definitionPatienceMilliseconds
      else { continue }
      do {
        _ = try await client.append([
          .schemaChange(.fail(change.plan.id, reason: "compute node \(node) does not answer"))
        ])
        logger.notice("ended schema change \(change.plan.id): node \(node) does not answer")
      } catch {
        logger.warning("cannot end schema change \(change.plan.id): \(error)")
        return
      }
    }
  }

  /// Runs one round.
  func resolve() async {
    let image = client.image
    await abandonDefinitions(image, Loop.now / 1_000_000)
    await endSchemaChanges(image, Loop.now / 1_000_000)
    let now = Loop.now / 1_000_000
    seen = seen.filter { image.transactions.open[$0.key] != nil }
    for (id, _) in image.transactions.open where seen[id] == nil { seen[id] = now }
    var old = image.transactions.open.filter { now - (seen[$0.key] ?? now) >= Self.patienceMilliseconds }.map { $0 }
    // A shard that a restore has left out holds nothing.
    for place in old.indices { old[place].value.participants.removeAll { image.shards[$0]?.isLeftOut == true } }
    guard !old.isEmpty else { return }
    guard let clusterID = image.clusterID else { return }
    var reports: [ShardID: ShardTransactions] = [:]
    for shard in CommitResolver.shards(of: old).sorted() {
      reports[shard] = await ShardTransactions.ask(
        shard, of: clusterID, replicas: image.shards[shard]?.replicas ?? [], timeoutMilliseconds: Self.callMilliseconds
      ) { image.nodes[$0].map(channel) }
    }
    let finished = CommitResolver.resolvable(old, reports)
    var start = 0
    while start < finished.count {
      let part = finished[start..<min(start + Self.batch, finished.count)]
      start += part.count
      do {
        _ = try await client.append(part.map { .transaction(.resolve($0)) })
        resolvedCount &+= UInt64(part.count)
        logger.notice("resolved \(part.count) transactions left over by their coordinators")
      } catch {
        logger.warning("cannot resolve \(part.count) transactions: \(error)")
        return
      }
    }
  }
}
