import ClusterTransactions
import Coordination
import EventLoop
import KeyConstraints
import LoopPeers
import Metadata
import SQLPlanner
import SQLRoutines
import SQLTypes
import Settings
import ShardClient
import StorageModel
import TransactionModel

/// A transaction of a session: a block (BEGIN … COMMIT), or an implicit one around one or more statements. Its `machine` makes the
/// decisions; the rest is what the transaction holds on this node.
@LoopActor
package final class SessionTransaction {
  /// The session's state to which ROLLBACK TO returns.
  package struct Saved {
    package var settings: SessionSettings
    package var references: DeferredReferences
    package var pending: PendingWork
    package var hasDefined: Bool
    /// Later definitions are undone.
    package var metadataIndex: UInt64
    /// The mark of the session's table locks.
    package var tableLocks: Int
  }

  /// For `MeasuredStatement.firstWritten`.
  package var firstWritten: ObjectID?
  package var machine: TransactionMachine {
    didSet { while saved.count > machine.savepoints.count { saved.removeLast() } }
  }
  /// One for each open savepoint.
  package private(set) var saved: [Saved] = []
  /// The globally unique ID by which shards know the transaction.
  package private(set) var id: [UInt8]
  /// The result of now(): microseconds since 2000-01-01 UTC.
  package let startMicroseconds: Int64
  /// The result of txid_current().
  package let number: Int64
  /// What foreign keys have to check before its end.
  package var references = DeferredReferences.empty
  package var pending = PendingWork()
  package internal(set) var watches = WatchedWrites.Watches()
  /// Whether its commit would make nothing take effect.
  package var isUnused: Bool { !machine.hasRun && pending.isSilent }
  /// Set once other loops expect its notifications.
  package var announcement: NodeNotifications.Announcement?
  /// Set if the short path has sent its commit, and has not had the usual answer.
  package var commitRequest: ShardReader?
  /// Set by a definition that shares a pipeline with other statements. Until Sync they then run as in a block.
  package var definesInPipeline = false
  /// Whether DROP ROLE has committed earlier statements that the client expects to be part of it.
  package var followsEarlyCommit = false
  /// Under REPEATABLE READ, what all its statements see. Under READ COMMITTED, set while a statement locks the rows
  /// that it has read.
  package var snapshot: ClusterSnapshot? { didSet { machine.hasSnapshot = snapshot != nil } }
  /// Set if a REPEATABLE READ transaction has begun with DDL. `start` becomes `snapshot` when a statement first needs one. The DDL
  /// itself has checked the rows of `checked`, which includes the writers that it has waited for.
  package var leadingSnapshots: (start: ClusterSnapshot, checked: ClusterSnapshot?)?
  /// Set while its queries go to followers. They read `snapshot`, and join no shard.
  package var replicaReading: ReplicaReading?
  /// The statement that took that snapshot, by its number.
  package var replicaStatement = 0
  /// With `writesNewest`: what its plain queries see.
  package var querySnapshot: SharedSnapshot {
    let shared = usedQuerySnapshot ?? SharedSnapshot()
    usedQuerySnapshot = shared
    return shared
  }
  private var usedQuerySnapshot: SharedSnapshot?
  package var writtenPieces = WrittenPieces()
  package var hasQuerySnapshot: Bool { usedQuerySnapshot?.snapshot != nil }
  package var hasAnySnapshot: Bool { snapshot != nil || hasQuerySnapshot }
  /// Whether it takes the locks of `QueryPlan.readLocks`.
  package var mayLockReads: Bool { !isRepeatableRead && !readsNewest }
  package var mayLockGaps: Bool { writesNewest && !readsNewest }
  /// For a plain UPDATE or DELETE. If that is the whole transaction, nothing later relies on the rows that it did not find.
  package var locksGaps: Bool { mayLockGaps && machine.state != .single }
  /// Those of pg_export_snapshot(), which shards keep until it ends.
  package var exportedSnapshots: [ClusterSnapshot] = []
  /// Set while foreign keys are checked, which must see all commits.
  package private(set) var readsNewest = false
  /// Tables that it has named in LOCK TABLE, as pg_dump does. Their shards keep them as of its snapshot, however much is
  /// written meanwhile.
  package var announcedTables: Set<ObjectID> = []
  /// Route epochs of the tablets that it has written and, under REPEATABLE READ, read.
  private var epochs: [TabletID: UInt64] = [:]
  /// The last number that a `ChangeLabel` has got.
  private var lastChangeNumber: UInt64 = 0
  /// Number of statements so far.
  package var statements = 0
  /// Whether it has run definitions (DDL) that took effect at once, so that a rollback does not undo them.
  package var hasDefined = false
  /// Whether it has created a table with a `PlaceholderColumn`.
  package var hasPlaceholders = false
  /// How many records of definitions it has made.
  package var definitionCount = 0
  /// Tablets that it has locked because it defines their tables anew.
  package var lockedTablets: Set<TabletID> = []
  /// Tablets for which shards may have been given a definition that only the transaction sees.
  package private(set) var redefinedTablets: Set<TabletID> = []
  /// Whether tablets have definitions that only the transaction sees. Then it must read them itself.
  package var altersTables = false
  /// Definitions that take effect with the commit.
  package var definitions: BlockDefinitions?
  /// Ends when the log has dropped the definitions of a failed block.
  package var abandoning: Task<Void, Never>?

  package init(id: [UInt8], _ modes: TransactionModes, startMicroseconds: Int64, number: Int64) {
    (self.id, machine) = (id, TransactionMachine(modes))
    (self.startMicroseconds, self.number) = (startMicroseconds, number)
  }

  package var isBlock: Bool { machine.state.isBlock }
  package var hasFailed: Bool { machine.state == .failed }
  package var isReadOnly: Bool { machine.modes.isReadOnly }
  /// PostgreSQL's REPEATABLE READ, or SERIALIZABLE.
  package var isRepeatableRead: Bool { machine.modes.isolation.hasOneSnapshot }
  package var isSerializable: Bool { machine.modes.isolation == .serializable }
  package var writesNewest: Bool { machine.modes.isolation == .innoDBRepeatableRead }
  package var shards: TransactionShards { machine.shards }
  package var savepoints: [Savepoint] { machine.savepoints }

  /// See `TransactionMachine`. Another target would copy the machine to change it, and every statement does this.
  package func beginStatement(isLast: Bool) -> Bool {
    statements += 1
    return machine.beginStatement(isLast: isLast)
  }

  /// See `TransactionMachine`, and the note at `beginStatement`.
  package func beginBlock() { machine.beginBlock() }

  /// See `TransactionMachine`, and the note at `beginStatement`.
  package func send(_ use: TransactionShards.Use, to shard: ShardID, locksRows: Bool) {
    machine.send(use, to: shard, locksRows: locksRows)
  }

  /// See `TransactionMachine`, and the note at `beginStatement`.
  package func end(with commit: TransactionShards.Commit) -> [ShardID] { machine.end(with: commit) }

  /// Runs the body with this value of `readsNewest`.
  package func reading<Value, Failure>(newest: Bool, _ body: () async throws(Failure) -> Value) async throws(Failure)
    -> Value
  {
    let former = exchange(&readsNewest, with: newest)
    defer { readsNewest = former }
    return try await body()
  }

  /// The snapshot that its plain queries share under InnoDB's REPEATABLE READ.
  package var snapshotOfQueries: SharedSnapshot? { writesNewest && isBlock ? querySnapshot : nil }

  /// Whether shards have yet to make its views of `announcedTables`.
  package var hasTablesToKeep: Bool {
    !announcedTables.isEmpty && snapshot != nil && isRepeatableRead && replicaReading == nil
  }

  /// Takes consecutive numbers for `ChangeLabel`s, and returns the first.
  package func takeChangeNumbers(_ count: Int) -> UInt64 {
    defer { lastChangeNumber += UInt64(count) }
    return lastChangeNumber + 1
  }

  /// Makes a request part of the transaction.
  package func address(_ request: ShardRequest, _ header: TransactionMachine.Header, featureLevel: UInt32) {
    (request.transactionID, request.isContinuation, request.isResumable) = (
      id, header.isContinuation, header.isResumable
    )
    if let innermost = header.savepoint {
      request.savepoints =
        featureLevel >= FeatureLevel.innermostSavepoints
        ? [innermost] : savepoints.map(\.number).filter { $0 <= innermost }
    }
    request.rollbackToSavepoint = header.rollbackTo ?? 0
    (request.isRepeatableRead, request.isSerializable) = (isRepeatableRead, isSerializable)
  }

  /// Notes that the shard has refused a request because of a stale route.
  package func refused(_ request: ShardRequest) {
    if request.transactionID == id { machine.refused(by: request.shardID, wasContinuation: request.isContinuation) }
  }

  /// Whether a read of the shard must be part of the transaction.
  package func mustJoin(_ shard: ShardID) -> Bool {
    guard replicaReading == nil else { return false }
    return machine.mustJoin(shard) || altersTables
  }

  /// The snapshot by whose routes it reads tablets; nil: they must be read where they are. Under SERIALIZABLE, only a transaction that
  /// cannot write does without the check of their present rows.
  package var routingSnapshot: ClusterSnapshot? {
    guard replicaReading != nil || isRepeatableRead && !readsNewest && (!isSerializable || machine.cannotWrite) else {
      return nil
    }
    return snapshot
  }

  /// See `CopyChoice.automaticUpTo`. Copies lack the transaction's definitions, and may be gone before SERIALIZABLE checks its reads.
  package var automaticCopiesUpTo: UInt64 {
    guard !isSerializable, replicaReading == nil, definitions == nil else { return 0 }
    return snapshot?.timestamp.metadataIndex ?? .max
  }

  /// Says in a request what it is to see. Throws if it names a tablet's new shard, which cannot go back to the snapshot.
  ///
  /// - Parameters:
  ///   - snapshot: that of a query, unless the transaction has one.
  ///   - isShared: another try of the query would get the same.
  package func setSnapshot(
    of request: ShardRequest, _ snapshot: ClusterSnapshot? = nil, isShared: Bool = false
  ) throws(AttemptFailure) {
    request.readsNewest = readsNewest || request.fragments.contains(where: \.locksGaps)
    guard let snapshot = self.snapshot ?? snapshot else { return }
    guard !snapshot.isTooOld else { throw .failed(SnapshotAge.exceeded) }
    guard !snapshot.predatesRoute(of: request.fragments) else {
      guard isShared || (isRepeatableRead || replicaReading != nil) && snapshot === self.snapshot else {
        throw .snapshotLost
      }
      throw .failed(.movedSinceSnapshot)
    }
    if let points = snapshot.points {
      guard let point = points[request.shardID] else { throw .failed(.noSnapshot(of: request.shardID)) }
      return (request.readAt, request.replicaPoint) = (snapshot.timestamp, point)
    }
    (request.readAt, request.isUnasked) = (snapshot.timestamp, !snapshot.asked.contains(request.shardID))
    request.askedTerm = snapshot.terms[request.shardID]
  }

  package func setSavepoint(named name: String?, settings: SessionSettings, metadataIndex: UInt64, tableLocks: Int)
    -> Savepoint
  {
    let savepoint = machine.setSavepoint(named: name)
    saved.append(
      Saved(
        settings: settings, references: references, pending: pending, hasDefined: hasDefined,
        metadataIndex: metadataIndex,
        tableLocks: tableLocks))
    return savepoint
  }

  /// The changes since a savepoint are undone.
  package func returned(to savepoint: Savepoint, _ saved: Saved) {
    watches.rolledBack(toSavepoint: savepoint.number)
    writtenPieces.forgetChecks()
    machine.finishRollback(to: savepoint)
    (lockedTablets, references, pending) = ([], saved.references, saved.pending)
  }

  /// Returns the shards that must roll back.
  package func abort() -> [ShardID] {
    (lockedTablets, epochs, writtenPieces) = ([], [:], WrittenPieces())
    return machine.abort()
  }

  /// Continues the transaction under a new ID, after `abort`.
  package func restart(id: [UInt8]) { (self.id, snapshot, leadingSnapshots) = (id, nil, nil) }

  /// Throws if one of the tablets has moved since the transaction used it. Its new shard has neither the transaction's
  /// writes nor its snapshot.
  package func checkNotMoved(_ fragments: [ShardFragment]) throws(AttemptFailure) {
    guard !epochs.isEmpty else { return }
    for place in fragments.indices
    where fragments[place].tablets.contains(where: { epochs[$0.id] ?? $0.epoch != $0.epoch }) {
      throw .failed(.movedSinceSnapshot)
    }
  }

  /// Notes the altered tablets among those that a request names. Returns whether there are any.
  @discardableResult
  package func redefines(_ fragments: [ShardFragment]) -> Bool {
    guard altersTables || definitions != nil else { return false }
    let altered = fragments.flatMap(\.tablets).filter { TableDefinition.isProvisional($0.definitionIndex) }
    redefinedTablets.formUnion(altered.map(\.id))
    return !altered.isEmpty
  }

  /// Whether the transaction may have written the tablet.
  package func mayHaveWritten(_ tablet: TabletID) -> Bool { epochs[tablet] != nil }

  /// Records the route epochs of used tablets.
  package func used(_ fragments: [ShardFragment]) {
    guard replicaReading == nil else { return }
    let keepsSnapshot = isRepeatableRead && machine.keepsSnapshot
    for place in fragments.indices where keepsSnapshot || fragments[place].isWrite {
      // A fragment that writes names the written tablet first.
      for tablet in fragments[place].tablets {
        epochs[tablet.id] = tablet.epoch
        if !keepsSnapshot { break }
      }
    }
  }
}

package typealias Savepoint = TransactionMachine.Savepoint
