import Coordination
import EventLoop
import Metadata
import SQLTypes
import StorageModel

/// The engine that holds the tablets of a replica. One engine serves one replica of one shard.
///
/// Concurrency: the methods run on the loop; blocking work runs on the engine's own threads. Any number of transactions
/// run in parallel, each with one request at a time. Writers lock the changed rows, or the whole tablet, until their
/// transaction ends. Readers see committed rows and never wait for writers.
///
/// Durability: a start returns to the last checkpoint, and the shard's log has the rest. With each change, and atomically
/// with it, the engine records the log index that the tablet contains. So a replay applies every entry once.
@LoopActor
package protocol StorageEngine: AnyObject {
  /// Opens the directory and returns its state. Throws if it has another format or cannot be read.
  func open() async throws(SQLError) -> EngineState
  /// The existing tablets, as of the last applied entry.
  var tablets: [TabletID: TabletSummary] { get }
  /// The highest log index that any tablet contains. A log that ends before it does not belong to these tablets.
  var highestIndex: UInt64 { get }
  /// Where the changes of large transactions wait.
  var spill: SpillStore { get }

  // Transactions at the leader.

  /// Starts a transaction without locking anything. Throws if the name is in use.
  func begin(_ id: TransactionName, options: TransactionOptions) throws(SQLError)
  /// Runs a fragment within a transaction until it ends or has to wait. A failed fragment is undone alone, and the caller
  /// decides whether the transaction goes on.
  ///
  /// Throws `SQLError.redefined` if the fragment was planned for another definition of a table, also if the table was
  /// altered while the fragment waited for a lock.
  func start(_ fragment: ShardFragment, in id: TransactionName, session: ShardSession) throws(EngineFailure)
    -> FragmentProgress
  /// The same for a query that is a transaction by itself and locks nothing. Cancelling the task ends its wait.
  func start(_ query: ShardFragment, at snapshot: EngineSnapshot?, session: ShardSession) throws(EngineFailure)
    -> FragmentProgress
  /// Sets which commits the transaction's next fragments see. A REPEATABLE READ transaction keeps its first snapshot, and
  /// takes the present one at its first fragment if it was given none.
  ///
  /// - Parameter readsNewest: they see all commits. The snapshot still applies to writes and locks.
  func setSnapshot(_ snapshot: EngineSnapshot?, readsNewest: Bool, of id: TransactionName)
  /// Keeps what is needed to read as of this timestamp, or of a later one, for some time.
  func keepHistory(from timestamp: Timestamp, forMilliseconds milliseconds: Int)
  /// Makes reading at these snapshots cheap, however much changes, for some time.
  func keepVersions(for snapshots: [Timestamp], forMilliseconds milliseconds: Int)
  /// The earliest timestamp that `keepHistory` has asked for and that has not expired.
  var oldestSnapshot: Timestamp? { get }
  /// At a follower: the leader's `oldestSnapshot`. What it needs is kept until this changes.
  var oldestSnapshotOfLeader: Timestamp? { get set }
  /// Which commits are kept for reads of past moments.
  var retention: Retention { get set }
  /// Ends the transaction's running or waiting request with 57014. Earlier changes stay. The next request must call
  /// `beginRequest` first.
  func interrupt(_ id: TransactionName)
  /// Ends the transaction's wait for a lock with an error.
  func cancelWait(of id: TransactionName, _ error: SQLError)
  /// Sets how long the transaction's next writes wait for a lock; 0: no limit; negative: not at all.
  func setLockTimeout(_ milliseconds: Int, givesWay: Bool, of id: TransactionName)
  /// Ends the waits of all transactions that give way (`TransactionOptions.givesWay`), with 40P01.
  func endWaitsThatGiveWay()
  /// Ends the effect of `interrupt`.
  func beginRequest(in id: TransactionName) throws(SQLError)
  /// Sets the innermost open savepoint, nil for none, and releases later ones: see `SavepointMarks`.
  func setSavepoint(_ innermost: UInt32?, in id: TransactionName) throws(SQLError)
  /// Hides from the next reads what the transaction has changed since an open savepoint. nil shows all again.
  func hideChanges(since savepoint: UInt32?, in id: TransactionName)
  /// Gives a tablet another definition within a transaction, which locks the whole tablet. Fragments name it by its
  /// `definitionIndex`. Only the transaction sees it; the log has it among the changes (`TabletChangeset.definitions`).
  func define(_ tablet: TabletID, as definition: TabletRedefinition, in id: TransactionName) async throws(EngineFailure)
  /// The `definitionIndex` that `define` has given last to each tablet and that was not undone.
  func definitionIndexes(in id: TransactionName) -> [TabletID: UInt64]
  /// Undoes the transaction's changes since the savepoint was set, and releases the rows that it has locked since.
  func rollback(_ id: TransactionName, toSavepoint savepoint: UInt32) throws(EngineFailure)
  /// Takes the transaction's changes for the log, by ascending tablet; empty if it wrote nothing. Can be called once.
  /// Throws 40001 if a SERIALIZABLE transaction would not be; then it can only be rolled back.
  ///
  /// - Parameter isAlone: whether the transaction has used no other shard.
  func changes(of id: TransactionName, isAlone: Bool) async throws(SQLError) -> [TabletChangeset]
  /// The same as a plain call, for a transaction on this shard alone that has changes and needs no check. nil: nothing was done.
  func changesAtOnce(of id: TransactionName) -> [TabletChangeset]?
  /// Whether others must respect what the transaction has read or locked until it ends, even if it has changed nothing.
  func protectsReads(_ id: TransactionName) -> Bool
  /// nil if all locks of the transaction's writes follow from its changes.
  func unloggedLocks(of id: TransactionName) -> UnloggedLocks?
  /// Protects the transaction's locks. False if it was prepared under another leader, and has lost some.
  func keepLocks(of id: TransactionName) -> Bool
  /// Takes the locks of a transaction that was prepared under another leader, according to its changes. Waits for
  /// present holders. The locks are held until the transaction commits (`EngineEntry.commit`) or is rolled back.
  func adopt(_ id: TransactionName, _ changesets: [TabletChangeset]) async
  /// Whether `show` takes this prepared transaction.
  func mayShow(_ id: TransactionName, _ changesets: [TabletChangeset]) -> Bool
  /// Lets statements see a decided commit before its entry (`EngineEntry.commit`) comes, and releases its rows. It holds its tablets
  /// until then. The log must get that entry before those of transactions that commit from now on.
  ///
  /// - Parameter index: of the entry that has prepared it.
  func show(_ id: TransactionName, _ changesets: [TabletChangeset], preparedAt index: UInt64)
  /// The locks that each transaction holds and waits for.
  var locks: [TransactionName: TransactionLocks] { get }
  /// Rolls back and ends a transaction. Unknown ones are ignored.
  func rollback(_ id: TransactionName) async
  /// The same as a plain call, if no fragment of it is running.
  func rollbackIdle(_ id: TransactionName)
  /// Rolls back all transactions, including those that wait for a lock.
  func rollbackAll() async
  /// Waits for the transactions on these tablets that are being committed or are prepared.
  func awaitCommits(on tablets: [TabletID]) async
  /// Locks tablets for a schema change, until `releaseExclusive`. Waits for open transactions; those that remain after
  /// `graceMilliseconds` are rolled back.
  func lockExclusive(_ tablets: [TabletID], graceMilliseconds: Int) async
  /// Releases the locks taken by `lockExclusive`.
  func releaseExclusive(_ tablets: [TabletID])

  // Copies of tablets, for a schema change or to compact them (`TabletChange.beginShadow`).

  /// Waits until no transaction has locked the whole tablet, and keeps them from it until `releaseShared`. Those that
  /// lock rows go on.
  func lockShared(_ tablet: TabletID) async
  func releaseShared(_ tablet: TabletID)
  /// How far this replica's copy of the tablet is; nil: there is none.
  func shadow(of tablet: TabletID) -> TabletShadow?
  /// Tablets with a copy, or with what an earlier one has left behind.
  var shadowedTablets: Set<TabletID> { get }
  /// Copies no rows while paused.
  func pauseShadow(of tablet: TabletID, _ isPaused: Bool)
  /// Estimates how much of a tablet's file its rows and indexes need; nil if it cannot be read.
  func occupancy(of tablet: TabletID) async -> TabletOccupancy?

  // Moves of tablets between shards.

  /// Waits until no transaction holds a lock on the tablet, then refuses all writes with `SQLError.fenced`, also to
  /// waiting transactions. If some remain after `graceMilliseconds`, it lets all go on and returns false.
  func fence(_ tablet: TabletID, graceMilliseconds: Int) async -> Bool
  /// Keeps a tablet readable as it is at its fence, under the epoch of its route (`ShardFragment.Tablet.isFormer`). Call it at
  /// every replica, when exactly the entries before the index are accepted.
  func keepDeparting(_ tablet: TabletID, epoch: UInt64, at index: UInt64) async
  /// Says which of those have left the shard by now. They are kept only for snapshots before the timestamp.
  func noteDepartures(before timestamp: Timestamp, hasLeft: (TabletID, _ epoch: UInt64) -> Bool)
  /// Sets the fenced tablets. All others are open to transactions.
  func setFences(_ tablets: Set<TabletID>)
  /// A snapshot of the tablet's present rows.
  ///
  /// - Parameter clearsDropped: dropped columns are NULL. Otherwise they may still have their values.
  func readRows(of tablet: TabletID, clearsDropped: Bool) async throws(SQLError) -> any TabletRows

  // Applying the shard's log, at every replica.

  /// Applies entries in order. One call at a time. Tablets skip entries that they already contain, so replays are
  /// harmless. If it throws, this replica can no longer follow the log. A definition that the engine refuses, the same
  /// on every replica, is no failure: see `TabletSummary.refusals`. Nor is a change that contradicts a tablet's rows:
  /// see `TabletConflict`.
  ///
  /// A full disk is no failure either: the engine uses its reserve, then waits for space, and reports both (`onFull`).
  func apply(_ entries: [EngineEntry]) async throws(SQLError)
  /// Like `apply`, but applies slow entries in the background and returns their indexes. Later entries wait for them
  /// only if they change the same tablets.
  @discardableResult
  func accept(_ entries: [EngineEntry]) async throws(SQLError) -> [UInt64]
  /// Applies the leading entries that need no wait, and returns their number. Files may already contain a part of the
  /// others, so `accept` must get those before any snapshot begins.
  func applyAtOnce(_ entries: ArraySlice<EngineEntry>) -> Int
  /// Returns once an accepted entry is applied. Throws if this replica can no longer follow the log.
  func settle(entry index: UInt64) async throws(SQLError)
  /// Returns once all entries accepted so far for these tablets are applied; nil: for all tablets.
  func settle(_ tablets: [TabletID]?) async throws(SQLError)
  /// Whether all accepted entries are applied.
  var isSettled: Bool { get }
  /// Called when the disk becomes full, and when there is space again.
  var onFull: (@LoopActor (EngineSpace) -> Void)? { get set }
  /// Called when a tablet gets its first conflict.
  var onSetAside: (@LoopActor (TabletID) -> Void)? { get set }
  /// Makes everything that waits for disk space fail, because the node is stopping.
  func stopWaiting()

  // Checkpoints.

  /// Whether checkpoints sync the tablets. Otherwise they outlast only the process, and snapshots must be copies.
  var isDurable: Bool { get }
  /// Switches that on for good, unless the rows are in a `RowStore`. Older programs then refuse the directory.
  func makeDurable()
  /// Whether durable tablets have changed since the last checkpoint, also without an entry.
  var hasUnsyncedChanges: Bool { get }
  /// Records the tablets as the accepted entries leave them, which must be those up to `index`, together with the node's own
  /// state. Calls `onFixed` as soon as entries may be accepted again. One call at a time.
  func checkpoint(at index: UInt64, nodeState: NodeStateSource, onFixed: @LoopActor () -> Void) async throws(SQLError)
  /// Whether this error of a checkpoint or a snapshot means that the replica must not go on.
  func isFatal(_ error: SQLError) -> Bool

  // Comparing and repairing single tablets.

  /// The oldest conflicts of a tablet after the first `skipped`, at most `limit`.
  func conflicts(of tablet: TabletID, skipped: Int, limit: Int) async throws(SQLError) -> [TabletConflict]
  /// Keeps the tablets readable as the entries accepted so far leave them. No entry may be accepted until it returns.
  func fix(_ tablets: [TabletID]) async throws(SQLError) -> any FixedTablets
  /// Tablets that should be fetched from another replica: lost ones, and those with a damaged page.
  var wantedTablets: Set<TabletID> { get }
  /// Called when that set grows, with the tablet and its problem; nil if a snapshot has named newer tablets.
  var onWanted: (@LoopActor ((tablet: TabletID, problem: String)?) -> Void)? { get set }
  /// Passes on a snapshot with the leader's tablet, whose last change must be this entry; or throws. The engine takes that
  /// instead of applying a load.
  var copyFromLeader: TabletCopySource? { get set }
  /// Has the node call `checkpoint`, for work that a start should not repeat.
  var takeCheckpoint: (@LoopActor () async -> Void)? { get set }
  /// Is told why the engine takes a slower way.
  var log: (@LoopActor (String) -> Void)? { get set }
  /// Replaces a tablet by the one in the snapshot that `fetch` passes on. No entry may be accepted until
  /// `fetch` is called, and the snapshot must contain all earlier ones. Later entries for the tablet wait meanwhile. One
  /// call at a time; changes nothing if it throws.
  func replace(_ tablet: TabletID, fetch: @LoopActor (SnapshotSink) async throws(SQLError) -> Void)
    async throws(SQLError)

  // The state as a whole.

  /// Writes a snapshot of the tablets' present content, which must be that of `index`, and of the node's state. Calls
  /// `onFixed` as soon as entries may be applied again. For durable tablets it is a checkpoint, and the file only lists them.
  func writeSnapshot(
    to path: String, index: UInt64, nodeState: [UInt8], isCompressed: Bool, onFixed: @escaping @LoopActor () -> Void
  ) async throws(SQLError)
  /// The size that such a file would have without compression; nil if it is not compressed.
  func stateBytes(inSnapshot path: String) async -> Int?
  /// Passes on a snapshot with the tablets' bytes, a part at a time.
  ///
  /// - Parameters:
  ///   - only: the tablets to put into it; nil: all.
  ///   - isNeeded: asked before each tablet. False leaves its bytes out, which the reader must then supply.
  func readSnapshot(
    of only: [TabletID]?, index: UInt64, nodeState: [UInt8], onFixed: @escaping @LoopActor () -> Void,
    isNeeded: @LoopActor (SnapshotTablet) async throws(SQLError) -> Bool, into take: SnapshotSink
  ) async throws(SQLError)
  /// Replaces all tablets by those of the snapshot and returns its state. Changes nothing if the file is damaged. If the file
  /// only lists them, those that this replica lacks are lost until they are fetched.
  func restoreSnapshot(from path: String) async throws(SQLError) -> EngineState
  /// Deletes everything. The next start begins at index 0.
  func discard() async throws(SQLError)
  /// Sizes and counts, for operators.
  func statistics() async -> EngineStatistics
  /// For the statistics views.
  var scanCounters: ScanCounters { get }
  /// Rolls back all transactions and closes.
  func close() async
}

