import Coordination
import EventLoop
import Metadata
import SQLTypes
import StorageEngine
import StorageModel

/// A transaction at the leader, with its locks and views.
@LoopActor
final class EngineTransaction {
  /// Its collections begin with room for this many tablets, because growing costs more than the room.
  private static let usualTablets = 6

  /// A query by itself gets a name only if it has to wait.
  var id: TransactionName
  var options: TransactionOptions
  /// What it sees of the tablets that it has written, or has read in a snapshot.
  var views: [TabletID: TabletView] = [:]
  /// Tablets that it has locked, as a whole or by rows.
  var locked: Set<TabletID> = []
  /// It was prepared under another leader: its changes are in the log only.
  var isAdopted = false
  /// Writes on other shards depend on its locks, so it is prepared even without changes.
  var keepsLocks = false
  /// See `UnloggedLocks`. Undone writes count too.
  var hasUnloggedLocks = false
  /// The innermost open savepoint. It is set in a view before its next write.
  var savepoint: UInt32?
  /// The position of each savepoint among its row locks.
  var lockMarks = SavepointMarks()
  /// The commits that its statements see; nil: all.
  var snapshot: Moment?
  /// The last snapshot of which it has had a fork, and since when, on the loop's clock.
  var lastSnapshot: (moment: Moment, since: UInt64)?
  /// See `EngineSnapshot.unchangedSince`.
  var refusesLaterCommits = false
  var replicaPoint: ReplicaPoint?
  /// See `StorageEngine.setSnapshot`.
  var readsNewest = false
  /// See `StorageEngine.hideChanges`.
  var hiddenSince: UInt32?
  /// The tablets of the running fragment that have moved away.
  var formerTablets: [TabletID: ShardHistory.Departure] = [:]
  /// Empty unless it is SERIALIZABLE.
  var reads = TransactionReads()
  /// The tablets whose changes are being logged. Only those of a SERIALIZABLE one are needed.
  var sealed: Set<TabletID> = []
  /// It is sealed, and ends without waiting for another shard.
  var commitsAlone = false
  /// Its changes are being logged. Only the log or a loss of leadership can end it now.
  var isSealed = false
  /// Why it can only be rolled back.
  var doom: SQLError?
  /// The running fragment has returned rows.
  var hasGivenRows = false
  /// The running request was cancelled.
  var isInterrupted = false
  /// Why the running request must end.
  var stop: SQLError? { doom ?? (isInterrupted ? .canceled : nil) }
  /// The connection that runs a statement for it.
  var running: TabletConnection?
  private var isEntered = false
  private var leaveWaiters: [UnsafeContinuation<Void, Never>] = []

  func noteLock(on tablet: TabletID) {
    if locked.isEmpty { locked = Set(minimumCapacity: Self.usualTablets) }
    locked.insert(tablet)
  }

  func view(of tablet: TabletID) -> TabletView {
    if let view = views[tablet] { return view }
    let view = TabletView()
    if views.isEmpty { views = Dictionary(minimumCapacity: Self.usualTablets) }
    views[tablet] = view
    return view
  }

  /// Whether it has changed the tablet, not only locked it.
  func hasWritten(_ tablet: TabletID) -> Bool { views[tablet]?.own.mark ?? 0 > 0 }

  /// How much of its changes in the tablet its next read sees.
  func visibleMark(of tablet: TabletID) -> Int { views[tablet]?.own.mark(before: hiddenSince) ?? 0 }

  /// Whether a statement may begin.
  var isIdle: Bool { doom == nil && !isInterrupted && !isSealed && !isEntered }

  /// Whether it reads a snapshot, but may have written newer rows of these tablets.
  func mayOvertakeSnapshot(in tablets: [TabletID]) -> Bool {
    guard let snapshot, !options.isRepeatableRead, !readsNewest else { return false }
    return tablets.contains { !snapshot.covers(views[$0]?.writtenAfter ?? .zero) }
  }

  /// Whether a view may have `displaced` rows.
  private(set) var hasDisplacedRows = false

  /// Makes the snapshot hide exactly the rows that the query lists.
  func displaceRows(for query: ShardFragment) {
    guard let snapshot, !readsNewest else { return }
    hasDisplacedRows = true
    for tablet in query.tabletIDs {
      let names = query.heldRows?.listedKeys(of: tablet).map { TabletLocks.Row($0, .update).name } ?? []
      (names.isEmpty ? views[tablet] : view(of: tablet))?.displace(Set(names), from: snapshot)
    }
  }

  /// The size of its changes that are not on the disk.
  var memoryBytes: Int { views.values.reduce(0) { $0 + $1.own.memoryBytes } }

  func takeSnapshotIfNeeded(_ history: ShardHistory) {
    if options.isRepeatableRead, snapshot == nil { snapshot = history.present }
  }

  /// The `definitionIndex` of the definition that it has given to the tablet; nil: none.
  func definitionIndex(of tablet: TabletID) -> UInt64? {
    guard let view = views[tablet], view.own.redefines(after: 0) else { return nil }
    return view.own.definition?.table.definitionIndex
  }

  init(id: TransactionName, options: TransactionOptions) {
    self.id = id
    self.options = options
  }

  /// Its changes for the log, by ascending tablet.
  func takeChanges() -> [TabletChangeset] {
    var changed: [TabletChangeset] = []
    for (tablet, view) in views where view.own.mark > 0 {
      changed.append(
        TabletChangeset(
          tabletID: tablet, bytes: view.own.all, definitions: view.own.redefines(after: 0) ? view.own.definitions : [],
          marks: view.own.labels))
    }
    if changed.count > 1 { changed.sort { $0.tabletID < $1.tabletID } }
    return changed
  }

  /// See `StorageEngine.changesAtOnce`.
  func sealAtOnce() -> [TabletChangeset]? {
    guard isIdle, !options.isSerializable, case let changed = takeChanges(), !changed.isEmpty else { return nil }
    for view in views.values { view.dropChanges() }
    (isSealed, commitsAlone) = (true, true)
    return changed
  }

  /// Begins a request. Throws if another one is running or the transaction can only be rolled back.
  func enter() throws(SQLError) {
    if let doom { throw doom }
    guard !isEntered else {
      throw SQLError(.objectInUse, "another request of this transaction has not ended")
    }
    guard !isSealed else { throw SQLError(.invalidTransactionState, "the transaction is being committed") }
    isEntered = true
  }

  /// Ends a request.
  func leave() {
    isEntered = false
    guard !leaveWaiters.isEmpty else { return }
    for waiter in leaveWaiters { waiter.resume() }
    leaveWaiters = []
  }

  private var isEnding = false
  private var hasEnded = false
  private var endWaiters: [UnsafeContinuation<Void, Never>] = []

  /// True for the first caller, who must end it. Others wait until it has ended.
  func beginEnd() async -> Bool {
    if !isEnding {
      isEnding = true
      return true
    }
    await ended()
    return false
  }

  /// Waits until it has ended.
  func ended() async {
    while !hasEnded { await withUnsafeContinuation { endWaiters.append($0) } }
  }

  /// Like `beginEnd`, without waiting: false if somebody else is ending it.
  func claimEnd() -> Bool {
    guard !isEnding else { return false }
    isEnding = true
    return true
  }

  /// Marks it as ended.
  func finishEnd() {
    isEnding = true
    hasEnded = true
    for waiter in endWaiters { waiter.resume() }
    endWaiters = []
  }

  /// Waits until no request runs.
  func left() async {
    while isEntered {
      await withUnsafeContinuation { leaveWaiters.append($0) }
    }
  }
}
