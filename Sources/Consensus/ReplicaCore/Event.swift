import Raft

extension ReplicaCore {
  /// What happens to a replica. Proposals, membership changes and transfers are methods, as they are answered at once.
  package enum Event: Sendable, Equatable {
    /// The replica starts; the first event, sent once.
    case started
    /// Time has passed; due at `nextDeadline` at the latest.
    case tick
    /// A turn of the shell's loop ends: write and send what accumulated. Due while `needsEndOfTurn`.
    case endOfTurn
    /// A message has arrived.
    case received(Message)
    /// The member is reachable (again).
    case connected(NodeID)
    /// A connection to or from the member broke.
    case disconnected(NodeID)
    /// All log writes up to this sequence number are durable.
    case written(through: UInt64)
    /// The answer to `Action.readEntries`; empty if the log no longer holds them.
    case entriesRead(for: NodeID, term: UInt64, [Entry])
    /// A request for a linearizable read; answered by `readReady` or `readFailed` with the token.
    case read(Token, deadlineMilliseconds: UInt64)
    /// The answer to `Action.apply`: the state contains entries up to `through`, which may be fewer than requested, or
    /// none if a snapshot that waits to be restored has replaced them in the log. `sizeBytes` is what was applied.
    case applied(through: UInt64, sizeBytes: Int)
    /// The answer to `Action.restoreSnapshot`: the snapshot is now the state.
    case snapshotRestored(SnapshotMetadata)
    /// A snapshot of this replica's own state is durable, or, if nil, none was taken. Ends what `takeSnapshot` or
    /// `beginSnapshot` started. To limit the log's size, entries up to `droppable` may be dropped.
    case snapshotTaken(SnapshotMetadata?, droppable: UInt64 = 0)
    /// The log may drop the entries up to the index, as far as its snapshot has them and nobody needs them.
    case trimLog(through: UInt64)
    /// The answer to `Action.sendSnapshot`: the index of the snapshot that the member now has, nil if that failed.
    case snapshotSent(to: NodeID, term: UInt64, index: UInt64?)
    /// A complete snapshot from the term's leader is durable.
    case snapshotReceived(SnapshotMetadata, from: NodeID, term: UInt64)
    /// The disk has become full, or has space again.
    case diskFull(Bool)
    /// See `Input.wake`.
    case wake
    /// The replica ends: all pending requests fail with `stopped`, and further events are ignored.
    case stopped
  }
}
