import EventLoop
import LoopPeers
import Metadata
import OperationsWire
import ProtocolOperations
import ProtocolStorage
import SQLTypes
import SessionCore
import TableLocking

/// The sessions of this loop, as fencing, table locks and notifications see them.
@LoopActor
final class OpenSessions: LoopSessions {
  /// Set once the loop's services exist.
  var activity: ClusterActivity?
  private var all: [SessionState] { activity?.sessions.values.map(\.state) ?? [] }

  func epochEnded() { for session in all { session.epochEnded() } }

  func epochBegins() {
    for session in all {
      if session.hasStaleLogin { session.terminate(because: "it logged in while its compute node was fenced") }
      // The manager drops the temporary tables of a node that it has marked as failed.
      guard let schema = session.temporary.schemaID, session.services.metadata.image.schemas[schema] == nil else {
        continue
      }
      session.terminate(because: "its compute node was marked as failed")
    }
  }

  func cutOff(_ refusal: SQLError) {
    for session in all {
      session.scope?.cancellation.stopWithCallers(refusal)
      if !session.channels.isEmpty { session.terminate(because: "its compute node is cut off") }
    }
  }

  func deliver(_ notifications: Kunlog_Operations_V1_Notifications) {
    for session in all { session.receive(notifications) }
  }

  func endListeners(where isLost: (ObjectID, ExactText) -> Bool) {
    for session in all where session.channels.contains(where: { isLost(session.databaseID, $0) }) {
      session.terminate(because: "a notification may have been lost")
    }
  }

  func isBusy(_ reference: SessionReference) -> Bool {
    activity?.sessions[reference].map { $0.state.scope != nil || $0.transaction != nil } ?? false
  }

  func waits() async -> (waits: [TableLockWait<SessionReference>], nodes: [NodeActivity]) {
    guard let activity else { return ([], []) }
    let nodes = await activity.all(for: nil).map(\.activity)
    return (await activity.waits(nodes), nodes)
  }

  var holdAdvisoryLocks: Bool { activity?.services.advisoryLocks.areHeld == true }
  var advisoryHolders: [Kunlog_Storage_V1_AdvisoryHolder] { activity?.services.advisoryLocks.report() ?? [] }
}
