import Metadata
import SQLTypes

/// Draining and removal of shards.
extension ClusterDecider {
  func decide(_ command: ShardCommand) throws(Rejection) {
    switch command {
    case .drain(let id, let reason): try drain(id, reason)
    case .undrain(let id):
      if try decision.shard(id).isDraining { decision.emit(.shard(.drainCancelled(id))) }
    case .remove(let id): try removeShard(id)
    case .removeReplica(let id, let replica): try removeReplica(id, replica)
    case .setClass(let id, let name): try PlacementDecider(decision).setClass(id, name)
    case .setFullsync(let id, let fullsync): try setFullsync(id, fullsync)
    }
  }

  private func setFullsync(_ id: ShardID, _ fullsync: Fullsync) throws(Rejection) {
    let shard = try decision.shard(id)
    let (followers, range) = (shard.replicas.count - 1, Fullsync.timeoutRange)
    guard fullsync.level <= followers else {
      throw Rejection(
        .invalidParameterValue, "fullsync level \(fullsync.level) is above the \(followers) followers of shard \(id)",
        hint: "Add replicas first: kunlog storage add --shard \(id).")
    }
    guard range.contains(fullsync.timeoutMilliseconds) else {
      throw Rejection(
        .invalidParameterValue,
        "the fullsync timeout must be between \(range.lowerBound) ms and \(range.upperBound / 1000) s")
    }
    if shard.fullsync != fullsync { decision.emit(.shard(.fullsyncSet(id, fullsync))) }
  }

  private func drain(_ id: ShardID, _ reason: String) throws(Rejection) {
    let shard = try decision.shard(id)
    try decision.checkRemark(reason)
    guard !shard.isDraining else { return }
    try checkIsNotLast(id, "drained")
    try checkHasNoLostTables(shard)
    if let migration = openMigrations(of: id).first(where: { $0.plan.target == id }) {
      throw Rejection(
        .objectInUse, "tablet \(migration.plan.tabletID) is moving to shard \(id)", detail: "It is \(migration.text).",
        hint: migration.phase == .routed
          ? "Its source is kept: end the move first, by kunlog migration complete \(migration.plan.id), or reverse."
          : "Wait until that has ended, or end it: kunlog migration abort \(migration.plan.id).")
    }
    decision.emit(.shard(.drainBegun(id, reason: reason)))
  }

  private func removeShard(_ id: ShardID) throws(Rejection) {
    if decision.image.removedShards.contains(id) { return }
    let shard = try decision.shard(id)
    try checkIsNotLast(id, "removed")
    try checkHasNoLostTables(shard)
    if let count = decision.image.tabletCounts[id] {
      throw Rejection(
        .dependentObjectsStillExist, "shard \(id) still has \(count) tablets",
        hint: shard.isDraining
          ? "It is being drained: wait until it is empty (kunlog shard list)."
          : "Drain it first: kunlog shard drain \(id).")
    }
    let migrations = openMigrations(of: id)
    if let migration = migrations.first {
      throw Rejection(
        .objectInUse, "\(migrations.count) migrations from or to shard \(id) have not ended",
        detail: "The first is \(migration.text).", hint: "Wait until they have (kunlog migration list).")
    }
    let transactions = decision.image.transactions.open.filter { $0.value.participants.contains(id) }.map(\.key)
      .sorted()
    if let transaction = transactions.first {
      throw Rejection(
        .objectInUse, "\(transactions.count) transactions with shard \(id) are decided and not finished",
        detail: "The first is \(transaction).", hint: "Wait until they are (kunlog txn list).")
    }
    decision.emit(.shard(.removed(id)))
    for node in shard.replicas where decision.image.nodes[node] != nil { decision.emit(.nodeRemoved(node)) }
  }

  private func checkIsNotLast(_ id: ShardID, _ what: String) throws(Rejection) {
    guard !decision.image.shards.values.contains(where: { $0.id != id && $0.takesTablets }) else {
      return try PlacementDecider(decision).checkIsNotLastOfClass(id, what)
    }
    throw Rejection(
      .objectNotInPrerequisiteState, "shard \(id) cannot be \(what): no other shard takes tablets",
      hint: "Add one first: kunlog shard add.")
  }

  private func checkHasNoLostTables(_ shard: ShardDefinition) throws(Rejection) {
    guard shard.isLeftOut, let count = decision.image.tabletCounts[shard.id] else { return }
    throw Rejection(
      .dependentObjectsStillExist, "shard \(shard.id) has \(count) tablets without rows",
      detail: "It was left out of the backup from which this cluster was restored.",
      hint: "Drop their tables first (kunlog shard show \(shard.id) lists them).")
  }

  private func openMigrations(of id: ShardID) -> [Migration] {
    decision.image.migrations.open.values.filter { $0.plan.source == id || $0.plan.target == id }.sorted {
      $0.plan.id < $1.plan.id
    }
  }
}
