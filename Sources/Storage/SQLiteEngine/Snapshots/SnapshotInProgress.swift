import EventLoop
import Metadata
import SQLTypes
import StorageEngine

/// A snapshot that is being written. A tablet is fixed when its turn comes, or just before it changes.
/// So even with very many tablets only those that changed meanwhile are open.
@LoopActor
final class SnapshotInProgress {
  /// Tablets that have neither changed nor been written yet.
  private(set) var pending: Set<TabletID>
  /// Set when all tablets were replaced: the snapshot is useless.
  var isOvertaken = false
  /// Its place among the calls that bring entries, see `SQLiteEngine.acceptance`.
  let acceptance: UInt64
  /// Tablets that are fixed, but not written yet.
  private var fixing: [TabletID: Task<Result<FixedTablet, EngineFailure>, Never>] = [:]
  /// Jobs that were accepted before it and not applied yet.
  private var underWay: [TabletID: ApplyLanes.Job]
  private let engine: SQLiteEngine

  init(_ pending: Set<TabletID>, _ acceptance: UInt64, _ engine: SQLiteEngine) {
    (self.pending, self.acceptance, underWay) = (pending, acceptance, engine.lanes.last)
    self.engine = engine
  }

  /// Whether the tablet is in it and has not been read yet.
  func contains(_ id: TabletID) -> Bool { pending.contains(id) || fixing[id] != nil }

  /// Runs the body with a tablet, which is forgotten afterwards.
  func with<Value>(_ id: TabletID, _ body: @LoopActor (FixedTablet) async throws(SQLError) -> Value)
    async throws(SQLError) -> Value
  {
    // Entries that were accepted before the snapshot are part of it.
    await underWay.removeValue(forKey: id)?.done()
    if let failure = engine.lanes.failure { throw failure }
    try requireCurrent()
    let tablet = try await fixed(id).value.mapError(\.error).get()
    let value = try await body(tablet)
    try requireCurrent()
    fixing[id] = nil
    return value
  }

  func read(
    _ id: TabletID, if isNeeded: @LoopActor (SnapshotTablet) async throws(SQLError) -> Bool, into take: SnapshotSink
  )
    async throws(SQLError)
  {
    try await with(id) { (tablet) async throws(SQLError) in
      guard try await isNeeded(tablet.description) else { return }
      var part = SnapshotFile.Part(id, length: tablet.sizeBytes)
      while part.offset < part.length {
        let bytes: [UInt8]
        (bytes, part) = try await engine.workers.run { [part] in
          var part = part
          return Result { () throws(SQLError) in (part.framed(try tablet.bytes(from: part.offset)), part) }
        }.get()
        try requireCurrent()
        try await take(bytes)
      }
    }
  }

  /// Takes the tablet's present version, once.
  func fixed(_ id: TabletID) -> Task<Result<FixedTablet, EngineFailure>, Never> {
    if let task = fixing[id] { return task }
    pending.remove(id)
    let (workers, sources, isLost) = (engine.workers, engine.history.sources, engine.tablets[id]?.isLost == true)
    let task = Task { @LoopActor () -> Result<FixedTablet, EngineFailure> in
      guard !isLost else {
        return .failure(EngineFailure(error: SQLError(.dataCorrupted, "this replica has lost tablet \(id)")))
      }
      return await workers.run { Result { () throws(EngineFailure) in try FixedTablet(id, sources) } }
    }
    fixing[id] = task
    return task
  }

  func close() async {
    for task in exchange(&fixing, with: [:]).values { _ = await task.value }
  }

  private func requireCurrent() throws(SQLError) {
    if isOvertaken { throw SQLError(.internalError, "the tablets were replaced while a snapshot of them was written") }
  }
}
