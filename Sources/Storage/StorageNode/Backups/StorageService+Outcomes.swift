import Metadata
import ProtocolStorage
import RPC
import Replica
import StorageWire

extension StorageService {
  /// An entry that ends a transaction is shorter than this.
  private static let finishBytes = 512

  /// What the shard knows of transactions over several shards, for `kunlog meta rebuild`.
  func outcomes(_ request: Kunlog_Storage_V1_OutcomesRequest) async throws -> Kunlog_Storage_V1_OutcomesResponse {
    try check(request.clusterID, request.shardID)
    do throws(ReplicaError) { try await replica.readIndex() } catch { throw RPCError(.unavailable, "\(error)") }
    var response = Kunlog_Storage_V1_OutcomesResponse()
    response.prepared = machine.state.prepared.values.sorted { $0.index < $1.index }.map(\.preparation).map {
      preparation in
      .with {
        ($0.globalTransaction, $0.participants) = (preparation.id.storageWire, preparation.participants.map(\.rawValue))
      }
    }
    (response.schemaIndex, response.knownIndex) = (machine.state.metadataIndex, clock.last.metadataIndex)
    let wanted = Set(request.wanted.map { GlobalTransactionID(wire: $0) })
    var next = replica.standing.firstIndex
    while !wanted.isEmpty, case let entries = try await replica.entries(from: next, limitBytes: 1 << 20),
      let last = entries.last
    {
      for entry in entries where entry.payload.count < Self.finishBytes {
        guard case .finish(let id, let outcome, _) = try ShardEntry(encoded: entry.payload).kind, wanted.contains(id)
        else { continue }
        if outcome == .commit {
          response.committed.append(id.storageWire)
        } else {
          response.aborted.append(id.storageWire)
        }
      }
      next = last.index + 1
    }
    return response
  }
}
