import EventLoop
import Metadata
import SQLTypes
import StorageEngine

/// A transaction at the leader, with its locks, connections and changes.
@LoopActor
final class EngineTransaction {
  let id: TransactionID
  var options: TransactionOptions
  /// Connections with an open SQLite transaction, for tablets that it has locked as a whole.
  var writers: [TabletID: TabletConnection] = [:]
  /// Its changes in tablets where it has locked rows only.
  var overlays: [TabletID: TabletOverlay] = [:]
  /// The definitions that it has given to tablets, in order. Its changes name them by place.
  var definitions: [TabletID: [TabletRedefinition]] = [:]
  /// Tablets that it has locked, as a whole or by rows.
  var locked: Set<TabletID> = []
  /// It was prepared under another leader: its changes are in the log only.
  var isAdopted = false
  /// It consists of writes to one tablet that ran on the loop.
  var isBrief = false
  /// Open savepoints, outermost first. They are set on a connection before its next write.
  var savepoints: [UInt32] = []
  /// REPEATABLE READ: connections with an open read transaction, by the tablets that they read together.
  var snapshots: [[TabletID]: TabletConnection] = [:]
  /// REPEATABLE READ: the last log entry in each tablet's snapshot.
  var snapshotIndexes: [TabletID: UInt64] = [:]
  /// REPEATABLE READ: the definition that each tablet's table had when its first snapshot was taken.
  var snapshotDefinitions: [TabletID: UInt64] = [:]
  /// REPEATABLE READ: the shard's last log entry when the first snapshot was taken. Tablets that have changed since can
  /// no longer be read as of that moment.
  var snapshotIndex: UInt64?
  /// The transaction writes: without an earlier snapshot, it sees the shard as of this log entry.
  func beginSnapshot(at index: UInt64) {
    if options.isRepeatableRead, snapshotIndex == nil { snapshotIndex = index }
  }
  /// REPEATABLE READ: the last log entry that it sees in a tablet; nil: it has not read or written yet.
  func snapshotIndex(of tablet: TabletID) -> UInt64? { snapshotIndexes[tablet] ?? snapshotIndex }
  /// SERIALIZABLE: the tablets that it has searched.
  var searched: Set<TabletID> = []
  /// The tablets whose changes are being logged.
  var sealed: Set<TabletID> = []
  /// Set in a REPEATABLE READ transaction that has read or written.
  var snapshot: TransactionSnapshot? {
    guard options.isRepeatableRead, let snapshotIndex else { return nil }
    return TransactionSnapshot(index: snapshotIndex, indexes: snapshotIndexes)
  }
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

  /// Whether it has changed the tablet, not only locked it.
  func hasWritten(_ tablet: TabletID) -> Bool {
    writers[tablet]?.recorder?.hasChanges == true || overlays[tablet]?.isEmpty == false
  }

  /// The `definitionIndex` of the definition that it has given to the tablet; nil: none.
  func definitionIndex(of tablet: TabletID) -> UInt64? {
    guard let given = definitions[tablet] else { return nil }
    return (writers[tablet]?.recorder?.definition ?? overlays[tablet]?.definition).map {
      given[$0].table.definitionIndex
    }
  }

  /// Whether it must keep the tablet's lock, because it has changed or locked rows there.
  func needsLock(_ tablet: TabletID) -> Bool { hasWritten(tablet) || overlays[tablet]?.holdsRows == true }

  init(id: TransactionID, options: TransactionOptions) {
    self.id = id
    self.options = options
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
    while !hasEnded { await withUnsafeContinuation { endWaiters.append($0) } }
    return false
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
