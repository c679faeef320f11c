import CatalogAccess
import EventLoop
import Metadata
import OperationsWire
import ProtocolOperations
import ProtocolStorage
import SQLTypes
import TableLocking

/// The parts of a loop that deal with the other loops of the cluster.
@LoopActor
package final class LoopServices {
  package let metadata: any MetadataAccess
  let sequences: SequenceCache
  package let nodeID: NodeID
  /// The start of this process.
  let incarnation: UInt64
  /// Microseconds since 1970-01-01 UTC.
  package let clock: @LoopActor () -> Int64
  let sessions: any LoopSessions
  package private(set) lazy var tableLocks = NodeTableLocks(self)
  package private(set) lazy var membership = LoopMembership(self)
  package private(set) lazy var peers = ComputePeers(self)
  package private(set) lazy var olderPeers = PeersBeforeEpochs(self)
  package private(set) lazy var fences = Fences(self)
  package private(set) lazy var notifications = NodeNotifications(self)

  package init(
    metadata: any MetadataAccess, sequences: SequenceCache, nodeID: NodeID, incarnation: UInt64,
    clock: @escaping @LoopActor () -> Int64,
    sessions: any LoopSessions
  ) {
    (self.metadata, self.nodeID, self.incarnation) = (metadata, nodeID, incarnation)
    (self.sequences, self.clock, self.sessions) = (sequences, clock, sessions)
  }

  /// Returns when no other loop can hand out this value of the sequence, or a lower one.
  package func announce(_ value: Int64, of sequence: ObjectID) async throws(SQLError) {
    let message = Kunlog_Operations_V1_ExplicitValue.with { ($0.sequenceID, $0.value) = (sequence.rawValue, value) }
    guard await peers.broadcast(from: membership.number, { _ in .explicitValue(message) }) != nil else {
      throw fences.unconfirmed
    }
    sequences.noteAnnounced(value, sequence)
  }
}

/// What `LoopServices` tells the loop's sessions, and asks of them.
@LoopActor
package protocol LoopSessions {
  /// The loop has found itself fenced.
  func epochEnded()
  /// The loop is about to serve in a new epoch.
  func epochBegins()
  /// The loop reaches neither the metadata log nor a shard.
  func cutOff(_ refusal: SQLError)

  func deliver(_ notifications: Kunlog_Operations_V1_Notifications)
  /// Ends the sessions that listen to a channel of which a notification may have been lost.
  func endListeners(where isLost: (_ database: ObjectID, _ channel: ExactText) -> Bool)

  /// Whether the session runs a statement or has a transaction.
  func isBusy(_ session: SessionReference) -> Bool
  /// Who waits for whom in the whole cluster, and the activity of all loops that shows it.
  func waits() async -> (waits: [TableLockWait<SessionReference>], nodes: [NodeActivity])

  var holdAdvisoryLocks: Bool { get }
  var advisoryHolders: [Kunlog_Storage_V1_AdvisoryHolder] { get }
}
