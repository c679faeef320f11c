/// Everything that can happen to a node; the core has no other source of information.
package enum Input: Sendable {
  /// Time has passed; due at `nextDeadline` at the latest.
  case tick
  /// A message has arrived.
  case receive(Message)
  /// Append these commands; answered by `accepted` or `refused`. They are sent with the next `flush`.
  case propose([[UInt8]])
  /// Write and send what has accumulated: once per turn, while `needsFlush`.
  case flush
  /// All writes up to this sequence number are durable.
  case written(through: UInt64)
  /// The answer to `readEntries`: at least one entry.
  case entriesRead(for: NodeID, term: UInt64, [Entry])
  /// `sendSnapshot` has ended; `index` is that of the snapshot, nil if it failed.
  case snapshotSent(to: NodeID, term: UInt64, index: UInt64?)
  /// A complete snapshot from the term's leader has arrived and is durable.
  case snapshotReceived(SnapshotMetadata, from: NodeID, term: UInt64)
  /// A snapshot of this node's own state is durable; entries up to `through` may be dropped.
  case snapshotTaken(SnapshotMetadata, compactThrough: UInt64)
  /// Ask which entry a read must wait for; answered by `readReady` or `readRefused` with the same id.
  case readIndex(id: UInt64)
  /// Hand leadership to a voter; 0 chooses the most up-to-date one.
  case transferLeadership(to: NodeID)
  /// Change the members; answered by `accepted` or `refused`.
  case changeMembership([MembershipChange])
  /// The peer is reachable (again).
  case connected(NodeID)
  /// The connection to the peer broke.
  case disconnected(NodeID)
  /// The disk has become full, or has space again.
  case diskFull(Bool)
  /// Campaign now, if allowed.
  case campaign
  /// Somebody waits for the leader or depends on fresh news of it: end a rest.
  case wake
}

/// Why a node refuses a request.
package enum Refusal: Error, Sendable, Equatable {
  /// The node is not the leader; names the leader if known.
  case notLeader(NodeID?)
  /// Too much is pending; try again later.
  case overloaded
  /// The disk is full, and no other leader is known.
  case diskFull
  /// A leadership transfer is under way.
  case transferring
  /// An earlier membership change, or the leader's first entry, is not committed yet.
  case membershipChangePending
  /// The learner is too far behind to be promoted.
  case notCaughtUp(NodeID)
  /// The change is invalid.
  case membership(MembershipError)
}
