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
        let connection = try TabletConnection(path: path, tablet: tablet, purpose: .reader, functions: .never)
        defer { connection.close() }
        try connection.beginSnapshot()
        return try ConflictTable(connection).list(skipped: skipped, limit: limit)
      }
    }.mapError(\.error).get()
  }

  package func fix(_ tablets: [TabletID]) async throws(SQLError) -> any FixedTablets {
    TabletChecksums(self, try await beginSnapshot(of: tablets))
  }

  package func replace(
    _ tablet: TabletID, fetch: @LoopActor (SnapshotSink) async throws(SQLError) -> Void
  ) async throws(SQLError) {
    try await TabletCopies(engine: self).replace(tablet, fetch)
  }

  // MARK: Damage

  /// A reader has found a page whose checksum is wrong. The other pages stay in use until the tablet is replaced.
  ///
  /// - Parameter page: nil: one that describes the file.
  func noteDamage(of tablet: TabletID, in path: String, page: UInt32?) {
    guard isDurable, tablets[tablet] != nil, path == directory.tabletPath(tablet), wantedTablets.insert(tablet).inserted
    else { return }
    onWanted?((tablet, "\(page.map { "page \($0)" } ?? "the beginning") of \(path) is damaged"))
  }

  /// Passes over the tablet's entries from now on.
  func lose(_ tablet: TabletID) {
    tablets[tablet] = .lost
    wantedTablets.insert(tablet)
    notingChanges.remove(tablet)
    checkpoints?.changed.insert(tablet)
    pool.retire(tablet)
    history.replace(tablet, at: 0)
  }

  /// Gives up a file that an entry cannot be applied to because it is damaged.
  func givingUp(after failure: EngineFailure) async -> SQLError {
    guard failure.error.sqlState == .dataCorrupted, let id = failure.tabletID else { return failure.error }
    if !isDurable {
      await workers.run { [directory] in try? directory.distrust(id) }
    } else if tablets[id]?.isLost == false {
      await abandonShadow(of: id)
      lose(id)
      onWanted?((id, failure.error.message))
    }
    return failure.error
  }
}
