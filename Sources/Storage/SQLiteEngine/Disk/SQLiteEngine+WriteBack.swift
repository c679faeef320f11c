import EventLoop
import Metadata
import SQLTypes
import StorageEngine

// SQLite never syncs, so the kernel writes the tablets' files to disk at its own pace. If the disk refuses a write, the
// kernel drops the pages, and later reads return the old content. So each checkpoint asks the kernel about files that
// changed recently.
extension SQLiteEngine {
  /// By then the kernel has tried to write a change (vm.dirty_expire_centisecs is 30 s).
  private static let writeBackNanoseconds: UInt64 = 60_000_000_000

  /// Notes that the tablet contains the shard's entries up to the index.
  func contains(_ tablet: TabletID, through index: UInt64) {
    if let place = tablets.index(forKey: tablet) { tablets.values[place].appliedIndex = index }
    changedAt[tablet] = Loop.roughlyNow
  }

  /// Throws XX001 if the kernel has lost changes of tablets. Their files are deleted, and the node must restart.
  func checkWriteBack() async throws(SQLError) {
    let now = Loop.now
    let changed = changedAt
    let directory = directory
    let lost = await workers.run { () -> [(TabletID, FileError)] in
      changed.keys.sorted().compactMap { id in
        guard let error = directory.lostWrites(of: id) else { return nil }
        try? directory.distrust(id)
        return (id, error)
      }
    }
    for (id, time) in changed where now - min(now, time) > Self.writeBackNanoseconds && changedAt[id] == time {
      changedAt[id] = nil
    }
    guard let (id, error) = lost.first else { return }
    throw SQLError(
      .dataCorrupted, "the disk has lost changes of tablet \(id): \(error)",
      hint: "The node starts anew, and brings the tablet back from the shard's snapshot and log.")
  }
}
