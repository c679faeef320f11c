import Coordination
import EventLoop
import Metadata
import SQLTypes
import SQLite
import StorageEngine
import StorageModel

/// Settings of the engine.
package struct SQLiteEngineConfiguration: Sendable {
  /// Holds all files of the engine; created if missing.
  package var directory: String
  /// Threads for SQLite's work.
  package var workers: Int
  /// Most idle connections to files, over all tablets.
  package var maximumIdleConnections: Int
  /// Most tablets whose newest version is kept ready for reading.
  package var maximumOpenTablets = 64
  /// A transaction's changes beyond this size go to a file.
  package var changeMemoryBytes = 8 << 20
  /// Most bytes of rows that a write or a locking read returns. They are kept in memory until they are locked.
  package var maximumRowBytes = MemoryBudget.maximumRowBytes
  /// A transaction that has had a snapshot for longer is rolled back.
  package var maximumSnapshotMilliseconds = SnapshotAge.maximumMilliseconds
  /// Most bytes of committed changes that are kept in memory for older snapshots.
  package var maximumHistoryBytes = 256 << 20
  /// From this size of a load on, followers may copy the leader's file: see `TabletCopies`.
  package var copiedLoadBytes = 16 << 20
  /// Pages of forks, versions and `LogTail`s beyond this size go to a file.
  package var pageMemoryBytes = min(max(ProcessMemory.limitBytes / 16, 64 << 20), 256 << 20)
  /// Space that is kept free: enough to apply what is already logged when the disk fills up, including entries that free
  /// space.
  package var reserveBytes = 16 << 20
  /// Whether the committed rows are in a `RowStore`: see `StoredTablets`.
  package var hasRowStore = false
  /// Throws if the kernel has lost writes to a file, see `WriteBack.check`.
  package var checkWriteBack: @Sendable (String) throws(FileError) -> Void = { (path) throws(FileError) in
    try WriteBack.check(path)
  }
  package typealias Sync = @Sendable (_ descriptor: Int32, _ path: String) throws(FileError) -> Void
  /// Every sync of a checkpoint. Tests replace it to learn what a power cut would leave.
  package var sync: Sync = { (descriptor, path) throws(FileError) in try WriteBack.sync(descriptor, path) }
  /// Settings for a storage process of the usual size.
  package init(directory: String, workers: Int = 3, maximumIdleConnections: Int = 64) {
    self.directory = directory
    self.workers = workers
    self.maximumIdleConnections = maximumIdleConnections
  }
}

