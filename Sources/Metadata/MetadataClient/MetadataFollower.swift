import Metadata
import ProtocolMetadata

/// The last reported state of the meta node from which a subscription comes.
package struct MetadataFollower: Sendable, Hashable {
  package var nodeID: NodeID
  /// The committed and applied indexes it knows, in the replicated log.
  package var commitIndex: UInt64
  package var appliedIndex: UInt64
  /// Its last record.
  package var recordIndex: UInt64
  /// nil: it knows none.
  package var leaderID: NodeID?
  /// Time since its last contact, when reported: with the leader; as leader, with a quorum. nil: none since its start.
  package var contactMilliseconds: UInt64?
  /// When the report arrived, on `Loop.now`'s clock.
  package var heardAt: UInt64

  init(_ wire: Kunlog_Metadata_V1_FollowerState, at time: UInt64) {
    nodeID = NodeID(rawValue: wire.nodeID)
    commitIndex = wire.commitIndex
    appliedIndex = wire.appliedIndex
    recordIndex = wire.recordIndex
    leaderID = wire.leaderNodeID == 0 ? nil : NodeID(rawValue: wire.leaderNodeID)
    contactMilliseconds = wire.hasContactMilliseconds ? wire.contactMilliseconds : nil
    heardAt = time
  }
}
