import EventLoop
import Raft

/// Carries a replica's messages and snapshots to the other members of its group.
///
/// Messages to one member arrive in order or not at all. A transport drops what it cannot hold; it must not grow
/// without bound. It reports broken connections, which consensus uses as a hint.
@LoopActor
package protocol RaftTransport: AnyObject {
  /// Starts to deliver messages to the receiver.
  func start(_ receiver: any RaftReceiver) throws
  /// Sets the members and their addresses; called again at each change.
  func setMembers(_ members: [Member])
  /// Sends a message soon; in order per receiver.
  func send(_ message: Message)
  /// Sends a snapshot file; `then` reports whether the member has stored it durably.
  func sendSnapshot(
    _ offer: SnapshotOffer, from path: String, to member: NodeID, then: @escaping @LoopActor (Bool) -> Void)
  /// Ignores members for which the predicate holds: they were permanently removed, and may not know it.
  func refuse(_ isRefused: @escaping @LoopActor (UInt64) -> Bool)
  /// Whether messages to the member are being sent.
  func isConnected(to member: NodeID) -> Bool
  /// Closes all connections.
  func stop() async
}

extension RaftTransport {
  /// By default nobody is refused.
  package func refuse(_ isRefused: @escaping @LoopActor (UInt64) -> Bool) {}

  /// A transport without connections always sends.
  package func isConnected(to member: NodeID) -> Bool { true }
}

/// Receives what a transport delivers.
@LoopActor
package protocol RaftReceiver: AnyObject {
  /// The id of the disk that holds this member's promises.
  var disk: UInt64 { get }
  /// A message has arrived.
  func receive(_ message: Message)
  /// The member is reachable (again).
  func connected(to member: NodeID)
  /// A connection to or from the member broke.
  func disconnected(from member: NodeID)
  /// A snapshot is coming. Returns how many of its bytes are already stored.
  func beginSnapshot(_ offer: SnapshotOffer) async throws -> Int
  /// The next bytes of the snapshot.
  func receiveSnapshot(_ offer: SnapshotOffer, _ bytes: [UInt8], at offset: Int) async throws
  /// All bytes have arrived. Returns once they are verified and durable.
  func finishSnapshot(_ offer: SnapshotOffer) async throws
}

/// The description of a snapshot that a leader sends.
package struct SnapshotOffer: Sendable, Equatable {
  /// The leader's id.
  package var from: NodeID
  /// Its term.
  package var term: UInt64
  /// What the snapshot contains.
  package var metadata: SnapshotMetadata
  /// The file's length.
  package var sizeBytes: Int
  /// CRC-32C of the file.
  package var checksum: UInt32

  /// Makes an offer.
  package init(from: NodeID, term: UInt64, metadata: SnapshotMetadata, sizeBytes: Int, checksum: UInt32) {
    self.from = from
    self.term = term
    self.metadata = metadata
    self.sizeBytes = sizeBytes
    self.checksum = checksum
  }
}
