import Coordination
import Metadata
import Replica
import SQLTypes
import StorageEngine
import StorageModel

/// What a read has to pass, at the leader, before it may see a tablet's rows. `ExecuteCall` waits where it has to.
extension StorageService {
  /// Whether the newest rows of the tablets may lack a commit that somebody has seen: one of a prepared transaction, or one that
  /// a snapshot contains although it is still being logged.
  func hasUnsettled(_ tablets: @autoclosure () -> [TabletID]) -> Bool {
    clock.hasUnsettled(tablets()) || prepared.hasUnsettled(tablets())
  }

  /// Whether a query need not wait for those commits, because they write other keys.
  func isSettledByKey(_ fragment: ShardFragment) -> Bool {
    !clock.hasUnsettled(fragment.tabletIDs) && prepared.cannotAffect(fragment)
  }

  /// Waits for those commits. False if there were none.
  ///
  /// - Parameter tablets: nil: all.
  @discardableResult
  func settle(_ tablets: [TabletID]?) async throws(SQLError) -> Bool {
    let hasWaited = await clock.settle(tablets)
    return try await prepared.settle(tablets) || hasWaited
  }

  /// Why a request cannot use a tablet as it was planned; nil if it can, or if the tablet is about to get the definition
  /// that was planned for.
  func obstacle(
    to reference: ShardFragment.Tablet, at snapshot: Timestamp?, needsOnlyCopy: Bool = false
  ) -> ExecuteCall.Stop? {
    let tablet = reference.id
    guard let route = feed.route(of: tablet), route.isHeld(by: configuration.shardID), route.epoch <= reference.epoch
    else { return .staleRoute(tablet, requiredIndex: feed.index) }
    if let mirror = route.automaticMirror, mirror.phase >= .closing,
      needsOnlyCopy || route.shardID != configuration.shardID && snapshot?.metadataIndex ?? .max < mirror.sinceIndex
    {
      return .staleRoute(tablet, requiredIndex: feed.index)
    }
    // Another replica answers instead of a follower that lacks the tablet.
    if !machine.isLeader, engine.wantedTablets.contains(tablet) { return .notLeader }
    guard let summary = engine.tablets[tablet] else {
      // It is just being created or dropped, and the shard has not caught up with the metadata.
      return .staleRoute(tablet, requiredIndex: feed.index)
    }
    guard summary.definitionIndex <= reference.definitionIndex else {
      // The table was altered since the request was planned.
      return .staleRoute(tablet, requiredIndex: max(feed.index, summary.definitionIndex))
    }
    guard !summary.isUsable else { return nil }
    let image = feed.image
    let table = image.tables[route.tableID]?.name ?? "\(route.tableID)"
    let error = summary.refusal(of: table) { image.indexes[$0]?.name }
    return .failure(Failures.message(error ?? SQLError(.internalError, "table \"\(table)\" cannot be used")))
  }
}
