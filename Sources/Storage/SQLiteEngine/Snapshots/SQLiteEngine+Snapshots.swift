import EventLoop
import Metadata
import SQLTypes
import SQLite
import StorageEngine

extension SQLiteEngine {
  package func writeSnapshot(
    to path: String, index: UInt64, nodeState: [UInt8], isCompressed: Bool,
    onFixed: @escaping @LoopActor () -> Void
  ) async throws(SQLError) {
    var writer = SnapshotBytes.Writer(path: path, isCompressed: isCompressed)
    try await readSnapshot(of: nil, index: index, nodeState: nodeState, scratch: path + ".tablet", onFixed: onFixed) {
      (bytes) async throws(SQLError) in
      writer = try await onWorker { [writer] () throws(FileError) in
        var writer = writer
        try writer.append(bytes)
        return writer
      }
    }
    try await onWorker { [writer] () throws(FileError) in try writer.finish() }
  }

  package func stateBytes(inSnapshot path: String) async -> Int? {
    await workers.run { SnapshotBytes.contentBytes(of: path) }
  }

  package func readSnapshot(
    of only: [TabletID]?, index: UInt64, nodeState: [UInt8], scratch: String,
    onFixed: @escaping @LoopActor () -> Void, into take: SnapshotSink
  ) async throws(SQLError) {
    let snapshot = try await beginSnapshot(of: only, scratch: scratch)
    let ids = snapshot.pending.sorted()
    onFixed()
    let result: Result<Void, SQLError>
    do throws(SQLError) {
      try await take(SnapshotFile.header(EngineState(index: index, nodeState: nodeState), tablets: ids.count))
      for id in ids { try await read(id, of: snapshot, into: take) }
      result = .success(())
    } catch {
      result = .failure(error)
    }
    await end(snapshot)
    try result.get()
    // If the kernel has lost writes, the snapshot may contain old pages.
    try await checkWriteBack()
  }

  /// Keeps tablets readable as the entries accepted so far leave them, until `end`.
  ///
  /// - Parameters:
  ///   - only: nil: all tablets.
  ///   - scratch: see `FixedTablet`.
  func beginSnapshot(of only: [TabletID]?, scratch: String?) async throws(SQLError) -> SnapshotInProgress {
    try await lanes.settleReplacements()
    let ids = only?.filter { tablets[$0] != nil } ?? Array(tablets.keys)
    acceptance += 1
    let snapshot = SnapshotInProgress(Set(ids), acceptance, lanes.last, scratch: scratch)
    snapshots.append(snapshot)
    return snapshot
  }

  func end(_ snapshot: SnapshotInProgress) async {
    snapshots.removeAll { $0 === snapshot }
    for task in snapshot.fixing.values {
      if case .success(let tablet) = await task.value { await workers.run { tablet.close() } }
    }
  }

  /// Runs the body with a tablet of the snapshot, which is closed afterwards.
  func with<Value>(
    _ id: TabletID, of snapshot: SnapshotInProgress, _ body: @LoopActor (FixedTablet) async throws(SQLError) -> Value
  ) async throws(SQLError) -> Value {
    // Entries that were accepted before the snapshot are part of it.
    await snapshot.underWay.removeValue(forKey: id)?.done()
    if let failure = lanes.failure { throw failure }
    try snapshot.requireCurrent()
    let tablet = try await fixed(id, in: snapshot).value.mapError(\.error).get()
    let value = try await body(tablet)
    try snapshot.requireCurrent()
    snapshot.fixing[id] = nil
    await workers.run { tablet.close() }
    return value
  }

  private func read(_ id: TabletID, of snapshot: SnapshotInProgress, into take: SnapshotSink) async throws(SQLError) {
    try await with(id, of: snapshot) { (tablet) async throws(SQLError) in
      while let bytes = try await workers.run({ Result { () throws(SQLError) in try tablet.next() } }).get() {
        try snapshot.requireCurrent()
        if !bytes.isEmpty { try await take(bytes) }
      }
    }
  }

