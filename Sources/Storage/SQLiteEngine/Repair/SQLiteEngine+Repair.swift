import EventLoop
import Metadata
import SQLTypes
import StorageEngine

// Comparing and repairing single tablets.
extension SQLiteEngine {
  package func conflicts(of tablet: TabletID, skipped: Int, limit: Int) async throws(SQLError) -> [TabletConflict] {
    try await lanes.settle([tablet])
    let path = directory.tabletPath(tablet)
    return try await workers.run {
      Result { () throws(EngineFailure) in
        let connection = try TabletConnection(path: path, tablet: tablet, purpose: .reader, hasFunctions: false)
        defer { connection.close() }
        try connection.beginSnapshot()
        return try ConflictTable(connection).list(skipped: skipped, limit: limit)
      }
    }.mapError(\.error).get()
  }

  package func fix(_ tablets: [TabletID]) async throws(SQLError) -> any FixedTablets {
    TabletChecksums(self, try await beginSnapshot(of: tablets, scratch: nil))
  }

  package func replace(
    _ tablet: TabletID, fetch: @LoopActor (String) async throws(SQLError) -> Void
  ) async throws(SQLError) {
    acceptance += 1
    let (acceptance, directory) = (acceptance, directory)
    try await lanes.hold(tablet) { () async throws(SQLError) in
      try await onWorker { () throws(FileError) in
        try FileSystem.remove(directory.restoring)
        try FileSystem.remove(directory.fetched)
      }
      defer { for path in [directory.fetched, directory.restoring] { try? FileSystem.remove(path) } }
      try await fetch(directory.fetched)
      let summary = try await workers.run { Result { () throws(SQLError) in try directory.unpackFetched(tablet) } }
        .get()
      await fixForSnapshots([tablet], acceptance)
      await abandonShadow(of: tablet)
      let remover = remover
      try await onWorker { () throws(FileError) in
        let replaced = try directory.replaceTablet(tablet, by: directory.restoringPath(tablet))
        directory.register.add(tablet)
        // The next start removes what is left.
        try? remover.remove(replaced)
      }
      pool.retire(tablet)
      tablets[tablet] = summary
      history.replace(tablet, at: summary.appliedIndex)
      if summary.notesChanges { notingChanges.insert(tablet) } else { notingChanges.remove(tablet) }
      contains(tablet, through: summary.appliedIndex)
      highestIndex = max(highestIndex, summary.appliedIndex)
    }
  }
}

extension EngineDirectory {
  /// Unpacks a snapshot that must contain the tablet. Blocks.
  fileprivate func unpackFetched(_ tablet: TabletID) throws(SQLError) -> TabletSummary {
    do throws(SnapshotFile.Failure) { _ = try SnapshotFile.unpack(fetched, into: self) } catch { throw error.sqlError }
    guard case .tablet(let summary) = TabletFile.admit(restoringPath(tablet), tablet) else {
      throw SQLError(.dataCorrupted, "the other replica has not sent a readable file of tablet \(tablet)")
    }
    return summary
  }
}
