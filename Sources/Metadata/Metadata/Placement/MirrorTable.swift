/// A mirror table (`WITH (shard = all)`) has one tablet with a copy on each of the `mirrorShards`. A write changes all
/// copies in one transaction, in the order of the shards, under the lock of the first one's copy; a read uses any copy.
extension TableDefinition {
  package static let shardOption = "shard"
  package static let allShards = "all"

  package var isMirror: Bool { options[Self.shardOption] == Self.allShards }
}

extension TabletDefinition {
  /// Whether it has copies on several shards, or will have.
  package var isMirror: Bool { !copies.isEmpty }

  /// Whether the shard has its rows.
  package func isHeld(by shard: ShardID) -> Bool {
    shardID == shard || (automaticMirror?.copies ?? copies).contains(shard)
  }

  /// All shards that have its rows, in ascending order. The copies of an automatic mirror do not count.
  package var holders: [ShardID] { copies.isEmpty ? [shardID] : copies }
}

extension Image {
  /// Tablets of mirror tables, by id.
  package var mirrorTablets: [TabletDefinition] {
    mirrors.compactMap { tablets[$0] }.filter(\.isMirror).sorted { $0.id < $1.id }
  }

  /// The missing copies of mirror tables: by tablet, then by shard.
  package var missingCopies: [(tablet: TabletDefinition, shard: ShardID)] {
    guard !mirrors.isEmpty else { return [] }
    let takers = mirrorShards
    return mirrorTablets.flatMap { tablet in
      takers.filter { !tablet.copies.contains($0) }.map { (tablet, $0) }
    }
  }

  /// Copies on shards that are being drained, if there are others: by tablet, then by shard.
  package var superfluousCopies: [(tablet: TabletDefinition, shard: ShardID)] {
    guard !mirrors.isEmpty, shards.values.contains(where: \.isDraining) else { return [] }
    return mirrorTablets.flatMap { tablet in
      let draining = tablet.copies.filter { shards[$0]?.isDraining == true }
      return draining.count < tablet.copies.count ? draining.map { (tablet, $0) } : []
    }
  }
}
