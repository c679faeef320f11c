import Metadata
import MetadataRPC
import MetadataWire
import ProtocolMetadata
import RPC

extension MetadataClient {
  /// What the followed meta node has kept of the records that its archive has dropped, in order.
  package func chronicle() async throws -> [Record] {
    guard let endpoint = followed ?? configuration.endpoints.first else { return [] }
    let channel = RPCChannel(host: endpoint.host, port: endpoint.port, tls: configuration.tls)
    defer { channel.close() }
    let reader = channel.serverStream(
      AuditMethods.chronicle, .with { $0.clusterID = .init(image.clusterID?.rawValue ?? []) })
    var records: [Record] = []
    do {
      while let part = try await reader.next() {
        for sealed in part.records where sealed.index > records.last?.index ?? 0 {
          guard let record = try? sealed.opened() else {
            throw RPCError(
              .dataLoss, "record \(sealed.index) in the chronicle of \(endpoint) is damaged: ask another meta node")
          }
          records.append(record)
        }
      }
    } catch let error as RPCError where error.code == .unimplemented {
      // An older version keeps none.
    }
    return records
  }
}
