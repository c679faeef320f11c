import ProtocolStorage
import RPC

/// The methods of the service `kunlog.storage.v1.Backups`.
package enum BackupMethods {
  private static let service = "kunlog.storage.v1.Backups"
  package typealias Request = Kunlog_Storage_V1_BackupRequest

  /// The `after` of a backup that needs no more of the log.
  package static let released = UInt64.max - 1

  package static let keep = RPCMethod<Request, Kunlog_Storage_V1_KeepResponse>(service: service, method: "Keep")
  package static let readSnapshot = RPCMethod<Request, Kunlog_Storage_V1_SnapshotBytes>(
    service: service, method: "ReadSnapshot")
  package static let readLog = RPCMethod<Request, Kunlog_Storage_V1_LogEntries>(service: service, method: "ReadLog")
  package static let readMetadata = RPCMethod<Request, Kunlog_Storage_V1_MetadataPart>(
    service: service, method: "ReadMetadata")
  package static let readOutcomes = RPCMethod<Kunlog_Storage_V1_OutcomesRequest, Kunlog_Storage_V1_OutcomesResponse>(
    service: service, method: "ReadOutcomes")
}
