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
      for id in ids { try await snapshot.read(id, into: take) }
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
    let snapshot = SnapshotInProgress(Set(ids), acceptance, lanes, workers, directory, scratch: scratch)
    snapshots.append(snapshot)
    return snapshot
  }

  func end(_ snapshot: SnapshotInProgress) async {
    snapshots.removeAll { $0 === snapshot }
    await snapshot.close()
  }

  /// Called before tablets change. Opens the read transactions of snapshots that began before the entries that change
  /// the tablets.
  func fixForSnapshots(_ ids: some Sequence<TabletID>, _ acceptance: UInt64) async {
    for snapshot in snapshots where snapshot.acceptance < acceptance {
      for id in ids where snapshot.contains(id) { _ = await snapshot.fixed(id).value }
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
    history.beginning = .init(at: highestIndex)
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
