/// Settings for balancing the cluster, in the metadata log.
package struct RebalanceSettings: Sendable, Equatable {
  /// What the manager does by itself.
  package enum Mode: String, Sendable, CaseIterable {
    /// It only empties drained shards and brings table groups together.
    case off
    /// It splits, merges and moves tables that are large or busy. New tables go to their neighbours.
    case needed
    /// It also moves tables to shards of their class, and evens out small and pinned ones.
    case on
  }

  package static let automaticName = "rebalance.automatic"
  package static let migrationsName = "rebalance.migrations"
  package static let splitBytesName = "rebalance.split-bytes"
  package static let splitLoadName = "rebalance.split-load"
  /// Set by the manager: the numbers of shards, with commas.
  package static let crowdedName = "rebalance.crowded"
  package static let standardMigrations = 4
  package static let standardSplitBytes: UInt64 = 128 << 20

  package var mode: Mode
  /// Most migrations that a manager plans at a time.
  package var maximumMigrations: Int
  /// A table counts as large from this size on.
  package var splitBytes: UInt64
  /// A shard is short of capacity if its leader uses this much of its event loop or of its cores.
  package var splitLoadPercent: Int
  /// Shards that get no new tables while there are others.
  package var crowded: [ShardID]

  package init(_ image: Image) {
    mode = image.settings[Self.automaticName].flatMap(Mode.init) ?? .off
    if mode == .needed, image.featureLevel < FeatureLevel.pieces { mode = .off }
    let migrations = image.settings[Self.migrationsName].flatMap { Int($0) } ?? Self.standardMigrations
    maximumMigrations = min(max(migrations, 1), 64)
    let bytes = image.settings[Self.splitBytesName].flatMap { UInt64($0) } ?? Self.standardSplitBytes
    splitBytes = min(max(bytes, 1 << 20), 1 << 50)
    splitLoadPercent = max(1, image.settings[Self.splitLoadName].flatMap { Int($0) } ?? 60)
    crowded = (image.settings[Self.crowdedName] ?? "").split(separator: ",").compactMap { UInt32($0) }.map(ShardID.init)
  }
}

extension Image {
  /// The shards of the tables with which a new plain table will probably be used, the best first: those to which it refers,
  /// then the newest one of its schema.
  package func neighbourShards(of table: TableDefinition) -> [ShardID] {
    func isNeighbour(_ tablet: TabletDefinition) -> Bool {
      guard tablet.piece == nil, !tablet.isMirror, !tablet.isPinned, let other = tables[tablet.tableID] else {
        return false
      }
      return other.schemaID == table.schemaID && other.partition == nil
    }
    let referenced = table.foreignKeys.compactMap { tablet(of: $0.referencedTableID) }.filter { !$0.isMirror }
    // Tables of a schema are mostly created one after another, which spares the search through all.
    let recent = (1...16).lazy.compactMap { tablets[TabletID(rawValue: nextTabletID.rawValue &- $0)] }
    let newest = recent.first(where: isNeighbour) ?? tablets.values.lazy.filter(isNeighbour).max { $0.id < $1.id }
    return (referenced + [newest].compactMap(\.self)).map(destination)
  }
}
