import Coordination
import EventLoop
import FoundationEssentials
import Metadata
import MetadataClient
import ProtocolStorage
import RPC
import StorageWire

/// Compares the replicas of a shard, and rebuilds the tablets that differ from the majority. The manager and
/// `kunlog shard verify` run it. It keeps no state, so the next run continues one that was cut off.
@LoopActor
package struct ShardVerifier {
  /// A tablet whose replicas differed.
  package struct Finding: Sendable {
    package var tablet: TabletID
    /// Which replica held what, and what was done.
    package var text: String
    /// Whether all replicas hold the same again.
    package var isRepaired: Bool
  }

  /// The result for a shard.
  package struct Report: Sendable {
    /// How many tablets were compared.
    package var tablets = 0
    /// The last entry of the shard's log at which tablets were compared.
    package var index: UInt64 = 0
    package var findings: [Finding] = []
    /// Replicas that gave no checksums, with the reasons.
    package var unverified: [NodeID: String] = [:]
    /// Tablets whose pages have no checksums on some replica.
    package var unchecked: Set<TabletID> = []

    /// Whether all replicas are known to hold the same.
    package var isSound: Bool { unverified.isEmpty && findings.allSatisfy(\.isRepaired) }
  }

  private typealias Checksums = [TabletID: [NodeID: TabletChecksum]]

  /// The topic of its notes in the metadata log.
  package static let topic = "verification"
  /// Tablets per mark. Pages that are overwritten after the mark are kept until their tablet has been read.
  private static let batchSize = 32
  private static let callMilliseconds = 10_000
  private static let rebuildMilliseconds = 6 * 3_600_000

  private let shard: ShardID
  private let client: MetadataClient
  private let tls: TLSConfiguration?
  private let connect: @LoopActor (NodeDefinition) -> RPCChannel

  package init(
    _ shard: ShardID, client: MetadataClient, tls: TLSConfiguration?,
    channel: @escaping @LoopActor (NodeDefinition) -> RPCChannel
  ) {
    self.shard = shard
    self.client = client
    self.tls = tls
    connect = channel
  }

  /// Throws if the shard has no leader.
  ///
  /// - Parameters:
  ///   - only: the tablets to compare; nil: all.
  ///   - recorded: tablets of which the log says already that they cannot be repaired.
  ///   - onProgress: is told how many more tablets are done.
  package func run(
    only: [TabletID]? = nil, recorded: Set<TabletID> = [], onProgress: (Int) -> Void = { _ in }
  ) async throws -> Report {
    let tablets = only ?? client.image.tablets.values.filter { $0.isHeld(by: shard) }.map(\.id).sorted()
    var report = Report()
    for start in stride(from: 0, to: tablets.count, by: Self.batchSize) {
      let batch = Array(tablets[start...].prefix(Self.batchSize))
      let (checksums, voters) = try await compare(batch, &report)
      for tablet in batch {
        let found = checksums[tablet] ?? [:]
        // Without differences among the answers, the report names the silent replicas instead.
        guard Set(found.values).count > 1 || found.values.contains(where: \.isDamaged) else { continue }
        let finding = try await repair(tablet, found, voters, &report)
        if finding.isRepaired || !recorded.contains(tablet) { try await record(finding.text) }
        report.findings.append(finding)
      }
      report.tablets += batch.count
      onProgress(batch.count)
    }
    return report
  }

  /// The shard's present leader.
  package func leader() async throws -> RPCChannel {
    try channel(to: try await withGroup { try await $0.membership() }.leaderID)
  }

  /// A request about one of the shard's tablets.
  package func request(_ tablet: TabletID) -> TabletMethods.Request {
    .with { ($0.clusterID, $0.shardID, $0.tabletID) = (clusterID, shard.rawValue, tablet.rawValue) }
  }

  /// Appends a note to the metadata log.
  package func record(_ text: String) async throws {
    _ = try await client.append([.recordNote(topic: Self.topic, content: Array(text.utf8))])
  }

  // MARK: Comparing

  /// Asks all replicas for their checksums at a new mark.
  private func compare(_ tablets: [TabletID], _ report: inout Report) async throws -> (Checksums, voters: Set<NodeID>) {
    let membership = try await withGroup { try await $0.membership() }
    let request = TabletMethods.ChecksumsRequest.with {
      ($0.clusterID, $0.shardID, $0.tabletIds) = (clusterID, shard.rawValue, tablets.map(\.rawValue))
      $0.mark = UInt64.random(in: 1...UInt64.max)
    }
    var readers: [(node: NodeID, reader: RPCReader<TabletMethods.ChecksumsResponse>)] = []
    defer { for (_, reader) in readers { reader.cancel() } }
    for member in membership.members where report.unverified[member.nodeID] == nil {
      do {
        let reader = try channel(to: member.nodeID).serverStream(TabletMethods.checksums, request)
        let limit = LoopTimer(afterMilliseconds: Self.callMilliseconds) { reader.cancel() }
        defer { limit.cancel() }
        _ = try await reader.next()
        readers.append((member.nodeID, reader))
      } catch {
        report.unverified[member.nodeID] = Self.reason(error)
      }
    }
    report.index = try await leader().unary(TabletMethods.mark, request, timeoutMilliseconds: Self.callMilliseconds)
      .index
    var checksums: Checksums = [:]
    for (node, reader) in readers {
      do throws(RPCError) {
        while let response = try await reader.next() {
          checksums[TabletID(rawValue: response.tabletID), default: [:]][node] = response.checksum
          if response.lacksPageChecksums { report.unchecked.insert(TabletID(rawValue: response.tabletID)) }
        }
      } catch {
        report.unverified[node] = Self.reason(error)
      }
    }
    return (checksums, Set(membership.members.filter { $0.standing != .learner }.map(\.nodeID)))
  }

  private static func reason(_ error: any Error) -> String {
    guard let error = error as? RPCError else { return "\(error)" }
    return switch error.code {
    case .unimplemented: "it runs an older version"
    case .cancelled: "it does not answer"
    default: error.message
    }
  }

  // MARK: Repairing

  private func repair(
    _ tablet: TabletID, _ checksums: [NodeID: TabletChecksum], _ voters: Set<NodeID>, _ report: inout Report
  ) async throws -> Finding {
    let holdings = checksums.sorted { $0.key < $1.key }.map { "\(name($0.key)) has \($0.value.text)" }
    let text =
      "tablet \(tablet) of \(client.image.tableName(of: tablet) ?? "a dropped table") on shard \(shard): "
      + holdings.joined(separator: "; ")
    func finding(_ outcome: String, isRepaired: Bool = false) -> Finding {
      Finding(tablet: tablet, text: "\(text). \(outcome)", isRepaired: isRepaired)
    }
    guard case .rebuild(let differing, let sources) = ReplicaVerdict(checksums, voters: voters) else {
      return finding("No majority agrees, so nothing was overwritten.")
    }
    let names = differing.map(name).joined(separator: ", ")
    let source = sources.first(where: voters.contains) ?? sources[0]
    do {
      try await withGroup { group in
        if try await group.membership().leaderID.map(differing.contains) == true {
          _ = try await group.transfer(to: source)
        }
      }
      var request = request(tablet)
      request.sourceNodeID = source.rawValue
      for replica in differing {
        _ = try await channel(to: replica).unary(
          TabletMethods.rebuild, request, timeoutMilliseconds: Self.rebuildMilliseconds)
      }
    } catch {
      return finding("It could not be rebuilt on \(names): \(Self.reason(error)).")
    }
    let after = try await compare([tablet], &report).0[tablet] ?? [:]
    guard ReplicaVerdict(after, voters: voters) == .agree, differing.allSatisfy({ after[$0] != nil }) else {
      return finding("It was copied from \(name(source)) to \(names), but a second comparison did not confirm it.")
    }
    return finding("It was rebuilt on \(names) from \(name(source)).", isRepaired: true)
  }

  // MARK: Nodes

  private var clusterID: Data { Data(client.image.clusterID?.rawValue ?? []) }

  private func name(_ id: NodeID) -> String { client.image.nodes[id]?.name ?? "node \(id)" }

  private func channel(to id: NodeID?) throws(RPCError) -> RPCChannel {
    guard let id else { throw RPCError(.unavailable, "shard \(shard) has no leader") }
    guard let node = client.image.nodes[id] else { throw RPCError(.notFound, "node \(id) is not in the metadata log") }
    return connect(node)
  }

  private func withGroup<Value>(_ body: @LoopActor (GroupOperator) async throws -> Value) async throws -> Value {
    guard let group = ReplicationGroupClient(of: shard, in: client.image, tls: tls) else {
      throw RPCError(.notFound, "shard \(shard) has no replicas")
    }
    defer { group.close() }
    return try await body(GroupOperator(client: group, words: .shard(shard), timeoutSeconds: 60) { _ in })
  }
}

extension TabletChecksum {
  fileprivate var isDamaged: Bool { if case .damaged = self { true } else { false } }

  fileprivate var text: String {
    switch self {
    case .rows(let count, let crc32c): "\(count) row\(count == 1 ? "" : "s") with checksum \(String(crc32c, radix: 16))"
    case .damaged(let problem): "a damaged file (\(problem))"
    case .missing: "no file"
    }
  }
}
