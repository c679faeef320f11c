import ProtocolStorage
import RPC

/// The methods of the service `kunlog.storage.v1.Storage`.
package enum StorageMethods {
  package static let service = "kunlog.storage.v1.Storage"
  package static let execute = RPCMethod<Kunlog_Storage_V1_ExecuteRequest, Kunlog_Storage_V1_ExecuteResponse>(
    service: service, method: "Execute")
  package static let executeSeries = RPCMethod<Kunlog_Storage_V1_SeriesRequest, Kunlog_Storage_V1_ExecuteResponse>(
    service: service, method: "ExecuteSeries")
  /// Most plans that a call of `ExecuteSeries` keeps.
  package static let seriesPlans = 64
  /// The most fragments of such a plan.
  package static let seriesFragments = 16
  package static let commit = RPCMethod<Kunlog_Storage_V1_CommitRequest, Kunlog_Storage_V1_CommitResponse>(
    service: service, method: "Commit")
  package static let resolve = RPCMethod<Kunlog_Storage_V1_CommitRequest, Kunlog_Storage_V1_CommitResponse>(
    service: service, method: "Resolve")
  package static let fence = RPCMethod<Kunlog_Storage_V1_FenceRequest, Kunlog_Storage_V1_FenceResponse>(
    service: service, method: "Fence")
  package static let advisoryLocks = RPCMethod<
    Kunlog_Storage_V1_AdvisoryLocksRequest, Kunlog_Storage_V1_AdvisoryLocksResponse
  >(
    service: service, method: "AdvisoryLocks")
  package static let prepare = RPCMethod<Kunlog_Storage_V1_PrepareRequest, Kunlog_Storage_V1_PrepareResponse>(
    service: service, method: "Prepare")
  package static let finish = RPCMethod<Kunlog_Storage_V1_FinishRequest, Kunlog_Storage_V1_FinishResponse>(
    service: service, method: "Finish")
  private static let changes = "kunlog.storage.v1.Changes"
  package static let touched = RPCMethod<Kunlog_Storage_V1_TouchedRequest, Kunlog_Storage_V1_TouchedResponse>(
    service: changes, method: "Touched")
  package static let beginStream = RPCMethod<Kunlog_Storage_V1_StreamRequest, Kunlog_Storage_V1_StreamPlace>(
    service: changes, method: "Begin")
  package static let closeStream = RPCMethod<Kunlog_Storage_V1_StreamRequest, Kunlog_Storage_V1_StreamPlace>(
    service: changes, method: "Close")
  package static let readStream = RPCMethod<Kunlog_Storage_V1_StreamRequest, Kunlog_Storage_V1_StreamResponse>(
    service: changes, method: "Read")
  package static let confirm = RPCMethod<Kunlog_Storage_V1_CommitRequest, Kunlog_Storage_V1_CommitResponse>(
    service: service, method: "Confirm")
  package static let vacuum = RPCMethod<Kunlog_Storage_V1_VacuumRequest, Kunlog_Storage_V1_VacuumResponse>(
    service: service, method: "Vacuum")
  package static let hold = RPCMethod<Kunlog_Storage_V1_HoldRequest, Kunlog_Storage_V1_HoldResponse>(
    service: service, method: "Hold")
  package static let transactions = RPCMethod<
    Kunlog_Storage_V1_TransactionsRequest, Kunlog_Storage_V1_TransactionsResponse
  >(
    service: service, method: "Transactions")
  package static let rollback = RPCMethod<Kunlog_Storage_V1_RollbackRequest, Kunlog_Storage_V1_RollbackResponse>(
    service: service, method: "Rollback")
  package static let keepAlive = RPCMethod<Kunlog_Storage_V1_KeepAliveRequest, Kunlog_Storage_V1_KeepAliveResponse>(
    service: service, method: "KeepAlive")
  package static let status = RPCMethod<Kunlog_Storage_V1_StatusRequest, Kunlog_Storage_V1_StatusResponse>(
    service: service, method: "Status")
}

extension RPCOptions {
  /// For connections that carry rows. A message can hold an update of the largest row, with its old and new values.
  package static let forRows = {
    var options = RPCOptions()
    options.maximumMessageBytes = 544 << 20
    options.maximumBufferedBytes += 2 * options.maximumMessageBytes
    return options
  }()
}

extension RPCError {
  package var isForMessageSize: Bool { code == .resourceExhausted && message.hasPrefix("message of ") }
}