extension StorageEngine {
  package func readRows(of tablet: TabletID) async throws(SQLError) -> any TabletRows {
    try await readRows(of: tablet, clearsDropped: false)
  }

  package func changes(of id: TransactionName) async throws(SQLError) -> [TabletChangeset] {
    try await changes(of: id, isAlone: true)
  }
}

/// The commits that a fragment sees. It gets 40001 if it writes or locks a row that another commit has changed, and 72000
/// if the engine no longer knows the commits since then.
package enum EngineSnapshot: Sendable, Hashable {
  /// Those that have been applied by now.
  case present
  /// Those up to the timestamp. All of them must have been applied to the tablets that are read.
  case at(Timestamp)
  /// The same, but a tablet with later commits cannot be read (40001).
  case unchangedSince(Timestamp)
  /// Those up to the timestamp and the point, for a transaction that only reads. The point's last entry must have been applied.
  case replica(Timestamp, ReplicaPoint)
}

/// A snapshot of a tablet's rows, by ascending key.
@LoopActor
package protocol TabletRows: AnyObject {
  /// The next rows as inserts in `ChangeFormat`, about `limitBytes` long; nil after the last. Equal rows give equal
  /// bytes on every replica of every shard.
  func next(limitBytes: Int) async throws(SQLError) -> [UInt8]?
  /// Starts again at the first row.
  func rewind() async
  /// Number of rows returned so far.
  var count: UInt64 { get }
  func close()
}

