import EventLoop
import Metadata
import SQLTypes
import StorageEngine

/// See `StorageEngine.restoreSnapshot`.
@LoopActor
struct SnapshotRestore {
  let engine: SQLiteEngine

  func run(from path: String) async throws(SQLError) -> EngineState {
    let listed = try await engine.onWorker { () throws(FileError) -> [UInt8]? in
      try FileSystem.read(path, at: 0, count: Manifest.magic.count) == Manifest.magic ? FileSystem.read(path) : nil
    }
    if listed != nil { engine.makeDurable() }
    let gate = engine.checkpoints?.gate
    await gate?.enter()
    defer { gate?.leave() }
    try await engine.lanes.settle(nil)
    await engine.abandonShadows()
    await engine.rollbackAll()
    for snapshot in engine.snapshots { snapshot.isOvertaken = true }
    let state = if let listed { try await follow(listed) } else { try await unpack(path) }
    engine.hiddenKeys = [:]
    engine.highestIndex = state.index
    engine.history.beginning = .init(at: state.index)
    if !engine.wantedTablets.isEmpty { engine.onWanted?(nil) }
    return state
  }

  /// Keeps the tablets that are as new as another replica's manifest says.
  private func follow(_ bytes: [UInt8]) async throws(SQLError) -> EngineState {
    guard let manifest = Manifest(encoded: bytes) else { throw SnapshotFile.Failure.damaged("its list").sqlError }
    let outdated = engine.tablets.filter { id, own in
      manifest.tablets[id].map { $0.isLost || own.appliedIndex < $0.appliedIndex } ?? true
    }.keys
    for id in outdated { engine.tablets[id] = nil }
    for id in manifest.tablets.keys where engine.tablets[id] == nil { engine.lose(id) }
    engine.checkpoints?.changed.formUnion(outdated)
    engine.notingChanges.subtract(outdated)
    engine.wantedTablets.formIntersection(engine.tablets.keys)
    await closeFiles(of: outdated)
    try await engine.remove(outdated.flatMap(engine.directory.tabletFiles))
    return manifest.state
  }

  /// Replaces all tablets by those of a snapshot.
  private func unpack(_ path: String) async throws(SQLError) -> EngineState {
    let (directory, isDurable) = (engine.directory, engine.isDurable)
    let (state, found) = try await engine.withSpace {
      () -> Result<(EngineState, [TabletID: TabletSummary]), SQLError> in
      switch await engine.workers.run({ SnapshotFile.unpack(path, into: directory) }) {
      case .failure(let error): return .failure(error)
      case .success(let state):
        await closeFiles(of: engine.tablets.keys)
        return await engine.workers.run { directory.adopt(state, isDurable: isDurable) }.map { (state, $0) }
      }
    }
    for id in found.keys {
      engine.pool.retire(id)
      engine.changedAt[id] = Loop.now
    }
    (engine.tablets, engine.wantedTablets) = (found, [])
    engine.notingChanges = Set(found.lazy.filter(\.value.notesChanges).map(\.key))
    engine.checkpoints?.beginAnew()
    return state
  }

  private func closeFiles(of ids: some Sequence<TabletID>) async {
    for id in ids { engine.pool.retire(id) }
    await engine.history.removeAll()
    await engine.pool.closeAll()
  }
}
