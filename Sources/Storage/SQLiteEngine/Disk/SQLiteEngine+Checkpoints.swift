import EventLoop
import Metadata
import SQLTypes
import StorageEngine

extension SQLiteEngine {
  /// By then the kernel has tried to write a change (vm.dirty_expire_centisecs is 30 s).
  private static let writeBackNanoseconds: UInt64 = 60_000_000_000
  /// How long a replaced file keeps its name, for readers that are about to open it.
  private static let replacedMilliseconds = 10_000

  package var isDurable: Bool { checkpoints != nil }
  package var hasUnsyncedChanges: Bool { checkpoints?.isDue == true }

  package func makeDurable() {
    guard checkpoints == nil, !maker.hasOverlays else { return }
    checkpoints = Checkpoints(self, manifest: nil)
    maker.addChecksums()
  }

  package func checkpoint(at index: UInt64, nodeState: NodeStateSource, onFixed: @LoopActor () -> Void)
    async throws(SQLError)
  {
    if let checkpoints { return try await checkpoints.take(at: index, nodeState: nodeState, onFixed: onFixed) }
    onFixed()
    try await lanes.settle(nil)
    let state = EngineState(index: index, nodeState: try await nodeState())
    if let storedTablets { return try await storedTablets.checkpoint(state) }
    try await checkWriteBack()
    try await onWorker { [directory] () throws(FileError) in try directory.writeUnsyncedCheckpoint(state) }
  }

  package func isFatal(_ error: SQLError) -> Bool {
    isDurable ? directory.durable.syncFailure != nil : error.sqlState == .dataCorrupted
  }

  /// Notes that the tablet contains the shard's entries up to the index.
  func contains(_ tablet: TabletID, through index: UInt64) {
    if let place = tablets.index(forKey: tablet) { tablets.values[place].appliedIndex = index }
    changedAt[tablet] = Loop.roughlyNow
    checkpoints?.changed.insert(tablet)
  }

  /// Throws XX001 if the kernel has lost changes of tablets; the node must then restart.
  ///
  /// It writes unsynced pages at its own pace. If the disk refuses one, it drops the page, and later reads return the old content.
  func checkWriteBack() async throws(SQLError) {
    let (now, changed, directory, isDurable) = (Loop.now, changedAt, directory, isDurable)
    let lost = await workers.run { () -> [(TabletID, FileError)] in
      changed.keys.sorted().compactMap { id in
        guard let error = directory.lostWrites(of: id) else { return nil }
        if isDurable { directory.durable.fail(error) } else { try? directory.distrust(id) }
        return (id, error)
      }
    }
    for (id, time) in changed where now - min(now, time) > Self.writeBackNanoseconds && changedAt[id] == time {
      changedAt[id] = nil
    }
    guard let (id, error) = lost.first else { return }
    throw SQLError(
      .dataCorrupted, "the disk has lost changes of tablet \(id): \(error)",
      hint: "The node starts anew, and brings the changes back from the shard's log.")
  }

  /// Makes a complete file, which is closed, the tablet's. The former one goes once no manifest needs it.
  func replaceFile(of id: TabletID, by path: String) async throws(SQLError) {
    let directory = directory
    let replaced = try await onWorker { () throws(FileError) in try directory.replaceTablet(id, by: path) }
    let version = directory.versions[id] ?? 0
    pool.retire(id)
    LoopActor.start { [self] in
      // If the engine is closed before, its next start removes them.
      try? await loopSleep(milliseconds: Self.replacedMilliseconds)
      while needsFormerFile(of: id, before: version) { try? await loopSleep(milliseconds: 1000) }
      guard !isEnding else { return }
      // A snapshot may have brought the tablet back under its first name.
      try? await remove(replaced.filter { !$0.hasPrefix(directory.tabletPath(id)) })
    }
  }

  private func needsFormerFile(of id: TabletID, before version: Int) -> Bool {
    guard let checkpoints, !isEnding, tablets[id] != nil, directory.versions[id] ?? 0 >= version else { return false }
    return checkpoints.manifest.tablets[id]?.version ?? 0 < version
  }

  /// Deletes files of tablets, whose space is freed gradually.
  func remove(_ files: [String]) async throws(SQLError) {
    try await onWorker { [directory, remover] () throws(FileError) in
      directory.durable.forget(files)
      try remover.remove(files)
    }
  }
}