extension SQLState {
  /// The tablet is about to move to another shard, and writes wait. Used within a storage node; clients never see it.
  package static let tabletFenced = SQLState(rawValue: "KL001")
  /// The fragment was planned for another definition of the table. Used within a storage node; clients never see it.
  package static let tabletRedefined = SQLState(rawValue: "KL002")
}

extension SQLError {
  package static func fenced(_ tablet: TabletID) -> SQLError {
    SQLError(.tabletFenced, "tablet \(tablet) is about to move to another shard")
  }

  package static func redefined(_ tablet: TabletID) -> SQLError {
    SQLError(.tabletRedefined, "the table of tablet \(tablet) has another definition")
  }
}

/// How an engine reacts to a full disk.
package enum EngineSpace: Sendable, Hashable {
  /// It has freed its reserve and goes on.
  case usesReserve
  /// Nothing is applied until there is space.
  case waits
  /// There is space again.
  case hasSpace
}

/// The tablets that a transaction has locked and the one that it waits for.
package struct TransactionLocks: Sendable, Hashable {
  package struct Wait: Sendable, Hashable {
    package var tablet: TabletID
    /// Transactions that hold the lock or wait in front. Schema changes are not listed.
    package var blockers: [TransactionName]
    /// Nanoseconds on the loop's clock.
    package var since: UInt64
    package init(tablet: TabletID, blockers: [TransactionName], since: UInt64) {
      self.tablet = tablet
      self.blockers = blockers
      self.since = since
    }
  }
  package var held: [TabletID]
  package var wait: Wait?
  package var advisoryLocks: [AdvisoryLock] = []
  package init(held: [TabletID] = [], wait: Wait? = nil) {
    self.held = held
    self.wait = wait
  }
}

