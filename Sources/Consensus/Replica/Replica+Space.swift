import EventLoop
import Raft
import ReplicaCore

/// Gives disk space back. `SpacePolicy` says when.
extension Replica {
  /// What the log and the latest snapshot take beside a state of this size.
  package func spaceUse(stateBytes: Int) async -> SpacePolicy.Use {
    if snapshots.latest?.metadata.index != measuredSnapshot { await measureSnapshot() }
    return SpacePolicy.Use(
      stateBytes: stateBytes, logBytes: log?.sizeBytes(after: core.raft.snapshot.index) ?? 0,
      snapshotBytes: snapshots.latest?.sizeBytes ?? 0, snapshotStateBytes: core.latestSnapshotBytes)
  }

  /// The size of the log behind an entry.
  package func logBytes(after index: UInt64) -> Int { log?.sizeBytes(after: index) ?? 0 }

  func measureSnapshot() async {
    let latest = snapshots.latest
    let stateBytes = if let latest { await machine.stateBytes(inSnapshot: latest.path) } else { Int?.none }
    (measuredSnapshot, core.latestSnapshotBytes) = (latest?.metadata.index, stateBytes ?? latest?.sizeBytes ?? 0)
  }

  /// Drops the log's files before the snapshot, unless a follower or an operation under way needs them.
  package func trimLog() {
    guard let log else { return }
    core.heldIndex = max(1, machine.heldIndex ?? .max)
    handle(.trimLog(through: log.droppable(before: core.raft.snapshot.index, keptBytes: 0)))
  }

  /// Deletes the snapshots before the one that the log continues, unless one may still be read.
  package func removeOlderSnapshots() async {
    guard log != nil, snapshotsBeingSent == 0, !core.hasSnapshotToRestore else { return }
    await snapshots.remove(before: core.raft.snapshot.index)
  }
}
