import Coordination
import EventLoop
import Metadata
import MetadataClient
import OperationsWire
import Reports
import StorageWire

/// What the nodes say of themselves, for all browsers together. It asks only while somebody looks.
@LoopActor
final class ClusterWatch {
  struct Use {
    var sizeBytes: UInt64
    /// Reads and writes; nil until it was asked twice.
    var perSecond: Double?
  }

  /// What a page needs.
  enum Topic { case nodes, usage }

  private static let intervalNanoseconds: UInt64 = 2_500_000_000

  private let client: MetadataClient
  private let probe: ClusterProbe
  let channels: NodeChannels
  private(set) var report: ClusterReport?
  private(set) var usages: [ShardID: (usage: ShardUsage, at: UInt64)] = [:]
  /// The largest and the busiest of each shard.
  private(set) var notable: [ShardID: [TabletID]] = [:]
  private var earlierUsages: [ShardID: (usage: ShardUsage, at: UInt64)] = [:]
  private var answeredAt: [Topic: UInt64] = [:]
  private var admin: (token: String, channels: NodeChannels)?
  private var asking: [Topic: Task<Void, Never>] = [:]

  init(_ client: MetadataClient, tls: TLSConfiguration) {
    self.client = client
    (probe, channels) = (ClusterProbe(client: client, tls: tls), NodeChannels(tls: tls))
  }

  func close() {
    probe.close()
    channels.close()
    admin?.channels.close()
  }

  /// Channels with a user's own token, for what only admins are told.
  func channels(for request: ConsoleRequest) -> NodeChannels {
    if let admin, admin.token == request.token { return admin.channels }
    var tls = TLSConfiguration(
      authorityFile: client.configuration.tls?.authorityFile, requirePeerCertificate: true, alpn: ["h2"])
    tls.token = request.token
    let (former, channels) = (admin?.channels, NodeChannels(tls: tls))
    // Another admin's request may still use them.
    LoopTimer(afterMilliseconds: 5000) { former?.close() }
    admin = (request.token, channels)
    return channels
  }

  /// Asks the nodes in the background, where that is due. Waits for them only if what it has is too old to be shown.
  func current(_ topics: [Topic]) async -> ClusterWatch {
    for topic in topics where asking[topic] == nil && age(of: topic) > interval(of: topic) {
      asking[topic] = LoopActor.start { [self] in
        await ask(topic)
        (answeredAt[topic], asking[topic]) = (Loop.now, nil)
      }
    }
    for topic in topics where age(of: topic) > 4 * interval(of: topic) { await asking[topic]?.value }
    return self
  }

  private func age(of topic: Topic) -> UInt64 { answeredAt[topic].map { Loop.now - $0 } ?? .max }

  /// The cost of `usage` grows with the number of tablets, so its interval does too.
  private func interval(of topic: Topic) -> UInt64 {
    topic == .usage ? max(10_000_000_000, UInt64(client.image.tablets.count) * 3_000_000) : Self.intervalNanoseconds
  }

  private func ask(_ topic: Topic) async {
    switch topic {
    case .nodes: report = await probe.report(timeoutMilliseconds: 1500)
    case .usage: await measure()
    }
  }

  private func measure() async {
    let image = client.image
    let questions = image.shards.values.map { shard in
      LoopActor.start { [self] in
        let usage = await ShardUsage.ask(replicas: shard.replicas, timeoutMilliseconds: 1500) {
          image.nodes[$0].map { channels[$0] }
        }
        let recent = usages[shard.id].flatMap {
          Loop.now - $0.at < 3 * interval(of: .usage) && $0.usage.leader == usage?.leader ? $0 : nil
        }
        (earlierUsages[shard.id], usages[shard.id]) = (recent, usage.map { ($0, Loop.now) })
        let largest = Self.highest(5, of: usage?.tablets ?? [:]) { $1.sizeBytes }
        let busiest = Self.highest(2, of: usage?.tablets ?? [:]) { id, use in
          use.operations == 0 ? 0 : use.operations - min(use.operations, recent?.usage.tablets[id]?.operations ?? 0)
        }
        notable[shard.id] = largest + busiest.filter { !largest.contains($0) }
      }
    }
    for question in questions { await question.value }
  }

  /// In one pass, because there may be very many. Those with the value 0 are left out.
  private static func highest(
    _ count: Int, of all: [TabletID: TabletUsage], by value: (TabletID, TabletUsage) -> UInt64
  ) -> [TabletID] {
    var kept: [(value: UInt64, id: UInt64)] = []
    var least: (value: UInt64, id: UInt64) = (0, .max)
    for (id, use) in all {
      let value = value(id, use)
      guard value > least.value || value == least.value && id.rawValue > least.id else { continue }
      kept = Array((kept + [(value, id.rawValue)]).sorted { $0 > $1 }.prefix(count))
      if kept.count == count { least = kept[count - 1] }
    }
    return kept.map { TabletID(rawValue: $0.id) }
  }

  func use(of tablet: TabletID, on shard: ShardID) -> Use? {
    guard let (usage, at) = usages[shard], let now = usage.tablets[tablet] else { return nil }
    guard let earlier = earlierUsages[shard], let before = earlier.usage.tablets[tablet]?.operations,
      before <= now.operations
    else {
      return Use(sizeBytes: now.sizeBytes)
    }
    return Use(sizeBytes: now.sizeBytes, perSecond: Double(now.operations - before) * 1e9 / Double(at - earlier.at))
  }

  /// Sizes and loads of two seconds, as `kunlog rebalance` takes them.
  func measured() async throws -> RebalanceCluster {
    var meter = UsageMeter()
    for round in 0..<2 {
      if round > 0 { try await loopSleep(milliseconds: 2000) }
      await measure()
      for shard in client.image.shards.keys.sorted() {
        guard let (usage, at) = usages[shard] else { throw ConsoleRefusal(503, "No leader of shard \(shard) answers.") }
        meter.add(usage, of: shard, nowMilliseconds: at / 1_000_000)
      }
    }
    return meter.cluster(client.image, timeMicroseconds: Loop.wallClockMicroseconds())
  }
}
