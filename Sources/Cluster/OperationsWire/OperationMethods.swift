import ProtocolOperations
import RPC

package typealias NodeDescription = Kunlog_Operations_V1_NodeDescription
package typealias MachineStatus = Kunlog_Operations_V1_MachineStatus
package typealias NodeActivity = Kunlog_Operations_V1_NodeActivity
package typealias NodeLoad = Kunlog_Operations_V1_NodeLoad
package typealias StatementRanking = Kunlog_Operations_V1_StatementRanking
package typealias NodeWorkload = Kunlog_Operations_V1_NodeWorkload
package typealias SessionLocks = Kunlog_Operations_V1_SessionLocks

/// The methods of the services in `kunlog.operations.v1`.
package enum OperationMethods {
  package static let describe = RPCMethod<Kunlog_Operations_V1_DescribeRequest, NodeDescription>(
    service: "kunlog.operations.v1.Node", method: "Describe")

  package static let podVolume = RPCMethod<Kunlog_Operations_V1_DescribeRequest, Kunlog_Operations_V1_PodVolume>(
    service: "kunlog.operations.v1.Pod", method: "Volume")

  private static let machine = "kunlog.operations.v1.Machine"
  package static let machineStatus = RPCMethod<Kunlog_Operations_V1_DescribeRequest, MachineStatus>(
    service: machine, method: "Status")
  package static let put = RPCMethod<Kunlog_Operations_V1_FilePart, MachineStatus>(service: machine, method: "Put")
  package static let restart = RPCMethod<Kunlog_Operations_V1_RestartRequest, MachineStatus>(
    service: machine, method: "Restart")

  package static let hiddenValues = RPCMethod<
    Kunlog_Operations_V1_HiddenValuesRequest, Kunlog_Operations_V1_HiddenValuesResponse
  >(service: "kunlog.operations.v1.Imports", method: "HiddenValues")

  private static let sessions = "kunlog.operations.v1.Sessions"
  package static let activity = RPCMethod<Kunlog_Operations_V1_ActivityRequest, NodeActivity>(
    service: sessions, method: "Activity")
  package static let workload = RPCMethod<Kunlog_Operations_V1_DescribeRequest, NodeWorkload>(
    service: sessions, method: "Workload")
  package static let stopSession = RPCMethod<Kunlog_Operations_V1_StopRequest, Kunlog_Operations_V1_Done>(
    service: sessions, method: "Stop")
  package static let deliver = RPCMethod<Kunlog_Operations_V1_PeerMessage, Kunlog_Operations_V1_PeerAnswer>(
    service: sessions, method: "Deliver")
  package static let notify = RPCMethod<Kunlog_Operations_V1_Notifications, Kunlog_Operations_V1_Done>(
    service: sessions, method: "Notify")
  package static let lockTables = RPCMethod<SessionLocks, Kunlog_Operations_V1_LockAnswer>(
    service: sessions, method: "LockTables")
  package static let admitImport = RPCMethod<Kunlog_Operations_V1_ImportAdmission, Kunlog_Operations_V1_ImportLogin>(
    service: sessions, method: "AdmitImport")
  package static let verifyIndex = RPCMethod<
    Kunlog_Operations_V1_VerifyIndexRequest, Kunlog_Operations_V1_IndexVerdict
  >(
    service: sessions, method: "VerifyIndex")
  package static let join = RPCMethod<Kunlog_Operations_V1_JoinRequest, Kunlog_Operations_V1_Done>(
    service: sessions, method: "Join")
}
