import Metadata
import SQLTypes

/// Mirror tables: the shards that get copies.
extension PlacementDecider {
  /// Checks a new mirror table, and returns the shards that get copies; nil: it is not a mirror table.
  func checkedCopies(of table: TableDefinition, _ draft: TableDraft) throws(Rejection) -> [ShardID]? {
    guard table.isMirror else { return nil }
    try decision.require(FeatureLevel.placement, "mirror tables")
    guard table.partitioning == nil, table.partition == nil else {
      throw Rejection(.featureNotSupported, "partitioned tables and partitions cannot be mirror tables")
    }
    guard draft.keys.contains(where: { $0.kind == .primaryKey }) else {
      throw Rejection(
        .featureNotSupported, "mirror tables without a primary key are not supported",
        detail: "The key identifies the rows of its copies.", hint: "Add a primary key.")
    }
    guard !draft.keys.contains(where: { $0.kind == .primaryKey && $0.deferral != nil }) else {
      throw Rejection(
        .featureNotSupported, "the primary key of a mirror table cannot be deferrable",
        detail: "The key identifies the rows of its copies.")
    }
    let takers = decision.image.mirrorShards
    guard takers.isEmpty else { return takers }
    let only = try placement(nil, table: table.name, in: nil)
    throw Rejection(
      .featureNotSupported,
      "\(decision.image.capabilities(of: only).kindName) shard \(only) cannot hold mirror table \"\(table.name)\"",
      detail: "The cluster has no shard that can.", hint: "Make it an ordinary table, or add an SQLite shard.")
  }

  /// The source and target of a migration of the tablet. To drop a copy, `target` is its shard, and `source` one that
  /// keeps its own.
  func sides(
    of tablet: TabletDefinition, _ target: ShardID, _ options: MigrationOptions
  ) throws(Rejection) -> (source: ShardID, target: ShardID) {
    let name = decision.image.tables[tablet.tableID]?.name ?? "\(tablet.tableID)"
    guard options.dropsCopy else {
      try checkCopy(tablet, target, options, name)
      try checkTakesTablets(decision.shard(target))
      return (tablet.shardID, target)
    }
    let others = tablet.copies.filter { $0 != target }
    guard tablet.copies.contains(target), !options.addsCopy, !options.keepsSource else {
      throw Rejection(
        .objectNotInPrerequisiteState, "shard \(target) has no copy of table \"\(name)\" to drop")
    }
    guard let other = others.first(where: { decision.image.shards[$0]?.isDraining == false }) ?? others.first else {
      throw Rejection(
        .objectInUse, "shard \(target) has the only copy of mirror table \"\(name)\"",
        hint: "Wait until a manager has copied it to another shard (kunlog migration list).")
    }
    return (target, other)
  }

  private func checkCopy(
    _ tablet: TabletDefinition, _ target: ShardID, _ options: MigrationOptions, _ name: String
  ) throws(Rejection) {
    guard options.addsCopy else {
      guard tablet.isMirror else { return }
      if case let capabilities = decision.image.capabilities(of: target), !capabilities.holdsCopies {
        throw Rejection(
          .featureNotSupported, "\(capabilities.kindName) shard \(target) cannot hold mirror table \"\(name)\"",
          hint: "Joins read the table on its other shards.")
      }
      throw Rejection(
        .objectNotInPrerequisiteState, "mirror table \"\(name)\" cannot move: it has a copy on every shard",
        hint: "The manager creates copies on added shards, and drops those on drained ones.")
    }
    guard tablet.isMirror || tablet.automaticMirror?.isWanted == true else {
      throw Rejection(.wrongObjectType, "\"\(name)\" is no mirror table: it has no copies")
    }
    guard !tablet.isHeld(by: target) else {
      throw Rejection(
        .objectNotInPrerequisiteState, "shard \(target) has a copy of mirror table \"\(name)\" already")
    }
    guard !options.keepsSource else {
      throw Rejection(.invalidParameterValue, "a copy of a mirror table cannot be reversed")
    }
  }
}
