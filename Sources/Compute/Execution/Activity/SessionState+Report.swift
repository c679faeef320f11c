import FoundationEssentials
import Logging
import OperationsWire
import PlanAdmission
import ProtocolOperations
import SQLTypes
import SessionCore
import Settings

extension SessionState {
  /// The session as others see it.
  var report: NodeActivity.Session {
    .with {
      ($0.pid, $0.client, $0.user, $0.database) = (
        client?.processID ?? 0, client?.peerAddress ?? "", login.name, database
      )
      ($0.application, $0.query) = (
        settings.known("application_name"), activity.command.map { $0.shown($0.text) } ?? ""
      )
      $0.state =
        scope != nil
        ? "active"
        : transaction.map { $0.hasFailed ? "idle in transaction (aborted)" : "idle in transaction" } ?? "idle"
      ($0.sessionStart, $0.stateChange) = (activity.start, max(activity.start, activity.changed))
      if activity.command != nil { $0.queryStart = statementMicroseconds + postgresEpochMicroseconds }
      if let transaction { $0.transactionStart = transaction.startMicroseconds + postgresEpochMicroseconds }
      ($0.name, $0.heldLocks) = (
        reference.message, tableLocks.held.filter { $0.relation < MirrorKeys.firstName }.messages
      )
      if let wait = tableLocks.wait {
        ($0.wantedLocks, $0.waitStart) = (wait.request.locks.messages, wait.startMicroseconds)
      }
      $0.isEncrypted = client?.isEncrypted == true
      $0.awaitsDefinitions = activity.awaitsDefinitions
      $0.schema = dialect.chosenSchema ?? ""
      $0.transactions = [transaction?.id, activity.lastName, usedAdvisoryLocks?.prefix].compactMap {
        $0.map { Data($0) }
      }
    }
  }
}
