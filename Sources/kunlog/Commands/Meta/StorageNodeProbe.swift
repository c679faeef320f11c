import EventLoop
import Metadata
import MetadataService
import OperationsWire
import ProtocolStorage
import RPC
import StorageWire

/// Asks storage nodes for their status, on behalf of a meta node.
@LoopActor
final class StorageNodeProbe: StorageProbe {
  private let channels: NodeChannels

  init(tls: TLSConfiguration?) { channels = NodeChannels(tls: tls) }

  func leader(among nodes: [NodeDefinition]) async -> NodeID? {
    let request = Kunlog_Storage_V1_StatusRequest.with { $0.onlySpace = true }
    let answers = await channels.ask(nodes, StorageMethods.status, request, timeoutMilliseconds: RoundTrip.extend(500))
    return answers.first { $0.answer.role == "leader" }?.node.id
  }

  func archivedIndex(in image: Image) async -> UInt64? {
    let nodes = image.nodes.values.filter { $0.role == .storage }
    let answers = await channels.ask(nodes, StorageMethods.status, .init())
    return answers.map(\.answer.heldMetadataIndex).filter { $0 > 0 }.min()
  }
}
