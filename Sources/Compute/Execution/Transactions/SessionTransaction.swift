import Coordination
import EventLoop
import KeyConstraints
import Metadata
import SQLPlan
import SQLTypes
import StorageModel

/// A transaction of a session: a block (BEGIN … COMMIT), or an implicit one around one or more statements.
///
/// It joins a shard only when it needs state there: to write, to read its own writes, or under REPEATABLE READ. Other
/// reads are single requests. If it wrote on one shard, it commits there. If it wrote on several, it commits in two
/// phases (`TransactionCoordinator`).
@LoopActor
package final class SessionTransaction {
  /// The globally unique ID by which shards know the transaction.
  private(set) var id: [UInt8]
  /// Whether it was started with BEGIN.
  package var isBlock: Bool
  /// Whether a statement of the block has failed. Then only the end of the block or ROLLBACK TO is accepted.
  var hasFailed = false
  /// PostgreSQL's REPEATABLE READ: all statements see one snapshot.
  private(set) var isRepeatableRead = false
  /// InnoDB's REPEATABLE READ: only plain queries see one. Writes and locking reads see the newest rows, and lock gaps.
  private(set) var writesNewest = false
  /// SERIALIZABLE is REPEATABLE READ, and the shards check at the end what was read.
  private(set) var isSerializable = false
  package var isReadOnly: Bool
  /// It is read-only, and has been or will be nothing else.
  var cannotWrite: Bool { isReadOnly && shards.written.isEmpty && savepoints.allSatisfy(\.isReadOnly) }
  /// READ UNCOMMITTED: the same as READ COMMITTED, but shown.
  private(set) var isReadUncommitted = false
  /// DEFERRABLE has no effect but can be shown.
  var isDeferrable = false
  /// The result of now(): microseconds since 2000-01-01 UTC.
  let startMicroseconds: Int64
  /// The result of txid_current().
  let number: Int64
  var shards = TransactionShards()
  /// What foreign keys have to check before its end.
  var references = DeferredReferences()
  var pending = PendingWork()
  /// Whether its commit would make nothing take effect.
  package var isUnused: Bool { !hasRun && pending.isSilent }
  /// Set once other loops expect its notifications.
  var announcement: NodeNotifications.Announcement?
  /// Set if the short path has sent its commit, and has not had the usual answer.
  var commitRequest: ShardReader?
  /// Whether it may read in one step and rely on that in another, although it is no block. It is set before the first read: for
  /// one of several statements in a query or before a Sync, and by `AnalyzedStatement.isCompound`.
  package internal(set) var isCompound = false
  /// Set by a definition that shares a pipeline with other statements. Until Sync they then run as in a block.
  package var definesInPipeline = false
  /// Whether DROP ROLE has committed earlier statements that the client expects to be part of it.
  package var followsEarlyCommit = false
  /// Whether several statements read one snapshot.
  var keepsSnapshot: Bool {
    isRepeatableRead && (isBlock || isCompound || snapshot != nil)
  }
  /// Under REPEATABLE READ, what all its statements see. Under READ COMMITTED, set while a statement locks the rows
  /// that it has read.
  var snapshot: ClusterSnapshot?
  /// Set while its queries go to followers. They read `snapshot`, and join no shard.
  var replicaReading: ReplicaReading?
  /// The statement that took that snapshot, by its number.
  var replicaStatement = 0
  /// With `writesNewest`: what its plain queries see.
  private(set) lazy var querySnapshot = SharedSnapshot()
  var mayLockGaps: Bool { writesNewest && !readsNewest }
  /// For a plain UPDATE or DELETE. If that is the whole transaction, nothing later relies on the rows that it did not find.
  var locksGaps: Bool { mayLockGaps && (isBlock || isCompound) }
  /// Those of pg_export_snapshot(), which shards keep until it ends.
  var exportedSnapshots: [ClusterSnapshot] = []
  /// Set while foreign keys are checked, which must see all commits.
  private(set) var readsNewest = false
  /// Tables that it has named in LOCK TABLE, as pg_dump does. Their shards keep them as of its snapshot, however much is
  /// written meanwhile.
  var announcedTables: Set<ObjectID> = []
  /// Route epochs of the tablets that it has written and, under REPEATABLE READ, read.
  private var epochs: [TabletID: UInt64] = [:]
  /// Whether a statement has run. The isolation level can then no longer change.
  package var hasRun = false
  /// Number of statements so far.
  var statements = 0
  /// Whether it has run definitions (DDL) that took effect at once, so that a rollback does not undo them.
  var hasDefined = false
  /// How many records of definitions it has made.
  var definitionCount = 0
  /// Tablets that it has locked because it defines their tables anew.
  var lockedTablets: Set<TabletID> = []
  /// Tablets for which shards may have been given a definition that only the transaction sees.
  private(set) var redefinedTablets: Set<TabletID> = []
  /// Whether tablets have definitions that only the transaction sees. Then it must read them itself.
  var altersTables = false
  /// Definitions that take effect with the commit.
  var definitions: BlockDefinitions?
  /// Ends when the log has dropped the definitions of a failed block.
  var abandoning: Task<Void, Never>?
  /// The open savepoints, outermost first.
  var savepoints: [Savepoint] = []
  private var lastSavepoint: UInt32 = 0
  /// The savepoint of a ROLLBACK TO that has not reached all shards. The transaction cannot commit until it has returned there.
  package internal(set) var unfinishedRollback: UInt32?

  package init(id: [UInt8], isBlock: Bool, isReadOnly: Bool, startMicroseconds: Int64, number: Int64) {
    self.number = number
    self.id = id
    self.isBlock = isBlock
    self.isReadOnly = isReadOnly
    self.startMicroseconds = startMicroseconds
  }

  /// As SHOW prints it.
  var isolation: String {
    if isSerializable { return "serializable" }
    if isReadUncommitted { return "read uncommitted" }
    return isRepeatableRead || writesNewest ? "repeatable read" : "read committed"
  }

  /// - Parameter level: as SHOW prints it.
  func setIsolation(_ level: String, _ dialect: any Dialect) {
    (isSerializable, isReadUncommitted) = (level == "serializable", level == "read uncommitted")
    writesNewest = level == "repeatable read" && dialect.writesNewestRows
    isRepeatableRead = isSerializable || level == "repeatable read" && !writesNewest
  }

  /// Runs the body with this value of `readsNewest`.
  func reading<Value, Failure>(newest: Bool, _ body: () async throws(Failure) -> Value) async throws(Failure) -> Value {
    let former = exchange(&readsNewest, with: newest)
    defer { readsNewest = former }
    return try await body()
  }

  /// Whether it is a block whose next statement sees the catalog that all see, and needs no `snapshot` that it lacks.
  var needsOnlyRequests: Bool {
    isBlock && !hasFailed && definitions == nil && replicaReading == nil
      && (!isRepeatableRead || snapshot != nil && announcedTables.isEmpty)
  }

  /// Whether a read of the shard must be part of the transaction.
  func mustJoin(_ shard: ShardID) -> Bool {
    guard replicaReading == nil else { return false }
    return keepsSnapshot || shards.hasChanges(on: shard) || altersTables
  }

  /// Where tablets were at its snapshot; nil: they must be read where they are. Under SERIALIZABLE, only a transaction that
  /// cannot write does without the check of their present rows.
  var formerRoutes: ((TabletTarget) -> TabletTarget)? {
    guard replicaReading != nil || isRepeatableRead && !readsNewest && (!isSerializable || cannotWrite) else {
      return nil
    }
    return snapshot?.routes
  }

  /// Says in a request what it is to see. Throws if it names a tablet's new shard, which cannot go back to the snapshot.
  ///
  /// - Parameters:
  ///   - snapshot: that of a query, unless the transaction has one.
  ///   - isShared: another try of the query would get the same.
  func setSnapshot(
    of request: inout ShardRequest, _ snapshot: ClusterSnapshot? = nil, isShared: Bool = false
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

  /// AND CHAIN.
  package func takeModes(of other: SessionTransaction) {
    (isRepeatableRead, isSerializable, isReadUncommitted) = (
      other.isRepeatableRead, other.isSerializable, other.isReadUncommitted
    )
    (isReadOnly, isDeferrable, writesNewest) = (other.isReadOnly, other.isDeferrable, other.writesNewest)
  }

  /// Sets a savepoint. It hides an older one of the same name until it is released.
  func setSavepoint(_ name: String, settings: SessionSettings, metadataIndex: UInt64, tableLocks: Int) {
    lastSavepoint += 1
    savepoints.append(
      Savepoint(
        name: name, number: lastSavepoint, settings: settings, isReadOnly: isReadOnly, shards: shards,
        references: references, pending: pending, hasDefined: hasDefined,
        metadataIndex: metadataIndex, tableLocks: tableLocks))
  }

  /// The changes since a savepoint are undone.
  func returned(to savepoint: Savepoint) {
    lockedTablets = []
    (references, pending) = (savepoint.references, savepoint.pending)
  }

  /// Continues the transaction under a new ID, after its shards were told that the old one has ended.
  func restart(id: [UInt8]) {
    forgetShards()
    snapshot = nil
    self.id = id
  }

  /// Called when the shards were told that the transaction has ended.
  func forgetShards() {
    lockedTablets = []
    shards = TransactionShards()
    epochs = [:]
  }

  /// Whether one of the tablets has moved since the transaction used it. Its new shard has neither the transaction's
  /// writes nor its snapshot.
  package func hasMoved(_ fragments: [ShardFragment]) -> Bool {
    !epochs.isEmpty
      && fragments.contains { $0.tablets.contains { tablet in epochs[tablet.id].map { $0 != tablet.epoch } ?? false } }
  }

  /// Notes the altered tablets among those that a request names. Returns whether there are any.
  @discardableResult
  func redefines(_ fragments: [ShardFragment]) -> Bool {
    guard altersTables || definitions != nil else { return false }
    let altered = fragments.flatMap(\.tablets).filter { TableDefinition.isProvisional($0.definitionIndex) }
    redefinedTablets.formUnion(altered.map(\.id))
    return !altered.isEmpty
  }

  /// Whether the transaction may have written the tablet.
  func mayHaveWritten(_ tablet: TabletID) -> Bool { epochs[tablet] != nil }

  /// Records the route epochs of used tablets.
  package func used(_ fragments: [ShardFragment]) {
    guard replicaReading == nil else { return }
    for fragment in fragments {
      // A fragment that writes names the written tablet first.
      let lasting =
        keepsSnapshot
        ? fragment.tablets[...] : fragment.tablets.prefix(fragment.isWrite ? 1 : 0)
      for tablet in lasting { epochs[tablet.id] = tablet.epoch }
    }
  }
}

/// A savepoint and the state to which ROLLBACK TO returns.
struct Savepoint {
  var name: String
  /// The number by which shards know it.
  var number: UInt32
  /// The session's settings at that time.
  var settings: SessionSettings
  /// Whether the transaction was read-only.
  var isReadOnly: Bool
  var shards: TransactionShards
  /// What foreign keys had to check.
  var references: DeferredReferences
  var pending: PendingWork
  /// Whether definitions had already taken effect.
  var hasDefined: Bool
  /// The metadata at that time: later definitions are undone.
  var metadataIndex: UInt64
  /// The mark of the session's table locks.
  var tableLocks: Int
}

/// Generates transaction IDs (`TransactionName`) of 24 bytes: node, start of the process, counter.
@LoopActor
final class TransactionNames {
  private let prefix: [UInt8]
  private var counter: UInt64 = 0
  private let nodeID: NodeID
  private var lastNumber: Int64 = 0

  init(nodeID: NodeID, startMicroseconds: Int64) {
    self.nodeID = nodeID
    var bytes: [UInt8] = []
    withUnsafeBytes(of: nodeID.rawValue.bigEndian) { bytes.append(contentsOf: $0) }
    withUnsafeBytes(of: startMicroseconds.bigEndian) { bytes.append(contentsOf: $0) }
    prefix = bytes
  }

  /// A number for txid_current(). It increases on each node, and across nodes as far as their clocks agree. It is
  /// unique, unless two node IDs agree in their last ten bits.
  func nextNumber(atMicroseconds now: Int64) -> Int64 {
    lastNumber = max(lastNumber + 1, now)
    return lastNumber << 10 | Int64(nodeID.rawValue & 1023)
  }

  func next() -> [UInt8] {
    counter += 1
    return withUnsafeBytes(of: counter.bigEndian) { prefix + $0 }
  }
}