/// The properties of a transaction.
package struct TransactionOptions: Sendable, Hashable {
  package var isReadOnly: Bool
  /// Whether all fragments read the snapshot of the first read. Otherwise each fragment takes a new one.
  package var isRepeatableRead: Bool
  /// Whether it fails at its end if others have changed what it has read. Set only with `isRepeatableRead`.
  package var isSerializable = false
  /// How long a write waits for a lock; 0: no limit.
  package var lockTimeoutMilliseconds: Int
  /// Whether its waits end before another transaction loses a deadlock.
  package var givesWay = false
  package init(isReadOnly: Bool = false, isRepeatableRead: Bool = false, lockTimeoutMilliseconds: Int = 0) {
    self.isReadOnly = isReadOnly
    self.isRepeatableRead = isRepeatableRead
    self.lockTimeoutMilliseconds = lockTimeoutMilliseconds
  }
}

/// A schema change of a tablet.
package enum TabletChange: Sendable, Hashable {
  case create(TabletID, TableDefinition, indexes: [IndexDefinition], generation: UInt64)
  case drop(TabletID)
  case createIndex(TabletID, TableDefinition, IndexDefinition)
  case dropIndex(TabletID, ObjectID)
  /// TRUNCATE: deletes all rows and sets the generation.
  case clear(TabletID, generation: UInt64)
  /// The table and all of its indexes become these; the rows stay.
  case alter(TabletID, TableDefinition, indexes: [IndexDefinition])
  /// Each replica copies the tablet's rows for this definition, in the background. A later `alter` or `createIndex` that
  /// leads to it takes the copy. Nothing happens if there is such a copy.
  case beginShadow(TabletID, TableDefinition, indexes: [IndexDefinition])
  /// Drops the copy.
  case endShadow(TabletID)
  /// A copy with the tablet's present definition takes its place. A replica without such a copy keeps its file.
  case compact(TabletID)
  /// Drops the oldest conflicts, which an operator has seen.
  case dropConflicts(TabletID, count: Int)

  /// The changed tablet.
  package var tabletID: TabletID {
    switch self {
    case .create(let id, _, _, _), .drop(let id), .createIndex(let id, _, _), .dropIndex(let id, _), .clear(let id, _),
      .alter(let id, _, _), .beginShadow(let id, _, _), .endShadow(let id), .compact(let id), .dropConflicts(let id, _):
      id
    }
  }
}

