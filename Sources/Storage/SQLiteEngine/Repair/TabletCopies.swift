import EventLoop
import Metadata
import SQLTypes
import StorageEngine

/// Puts another replica's file in the place of a tablet's.
@LoopActor
struct TabletCopies {
  typealias Fetch = @LoopActor (SnapshotSink) async throws(SQLError) -> Void

  let engine: SQLiteEngine

  /// See `StorageEngine.replace`.
  func replace(_ tablet: TabletID, _ fetch: Fetch) async throws(SQLError) {
    engine.acceptance += 1
    let acceptance = engine.acceptance
    try await engine.lanes.hold(tablet) { () async throws(SQLError) in
      engine.replacing = tablet
      defer { engine.replacing = nil }
      let summary = try await receive(tablet, fetch) { _ in true }
      try await adopt(tablet, summary, acceptance)
      engine.history.replace(tablet, at: summary.appliedIndex)
    }
  }

  /// Takes the result of a load from the leader, if it fills several indexes and is larger than the tablet. Copying their
  /// pages costs a fraction of building them. Call it in the tablet's lane; the entry must be applied afterwards in any case.
  func copyIfLoad(_ entry: EngineEntry, _ acceptance: UInt64) async {
    guard engine.isDurable, let source = engine.copyFromLeader, entry.changesets.count == 1,
      case let changeset = entry.changesets[0], case let tablet = changeset.tabletID,
      changeset.bytes.count >= engine.copiedLoadBytes, changeset.definitions.isEmpty,
      let present = engine.tablets[tablet], present.awaits(entry.index), present.isUsable, present.indexes.count > 1,
      !engine.notingChanges.contains(tablet), case let path = engine.directory.tabletPath(tablet),
      await engine.workers.run({ (try? FileSystem.size(path)) ?? .max }) <= changeset.bytes.count
    else { return }
    do throws(SQLError) {
      let summary = try await receive(tablet) { (take) async throws(SQLError) in
        try await source(tablet, entry.index, take)
      } ifWanted: {
        $0.appliedIndex == entry.index
      }
      try await adopt(tablet, summary, acceptance)
      // The earlier commits can still be undone, as after a compaction.
      if let history = engine.history[tablet] { history.changeSchema(at: history.index, .keepsRows) }
    } catch {
      engine.log?("entry \(entry.index) is applied row by row: \(error.message)")
    }
  }

  /// Leaves the tablet's file in the directory `restoring`.
  private func receive(_ tablet: TabletID, _ fetch: Fetch, ifWanted isWanted: (TabletSummary) -> Bool)
    async throws(SQLError) -> TabletSummary
  {
    let (workers, path) = (engine.workers, engine.directory.restoringPath(tablet))
    try await engine.remove([path])
    let unpacker = try await engine.onWorker { [directory = engine.directory] () throws(FileError) in
      try SnapshotUnpacker(into: directory)
    }
    do throws(SQLError) {
      try await fetch { (bytes) async throws(SQLError) in
        try await workers.run { Result { () throws(SnapshotFile.Failure) in try unpacker.add(bytes) } }
          .mapError(\.sqlError).get()
      }
      let finding = await workers.run { (try? unpacker.finish()).map { _ in TabletFile.admit(path, tablet) } }
      guard case .tablet(let summary)? = finding, isWanted(summary) else {
        throw SQLError(.dataCorrupted, "the other replica has not sent a readable file of tablet \(tablet)")
      }
      return summary
    } catch {
      try? await engine.remove([path])
      throw error
    }
  }

  private func adopt(_ tablet: TabletID, _ summary: TabletSummary, _ acceptance: UInt64) async throws(SQLError) {
    await engine.fixForSnapshots([tablet], acceptance)
    await engine.abandonShadow(of: tablet)
    if !engine.isDurable {
      await engine.workers.run { [directory = engine.directory] in directory.register.add(tablet) }
    }
    try await engine.replaceFile(of: tablet, by: engine.directory.restoringPath(tablet))
    engine.tablets[tablet] = summary
    engine.wantedTablets.remove(tablet)
    if summary.notesChanges { engine.notingChanges.insert(tablet) } else { engine.notingChanges.remove(tablet) }
    engine.contains(tablet, through: summary.appliedIndex)
    engine.highestIndex = max(engine.highestIndex, summary.appliedIndex)
  }
}