  private func fixed(_ id: TabletID, in snapshot: SnapshotInProgress) -> Task<Result<FixedTablet, EngineFailure>, Never>
  {
    if let task = snapshot.fixing[id] { return task }
    snapshot.pending.remove(id)
    let path = directory.tabletPath(id)
    let task = Task { @LoopActor [workers, scratch = snapshot.scratch] in
      await workers.run { Result { () throws(EngineFailure) in try FixedTablet(id, path: path, scratch: scratch) } }
    }
    snapshot.fixing[id] = task
    return task
  }

  /// Called before tablets change. Opens the read transactions of snapshots that began before the entries that change
  /// the tablets.
  func fixForSnapshots(_ ids: some Sequence<TabletID>, _ acceptance: UInt64) async {
    for snapshot in snapshots where snapshot.acceptance < acceptance {
      for id in ids where snapshot.contains(id) {
        _ = await fixed(id, in: snapshot).value
      }
    }
  }

  package func restoreSnapshot(from path: String) async throws(SQLError) -> EngineState {
    try await lanes.settle(nil)
    await abandonShadows()
    await rollbackAll()
    for snapshot in snapshots { snapshot.isOvertaken = true }
    let (state, found) = try await withSpace { await unpack(path) }
    for id in found.keys {
      pool.retire(id)
      changedAt[id] = Loop.now
    }
    tablets = found
    notingChanges = Set(found.lazy.filter(\.value.notesChanges).map(\.key))
    hiddenKeys = [:]
    highestIndex = state.index
    return state
  }

  /// Replaces all tablets by those of a snapshot.
  private func unpack(_ path: String) async -> Result<(EngineState, [TabletID: TabletSummary]), SQLError> {
    let directory = directory
    let unpacked: Result<EngineState, SQLError> = await workers.run {
      do throws(SnapshotFile.Failure) {
        return .success(try SnapshotFile.unpack(path, into: directory))
      } catch {
        // The disk may be full: free what was unpacked so far.
        try? FileSystem.remove(directory.restoring)
        return .failure(error.sqlError)
      }
    }
    let state: EngineState
    switch unpacked {
    case .success(let found): state = found
    case .failure(let error): return .failure(error)
    }
    for id in tablets.keys { pool.retire(id) }
    await history.removeAll()
    await pool.closeAll()
    return await workers.run { directory.adopt(state) }.map { (state, $0) }
  }
}

/// A snapshot that is being written. A tablet's read transaction begins when its turn comes, or just before it changes.
/// So even with very many tablets only those that changed meanwhile are open.
@LoopActor
final class SnapshotInProgress {
  /// Tablets that have neither changed nor been written yet.
  fileprivate var pending: Set<TabletID>
  /// Tablets with an open read transaction, not written yet.
  fileprivate var fixing: [TabletID: Task<Result<FixedTablet, EngineFailure>, Never>] = [:]
  fileprivate let scratch: String?
  /// Set when all tablets were replaced: the snapshot is useless.
  var isOvertaken = false
  /// Its place among the calls that bring entries, see `SQLiteEngine.acceptance`.
  let acceptance: UInt64
  /// Jobs that were accepted before it and not applied yet.
  fileprivate var underWay: [TabletID: ApplyLanes.Job]

  fileprivate init(
    _ pending: Set<TabletID>, _ acceptance: UInt64, _ underWay: [TabletID: ApplyLanes.Job], scratch: String?
  ) {
    self.pending = pending
    self.acceptance = acceptance
    self.underWay = underWay
    self.scratch = scratch
  }

  /// Whether the tablet is in it and has not been read yet.
  func contains(_ id: TabletID) -> Bool { pending.contains(id) || fixing[id] != nil }

  fileprivate func requireCurrent() throws(SQLError) {
    if isOvertaken { throw SQLError(.internalError, "the tablets were replaced while a snapshot of them was written") }
  }
}