/// The engine's part of an entry of the shard's log.
package enum EngineEntry: Sendable {
  /// Commits and ends a transaction that ran here or was adopted. The changesets are those from `changes(of:)`. They
  /// are needed if the transaction was adopted, or rolled back meanwhile.
  case commit(TransactionName, [TabletChangeset], index: UInt64)
  /// Applies changes from another replica or from a replay.
  case changes([TabletChangeset], index: UInt64)
  case schema([TabletChange], index: UInt64)

  /// Its index in the shard's log.
  package var index: UInt64 {
    switch self {
    case .commit(_, _, let index), .changes(_, let index), .schema(_, let index): index
    }
  }
}

/// Rows encoded by `RowCodec`, one after another.
package struct EncodedRows: Sendable {
  package var count: Int
  package var bytes: [UInt8]
  /// They are not the fragment's result: see `ShardFragment.reportsChanges`.
  package var isReport = false
  package init(count: Int, bytes: [UInt8]) {
    self.count = count
    self.bytes = bytes
  }
}

/// Why a fragment has failed, with the violated constraint if there is one.
package struct EngineFailure: Error, Sendable {
  package enum Constraint: Sendable, Hashable {
    case primaryKey(columns: [String])
    case unique(columns: [String])
    case notNull(column: String)
    case check(name: String)
    /// A unique index over expressions.
    case index(ObjectID)
  }
  package var error: SQLError
  package var constraint: Constraint?
  package var tabletID: TabletID?
  /// Index of the parameter row that failed.
  package var parameterRow: Int
  /// The violating row in the order of the table's columns; empty if unknown.
  package var failingRow: [StoredValue]
  package init(
    error: SQLError, constraint: Constraint? = nil, tabletID: TabletID? = nil, parameterRow: Int = 0,
    failingRow: [StoredValue] = []
  ) {
    self.error = error
    self.constraint = constraint
    self.tabletID = tabletID
    self.parameterRow = parameterRow
    self.failingRow = failingRow
  }
}

/// Sizes, for operators.
package struct EngineStatistics: Sendable, Hashable {
  package var tablets: Int
  package var sizeBytes: UInt64
  package var openTransactions: Int
  /// Sizes of the tablets' files, without temporary files beside them.
  package var sizes: [TabletID: UInt64]
  /// Durable tablets whose pages have no checksums.
  package var uncheckedTablets = 0
  package init(tablets: Int, sizeBytes: UInt64, openTransactions: Int, sizes: [TabletID: UInt64] = [:]) {
    self.tablets = tablets
    self.sizeBytes = sizeBytes
    self.openTransactions = openTransactions
    self.sizes = sizes
  }
}
