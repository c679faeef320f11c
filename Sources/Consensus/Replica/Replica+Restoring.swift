import EventLoop
import LogStore
import Raft
import ReplicaCore
import SegmentedLog

/// Brings the state up to the log at start.
extension Replica {
  /// Restores the log's snapshot if necessary; returns the last entry that the state contains. Changes `recovered` if
  /// the snapshot is lost.
  func restore(_ recovered: inout Raft.Recovered, _ log: LogStore) async throws(ReplicaStartError) -> UInt64 {
    do { try await snapshots.open() } catch { throw .other("\(error)") }
    let appliedIndex = machine.appliedIndex
    var decision: StartDecision {
      StartDecision(recovered: recovered, appliedIndex: appliedIndex, stored: snapshots.all)
    }
    if decision != .ready { await snapshots.verify() }
    switch decision {
    case .ready:
      // Snapshots are as large as the state, and only other members need them now; those check what they receive.
      LoopActor.start { [snapshots] in await snapshots.verify() }
      return appliedIndex
    case .stateAheadOfLog(let applied, let last): throw .stateAheadOfLog(appliedIndex: applied, lastIndex: last)
    case .snapshotMissing(let index): return try await beginAnew(without: index, &recovered, log)
    case .restore(let metadata):
      guard let stored = snapshots.stored(at: metadata.index) else {
        return try await beginAnew(without: metadata.index, &recovered, log)
      }
      do {
        try await machine.restoreSnapshot(from: stored.path, index: metadata.index)
      } catch { throw .other("cannot restore the snapshot at entry \(metadata.index): \(error)") }
      return metadata.index
    }
  }

  /// The snapshot before the log's first entry is missing or damaged, so the log's entries are useless here. The other
  /// members have the state: the log restarts empty, with a promise of all that it held, and a leader sends a snapshot.
  private func beginAnew(
    without index: UInt64, _ recovered: inout Raft.Recovered, _ log: LogStore
  ) async throws(ReplicaStartError) -> UInt64 {
    let members = recovered.configurations.last?.configuration ?? recovered.baseConfiguration
    // A group of one has nobody to help: delete nothing.
    guard members.voters.contains(where: { $0 != configuration.nodeID }) else {
      throw .snapshotMissing(index: index, directory: snapshots.directory)
    }
    let snapshot = LogPosition(index: recovered.snapshot.index, term: recovered.snapshot.term)
    let promised = max(recovered.terms.lastPosition, snapshot, recovered.promised ?? snapshot)
    logger.critical(
      """
      the snapshot at entry \(index) is missing or damaged in \(snapshots.directory): this member begins without state, and \
      waits for a leader that has all entries to \(promised.index) (of term \(promised.term))
      """)
    let start = SnapshotMetadata(index: 0, term: 0, configuration: members)
    do throws(LogStoreError) { try await log.beginAnew(after: start, promising: promised) } catch { throw .log(error) }
    recovered.snapshot = start
    recovered.terms = TermIndex(baseIndex: 0, baseTerm: 0)
    recovered.baseConfiguration = members
    recovered.configurations = []
    recovered.commitIndex = 0
    recovered.promised = promised
    return machine.appliedIndex
  }
}
