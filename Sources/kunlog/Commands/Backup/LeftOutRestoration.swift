import Metadata

/// Cuts a restored or rebuilt cluster off from the original's MySQL servers. Their shards stay, without replicas
/// (`ShardDefinition.isLeftOut`), so that statements on their tables fail.
struct LeftOutRestoration {
  private static let mostNames = 20

  /// For the new cluster's first record.
  private(set) var events: [Event] = []
  /// For the operator.
  private(set) var notices: [String] = []

  init(_ image: Image) {
    let ids = image.shards(without: \.isBackedUp)
    // The table stays where its route leads.
    let moves = image.migrations.open.values.map(\.plan).filter { ids.contains($0.source) || ids.contains($0.target) }
    events += moves.map(\.id).sorted().map { .migration(.abandoned($0)) }
    for shard in ids.compactMap({ image.shards[$0] }) {
      events += shard.replicas.flatMap { [Event.replicaRemoved(shard.id, $0), .nodeRemoved($0)] }
      if shard.isDraining { events.append(.shard(.drainCancelled(shard.id))) }
      notices.append(
        "MySQL shard \(shard.id) is not restored, and the cluster does not connect to its servers. "
          + Self.tablesText(of: shard.id, image))
    }
    if let name = image.settings[ShardClass.defaultSettingName], name != ShardClass.hot {
      events.append(.settingChanged(name: ShardClass.defaultSettingName, value: nil))
      notices.append("New tables go to shards of class hot, not \(name).")
    }
  }

  private static func tablesText(of shard: ShardID, _ image: Image) -> String {
    let names = image.tablets.values.filter { $0.shardID == shard }.compactMap { image.tableName(of: $0.id) }.sorted()
    guard !names.isEmpty else { return "It had no tables." }
    return "Statements on its tables fail until you drop them: " + names.prefix(mostNames).joined(separator: ", ")
      + (names.count > mostNames ? " and \(names.count - mostNames) more." : ".")
  }
}
