import Coordination
import EventLoop
import Metadata
import RPC
import SQLTypes
import StorageEngine

/// The transactions that compute nodes have open at this leader. If a compute node falls silent, its transactions are
/// rolled back. That needs no fence: a transaction cannot commit without this shard if it has locked rows here.
@LoopActor
final class OpenTransactions {
  /// An open transaction.
  final class Entry {
    let id: TransactionName
    let openedAt = Loop.now
    /// That of the compute node's loop; 0: none.
    var epoch: UInt64 = 0
    /// Of its newest request.
    var sequence: UInt64 = 0
    /// Counted by the timer, so a pause of this process does not count.
    fileprivate var silentMilliseconds = 0
    /// Whether the compute node's last connection is still open.
    var isConnected: @LoopActor () -> Bool
    /// When that connection was found closed.
    fileprivate var lostAt: UInt64?
    /// A request is running in it.
    var isBusy = false
    /// Its running request was cancelled.
    fileprivate(set) var isStopped = false
    /// Its changes are being logged, so only the log can end it.
    var isCommitting = false
    /// The next leader can go on with it: it only holds a session's advisory locks, or has only read a snapshot.
    var outlivesLeader = false
    /// It holds advisory locks, which are free only when its epoch is retired.
    var outlivesSilence = false
    /// It is one request, for which no signs of life are sent.
    var isBrief = false
    /// `RequestShape.mayNeedTablets` of any of its requests that had to wait.
    var mayNeedTablets = false
    /// Tablets to which all commits up to its snapshot have been applied.
    var settled: (snapshot: Timestamp, tablets: Set<TabletID>) = (.zero, [])
    /// The one that its last request has used.
    var lastTablet: TabletID?
    fileprivate var waiters: [UnsafeContinuation<Void, Never>] = []
    init(id: TransactionName, isConnected: @escaping @LoopActor () -> Bool) {
      self.id = id
      self.isConnected = isConnected
    }

    /// Notes a sign of life from the compute node.
    func heard(on isConnected: @escaping @LoopActor () -> Bool) {
      silentMilliseconds = 0
      lostAt = nil
      self.isConnected = isConnected
    }
  }

  /// A transaction without a request or a sign of life for this long is rolled back.
  static let silenceMilliseconds = 20_000
  /// The same for one that may keep others waiting.
  private static let lockingSilenceMilliseconds = 3500
  /// A transaction whose compute node has been disconnected for this long is rolled back too. A node that is alive
  /// reconnects sooner.
  private static let disconnectedMilliseconds = 1500
  private static let reapMilliseconds = 500
  /// Most open transactions.
  static let maximum = 10_000

  private let engine: any StorageEngine
  private var entries: [TransactionName: Entry] = [:]
  /// For each epoch, the newest request of the transactions that were rolled back without their compute node's knowledge.
  private var droppedSequences: [UInt64: UInt64] = [:]
  private var timer: LoopTimer?

  init(engine: any StorageEngine) {
    self.engine = engine
    timer = LoopTimer(everyMilliseconds: Self.reapMilliseconds) {
      [weak self] in self?.reap()
    }
  }

  var count: Int { entries.count }

  /// Whether one of them may wait for more than rows.
  var mayNeedTablets: Bool { entries.values.contains { $0.mayNeedTablets } }

  subscript(id: TransactionName) -> Entry? { entries[id] }

  var all: [Entry] { Array(entries.values) }

  /// Begins a transaction, also in the engine.
  func open(
    _ id: TransactionName, options: TransactionOptions, isConnected: @escaping @LoopActor () -> Bool
  ) throws(SQLError) -> Entry {
    guard entries.count < Self.maximum else {
      throw SQLError(
        .tooManyConnections, "too many transactions are open on the shard", hint: "Retry after others have ended.")
    }
    try engine.begin(id, options: options)
    let entry = Entry(id: id, isConnected: isConnected)
    entries[id] = entry
    return entry
  }

  /// Cancels the running request. The transaction stays open.
  func stop(_ entry: Entry) {
    guard entry.isBusy, !entry.isCommitting else { return }
    entry.isStopped = true
    engine.interrupt(entry.id)
  }

  /// Marks the running request as ended. The transaction stays open.
  func rest(_ entry: Entry) {
    entry.isBusy = false
    entry.isStopped = false
    entry.silentMilliseconds = 0
    wake(entry)
  }

  /// Removes a transaction that has ended in the engine.
  func close(_ entry: Entry) {
    if entries[entry.id] === entry { entries[entry.id] = nil }
    entry.isBusy = false
    wake(entry)
  }

  /// Rolls it back, unless its changes are being logged.
  func rollback(_ entry: Entry) async {
    guard !entry.isCommitting else { return }
    await engine.rollback(entry.id)
    close(entry)
  }

  /// Rolls it back although its compute node may still go on with it.
  func drop(_ entry: Entry) {
    noteDropped(entry)
    Task { await rollback(entry) }
  }

  /// Whether a first request may be a delayed try of a dropped transaction. If it opened that again, its COMMIT would succeed without the
  /// later statements.
  func mayBeOfDropped(epoch: UInt64, sequence: UInt64) -> Bool { sequence < droppedSequences[epoch] ?? 0 }

  private func noteDropped(_ entry: Entry) {
    // Tickets and advisory locks have sequences of their own.
    guard entry.epoch > 0, !entry.isBrief, !entry.outlivesSilence else { return }
    droppedSequences[entry.epoch] = max(entry.sequence, droppedSequences[entry.epoch] ?? 0)
  }

  /// Waits until no request is running in it.
  func rested(_ entry: Entry) async {
    while entry.isBusy { await withUnsafeContinuation { entry.waiters.append($0) } }
  }

  /// Forgets all transactions after the leadership was lost. The engine rolls them back.
  func forgetAll() {
    let all = Array(entries.values)
    entries = [:]
    for entry in all {
      noteDropped(entry)
      if !entry.isBusy { wake(entry) }
    }
  }

  /// Rolls back the transactions of fenced loops. Those from before feature level 29 have no epoch.
  func rollbackEnded(_ roster: EpochRoster) {
    droppedSequences = droppedSequences.filter { !roster.hasEnded($0.key) }
    for entry in entries.values where !entry.outlivesSilence && entry.epoch > 0 && roster.hasEnded(entry.epoch) {
      Task { await rollback(entry) }
    }
  }

  func stop() { timer?.cancel() }

  private func wake(_ entry: Entry) {
    let waiting = entry.waiters
    entry.waiters = []
    for waiter in waiting { waiter.resume() }
  }

  private func reap() {
    let now = Loop.now
    for entry in entries.values where !entry.outlivesSilence && !entry.isBrief {
      let mayLock = entry.epoch > 0 && !entry.outlivesLeader
      guard mayLock || !entry.isBusy else { continue }
      entry.silentMilliseconds += Self.reapMilliseconds
      if entry.isConnected() { entry.lostAt = nil } else { entry.lostAt = entry.lostAt ?? now }
      let isLost = entry.lostAt.map { now - $0 > UInt64(Self.disconnectedMilliseconds) * 1_000_000 } ?? false
      let patience = mayLock ? RoundTrip.extend(Self.lockingSilenceMilliseconds, trips: 2) : Self.silenceMilliseconds
      guard isLost || entry.silentMilliseconds > patience else { continue }
      drop(entry)
    }
  }
}