/// The embedded engine: each tablet is one SQLite file in WAL mode.
///
/// The file holds committed rows only. Statements run on private forks of it (`TabletView`) and lock the rows that they
/// have written (`TabletLocks`). Their changes are recorded row by row (`ChangeRecorder`), and applied to the file of every
/// replica once they are logged (`ChangeApplier`).
@LoopActor
package final class SQLiteEngine: StorageEngine {
  package let directory: EngineDirectory
  let reserveBytes: Int
  let workers: WorkerPool
  let pool: ConnectionPool
  package var scanCounters: ScanCounters { pool.scanCounters }
  let remover = FileRemover()
  let maker: TabletMaker
  private let tabletSizes = TabletSizes()
  let tabletLocks = TabletLocks()
  package let spill: SpillStore
  let maximumRowBytes: Int
  private let maximumSnapshotMilliseconds: Int
  var gapLocks = GapLocks()
  var transactions: [TransactionName: EngineTransaction] = [:]
  /// Names the queries outside of transactions that have had to wait.
  var waitedQueries: UInt64 = 0
  /// The transaction of the last such query that did not wait, if it is still as new.
  var spareQuery: EngineTransaction?
  /// Why the engine ended transactions that their owners have not rolled back yet.
  var endReasons: [TransactionName: SQLError] = [:]
  package internal(set) var tablets: [TabletID: TabletSummary] = [:]
  package internal(set) var highestIndex: UInt64 = 0
  let history: ShardHistory
  var rowStore: (any RowStore)?
  let keyReads: KeyReads
  var storedTablets: StoredTablets? { rowStore.map { StoredTablets(self, $0) } }
  /// Held while a SERIALIZABLE transaction is checked.
  let serializing = SerialGate()
  /// When each tablet last changed, on the loop's clock. Tablets that the kernel has written back since are removed.
  var changedAt: [TabletID: UInt64] = [:]
  /// nil unless the tablets are durable.
  var checkpoints: Checkpoints?
  package internal(set) var wantedTablets: Set<TabletID> = []
  package var onWanted: (@LoopActor ((tablet: TabletID, problem: String)?) -> Void)?
  package var copyFromLeader: TabletCopySource?
  package var takeCheckpoint: (@LoopActor () async -> Void)?
  package var log: (@LoopActor (String) -> Void)?
  let copiedLoadBytes: Int
  /// The tablet that is being fetched for a repair.
  var replacing: TabletID?
  /// Entries that are applied in the background.
  let lanes = ApplyLanes()
  /// Incremented by each call of `accept` and by each snapshot, to tell which came first.
  var acceptance: UInt64 = 0
  /// Calls that wait for disk space.
  var waitingForSpace = 0
  /// Snapshots that are being written.
  var snapshots: [SnapshotInProgress] = []
  /// The highest hidden key that a transaction has given to a new row, in tables without a primary key.
  var hiddenKeys: [TabletID: Int64] = [:]
  /// Copies of tablets for schema changes.
  var shadows: [TabletID: ShadowBuilder] = [:]
  /// Tablets whose files list their changes for a copy, also one that an earlier process has made.
  var notingChanges: Set<TabletID> = []
  package var onFull: (@LoopActor (EngineSpace) -> Void)?
  package var onSetAside: (@LoopActor (TabletID) -> Void)?
  /// Whether logged entries wait for disk space.
  var isFull = false
  /// Transactions whose `apply` failed midway and will be retried, from their logged changes.
  var resumed: Set<TransactionName> = []
  /// Set by `stopWaiting`: nothing waits for disk space any more.
  private(set) var isEnding = false
  private var sweeper: LoopTimer?

  /// Idle connections are closed after this time.
  private static let idleMilliseconds = 30_000

  package init(_ configuration: SQLiteEngineConfiguration) {
    (reserveBytes, copiedLoadBytes) = (configuration.reserveBytes, configuration.copiedLoadBytes)
    let closer = WorkerThread(name: "closer")
    let store = PageStore(
      directory: configuration.directory, memoryBytes: configuration.pageMemoryBytes, closer: closer)
    directory = EngineDirectory(configuration, remover, store)
    maximumRowBytes = configuration.maximumRowBytes
    maximumSnapshotMilliseconds = configuration.maximumSnapshotMilliseconds
    spill = SpillStore(directory: directory.path, thresholdBytes: configuration.changeMemoryBytes, closer: closer)
    workers = WorkerPool(count: configuration.workers)
    keyReads = KeyReads(workers)
    maker = TabletMaker(directory, hasOverlays: configuration.hasRowStore)
    let directory = directory
    pool = ConnectionPool(
      workers: workers, maximumIdle: configuration.maximumIdleConnections,
      spill: spill, path: { directory.tabletPath($0) })
    history = ShardHistory(configuration, directory, workers, store, closer: closer)
  }

  package func open() async throws(SQLError) -> EngineState {
    // `close` breaks the cycles. A weak reference would slow down every retain and release.
    history.oldestSnapshot = { [self] in
      transactions.values.reduce(Moment.never) { $0.common($1.isSealed ? .never : $1.snapshot ?? .never) }
    }
    let directory = directory
    if directory.isFull { await useReserve() }
    history.damage.handler = { [self] in noteDamage(of: $0, in: $1, page: $2) }
    let contents = try await withSpace { await workers.run { directory.open() } }
    let found = contents.tablets
    tablets = found
    wantedTablets = Set(found.lazy.filter(\.value.isLost).map(\.key))
    if let manifest = contents.manifest {
      checkpoints = Checkpoints(self, manifest: manifest)
      maker.addChecksums()
    }
    notingChanges = Set(found.lazy.filter(\.value.notesChanges).map(\.key))
    highestIndex = found.values.map(\.appliedIndex).max() ?? 0
    history.beginning = .init(at: highestIndex)
    let interval = min(Self.idleMilliseconds / 3, maximumSnapshotMilliseconds)
    sweeper = LoopTimer(afterMilliseconds: interval, repeatMilliseconds: interval) { [self] in
      endOldSnapshots()
      pool.closeIdle(forMilliseconds: Self.idleMilliseconds)
      history.close(unusedSince: Self.time(agoMilliseconds: Self.idleMilliseconds))
      history.dropForks(unusedSince: Self.time(agoMilliseconds: interval))
      history.store.trim()
      Task { await renewReserve() }
    }
    await renewReserve()
    return contents.state
  }

  /// On the loop's clock, which begins with the process.
  private static func time(agoMilliseconds milliseconds: Int) -> UInt64 {
    let now = Loop.now
    return now - min(now, UInt64(milliseconds) * 1_000_000)
  }

  private func endOldSnapshots() {
    let time = Self.time(agoMilliseconds: maximumSnapshotMilliseconds)
    for transaction in transactions.values where transaction.lastSnapshot.map({ $0.since < time }) == true {
      end(transaction.id, SnapshotAge.exceeded)
    }
  }

  package func discard() async throws(SQLError) {
    try? await lanes.settle(nil)
    await abandonShadows()
    await rollbackAll()
    for snapshot in snapshots { snapshot.isOvertaken = true }
    for id in tablets.keys { pool.retire(id) }
    await history.removeAll()
    await pool.closeAll()
    let directory = directory
    try await onWorker { () throws(FileError) in try directory.discard() }
    tablets = [:]
    hiddenKeys = [:]
    highestIndex = 0
  }

  package func statistics() async -> EngineStatistics {
    var (sizes, total) = await tabletSizes.measure(Array(tablets.keys), changedAt: changedAt, in: directory, workers)
    if let stored = rowStore?.sizes { (sizes, total) = (stored, stored.values.reduce(0, +)) }
    var statistics = EngineStatistics(
      tablets: tablets.count, sizeBytes: total, openTransactions: transactions.count, sizes: sizes)
    statistics.uncheckedTablets = directory.durable.filesWithoutChecksums
    return statistics
  }

  package func occupancy(of tablet: TabletID) async -> TabletOccupancy? {
    await workers.run { [path = directory.tabletPath(tablet), isDurable] in
      TabletFile.occupancy(path, tablet, heapBar: isDurable ? .usual : nil)
    }
  }

  package func stopWaiting() { isEnding = true }

  package func close() async {
    sweeper?.cancel()
    history.damage.handler = nil
    try? await lanes.settle(nil)
    await abandonShadows()
    await rollbackAll()
    await history.removeAll()
    history.oldestSnapshot = { .never }
    await pool.closeAll()
    isEnding = true
    await workers.run { [directory, maker, isDurable] in
      maker.close()
      // If this fails, the CLEAN file is missing, and the next start checks whether the files can be trusted.
      if isDurable { directory.durable.close() } else { try? directory.markClean() }
    }
    remover.shutdown()
    workers.shutdown()
  }

  /// Runs file work on a worker.
  func onWorker<T: Sendable>(
    _ work: @escaping @Sendable () throws(FileError) -> T
  ) async throws(SQLError) -> T {
    let result: Result<T, SQLError> = await workers.run {
      do throws(FileError) {
        return .success(try work())
      } catch {
        return .failure(SQLError(error))
      }
    }
    return try result.get()
  }
}
