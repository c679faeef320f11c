import Coordination
import EventLoop
import Metadata
import StorageModel

/// Fragments to run on one shard within one transaction. Its call notes each try in it.
@LoopActor
package final class ShardRequest {
  /// What a shard needs for the first phase of a commit.
  package struct Preparation: Sendable, Equatable {
    var id: GlobalTransactionID
    var participants: [ShardID]
    package var timeMicroseconds: Int64

    package init(_ id: GlobalTransactionID, participants: [ShardID], atMicroseconds time: Int64) {
      (self.id, self.participants, timeMicroseconds) = (id, participants, time)
    }
  }

  package var shardID: ShardID
  /// The metadata index at which the fragments were planned. The shard first catches up to it.
  package var metadataIndex: UInt64
  /// Empty for a read outside of any transaction.
  package var transactionID: [UInt8]
  /// Whether the transaction has already run on this shard. If so, a leader that does not know it has lost it. If not,
  /// the request can be repeated with any leader.
  package var isContinuation: Bool
  package var fragments: [ShardFragment]
  /// Those of the first fragment, if all runs of a prepared statement share `fragments`.
  package var parameters: [UInt8]?
  /// Whether any fragment has a `label`.
  package var hasLabels = false
  /// Whether to commit after the last fragment.
  package var commits: Bool
  /// Set with `commits`.
  package var sender: SessionEpoch?
  /// See `ExecuteRequest`.
  package var slot: UInt32 = 0
  package var sequence: UInt64 = 0
  /// Set to prepare after the last fragment.
  package var preparation: Preparation?
  package var isReadOnly: Bool
  package var isRepeatableRead: Bool
  /// Set only with `isRepeatableRead`.
  package var isSerializable = false
  package var session: ShardSession
  /// 0 for no limit.
  package var lockTimeoutMilliseconds: Int
  /// Whether its waits end with 40P01 before another transaction loses a deadlock.
  package var givesWay = false
  /// Open savepoints, outermost first. The last is the innermost.
  package var savepoints: [UInt32] = []
  /// Savepoint to roll back to before the fragments run; 0 for none.
  package var rollbackToSavepoint: UInt32 = 0
  /// The place in `savepoints`, from 1, of the one whose later changes a read does not see; 0 for none.
  package var beforeSavepoint: UInt32 = 0
  /// The fragments see the commits up to it; nil: those that the shard has when they run.
  package var readAt: Timestamp?
  /// Set if any replica may read at `readAt`.
  package var replicaPoint: ReplicaPoint?
  /// The shard's clock was not asked for `readAt`.
  package var isUnasked = false
  /// The term of the leader that was asked, if known.
  package var askedTerm: UInt64?
  /// So far the transaction has only read a snapshot on the shard, so a new leader can go on with it.
  package var isResumable = false
  /// The fragments see all commits. `readAt` still applies to writes and locks.
  package var readsNewest = false
  /// Set in a request that only asks for the shard's clock.
  package var clockQuestion: ClockQuestion?
  /// Later commits get later timestamps. `ShardAccess` sets it with `commits`. A `clockQuestion` with it needs a purpose.
  package var clock: Timestamp?
  package init(
    shardID: ShardID, metadataIndex: UInt64, transactionID: [UInt8] = [], isContinuation: Bool = false,
    fragments: [ShardFragment], commits: Bool = false, isReadOnly: Bool = false, isRepeatableRead: Bool = false,
    session: ShardSession, lockTimeoutMilliseconds: Int = 0
  ) {
    self.shardID = shardID
    self.metadataIndex = metadataIndex
    self.transactionID = transactionID
    self.isContinuation = isContinuation
    self.fragments = fragments
    self.commits = commits
    self.isReadOnly = isReadOnly
    self.isRepeatableRead = isRepeatableRead
    self.session = session
    self.lockTimeoutMilliseconds = lockTimeoutMilliseconds
  }

  /// Makes a read leave out the transaction's changes since an open savepoint.
  package func hideChanges(since savepoint: UInt32) {
    let place = savepoints.firstIndex { $0 >= savepoint } ?? savepoints.count
    if !savepoints.contains(savepoint) { savepoints.insert(savepoint, at: place) }
    beforeSavepoint = UInt32(place + 1)
  }
}
