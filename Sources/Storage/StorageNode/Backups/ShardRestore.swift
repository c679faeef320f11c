import EventLoop
import Raft
import Replica

extension StorageNodeConfiguration {
  /// Writes the data directory of a new replica from a backup: a snapshot, and a log that the node applies when it starts.
  /// Blocks.
  ///
  /// - Parameters:
  ///   - index: the last entry in the snapshot; 0 if there is none.
  ///   - snapshot: returns its bytes, then nil.
  ///   - entries: returns those after it, then nil.
  @LoopActor
  package func restore(at index: UInt64, snapshot: () throws -> [UInt8]?, entries: () throws -> [CommittedEntry]?)
    throws
  {
    var next = index + 1
    try NewReplicaDirectory.create(
      replica, at: LogPosition(index: index, term: min(index, 1)), pieces: snapshot, history: { nil },
      following: { try entries().map { NewReplicaDirectory.withoutGaps($0, next: &next) } })
  }
}
