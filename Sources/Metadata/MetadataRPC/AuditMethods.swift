import ProtocolMetadata
import RPC

/// The methods of the service `kunlog.metadata.v1.Audit`.
package enum AuditMethods {
  package static let service = "kunlog.metadata.v1.Audit"
  /// Sealed: the image's parts travel as encoded bytes, and a client verifies them before it decodes them.
  package static let imageAt = RPCMethod<Kunlog_Metadata_V1_ImageAtRequest, Kunlog_Metadata_V1_SealedImageAtResponse>(
    service: service, method: "ImageAt")
  package static let chronicle = RPCMethod<Kunlog_Metadata_V1_ChronicleRequest, Kunlog_Metadata_V1_ChroniclePart>(
    service: service, method: "Chronicle")
  package static let search = RPCMethod<Kunlog_Metadata_V1_SearchRequest, Kunlog_Metadata_V1_SearchResponse>(
    service: service, method: "Search")
  package static let head = RPCMethod<Kunlog_Metadata_V1_HeadRequest, Kunlog_Metadata_V1_LogHead>(
    service: service, method: "Head")
  package static let proveRecord = RPCMethod<Kunlog_Metadata_V1_ProveRecordRequest, Kunlog_Metadata_V1_RecordProof>(
    service: service, method: "ProveRecord")
  package static let proveConsistency = RPCMethod<
    Kunlog_Metadata_V1_ProveConsistencyRequest, Kunlog_Metadata_V1_ConsistencyProof
  >(service: service, method: "ProveConsistency")
  package static let logStatus = RPCMethod<Kunlog_Metadata_V1_LogStatusRequest, Kunlog_Metadata_V1_LogStatusResponse>(
    service: service, method: "LogStatus")
  package static let verify = RPCMethod<Kunlog_Metadata_V1_VerifyRequest, Kunlog_Metadata_V1_VerifyResponse>(
    service: service, method: "Verify")
}
