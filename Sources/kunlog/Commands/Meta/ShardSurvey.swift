import CommandSupport
import Coordination
import EventLoop
import FoundationEssentials
import Metadata
import MetadataClient
import MetadataLog
import MetadataWire
import ProtocolStorage
import RPC
import StorageWire

/// Asks the storage nodes what they know of the metadata, without any meta node.
@LoopActor
struct ShardSurvey {
  /// A node's `MetadataCopy`.
  struct Copy {
    var image: Image
    /// The last records that have led to it.
    var records: [MetadataBackup.SealedRecord]
    var source: MetadataEndpoint

    /// False if the part does not continue the image.
    fileprivate mutating func add(_ part: Kunlog_Storage_V1_MetadataPart) throws -> Bool {
      let summary = part.summary.isEmpty ? nil : try OutcomeSummary(decoding: Array(part.summary))
      guard summary?.continues(image) != false else { return false }
      for (index, term, body) in summary?.attachedRecords
        ?? part.records.map({ ($0.index, $0.term, Array($0.payload)) })
      {
        let record = try Record(body: body, index: index, term: term)
        guard record.continues(image) else { return false }
        image.apply(record)
        records.append(.init(record: record, body: body))
      }
      guard let summary else { return true }
      if image.index != summary.index { records = [] }
      image = summary.applied(to: image)
      return true
    }
  }

  /// Nodes may still be starting, or electing a leader.
  private static let patienceNanoseconds: UInt64 = 30_000_000_000
  private static let callMilliseconds = 600_000

  let clusterID: ClusterID
  let tls: TLSConfiguration

  /// The newest copy of these nodes and of the ones that it names; and the nodes that did not give theirs.
  func newestCopy(of first: [MetadataEndpoint]) async -> (copy: Copy?, silent: [String]) {
    var (waiting, asked, silent) = (first[...], Set(first), [String]())
    var newest: Copy?
    var decisions: [GlobalTransactionID: OpenTransaction] = [:]
    let deadline = Loop.now + Self.patienceNanoseconds
    while let endpoint = waiting.popFirst() {
      do {
        let copy = try await patiently(at: [endpoint], until: deadline) { try await self.copy(from: $0, endpoint) }
        for (id, decision) in copy.image.transactions.open { decisions[id] = decision }
        guard copy.image.index > newest?.image.index ?? 0 else { continue }
        newest = copy
        waiting += copy.image.endpoints(of: .storage).filter { asked.insert($0).inserted }
      } catch {
        silent.append("\(endpoint): \(error)")
      }
    }
    // A copy may lack the decisions of other shards. If one of these is resolved already, a manager resolves it again.
    for (id, decision) in decisions where decision.participants.allSatisfy({ newest?.image.shards[$0] != nil }) {
      newest?.image.transactions.open[id] = decision
    }
    return (newest, silent)
  }

  private func copy(from channel: RPCChannel, _ endpoint: MetadataEndpoint) async throws -> Copy {
    let reader = channel.serverStream(
      BackupMethods.readMetadata, .with { $0.clusterID = Data(clusterID.rawValue) },
      timeoutMilliseconds: Self.callMilliseconds / 10)
    var (decoder, later) = (ImageDecoder(), [Kunlog_Storage_V1_MetadataPart]())
    while let part = try await reader.next() {
      if part.image.isEmpty { later.append(part) } else { try decoder.add(Array(part.image)) }
    }
    guard let image = decoder.finished else { throw CommandFailure(description: "it has no copy of the metadata") }
    var copy = Copy(image: image, records: [], source: endpoint)
    for part in later where try !copy.add(part) { break }
    return copy
  }

  /// The transactions that the image does not decide, and what the shards have heard of the log. Every shard must have a leader.
  ///
  /// - Parameter leftOut: these are not asked.
  func transactions(_ image: Image, without leftOut: [ShardID]) async throws -> (
    lost: [LostDecision], knownIndex: UInt64, ahead: [ShardID]
  ) {
    var lost = Dictionary(uniqueKeysWithValues: image.transactions.definitions.keys.map { ($0, LostDecision($0)) })
    var (knownIndex, ahead) = (image.index, [ShardID]())
    let shards = image.shards.values.filter { !$0.replicas.isEmpty && !leftOut.contains($0.id) }.sorted {
      $0.id < $1.id
    }
    for shard in shards {
      let answer = try await outcomes(of: [], shard, image)
      knownIndex = max(knownIndex, answer.knownIndex)
      if answer.schemaIndex > image.index { ahead.append(shard.id) }
      for transaction in answer.prepared {
        let id = GlobalTransactionID(wire: transaction.globalTransaction)
        guard image.transactions.open[id] == nil, !image.transactions.isPast(id) else { continue }
        lost[id, default: LostDecision(id)].prepared.insert(shard.id)
        lost[id]?.participants = Set(transaction.participants.map { ShardID(rawValue: $0) })
      }
    }
    for shard in shards where !lost.isEmpty {
      let answer = try await outcomes(of: lost.keys.sorted(), shard, image)
      for id in answer.committed { lost[GlobalTransactionID(wire: id)]?.finished = .commit }
      for id in answer.aborted { lost[GlobalTransactionID(wire: id)]?.finished = .abort }
    }
    return (lost.values.sorted { $0.id < $1.id }, knownIndex, ahead)
  }

  private func outcomes(of ids: [GlobalTransactionID], _ shard: ShardDefinition, _ image: Image) async throws
    -> Kunlog_Storage_V1_OutcomesResponse
  {
    let request = Kunlog_Storage_V1_OutcomesRequest.with {
      ($0.clusterID, $0.shardID, $0.wanted) = (Data(clusterID.rawValue), shard.id.rawValue, ids.map(\.storageWire))
    }
    let replicas = shard.replicas.compactMap { image.nodes[$0] }.map { MetadataEndpoint(host: $0.host, port: $0.port) }
    do {
      return try await patiently(at: replicas, until: Loop.now + Self.patienceNanoseconds) {
        try await $0.unary(BackupMethods.readOutcomes, request, timeoutMilliseconds: Self.callMilliseconds)
      }
    } catch  where !shard.capabilities.hasRaftGroup {
      throw CommandFailure(
        description: "MySQL shard \(shard.id) does not answer (\(error)). Without meta nodes, it has a primary only if "
          + "that has kept running. To give up the MySQL shards and rebuild the rest, add --without-mysql-shards.")
    } catch {
      throw CommandFailure(
        description:
          "Shard \(shard.id) does not answer (\(error)). Start a majority of its replicas, and repeat the command.")
    }
  }

  /// Tries the nodes in turn while they are unavailable.
  private func patiently<Answer>(
    at nodes: [MetadataEndpoint], until deadline: UInt64, _ ask: @LoopActor (RPCChannel) async throws -> Answer
  ) async throws -> Answer {
    var turn = 0
    while true {
      let channel = RPCChannel(host: nodes[turn % nodes.count].host, port: nodes[turn % nodes.count].port, tls: tls)
      defer { channel.close() }
      turn += 1
      do { return try await ask(channel) } catch let error as RPCError
        where error.code == .unavailable && Loop.now < deadline
      {
        try await loopSleep(milliseconds: 100)
      }
    }
  }
}

extension Image {
  /// The addresses of the nodes with a role, by their ids.
  func endpoints(of role: NodeDefinition.Role) -> [MetadataEndpoint] {
    nodes.values.filter { $0.role == role }.sorted { $0.id < $1.id }.map {
      MetadataEndpoint(host: $0.host, port: $0.port)
    }
  }
}
