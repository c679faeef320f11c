import Cancellation
import CatalogAccess
import EventLoop
import Metadata
import SQLTypes
import Settings
import ShardClient
import StorageModel

/// The snapshots that sessions read at followers. All sessions of a compute node share them, so the leaders are asked about once a
/// second, however many statements there are.
@LoopActor
package final class ReplicaSnapshots {
  private struct Taken {
    let snapshot: ClusterSnapshot
    /// It has all that was committed before this time on the loop's clock.
    let nanoseconds: UInt64
  }

  private static let refreshNanoseconds: UInt64 = 1_000_000_000
  /// Without statements, a snapshot is renewed after this time, as long as the last one's staleness lasts.
  private static let idleNanoseconds: UInt64 = 10_000_000_000

  private let snapshots: ClusterSnapshots
  private let metadata: any MetadataAccess
  private let clock: @LoopActor () -> Int64
  /// The newest first. An older one stays as long as it has a shard that the newer ones lack.
  private var taken: [Taken] = []
  private var taking: Task<Void, Never>?
  private var neededUntil: UInt64 = 0
  private var timer: LoopTimer?

  package init(_ snapshots: ClusterSnapshots, metadata: any MetadataAccess, clock: @escaping @LoopActor () -> Int64) {
    (self.snapshots, self.metadata, self.clock) = (snapshots, metadata, clock)
  }

  /// A snapshot with these shards. Waits for their leaders if there is none that is recent enough.
  package func snapshot(
    for reading: ReplicaReading, with shards: Set<ShardID>, reach: ShardReach?, _ scope: CancellationScope
  )
    async throws(SQLError) -> ClusterSnapshot
  {
    let (wallClock, now) = (clock(), Loop.now)
    let time = try checkedTime(of: reading, now: wallClock)
    var staleness: UInt64?
    if case .staleness(let milliseconds) = reading { staleness = UInt64(milliseconds) * 1_000_000 }
    keep(until: now + max(staleness ?? 0, Self.idleNanoseconds))
    // An age stays right if the wall clock has jumped since a snapshot was taken.
    let age = time.map { UInt64(wallClock - $0) * 1000 } ?? staleness ?? 0
    while true {
      let found = taken.first { taken in
        taken.nanoseconds + age > now
          && shards.allSatisfy { taken.snapshot.points?[$0] != nil }
      }
      if let found {
        if let time {
          return found.snapshot.limited(
            to: time, metadata.imageBeforeMoves(after: time), catalog: metadata.keptCatalog(at: time))
        }
        if taken[0].nanoseconds + min((staleness ?? 0) / 2, Self.refreshNanoseconds) < now { refresh() }
        return found.snapshot
      }
      if let last = taken.first, last.nanoseconds > now,
        let shard = shards.sorted().first(where: { last.snapshot.points?[$0] == nil })
      {
        guard Loop.now - now < UInt64(StorageClient.electionPatienceMilliseconds) * 1_000_000,
          reach?.givesUp(since: now) != true
        else { throw .noSnapshot(of: shard) }
        try? await loopSleep(milliseconds: 50)
      }
      guard await scope.answer({ [task = refresh()] in await task.value }) != nil else {
        throw scope.reason(for: SQLError(.queryCanceled, "canceling statement"))
      }
    }
  }

  /// A table is younger than the snapshot, so the next statement needs a new one.
  package func discard(_ snapshot: ClusterSnapshot) {
    if let place = taken.firstIndex(where: { snapshot.stems(from: $0.snapshot) }) { taken.removeSubrange(place...) }
  }

  /// The moment to read, in microseconds since 1970; nil: any recent one.
  private func checkedTime(of reading: ReplicaReading, now: Int64) throws(SQLError) -> Int64? {
    guard metadata.featureLevel >= FeatureLevel.followerReads else {
      throw SQLError(
        .featureNotSupported, "\(reading.settingName) needs feature level \(FeatureLevel.followerReads)",
        hint: "Once all nodes run this version: kunlog cluster upgrade")
    }
    guard let time = reading.time(now: now) else { return nil }
    guard time <= now else { throw SQLError(.invalidParameterValue, "kunlog.as_of is in the future") }
    let seconds = Retention(metadata.image).seconds
    guard time >= now - Int64(seconds) * 1_000_000 else {
      throw SQLError(
        .snapshotTooOld, "snapshot too old",
        detail: "kunlog.as_of reaches back \(seconds) s.",
        hint: "Read a later moment, or see: kunlog cluster retention")
    }
    return time
  }

  @discardableResult
  private func refresh() -> Task<Void, Never> {
    if let taking { return taking }
    let task = LoopActor.start { [self] in
      // This lets the statements of one moment share it.
      try? await loopSleep(milliseconds: 1)
      let nanoseconds = Loop.now
      let snapshot = await snapshots.takeForReplicas()
      taken.removeAll { $0.snapshot.points?.keys.allSatisfy { snapshot.points?[$0] != nil } != false }
      taken.insert(Taken(snapshot: snapshot, nanoseconds: nanoseconds), at: 0)
      taking = nil
    }
    taking = task
    return task
  }

  /// Shards keep changes for a snapshot as long as it exists.
  private func keep(until time: UInt64) {
    neededUntil = max(neededUntil, time)
    guard timer?.isActive != true else { return }
    timer = LoopTimer(afterMilliseconds: 1000, repeatMilliseconds: 1000) { [weak self] in
      guard let self else { return }
      let shards = metadata.image.shards
      taken.removeAll { $0.snapshot.points?.keys.contains { shards[$0] == nil } == true }
      if Loop.now > neededUntil, taking == nil {
        taken = []
        timer?.cancel()
      } else if taken.first?.nanoseconds ?? 0 < Loop.now - min(Loop.now, Self.idleNanoseconds) {
        refresh()
      }
    }
  }
}

extension SQLError {
  package static func noSnapshot(of shard: ShardID) -> SQLError {
    SQLError(
      .cannotConnectNow, "there is no recent snapshot of shard \(shard)",
      detail: "Its leader, or the metadata log, has not answered.", hint: "Retry the transaction.")
  }
}
