import EventLoop
import FoundationEssentials
import Metadata
import MetadataClient
import OperationsWire
import ProtocolStorage
import RPC
import SQLTypes
import StorageWire

/// The calls of the service `Changes`, at whichever replica leads a shard.
@LoopActor
final class ShardStreams {
  /// How long a call waits for a shard without a leader.
  private static let patienceNanoseconds: UInt64 = 15_000_000_000

  let client: MetadataClient
  let channels: NodeChannels
  /// The node that has answered last.
  var leaders: [ShardID: NodeID] = [:]

  init(client: MetadataClient, tls: TLSConfiguration?) {
    (self.client, channels) = (client, NodeChannels(tls: tls, options: .forRows))
  }

  func request(to shard: ShardID) -> Kunlog_Storage_V1_StreamRequest {
    .with { ($0.clusterID, $0.shardID) = (Data(client.image.clusterID?.rawValue ?? []), shard.rawValue) }
  }

  /// The last known leader first.
  func replicas(of shard: ShardID) -> [NodeDefinition] {
    let nodes = (client.image.shards[shard]?.replicas ?? []).compactMap { client.image.nodes[$0] }
    return nodes.filter { $0.id == leaders[shard] } + nodes.filter { $0.id != leaders[shard] }
  }

  /// Where a new slot begins in the shard's log. Waits for transactions that are older than the slot.
  func begin(_ shard: ShardID, metadataIndex: UInt64) async throws(SQLError) -> StreamPosition.Place {
    var request = request(to: shard)
    request.metadataIndex = metadataIndex
    return StreamPosition.Place(
      wire: try await ask(shard, StorageMethods.beginStream, request, timeoutMilliseconds: 600_000))
  }

  /// Returns once the shard's log says that later commits come after the timestamp.
  func close(_ shard: ShardID, at timestamp: Timestamp) async throws(SQLError) {
    var request = request(to: shard)
    request.timestamp = timestamp.wire
    _ = try await ask(shard, StorageMethods.closeStream, request, timeoutMilliseconds: 2000)
  }

  private func ask(
    _ shard: ShardID, _ method: RPCMethod<Kunlog_Storage_V1_StreamRequest, Kunlog_Storage_V1_StreamPlace>,
    _ request: Kunlog_Storage_V1_StreamRequest, timeoutMilliseconds: Int
  ) async throws(SQLError) -> Kunlog_Storage_V1_StreamPlace {
    let deadline = Loop.now + Self.patienceNanoseconds
    var reason = "it has no replicas"
    while Loop.now < deadline, !Task.isCancelled {
      for node in replicas(of: shard) {
        do throws(RPCError) {
          let answer = try await channels[node].unary(method, request, timeoutMilliseconds: timeoutMilliseconds)
          leaders[shard] = node.id
          return answer
        } catch {
          reason = "\(node.name): \(error.message)"
        }
      }
      try? await loopSleep(milliseconds: 20)
    }
    throw SQLError(.connectionFailure, "shard \(shard) has no leader that answers", detail: reason)
  }
}
