import Coordination
import EventLoop
import Metadata
import SQLTypes
import StorageEngine
import StorageModel

// Tablets that move from shard to shard.
extension SQLiteEngine {
  package func fence(_ tablet: TabletID, graceMilliseconds: Int) async -> Bool {
    let (owner, deadline) = (TabletLocks.Owner.fence(tablet), Loop.now + UInt64(graceMilliseconds) * 1_000_000)
    let timer = LoopTimer(afterMilliseconds: graceMilliseconds) { [tabletLocks] in
      tabletLocks.cancel(owner, error: .canceled)
    }
    defer { timer.cancel() }
    do throws(SQLError) { try await tabletLocks.acquire(tablet, for: owner, timeoutMilliseconds: 0) } catch {
      return false
    }
    defer { tabletLocks.release(tablet, by: owner) }
    // The target would not protect what a SERIALIZABLE transaction has read. Those that are checked later meet the fence.
    await serializing.enter()
    defer { serializing.leave() }
    while transactions.values.contains(where: { $0.isRival(ofOneThatRead: [], wrote: [tablet]) }) {
      guard Loop.now < deadline, (try? await loopSleep(milliseconds: 1)) != nil else { return false }
    }
    tabletLocks.setFences(tabletLocks.table.fenced.union([tablet]))
    return true
  }

  package func keepDeparting(_ tablet: TabletID, epoch: UInt64, at index: UInt64) async {
    history.forgetDeparting(tablet, epoch: epoch)
    // If this fails, older snapshots get 40001. In a replay, the file may have later entries.
    guard epoch > 0, (try? await lanes.settle([tablet])) != nil, let summary = tablets[tablet], summary.isUsable,
      summary.appliedIndex < index, let last = try? history(of: tablet)
    else { return }
    if last.newest == nil { try? await history.open(last) }
    guard last.newest != nil else { return }
    history.keepDeparting(last, epoch: epoch, definitionIndex: summary.definitionIndex)
  }

  package func noteDepartures(before timestamp: Timestamp, hasLeft: (TabletID, UInt64) -> Bool) {
    history.noteDepartures(before: timestamp, hasLeft: hasLeft)
  }

  /// The tablets of a fragment that are read as they were before they moved.
  func formerTablets(of fragment: ShardFragment) throws(EngineFailure) -> [TabletID: ShardHistory.Departure] {
    var former: [TabletID: ShardHistory.Departure] = [:]
    for tablet in fragment.tablets where tablet.isFormer {
      guard !fragment.isWrite, fragment.rowLocks.isEmpty,
        let departure = history.departure(of: tablet.id, epoch: tablet.epoch),
        departure.definitionIndex == tablet.definitionIndex
      else {
        throw EngineFailure(
          error: .concurrentChange(
            detail: "A table has moved to another shard since the transaction's first statement."),
          tabletID: tablet.id)
      }
      former[tablet.id] = departure
    }
    return former
  }

  package func setFences(_ tablets: Set<TabletID>) { tabletLocks.setFences(tablets) }

  package func readRows(of tablet: TabletID, clearsDropped: Bool) async throws(SQLError) -> any TabletRows {
    try await lanes.settle([tablet])
    do throws(EngineFailure) { return try await SQLiteRows(of: tablet, clearsDropped: clearsDropped, self) } catch {
      throw error.error
    }
  }
}
