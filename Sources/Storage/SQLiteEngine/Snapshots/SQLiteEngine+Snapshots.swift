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
    guard let checkpoints else {
      return try await writeCopy(to: path, index, nodeState, isCompressed: isCompressed, onFixed: onFixed)
    }
    try await checkpoints.take(at: index, nodeState: { nodeState }, onFixed: onFixed)
    try await onWorker { [manifest = checkpoints.manifest] () throws(FileError) in
      try FileSystem.write(path, manifest.encoded)
    }
  }

  package func restoreSnapshot(from path: String) async throws(SQLError) -> EngineState {
    try await SnapshotRestore(engine: self).run(from: path)
  }

  package func stateBytes(inSnapshot path: String) async -> Int? {
    await workers.run { SnapshotBytes.contentBytes(of: path) }
  }

  package func readSnapshot(
    of only: [TabletID]?, index: UInt64, nodeState: [UInt8], onFixed: @escaping @LoopActor () -> Void,
    isNeeded: @LoopActor (SnapshotTablet) async throws(SQLError) -> Bool, into take: SnapshotSink
  ) async throws(SQLError) {
    let snapshot = try await beginSnapshot(of: only)
    let ids = snapshot.pending.sorted()
    onFixed()
    let result: Result<Void, SQLError>
    do throws(SQLError) {
      try await take(SnapshotFile.header(EngineState(index: index, nodeState: nodeState), tablets: ids.count))
      for id in ids { try await snapshot.read(id, if: isNeeded, into: take) }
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
  /// - Parameter only: nil: all tablets.
  func beginSnapshot(of only: [TabletID]?) async throws(SQLError) -> SnapshotInProgress {
    try await lanes.settleReplacements()
    let ids = only?.filter { tablets[$0] != nil } ?? Array(tablets.keys)
    acceptance += 1
    let snapshot = SnapshotInProgress(Set(ids), acceptance, self)
    snapshots.append(snapshot)
    return snapshot
  }

  func end(_ snapshot: SnapshotInProgress) async {
    snapshots.removeAll { $0 === snapshot }
    await snapshot.close()
  }

  /// Called before tablets change. Fixes them for the snapshots that began before the entries that change them.
  func fixForSnapshots(_ ids: some Sequence<TabletID>, _ acceptance: UInt64) async {
    for snapshot in snapshots where snapshot.acceptance < acceptance {
      for id in ids where snapshot.contains(id) { _ = await snapshot.fixed(id).value }
    }
  }
}
