import EventLoop
import Metadata
import SQLTypes
import StorageEngine

/// A snapshot that is being written. A tablet's read transaction begins when its turn comes, or just before it changes.
/// So even with very many tablets only those that changed meanwhile are open.
@LoopActor
final class SnapshotInProgress {
  /// Tablets that have neither changed nor been written yet.
  private(set) var pending: Set<TabletID>
  /// Set when all tablets were replaced: the snapshot is useless.
  var isOvertaken = false
  /// Its place among the calls that bring entries, see `SQLiteEngine.acceptance`.
  let acceptance: UInt64
  /// Tablets with an open read transaction, not written yet.
  private var fixing: [TabletID: Task<Result<FixedTablet, EngineFailure>, Never>] = [:]
  /// Jobs that were accepted before it and not applied yet.
  private var underWay: [TabletID: ApplyLanes.Job]
  private let lanes: ApplyLanes
  private let workers: WorkerPool
  private let directory: EngineDirectory
  private let scratch: String?

  init(
    _ pending: Set<TabletID>, _ acceptance: UInt64, _ lanes: ApplyLanes, _ workers: WorkerPool,
    _ directory: EngineDirectory, scratch: String?
  ) {
    (self.pending, self.acceptance, underWay) = (pending, acceptance, lanes.last)
    (self.lanes, self.workers, self.directory, self.scratch) = (lanes, workers, directory, scratch)
  }

  /// Whether the tablet is in it and has not been read yet.
  func contains(_ id: TabletID) -> Bool { pending.contains(id) || fixing[id] != nil }

  /// Runs the body with a tablet, which is closed afterwards.
  func with<Value>(_ id: TabletID, _ body: @LoopActor (FixedTablet) async throws(SQLError) -> Value)
    async throws(SQLError) -> Value
  {
    // Entries that were accepted before the snapshot are part of it.
    await underWay.removeValue(forKey: id)?.done()
    if let failure = lanes.failure { throw failure }
    try requireCurrent()
    let tablet = try await fixed(id).value.mapError(\.error).get()
    let value = try await body(tablet)
    try requireCurrent()
    fixing[id] = nil
    await workers.run { tablet.close() }
    return value
  }

  func read(_ id: TabletID, into take: SnapshotSink) async throws(SQLError) {
    try await with(id) { (tablet) async throws(SQLError) in
      while let bytes = try await workers.run({ Result { () throws(SQLError) in try tablet.next() } }).get() {
        try requireCurrent()
        if !bytes.isEmpty { try await take(bytes) }
      }
    }
  }

  /// Opens the tablet's read transaction, once.
  func fixed(_ id: TabletID) -> Task<Result<FixedTablet, EngineFailure>, Never> {
    if let task = fixing[id] { return task }
    pending.remove(id)
    let task = Task { @LoopActor [workers, scratch, path = directory.tabletPath(id)] in
      await workers.run { Result { () throws(EngineFailure) in try FixedTablet(id, path: path, scratch: scratch) } }
    }
    fixing[id] = task
    return task
  }

  func close() async {
    for task in fixing.values {
      if case .success(let tablet) = await task.value { await workers.run { tablet.close() } }
    }
  }

  private func requireCurrent() throws(SQLError) {
    if isOvertaken { throw SQLError(.internalError, "the tablets were replaced while a snapshot of them was written") }
  }
}
