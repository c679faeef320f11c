import ProtocolMetadata
import RPC

/// The methods of the service `kunlog.metadata.v1.Routes`.
package enum RouteMethods {
  private static let service = "kunlog.metadata.v1.Routes"
  package static let watch = RPCMethod<Kunlog_Metadata_V1_WatchRoutesRequest, Kunlog_Metadata_V1_RouteUpdate>(
    service: service, method: "Watch")
  package static let find = RPCMethod<Kunlog_Metadata_V1_FindPiecesRequest, Kunlog_Metadata_V1_FindPiecesResponse>(
    service: service, method: "Find")
}
