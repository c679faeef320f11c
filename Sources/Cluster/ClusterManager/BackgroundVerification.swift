import EventLoop
import Logging
import Metadata
import MetadataClient
import Metrics
import RPC

/// Verifies all shards again and again, while this manager acts.
@LoopActor
package final class BackgroundVerification {
  /// The setting with the least seconds between two rounds; 0: no rounds.
  package static let settingName = "failures.verify_seconds"
  /// A pause is at least this many times as long as the round before it, which reads all rows on all replicas.
  private static let pauseFactor: UInt64 = 20

  private let client: MetadataClient
  private let tls: TLSConfiguration?
  private let channel: @LoopActor (NodeDefinition) -> RPCChannel
  private let logger = Logger(label: "manager")
  private var round: Task<Void, Never>?
  /// When the last round ended, or this manager started, and how long the round took; nanoseconds.
  private var last: (end: UInt64, duration: UInt64) = (Loop.now, 0)
  private var unrepaired: [ShardID: Set<TabletID>] = [:]
  private var verified: UInt64 = 0
  private var rebuilt: UInt64 = 0

  init(client: MetadataClient, tls: TLSConfiguration?, channel: @escaping @LoopActor (NodeDefinition) -> RPCChannel) {
    self.client = client
    self.tls = tls
    self.channel = channel
  }

  /// The least seconds between two rounds; 0: no rounds.
  package static func seconds(_ image: Image) -> UInt64 {
    image.settings[settingName].flatMap(UInt32.init).map(UInt64.init) ?? 600
  }

  /// Begins a round if one is due.
  func tick() {
    let seconds = Self.seconds(client.image)
    let pause = max(seconds * 1_000_000_000, last.duration * Self.pauseFactor)
    guard round == nil, seconds > 0, Loop.now - last.end >= pause else { return }
    let start = Loop.now
    round = LoopActor.start {
      let shards = self.client.image.shards.values.filter(\.capabilities.hasRaftGroup).map(\.id).sorted()
      self.unrepaired = self.unrepaired.filter { shards.contains($0.key) }
      for shard in shards where !Task.isCancelled { await self.verify(shard) }
      self.last = (Loop.now, Loop.now - start)
      self.round = nil
    }
  }

  func stop() { round?.cancel() }

  private func verify(_ shard: ShardID) async {
    do {
      let report = try await ShardVerifier(shard, client: client, tls: tls, channel: channel)
        .run(recorded: unrepaired[shard] ?? [])
      for finding in report.findings { logger.critical("\(finding.text)") }
      for (node, reason) in report.unverified.sorted(by: { $0.key < $1.key }) {
        logger.notice("node \(node) of shard \(shard) was not verified: \(reason)")
      }
      unrepaired[shard] = Set(report.findings.filter { !$0.isRepaired }.map(\.tablet))
      verified &+= UInt64(report.tablets)
      rebuilt &+= UInt64(report.findings.count(where: \.isRepaired))
    } catch {
      logger.notice("shard \(shard) was not verified: \(error)")
    }
  }

  func addMetrics(to set: inout MetricSet) {
    set.counter("kunlog_manager_verified_tablets_total", "Tablets whose replicas this manager has compared.", verified)
    set.counter(
      "kunlog_manager_rebuilt_tablets_total", "Tablets that this manager has rebuilt on replicas that differed.",
      rebuilt)
    set.gauge(
      "kunlog_manager_differing_tablets", "Tablets whose replicas differed in the last round, and were not repaired.",
      unrepaired.values.reduce(0) { $0 + $1.count })
  }
}
